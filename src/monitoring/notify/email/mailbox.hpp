// notify/email/mailbox.hpp: addresses and other texts in the header of a mail: pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace etcdmon::notify {

struct Mailbox {
  std::string name;  ///< to display; empty: none
  std::string address;
};

/// Parses `user@example.com`, `Ops Team <ops@example.com>` and `"Doe, Ann" <ann@example.com>`.
std::optional<Mailbox> parse_mailbox(std::string_view text);

/// Of an option that was checked.
inline Mailbox checked_mailbox(const std::string& text) {
  return parse_mailbox(text).value_or(Mailbox{.name = {}, .address = text});
}

/// The mailbox in a header field.
std::string to_header(const Mailbox& mailbox);

/// Text in a header field: ASCII stays as it is; other text becomes encoded words (RFC 2047).
std::string header_text(std::string_view text);

}  // namespace etcdmon::notify
