#include "base/digest.hpp"

#include <array>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/base64.hpp"
#include "base/openssl.hpp"

namespace etcdmon {

namespace {

std::optional<std::string> digest_with(const EVP_MD* algorithm, std::string_view bytes) {
  std::array<char, EVP_MAX_MD_SIZE> sum{};
  unsigned length = 0;
  auto* const out = reinterpret_cast<unsigned char*>(sum.data());
  if (EVP_Digest(bytes.data(), bytes.size(), out, &length, algorithm, nullptr) != 1)
    return std::nullopt;
  return std::string(sum.data(), length);
}

}  // namespace

std::string sha256(std::string_view bytes) {
  const auto sum = digest_with(EVP_sha256(), bytes);
  ETCDMON_ASSERT(sum.has_value());
  return *sum;
}

std::string sha256_hex(std::string_view bytes) {
  return hex_digits(sha256(bytes));
}

std::string hmac_sha256(std::string_view key, std::string_view bytes) {
  std::array<char, EVP_MAX_MD_SIZE> sum{};
  unsigned length = 0;
  const auto* const made = HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
                                reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
                                reinterpret_cast<unsigned char*>(sum.data()), &length);
  ETCDMON_ASSERT(made != nullptr);
  return {sum.data(), length};
}

std::string hex_digits(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return text;
}

std::optional<std::string> sha1(std::string_view bytes) {
  return digest_with(EVP_sha1(), bytes);
}

std::optional<std::string> md5_base64(std::string_view bytes) {
  const auto sum = digest_with(EVP_md5(), bytes);
  if (!sum) return std::nullopt;
  return encode_base64(*sum, Base64::kPadded);
}

}  // namespace etcdmon
