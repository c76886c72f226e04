// alert/rules/circumstances.hpp: evidence for a diagnosis that other modules hold.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "alert/rules/leading_writes.hpp"
#include "alert/rules/risen_reads.hpp"
#include "base/clock.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

/// Work of this monitor that puts load on a cluster.
enum class OwnWork : std::uint8_t { kBenchmark, kBackup, kRepair };

/// Keys that a module has found, and the sentence that reports them.
struct ReportedKeys {
  std::string prefix{};
  std::string sentence{};  ///< empty: nothing was found
  std::string culprit{};   ///< of growing keys: as in Finding

  bool is_rewritten() const { return culprit.starts_with(model::culprits::kOldRevisions); }
  bool operator==(const ReportedKeys&) const = default;
};

/// Each part is set through app::ClusterMonitor, and is valid until it is set again. The view of
/// the cluster carries them, so that all outputs reach the same diagnosis.
struct Circumstances {
  /// Of the last minutes: set_leading_writes(). While `has_risen`, it is an observation, which
  /// is recorded for `explain` and incidents, even if the cluster has no problem.
  LeadingWrites recent_writes{};
  /// By bytes, since the last compaction: set_leading_writes(). The causes of a full database and
  /// their next steps quote it.
  LeadingWrites retained_writes{};
  /// Recorded for `explain` and incidents, as a rise of writes is: set_risen_reads().
  RisenReads risen_reads{};
  /// The live keys that fill the database: set_filling(). is_rewritten(): they are too small to.
  ReportedKeys filling{};
  /// The findings of PrefixGrowth: set_findings().
  std::vector<ReportedKeys> growing{};
  /// The finding of KeysDeleted: set_findings(). Empty: there is none.
  std::string deletion{};
  /// When the work began that is running now: set_own_work().
  std::optional<SteadyTime> benchmark_since{};
  std::optional<SteadyTime> backup_since{};
  std::optional<SteadyTime> repair_since{};
  /// The previous diagnosis was a slow disk, so work that begins now has not made it slow.
  bool had_slow_disk = false;

  bool operator==(const Circumstances&) const = default;
};

}  // namespace etcdmon::alert
