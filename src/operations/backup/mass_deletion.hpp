// backup/mass_deletion.hpp: when a fall in the number of keys is a mass deletion. The alert
// KeysDeleted and the restore from the change log share this rule. Pure.
//
// Only lasting keys count: those that have no lease, and that Kubernetes does not delete by itself.
// A queue is not a mass deletion if it drains soon after it has filled, or if it drains regularly.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace etcdmon::backup {

/// A smaller fall counts only if it takes nearly all lasting keys.
inline constexpr std::int64_t kFewestDeletedKeys = 20;
/// One Patroni cluster has four keys without a lease.
inline constexpr std::int64_t kFewestOfAllKeys = 3;
/// The default limit of KeysDeleted.
inline constexpr double kMassDeletionPercent = 20;
/// See FallCounts::baseline.
inline constexpr std::chrono::minutes kBaselineOver{5};
/// Kubernetes deletes these by itself, all day.
inline constexpr auto kTransientResources = std::to_array<std::string_view>(
    {"events/", "pods/", "jobs/", "leases/", "masterleases/", "cilium.io/ciliumendpoints/"});

/// Whether the key is one of kTransientResources, under a usual root of Kubernetes.
bool is_transient_object(std::string_view key);

/// The numbers of keys around a fall. `baseline` and `left` may both include transient keys.
struct FallCounts {
  std::int64_t lasting = 0;  ///< before the fall
  std::int64_t deleted = 0;  ///< of those
  /// The lowest count of the kBaselineOver before. A queue that fills and drains returns to it.
  std::int64_t baseline = 0;
  std::int64_t left = 0;
};
/// The share of the lasting keys that is missing from the baseline; 0: too few to count.
double deleted_percent(const FallCounts& fall);

/// The end of a fall that was large enough for a mass deletion.
struct Drain {
  WallTime at{};
  std::int64_t keys_left = 0;  ///< lasting ones
  std::string prefix{};        ///< see queue_of(); empty: unknown

  bool operator==(const Drain&) const = default;
};
/// Only the first segment of the key or its Kubernetes resource, since a queue may use another
/// segment below it for each batch.
std::string_view queue_of(std::string_view key);
/// Whether `drain` has emptied the same queue as `other`, and has left about as many keys or more.
bool repeats(const Drain& drain, const Drain& other);
/// The same accident may happen twice, so only the third time is regular.
bool is_regular(const Drain& drain, std::span<const Drain> earlier);

}  // namespace etcdmon::backup
