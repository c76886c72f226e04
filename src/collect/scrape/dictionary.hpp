// collect/scrape/dictionary.hpp: which lines of etcd's /metrics are kept, and what they mean.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "collect/scrape/exposition.hpp"

namespace etcdmon::collect {

/// One enumerator for each row of collect/scrape/families.def.
enum class Family : std::uint8_t {
#define FAMILY(family, name, shape, label) family,
#include "collect/scrape/families.def"
  kCount
};
inline constexpr std::size_t kFamilyCount = static_cast<std::size_t>(Family::kCount);

/// How the lines of a family are kept.
enum class Shape : std::uint8_t {
  kValue,
  kPeerValue,  ///< one value for each peer
  kHistogram,
  kPeerHistogram,     ///< one histogram for each peer
  kGroupedHistogram,  ///< summed into groups: see Group
  kGroupedValue,      ///< likewise
  kIdentity           ///< the value is in a label
};
/// Without _bucket, _sum and _count.
std::string_view name_of(Family family);

enum class Part : std::uint8_t { kValue, kBucket, kSum, kCount };

/// The groups that lines with different labels are summed into. Writes are Put, DeleteRange and
/// Txn; reads are Range, and read-only transactions if the family counts them separately.
enum class Group : std::uint8_t {
  kAll,
  kRead,
  kWrite,
  kOther,
  kLogin,     ///< only of started calls
  kStream,    ///< watches and lease keep-alives
  kDownload,  ///< of a snapshot
  /// Unary calls that ended with a server-side error code, except for the next two groups.
  kFailed,
  kFailedRead,   ///< with a code that etcd may return at once
  kFailedWrite,  ///< likewise
  kCancelled,    ///< unary calls whose client gave up
};
/// kRead, kWrite or kOther.
Group group_of_method(std::string_view method);

/// What the value of a line means. Values with equal meaning are summed.
struct Meaning {
  Family family = Family::kCount;
  Part part = Part::kValue;
  Group group = Group::kAll;
  std::uint64_t peer = 0;  ///< member id; 0: none, or a peer that etcd does not know
  double bound = 0;        ///< of a bucket; may be +Inf

  auto operator<=>(const Meaning&) const = default;
  bool operator==(const Meaning&) const = default;
};

using MetricNames = std::set<std::string, std::less<>>;

/// Selects lines, and says what they mean.
class Dictionary {
 public:
  enum class Scope : std::uint8_t {
    kCore,  ///< without the gRPC families, which are half of a page
    kFull,
  };
  explicit Dictionary(Scope scope = Scope::kFull) : scope_(scope) {}
  /// Selects the lines of these metrics. All have the same empty meaning: users' rules read their
  /// names and labels.
  explicit Dictionary(std::shared_ptr<const MetricNames> by_name) : by_name_(std::move(by_name)) {}

  /// nullopt: not kept.
  std::optional<Meaning> meaning_of(const Sample& sample) const;

 private:
  Scope scope_ = Scope::kFull;
  std::shared_ptr<const MetricNames> by_name_;
};

}  // namespace etcdmon::collect
