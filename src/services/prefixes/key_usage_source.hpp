// prefixes/key_usage_source.hpp: the interface through which the API reads and requests counts of
// keys.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "prefixes/history.hpp"
#include "prefixes/page.hpp"

namespace etcdmon::prefixes {

/// The keys of a cluster as the monitor counts them on a schedule.
struct KeyUsage {
  const UsageHistory& history;
  std::optional<WallTime>
      next_at{};          ///< of the next count; nullopt: one runs, or counts are disabled
  std::string problem{};  ///< why there is no newer count; empty: none
  std::optional<CountProgress> progress{};  ///< nullopt: no count has begun
  std::string outdated{};                   ///< why the last count is; empty: it is not
};

/// Threads: the loop only.
class KeyUsageSource {
 public:
  virtual ~KeyUsageSource() = default;

  /// `cluster` is a configured one.
  virtual KeyUsage key_usage(std::string_view cluster) const = 0;
  /// Succeeds if a count is running already.
  /// Errors: kFailedPrecondition: counts are disabled, or the cluster cannot bear one now.
  virtual Result<void> request_count(std::string_view cluster) = 0;
};

}  // namespace etcdmon::prefixes
