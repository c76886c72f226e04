// prefixes/usage.hpp: counts the keys, bytes and writes of each prefix of a cluster.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "prefixes/database_size.hpp"

namespace etcdmon::prefixes {

using PrefixSet = std::set<std::string, std::less<>>;

struct Usage {
  std::int64_t keys = 0;
  std::int64_t bytes = 0;  ///< of keys and values, without older revisions
  double writes_per_second = 0;

  Usage& operator+=(const Usage& other);
  bool operator==(const Usage&) const = default;
};

struct PrefixUsage {
  std::string prefix{};  ///< "/registry/pods/"; "": keys without a slash
  Usage usage{};

  bool operator==(const PrefixUsage&) const = default;
};

/// By prefix: the longer prefixes that have most of its data, the largest first.
using PrefixParts = std::map<std::string, std::vector<PrefixUsage>, std::less<>>;

/// The usage of all keys at one time.
struct Measurement {
  WallTime at{};
  Usage total{};
  std::vector<PrefixUsage> prefixes{};  ///< the largest first, at most kMaxPrefixes
  PrefixSet merged{};                   ///< see UsageCounter
  DatabaseSize database{};              ///< when the count began
  PrefixParts parts{};
};

/// Groups keys by Kubernetes resource, others by their first two path segments.
///
/// A segment with many others below it is one prefix: "/users/" instead of "/users/1/", "/users/2/"
/// and so on. It stays one prefix in later measurements, which would not be comparable otherwise.
///
/// Where that says little, as "by-dev/meta/" does, the parts of a prefix say more. They follow the
/// data and may differ in each measurement, so they have no history.
class UsageCounter {
 public:
  static constexpr std::size_t kMaxPrefixes = 100;
  using Groups = std::map<std::string, Usage, std::less<>>;

  /// The state of a count.
  struct Counts {
    Groups groups{};  ///< by prefix
    PrefixSet merged{};
    Usage total{};
    Groups parts{};  ///< by prefix; each includes those below it
  };

  /// `merged`: that of the previous measurement.
  explicit UsageCounter(PrefixSet merged) : counts_{.merged = std::move(merged)} {}
  static UsageCounter restore(Counts counts);

  void add(std::string_view key, const Usage& usage);
  const Counts& counts() const { return counts_; }
  Measurement take(WallTime at);

 private:
  std::string_view prefix_of(std::string_view key) const;
  Groups::iterator add_group(std::string_view prefix);
  void add_to_parts(std::string_view key, const Usage& usage);
  std::vector<PrefixUsage> parts_of(std::string_view prefix) const;

  Counts counts_;
};

/// A key in a page that was read.
struct KeyVersion {
  std::string_view key{};
  std::int64_t created = 0;   ///< revision
  std::int64_t modified = 0;  ///< revision
  std::int64_t version = 0;   ///< number of writes since it was created
};

/// How often `key` was written after the revision `since`. `before` is the key at that revision;
/// nullptr: unknown, then the result is at least 1.
std::int64_t writes_since(const KeyVersion& key, std::int64_t since, const KeyVersion* before);

}  // namespace etcdmon::prefixes
