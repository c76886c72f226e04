// The leader, the history of leaders, and disputed leadership.
#include <algorithm>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "collect/judge/steps.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Severity;

namespace {

constexpr std::size_t kHistory = 1'000;
// At most so many changes that only the members' counters show are added to the history at once.
constexpr std::uint64_t kUnseenAtOnce = 50;

struct Candidate {
  MemberId id;
  int votes = 0;
  bool steady = true;  ///< every member that names it has named it twice in a row
  std::uint64_t term = 0;
};

struct Views {
  std::vector<Candidate> candidates;
  int fresh = 0;
  int leaderless = 0;  ///< of them, those that name no leader, or one that has just died
  bool reported_leaderless = false;
};

// A follower drops a dead leader within two election timeouts. If it still names the leader after
// that, it still receives messages from it.
bool names_dead_leader(const JudgeInput& input, std::span<const MemberMemory> members,
                       const model::StatusSample& status) {
  const auto index = input.index_of(status.leader);
  if (!index || !is_proven_dead(members[*index].reach)) return false;
  const auto down = members[*index].reach.absence.down_since;
  return down && status.sent < *down + input.two_election_timeouts();
}

bool counts_as_voter(const JudgeInput& input, const Subject& subject) {
  return input.voters > 0 ? subject.voter : subject.identified;
}

Views read_views(const JudgeInput& input, std::span<const MemberMemory> members) {
  Views views;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& subject = input.subjects[i];
    if (!counts_as_voter(input, subject) || !has_fresh_status(input, subject, members[i])) continue;
    const auto& status = *subject.facts->status;
    ++views.fresh;
    if (status.leader.none() || names_dead_leader(input, members, status)) {
      views.reported_leaderless = views.reported_leaderless || status.leader.none();
      ++views.leaderless;
      continue;
    }
    auto candidate = std::ranges::find(views.candidates, status.leader, &Candidate::id);
    if (candidate == views.candidates.end()) {
      views.candidates.push_back({status.leader});
      candidate = std::prev(views.candidates.end());
    }
    ++candidate->votes;
    candidate->steady = candidate->steady && members[i].answer.agreeing >= 2;
    candidate->term = std::max(candidate->term, status.raft_term);
  }
  return views;
}

// Where the monitor's user may not call Status, /metrics still shows the leader.
Views read_views_from_metrics(const JudgeInput& input, std::span<const MemberMemory> members) {
  Views views;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& subject = input.subjects[i];
    const auto& page = subject.facts->metrics;
    if (!counts_as_voter(input, subject) || members[i].reach.reach != model::Reach::kNotAuthorised)
      continue;
    if (!page || !page->has_leader || input.now - page->at > input.max_page_age()) continue;
    ++views.fresh;
    if (!*page->has_leader) {
      ++views.leaderless;
      views.reported_leaderless = true;
    }
    if (page->is_leader.value_or(false))
      views.candidates.push_back({subject.facts->entry.id, 1, true, 0});
  }
  // On /metrics followers do not name their leader, but they show that there is one.
  if (views.candidates.size() == 1) views.candidates.front().votes = views.fresh - views.leaderless;
  return views;
}

const Candidate* elected(const JudgeInput& input, const Views& views, const LeaderMemory& memory) {
  const Candidate* best = nullptr;
  for (const auto& candidate : views.candidates) {
    if (!best || candidate.votes > best->votes ||
        (candidate.votes == best->votes && candidate.term > best->term)) {
      best = &candidate;
    }
  }
  if (!best) return nullptr;
  const int quorum = input.quorum > 0 ? input.quorum : views.fresh / 2 + 1;
  if (best->votes >= quorum) return best;
  if (best->votes > views.leaderless && best->steady) return best;
  if (best->id == memory.current && 2 * views.leaderless <= views.fresh) return best;
  return nullptr;
}

// In the past tense, because the text is still shown after the member has returned.
std::string describe_old_leader(const Subject& subject, const ReachMemory& reach) {
  std::string_view what = "stopped responding";
  if (reach.is_gone || reach.cause == Cause::kRefused) what = "went down";
  if (reach.reach == model::Reach::kBackendBusy) what = "was busy";
  if (reach.reach == model::Reach::kDefragmenting) what = "was defragmenting its database";
  return fmt::format("the old leader {} {}", subject.label, what);
}

std::string change_reason(const JudgeInput& input, std::span<const MemberMemory> members,
                          MemberId old, const std::string& loss_reason) {
  const auto index = input.index_of(old);
  if (!index)
    return old.none() ? std::string()
                      : fmt::format("the old leader {} left the cluster", input.label_of(old));
  const auto reach = members[*index].reach.reach;
  if (reach == model::Reach::kReachable || reach == model::Reach::kNotAuthorised) {
    return loss_reason;
  }
  if (reach == model::Reach::kUnknown || reach == model::Reach::kSuspect) return loss_reason;
  return describe_old_leader(input.subjects[*index], members[*index].reach);
}

void record(LeaderMemory& memory, model::LeaderChange change) {
  ++memory.changes;
  change.is_requested.reset();
  if (memory.history.size() >= kHistory) memory.history.erase(memory.history.begin());
  memory.history.push_back(std::move(change));
}

// Leaders that commit nothing may come and go during an outage.
void note_outage(const JudgeInput& input, const QuorumMemory& quorum, LeaderMemory& memory) {
  const auto is_long = [&](std::optional<SteadyTime> since) {
    return since && input.now - *since >= kLongOutage;
  };
  if (is_long(memory.leaderless_since) ||
      (quorum.has_quorum == false && is_long(quorum.doubt_since)))
    memory.outage_at = input.now;
}

void accept_leader(const JudgeInput& input, std::span<const MemberMemory> members,
                   const Candidate& winner, LeaderMemory& memory) {
  const auto& at = input.observation.at;
  // A read may succeed before Status shows the new term.
  const bool ends_outage =
      memory.outage_at && input.now - *memory.outage_at <= 2 * input.pulse_interval();
  if (memory.last.none()) {
    // The first known leader is a change only if it ends an outage. Its start is known only if
    // there was no leader before.
    if (ends_outage)
      record(memory, {MemberId{}, winner.id, winner.term, at.wall, at.steady, {}, ends_outage});
    if (memory.leaderless_since) memory.since_wall = at.wall;
    memory.since = input.now;
    memory.term = winner.term;
  } else if (winner.id != memory.last) {
    // Status has the term of the last applied entry. Another leader always has a later term.
    const auto term = winner.term == 0 ? 0 : std::max(winner.term, memory.term + 1);
    record(memory, {memory.last, winner.id, term, at.wall, at.steady,
                    change_reason(input, members, memory.last, memory.loss_reason), ends_outage});
    memory.since = input.now;
    memory.since_wall = at.wall;
    memory.term = term;
  } else if (winner.term > memory.term) {
    // Status has the term of the last *applied* entry, which still grows right after an election.
    const bool settling = input.now - memory.since < input.two_election_timeouts();
    if (settling && !memory.history.empty() && memory.history.back().to == winner.id) {
      memory.history.back().term = winner.term;
    } else if (!settling && memory.term != 0) {
      record(memory, {winner.id, winner.id, winner.term, at.wall, at.steady,
                      fmt::format("re-elected in term {}", winner.term), ends_outage});
      memory.since = input.now;
      memory.since_wall = at.wall;
    }
    memory.term = winner.term;
  }
  memory.current = winner.id;
  memory.last = winner.id;
  memory.leaderless_since.reset();
  memory.loss_reason.clear();
}

void lose_leader(const JudgeInput& input, std::span<const MemberMemory> members,
                 LeaderMemory& memory) {
  memory.current = MemberId{};
  if (memory.leaderless_since) return;
  const auto index = input.index_of(memory.last);
  const bool dead = index && is_proven_dead(members[*index].reach);
  // Followers report the loss of a leader an election timeout after its last heartbeat.
  memory.leaderless_since = dead ? input.now : input.now - Duration(input.options.election_timeout);
  memory.loss_reason =
      dead ? describe_old_leader(input.subjects[*index], members[*index].reach) : std::string();
}

bool no_leader_for_long(const JudgeInput& input, const LeaderMemory& memory) {
  return memory.leaderless_since &&
         input.now - *memory.leaderless_since >= input.two_election_timeouts();
}

// Two members that both claim leadership in recent answers of their own.
void watch_claims(const JudgeInput& input, std::span<const MemberMemory> members,
                  LeaderMemory& memory) {
  std::pair<MemberId, MemberId> claimants;
  int claims = 0;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& subject = input.subjects[i];
    if (!counts_as_voter(input, subject) || !has_fresh_status(input, subject, members[i])) continue;
    if (subject.facts->missed > 0 || !subject.facts->status->is_leader()) continue;
    ++claims;
    (claims == 1 ? claimants.first : claimants.second) = subject.facts->entry.id;
  }
  if (claims < 2) {
    memory.claims_since.reset();
    return;
  }
  if (!memory.claims_since || memory.claimants != claimants) {
    memory.claims_since = input.now;
    memory.claimants = claimants;
    memory.served_at = {};
  }
  const auto note_read = [&](MemberId id, std::optional<SteadyTime>& served_at) {
    const auto& read = input.subjects[*input.index_of(id)].facts->linearizable_read;
    if (!served_at && read && read->ok() && read->sent >= *memory.claims_since)
      served_at = read->finished;
  };
  note_read(claimants.first, memory.served_at.first);
  note_read(claimants.second, memory.served_at.second);
}

// A leader that has stepped down serves reads too, so only a claim after the read is a proof.
bool has_served_as_leader(const JudgeInput& input, MemberId id,
                          std::optional<SteadyTime> served_at) {
  const auto index = input.index_of(id);
  if (!index || !served_at) return false;
  const auto& facts = *input.subjects[*index].facts;
  return facts.linearizable_read && facts.linearizable_read->ok() &&
         facts.status->sent >= *served_at;
}

void read_counter(const model::MetricsFacts& page, const LeaderMemory& memory,
                  ElectionCounter& counter) {
  const double value = *page.leader_changes_seen;
  if (counter.pages == 0 || value < counter.value) {
    counter = {.page_at = page.at,
               .value = value,
               .term = memory.term,
               .changes_at_first = memory.changes,
               .pages = 1};
    return;
  }
  if (page.at == counter.page_at) return;
  const double seen = value - counter.value + counter.unexplained;
  // A cluster that was restored from a backup begins with an older term.
  const auto terms = memory.term - std::min(counter.term, memory.term);
  const double elections = std::min(seen, static_cast<double>(terms));
  // Status may show the new term only after this page.
  counter.unexplained = value > counter.value ? seen - elections : 0;
  counter.elections_before = counter.elections;
  counter.elections += elections;
  counter.page_at = page.at;
  counter.value = value;
  counter.term = memory.term;
  ++counter.pages;
}

// Changes between two pulses, which only the counters of a majority show. Uses the page before the
// last, so that a change which pulses show later than the counters is not counted twice.
std::uint64_t unseen_changes(const JudgeInput& input, std::span<MemberMemory> members,
                             const LeaderMemory& memory) {
  std::vector<double> excess;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& subject = input.subjects[i];
    const auto& page = subject.facts->metrics;
    if (!counts_as_voter(input, subject) || !page || !page->leader_changes_seen) continue;
    auto& counter = members[i].elections;
    read_counter(*page, memory, counter);
    if (counter.pages < 3) continue;
    excess.push_back(counter.elections_before -
                     static_cast<double>(memory.changes - counter.changes_at_first));
  }
  const auto quorum = static_cast<std::size_t>(std::max(input.quorum, 1));
  // Without a leader, the change is not complete.
  if (memory.current.none() || input.quorum == 0 || excess.size() < quorum) return 0;
  std::ranges::sort(excess, std::greater<>());
  const double agreed = excess[quorum - 1];
  return agreed >= 1 ? static_cast<std::uint64_t>(agreed) : 0;
}

}  // namespace

model::LeaderAssessment judge_leader(const JudgeInput& input, std::span<MemberMemory> members,
                                     const QuorumMemory& quorum, LeaderMemory& memory) {
  note_outage(input, quorum, memory);
  Views views = read_views(input, members);
  if (views.fresh == 0) views = read_views_from_metrics(input, members);
  memory.reported_leaderless = views.reported_leaderless;
  watch_claims(input, members, memory);

  const auto last = input.index_of(memory.current);
  const bool leader_died = last && is_proven_dead(members[*last].reach);
  if (const auto* winner = elected(input, views, memory)) {
    accept_leader(input, members, *winner, memory);
  } else if (2 * views.leaderless > views.fresh || (views.fresh == 0 && leader_died)) {
    lose_leader(input, members, memory);
  }
  // The counters are read later: their changes happened before the last one that Status showed.
  const bool in_outage = !memory.history.empty() && memory.history.back().ends_outage;
  for (auto unseen = std::min(unseen_changes(input, members, memory), kUnseenAtOnce); unseen > 0;
       --unseen) {
    record(memory, {MemberId{}, memory.current, memory.term, input.observation.at.wall,
                    input.observation.at.steady,
                    "seen only in etcd_server_leader_changes_seen_total", in_outage});
  }
  find_requested_changes(input, members, memory);

  model::LeaderAssessment assessment;
  const Duration claimed = memory.claims_since ? input.now - *memory.claims_since : Duration(0);
  assessment.disputed =
      claimed > Duration(input.options.election_timeout) + 2 * input.pulse_interval();
  assessment.split_brain =
      memory.claims_since && claimed >= 3 * Duration(input.options.election_timeout) &&
      has_served_as_leader(input, memory.claimants.first, memory.served_at.first) &&
      has_served_as_leader(input, memory.claimants.second, memory.served_at.second);
  assessment.disputed = assessment.disputed || assessment.split_brain;
  assessment.term = memory.term;
  if (!memory.current.none() && !assessment.disputed) {
    assessment.leader = memory.current;
    assessment.name = input.label_of(memory.current);
    assessment.since = memory.since_wall;
  }
  assessment.changes = memory.changes;
  assessment.history = memory.history;
  const auto hour_ago = input.now - std::chrono::hours(1);
  std::erase_if(memory.before_restart, [&](SteadyTime at) { return at < hour_ago; });
  assessment.changes_1h =
      memory.before_restart.size() + static_cast<std::uint64_t>(std::ranges::count_if(
                                         memory.history, [&](const model::LeaderChange& change) {
                                           return change.at_steady >= hour_ago;
                                         }));
  return assessment;
}

bool is_electing(const CheckContext& context) {
  const auto& memory = context.memory.leader;
  const auto& members = context.memory.members;
  if (!memory.leaderless_since) return false;
  auto since = *memory.leaderless_since;
  // While its followers name it, a leader may be lost only to the monitor.
  if (const auto last = context.input.index_of(memory.last); last && !memory.reported_leaderless) {
    const auto& status = context.input.subjects[*last].facts->status;
    if (status && members[*last].reach.reach == model::Reach::kHung)
      since = std::min(since, status->received + 2 * context.input.pulse_interval());
  }
  return std::ranges::none_of(
      members, [since](const MemberMemory& member) { return member.linearizable.ok_sent > since; });
}

void report_leader(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& input = context.input;
  const auto& memory = context.memory.leader;
  if (context.leader.disputed && separate_clusters(input).empty()) {
    const auto first = input.label_of(memory.claimants.first);
    const auto second = input.label_of(memory.claimants.second);
    if (context.leader.split_brain) {
      verdicts.add(Check::kSplitBrain, Severity::kCritical,
                   fmt::format("The cluster {} has two leaders, {} and {}: both serve clients, "
                               "and their data is diverging.",
                               input.cluster(), first, second),
                   "Both complete linearizable reads (split brain).", *memory.claims_since);
    } else {
      verdicts.add(Check::kLeaderDisputed, Severity::kWarning,
                   fmt::format("Two members of {} claim to be the leader: {} and {}.",
                               input.cluster(), first, second),
                   "Only one of them is known to serve linearizable reads.", *memory.claims_since);
    }
  }
  // With too few live voters there can be no leader: QuorumLost reports that already.
  const bool explained =
      context.quorum.has_quorum == false && context.quorum.available < context.quorum.quorum_size;
  if (!no_leader_for_long(input, memory) || !memory.reported_leaderless || explained) return;
  verdicts.add(Check::kNoLeader, Severity::kCritical,
               fmt::format("The cluster {} has no leader, so writes fail{}{}.", input.cluster(),
                           memory.loss_reason.empty() ? "" : ": ", memory.loss_reason),
               fmt::format("{} of {} voting members are up, but they have not elected a leader. "
                           "Linearizable reads fail too.",
                           context.quorum.available, context.quorum.voters),
               *memory.leaderless_since);
}

}  // namespace etcdmon::collect
