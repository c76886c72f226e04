// base/trim.hpp: removes white space from both ends of a text.
#pragma once

#include <algorithm>
#include <string_view>

namespace etcdmon {

/// The white space that HTTP and mail headers allow around a value.
inline constexpr std::string_view kSpaceAndTab = " \t";

constexpr std::string_view trim(std::string_view text, std::string_view blanks = " \t\n\v\f\r") {
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

}  // namespace etcdmon
