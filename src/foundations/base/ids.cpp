#include "base/ids.hpp"

#include <fmt/format.h>

#include "base/integer_text.hpp"

namespace etcdmon {

std::string to_hex(std::uint64_t value) {
  return fmt::format("{:x}", value);
}

std::optional<std::uint64_t> parse_hex(std::string_view text) {
  return text.size() > 16 ? std::nullopt : parse_integer<std::uint64_t>(text, 16);
}

}  // namespace etcdmon
