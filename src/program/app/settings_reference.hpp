// app/settings_reference.hpp: the reference of all configuration keys.
#pragma once

#include <string>

namespace etcdmon::app {

/// The Markdown that `config docs` prints and docs/reference/configuration.md contains.
std::string settings_reference();

}  // namespace etcdmon::app
