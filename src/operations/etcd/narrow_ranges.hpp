// etcd/narrow_ranges.hpp: splits all keys into ranges in which a member finds a page quickly.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "etcd/kv.hpp"

namespace etcdmon::etcd {

/// For each page, a member walks over all keys of the requested range, and writes wait meanwhile:
/// with a million keys for 100 ms. Few of these ranges hold more than kFewKeys.
///
/// Each range is the rest of a prefix. When it was read, a shorter prefix follows.
///
/// Pure.
class NarrowRanges {
 public:
  /// A member takes about a millisecond to walk over them, less than to read a page.
  static constexpr std::int64_t kFewKeys = 10'000;

  /// `next`: the first key that was not read yet; empty: begins with the first key.
  explicit NarrowRanges(std::string next = {}, std::int64_t few_keys = kFewKeys);

  /// The range of the next page.
  KeyRange range() const;
  /// All keys of range() begin with it.
  const std::string& prefix() const { return prefix_; }
  /// The first key that was not read yet.
  const std::string& next() const { return next_; }
  /// All keys were read.
  bool done() const { return done_; }

  /// `page`: the response to a request for range(). The next range has only keys that begin with
  /// `limit`, a prefix of the last key, unless that is complete.
  void advance(const wire::RangeResponse& page, std::string_view limit = {});

 private:
  void widen();

  std::string next_;
  std::int64_t few_keys_;
  std::string prefix_{};
  std::size_t removed_ = 1;  ///< characters, for the next shorter prefix
  bool done_ = false;
};

}  // namespace etcdmon::etcd
