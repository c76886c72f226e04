// rpc/server_preface.hpp: checks that the first frame of a server is HTTP/2 SETTINGS.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/error.hpp"

namespace etcdmon::rpc {

/// Recognises servers that do not use HTTP/2, with clearer errors than nghttp2's. Also holds the
/// deadline for the SETTINGS.
class ServerPreface {
 public:
  explicit ServerPreface(bool tls) : tls_(tls) {}

  enum class Check : std::uint8_t { kIncomplete, kSettings, kOtherProtocol };
  /// Removes the header of the first frame from the front of `bytes`.
  Check check(std::span<const std::byte>& bytes);
  /// True after check() returned kSettings.
  bool passed() const { return passed_; }
  /// The header of the first frame, as far as it was received.
  const std::string& header() const { return header_; }

  /// What is wrong with the server. `event` is what it did: "closed the connection".
  Error error(std::string_view event) const;

  /// When the SETTINGS must have arrived; max(): they have, or the connection is not open yet.
  SteadyTime deadline() const { return deadline_; }
  void set_deadline(SteadyTime deadline) { deadline_ = deadline; }

 private:
  bool tls_;
  bool passed_ = false;
  SteadyTime deadline_ = SteadyTime::max();
  std::string header_;
};

}  // namespace etcdmon::rpc
