#include "rpc/framing.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "base/assert.hpp"

namespace etcdmon::rpc {

namespace {

// The most memory to reserve for the length in a prefix, which may be wrong.
constexpr std::size_t kMaxReserve = 64U << 10U;

std::size_t length_in(const std::array<std::byte, kPrefixSize>& prefix) {
  std::size_t length = 0;
  for (std::size_t i = 1; i < kPrefixSize; ++i)
    length = (length << 8U) | std::to_integer<std::size_t>(prefix[i]);
  return length;
}

}  // namespace

Prefix prefix_of(std::size_t message_size) {
  ETCDMON_ASSERT(message_size <= 0xffffffffU);
  Prefix prefix{};
  for (std::size_t i = 1; i < kPrefixSize; ++i) {
    prefix[i] = static_cast<std::byte>((message_size >> (8 * (kPrefixSize - 1 - i))) & 0xffU);
  }
  return prefix;
}

MessageReader::Step MessageReader::refuse(ErrorCode code, std::string message, Cause cause) {
  error_ = Error{code, std::move(message), cause};
  return Step::kBad;
}

MessageReader::Step MessageReader::read(std::span<const std::byte>& bytes) {
  if (prefix_size_ == 0 || partial_messages_) message_.clear();
  if (prefix_size_ < kPrefixSize) {
    const auto take = std::min(bytes.size(), kPrefixSize - prefix_size_);
    std::copy_n(bytes.begin(), take, prefix_.begin() + static_cast<std::ptrdiff_t>(prefix_size_));
    prefix_size_ += take;
    bytes = bytes.subspan(take);
    if (prefix_size_ < kPrefixSize) return Step::kMore;
    if (prefix_[0] != std::byte{0}) {
      return refuse(ErrorCode::kInternal,
                    "the response is compressed, although the request did not allow it",
                    Cause::kProtocol);
    }
    remaining_ = length_in(prefix_);
    if (remaining_ > max_message_) {
      return refuse(
          ErrorCode::kResourceExhausted,
          fmt::format("the response is {} bytes long; the limit is {}", remaining_, max_message_),
          Cause::kLocal);
    }
    message_.reserve(std::min(remaining_, kMaxReserve));
  }
  const auto take = std::min(bytes.size(), remaining_);
  message_.append(reinterpret_cast<const char*>(bytes.data()), take);
  remaining_ -= take;
  bytes = bytes.subspan(take);
  if (remaining_ > 0) return partial_messages_ && take > 0 ? Step::kMessage : Step::kMore;
  prefix_size_ = 0;
  return Step::kMessage;
}

void MessageReader::reset(std::size_t max_message, bool partial_messages) {
  max_message_ = max_message;
  partial_messages_ = partial_messages;
  remaining_ = 0;
  prefix_size_ = 0;
  message_.clear();
}

std::string encode_timeout(std::chrono::nanoseconds timeout) {
  struct Unit {
    std::int64_t nanoseconds;
    char letter;
  };
  static constexpr std::array<Unit, 6> kUnits{{{1, 'n'},
                                               {1'000, 'u'},
                                               {1'000'000, 'm'},
                                               {1'000'000'000, 'S'},
                                               {60'000'000'000, 'M'},
                                               {3'600'000'000'000, 'H'}}};
  constexpr std::int64_t kMaxValue = 99'999'999;
  if (timeout.count() <= 0) return "0n";
  for (const auto& unit : kUnits) {
    const auto value =
        timeout.count() / unit.nanoseconds + (timeout.count() % unit.nanoseconds != 0 ? 1 : 0);
    if (value > kMaxValue) continue;
    std::array<char, 10> text{};
    auto* end = std::to_chars(text.data(), text.data() + text.size(), value).ptr;
    *end++ = unit.letter;
    return {text.data(), end};
  }
  return "99999999H";
}

}  // namespace etcdmon::rpc
