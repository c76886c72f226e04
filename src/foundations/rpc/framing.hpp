// rpc/framing.hpp: encodes and decodes gRPC's length-prefixed messages and its timeout header.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "base/error.hpp"

namespace etcdmon::rpc {

/// Precedes each message: a compression flag and the length in big-endian order.
inline constexpr std::size_t kPrefixSize = 5;
using Prefix = std::array<std::byte, kPrefixSize>;
/// Asserts that the message is smaller than 4 GiB.
Prefix prefix_of(std::size_t message_size);

/// Decodes messages from a stream of bytes, however they are split.
///
/// Memory grows with the received bytes, not with the length in the prefix.
class MessageReader {
 public:
  explicit MessageReader(std::size_t max_message = 64U << 20U) : max_message_(max_message) {}

  enum class Step : std::uint8_t { kMore, kMessage, kBad };
  /// Removes the bytes of the current message from the front of `bytes`. kMore: all bytes were used
  /// and the message is not complete. kMessage: message() is complete; call again for the other
  /// bytes. kBad: the stream is invalid, see error().
  Step read(std::span<const std::byte>& bytes);

  /// Valid after kMessage until the next read(). It may be moved from.
  std::string& message() { return message_; }
  /// kResourceExhausted: the message is above the limit; kInternal: it is compressed.
  const Error& error() const { return error_; }
  /// False if the bytes so far end inside a message.
  bool between_messages() const { return prefix_size_ == 0; }
  /// Prepares for another stream and keeps the allocated memory. With `partial_messages`, read()
  /// returns the bytes of a message as they arrive.
  void reset(std::size_t max_message, bool partial_messages = false);

 private:
  Step refuse(ErrorCode code, std::string message, Cause cause);

  std::size_t max_message_;
  std::size_t remaining_ = 0;
  std::size_t prefix_size_ = 0;
  bool partial_messages_ = false;
  std::array<std::byte, kPrefixSize> prefix_{};
  std::string message_;
  Error error_;
};

/// The value of the grpc-timeout header: at most eight digits and a unit, "900m". Rounded up, so
/// that the server does not end the call before the client. "0n" for zero and less.
std::string encode_timeout(std::chrono::nanoseconds timeout);

}  // namespace etcdmon::rpc
