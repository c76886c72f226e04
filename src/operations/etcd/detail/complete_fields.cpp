#include "etcd/detail/complete_fields.hpp"

#include <cstdint>
#include <optional>

namespace etcdmon::etcd {

namespace {

constexpr unsigned kMaxVarintBits = 64;

// Reads the varint at `at` and moves `at` behind it; nullopt if the varint is incomplete.
std::optional<std::uint64_t> read_varint(std::string_view bytes, std::size_t& at) {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < kMaxVarintBits && at < bytes.size(); shift += 7) {
    const auto byte = static_cast<unsigned char>(bytes[at++]);
    value |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80U) return value;
  }
  return std::nullopt;
}

// How many bytes follow `at` for a value of the tag's wire type; varints are consumed at once.
std::optional<std::uint64_t> size_of_value(std::uint64_t tag, std::string_view bytes,
                                           std::size_t& at) {
  switch (tag & 7U) {
    case 0:
      return read_varint(bytes, at) ? std::optional<std::uint64_t>(0) : std::nullopt;
    case 1:
      return 8;
    case 2:
      return read_varint(bytes, at);
    case 5:
      return 4;
    default:
      return std::nullopt;  // parsing the whole message reports the error
  }
}

}  // namespace

std::size_t end_of_complete_fields(std::string_view bytes, std::size_t from) {
  for (std::size_t at = from;;) {
    const auto tag = read_varint(bytes, at);
    const auto size = tag ? size_of_value(*tag, bytes, at) : std::nullopt;
    if (!size || *size > bytes.size() - at) return from;
    from = at += *size;
  }
}

}  // namespace etcdmon::etcd
