#include "backup/source_member.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "etcd/cluster_state.hpp"
#include "etcd/errors.hpp"
#include "model/cluster_origin.hpp"

namespace etcdmon::backup {

namespace {

// Entries that a follower may lag behind the leader: less than a second of a busy cluster.
constexpr std::uint64_t kMaxLag = 5'000;
// As for the monitor's own comparison of hashes: a scan delays the member's writes.
constexpr std::uint64_t kLargestHashed = std::uint64_t{2} << 30U;

struct Candidate {
  const model::MemberFacts* facts = nullptr;
  const model::MemberAssessment* assessment = nullptr;

  bool is_leader() const { return assessment->leader; }
  bool is_healthy() const {
    return assessment->healthy.value_or(false) && assessment->lag.value_or(0) <= kMaxLag;
  }
  // The lag is unknown if the leader does not answer.
  bool may_lag() const { return !is_healthy() || !assessment->lag; }
  std::uint64_t applied() const { return facts->status->raft_applied_index; }
  // A new backup of old data would be worse than a failure, which is reported and repeated.
  bool can_replace(const Candidate& best) const {
    return is_healthy() == best.is_healthy() && (!may_lag() || applied() >= best.applied());
  }
  // The lowest is the best.
  auto rank() const {
    const int kind = !is_healthy() ? 2 : is_leader() ? 1 : 0;
    return std::make_tuple(kind, ~(may_lag() ? applied() : 0), std::string_view(assessment->name));
  }
};

bool is_corrupt(const model::Observation& seen, MemberId member) {
  return seen.alarms && std::ranges::any_of(*seen.alarms, [member](const auto& alarm) {
           return alarm.type == model::AlarmType::kCorrupt && alarm.member == member;
         });
}

// Why the member cannot send a snapshot; empty: it can.
std::string obstacle(const model::Observation& seen, const Candidate& candidate,
                     std::span<const MemberId> majority) {
  const auto id = candidate.assessment->id;
  if (majority.empty() && is_corrupt(seen, id)) return "has a CORRUPT alarm";
  if (!candidate.assessment->state.responds() || !candidate.facts->status) {
    return candidate.assessment->reason.empty() ? "is not responding"
                                                : candidate.assessment->reason;
  }
  if (candidate.assessment->voter) {
    const bool is_outvoted = !majority.empty() && std::ranges::count(majority, id) == 0;
    return is_outvoted ? "does not have the hash of the majority" : "";
  }
  return candidate.facts->entry.learner || candidate.facts->status->learner
             ? "is a learner"
             : "is not in the known member list, so its role is unknown";
}

std::string_view caveat_of(const Candidate& source, const Candidate& best,
                           const model::Assessment& cluster) {
  if (!best.is_healthy()) return "no member is healthy; this one has the newest data";
  // A member that responds is healthy even then.
  if (cluster.quorum.has_quorum == false || source.facts->status->leader.none())
    return "it is not part of a quorum, so it may lack the latest writes";
  if (best.is_leader() && cluster.members.size() > 1)
    return "no follower is healthy; this is the leader";
  return {};
}

SourceMember source_of(const Candidate& candidate, const model::Observation& seen) {
  const auto& status = *candidate.facts->status;
  // A list that was read from /metrics has no peer URLs, which a restore needs.
  auto members = seen.membership.members;
  if (std::ranges::all_of(members, [](const auto& each) { return each.peer_urls.empty(); }))
    members.clear();
  const auto voters = static_cast<int>(
      std::ranges::count(seen.membership.members, false, &model::MemberEntry::learner));
  return {.name = candidate.assessment->name,
          .endpoint = candidate.facts->endpoint,
          .version = status.version,
          .db_size = status.db_size,
          .revision = status.revision,
          .cluster_id = status.cluster_id,
          .is_leader = candidate.is_leader(),
          .members = std::move(members),
          .has_snapshot_revisions = model::has_snapshot_revisions(status.raft_applied_index,
                                                                  status.revision, voters, voters)};
}

// A member that has not answered yet counts: the inspection ends with the first good source.
Witnesses witnesses_of(const Candidate& source, const model::ClusterView& view) {
  const auto& members = view.observation.members;
  Witnesses witnesses;
  std::optional<Voter> leader;
  for (const auto& member : view.assessment.members) {
    if (!member.voter) continue;
    ++witnesses.voters;
    const auto facts =
        std::ranges::find(members, member.id, [](const auto& each) { return each.entry.id; });
    if (facts == members.end()) continue;
    Voter voter{member.id, member.name, facts->endpoint,
                facts->status ? facts->status->version : std::string()};
    if (&member == source.assessment) {
      witnesses.source = std::move(voter);
    } else if (member.healthy != false && member.leader) {
      leader = std::move(voter);
    } else if (member.healthy != false) {
      witnesses.others.push_back(std::move(voter));
    }
  }
  if (leader) witnesses.others.push_back(*std::move(leader));
  const auto healthy = witnesses.others.size() + 1;
  const bool can_spare_one =
      healthy == witnesses.voters || healthy > etcd::quorum_of(witnesses.voters);
  if (!can_spare_one || source.facts->status->db_size > kLargestHashed) witnesses.others.clear();
  return witnesses;
}

}  // namespace

// Without a quorum, the list of alarms cannot be read, but each member's status has them.
bool has_corrupt_alarm(const model::Observation& seen) {
  const auto has_it = [](const std::vector<model::AlarmEntry>& alarms) {
    return std::ranges::count(alarms, model::AlarmType::kCorrupt, &model::AlarmEntry::type) > 0;
  };
  return (seen.alarms && has_it(*seen.alarms)) ||
         std::ranges::any_of(seen.members, [&has_it](const model::MemberFacts& member) {
           return member.status && has_it(etcd::alarms_from_status(member.status->errors));
         });
}

Result<std::vector<SourceMember>> choose_sources(const model::ClusterView& view,
                                                 std::span<const MemberId> majority) {
  const auto& seen = view.observation;
  std::vector<Candidate> candidates;
  std::vector<std::string> obstacles;
  auto reason = ErrorReason::kNone;
  for (const auto& assessment : view.assessment.members) {
    const auto facts = std::ranges::find(seen.members, assessment.id,
                                         [](const auto& member) { return member.entry.id; });
    if (facts == seen.members.end()) continue;
    const Candidate candidate{&*facts, &assessment};
    const auto why = obstacle(seen, candidate, majority);
    if (why.empty()) {
      candidates.push_back(candidate);
    } else {
      obstacles.push_back(fmt::format("{}: {}", assessment.name, why));
      if (reason == ErrorReason::kNone) reason = assessment.error_reason;
    }
  }
  if (candidates.empty()) {
    for (const auto& endpoint : seen.endpoints) {
      if (!obstacles.empty() || !endpoint.last_error) continue;
      obstacles.push_back(fmt::format("{}: {}", endpoint.url, endpoint.last_error->message));
      reason = endpoint.last_error->reason;
    }
    return Error{ErrorCode::kUnavailable,
                 fmt::format("no member of {} can send a snapshot{}{}", view.cluster,
                             obstacles.empty() ? "" : ": ", fmt::join(obstacles, "; ")),
                 Cause::kNone, reason};
  }
  std::ranges::sort(candidates, {}, &Candidate::rank);
  const auto& best = candidates.front();
  std::vector<SourceMember> sources;
  for (const auto& candidate : candidates) {
    if (!candidate.can_replace(best)) continue;
    sources.push_back(source_of(candidate, seen));
    sources.back().caveat = caveat_of(candidate, best, view.assessment);
    sources.back().witnesses = witnesses_of(candidate, view);
    if (has_corrupt_alarm(seen)) sources.back().has_majority = !majority.empty();
  }
  return sources;
}

bool has_good_source(const model::ClusterView& view) {
  // The first health check reads the alarms, and only the leader's answer tells who lags.
  if (!view.observation.last_health_check ||
      std::ranges::none_of(view.assessment.members, [](const model::MemberAssessment& member) {
        return member.leader && member.state.has_status();
      }))
    return false;
  // A slow member may decide which data the majority has.
  if (has_corrupt_alarm(view.observation)) return false;
  const auto sources = choose_sources(view);
  return sources && sources->front().caveat.empty();
}

}  // namespace etcdmon::backup
