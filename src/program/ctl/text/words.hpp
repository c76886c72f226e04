// ctl/text/words.hpp: splits and trims text that users type.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace etcdmon::ctl {

/// Splits a line of `txn`, `watch -i` or the shell at white space, with etcdctl's quoting: 'single
/// quotes' keep everything as it is, "double quotes" support Go's escapes. A quoted word ends at
/// its closing quote; a quote inside an unquoted word is part of the word; an unclosed quote is
/// skipped.
Result<std::vector<std::string>> split_words(std::string_view line);

/// Splits at commas and keeps empty items.
std::vector<std::string> split_list(std::string_view text);

/// With ASCII letters in upper case.
std::string upper_case(std::string_view text);

}  // namespace etcdmon::ctl
