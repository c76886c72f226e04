#include "config/lookalikes.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

#include <fmt/format.h>

#include "base/json_text.hpp"

namespace etcdmon::config {

namespace {

enum class Likeness : std::uint8_t { kBlank, kQuote, kFullWidth, kOther };

struct Lookalikes {
  std::uint32_t first;
  std::uint32_t last;
  Likeness likeness;
  std::string_view what;
};
constexpr std::array kLookalikes = std::to_array<Lookalikes>({
    {0x00A0, 0x00A0, Likeness::kBlank, "a non-breaking space"},
    {0x00AB, 0x00AB, Likeness::kQuote, "a typographic quote"},
    {0x00AD, 0x00AD, Likeness::kBlank, "an invisible hyphen"},
    {0x00BB, 0x00BB, Likeness::kQuote, "a typographic quote"},
    {0x0370, 0x03FF, Likeness::kOther, "a Greek letter"},
    {0x0400, 0x052F, Likeness::kOther, "a Cyrillic letter"},
    {0x2000, 0x200A, Likeness::kBlank, "a typographic space"},
    {0x200B, 0x200F, Likeness::kBlank, "an invisible character"},
    {0x2010, 0x2015, Likeness::kOther, "a typographic dash"},
    {0x2018, 0x201F, Likeness::kQuote, "a typographic quote"},
    {0x2028, 0x202F, Likeness::kBlank, "an invisible character"},
    {0x2060, 0x2064, Likeness::kBlank, "an invisible character"},
    {0x2212, 0x2212, Likeness::kOther, "a typographic minus"},
    {0x3000, 0x3000, Likeness::kBlank, "a full-width space"},
    {0x300C, 0x300F, Likeness::kOther, "a corner bracket"},
    {0xFEFF, 0xFEFF, Likeness::kBlank, "a byte-order mark"},
    {0xFF01, 0xFF5E, Likeness::kFullWidth, "a full-width character"},
});

// The character at the front of `text`, which is valid UTF-8.
std::uint32_t code_of(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  if (text.size() == 1) return lead;
  std::uint32_t code = lead & (0x7FU >> text.size());
  for (const char c : text.substr(1)) code = code << 6U | (static_cast<unsigned char>(c) & 0x3FU);
  return code;
}

const Lookalikes* lookalike_of(std::string_view character) {
  const auto code = code_of(character);
  const auto* const found = std::ranges::find_if(
      kLookalikes, [code](const auto& row) { return row.first <= code && code <= row.last; });
  return found == kLookalikes.end() ? nullptr : found;
}

std::string described(std::string_view character, const Lookalikes& row) {
  return fmt::format("U+{:04X}, {}", code_of(character), row.what);
}

// Text in another script has such characters too, as punctuation.
bool is_full_width(std::string_view text) {
  while (!text.empty()) {
    const auto length = utf8_length(text);
    const auto* const row = lookalike_of(text.substr(0, length));
    if (row == nullptr || row->likeness != Likeness::kFullWidth) return false;
    text.remove_prefix(length);
  }
  return true;
}

std::string_view last_character(std::string_view text) {
  auto at = text.size() - 1;
  while (at > 0 && (static_cast<unsigned char>(text[at]) & 0xC0U) == 0x80) --at;
  return text.substr(at);
}

}  // namespace

std::string lookalike_in(std::string_view text) {
  while (!text.empty()) {
    const auto length = utf8_length(text);
    if (length == 0) return {};
    const auto character = text.substr(0, length);
    if (const auto* const row = lookalike_of(character)) return described(character, *row);
    text.remove_prefix(length);
  }
  return {};
}

std::string lookalike_hint(std::string_view text) {
  const auto found = lookalike_in(text);
  return found.empty() ? found : fmt::format("; it contains {}", found);
}

std::string misquoted(std::string_view text, bool can_be_quoted) {
  if (text.empty() || invalid_utf8_at(text) != std::string_view::npos) return {};
  const auto front = text.substr(0, utf8_length(text));
  const auto back = last_character(text);
  const auto* const first = lookalike_of(front);
  const auto* const last = lookalike_of(back);
  if (first != nullptr && first->likeness == Likeness::kBlank)
    return fmt::format("begins with {}; remove it", described(front, *first));
  if (last != nullptr && last->likeness == Likeness::kBlank)
    return fmt::format("ends with {}; remove it", described(back, *last));
  if (can_be_quoted && front.size() < text.size() && is_full_width(text))
    return fmt::format("begins with {}; use ASCII, or quote the value", described(front, *first));
  const bool in_quotes = first != nullptr && last != nullptr && front.size() < text.size() &&
                         first->likeness == Likeness::kQuote && last->likeness == Likeness::kQuote;
  if (!in_quotes) return {};
  return fmt::format("is in typographic quotes ({}), which do not work as quotes; use \" or '",
                     described(front, *first));
}

}  // namespace etcdmon::config
