// net/transfer_trace.hpp: the steps of an outgoing transfer, for tests of channels.
#pragma once

#include <chrono>
#include <string>
#include <vector>

namespace etcdmon::net {

/// One of "send", "resolve", "connect", "TLS", "login", "answer". Contains no secret.
struct TransferStep {
  std::string name;
  bool ok = true;
  std::chrono::microseconds took{0};
  /// The address "10.0.0.7:443", the answer "HTTP 200", or the reason of a failure.
  std::string detail{};
};
/// In their order. A failed step is the last one of its request.
using TransferTrace = std::vector<TransferStep>;

}  // namespace etcdmon::net
