#include "config/misplaced_secret.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include <absl/strings/ascii.h>
#include <absl/strings/str_replace.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/suggest.hpp"

namespace etcdmon::config {

namespace {

// Also the last group of a UUID.
constexpr std::size_t kShortestToken = 12;
constexpr std::string_view kAlphanumeric =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

// In "production10" and "etcdHighFsyncDurations", digits and capitals begin less often.
bool is_random(std::string_view word) {
  constexpr std::size_t kShortestWordOfName = 5;  // on average
  std::size_t digit_changes = 0;
  std::size_t capitals = 0;
  for (std::size_t i = 1; i < word.size(); ++i) {
    const auto before = static_cast<unsigned char>(word[i - 1]);
    const auto letter = static_cast<unsigned char>(word[i]);
    if (absl::ascii_isdigit(before) != absl::ascii_isdigit(letter)) ++digit_changes;
    if (absl::ascii_islower(before) && absl::ascii_isupper(letter)) ++capitals;
  }
  return digit_changes > 1 || capitals * kShortestWordOfName > word.size();
}

bool has_token(std::string_view text) {
  while (!text.empty()) {
    const auto word = text.substr(0, text.find_first_not_of(kAlphanumeric));
    if (word.size() >= kShortestToken && is_random(word)) return true;
    text.remove_prefix(std::min(text.size(), word.size() + 1));
  }
  return false;
}

bool has_login(std::string_view text) {
  const auto at = text.rfind('@');
  return at != std::string_view::npos && text.find(':') < at;
}

bool looks_secret(std::string_view text) {
  return has_token(text) || has_login(text) || is_file_content(text);
}

// Others than ASCII may be letters that look the same.
bool is_in_key(char letter) {
  const auto byte = static_cast<unsigned char>(letter);
  return absl::ascii_isalnum(byte) || !absl::ascii_isascii(byte) || letter == '_' ||
         letter == '-' || letter == '.';
}

// The known key that is followed by something else than a colon and a space.
const std::string* key_at_start(std::string_view text, std::span<const std::string> known) {
  const auto word = text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_"));
  const auto found = std::ranges::find(known, word);
  return found == known.end() ? nullptr : &*found;
}

// The bytes of the separator at the start of `text`, which may be invisible.
std::string separator_hint(std::string_view text) {
  if (text.starts_with(':')) text.remove_prefix(1);
  const auto sign = first_punctuation(text);
  if (sign.empty() || !text.starts_with(sign)) return {};
  return "; the character there is not ASCII" + bytes_hint(sign);
}

}  // namespace

std::string without_secrets(std::string message, const Node& value) {
  if (looks_secret(value.text)) {
    absl::StrReplaceAll({{value.text, "<secret>"}}, &message);
    if (const auto hint = bytes_hint(value.text); !hint.empty())
      absl::StrReplaceAll({{hint, ""}}, &message);
  }
  for (const auto& child : value.children) message = without_secrets(std::move(message), child);
  return message;
}

bool is_file_content(std::string_view text) {
  // The second is the same in Base64, as in a kubeconfig.
  return text.find("-----BEGIN") != std::string_view::npos || text.starts_with("LS0tLS1CRUdJTi");
}

std::string secret_file_error(const Error& error, std::string_view path, std::string_view key) {
  const bool is_missing =
      error.code == ErrorCode::kNotFound || error.code == ErrorCode::kUnavailable;
  // A relative path is denied too if the working directory is.
  const bool is_in_protected_directory =
      error.reason == ErrorReason::kFileDenied && path.starts_with('/');
  if (!is_missing || is_in_protected_directory) return error.message;
  return fmt::format("the file was not found; set its path, or put the secret itself in `{}`", key);
}

KeyError unknown_key_error(const Node& entry, std::span<const std::string> known) {
  const std::string_view text = entry.key;
  const bool has_value = entry.kind != Node::Kind::kNull;
  const bool is_word = std::ranges::all_of(text, is_in_key) && !looks_secret(text);
  if (has_value && is_word) return {entry.key, unknown_key(text, known)};
  if (const auto* const key = key_at_start(text, known))
    return {*key,
            "needs a colon and a space after the key" + separator_hint(text.substr(key->size()))};
  if (!closest(text, known).empty()) return {entry.key, unknown_key(text, known)};
  return {{},
          fmt::format("this line has an unknown key, or is not `key: value`; the keys allowed here "
                      "are {}",
                      fmt::join(known, ", "))};
}

std::string_view first_punctuation(std::string_view text) {
  // In UTF-8: Latin-1 signs, general punctuation, CJK punctuation, full-width forms and the BOM.
  constexpr std::string_view kLeadBytes = "\xC2\xE2\xE3\xEF";
  const auto at = text.find_first_of(kLeadBytes);
  if (at == std::string_view::npos) return {};
  return text.substr(at, text[at] == kLeadBytes.front() ? 2 : 3);
}

}  // namespace etcdmon::config
