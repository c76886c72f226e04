// Restarts, members that fail repeatedly, and learners that do not catch up.
#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "collect/judge/links.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Reach;
using model::Severity;

namespace {

constexpr std::size_t kFailuresAsLoop = 3;
// A compaction or a backup may block a member once. So many stalls in so short a time are a fault.
constexpr std::size_t kManyStalls = 4;

void add_starts(StartMemory& starts, SteadyTime now, std::uint32_t count) {
  starts.total += count;
  starts.recent.insert(starts.recent.end(), count, now);
  if (count > 0) starts.counted_at = now;
}

// A restart changes the start time *and* ends the connection. A start time that changes alone means
// that the host's clock was set.
void read_page(const model::MemberFacts& facts, SteadyTime now, const ReachMemory& reach,
               StartMemory& starts) {
  if (!facts.metrics || !facts.metrics->process_start_time || facts.metrics->at == starts.page_at)
    return;
  const double moved = starts.shift_on(facts);
  const bool connection_ended = is_unresponsive(reach.reach) ||
                                facts.connection.state != model::ConnectionFacts::State::kUp ||
                                facts.connection.connects != starts.connects_at_page ||
                                facts.connection.last_ended != starts.ended_at_page;
  if (moved != 0 && connection_ended) {
    // Recoveries between two pages were starts too; some of them are counted already.
    add_starts(starts, now, std::max(starts.recoveries, 1U) - starts.recoveries_counted);
    if (reach.is_starting) starts.was_refused = false;
  } else if (moved != 0) {
    starts.clock_step = std::chrono::duration_cast<Duration>(std::chrono::duration<double>(moved));
  }
  starts.start_time = facts.metrics->process_start_time;
  starts.page_at = facts.metrics->at;
  starts.connects_at_page = facts.connection.connects;
  starts.ended_at_page = facts.connection.last_ended;
  starts.recoveries = 0;
  starts.recoveries_counted = 0;
}

// Refused connections followed by an answer count as a start where /metrics cannot show it.
void count_recoveries(const model::MemberFacts& facts, SteadyTime now, const ReachMemory& reach,
                      StartMemory& starts) {
  if (reach.reach == Reach::kUnreachable && reach.cause == Cause::kRefused)
    starts.was_refused = true;
  if (!is_alive(reach.reach) || !starts.was_refused) return;
  starts.was_refused = false;
  ++starts.recoveries;
  // After several recoveries between two pages, the next page shows only one start.
  const bool no_metrics = !facts.metrics || (facts.scrape && !facts.scrape->ok() &&
                                             facts.scrape->finished > facts.metrics->at);
  if (!no_metrics && starts.recoveries < 2) return;
  add_starts(starts, now, starts.recoveries - starts.recoveries_counted);
  starts.recoveries_counted = starts.recoveries;
}

// A process that ends at once is seen while it accepts connections.
void count_accepted(const model::ConnectionFacts& connection, StartMemory::Failed& failed) {
  if (!connection.last_error) return;
  const auto cause = connection.last_error->cause;
  const bool accepted =
      cause == Cause::kProtocol || cause == Cause::kReset || cause == Cause::kGoAway;
  if (accepted && failed.refuses) ++failed.accepted;
  if (accepted || cause == Cause::kRefused) failed.refuses = !accepted;
}

// One that joins its peers before it ends loses a stream to each of them.
std::uint32_t count_lost_streams(MemberId id, SteadyTime unreachable_since,
                                 std::span<const MemberMemory> members,
                                 std::vector<LostStreams>& seen) {
  for (const auto& peer : members) {
    const auto* const link = find_peer(peer.page.peers, id);
    if (peer.id == id || link == nullptr || peer.page.at < unreachable_since) continue;
    auto known = std::ranges::find(seen, peer.id, &LostStreams::peer);
    if (known == seen.end() || link->disconnected_total < known->at_first) {
      if (known != seen.end()) seen.erase(known);
      // During a shutdown, etcd refuses its clients before it closes its streams.
      if (!is_active(link))
        seen.push_back({peer.id, link->disconnected_total, link->disconnected_total});
      continue;
    }
    known->now = link->disconnected_total;
  }
  double fewest = seen.empty() ? 0 : seen.front().now - seen.front().at_first;
  for (const auto& lost : seen) fewest = std::min(fewest, lost.now - lost.at_first);
  return static_cast<std::uint32_t>(std::clamp(fewest, 0.0, 1e6));
}

void count_failed_starts(const model::MemberFacts& facts, SteadyTime now,
                         std::span<const MemberMemory> members, const ReachMemory& reach,
                         StartMemory& starts) {
  auto& failed = starts.failed;
  if (reach.reach != Reach::kUnreachable || !reach.absence.down_since) {
    // A single sign may have come from the start that succeeded.
    if (failed.counted == 1 && !starts.recent.empty()) starts.recent.pop_back();
    failed = {};
    return;
  }
  count_accepted(facts.connection, failed);
  // Streams that were lost while it hung or was cut off are no failed starts.
  if (reach.is_starting || (!failed.refuses && failed.accepted == 0)) return;
  const auto by_peers =
      count_lost_streams(facts.entry.id, reach.since, members, failed.seen_by_peers);
  const auto count = std::max(failed.accepted, by_peers);
  if (count <= failed.counted) return;
  starts.recent.insert(starts.recent.end(), count - failed.counted, now);
  failed.counted = count;
}

}  // namespace

double StartMemory::shift_on(const model::MemberFacts& facts) const {
  if (!start_time || !facts.metrics) return 0;
  const double shift = facts.metrics->process_start_time.value_or(*start_time) - *start_time;
  return std::chrono::duration<double>(std::abs(shift)) > kSameStart ? shift : 0;
}

void judge_starts(const JudgeInput& input, std::span<MemberMemory> members) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& member = members[i];
    const auto& facts = *input.subjects[i].facts;
    member.starts.clock_step.reset();
    count_failed_starts(facts, input.now, members, member.reach, member.starts);
    count_recoveries(facts, input.now, member.reach, member.starts);
    read_page(facts, input.now, member.reach, member.starts);
    std::erase_if(member.starts.recent,
                  [&](SteadyTime at) { return input.now - at >= kFailureWindow; });
  }
}

namespace {

// Once it has caught up, a learner only waits for `member promote`.
void report_waiting_learner(const CheckContext& context, const Subject& subject,
                            const LearnerMemory& memory, VerdictCollector& verdicts) {
  if (!memory.caught_up_since) return;
  verdicts.add(
      {Check::kLearnerNotPromoted, Severity::kInfo, subject.facts->entry.id, subject.label,
       fmt::format("{} is a learner that has caught up, but cannot vote until it is "
                   "promoted.",
                   context.input.name_of(subject)),
       "It does not add fault tolerance, and etcd may refuse to add other members in the meantime.",
       *memory.caught_up_since});
}

void report_learner(const CheckContext& context, std::size_t i, LearnerMemory& memory,
                    VerdictCollector& verdicts) {
  const auto& subject = context.input.subjects[i];
  const auto leader = context.input.index_of(context.leader.leader.value_or(MemberId{}));
  const auto now = context.input.now;
  if (!subject.listed || !subject.learner) {
    memory = LearnerMemory{};
    return;
  }
  if (memory.progress_at == SteadyTime{}) memory.progress_at = now;
  if (!leader || !has_fresh_status(context.input, subject, context.memory.members[i]) ||
      !has_fresh_status(context.input, context.input.subjects[*leader],
                        context.memory.members[*leader])) {
    report_waiting_learner(context, subject, memory, verdicts);
    return;
  }
  const auto ahead = context.input.subjects[*leader].facts->status->raft_applied_index;
  const auto own = subject.facts->status->raft_applied_index;
  const std::uint64_t lag = ahead > own ? ahead - own : 0;
  if (lag <= model::kCaughtUp || !memory.best_lag ||
      lag < *memory.best_lag - *memory.best_lag / 10) {
    memory.best_lag = lag;
    memory.progress_at = now;
  }
  const auto joined = disturbed_at(context.memory.members[i]);
  if (lag <= model::kCaughtUp && (!joined || now - *joined >= kTimeToPromote))
    memory.caught_up_since = memory.caught_up_since.value_or(now);
  if (now - memory.progress_at < kLearnerProgress) {
    report_waiting_learner(context, subject, memory, verdicts);
    return;
  }
  memory.caught_up_since.reset();
  verdicts.add(
      {Check::kLearnerLagging, Severity::kWarning, subject.facts->entry.id, subject.label,
       fmt::format("The learner {} is not catching up, so it cannot become a voting member.",
                   context.input.name_of(subject)),
       "Its lag behind the leader has not decreased for 10 minutes.", memory.progress_at});
}

// Of a member that the monitor has lost. One that is starved of CPU still talks to its peers.
bool fails_clients(const CheckContext& context, std::size_t i) {
  const auto& reach = context.memory.members[i].reach;
  return reach.is_own_silence || (!reach.witness.is_heard && !reach.witness.undecided);
}

void remember_outages(const CheckContext& context, std::size_t i, MemberMemory& member) {
  const auto now = context.input.now;
  const auto& reach = member.reach;
  auto& outages = member.outages;
  const bool continues = !outages.empty() && !outages.back().ended;
  if (!reach.absence.down_since) {
    if (continues) outages.back().ended = now;
  } else if (now - reach.absence.not_well_since >= kShortOutage) {
    if (continues) outages.pop_back();
  } else if (!continues && fails_clients(context, i)) {
    outages.push_back({reach.absence.not_well_since,
                       {},
                       reach.cause == Cause::kRefused,
                       reach.cause == Cause::kTimeout && !reach.absence.closed_at});
  }
  std::erase_if(outages,
                [now](const ShortOutage& old) { return now - old.began >= kFailureWindow; });
}

// While a member waits for its write-ahead log, it still answers Status, but applies nothing.
void remember_progress(const CheckContext& context, std::size_t i, StallMemory& stalls) {
  const auto& input = context.input;
  const auto applied = input.subjects[i].facts->status->raft_applied_index;
  if (std::exchange(stalls.applied, applied) != applied) {
    stalls.behind_since.reset();
    stalls.continues = false;
  }
  bool is_behind = false;
  for (std::size_t other = 0; other < input.subjects.size(); ++other) {
    const auto& subject = input.subjects[other];
    is_behind |= subject.listed &&
                 has_fresh_status(input, subject, context.memory.members[other]) &&
                 subject.facts->status->raft_applied_index > applied;
  }
  if (is_behind) {
    stalls.behind_since = stalls.behind_since.value_or(input.now);
  } else {
    stalls.behind_since.reset();
    stalls.continues = false;
  }
}

// A member with a slow disk or too little CPU stalls for seconds, and works in between.
void remember_stalls(const CheckContext& context, std::size_t i, MemberMemory& member) {
  const auto now = context.input.now;
  const auto& subject = context.input.subjects[i];
  auto& stalls = member.stalls;
  bool is_stalled = member.reach.reach == Reach::kBackendBusy || member.reach.is_own_silence;
  if (has_fresh_status(context.input, subject, member)) {
    remember_progress(context, i, stalls);
    is_stalled = subject.voter && stalls.behind_since &&
                 subject.facts->status->sent - *stalls.behind_since >= kNoProgress;
  }
  if (is_stalled && !std::exchange(stalls.continues, true)) stalls.recent.push_back(now);
  std::erase_if(stalls.recent, [now](SteadyTime at) { return now - at >= kStallWindow; });
}

// If the quorum needs the member, no other one gets ahead of it. Only its own counter shows then
// that it has stalled.
void remember_long_syncs(const model::MemberFacts& facts, SteadyTime now, StallMemory& stalls) {
  std::erase_if(stalls.long_syncs, [now](SteadyTime at) { return now - at >= kStallWindow; });
  if (!facts.metrics || !facts.metrics->long_syncs) return;
  const double total = *facts.metrics->long_syncs;
  const double added = total - std::exchange(stalls.long_syncs_total, total).value_or(total);
  // No more fit into the window.
  constexpr double kMost = 60;
  stalls.long_syncs.insert(stalls.long_syncs.end(),
                           static_cast<std::size_t>(added > 0 ? std::min(added, kMost) : 0),
                           facts.metrics->at);
}

// Until the next stall is overdue, so that the headline does not change between two of them.
bool keeps_stalling(std::span<const SteadyTime> stalls, SteadyTime known_until, bool was_flapping) {
  if (stalls.size() < kManyStalls)
    return was_flapping && !stalls.empty() && known_until - stalls.back() < kLongestCalm / 2;
  const auto interval = (stalls.back() - stalls.front()) / (std::ssize(stalls) - 1);
  return known_until - stalls.back() <
         std::clamp<Duration>(interval * 3 / 2, kLinksSettle, kLongestCalm);
}

// Empty unless it keeps stalling. The monitor and etcd may count the same stall, so the higher
// count applies.
std::span<const SteadyTime> repeated_stalls(const JudgeInput& input, const MemberMemory& member) {
  const auto& stalls = member.stalls;
  const auto counted_until = std::max<SteadyTime>(member.page.at, input.now - input.max_page_age());
  const bool was_flapping = input.now < stalls.flaps_until;
  if (!keeps_stalling(stalls.recent, input.now, was_flapping) &&
      !keeps_stalling(stalls.long_syncs, counted_until, was_flapping))
    return {};
  return stalls.long_syncs.size() > stalls.recent.size() ? stalls.long_syncs : stalls.recent;
}

// The failures that belong together. A single one, such as a planned restart, does not count
// towards a later series if the member worked far longer in between than it does during the series.
template <class Failure, class TimeOf>
std::span<const Failure> last_series(const std::vector<Failure>& failures, TimeOf time_of) {
  constexpr int kFarLonger = 4;
  const auto gap_before = [&](std::size_t i) {
    return std::invoke(time_of, failures[i]) - std::invoke(time_of, failures[i - 1]);
  };
  const bool is_first_apart = failures.size() > 2 && gap_before(1) > kShortOutage &&
                              gap_before(1) > kFarLonger * gap_before(2);
  return std::span(failures).subspan(is_first_apart ? 1 : 0);
}

// An outage that continues may be final. It counts only as far as it repeats the previous one.
bool are_too_many(std::span<const ShortOutage> outages, SteadyTime now) {
  if (outages.size() < 2 || outages.size() > kFailuresAsLoop) return outages.size() > 1;
  const auto& previous = outages[outages.size() - 2];
  const auto& last = outages.back();
  const auto length = previous.ended.value_or(now) - previous.began;
  const bool is_soon = last.began - previous.began - length <= kShortOutage;
  if (outages.size() == kFailuresAsLoop) return is_soon || last.ended;
  return is_soon &&
         length + (last.ended.value_or(std::min(now, last.began + length)) - last.began) >=
             kTwoOutages;
}

// Between two failures, `keep_firing_for` continues the alert. A verdict that lasted for that time
// would call a repaired member unhealthy, and add to the duration of its problem.
bool has_just_failed(const MemberMemory& member, SteadyTime now) {
  const auto& starts = member.starts.recent;
  return (!starts.empty() && now - starts.back() < kLinksSettle) ||
         (!member.outages.empty() &&
          now - member.outages.back().ended.value_or(now) < kLinksSettle);
}

std::string how_often(std::size_t times) {
  return times == 1 ? "once" : times == 2 ? "twice" : fmt::format("{} times", times);
}

void report_failures(const CheckContext& context, const Subject& subject,
                     const MemberMemory& member, VerdictCollector& verdicts) {
  const auto& starts = member.starts.recent;
  const auto& outages = member.outages;
  const auto stalls = repeated_stalls(context.input, member);
  if (starts.empty() && outages.empty() && stalls.empty()) return;
  const auto name = context.input.name_of(subject);
  const auto add = [&](Check check, std::string summary, SteadyTime since) {
    verdicts.add({check,
                  check == Check::kMemberRestarted ? Severity::kInfo : Severity::kWarning,
                  subject.facts->entry.id,
                  subject.label,
                  std::move(summary),
                  {},
                  since});
  };
  const auto has = [&](std::string_view failed, std::size_t times) {
    const auto& earlier = member.earlier_failures;
    if (earlier && context.input.now - earlier->at < kFailureWindow) return earlier->summary;
    return fmt::format("{} has {} {} within 15 minutes.", name, failed, how_often(times));
  };
  const auto loop_starts = last_series(starts, std::identity());
  const auto loop_outages = last_series(outages, &ShortOutage::began);
  const auto first = std::min(starts.empty() ? SteadyTime::max() : loop_starts.front(),
                              outages.empty() ? SteadyTime::max() : loop_outages.front().began);
  const bool is_failing = has_just_failed(member, context.input.now);
  if (member.starts.failed.is_crash_loop()) {
    add(Check::kCrashLoop,
        fmt::format("{} has started at least {} times since it went down, and exited each time.",
                    name, member.starts.failed.counted),
        first);
  } else if (is_failing && loop_starts.size() >= std::max(kFailuresAsLoop, loop_outages.size())) {
    add(Check::kCrashLoop, has("restarted", starts.size()), first);
  } else if (is_failing && are_too_many(loop_outages, context.input.now)) {
    // The start after the last outage may not have happened yet.
    const std::size_t awaited = outages.back().silent ? 0 : 1;
    const bool restarts = starts.size() + awaited >= outages.size() ||
                          std::ranges::all_of(outages, &ShortOutage::refused);
    add(restarts ? Check::kCrashLoop : Check::kMemberFlapping,
        has(restarts ? "gone down" : "stopped responding", outages.size()), first);
  } else if (!stalls.empty()) {
    verdicts.add(
        {Check::kMemberFlapping, Severity::kWarning, subject.facts->entry.id, subject.label,
         fmt::format("{} has stalled {} within {} minutes.", name, how_often(stalls.size()),
                     kStallWindow.count()),
         "Each time, it was running, but did not answer Status or apply changes.", stalls.front()});
  } else if (!starts.empty()) {
    add(Check::kMemberRestarted, has("restarted", starts.size()), starts.front());
  }
}

}  // namespace

void report_stability(const CheckContext& context, VerdictCollector& verdicts) {
  auto& members = context.memory.members;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    report_learner(context, i, members[i].learner, verdicts);
    if (!subject.listed) continue;
    remember_outages(context, i, members[i]);
    remember_stalls(context, i, members[i]);
    remember_long_syncs(*subject.facts, context.input.now, members[i].stalls);
    report_failures(context, subject, members[i], verdicts);
  }
}

}  // namespace etcdmon::collect
