// base/html_text.hpp: escapes text for HTML and SVG.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon {

/// For text between tags and in attributes with double quotes.
std::string html_escaped(std::string_view text);

}  // namespace etcdmon
