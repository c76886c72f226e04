// Sentences about how long a problem lasted, and about what operators did meanwhile.
#include <array>

#include "week/claims.hpp"
#include "week/problems.hpp"

namespace etcdmon::week {

namespace conditions {

namespace {

// A message may follow its problem by this time, as may the return of a problem in one incident.
constexpr auto kSameTrouble = 15min;

// The true duration of a problem lies between the time in which the monitor can see it and the time
// in which it exists.
struct Period {
  Condition visible = nullptr;  ///< nullptr: the monitor need not see it
  Condition exists = visible;
  Duration late{0};       ///< a measurement shows the problem this long after its start
  Duration lag{0};        ///< and until this long after its end
  Duration pause = 2min;  ///< a problem that returns within this time may count as one
};

// Messages leave out the seconds from ten minutes on, and the minutes from ten hours on.
Duration rounding_of(Duration said) {
  if (said >= 10h) return 30min;
  return said >= 10min ? 30s : 0s;
}

bool lasted(const Past& past, Said said, const Period& period, Duration time) {
  const auto episodes = [&](Condition condition) {
    return past.episodes([&](State cluster) { return condition(cluster, said); });
  };
  const auto existed = episodes(period.exists);
  const auto seen = period.visible == nullptr ? std::vector<Episode>() : episodes(period.visible);
  const auto slack = kNoticedWithin + rounding_of(time);
  for (std::size_t last = 0; last < existed.size(); ++last) {
    const auto end = existed[last].end;
    if (end + kSameTrouble < past.first_message) continue;
    for (auto first = last + 1; first-- > 0;) {
      const auto begin = existed[first].begin;
      const bool is_too_short = std::ranges::any_of(seen, [&](const Episode& one) {
        return one.begin >= begin && one.end <= end && one.end >= past.first_message &&
               one.end - one.begin > time + period.late + slack;
      });
      if (!is_too_short && time <= end - begin + period.lag + slack) return true;
      if (first > 0 && begin - existed[first - 1].end > period.pause) break;
    }
  }
  return false;
}

template <const Period&... Periods>
bool lasted(const Past& past, Said said) {
  return (lasted(past, said, Periods, said.time(0)) || ...);
}

bool many_fail(State cluster, Said said) {
  return cluster.accepts_writes() &&
         each(cluster, said, [](Member one) { return one.serves && one.percent_failing >= 10; });
}

bool is_nearly_full(State cluster, Said /*said*/) {
  return cluster.percent_full > 75;
}

// The first note about the quota comes at 65 %.
bool has_large_file(State cluster, Said /*said*/) {
  return std::ranges::any_of(cluster.members, [](Member one) { return one.percent_full >= 65; });
}

bool changes_leaders(State cluster, Said /*said*/) {
  return cluster.leader_changes > 0;
}

bool all_serve(State cluster, Said /*said*/) {
  return std::ranges::all_of(cluster.members, &MemberState::serves);
}

constexpr Condition kHasLoad = &all<kServes, &cluster_is<&ClusterState::has_load>>;
constexpr Condition kHasSlowDisk = &member_is<&MemberState::has_slow_disk>;

constexpr Period kDown{kIsDown};
constexpr Period kHung{kHangs};
constexpr Period kUnstarted{&member_is_not<&MemberState::has_started>};
constexpr Period kCutOff{.visible = &all<kIsCutOff, kHasQuorum>,
                         .exists = &member_is_not<&MemberState::serves>,
                         .late = 1min};  // until it has missed enough changes
constexpr Period kSilent{&no_member_answers};
constexpr Period kWithoutQuorum{kHasNoQuorum};
constexpr Period kWithoutSpare{.visible = &all<&lacks_member, kHasQuorum>,
                               .exists = &no<&can_lose_member>};
constexpr Period kSomeDown{.visible = &lacks_member, .exists = &no<&all_serve>};
constexpr Period kCut{
    .visible = &all<&has_cut, &no<&lacks_member>>, .exists = &has_cut, .late = 25s, .lag = 25s};
constexpr Period kUnstable{.exists = &changes_leaders};
// The next scrape shows its start, and the median of a minute its end.
constexpr Period kSlowDisk{.visible = &all<kIsSlow, kHasLoad>,
                           .exists = kHasSlowDisk,
                           .late = 10s,
                           .lag = 30s,
                           .pause = kSameTrouble};
constexpr Period kSlowLeader{.visible = &all<kIsSlow, kHasLoad, &leads>,
                             .exists = kHasSlowDisk,
                             .lag = 1min,
                             .pause = kSameTrouble};
// The share over five minutes exceeds 5 % within half of them.
constexpr Period kFailing{.visible = &many_fail,
                          .exists = &requests_fail,
                          .late = 150s,
                          .lag = 1min,
                          .pause = kSameTrouble};
constexpr Period kRefusing{.visible = kIsFull, .exists = &no<&accepts_writes>};
constexpr Period kShortOfSpace{.visible = &is_nearly_full, .exists = &has_large_file};
constexpr Period kFragmented{.visible = &all<&is_mostly_unused, kRuns>,
                             .exists = &is_mostly_unused};
// A trend covers an hour.
constexpr Period kGrowing{.exists = &has_large_file, .lag = 1h};
constexpr Period kUncompacted{.visible = &cluster_is_not<&ClusterState::is_compacted>, .lag = 5min};
constexpr Period kCorruptAlarm{kHasCorruptAlarm};
constexpr Period kWrongData{.visible = &all<kHasWrongData, &all_serve, &accepts_writes>,
                            .exists = kHasWrongData,
                            .late = 2 * kHashInterval};
// A member that is down does not show its new certificate.
template <bool ClusterState::* Fact>
constexpr Period kCertificate{.visible = &all<&cluster_is<Fact>, kRuns>,
                              .exists = &any<&cluster_is<Fact>, kIsDown>};
constexpr Period kExpired = kCertificate<&ClusterState::has_expired_certificate>;
constexpr Period kOldCertificate = kCertificate<&ClusterState::has_old_certificate>;

bool was_down(const Past& past, Said said) {
  return said.subjects().empty() ? lasted<kWithoutQuorum>(past, said) : lasted<kDown>(past, said);
}

// Two or more consecutive outages, the last of which is recent.
bool outages_total(const Past& past, Said said) {
  const auto outages = past.episodes([&](State cluster) { return kHasNoQuorum(cluster, said); });
  for (auto last = outages.size();
       last-- > 0 && outages[last].end + kSameTrouble >= past.first_message;) {
    Duration total{0};
    Duration slack = rounding_of(said.time(0));
    for (auto first = last + 1; first-- > 0;) {
      total += outages[first].end - outages[first].begin;
      slack += kNoticedWithin;
      if (first < last && std::chrono::abs(total - said.time(0)) <= slack) return true;
    }
  }
  return false;
}

// A compaction is overdue after two hours.
bool was_overdue(const Past& past, Said said) {
  return lasted(past, said, kUncompacted, said.time(0) + 2h);
}

// From a time when the member was down until its last start.
bool kept_restarting(const Past& past, Said said) {
  const auto down = past.episodes([&](State cluster) { return kIsDown(cluster, said); });
  const auto slack = kNoticedWithin + rounding_of(said.time(0));
  for (std::size_t first = 0; first < down.size(); ++first) {
    for (auto last = first + 1; last < down.size(); ++last) {
      if (down[last].begin - down[last - 1].end > kSameTrouble) break;
      if (said.time(0) + slack >= down[last].end - down[first].end &&
          said.time(0) <= down[last].end - down[first].begin + slack)
        return true;
    }
  }
  return false;
}

// A message names two problems before it counts the others.
bool has_so_many_more(State cluster, Said said) {
  auto problems =
      std::ranges::count(std::array{has_cut(cluster, said), has_large_file(cluster, said),
                                    changes_leaders(cluster, said), cluster.has_corrupt_alarm,
                                    cluster.has_old_certificate, cluster.percent_failing > 0},
                         true);
  for (const auto& one : cluster.members)
    problems +=
        std::ranges::count(std::array{!one.serves, one.has_slow_disk, one.has_wrong_data}, true);
  return static_cast<double>(problems) >= 2 + said.numbers.at(0);
}

bool has_problem(State cluster) {
  return std::ranges::any_of(all_problems(), [&](const Problem& problem) {
    if (!problem.of_member) return problem.holds(cluster, nullptr);
    return std::ranges::any_of(cluster.members,
                               [&](Member one) { return problem.holds(cluster, &one); });
  });
}

// Since when the cluster has had problems without a long pause; Past::now if it has none.
WallTime trouble_began(const Past& past) {
  const auto troubles = past.episodes(&has_problem, kSameTrouble);
  const bool continues = !troubles.empty() && troubles.back().end + kSameTrouble >= past.now;
  return continues ? troubles.back().begin : past.now;
}

bool is_this_old(const Past& past, Said said) {
  return past.now - trouble_began(past) + kNoticedWithin >= said.time(0);
}

bool has_acknowledged(const Past& past, Said said) {
  const auto began = trouble_began(past);
  return past.held(past.now, past.now, [&](State cluster) {
    return cluster.acknowledged_by == said.user && cluster.acknowledged_at >= began;
  });
}

bool is_unacknowledged(const Past& past, Said said) {
  return is_this_old(past, said) && past.held(past.now, past.now, [&](State cluster) {
    return cluster.acknowledged_at < past.now - said.time(0);
  });
}

// Of the simulated causes, cut links are found later than the outage that they cause, and slow
// disks can change while their problem continues.
bool has_other_cause(const Past& past, Said /*said*/) {
  constexpr auto kDiagnosedWithin = 3min;
  const auto is_split = [](State cluster) {
    return !cluster.has_quorum && std::ranges::any_of(cluster.members, [&](Member one) {
      return std::ranges::any_of(
          cluster.members, [&](Member other) { return cluster.is_cut(one.name, other.name); });
    });
  };
  if (past.held(past.now - 1min, past.now, is_split)) return true;
  const auto slow_members = [](State cluster) {
    std::vector<std::string> names;
    for (const auto& member : cluster.members) {
      if (member.is_slow) names.push_back(member.name);
    }
    return names;
  };
  return past.held(past.now - kDiagnosedWithin, past.now, [&](State present) {
    const auto slow = slow_members(present);
    return !slow.empty() &&
           past.held(past.previous_message - kDiagnosedWithin, past.now, [&](State earlier) {
             const auto slow_before = slow_members(earlier);
             return !slow_before.empty() && slow_before != slow;
           });
  });
}

constexpr auto kPeriodClaims = std::to_array<Claim>({
    {"It was down for {10 min}", &was_down},
    {"The alert lasted {10 min}", &is_this_old},
    {"The outages of this incident total {10 min}", &outages_total},
    {"This monitor could not reach it for {10 min}", &lasted<kDown, kHung>},
    {"It was unresponsive for {10 min}", &lasted<kHung>},
    {"Its database was busy for {10 min}", &lasted<kHung>},
    {"It was missing for {10 min}", &lasted<kUnstarted>},
    {"It was restarting or down for {2 min}", &kept_restarting},
    {"[It was without one|They failed|It was behind] for {10 min}", &lasted<kCutOff>},
    {"It could not reach any member for {10 min}", &lasted<kSilent>},
    {"It had none for {10 min}", &lasted<kWithoutQuorum>},
    {"It had no redundancy for {10 min}", &lasted<kWithoutSpare>},
    {"Some were down for {10 min}", &lasted<kSomeDown>},
    {"[The partition lasted|A partition was suspected for] {10 min}", &lasted<kCut>},
    {"The partition lasted at least {10 min}", &lasted<kCut>},
    {"It changed {4} times within {3 minutes}", &changed_leader_so_often},
    {"It was slow for {10 min}", &lasted<kSlowDisk>},
    {"They were late for {10 min}", &lasted<kSlowLeader>},
    {"The error rate was high for {10 min}", &lasted<kFailing>},
    {"The error rate was high for at least {10 min}", &lasted<kFailing>},
    {"It refused them for {10 min}", &lasted<kRefusing>},
    {"[It was low on space|It was nearly full] for {1 h}", &lasted<kShortOfSpace>},
    {"It grew too fast for {30 min}", &lasted<kGrowing>},
    {"It was fragmented for {1 min}", &lasted<kFragmented>},
    {"It changed too often for {10 min}", &lasted<kUnstable>},
    {"Compaction was overdue for {1 h}", &was_overdue},
    {"It lasted {10 min}", &lasted<kCorruptAlarm>},
    {"It had been expired for {10 min}", &lasted<kExpired>},
    {"The warning lasted {1 h 40 min}", &lasted<kOldCertificate>},
    {"This problem lasted {10 min}", &lasted<kDown, kCutOff, kSlowDisk, kFailing, kShortOfSpace,
                                             kFragmented, kWrongData, kExpired, kOldCertificate>},
    {"{1} more [problem is|problems are] not over", &has_so_many_more},
    // Reasons for a message.
    {"Reminder ({1 h})", &is_this_old},
    {"Acknowledged by {ann}", &has_acknowledged},
    {"{ann} is working on it", &has_acknowledged},
    {"The diagnosis has changed since the last notification", &has_other_cause},
    {"Not acknowledged within {10m}", &is_unacknowledged},
});

}  // namespace

// The time from the first to the last of them is rounded up to minutes, and is at most an hour.
bool changed_leader_so_often(const Past& past, Said said) {
  std::vector<WallTime> changes;
  for (const auto& moment : past.history) {
    if (moment.since <= past.now && moment.state.elections > std::ssize(changes))
      changes.push_back(moment.since);
  }
  for (std::size_t last = 0; last < changes.size(); ++last) {
    if (changes[last] + kSameTrouble < past.first_message) continue;
    for (std::size_t first = 0; first < last; ++first) {
      const auto took = std::min<Duration>(changes[last] - changes[first], 1h);
      if (static_cast<double>(last - first + 1) >= said.numbers.at(0) &&
          took <= said.time(1) + kNoticedWithin && took >= said.time(1) - 1min - kNoticedWithin)
        return true;
    }
  }
  return false;
}

bool missed_so_many_changes(const Past& past, Said said) {
  const auto missed = past.episodes([&](State cluster) { return !kServes(cluster, said); });
  if (missed.empty()) return false;
  const Duration time = missed.back().end - missed.back().begin;
  const double writing = past.mean(missed.back().end, time, &ClusterState::accepts_writes) *
                         std::chrono::duration<double>(time).count();
  const std::chrono::duration<double> error(said.numbers.at(0) / Database{}.revisions - writing);
  return std::chrono::abs(error) <= 2 * kNoticedWithin;
}

}  // namespace conditions

std::span<const Claim> claims_about_periods() {
  return conditions::kPeriodClaims;
}

}  // namespace etcdmon::week
