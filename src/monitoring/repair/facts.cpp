#include "repair/facts.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "etcd/client.hpp"

namespace etcdmon::repair {

namespace {

using namespace std::chrono_literals;
using model::Check;

constexpr auto kMaxViewAge = 10s;
constexpr auto kMaxDiskAge = 24h;
// After an election, members and clients need some seconds to follow the new leader.
constexpr auto kAfterElection = 10s;

// The summary of a verdict is a sentence; the caller adds its own end.
std::string without_stop(const std::string& sentence) {
  return sentence.ends_with('.') ? sentence.substr(0, sentence.size() - 1) : sentence;
}

bool is_about_the_monitor(const model::Verdict& verdict) {
  return verdict.check == Check::kMonitorStalled || verdict.check == Check::kMonitorIsolated;
}

// A leader with a slow disk answers late at times.
bool is_busy_leader(const model::ClusterView& view, const model::MemberAssessment& member) {
  return view.assessment.leader.leader == member.id &&
         member.state.contact == model::Contact::kPartial &&
         (!member.state.settled || view.assessment.has_verdict(Check::kBackendBusy, member.id));
}

// Linearizable reads through all members wait for the leader. Whatever makes a leader flap, another
// one is better.
bool is_about_busy_leader(const model::ClusterView& view, const model::Verdict& verdict) {
  const bool stalls =
      verdict.check == Check::kBackendBusy || verdict.check == Check::kMemberFlapping;
  return verdict.check == Check::kReadFailing ||
         (stalls && !verdict.member.none() && view.assessment.leader.leader == verdict.member);
}

// Verdicts that say no more than that a member is not available.
bool is_about_absence(Check check) {
  constexpr std::array kChecks{Check::kMemberUnreachable, Check::kMemberHung,
                               Check::kMemberUnstarted,   Check::kCrashLoop,
                               Check::kMemberFlapping,    Check::kLearnerLagging,
                               Check::kReadFailing,       Check::kNewConnectionsFailing};
  return std::ranges::find(kChecks, check) != kChecks.end();
}

// nullopt: it does not concern repairs.
std::optional<Wait> reason_of(const model::ClusterView& view, const model::Verdict& verdict) {
  if (verdict.check == Check::kAlarmNospace) return std::nullopt;
  const auto& members = view.assessment.members;
  const auto member = std::ranges::find(members, verdict.member, &model::MemberAssessment::id);
  if (!verdict.member.none() && member != members.end() && is_about_absence(verdict.check)) {
    if (!member->voter) return std::nullopt;
    if (member->state == model::State::kDown) return Wait::kMemberDown;
  }
  if (is_about_busy_leader(view, verdict)) return Wait::kBusyLeader;
  if (counts_against_health(verdict) || is_about_the_monitor(verdict)) return Wait::kFault;
  return std::nullopt;
}

std::string find_unready_member(const model::ClusterView& view) {
  for (const auto& member : view.assessment.members) {
    // Without an id, it is an endpoint that leads to no member.
    if (member.id.none() || !member.voter || member.state == model::State::kDown ||
        is_busy_leader(view, member))
      continue;
    if (!member.state.has_status())
      return fmt::format("{} is {}", member.name, name_of(member.reach));
    if (!member.healthy) return fmt::format("it is not known whether {} is healthy", member.name);
  }
  for (std::size_t i = 0; i < view.observation.members.size(); ++i) {
    const auto& member = view.observation.members[i];
    if (!member.metrics || view.assessment.members[i].state == model::State::kDown) continue;
    if (member.metrics->defrag_inflight.value_or(false))
      return fmt::format("{} is being defragmented", member.entry.name);
    if (member.metrics->snapshot_apply_inflight.value_or(false))
      return fmt::format("{} is receiving a snapshot", member.entry.name);
  }
  return {};
}

std::string find_unknown(const model::ClusterView& view, SteadyTime now) {
  const auto& judged = view.assessment;
  if (view.version == 0 || !judged.healthy) return "the cluster has not been evaluated yet";
  if (now - judged.at.steady > kMaxViewAge) return "the last check of the cluster is too old";
  if (view.observation.round_void)
    return "the monitor was delayed, so its last check is unreliable";
  return {};
}

std::string find_unready(const model::ClusterView& view) {
  const auto& judged = view.assessment;
  if (!judged.quorum.has_quorum.value_or(false)) return "the cluster may have no quorum";
  if (!judged.leader.leader || judged.leader.disputed) return "the cluster has no leader";
  if (judged.partition.kind != model::PartitionKind::kNone || judged.partition.suspected)
    return "there may be a network partition between members";
  return find_unready_member(view);
}

}  // namespace

etcd::ClusterState state_of(const model::ClusterView& view) {
  etcd::ClusterState state;
  const auto& members = view.observation.members;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& seen = members[i];
    // An address is not a member: `endpoints` may still name one that was replaced.
    if (seen.entry.id.none()) continue;
    etcd::MemberState member{.id = seen.entry.id,
                             .name = seen.entry.name,
                             .learner = seen.entry.learner,
                             .endpoint = seen.endpoint};
    // The last answer of a dead member may claim an alarm or the leadership for ever.
    if (const auto& status = seen.status;
        status && view.assessment.members[i].state != model::State::kDown) {
      member.up = view.assessment.members[i].state.has_status();
      member.leader = status->is_leader();
      member.follows = status->leader;
      member.applied_index = status->raft_applied_index;
      member.revision = status->revision;
      member.version = status->version;
      member.db_size = static_cast<std::int64_t>(status->db_size);
      // Without this value, no space counts as free.
      member.db_size_in_use =
          static_cast<std::int64_t>(status->db_size_in_use.value_or(status->db_size));
      member.db_size_quota = static_cast<std::int64_t>(status->db_size_quota.value_or(0));
      for (const auto& alarm : etcd::alarms_from_status(status->errors)) {
        if (std::ranges::find(state.alarms, alarm) == state.alarms.end())
          state.alarms.push_back(alarm);
      }
    }
    state.members.push_back(std::move(member));
  }
  add_missing_quotas(state, view);
  return state;
}

void add_missing_quotas(etcd::ClusterState& state, const model::ClusterView& view) {
  for (const auto& seen : view.observation.members) {
    const auto member = std::ranges::find(state.members, seen.entry.id, &etcd::MemberState::id);
    if (member == state.members.end() || member->db_size_quota != 0 || !seen.metrics) continue;
    member->db_size_quota = static_cast<std::int64_t>(seen.metrics->quota.value_or(0));
  }
}

void update_disks(std::vector<DiskSpace>& disks, const std::vector<DiskSpace>& saved,
                  const model::ClusterView& view, SteadyTime now) {
  for (const auto& disk : saved)
    if (std::ranges::find(disks, disk.member, &DiskSpace::member) == disks.end())
      disks.push_back({.member = disk.member, .free = disk.free, .reported = now});
  for (auto& disk : disks) disk.is_current = false;
  const auto& members = view.observation.members;
  for (std::size_t i = 0; i < std::min(members.size(), view.members.size()); ++i) {
    const auto free = view.members[i].values.get(model::Metric::kDiskFree);
    if (!free) continue;
    const DiskSpace reported{
        .member = members[i].entry.id, .free = static_cast<std::int64_t>(*free), .reported = now};
    const auto known = std::ranges::find(disks, reported.member, &DiskSpace::member);
    if (known == disks.end())
      disks.push_back(reported);
    else
      *known = reported;
  }
  for (auto& disk : disks) disk.is_outdated = now - disk.reported > kMaxDiskAge;
}

std::vector<MemberId> find_down_members(const model::ClusterView& view) {
  std::vector<MemberId> down;
  for (const auto& member : view.assessment.members)
    if (member.state == model::State::kDown) down.push_back(member.id);
  return down;
}

Obstacles find_obstacles(const model::ClusterView& view, SteadyTime now) {
  const auto& judged = view.assessment;
  Obstacles found;
  if (auto why = find_unknown(view, now); !why.empty())
    found.push_back({Wait::kNotReady, std::move(why)});
  for (const auto& verdict : judged.verdicts)
    if (const auto reason = reason_of(view, verdict))
      found.push_back({*reason, without_stop(verdict.summary)});
  if (auto why = find_unready(view); !why.empty())
    found.push_back({Wait::kNotReady, std::move(why)});
  for (const auto& member : judged.members)
    if (is_busy_leader(view, member))
      found.push_back(
          {Wait::kBusyLeader, fmt::format("{} is {}", member.name, name_of(member.reach))});
  // The verdict CrashLoop ends as soon as the member responds again.
  for (const auto& member : judged.members)
    if (member.voter && member.state != model::State::kDown && member.restarts_15m > 2)
      found.push_back({Wait::kRestarts, fmt::format("{} has restarted {} times within 15 minutes",
                                                    member.name, member.restarts_15m)});
  const auto& changes = judged.leader.history;
  if (!changes.empty() && now - changes.back().at_steady < kAfterElection)
    found.push_back({Wait::kSettling, "the leader has just changed"});
  return found;
}

std::optional<std::int64_t> compacted_revision(const model::ClusterView& view) {
  std::optional<double> largest;
  for (const auto& member : view.observation.members) {
    const auto revision = member.metrics ? member.metrics->compact_revision : std::nullopt;
    if (revision && (!largest || *revision > *largest)) largest = revision;
  }
  if (!largest) return std::nullopt;
  // etcd reports -1 before the first compaction.
  return std::max(std::int64_t{0}, static_cast<std::int64_t>(*largest));
}

}  // namespace etcdmon::repair
