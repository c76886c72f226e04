// Members that disagree: on cluster id, member list, leader, revision or data.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable_text.hpp"
#include "collect/judge/checks.hpp"
#include "collect/judge/revisions.hpp"
#include "collect/judge/steps.hpp"
#include "collect/membership.hpp"
#include "model/peer_finding.hpp"

namespace etcdmon::collect {

using model::Check;
using model::MemberEntry;
using model::Severity;

namespace {

constexpr std::uint32_t kConfirmed = 2;  // samples

std::uint64_t sample_id(SteadyTime at) {
  return static_cast<std::uint64_t>(at.time_since_epoch().count());
}

// A member or an endpoint, and the cluster that answers there.
struct Responder {
  std::string label;
  MemberId member;
  ClusterId cluster;
};

std::vector<Responder> find_responders(const JudgeInput& input) {
  std::vector<Responder> found;
  for (const auto& subject : input.subjects) {
    const auto cluster = cluster_of(*subject.facts);
    if (!cluster.none()) found.push_back({subject.label, subject.facts->entry.id, cluster});
  }
  for (const auto& endpoint : input.observation.endpoints) {
    if (!endpoint.cluster_id || endpoint.cluster_id->none()) continue;
    const bool is_watched = std::ranges::any_of(input.subjects, [&](const Subject& subject) {
      return same_authority(subject.facts->endpoint, endpoint.url) &&
             cluster_of(*subject.facts) == *endpoint.cluster_id;
    });
    if (!is_watched) found.push_back({endpoint.url, {}, *endpoint.cluster_id});
  }
  const auto* const hidden = find_cluster_behind_peer_port(input.observation);
  if (hidden != nullptr &&
      std::ranges::count(found, hidden->other_cluster, &Responder::cluster) == 0)
    found.push_back({input.label_of(hidden->member), hidden->member, hidden->other_cluster});
  return found;
}

// "m2 and m3 (http://10.0.0.2:2379, 0 keys, revision 1)"
std::string describe_cluster(const JudgeInput& input, ClusterId id,
                             const std::vector<Responder>& responders) {
  const auto& surveyed = input.observation.clusters;
  const auto found = std::ranges::find(surveyed, id, &model::AnsweringCluster::id);
  auto cluster = found == surveyed.end() ? model::AnsweringCluster{.id = id, .url = {}} : *found;
  if (cluster.members.empty()) {
    for (const auto& responder : responders)
      if (responder.cluster == id) cluster.members.push_back(responder.label);
  }
  std::vector<std::string> facts;
  if (!cluster.url.empty() && std::ranges::count(cluster.members, cluster.url) == 0)
    facts.push_back(cluster.url);
  facts.push_back(!cluster.keys        ? "keys unknown"
                  : *cluster.keys == 1 ? "1 key"
                                       : fmt::format("{} keys", *cluster.keys));
  facts.push_back(cluster.revision ? fmt::format("revision {}", *cluster.revision)
                                   : "revision unknown");
  return fmt::format("{} ({})",
                     cluster.members.empty() ? "members that are not responding"
                                             : printable_line(join_names(cluster.members)),
                     fmt::join(facts, ", "));
}

// The cluster that the monitor watches may only have answered first, and empty members may be the
// majority. So the text is the same whichever it watches, and calls none of them the wrong one.
void report_cluster_ids(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& input = context.input;
  if (!has_other_cluster(input.observation)) return;
  const auto responders = find_responders(input);
  const auto watched = input.observation.membership.cluster_id.value_or(ClusterId{});
  std::set<ClusterId> ids{watched};
  for (const auto& responder : responders) ids.insert(responder.cluster);
  std::vector<std::string> sides;
  for (const auto id : ids) sides.push_back(describe_cluster(input, id, responders));
  std::ranges::sort(sides);
  for (const auto& [label, member, cluster] : responders) {
    if (cluster == watched) continue;
    const auto& entry = context.memory.pending.observe(Check::kClusterIdMismatch, label,
                                                       input.observation.pulse_rounds, input.now);
    if (entry.samples < kConfirmed) continue;
    verdicts.add({Check::kClusterIdMismatch, Severity::kCritical, member, label,
                  fmt::format("The addresses of {} lead to {} different clusters: {}.",
                              input.cluster(), ids.size(), fmt::join(sides, " | ")),
                  fmt::format("The cluster id at {} is {}. The other findings describe cluster {}, "
                              "which responded first and may not be the one with your data.",
                              label, to_hex(cluster), to_hex(watched)),
                  entry.since});
  }
}

void report_separate_clusters(const CheckContext& context, VerdictCollector& verdicts) {
  const auto clusters = separate_clusters(context.input);
  if (clusters.empty()) return;
  const auto& entry =
      context.memory.pending.observe(Check::kSplitBrain, "separate clusters",
                                     context.input.observation.pulse_rounds, context.input.now);
  if (entry.samples < kConfirmed) return;
  std::vector<std::string> names;
  for (const auto& members : clusters) names.push_back(join_names(members));
  verdicts.add(Check::kSplitBrain, Severity::kCritical,
               fmt::format("The members of {} are {} separate clusters now: {}. Each serves "
                           "clients, and their data is diverging.",
                           context.input.cluster(), clusters.size(), fmt::join(names, " | ")),
               "Each was restored or created on its own, without the others in --initial-cluster.",
               entry.since);
}

// A member that has no peers, and expects none from other machines.
bool was_started_with_defaults(const JudgeInput& input) {
  const auto& members = input.observation.membership.members;
  return members.size() == 1 && !members.front().peer_urls.empty() &&
         etcd::is_local_address(members.front().peer_urls.front());
}

void report_rivals(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& input = context.input;
  const auto& rivals = input.observation.rivals;
  if (rivals.empty()) return;
  std::vector<std::string> members;
  for (const auto& subject : input.subjects) {
    if (!subject.identified || !subject.voter) continue;
    members.push_back(input.voters > 1
                          ? subject.label
                          : fmt::format("{} at {}", subject.label, subject.facts->endpoint));
  }
  std::map<std::string, std::vector<std::string>> by_leader;
  for (const auto& rival : rivals)
    by_leader[rival.leader].push_back(fmt::format("{} at {}", rival.name, rival.url));
  std::vector<std::string> sides{join_names(members)};
  for (const auto& [leader, servers] : by_leader) sides.push_back(join_names(servers));
  const auto& first = rivals.front();
  verdicts.add(
      Check::kSplitBrain, Severity::kCritical,
      fmt::format("The servers of {} are {} separate clusters: {}. Each has its own leader and "
                  "data.",
                  input.cluster(), sides.size(), fmt::join(sides, " | ")),
      was_started_with_defaults(input)
          ? fmt::format("They have the same ids because each was created with the peer URL {}, "
                        "but their names, addresses or raft logs differ.",
                        input.observation.membership.members.front().peer_urls.front())
          : fmt::format(
                "They have the same cluster id. Another side is led by {}{}. This happens "
                "when a member starts without its data and with the --initial-cluster "
                "that created the cluster, or with a copy of a data directory.",
                first.leader,
                first.revision > 0 ? fmt::format(" and is at revision {}", first.revision) : ""));
}

std::string list_difference(const CheckContext& context, const std::vector<MemberEntry>& own,
                            const std::vector<MemberEntry>& reference) {
  std::vector<std::string> parts;
  for (const auto& entry : reference) {
    const auto mine = std::ranges::find(own, entry.id, &MemberEntry::id);
    if (mine == own.end()) {
      parts.push_back(fmt::format("it does not list {}", context.input.label_of(entry.id)));
    } else if (!same_member(*mine, entry)) {
      parts.push_back(
          fmt::format("it has different details for {}", context.input.label_of(entry.id)));
    }
  }
  for (const auto& entry : own) {
    const bool known = std::ranges::find(reference, entry.id, &MemberEntry::id) != reference.end();
    if (!known) parts.push_back(fmt::format("it still lists {}", context.input.label_of(entry.id)));
  }
  return join_names(parts);
}

void report_member_lists(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& membership = context.input.observation.membership;
  if (!membership.confirmed_at || context.electing()) return;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    const auto& facts = *subject.facts;
    // Only a member that follows the leader learns of changes.
    if (!subject.listed || !has_fresh_status(context.input, subject, context.memory.members[i]))
      continue;
    if (context.memory.members[i].answer.leader.none() || !facts.local_members) continue;
    if (facts.local_members_at < membership.changed_at ||
        same_members(*facts.local_members, membership.members))
      continue;
    // A change between the two requests looks like a disagreement once, so the same difference must
    // show again.
    const auto difference = list_difference(context, *facts.local_members, membership.members);
    const auto& entry = context.memory.pending.observe(
        Check::kMemberListDisagreement, subject.label + ": " + difference,
        sample_id(facts.local_members_at), context.input.now);
    const auto age = context.input.now - entry.since;
    if (entry.samples < kConfirmed || age < kNormalDelay) continue;
    verdicts.add({Check::kMemberListDisagreement,
                  age >= kDivergedFor ? Severity::kCritical : Severity::kWarning, facts.entry.id,
                  subject.label,
                  fmt::format("{} has a different member list from the rest of the cluster.",
                              context.input.name_of(subject)),
                  fmt::format("Compared with the others, {}.", difference), entry.since});
  }
}

// A term has one leader. A member that names the leader of an older term is cut off or slow, which
// Partition and ReadFailing report.
void report_leader_views(const CheckContext& context, VerdictCollector& verdicts) {
  if (context.electing() || context.leader.disputed || !context.leader.leader) return;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    const auto& answer = context.memory.members[i].answer;
    if (!subject.listed || !has_fresh_status(context.input, subject, context.memory.members[i]))
      continue;
    if (answer.agreeing < kConfirmed || answer.leader.none() ||
        answer.leader == *context.leader.leader)
      continue;
    if (subject.facts->status->raft_term < context.leader.term) continue;
    const auto& entry = context.memory.pending.observe(
        Check::kLeaderViewDisagreement, subject.label, answer.answers, context.input.now);
    if (context.input.now - entry.since < kDivergedFor) continue;
    verdicts.add({Check::kLeaderViewDisagreement, Severity::kCritical, subject.facts->entry.id,
                  subject.label,
                  fmt::format("{} follows the leader {}, while the other members follow {}.",
                              context.input.name_of(subject), context.input.label_of(answer.leader),
                              context.leader.name),
                  fmt::format("All of them are in term {}.", context.leader.term), entry.since});
  }
}

// The hash of one member.
struct DataVote {
  std::size_t subject;
  std::int64_t value;
};

enum class Standing : std::uint8_t { kRight, kWrong, kUndecided };

// The majority decides. Without one, an earlier majority does: a good member that is left alone
// with a bad one has the only good copy, and must not be replaced.
Standing standing_of(const CheckContext& context, const DataVote& own,
                     std::vector<DataVote> votes) {
  const auto has_majority = [&votes](const DataVote& vote) {
    return 2 * std::ranges::count(votes, vote.value, &DataVote::value) > std::ssize(votes);
  };
  if (std::ranges::none_of(votes, has_majority)) {
    std::erase_if(votes, [&context](const DataVote& vote) {
      return context.memory.members[vote.subject].divergence.outvoted_in.has_value();
    });
  }
  if (has_majority(own)) return Standing::kRight;
  return std::ranges::any_of(votes, has_majority) ? Standing::kWrong : Standing::kUndecided;
}

void remember(Standing standing, Check check, DivergenceMemory& memory) {
  if (standing == Standing::kWrong && !memory.outvoted_in) memory.outvoted_in = check;
  if (standing == Standing::kRight && memory.outvoted_in == check) memory.outvoted_in.reset();
}

void add_divergence(const CheckContext& context, Check check, std::size_t member,
                    const ReportedDifference& difference, VerdictCollector& verdicts) {
  const auto& subject = context.input.subjects[member];
  if (!subject.listed) return;
  const auto* const text =
      !context.memory.members[member].divergence.outvoted_in
          ? "The data of {} differs from another member, and it is unknown which of them is right."
      : check == Check::kRevisionDivergence
          ? "{} probably has wrong data: its revision differs from the other members."
          : "The data of {} differs from the other members, so its clients may read wrong values.";
  verdicts.add({check, Severity::kCritical, subject.facts->entry.id, subject.label,
                fmt::format(fmt::runtime(text), context.input.name_of(subject)), difference.detail,
                difference.since});
}

void report_revisions(const CheckContext& context, VerdictCollector& verdicts) {
  constexpr auto kCheck = Check::kRevisionDivergence;
  compare_revisions(context);
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    auto standing = revision_standing(context, i);
    auto& memory = context.memory.members[i].divergence;
    if (standing.differs_since) {
      if (standing.is_outvoted) remember(Standing::kWrong, kCheck, memory);
      memory.different_revision = {*standing.differs_since, std::move(standing.detail),
                                   standing.proven_at};
    } else if (standing.is_cleared) {
      remember(Standing::kRight, kCheck, memory);
      memory.different_revision.reset();
    }
    if (memory.different_revision)
      add_divergence(context, kCheck, i, *memory.different_revision, verdicts);
  }
}

// Hashes are comparable at the same revision and compaction, computed by the same version of etcd.
using HashGroups =
    std::map<std::tuple<std::int64_t, std::int64_t, std::string>, std::vector<DataVote>>;

HashGroups group_hashes(const CheckContext& context) {
  HashGroups groups;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    if (!subject.voter || is_in_other_cluster(context.input.observation.membership, *subject.facts))
      continue;
    for (const auto& sample : subject.facts->hash_history) {
      auto& votes = groups[{sample.revision, sample.compact_revision, sample.version}];
      // The last of several hashes at one revision counts.
      std::erase_if(votes, [i](const DataVote& vote) { return vote.subject == i; });
      votes.push_back({i, sample.hash});
    }
  }
  return groups;
}

// What the hashes show about one member.
struct Compared {
  std::optional<Standing> newest;
  std::vector<std::int64_t> differing;  ///< revisions, ascending
};

std::vector<Compared> compare_hashes(const CheckContext& context) {
  std::vector<Compared> members(context.memory.members.size());
  for (const auto& [key, votes] : group_hashes(context)) {
    // Hashes arrive one at a time, and the first two of five may both be wrong.
    const bool are_equal =
        std::ranges::count(votes, votes.front().value, &DataVote::value) == std::ssize(votes);
    if (votes.size() < 2 || (are_equal && std::ssize(votes) < context.input.quorum)) continue;
    const auto revision = std::get<0>(key);
    for (const auto& vote : votes) {
      auto& [newest, differing] = members[vote.subject];
      if (!differing.empty() && differing.back() == revision) continue;
      // Hashes arrive one at a time, so the newest comparison may not have its majority yet.
      const auto standing = standing_of(context, vote, votes);
      if (standing != Standing::kUndecided || newest != Standing::kWrong) newest = standing;
      if (newest != Standing::kRight) differing.push_back(revision);
    }
  }
  return members;
}

void report_data(const CheckContext& context, VerdictCollector& verdicts) {
  constexpr auto kCheck = Check::kDataDivergence;
  const auto members = compare_hashes(context);
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& [newest, differing] = members[i];
    auto& memory = context.memory.members[i].divergence;
    // The only voter has no data to differ from.
    if (newest == Standing::kRight || context.input.voters == 1) {
      remember(Standing::kRight, kCheck, memory);
      memory.different_hash.reset();
    } else if (newest && differing.size() >= kConfirmed) {
      remember(*newest, kCheck, memory);
      memory.different_hash = {{},
                               fmt::format("The hashes at revisions {} and {} differ.",
                                           differing[differing.size() - 2], differing.back()),
                               context.input.now};
    }
    if (memory.different_hash && context.input.options.hash_check_interval.count() > 0)
      add_divergence(context, kCheck, i, *memory.different_hash, verdicts);
  }
}

}  // namespace

std::vector<std::vector<std::string>> separate_clusters(const JudgeInput& input) {
  const auto& membership = input.observation.membership;
  if (membership.restored_as || !membership.cluster_id) return {};
  std::map<ClusterId, std::vector<std::string>> members;
  for (const auto& subject : input.subjects) {
    const auto cluster = cluster_of(*subject.facts);
    const bool answers = subject.facts->pulse && subject.facts->pulse->ok();
    if (subject.identified && answers && !cluster.none()) members[cluster].push_back(subject.label);
  }
  if (members.size() < 2 || members.contains(*membership.cluster_id)) return {};
  std::vector<std::vector<std::string>> clusters;
  for (auto& [cluster, names] : members) clusters.push_back(std::move(names));
  return clusters;
}

void report_divergence(const CheckContext& context, VerdictCollector& verdicts) {
  report_separate_clusters(context, verdicts);
  report_rivals(context, verdicts);
  report_cluster_ids(context, verdicts);
  report_member_lists(context, verdicts);
  report_leader_views(context, verdicts);
  report_revisions(context, verdicts);
  report_data(context, verdicts);
}

}  // namespace etcdmon::collect
