// base/printable_text.hpp: text of users and servers for terminals, logs and messages.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon {

/// `text` on one line, for names and comments that others wrote. Line breaks, control characters
/// and changes of the writing direction become spaces, so that a name cannot forge a line or
/// control a terminal. Invalid UTF-8 becomes U+FFFD.
std::string printable_line(std::string_view text);

}  // namespace etcdmon
