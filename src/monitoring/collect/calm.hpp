// collect/calm.hpp: when a round of pulses need not be judged.
//
// A calm cluster is judged after every second round, or after the third if no page of /metrics has
// arrived. Any answer that is not routine is judged at once, so a failure is not detected any
// later.
#pragma once

#include <algorithm>

#include "collect/monitoring_options.hpp"
#include "model/member.hpp"
#include "model/verdict.hpp"

namespace etcdmon::collect {

/// Whether the cluster has no findings, and its rounds are frequent enough to skip one.
bool is_calm(const model::Assessment& assessment, const MonitoringOptions& options);

/// Whether `answer` was quick, and says only that the member has continued since its last one.
bool is_routine(const model::StatusSample& answer, const model::MemberFacts& member);

/// How many rounds in a row a calm cluster may skip.
int skippable_rounds(const MonitoringOptions& options);

/// Decides which rounds are judged. At first, all are.
class SkippedRounds {
 public:
  /// `skippable`: 0 unless the cluster is calm.
  void on_judged(int skippable) {
    skipped_ = 0;
    limit_ = skippable;
  }
  void on_news() { limit_ = 0; }
  void on_page() { limit_ = std::min(limit_, 1); }

  /// Whether the running round need not be judged.
  bool may_skip() const { return skipped_ < limit_; }
  /// Call it at the end of each round. False: it must be judged.
  bool skip() {
    if (!may_skip()) return false;
    ++skipped_;
    return true;
  }

 private:
  int skipped_ = 0;
  int limit_ = 0;
};

}  // namespace etcdmon::collect
