// Sentences about disks, requests, the database, wrong data and certificates.
#include <array>
#include <cmath>
#include <limits>

#include "week/claims.hpp"

namespace etcdmon::week {

namespace conditions {

bool requests_fail(State cluster, Said said) {
  return each(cluster, said, [](Member one) { return one.percent_failing > 0; });
}

bool is_mostly_unused(State cluster, Said said) {
  return each(cluster, said,
              [&](Member one) { return 2 * cluster.percent_in_use <= one.percent_full; });
}

namespace {

// The last page of a member that has just stopped counts for this long.
constexpr auto kPageCounts = 35s;

// Messages show two digits.
bool is_about(double said, double value) {
  return std::abs(said - value) <= 0.05 * value;
}

// "takes over {1.9 s} (limit {1 s})"
template <const double& Seconds>
bool takes(State cluster, Said said) {
  return kIsSlow(cluster, said) && is_about(said.numbers.at(0), Seconds) &&
         said.numbers.at(1) < Seconds;
}

bool is_this_late(State cluster, Said said) {
  return kIsSlow(cluster, said) && is_about(said.numbers.at(0), 60 * kLateHeartbeats);
}

bool is_fast(State cluster, Said said) {
  return each(cluster, said, [](Member one) { return one.runs && !one.is_slow; });
}

bool sends_in_time(State cluster, Said said) {
  return each(cluster, said,
              [&](Member one) { return !one.is_slow || one.name != cluster.leader; });
}

bool requests_succeed(State cluster, Said said) {
  return each(cluster, said, [](Member one) { return one.runs && one.percent_failing <= 1; });
}

// The share is that of the last minute or of the last five, as the last page of metrics showed it.
bool so_many_failed(const Past& past, Said said) {
  const auto failing = [&](State cluster) {
    const auto* const member = cluster.find(said.members.front());
    return member == nullptr ? 0.0 : member->percent_failing;
  };
  for (const Duration window : {1min, 5min}) {
    for (auto until = past.now; until >= past.now - kPageCounts - kNoticedWithin; until -= 1s) {
      if (std::abs(past.mean(until, window, failing) - said.numbers.at(0)) <= 2) return true;
    }
  }
  return false;
}

// The truth has whole percents of the quota, and messages round to a tenth of a gigabyte.
bool is_size(double bytes, double percent) {
  return std::abs(100 * bytes / kQuota - percent) <= 4;
}

// "{86} % full: {1.8 GB} of {2.1 GB}"
bool is_this_full(State cluster, Said said) {
  return std::abs(cluster.percent_full - said.numbers.at(0)) <= 2 &&
         is_size(said.numbers.at(1), cluster.percent_full) && is_size(said.numbers.at(2), 100);
}

bool has_space(State cluster, Said /*said*/) {
  return cluster.percent_full < 75;
}

bool has_this_much_space(State cluster, Said said) {
  return has_space(cluster, said) && is_size(said.numbers.at(1), 100) &&
         std::ranges::any_of(cluster.members, [&](Member one) {
           return is_size(said.numbers.at(0), one.percent_full);
         });
}

bool has_large_database(State cluster, Said /*said*/) {
  return cluster.percent_full >= 50;
}

// "Only {16} % ... is in use: {300 MB} of {1.8 GB}"
bool uses_this_much(State cluster, Said said) {
  return is_size(said.numbers.at(1), cluster.percent_in_use) &&
         each(cluster, said, [&](Member one) {
           return is_size(said.numbers.at(2), one.percent_full) &&
                  std::abs(100.0 * cluster.percent_in_use / one.percent_full -
                           said.numbers.at(0)) <= 3;
         });
}

// The next fault is unknown, so a forecast is judged by the growth so far. In seconds.
struct TimeToFull {
  double fastest = std::numeric_limits<double>::infinity();  ///< at the highest rate so far
  double slowest = std::numeric_limits<double>::infinity();  ///< at the lowest
};

TimeToFull time_to_full(const Past& past) {
  const auto seconds = [](Duration time) { return std::chrono::duration<double>(time).count(); };
  // For one percent.
  double shortest = std::numeric_limits<double>::infinity();
  double longest = 0;
  const auto* last = &past.history.front();
  for (const auto& moment : past.history) {
    const int growth = moment.state.percent_full - last->state.percent_full;
    if (moment.since > past.now || growth == 0) continue;
    const double took = seconds(moment.since - last->since);
    // A step of several percent is a jump after a time without growth.
    if (growth > 0) shortest = std::min(shortest, growth > 2 ? 0 : took / growth);
    longest = std::max(longest, took);
    last = &moment;
  }
  if (std::isinf(shortest)) return {};
  const double left = std::max(0, 100 - last->state.percent_full);
  return {left * shortest, (left + 1) * std::max(longest, seconds(past.now - last->since))};
}

bool may_be_full(const Past& past, double earliest, double latest) {
  const auto time = time_to_full(past);
  return std::isfinite(time.fastest) && earliest <= latest && earliest <= time.slowest &&
         latest >= time.fastest;
}

bool full_within(const Past& past, Said said) {
  return may_be_full(past, 0, said.numbers.at(0));
}

bool full_after(const Past& past, Said said) {
  return may_be_full(past, said.numbers.at(0), std::numeric_limits<double>::infinity());
}

bool full_between(const Past& past, Said said) {
  return may_be_full(past, said.numbers.front(), said.numbers.back());
}

// "in {1} to {4 hours}"
bool full_between_units(const Past& past, Said said) {
  const double unit = std::chrono::duration<double>(said.unit).count();
  return may_be_full(past, said.numbers.at(0) * unit, said.numbers.at(1));
}

bool stopped_growing(const Past& past, Said /*said*/) {
  const auto size = [](State cluster) { return cluster.percent_full; };
  return past.mean(past.now, 1s, size) <= past.mean(past.now - 1min, 1s, size) + 0.05;
}

bool uncompacted_so_long(const Past& past, Said said) {
  // The last compaction may have been five minutes before they stopped.
  return !past.held(past.now - said.time(0) + 5min, past.now, &ClusterState::is_compacted);
}

bool has_different_data(State cluster, Said /*said*/) {
  return std::ranges::any_of(cluster.members, &MemberState::has_wrong_data);
}

bool others_have_good_data(State cluster, Said said) {
  return each(cluster, said, [](Member one) { return one.runs && !one.has_wrong_data; });
}

bool is_member(State cluster, Said said) {
  return each(cluster, said, &MemberState::has_started);
}

// The last unit of the time is rounded down.
bool expires_in(const Past& past, Said said) {
  return past.held(past.now - kNoticedWithin, past.now, [&](State cluster) {
    const auto left = cluster.certificate_expires_at - past.now;
    return left >= said.time(0) - 5min && left <= said.time(0) + said.unit;
  });
}

bool expires_within(const Past& past, Said said) {
  return past.held(past.now - kNoticedWithin, past.now, [&](State cluster) {
    return cluster.certificate_expires_at - past.now <= said.time(0);
  });
}

constexpr Condition kIsNotFull = &no<kIsFull>;
constexpr Condition kIsNotCompacted = &cluster_is_not<&ClusterState::is_compacted>;
constexpr Condition kIsSlowLeader = &all<&leads, kIsSlow>;
constexpr Condition kHasExpired = &cluster_is<&ClusterState::has_expired_certificate>;
constexpr Condition kIsOld = &cluster_is<&ClusterState::has_old_certificate>;
constexpr Condition kExpiresSoon = &all<&is_member, kIsOld, &no<kHasExpired>>;

constexpr auto kProblem = News::kOwnProblem;

constexpr auto kDataClaims = std::to_array<Claim>({
    // Disks and requests.
    Claim{"{s1} of {shop} is slow: median read latency is {0.18 s} (limit {0.1 s})",
          &takes<kSlowMedianRead>, kSlow, 1min}
        .after(kIsSlow),
    Claim{"{s1} of {shop} is slow: p99 request latency is {1 s} (limit {0.15 s})",
          &takes<kSlowRequest>, kSlow, 1min}
        .after(kIsSlow),
    Claim{"{s1} of {shop} is slow: p99 request latency is {1 s} (limit {0.15 s}) over the last 10 "
          "min",
          &takes<kSlowRequest>, kSlow, 10min}
        .after(kIsSlow),
    Claim{"The disk of {s1} of {shop} is slow: p99 fsync latency is {1.9 s} (limit {1 s})",
          &takes<kSlowFsync>, kSlow, 1min}
        .after(kIsSlow)
        .reporting(kProblem),
    Claim{"The disk of {s1} of {shop} is slow: p99 commit latency is {0.94 s} (limit {0.25 s})",
          &takes<kSlowCommit>, kSlow, 1min}
        .after(kIsSlow)
        .reporting(kProblem),
    Claim{"The leader {s1} of {shop} is sending heartbeats late ({12} per minute), so the members "
          "may elect a new leader",
          &all<&leads, &is_this_late>, kSlow, 1min}
        .after(kIsSlowLeader),
    {"{s1} of {shop} sent heartbeats late while it was the leader ({12} per minute)", &is_this_late,
     kSlow, 5min},
    Claim{"{20} % of the requests to {s1} of {shop} are failing", &requests_fail, kSomeFail, 1min}
        .recalling(&so_many_failed),
    // The database.
    Claim{"The database of {shop} is full, so etcd refuses all writes", kIsFull, kWritesFail}
        .reporting(kProblem),
    Claim{"The database of {shop} is {86} % full: {1.8 GB} of {2.1 GB}", &is_this_full, kAtRisk,
          kPageCounts}
        .after(&has_large_database)
        .reporting(kProblem),
    Claim{"The database of {shop} has reached {86} % of its limit: {1.8 GB} of {2.1 GB}",
          &is_this_full, kAtRisk}
        .after(&has_large_database)
        .reporting(kProblem),
    Claim{"It will probably be full within {4 hours}", kIsNotFull}.recalling(&full_within),
    Claim{"It will probably be full in {1 hour} at the earliest", kIsNotFull}.recalling(
        &full_after),
    Claim{"It will probably be full in {1 hour}", kIsNotFull}.recalling(&full_between),
    Claim{"It will probably be full in {30 minutes} to {4 hours}", kIsNotFull}.recalling(
        &full_between),
    Claim{"It will probably be full in {1} to {4 hours}", kIsNotFull}.recalling(
        &full_between_units),
    Claim{"The database of {shop} will be full within {4 hours} at the current growth rate",
          kIsNotFull, kAtRisk}
        .recalling(&full_within)
        .reporting(kProblem),
    Claim{"The cluster {shop} has not been compacted for over {2 hours}, so its database keeps "
          "growing",
          kIsNotCompacted, kAtRisk}
        .recalling(&uncompacted_so_long)
        .reporting(kProblem),
    Claim{"Only {14} % of the database file of {s1} of {shop} is in use: {300 MB} of {2.1 GB}",
          &uses_this_much, kAtRisk}
        .after(&is_mostly_unused)
        .reporting(kProblem),
    // Wrong data.
    Claim{"The data of {s3} of {shop} differs from the other members, so its clients may read "
          "wrong values",
          kHasWrongData, kAtRisk}
        .reporting(News::kWrongData),
    Claim{"The data of {s3} of {shop} differs from another member, and it is unknown which of them "
          "is right",
          &all<&is_member, &has_different_data>, kAtRisk}
        .reporting(News::kWrongData),
    Claim{"The members of {shop} have different data, so etcd refuses all writes",
          &all<&has_different_data, kHasCorruptAlarm>, kWritesFail}
        .reporting(News::kWrongData),
    Claim{"The cluster {shop} refuses all writes until its CORRUPT alarm is disarmed",
          kHasCorruptAlarm, kWritesFail}
        .reporting(News::kWrongData),
    // Certificates.
    Claim{"The TLS certificate of {s1} of {shop} expires within {an hour}", kExpiresSoon, kAtRisk}
        .after(kIsOld)
        .recalling(&expires_within)
        .reporting(kProblem),
    Claim{"The TLS certificate of {s1} of {shop} expires in {1 h}", kExpiresSoon, kAtRisk}
        .after(kIsOld)
        .recalling(&expires_in)
        .reporting(kProblem),
    Claim{"The TLS certificate of {s1} of {shop} has expired, so connections fail",
          &all<&is_member, kHasExpired>, kSomeFail}
        .reporting(kProblem),
    // Next steps.
    {"Check the disk of {s1}: stop or move other programs that use it", kIsSlow, kFine, 1min},
    {"Possible cause: The disks of {s1 and s2} are slow", kIsSlow, kFine, 3min},
    {"The disk of {s1} is slow", kIsSlow, kFine, 3min},
    {"It is the leader, so it delays all writes", kIsSlowLeader, kFine, 1min},
    {"Check which requests are failing on {s1}, and why", &requests_fail, kFine, 1min},
    {"Discard the old revisions, and defragment one member at a time", &has_large_database},
    {"Discard the old revisions, defragment one member at a time, and disarm the alarm",
     &all<kIsFull, &no<kHasCorruptAlarm>>},
    {"Defragment one member at a time", &has_large_database},
    {"Defragment one member at a time, and disarm the alarm", &all<kIsFull, &no<kHasCorruptAlarm>>},
    {"Defragment {s3} during off-peak hours", &all<&is_mostly_unused, &no<&leads>>},
    {"Defragment {s1} during off-peak hours, after the other members because it is the leader",
     &all<&is_mostly_unused, &leads>},
    {"It cannot serve clients during that time, and its disk needs free space for a copy of the "
     "data",
     &is_mostly_unused},
    {"Then find out which client is writing so much", &has_large_database},
    {"If it soon fills up again, delete keys or raise `--quota-backend-bytes`", kIsFull},
    {"Defragment only when all members are healthy", &any<&lacks_member, kHasNoQuorum>},
    {"Set `--auto-compaction-mode=periodic --auto-compaction-retention=1h` on every member (as "
     "variables or file keys if etcd uses those)",
     kIsNotCompacted},
    {"This command deletes the old revisions once", kIsNotCompacted},
    {"Compare the hashes of the remaining members", kHasCorruptAlarm},
    {"Do not disarm the alarm yet", &all<kHasCorruptAlarm, &has_different_data>},
    {"Do not disarm: CORRUPT is active too, and disarming clears both alarms",
     &all<kHasCorruptAlarm, kIsFull>},
    {"[Find|First find] the member whose hash differs from the others", &has_different_data},
    {"Find the member whose hash differs from the others, and replace it as the runbook says",
     &has_different_data},
    {"Do not replace a member or delete any data until a majority has the same hash",
     &has_different_data},
    {"Keep clients away from {s3}, and do not restart it", kHasWrongData},
    {"Save snapshots of it and of {s1}, then replace it as the runbook says",
     &all<&has_different_data, &others_have_good_data>},
    {"Renew the certificate of {s1}", &all<&is_member, kIsOld>},
    {"etcd reads the new file without a restart", kIsOld},
    // Ends.
    {"The data of {s3} of {shop} matches the majority", &all<&is_member, &no<kHasWrongData>>},
    {"{s1} of {shop} is fast again", &is_fast},
    {"The disk of {s1} of {shop} is fast again", &is_fast},
    {"{s1} of {shop} is no longer sending heartbeats late", &sends_in_time},
    {"Requests to {s1} of {shop} are succeeding again", &requests_succeed},
    {"The database of {shop} has space again", &has_space},
    {"The database of {shop} has space again: {300 MB} of {2.1 GB}", &has_this_much_space},
    {"The database of {shop} is no longer growing fast", &stopped_growing},
    {"The database file of {s1} of {shop} is no longer fragmented",
     &all<&is_member, &no<&is_mostly_unused>>},
    {"The cluster {shop} was compacted", &no<kIsNotCompacted>},
    {"The CORRUPT alarm on {shop} has been cleared", &no<kHasCorruptAlarm>},
    {"The TLS certificate of {s1} of {shop} was replaced", &all<&is_member, &no<kHasExpired>>},
});

}  // namespace
}  // namespace conditions

std::span<const Claim> claims_about_data() {
  return conditions::kDataClaims;
}

}  // namespace etcdmon::week
