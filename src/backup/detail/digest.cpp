#include "backup/detail/digest.hpp"

#include <array>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/base64.hpp"
#include "base/openssl.hpp"

namespace etcdmon::backup::detail {

namespace {

std::optional<std::string> digest(const EVP_MD* algorithm, std::string_view bytes) {
  std::array<char, EVP_MAX_MD_SIZE> sum{};
  unsigned length = 0;
  auto* const out = reinterpret_cast<unsigned char*>(sum.data());
  if (EVP_Digest(bytes.data(), bytes.size(), out, &length, algorithm, nullptr) != 1)
    return std::nullopt;
  return std::string(sum.data(), length);
}

}  // namespace

std::string sha256_hex(std::string_view bytes) {
  const auto sum = digest(EVP_sha256(), bytes);
  ETCDMON_ASSERT(sum.has_value());
  std::string text;
  for (const char byte : *sum) text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return text;
}

std::optional<std::string> sha1(std::string_view bytes) {
  return digest(EVP_sha1(), bytes);
}

std::optional<std::string> md5_base64(std::string_view bytes) {
  const auto sum = digest(EVP_md5(), bytes);
  if (!sum) return std::nullopt;
  return encode_base64(*sum, Base64::kPadded);
}

}  // namespace etcdmon::backup::detail
