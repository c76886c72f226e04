// config/secret_text.hpp: reads a password or token from the bytes that contain it.
#pragma once

#include <string_view>

#include "base/secret.hpp"

namespace etcdmon::config {

/// For a file, a line of standard input or a variable. Converts the text to UTF-8, and removes a
/// byte-order mark, the line ending, and blank lines before and after it. Spaces and quotes are
/// kept, since a password may have them. A binary key loses only one line ending.
Secret decode_secret(std::string_view bytes);

/// Without the white space and the pair of quotes around it.
std::string_view unquoted(std::string_view text);

}  // namespace etcdmon::config
