// app/settings_reference.hpp: the reference of all configuration keys.
#pragma once

#include <string>

namespace etcdmon::app {

/// In Markdown: the output of `config docs`, and the contents of docs/configuration-reference.md.
std::string settings_reference();

}  // namespace etcdmon::app
