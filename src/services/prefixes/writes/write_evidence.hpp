// prefixes/writes/write_evidence.hpp: what the sampled writes of a cluster tell its alerts and its
// diagnosis.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "alert/rules/prefix_growth.hpp"
#include "async/task_scope.hpp"
#include "model/cluster_view.hpp"
#include "prefixes/rapid_growth.hpp"
#include "prefixes/writes/sampler_parts.hpp"
#include "prefixes/writes/write_log.hpp"

namespace etcdmon::prefixes {

/// Reports changes through SamplerParts::on_leading_writes and on_rapid_growth.
///
/// Threads:  the loop only.
/// Lifetime: the references outlive it, and `scope` is closed before its destruction.
class WriteEvidence {
 public:
  WriteEvidence(std::string cluster, const SamplerParts& parts, const WriteLog& log,
                async::TaskScope& scope);

  /// Each view, to follow the size of the database.
  void add(const model::ClusterView& view);
  /// Each sample, also one without writes.
  void add(const ReadPlan& plan);
  /// After a sample with writes.
  void update(const model::ClusterView& view, Now now);
  /// Every few seconds: what was reported may have ended. Cheap unless something is unusual.
  /// `has_slowed`: the next sample is overdue, because much less is written than before.
  void review(const model::ClusterView& view, Now now, bool has_slowed);
  /// Withdraws everything, because sampling was disabled.
  void clear();

 private:
  /// The saved hours since a compaction, which are older than the minutes in memory.
  struct OlderWrites {
    std::int64_t compacted = -1;
    WallMinute until{};
    WritePeriod sum{};
    bool is_loading = false;
  };

  alert::LeadingWrites find_recent(WallTime now) const;
  alert::LeadingWrites find_retained(const model::ClusterView& view, WallTime now);
  Task<> load_older(std::int64_t compacted, std::int64_t revision, WallMinute until);
  void follow_growth(const model::ClusterView& view, WallTime now);
  void report(alert::LeadingWrites recent, alert::LeadingWrites retained);

  std::string cluster_;
  const SamplerParts& parts_;
  const WriteLog& log_;
  async::TaskScope& scope_;
  DatabaseSizes sizes_{};
  std::optional<Now> rise_found_at_{};  ///< of a rise that is not reported yet
  GrowthCulprit growth_{};
  OlderWrites older_{};
  alert::LeadingWrites recent_{};
  alert::LeadingWrites retained_{};
  SteadyTime updated_at_{};
  bool has_rise_ended_ = false;  ///< which the minutes show only later
};

}  // namespace etcdmon::prefixes
