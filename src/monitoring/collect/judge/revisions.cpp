#include "collect/judge/revisions.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "collect/hash_schedule.hpp"
#include "collect/judge/durations.hpp"

namespace etcdmon::collect {

namespace {

// Some releases of etcd can serve a stale read, when the leader changes or pauses.
constexpr std::uint32_t kRevisionProofs = 3;
constexpr std::chrono::minutes kUnconfirmedProofLasts{5};

// The revisions of two members. If they have the same data, `own` is not below `other`.
struct RevisionEvidence {
  SteadyTime at;
  std::int64_t own = 0;
  std::int64_t other = 0;
};

// The applied index is certain only while it stands still. The latency probes move it, so the last
// few indices count.
std::optional<RevisionEvidence> at_same_index(const JudgeInput& input, const AnswerMemory& own,
                                              const AnswerMemory& other) {
  for (const auto& settled : own.settled) {
    const auto same = std::ranges::find(other.settled, settled.applied, &SettledRevision::applied);
    if (same == other.settled.end()) continue;
    const auto at = std::min(settled.at, same->at);
    if (input.now - at > 2 * input.max_status_age()) break;
    return RevisionEvidence{at, settled.revision, same->revision};
  }
  return std::nullopt;
}

// After a linearizable read, a member has applied all that any member had before the read began.
std::optional<RevisionEvidence> across_read(const model::MemberFacts& own,
                                            const model::MemberFacts& other) {
  const auto& read = own.linearizable_read;
  if (!read || !read->ok() || !own.status || !other.status) return std::nullopt;
  const bool is_ordered =
      other.status->received <= read->sent && read->finished <= own.status->sent;
  if (!is_ordered || own.status->raft_term != other.status->raft_term ||
      own.status->leader != other.status->leader)
    return std::nullopt;
  return RevisionEvidence{own.status->received, own.status->revision, other.status->revision};
}

// A higher revision proves nothing: clients may have written in between.
void add_evidence(std::vector<RevisionComparison>& comparisons, const model::StatusSample& other,
                  const RevisionEvidence& evidence) {
  if (evidence.own > evidence.other) return;
  auto known = std::ranges::find(comparisons, other.member_id, &RevisionComparison::other);
  if (known == comparisons.end()) known = comparisons.insert(known, {.other = other.member_id});
  if (evidence.at <= known->at) return;
  const bool is_behind = evidence.own < evidence.other;
  if (!is_behind || (!known->is_confirmed && known->term != other.raft_term))
    *known = {.other = other.member_id};
  known->at = evidence.at;
  known->term = other.raft_term;
  known->behind_by = evidence.other - evidence.own;
  known->other_revision = evidence.other;
  if (!is_behind) return;
  if (++known->proofs == 1) known->since = evidence.at;
  known->is_confirmed |=
      known->proofs >= kRevisionProofs && evidence.at - known->since >= kDivergedFor;
}

// A hash covers the revision of each write. On a very busy cluster, this may be the only way to see
// an agreement, since clients write between any two responses.
void add_equal_hashes(std::vector<RevisionComparison>& comparisons, const model::MemberFacts& own,
                      const model::MemberFacts& other) {
  if (!own.hash || !other.hash || !is_same_state(*own.hash, *other.hash) ||
      own.hash->hash != other.hash->hash || !other.status)
    return;
  // Members that differ may well have had the same history until then.
  const auto known = std::ranges::find(comparisons, other.entry.id, &RevisionComparison::other);
  if (known != comparisons.end() && own.hash->revision <= known->other_revision) return;
  add_evidence(comparisons, *other.status,
               {std::min(own.hash->at, other.hash->at), own.hash->revision, own.hash->revision});
}

const RevisionComparison* find_comparison(const CheckContext& context, std::size_t member,
                                          std::size_t other) {
  const auto& comparisons = context.memory.members[member].divergence.revisions;
  const auto found =
      std::ranges::find(comparisons, context.memory.members[other].id, &RevisionComparison::other);
  return found == comparisons.end() ? nullptr : &*found;
}

// Also before it is confirmed.
bool has_revision_difference(const CheckContext& context, std::size_t a, std::size_t b) {
  const auto is_behind = [](const RevisionComparison* found) {
    return found != nullptr && found->proofs > 0;
  };
  return is_behind(find_comparison(context, a, b)) || is_behind(find_comparison(context, b, a));
}

bool is_outvoted_by_revisions(const CheckContext& context, std::size_t member) {
  if (context.memory.members[member].divergence.outvoted_in) return true;
  std::vector<std::size_t> others;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i)
    if (has_revision_difference(context, member, i)) others.push_back(i);
  for (const auto a : others) {
    for (const auto b : others)
      if (has_revision_difference(context, a, b)) return false;
  }
  return context.input.voters > 0 && std::ssize(others) >= context.input.quorum;
}

}  // namespace

void compare_revisions(const CheckContext& context) {
  const auto& input = context.input;
  auto& members = context.memory.members;
  const auto is_comparable = [&](std::size_t i) {
    return input.subjects[i].voter && has_fresh_status(input, input.subjects[i], members[i]);
  };
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& comparisons = members[i].divergence.revisions;
    std::erase_if(comparisons, [&input](const RevisionComparison& each) {
      const auto other = input.index_of(each.other);
      return !other || !input.subjects[*other].voter ||
             (!each.is_confirmed && input.now - each.at > kUnconfirmedProofLasts);
    });
    if (context.electing() || !is_comparable(i)) continue;
    const auto& own = *input.subjects[i].facts;
    for (std::size_t j = 0; j < members.size(); ++j) {
      const auto& other = *input.subjects[j].facts;
      if (j == i || !is_comparable(j) || own.status->cluster_id != other.status->cluster_id)
        continue;
      for (const auto& evidence :
           {at_same_index(input, members[i].answer, members[j].answer), across_read(own, other)})
        if (evidence) add_evidence(comparisons, *other.status, *evidence);
      add_equal_hashes(comparisons, own, other);
    }
  }
}

RevisionStanding revision_standing(const CheckContext& context, std::size_t member) {
  const auto& subjects = context.input.subjects;
  const auto& reported = context.memory.members[member].divergence.different_revision;
  const auto is_new_agreement = [&reported](const RevisionComparison* found) {
    return found != nullptr && found->proofs == 0 && (!reported || found->at > reported->at);
  };
  RevisionStanding standing;
  std::vector<std::string> differences;
  int agreeing = 1;
  for (std::size_t other = 0; other < subjects.size(); ++other) {
    if (!subjects[other].voter) continue;
    agreeing += is_new_agreement(find_comparison(context, member, other)) &&
                is_new_agreement(find_comparison(context, other, member));
    for (const auto& [low, high] : {std::pair(member, other), std::pair(other, member)}) {
      const auto* const found = find_comparison(context, low, high);
      if (found == nullptr || !found->is_confirmed) continue;
      standing.is_outvoted = is_outvoted_by_revisions(context, member);
      if (!standing.is_outvoted && is_outvoted_by_revisions(context, other)) {
        standing.is_cleared = true;
        continue;
      }
      standing.differs_since =
          std::min(standing.differs_since.value_or(found->since), found->since);
      standing.proven_at = std::max(standing.proven_at, found->at);
      differences.push_back(fmt::format("{} is at least {} revision{} behind {}",
                                        subjects[low].label, found->behind_by,
                                        found->behind_by == 1 ? "" : "s", subjects[high].label));
    }
  }
  const bool has_majority = context.input.voters > 0 && agreeing >= context.input.quorum;
  standing.is_cleared = differences.empty() && (standing.is_cleared || has_majority);
  if (!differences.empty())
    standing.detail = fmt::format("After the same writes, {}.", join_names(differences));
  return standing;
}

}  // namespace etcdmon::collect
