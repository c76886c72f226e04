#include "prefixes/clients/missing_clients.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/texts.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

// An election takes less, and clients keep their connections.
constexpr auto kShortestBreak = 5s;
// gRPC waits longer after each failed attempt to connect, up to this time.
constexpr auto kLongestBackoff = 2min;
constexpr auto kLongestWait = 1h;
constexpr auto kUsualTime = 30min;
constexpr std::size_t kFewestMinutes = 2;
// A little less than the times that they stand for, since scrapes are not exactly regular.
constexpr double kMinuteSeconds = 58;
constexpr double kLatelySeconds = 28;
// Shares of the usual renewals.
constexpr double kMissingBelow = 2.0 / 3;
constexpr double kBackFrom = 0.8;
// The edges of a minute may hide one.
constexpr double kFewestMissingRenewals = 2;
// Restarted clients no longer have the watches that they had leaked.
constexpr double kMissingWatches = 0.5;
// A sample that should have had fewer writes of a prefix may lack them by chance.
constexpr double kFewestMissingWrites = 5;

// What nine in ten of the values reach, and also the last one. 0: there are too few.
double regular_level(std::vector<double> values) {
  if (values.size() < kFewestMinutes) return 0;
  const double last = values.back();
  std::ranges::sort(values);
  return std::min(last, values[values.size() / 10]);
}

std::optional<double> count_watches(const model::ClusterView& view) {
  double count = 0;
  for (std::size_t i = 0; i < view.observation.members.size(); ++i) {
    const auto& state = view.assessment.members[i].state;
    if (state == model::State::kDown) continue;
    const auto& page = view.observation.members[i].metrics;
    if (!state.responds() || !page || !page->watchers) return std::nullopt;
    count += *page->watchers;
  }
  // The capture of the change log has a process of its own, so the metrics include its watch.
  const bool captures = view.changes && view.changes->lag;
  return captures ? std::max(0.0, count - 1) : count;
}

ClusterId id_of_cluster(const model::ClusterView& view) {
  for (const auto& member : view.observation.members) {
    if (member.status && member.entry.id == view.assessment.leader.leader)
      return member.status->cluster_id;
  }
  return {};
}

// Clients that reach an empty cluster are not the measure for the restored one.
bool has_lost_data(const model::Assessment& assessment) {
  return std::ranges::any_of(assessment.verdicts, [](const model::Verdict& verdict) {
    return verdict.check == model::Check::kDataRolledBack &&
           verdict.severity == model::Severity::kCritical;
  });
}

double write_rate(const WritePeriod& period, const std::string& prefix) {
  const auto group = period.tally.groups.find(prefix);
  return group == period.tally.groups.end() ? 0 : group->second.load.writes / period.seconds;
}

}  // namespace

bool MissingClients::add(const model::ClusterView& view, std::span<const WritePeriod> minutes) {
  if (!follow_breaks(view, minutes) || !measure(view)) return false;
  if (!wait_) {
    learn();
    return false;
  }
  auto& wait = *wait_;
  if (view.observation.at.steady - wait.since.steady < 1min + wait.reconnecting ||
      activity_of_last(kMinuteSeconds).seconds < kMinuteSeconds)
    return false;
  const auto summary = [this] { return finding_ ? finding_->summary : std::string(); };
  const auto before = summary();
  compare(wait, minutes);
  conclude(wait, view);
  return summary() != before;
}

void MissingClients::note_expired_keys(std::string keys) {
  if (wait_ && !keys.empty()) wait_->expired_keys = std::move(keys);
}

bool MissingClients::follow_breaks(const model::ClusterView& view,
                                   std::span<const WritePeriod> minutes) {
  const auto now = view.observation.at;
  const auto writes = view.assessment.service.writes;
  const bool is_broken = writes == false || has_lost_data(view.assessment);
  if (is_broken && !broke_at_) broke_at_ = now;
  if (is_broken || writes != true) {
    page_.reset();
    return false;
  }
  const auto id = id_of_cluster(view);
  if (id.none()) return false;
  const auto earlier = std::exchange(cluster_, id);
  const bool is_restored = !earlier.none() && earlier != id;
  const auto broke_at = std::exchange(broke_at_, std::nullopt).value_or(now);
  const auto lasted = now.steady - broke_at.steady;
  if (!is_restored && lasted < kShortestBreak) return true;
  const auto expected = expect_clients(minutes, broke_at.wall);
  // Whoever was missing after the last break is still expected.
  auto& wait = wait_ ? *wait_ : wait_.emplace(expected);
  wait.renewals.usual = expected.renewals.usual;
  wait.watches.usual = expected.watches.usual;
  wait.since = now;
  wait.follows_restore = wait.follows_restore || is_restored;
  // After a restore, waiting does not help a client that hangs, and a restart does no harm.
  wait.reconnecting = is_restored ? Duration(0) : std::min<Duration>(lasted, kLongestBackoff);
  recent_.clear();
  page_.reset();
  return true;
}

MissingClients::Wait MissingClients::expect_clients(std::span<const WritePeriod> minutes,
                                                    WallTime broke_at) const {
  std::vector<double> renewals;
  std::vector<double> watches;
  for (const auto& minute : usual_) {
    renewals.push_back(minute.renewals / minute.seconds);
    if (minute.watches) watches.push_back(*minute.watches);
  }
  Wait wait{.renewals = {.usual = regular_level(std::move(renewals))},
            .watches = {.usual = regular_level(std::move(watches))}};

  auto sampled = unpack(minutes);
  std::erase_if(sampled, [broke_at](const WritePeriod& minute) {
    return minute.end() > broke_at || minute.start < broke_at - kUsualTime ||
           minute.seconds < kMinuteSeconds;
  });
  if (sampled.empty()) return wait;
  for (const auto& [prefix, group] : sampled.back().tally.groups) {
    std::vector<double> rates;
    rates.reserve(sampled.size());
    for (const auto& minute : sampled) rates.push_back(write_rate(minute, prefix));
    if (const double usual = regular_level(std::move(rates)); usual > 0 && !prefix.empty())
      wait.writes.push_back({prefix, usual});
  }
  return wait;
}

bool MissingClients::measure(const model::ClusterView& view) {
  const auto& members = view.observation.members;
  const auto leader = std::ranges::find_if(members, [&view](const model::MemberFacts& member) {
    return member.entry.id == view.assessment.leader.leader;
  });
  if (leader == members.end()) return false;
  const auto& metrics = leader->metrics;
  if (!metrics || metrics->is_leader != true || !metrics->leases_renewed) return false;
  // That page is from before the break.
  if (wait_ && metrics->at < wait_->since.steady) return false;
  const LeaderPage page{leader->entry.id, metrics->at, *metrics->leases_renewed};
  const auto before = std::exchange(page_, page);
  if (!before || before->member != page.member || page.at <= before->at ||
      !(page.renewals >= before->renewals))
    return false;
  recent_.push_back({std::chrono::duration<double>(page.at - before->at).count(),
                     page.renewals - before->renewals, count_watches(view)});
  while (activity_of_last(HUGE_VAL).seconds - recent_.front().seconds >= kMinuteSeconds)
    recent_.pop_front();
  return true;
}

MissingClients::Activity MissingClients::activity_of_last(double seconds) const {
  Activity sum;
  if (!recent_.empty()) sum.watches = recent_.back().watches;
  for (const auto& each : std::ranges::subrange(recent_.rbegin(), recent_.rend())) {
    if (sum.seconds >= seconds) break;
    sum.seconds += each.seconds;
    sum.renewals += each.renewals;
  }
  return sum;
}

void MissingClients::learn() {
  const auto minute = activity_of_last(kMinuteSeconds);
  if (minute.seconds < kMinuteSeconds) return;
  usual_.push_back(minute);
  if (std::ssize(usual_) > kUsualTime.count()) usual_.pop_front();
  recent_.clear();
}

void MissingClients::compare(Wait& wait, std::span<const WritePeriod> minutes) const {
  const auto minute = activity_of_last(kMinuteSeconds);
  const auto lately = activity_of_last(kLatelySeconds);
  auto& renewals = wait.renewals;
  const double expected = renewals.usual * minute.seconds;
  // A client that has returned during this minute shows only in its end.
  renewals.is_missing = renewals.is_missing
                            ? minute.renewals < kBackFrom * expected
                            : minute.renewals < kMissingBelow * expected &&
                                  expected - minute.renewals >= kFewestMissingRenewals &&
                                  lately.renewals < kMissingBelow * renewals.usual * lately.seconds;
  if (auto& watches = wait.watches; minute.watches)
    watches.is_missing = watches.usual > 0 && *minute.watches <= kMissingWatches * watches.usual;
  // Whoever has come back may leave again for other reasons.
  if (!renewals.is_missing) renewals.usual = 0;
  if (!wait.watches.is_missing) wait.watches.usual = 0;

  const auto first = std::ranges::find_if(
      minutes, [&wait](const WritePeriod& each) { return each.start >= wait.since.wall; });
  if (wait.writes.empty() || first == minutes.end()) return;
  const auto since = sum_of({first, minutes.end()});
  const double all = since.tally.total.writes;
  const double read_share = all > 0 ? std::min(1.0, since.read_writes / all) : 1;
  std::erase_if(wait.writes,
                [&since](const Trace& each) { return since.tally.groups.contains(each.prefix); });
  for (auto& each : wait.writes) {
    const double writes = each.usual * since.seconds;
    // Only the largest prefixes of a minute are kept.
    each.is_missing = each.is_missing || (since.seconds >= kMinuteSeconds &&
                                          writes * read_share >= kFewestMissingWrites &&
                                          since.tally.others().writes < writes / 2);
  }
}

std::vector<std::string> MissingClients::describe(const Wait& wait) const {
  const auto minute = activity_of_last(kMinuteSeconds);
  std::vector<std::string> prefixes;
  for (const auto& each : wait.writes)
    if (each.is_missing) prefixes.push_back(each.prefix);
  std::vector<std::string> traces;
  if (!prefixes.empty()) traces.push_back("nobody writes under " + model::join_names(prefixes));
  if (wait.renewals.is_missing) {
    traces.push_back(fmt::format("renewals of leases fell from {:.0f} to {:.0f} a minute",
                                 60 * wait.renewals.usual, 60 * minute.renewals / minute.seconds));
  }
  if (wait.watches.is_missing) {
    traces.push_back(minute.watches ? fmt::format("watches fell from {:.0f} to {:.0f}",
                                                  wait.watches.usual, *minute.watches)
                                    : "watches were missing when they were last counted");
  }
  return traces;
}

void MissingClients::conclude(Wait& wait, const model::ClusterView& view) {
  const auto& cluster = view.observation.cluster;
  const auto traces = describe(wait);
  const auto* const event = wait.follows_restore ? "restore" : "outage";
  const bool is_late = view.observation.at.steady - wait.since.steady >= kLongestWait;
  if (traces.empty()) {
    if (finding_ && finding_->value > 0)
      finding_ = {.summary = fmt::format("The missing clients of {} are back.", cluster),
                  .value = 0};
    if (is_late || wait.writes.empty()) wait_.reset();
  } else if (is_late) {
    finding_ = {.summary = fmt::format("Clients of {} are still missing an hour after the {}: {}. "
                                       "They are no longer reported.",
                                       cluster, event, fmt::join(traces, "; ")),
                .value = 0};
    usual_.clear();
    wait_.reset();
  } else {
    finding_ = {.summary = fmt::format("Clients of {} have not come back after the {}: {}.",
                                       cluster, event, fmt::join(traces, "; ")),
                .detail = wait.expired_keys.empty()
                              ? ""
                              : fmt::format("Expired leases took {}.", wait.expired_keys),
                .value = static_cast<double>(traces.size()),
                .since = wait.since.steady};
  }
}

}  // namespace etcdmon::prefixes
