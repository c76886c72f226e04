#include "backup/source_member.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace etcdmon::backup {

namespace {

// Entries that a follower may lag behind the leader: less than a second of a busy cluster.
constexpr std::uint64_t kMaxLag = 5'000;

struct Candidate {
  const model::MemberFacts* facts = nullptr;
  const model::MemberAssessment* assessment = nullptr;

  bool is_leader() const { return assessment->leader; }
  bool is_healthy() const {
    return assessment->healthy.value_or(false) && assessment->lag.value_or(0) <= kMaxLag;
  }
  // The lowest is the best.
  auto rank() const {
    const int kind = !is_healthy() ? 2 : is_leader() ? 1 : 0;
    // The lag is unknown if the leader does not answer.
    const bool may_lag = kind == 2 || !assessment->lag;
    const auto applied = may_lag ? facts->status->raft_applied_index : 0;
    return std::make_tuple(kind, ~applied, std::string_view(assessment->name));
  }
};

bool is_corrupt(const model::Observation& seen, MemberId member) {
  return seen.alarms && std::ranges::any_of(*seen.alarms, [member](const auto& alarm) {
           return alarm.type == model::AlarmType::kCorrupt && alarm.member == member;
         });
}

// Why the member cannot send a snapshot; empty: it can.
std::string obstacle(const model::Observation& seen, const Candidate& candidate) {
  if (is_corrupt(seen, candidate.assessment->id)) return "has a CORRUPT alarm";
  if (!model::is_alive(candidate.assessment->reach) || !candidate.facts->status) {
    return candidate.assessment->reason.empty() ? "is not responding"
                                                : candidate.assessment->reason;
  }
  // Before a member has answered, it is not known to be a voter.
  if (!candidate.assessment->voter) return "is a learner";
  return {};
}

}  // namespace

Result<SourceMember> choose_source(const model::ClusterView& view) {
  const auto& seen = view.observation;
  std::vector<Candidate> candidates;
  std::vector<std::string> obstacles;
  for (const auto& assessment : view.assessment.members) {
    const auto facts = std::ranges::find(seen.members, assessment.id,
                                         [](const auto& member) { return member.entry.id; });
    if (facts == seen.members.end()) continue;
    const Candidate candidate{&*facts, &assessment};
    const auto why = obstacle(seen, candidate);
    if (why.empty()) {
      candidates.push_back(candidate);
    } else {
      obstacles.push_back(fmt::format("{}: {}", assessment.name, why));
    }
  }
  if (candidates.empty()) {
    for (const auto& endpoint : seen.endpoints)
      if (obstacles.empty() && endpoint.last_error)
        obstacles.push_back(fmt::format("{}: {}", endpoint.url, endpoint.last_error->message));
    return Error{ErrorCode::kUnavailable,
                 fmt::format("no member of {} can send a snapshot{}{}", view.cluster,
                             obstacles.empty() ? "" : ": ", fmt::join(obstacles, "; "))};
  }
  const auto& best = *std::ranges::min_element(candidates, {}, &Candidate::rank);
  const auto& status = *best.facts->status;
  SourceMember source{.name = best.assessment->name,
                      .endpoint = best.facts->endpoint,
                      .version = status.version,
                      .db_size = status.db_size,
                      .revision = status.revision,
                      .cluster_id = status.cluster_id,
                      .is_leader = best.is_leader(),
                      .members = seen.membership.members};
  if (!best.is_healthy()) {
    source.caveat = "no member is healthy; this one has the newest data";
  } else if (best.is_leader() && view.assessment.members.size() > 1) {
    source.caveat = "no follower is healthy; this is the leader";
  }
  return source;
}

}  // namespace etcdmon::backup
