// config/suggest.hpp: suggests the known name that a mistyped name probably means.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace etcdmon::config {

/// The number of insertions, deletions, replacements and swaps of neighbours between two words,
/// ignoring case.
std::size_t edit_distance(std::string_view a, std::string_view b);

/// The candidate that is most similar to `word`; empty if none is similar enough.
std::string closest(std::string_view word, std::span<const std::string> candidates);

/// "unknown key; did you mean `port`?", or a list of the known keys if none is similar.
std::string unknown_key(std::string_view key, std::span<const std::string> known);

/// For the end of an error: `; in bytes, it is "80\xc2\xa0"`, since a character may be invisible or
/// look like another one. Empty if `text` is ASCII.
std::string bytes_hint(std::string_view text);

}  // namespace etcdmon::config
