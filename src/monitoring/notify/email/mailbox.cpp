#include "notify/email/mailbox.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/base64.hpp"
#include "base/trim.hpp"

namespace etcdmon::notify {

namespace {

bool is_ascii_text(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= 0x20 && c < 0x7F; });
}

// The address becomes part of an SMTP command and of a header, so it must not contain a delimiter.
bool is_address(std::string_view text) {
  const auto at = text.find('@');
  return at != std::string_view::npos && at > 0 && at + 1 < text.size() &&
         text.find_first_of(" \t\r\n<>,;\"") == std::string_view::npos;
}

std::string without_quotes(std::string_view text) {
  if (text.size() < 2 || !text.starts_with('"') || !text.ends_with('"')) return std::string(text);
  std::string name;
  for (std::size_t i = 1; i + 1 < text.size(); ++i) {
    if (text[i] == '\\' && i + 2 < text.size()) ++i;
    name += text[i];
  }
  return name;
}

}  // namespace

std::optional<Mailbox> parse_mailbox(std::string_view text) {
  text = trim(text, kSpaceAndTab);
  Mailbox mailbox{.name = {}, .address = std::string(text)};
  if (text.ends_with('>')) {
    const auto open = text.rfind('<');
    if (open == std::string_view::npos) return std::nullopt;
    mailbox.name = without_quotes(trim(text.substr(0, open), kSpaceAndTab));
    mailbox.address = text.substr(open + 1, text.size() - open - 2);
  }
  const bool has_line_break = mailbox.name.find_first_of("\r\n") != std::string::npos;
  if (has_line_break || !is_address(mailbox.address)) return std::nullopt;
  return mailbox;
}

std::string to_header(const Mailbox& mailbox) {
  if (mailbox.name.empty()) return mailbox.address;
  if (!is_ascii_text(mailbox.name))
    return fmt::format("{} <{}>", header_text(mailbox.name), mailbox.address);
  std::string quoted;
  for (const char c : mailbox.name) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return fmt::format("\"{}\" <{}>", quoted, mailbox.address);
}

std::string header_text(std::string_view text) {
  constexpr std::size_t kMaxWord = 42;  // bytes before encoding
  if (is_ascii_text(text) && text.find("=?") == std::string_view::npos) return std::string(text);
  std::string words;
  while (!text.empty()) {
    // Cut between characters.
    auto size = std::min(text.size(), kMaxWord);
    while (size < text.size() && size > 0 &&
           (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80U)
      --size;
    if (size == 0) size = std::min(text.size(), kMaxWord);
    words += fmt::format("{}=?UTF-8?B?{}?=", words.empty() ? "" : "\r\n ",
                         encode_base64(text.substr(0, size), Base64::kPadded));
    text.remove_prefix(size);
  }
  return words;
}

}  // namespace etcdmon::notify
