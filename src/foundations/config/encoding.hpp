// config/encoding.hpp: converts the text of a file to UTF-8.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon::config {

/// Converts text with a byte-order mark, as Windows writes it, and removes the mark. Other text,
/// and text that is invalid in the marked encoding, is returned unchanged.
std::string decode_marked(std::string_view bytes);

/// The same, with a newline for each CR LF and CR.
std::string decode_text(std::string_view bytes);

}  // namespace etcdmon::config
