#include "base/base64.hpp"

#include <absl/strings/escaping.h>

namespace etcdmon {

void append_base64(std::string& out, std::string_view bytes, Base64 variant) {
  out += encode_base64(bytes, variant);
}

std::string encode_base64(std::string_view bytes, Base64 variant) {
  const absl::string_view input(bytes.data(), bytes.size());
  if (variant == Base64::kUrl) return absl::WebSafeBase64Escape(input);
  auto text = absl::Base64Escape(input);
  if (variant == Base64::kPlain) text.erase(text.find_last_not_of('=') + 1);
  return text;
}

std::optional<std::string> decode_base64(std::string_view text, Base64 variant) {
  const absl::string_view input(text.data(), text.size());
  std::string bytes;
  const bool is_valid = variant == Base64::kUrl ? absl::WebSafeBase64Unescape(input, &bytes)
                                                : absl::Base64Unescape(input, &bytes);
  // Abseil also accepts other spellings, with which one signed token would have several texts.
  if (!is_valid || encode_base64(bytes, variant) != text) return std::nullopt;
  return bytes;
}

}  // namespace etcdmon
