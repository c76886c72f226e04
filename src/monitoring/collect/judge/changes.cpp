// Changes of the whole cluster, found by comparison with what it was like before: older data, lost
// data, and most members having left the list.
#include "collect/judge/changes.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "model/cluster_origin.hpp"
#include "model/loss_id.hpp"
#include "model/restore_token.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Severity;

namespace {

constexpr std::uint32_t kLowerPulses = 3;
// So many voters survive the loss of one.
constexpr int kSafeVoters = 3;
// The alert saves this detail, so it still marks the restore after a restart of the monitor.
constexpr const char* kOwnRestore =
    "It was restored with a plan of etcd-monitor. Clients that watch or cache keys do not notice "
    "it.";
constexpr const char* kStranger =
    "It has another cluster ID and other members. Before you restore anything, check that its "
    "endpoints do not lead to another cluster.";

struct Revisions {
  int voters = 0;  ///< that answer
  std::int64_t lowest = 0;
  DataPosition newest;
};

Revisions present_revisions(const CheckContext& context) {
  Revisions found;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    if (!subject.voter || !has_fresh_status(context.input, subject, context.memory.members[i]))
      continue;
    const auto& status = *subject.facts->status;
    found.lowest = found.voters == 0 ? status.revision : std::min(found.lowest, status.revision);
    if (std::pair(status.revision, status.raft_applied_index) >=
        std::pair(found.newest.revision, found.newest.applied)) {
      found.newest = {status.cluster_id, status.raft_term, status.raft_applied_index,
                      status.revision, context.input.now};
    }
    ++found.voters;
  }
  return found;
}

// Each revision takes a raft entry, so this number never decreases in one raft log.
std::int64_t entries_without_revision(const DataPosition& position) {
  return static_cast<std::int64_t>(position.applied) - position.revision;
}

bool has_snapshot_data(const CheckContext& context, const Revisions& revisions,
                       const DataPosition& position) {
  return model::has_snapshot_revisions(position.applied, position.revision, context.input.voters,
                                       revisions.voters);
}

// Clients may have written before the monitor saw the cluster. Disks that were rolled back also
// have a complete raft log, but keep much of the history.
bool has_started_empty(const CheckContext& context, const Revisions& revisions,
                       const DataPosition& first, std::int64_t before) {
  // Logins and leases can hide the revisions of a small snapshot. But a restore usually changes the
  // cluster id, and members that start empty with their old flags do not.
  const auto& seen = context.memory.cluster.seen;
  const std::int64_t far_below = seen && seen->cluster == first.cluster ? 10 : 1000;
  return first.revision <= 1 ||
         (first.revision <= before / far_below && !has_snapshot_data(context, revisions, first));
}

// For a revision that has not dropped.
bool was_restored(const CheckContext& context, const Revisions& revisions) {
  const auto& cluster = context.memory.cluster;
  const auto& now = revisions.newest;
  const auto& seen = cluster.seen;
  if (has_snapshot_data(context, revisions, now)) {
    if (!seen) return cluster.loss.has_value();
    if (now.revision > seen->revision &&
        entries_without_revision(now) < entries_without_revision(*seen))
      return true;
  }
  const bool has_new_log = seen && now.revision > seen->revision &&
                           (now.cluster != seen->cluster || now.applied < seen->applied);
  return has_new_log && !has_started_empty(context, revisions, now,
                                           cluster.replaced ? cluster.replaced->revision : 0);
}

// Members that start with their old data directories elect a leader in a later term.
bool has_replaced_data(const ClusterMemory& cluster, const DataPosition& now) {
  const auto& old = cluster.replaced;
  return old && (old->cluster.none() || old->cluster == now.cluster) && now.term > old->term &&
         now.applied >= old->applied && now.revision >= old->revision;
}

void end_older_data(ClusterMemory& cluster) {
  cluster.rolled_back.reset();
  cluster.loss.reset();
}

// The members keep their IDs, which therefore explain only the loss that came with the new IDs.
bool is_own_restore(const CheckContext& context) {
  constexpr std::chrono::minutes kNoticedWithin{5};
  const auto& seen = context.input.observation;
  return context.memory.cluster.new_id_at > context.input.now - kNoticedWithin &&
         !seen.membership.members.empty() &&
         model::was_restored_by_plan(seen.membership.members.front(), seen.at.wall);
}

void report_restore(const CheckContext& context, std::int64_t before, std::int64_t now,
                    SteadyTime since) {
  auto& cluster = context.memory.cluster;
  cluster.loss.reset();
  cluster.rolled_back = ReportedChange{
      since,
      fmt::format("The cluster {} has older data than before: its revision dropped from {} to {}, "
                  "so it lacks the "
                  "changes since then.",
                  context.input.cluster(), before, now),
      is_own_restore(context) ? kOwnRestore
                              : "It was restored from a snapshot, or its disks were rolled back. "
                                "Clients that watch or cache keys do not notice it.",
      static_cast<double>(now), static_cast<double>(before)};
}

void report_loss(const CheckContext& context, std::int64_t before, std::int64_t now,
                 SteadyTime since) {
  auto& cluster = context.memory.cluster;
  cluster.unreported = DataChange::kLost;
  // The data to recover is that from before the first loss.
  if (cluster.loss) return;
  cluster.loss = DataLoss{.noticed_at = since, .revision = now};
  if (cluster.seen) cluster.loss->intact_at = cluster.seen->at;
  cluster.rolled_back = ReportedChange{
      since,
      fmt::format("The cluster {} has lost its data: it started empty, and its revision dropped "
                  "from {} to {}.",
                  context.input.cluster(), before, now),
      // The time gives each loss an ID of its own, also after a restart of the monitor.
      fmt::format(
          "Its data directories were probably deleted, or their volumes are not mounted. "
          "The loss was noticed at {}.",
          to_rfc3339(std::chrono::floor<std::chrono::seconds>(context.input.observation.at.wall))),
      static_cast<double>(now), static_cast<double>(before)};
}

// A restore had raised the revision, so clients have seen revisions that will be used again.
void report_return(const CheckContext& context, std::int64_t now, SteadyTime since) {
  auto& cluster = context.memory.cluster;
  cluster.unreported = DataChange::kReturned;
  cluster.loss.reset();
  cluster.replaced.reset();
  cluster.rolled_back = ReportedChange{
      since,
      fmt::format("The cluster {} has its data from before the restore again, so its revision went "
                  "back from {} to {}.",
                  context.input.cluster(), cluster.revision, now),
      "Clients that watch or cache keys do not notice it."};
}

std::string reported_loss(const ClusterMemory& cluster) {
  return cluster.rolled_back ? model::loss_id(*cluster.rolled_back) : std::string();
}

void explain_lower_revision(const CheckContext& context, const Revisions& revisions,
                            SteadyTime since) {
  auto& cluster = context.memory.cluster;
  const auto now = revisions.newest.revision;
  if (has_replaced_data(cluster, revisions.newest)) return report_return(context, now, since);
  const auto earlier = reported_loss(cluster);
  // The data of an accepted loss is no longer the data to recover.
  if (earlier == cluster.accepted_loss) cluster.loss.reset();
  if (!cluster.loss || !cluster.replaced) {
    cluster.replaced = cluster.seen.value_or(DataPosition{.at = since});
    cluster.replaced->revision = cluster.revision;
  }
  const auto before = std::max(cluster.revision, cluster.replaced->revision);
  if (has_started_empty(context, revisions, *cluster.first_lower, before))
    report_loss(context, before, now, since);
  else
    report_restore(context, before, now, since);
  // Each loss needs an ID of its own, also if the revisions in its summary are the same.
  const auto id = reported_loss(cluster);
  if (auto& detail = cluster.rolled_back->detail;
      (id == earlier || id == cluster.accepted_loss) && detail != kOwnRestore) {
    detail = fmt::format("Its revision dropped again at {}, from {} to {}.",
                         to_rfc3339(context.input.observation.at.wall), cluster.revision, now);
  }
}

// Writes also raise the revision, but they do not bring any data back.
void explain_higher_revision(const CheckContext& context, const Revisions& revisions) {
  auto& cluster = context.memory.cluster;
  const auto& now = revisions.newest;
  const auto& seen = cluster.seen;
  if (seen && !cluster.is_interrupted && seen->cluster == now.cluster) return;
  const bool is_restored = was_restored(context, revisions);
  // Once writes have passed the old revision, an ordinary restart would look like a return.
  const bool was_other =
      seen && cluster.replaced &&
      (seen->revision < cluster.replaced->revision || seen->cluster != now.cluster);
  // A second restore has brought back what the first one had left out.
  const bool has_caught_up = cluster.replaced && now.revision >= cluster.replaced->revision;
  if (was_other && has_replaced_data(cluster, now)) {
    cluster.unreported = DataChange::kReturned;
    cluster.replaced.reset();
    end_older_data(cluster);
  } else if (is_restored && cluster.loss && cluster.replaced &&
             now.revision < cluster.replaced->revision) {
    report_restore(context, cluster.replaced->revision, now.revision, now.at);
  } else if (is_restored && cluster.loss) {
    end_older_data(cluster);
  } else if (is_restored && (!cluster.rolled_back || has_caught_up)) {
    cluster.rolled_back.reset();
    cluster.replaced = seen;
  }
}

// Whether the raft log has begun again since `before`, from a snapshot that seems to be older. The
// snapshot's revision is known only roughly, since logins and leases take entries too.
bool has_older_snapshot(const CheckContext& context, const DataPosition& before,
                        const DataPosition& now) {
  // A member does not read its revision and its index at the same instant.
  constexpr std::int64_t kEntriesInFlight = 1000;
  const bool has_new_log =
      now.cluster != before.cluster ||
      (before.applied > 0 &&
       (now.applied < before.applied ||
        entries_without_revision(now) < entries_without_revision(before) - kEntriesInFlight));
  // See has_snapshot_data(). The monitor's first requests add some more.
  const std::int64_t first_entries = 2 * context.input.voters + 12;
  const auto snapshot = std::max<std::int64_t>(1, -entries_without_revision(now));
  return has_new_log && now.revision > before.revision &&
         snapshot + first_entries < before.revision;
}

// While the monitor was not running, new writes may have hidden that the revision had dropped.
void find_unseen_rollback(const CheckContext& context, const DataPosition& now) {
  auto& cluster = context.memory.cluster;
  const auto& before = cluster.before_restart;
  if (cluster.rolled_back) return;
  const bool is_proven = cluster.lost_revision > 0;
  if (!is_proven && !(before && has_older_snapshot(context, *before, now))) return;
  cluster.rolled_back = ReportedChange{
      context.input.now,
      fmt::format("The cluster {} was restored or replaced while it was not monitored, and {} "
                  "changes up to revision {}.",
                  context.input.cluster(), is_proven ? "lacks" : "may lack",
                  is_proven ? cluster.lost_revision : before->revision),
      is_own_restore(context) ? kOwnRestore
                              : "New writes have reused its revisions. Clients that watch or cache "
                                "keys do not notice it."};
  if (!is_proven && context.memory.identity.is_stranger()) cluster.rolled_back->detail = kStranger;
  if (is_proven) cluster.rolled_back->revision_before = static_cast<double>(cluster.lost_revision);
}

// It does not wait for a quorum: members that started empty overwrite the others as soon as they
// have elected a leader.
void suspect_loss(const CheckContext& context, const Revisions& revisions) {
  if (revisions.voters == 0 || revisions.voters < context.quorum.quorum_size) return;
  auto& cluster = context.memory.cluster;
  cluster.is_loss_suspected = revisions.newest.revision < cluster.revision &&
                              !has_replaced_data(cluster, revisions.newest) &&
                              !is_own_restore(context);
}

// If a displaced cluster has returned, what the other one had is no measure for it.
void follow_new_id(const CheckContext& context, const Revisions& revisions) {
  auto& cluster = context.memory.cluster;
  auto& identity = context.memory.identity;
  const auto& seen = context.input.observation;
  const auto& now = revisions.newest;
  const auto& before = cluster.seen ? cluster.seen : cluster.before_restart;
  const auto own =
      identity.replace({.id = identity.id(),
                        .revision = cluster.revision,
                        .applied = before ? before->applied : 0,
                        .at = seen.at.wall,
                        .lacked_data = cluster.rolled_back.has_value()},
                       now.cluster, seen.membership.members,
                       {.has_snapshot_data = has_snapshot_data(context, revisions, now),
                        .is_own_restore = is_own_restore(context)});
  if (!own) return;
  cluster.revision = own->revision;
  cluster.before_restart = {.cluster = own->id, .applied = own->applied, .revision = own->revision};
  cluster.seen.reset();
  cluster.first_lower.reset();
  cluster.new_id_at.reset();
  if (now.revision >= own->revision) cluster.unreported = DataChange::kReturned;
  if (own->lacked_data) return;
  cluster.replaced.reset();
  end_older_data(cluster);
}

void find_older_data(const CheckContext& context, ClusterMemory& cluster) {
  const auto now = context.input.now;
  const auto revisions = present_revisions(context);
  if (cluster.replaced && now - cluster.replaced->at >= kAcceptedAfter) cluster.replaced.reset();
  suspect_loss(context, revisions);
  // A minority may have old data.
  if (context.quorum.has_quorum != true || revisions.voters < context.quorum.quorum_size) {
    cluster.is_interrupted = true;
    cluster.first_lower.reset();
    return;
  }
  if (const auto& before = cluster.seen ? cluster.seen : cluster.before_restart;
      before && before->cluster != revisions.newest.cluster)
    cluster.new_id_at = now;
  auto& identity = context.memory.identity;
  if (!identity.id().none() && identity.id() != revisions.newest.cluster)
    follow_new_id(context, revisions);
  identity.confirm(revisions.newest.cluster, context.input.observation.membership.members,
                   context.input.observation.at.wall);
  // The revision in state.db may be minutes older than the end of the change log.
  if (!cluster.rolled_back) cluster.revision = std::max(cluster.revision, cluster.lost_revision);
  if (revisions.newest.revision >= cluster.revision) {
    find_unseen_rollback(context, revisions.newest);
    explain_higher_revision(context, revisions);
    cluster.revision = std::max(cluster.revision, revisions.lowest);
  } else {
    if (!cluster.first_lower) cluster.first_lower = revisions.newest;
    const auto& lower = context.memory.pending.observe(Check::kDataRolledBack, {},
                                                       context.input.observation.pulse_rounds, now);
    if (lower.samples < kLowerPulses || now - lower.since < kRevisionLowerFor) return;
    explain_lower_revision(context, revisions, lower.since);
    if (identity.is_stranger() && cluster.new_id_at >= lower.since)
      cluster.rolled_back->detail = kStranger;
    cluster.revision = revisions.lowest;
  }
  cluster.seen = revisions.newest;
  cluster.before_restart.reset();
  cluster.lost_revision = 0;
  cluster.first_lower.reset();
  cluster.is_interrupted = false;
  cluster.is_loss_suspected = false;
}

bool is_data_at_risk(const CheckContext& context) {
  const auto& cluster = context.memory.cluster;
  const auto& change = cluster.rolled_back;
  return change && change->revision_before && change->detail != kOwnRestore &&
         reported_loss(cluster) != cluster.accepted_loss;
}

// Time alone must not end the report then: the next step would be to start that member.
bool may_absent_member_have_data(const CheckContext& context) {
  bool is_absent = context.quorum.available < context.quorum.voters;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i)
    is_absent |= context.input.subjects[i].learner && !context.memory.members[i].state.is_up();
  return is_absent && is_data_at_risk(context);
}

// Only a client that watches keys can still have values from before. The monitor cannot see whether
// such a client was restarted.
void end_older_data_without_watches(const CheckContext& context, ClusterMemory& cluster) {
  auto& since = cluster.unwatched_since;
  if (!cluster.rolled_back || cluster.loss || context.quorum.has_quorum != true ||
      count_watches(context) != 0 || may_absent_member_have_data(context))
    return since.reset();
  since = std::max(since.value_or(context.input.now), cluster.rolled_back->since);
  if (context.input.now - *since >= kClientsReturnWithin) cluster.rolled_back.reset();
}

bool is_minority(int voters, int of) {
  return of - voters >= 2 && voters < of / 2 + 1;
}

// The user has chosen the members of a restore that this program planned.
void report_smaller_cluster(const CheckContext& context, ClusterMemory& cluster) {
  const auto& seen = context.input.observation;
  if (!seen.membership.members.empty() &&
      model::was_restored_by_plan(seen.membership.members.front(), seen.at.wall)) {
    cluster.majority_removed.reset();
    cluster.safe_voters = 0;
    return;
  }
  cluster.majority_removed = ReportedChange{
      context.input.now,
      fmt::format("The cluster {} has only {} of its {} members left: it was replaced by a smaller "
                  "cluster.",
                  context.input.cluster(), cluster.voters, cluster.safe_voters),
      "It has a new cluster ID, so it was restored from a snapshot or created again. There are "
      "fewer copies of the data now."};
}

void find_removed_majority(const CheckContext& context, ClusterMemory& cluster) {
  const int voters = context.input.voters;
  const auto& seen = context.input.observation;
  if (voters == 0 || !seen.membership.confirmed_at) return;
  const int before = std::exchange(cluster.voters, voters);
  const auto id = seen.membership.cluster_id.value_or(cluster.voters_of);
  const auto old_id = std::exchange(cluster.voters_of, id);
  if (before >= kSafeVoters) cluster.safe_voters = before;
  if (voters >= kSafeVoters) cluster.majority_removed.reset();
  if (voters >= std::min(before, kSafeVoters) || !is_minority(voters, cluster.safe_voters)) return;
  // Removals and --force-new-cluster keep the cluster ID.
  if (!old_id.none() && id != old_id) return report_smaller_cluster(context, cluster);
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

void forget_if_old(SteadyTime now, std::optional<ReportedChange>& change) {
  if (change && now - change->since >= kAcceptedAfter) change.reset();
}

model::Verdict verdict_of_change(Check check, const ReportedChange& change) {
  return {.check = check,
          .summary = change.summary,
          .detail = change.detail,
          .since = change.since,
          .value = change.revision,
          .threshold = change.revision_before};
}

// Releases up to 0.8.0 saved the revisions only in the summary.
void read_released_summary(ReportedChange& change) {
  constexpr std::string_view kDroppedFrom = "revision dropped from ";
  const auto at = change.summary.find(kDroppedFrom);
  if (at == std::string::npos) return;
  std::istringstream words(change.summary.substr(at + kDroppedFrom.size()));
  std::int64_t before = 0;
  std::int64_t after = 0;
  std::string to;
  if (!(words >> before >> to >> after)) return;
  change.revision = static_cast<double>(after);
  change.revision_before = static_cast<double>(before);
}

}  // namespace

void report_changes(const CheckContext& context, VerdictCollector& verdicts) {
  auto& cluster = context.memory.cluster;
  const auto now = context.input.now;
  find_older_data(context, cluster);
  end_older_data_without_watches(context, cluster);
  find_removed_majority(context, cluster);
  if (!may_absent_member_have_data(context)) forget_if_old(now, cluster.rolled_back);
  forget_if_old(now, cluster.majority_removed);
  if (!cluster.rolled_back) {
    cluster.loss.reset();
  } else if (!cluster.loss || !is_loss_accepted(context.memory)) {
    auto verdict = verdict_of_change(Check::kDataRolledBack, *cluster.rolled_back);
    if (cluster.loss) verdict.severity = Severity::kCritical;
    verdict.is_data_at_risk = is_data_at_risk(context);
    verdicts.add(std::move(verdict));
  }
  if (cluster.majority_removed)
    verdicts.add(verdict_of_change(Check::kMajorityRemoved, *cluster.majority_removed));
}

std::optional<DataLoss> find_data_loss(const JudgeState& state) {
  return is_loss_accepted(state) ? std::nullopt : state.cluster.loss;
}

void note_lost_revision(JudgeState& state, std::int64_t revision) {
  state.cluster.lost_revision = revision;
}

void note_accepted_loss(JudgeState& state, std::string id) {
  if (!id.empty()) state.cluster.accepted_loss = std::move(id);
}

bool is_loss_accepted(const JudgeState& state) {
  return state.cluster.rolled_back && reported_loss(state.cluster) == state.cluster.accepted_loss;
}

bool is_loss_suspected(const JudgeState& state) {
  return state.cluster.is_loss_suspected;
}

void restore_older_data(const model::Alert& alert, SteadyTime since, JudgeState& state) {
  auto& cluster = state.cluster;
  auto& change = cluster.rolled_back.emplace(
      ReportedChange{since, alert.summary, alert.detail, alert.value, alert.threshold});
  if (!change.revision) read_released_summary(change);
  if (!change.revision || !change.revision_before) return;
  cluster.replaced = DataPosition{.revision = std::llround(*change.revision_before), .at = since};
  if (alert.rule == "DataLost")
    cluster.loss = DataLoss{.noticed_at = since, .revision = std::llround(*change.revision)};
}

}  // namespace etcdmon::collect
