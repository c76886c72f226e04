// bench/workload/conditional_txn.hpp: transactions that write only if the keys are unchanged.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "bench/workload/data.hpp"

namespace etcdmon::bench {

struct ConditionalTxnReply {
  bool written = false;
  std::uint64_t revision = 0;  ///< mod revision of the first key now; 0: it does not exist
};

/// Puts all keys if each still has its expected mod revision; otherwise reads the first key, so
/// that the next attempt knows its revision. The calls must be in this order: compare() for each
/// key, put() for each key, else_get().
class ConditionalTxn {
 public:
  explicit ConditionalTxn(ProtoWriter& message) : message_(message) { message.clear(); }

  /// `revision` 0: the key must not exist.
  void compare(std::string_view key, std::uint64_t revision) {
    const auto compare = message_.begin_message(1);
    message_.number(2, 2);  // target MOD; the result EQUAL is 0
    message_.text(3, key);
    message_.number(6, revision);
    message_.end_message(compare);
  }
  void put(std::string_view key, std::span<const std::byte> value, std::uint64_t lease = 0) {
    const auto success = message_.begin_message(2);
    const auto put = message_.begin_message(2);
    message_.text(1, key);
    message_.bytes(2, value);
    message_.number(3, lease);
    message_.end_message(put);
    message_.end_message(success);
  }
  void else_get(std::string_view key) {
    const auto failure = message_.begin_message(3);
    const auto range = message_.begin_message(1);
    message_.text(1, key);
    message_.end_message(range);
    message_.end_message(failure);
  }

  static ConditionalTxnReply read(std::span<const std::byte> message);

 private:
  ProtoWriter& message_;
};

/// The mod revision of the first key in a RangeResponse; 0: it has no keys.
std::uint64_t first_revision(std::span<const std::byte> range_response);

}  // namespace etcdmon::bench
