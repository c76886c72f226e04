#include "base/base64.hpp"

#include <array>

namespace etcdmon {

namespace {

constexpr std::string_view kUrlAlphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
constexpr std::string_view kPlainAlphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr std::uint8_t kInvalid = 0xff;

constexpr std::string_view alphabet_of(Base64 variant) {
  return variant == Base64::kUrl ? kUrlAlphabet : kPlainAlphabet;
}

constexpr std::array<std::uint8_t, 256> values_of(std::string_view alphabet) {
  std::array<std::uint8_t, 256> values{};
  values.fill(kInvalid);
  for (std::size_t i = 0; i < alphabet.size(); ++i) {
    values[static_cast<unsigned char>(alphabet[i])] = static_cast<std::uint8_t>(i);
  }
  return values;
}

constexpr auto kUrlValues = values_of(kUrlAlphabet);
constexpr auto kPlainValues = values_of(kPlainAlphabet);

}  // namespace

void append_base64(std::string& out, std::string_view bytes, Base64 variant) {
  const auto alphabet = alphabet_of(variant);
  out.reserve(out.size() + (bytes.size() + 2) / 3 * 4);
  std::uint32_t bits = 0;
  unsigned bit_count = 0;
  for (const char byte : bytes) {
    bits = (bits << 8U) | static_cast<unsigned char>(byte);
    for (bit_count += 8; bit_count >= 6; bit_count -= 6)
      out += alphabet[(bits >> (bit_count - 6)) & 0x3fU];
  }
  if (bit_count > 0) out += alphabet[(bits << (6 - bit_count)) & 0x3fU];
  if (variant == Base64::kPadded) out.append((3 - bytes.size() % 3) % 3, '=');
}

std::string encode_base64(std::string_view bytes, Base64 variant) {
  std::string text;
  append_base64(text, bytes, variant);
  return text;
}

std::optional<std::string> decode_base64(std::string_view text, Base64 variant) {
  if (variant == Base64::kPadded) {
    if (text.size() % 4 != 0) return std::nullopt;
    for (int i = 0; i < 2 && text.ends_with('='); ++i) text.remove_suffix(1);
  }
  const auto& values = variant == Base64::kUrl ? kUrlValues : kPlainValues;
  std::string bytes;
  bytes.reserve(text.size() * 3 / 4);
  std::uint32_t bits = 0;
  unsigned bit_count = 0;
  for (const char character : text) {
    const auto value = values[static_cast<unsigned char>(character)];
    if (value == kInvalid) return std::nullopt;
    bits = (bits << 6U) | value;
    bit_count += 6;
    if (bit_count < 8) continue;
    bit_count -= 8;
    bytes += static_cast<char>((bits >> bit_count) & 0xffU);
  }
  // One character too many, or unused bits that are not zero.
  if (bit_count >= 6 || (bits & ((1U << bit_count) - 1U)) != 0) return std::nullopt;
  return bytes;
}

}  // namespace etcdmon
