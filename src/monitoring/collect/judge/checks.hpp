// collect/judge/checks.hpp: what a check reads, and how it reports verdicts.
//
// Each row of model/checks.def names a function here. It lives in a file of its own, or with the
// checks that need the same evidence.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "collect/judge/input.hpp"
#include "collect/judge/state.hpp"

namespace etcdmon::collect {

struct CheckContext {
  const JudgeInput& input;
  const model::QuorumAssessment& quorum;
  const model::LeaderAssessment& leader;
  const model::PartitionAssessment& partition;
  /// What earlier judgements found out. A check changes only what it alone uses.
  JudgeState& memory;

  bool electing() const { return memory.leader.leaderless_since.has_value(); }
};

/// The verdicts of one judgement: one for each check and subject, with the `since` of the judgement
/// that found it first.
class VerdictCollector {
 public:
  VerdictCollector(const std::vector<model::Verdict>& before, SteadyTime now)
      : before_(before), now_(now) {}

  /// A `since` left at its default is now. Of two verdicts with the same check and subject, the
  /// more severe one stays.
  void add(model::Verdict verdict);
  /// A verdict without a subject: about the cluster, or about the monitor.
  void add(model::Check check, model::Severity severity, std::string summary, std::string detail,
           SteadyTime since = {}) {
    add({check, severity, {}, {}, std::move(summary), std::move(detail), since});
  }
  /// Most severe first, then in the order of model/checks.def, then by subject.
  std::vector<model::Verdict> take();

 private:
  const std::vector<model::Verdict>& before_;
  SteadyTime now_;
  std::vector<model::Verdict> found_;
};

#define CHECK(name, subject, effect, report, restore) \
  void report_##report(const CheckContext& context, VerdictCollector& verdicts);
#include "model/checks.def"

/// etcd refuses writes: its database is full or damaged.
bool has_alarm(const CheckContext& context);
/// After report_alarms(). nullopt: none is known, and no member can be asked.
std::optional<std::vector<model::AlarmEntry>> known_alarms(const CheckContext& context);

/// No client can connect to it, although an old connection of the monitor may still work.
bool has_expired_certificate(const Subject& subject, WallTime now);

/// The watches of all clients. nullopt: a member that may have some has not reported them.
std::optional<double> count_watches(const CheckContext& context);

/// Adds to the summary of a member that is down what that means for the cluster.
model::Verdict with_effect_of_loss(const CheckContext& context, const Subject& subject,
                                   model::Verdict verdict);

/// The verdicts of all checks.
std::vector<model::Verdict> find_verdicts(const CheckContext& context);

/// The only function that decides whether a member works. After find_verdicts().
model::MemberState judge_member(const CheckContext& context, std::size_t subject,
                                const std::vector<model::Verdict>& verdicts);

/// Whether the leader was lost, and no linearizable read has succeeded since.
bool is_electing(const CheckContext& context);

/// For Assessment::outage_since, after find_verdicts().
std::optional<WallTime> find_outage(const CheckContext& context,
                                    const std::vector<model::Verdict>& verdicts);

}  // namespace etcdmon::collect
