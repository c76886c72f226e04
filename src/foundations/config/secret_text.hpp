// config/secret_text.hpp: reads a password or token from the bytes that contain it.
#pragma once

#include <string_view>

#include "base/secret.hpp"

namespace etcdmon::config {

/// For a file, a line of standard input or a variable. Converts the text to UTF-8, and removes a
/// byte-order mark and one line ending. Spaces, further lines and binary keys are kept.
Secret decode_secret(std::string_view bytes);

}  // namespace etcdmon::config
