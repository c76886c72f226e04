// bench/workload/requests.hpp: put and get requests that several workloads share.
#pragma once

#include <string_view>

#include "bench/workload/data.hpp"

namespace etcdmon::bench {

/// Puts of chosen keys with random values.
class PutRequests {
 public:
  PutRequests(const RunSpec& spec, const Keys& keys, Keys::Order order, WorkerShare share)
      : random_(spec.seed * 31 + share.worker),
        choose_(keys, order, share),
        key_(spec),
        values_(spec.values) {}

  Request next(ProtoWriter& message, std::uint8_t operation) {
    message.clear();
    message.text(1, key_(choose_(random_)));
    message.bytes(2, values_(random_));
    return {.path = path::kPut, .operation = operation};
  }

 private:
  Random random_;
  KeyChooser choose_;
  KeyFormatter key_;
  ValueGenerator values_;
};

/// Reads of single keys that exist.
class GetRequests {
 public:
  GetRequests(const RunSpec& spec, Keys::Order order, WorkerShare share)
      : random_(spec.seed * 37 + share.worker),
        choose_(spec.keys, order, share),
        key_(spec),
        serializable_(spec.workload_options.serializable) {}

  Request next(ProtoWriter& message, std::uint8_t operation) {
    message.clear();
    message.text(1, key_(choose_(random_)));
    message.number(7, serializable_ ? 1 : 0);
    return {.path = path::kRange, .operation = operation};
  }
  /// Fails if the response has no key.
  static NextStep check(std::span<const std::byte> message);

 private:
  Random random_;
  KeyChooser choose_;
  KeyFormatter key_;
  bool serializable_;
};

/// The error of an operation that does not find a key that was written before the measurement.
inline constexpr std::string_view kPreparedKeyMissing =
    "a key that was written before the measurement is missing: is another program deleting keys "
    "under the prefix?";

}  // namespace etcdmon::bench
