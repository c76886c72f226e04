// Changes of the whole cluster, found by comparison with what it was like before: older data, and
// most members having left the list.
#include <algorithm>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Severity;

namespace {

constexpr std::uint32_t kLowerPulses = 3;
// So many voters survive the loss of one.
constexpr int kSafeVoters = 3;

struct Revisions {
  int voters = 0;  ///< that answer
  std::int64_t lowest = 0;
  std::int64_t highest = 0;
};

Revisions present_revisions(const CheckContext& context) {
  Revisions found;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    if (!subject.voter || !has_fresh_status(context.input, subject, context.memory.members[i]))
      continue;
    const auto revision = subject.facts->status->revision;
    found.lowest = found.voters == 0 ? revision : std::min(found.lowest, revision);
    found.highest = std::max(found.highest, revision);
    ++found.voters;
  }
  return found;
}

void find_older_data(const CheckContext& context, ClusterMemory& cluster) {
  const auto now = context.input.now;
  const auto revisions = present_revisions(context);
  // A minority may have old data.
  if (context.quorum.has_quorum != true || revisions.voters < context.quorum.quorum_size) return;
  if (revisions.highest >= cluster.revision) {
    cluster.revision = std::max(cluster.revision, revisions.lowest);
    return;
  }
  const auto& lower = context.memory.pending.observe(Check::kDataRolledBack, {},
                                                     context.input.observation.pulse_rounds, now);
  if (lower.samples < kLowerPulses || now - lower.since < kRevisionLowerFor) return;
  cluster.rolled_back = ReportedChange{
      lower.since,
      fmt::format(
          "The cluster {} has older data than before: its revision dropped from {} to {}, so "
          "the changes since then are lost.",
          context.input.cluster(), cluster.revision, revisions.highest),
      "It was restored from a snapshot, or recreated. Clients that watch or cache keys do not "
      "notice it."};
  cluster.revision = revisions.lowest;
}

// Only a client that watches keys can still have values from before. The monitor cannot see whether
// such a client was restarted.
void end_older_data_without_watches(const CheckContext& context, ClusterMemory& cluster) {
  auto& since = cluster.unwatched_since;
  if (!cluster.rolled_back || context.quorum.has_quorum != true || count_watches(context) != 0)
    return since.reset();
  since = std::max(since.value_or(context.input.now), cluster.rolled_back->since);
  if (context.input.now - *since >= kClientsReturnWithin) cluster.rolled_back.reset();
}

bool is_minority(int voters, int of) {
  return of - voters >= 2 && voters < of / 2 + 1;
}

void find_removed_majority(const CheckContext& context, ClusterMemory& cluster) {
  const int voters = context.input.voters;
  if (voters == 0 || !context.input.observation.membership.confirmed_at) return;
  const int before = std::exchange(cluster.voters, voters);
  if (before >= kSafeVoters) cluster.safe_voters = before;
  if (voters >= kSafeVoters) cluster.majority_removed.reset();
  if (voters >= std::min(before, kSafeVoters) || !is_minority(voters, cluster.safe_voters)) return;
  // etcd removes one member at a time. But the monitor may not have seen each step.
  const bool is_sudden = is_minority(voters, before);
  cluster.majority_removed = ReportedChange{
      context.input.now,
      fmt::format(
          "The cluster {} has only {} of its {} members left: the others {}.",
          context.input.cluster(), voters, cluster.safe_voters,
          is_sudden ? "disappeared from the member list at once" : "were removed one by one"),
      is_sudden ? "A member was probably started with --force-new-cluster. There are fewer copies "
                  "of the data now."
                : "There are fewer copies of the data now, and any failure stops the cluster."};
}

void report_change(Check check, SteadyTime now, std::optional<ReportedChange>& change,
                   VerdictCollector& verdicts) {
  if (change && now - change->since >= kAcceptedAfter) change.reset();
  if (!change) return;
  verdicts.add(check, Severity::kWarning, change->summary, change->detail, change->since);
}

}  // namespace

void report_changes(const CheckContext& context, VerdictCollector& verdicts) {
  auto& cluster = context.memory.cluster;
  const auto now = context.input.now;
  find_older_data(context, cluster);
  end_older_data_without_watches(context, cluster);
  find_removed_majority(context, cluster);
  report_change(Check::kDataRolledBack, now, cluster.rolled_back, verdicts);
  report_change(Check::kMajorityRemoved, now, cluster.majority_removed, verdicts);
}

}  // namespace etcdmon::collect
