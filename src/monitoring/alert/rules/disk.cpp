// Rules on slow disks of members.
#include <fmt/format.h>

#include "alert/rules/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Metric;
using model::Timed;

namespace {

void say_slow_sync(const Breach& breach, Finding& out) {
  const auto stated = stated_value(breach, Metric::kWalFsyncP99);
  out.summary = fmt::format("The disk of {} is slow: p99 fsync latency is {}.", full_name(breach),
                            seconds_above(stated, breach.limit));
  out.detail =
      "Time to sync the write-ahead log. A good disk stays below 10 ms; a slow one causes late "
      "heartbeats and elections.";
}

void say_slow_commit(const Breach& breach, Finding& out) {
  const auto stated = stated_value(breach, Metric::kBackendCommitP99);
  out.summary = fmt::format("The disk of {} is slow: p99 commit latency is {}.", full_name(breach),
                            seconds_above(stated, breach.limit));
  out.detail = "Time to commit changes to the database. A good disk stays below 25 ms.";
}

// What all rules on disks have in common.
Rule slow_disk(std::string_view name, std::string_view help, const Limits& limits) {
  return {.name = name,
          .help = help,
          .tuning = beyond(limits, 10min),
          .unit = Unit::kSeconds,
          .values = {.look_back = 5min},
          .problem = ProblemKind::kSlowDisk,
          .meaning = {.headline = "A disk is slow.",
                      .impact = "It is delaying writes.",
                      .past = {"A disk was slow.", "Writes may have been slow for {lasted}."}},
          .ended = {Condition::kMemberHasLoad,
                    "The disk of {subject} of {cluster} is fast again. It was slow for "
                    "{duration}."},
          .next = {&look_at_disk},
          .relations = {.caused_by_repairs = true}};
}

// Time to sync the write-ahead log.
Rule slow_sync(std::string_view name, std::string_view help, const Limits& limits) {
  auto rule = slow_disk(name, help, limits);
  rule.measure = &slowest_of<Metric::kWalFsyncP99, Timed::kWalFsync>;
  rule.say = &say_slow_sync;
  rule.values.missing_because = "too few syncs";
  rule.chart = Chart{Metric::kWalFsyncP99};
  return rule;
}

// Time to commit changes to the database.
Rule slow_commit(std::string_view name, std::string_view help, const Limits& limits) {
  auto rule = slow_disk(name, help, limits);
  rule.measure = &slowest_of<Metric::kBackendCommitP99, Timed::kBackendCommit>;
  rule.say = &say_slow_commit;
  rule.values.missing_because = "too few commits";
  rule.values.not_while_busy = true;
  rule.chart = Chart{Metric::kBackendCommitP99};
  rule.relations.muted_by = Muted::kWhileMemberIsBusy;
  return rule;
}

}  // namespace

std::vector<Rule> disk_rules() {
  auto high_sync =
      slow_sync("etcdHighFsyncDurations",
                "The p99 fsync latency of the write-ahead log is too high.", {kOff, 0.5, 1.0});
  auto high_commit =
      slow_commit("etcdHighCommitDurations", "The p99 commit latency of the database is too high.",
                  {kOff, 0.25, kOff});
  auto sync = slow_sync("FsyncSlow", "The write-ahead log is slower than on a good disk.",
                        {0.010, kOff, kOff});
  sync.relations.yields_to = {high_sync.name};
  auto commit = slow_commit("CommitSlow", "The database commits more slowly than on a good disk.",
                            {0.025, kOff, kOff});
  commit.relations.yields_to = {high_commit.name};
  return {high_sync, high_commit, sync, commit};
}

}  // namespace etcdmon::alert
