// Rules on slow disks of members, and on slow requests.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "alert/rules/built_in/distance.hpp"
#include "alert/rules/measurements.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Metric;
using model::Timed;
using Seconds = std::chrono::duration<double>;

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
                      .impact = "The disk of {members} may be delaying writes.",
                      .past = {"A disk was slow.", "Writes may have been slow for {lasted}."}},
          .ended = {Condition::kMemberHasLoad,
                    "The disk of {subject} of {cluster} is fast again. It was slow for "
                    "{duration}."},
          .next = {Procedure::kLookAtDisk},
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

constexpr Ended kFastAgain{Condition::kMemberHasLoad,
                           "{subject} of {cluster} is fast again. It was slow for {duration}."};

// Applications do not share the monitor's path to a member.
double without_distance(const RuleInput& input, std::size_t member, double seconds) {
  return std::max(0.0, seconds - Seconds(input.assessment.members[member].distance).count());
}

// Seconds of the slower one of the last read and the last pulse.
std::optional<double> last_probe(const RuleInput& input, std::size_t member) {
  const auto& facts = input.seen.members[member];
  if (!facts.linearizable_read) return std::nullopt;
  auto slower = facts.linearizable_read->rtt();
  if (facts.pulse) slower = std::max(slower, facts.pulse->rtt());
  return without_distance(input, member, Seconds(slower).count());
}

// Duration of the slowest requests: from the server's histograms if this version has them, else
// from the monitor's probes (their 95th percentile while there are few).
void slowest_requests(const RuleInput& input, RuleMemory& /*memory*/,
                      std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    const auto& view = input.members[i];
    const auto server =
        std::max(view.values.get(Metric::kServerReadP99), view.values.get(Metric::kServerWriteP99));
    if (server) {
      const auto recent =
          std::max(last_minute(view, Timed::kServerRead), last_minute(view, Timed::kServerWrite));
      readings.push_back({.member = i,
                          .value = *server,
                          .recent = recent,
                          .latest = std::max(last_interval(view, Metric::kServerReadP99),
                                             last_interval(view, Metric::kServerWriteP99))});
      continue;
    }
    // The slowest probes over such a link are those that waited for a retransmission.
    if (view.has_lossy_link) continue;
    auto read = view.values.get(Metric::kProbeReadP99);
    if (!read) read = view.values.get(Metric::kProbeReadP95);
    if (const auto slowest = std::max(read, view.values.get(Metric::kProbeStatusP99))) {
      auto recent =
          std::max(last_minute(view, Timed::kProbeRead), last_minute(view, Timed::kProbeStatus));
      if (recent) recent = without_distance(input, i, *recent);
      // A busy monitor or its network slows them, too.
      readings.push_back({.member = i,
                          .value = without_distance(input, i, *slowest),
                          .recent = recent,
                          .latest = last_probe(input, i),
                          .at_most = model::Severity::kWarning});
    }
  }
}

// `measured`: "median read latency is 0.4 s (limit 0.1 s)"
std::string summary_of_slowness(const Breach& breach, const std::string& measured) {
  const auto& input = breach.input;
  if (!Measurements({input.seen, input.assessment, input.members}).waits_for_leader(breach.member))
    return fmt::format("{} is slow: {}.", full_name(breach), measured);
  return fmt::format("Requests to {} are slow on all followers: on {}, {}.", breach.cluster(),
                     subject_of(input.seen.members[breach.member]), measured);
}

void say_slow_requests(const Breach& breach, Finding& out) {
  const auto& member = breach.view();
  const auto family =
      member.read_latency_source.empty() ? member.write_latency_source : member.read_latency_source;
  const auto now = [&](Metric metric) { return value_in(model::Period::kNow, member, metric); };
  auto probed = std::max(
      {now(Metric::kProbeReadP99), now(Metric::kProbeReadP95), now(Metric::kProbeStatusP99)});
  if (probed) probed = without_distance(breach.input, breach.member, *probed);
  const bool is_probed =
      !member.values.get(Metric::kServerReadP99) && !member.values.get(Metric::kServerWriteP99);
  const auto stated = is_probed ? stated_value(breach, probed, " over the last 10 min")
                                : stated_value(breach, std::max(now(Metric::kServerReadP99),
                                                                now(Metric::kServerWriteP99)));
  out.summary =
      summary_of_slowness(breach, "p99 request latency is " + seconds_above(stated, breach.limit));
  out.detail = family.empty() ? "Measured by this monitor's own reads. etcd measures the requests "
                                "of all clients if it runs with --metrics=extensive."
                              : fmt::format("Measured by etcd: {}.", family);
}

// The median of the linearizable-read probe over one minute.
void median_read(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    const auto median = input.members[i].read_probe_median_1m_ms;
    if (!median) continue;
    readings.push_back({.member = i, .value = without_distance(input, i, *median / 1e3)});
    if (const auto& read = input.seen.members[i].linearizable_read; read && read->ok())
      readings.back().latest = without_distance(input, i, Seconds(read->rtt()).count());
  }
}

void say_slow_reads(const Breach& breach, Finding& out) {
  const auto& input = breach.input;
  out.summary = summary_of_slowness(
      breach, "median read latency is " + seconds_above({breach.value}, breach.limit));
  out.detail = "Measured by this monitor's own linearizable reads, over one minute.";
  if (const auto distance = input.assessment.members[breach.member].distance; distance >= 10ms)
    out.detail +=
        fmt::format(" Its own round trip of {} is not included.", human_duration(distance));
  const auto suitable = limit_for_distance(input.assessment, Seconds(breach.limit));
  if (suitable && Seconds(breach.value) < *suitable) {
    out.detail += fmt::format(
        " If the members are far apart by design, set monitoring.thresholds.max_latency to {}ms.",
        suitable->count());
  }
  // Their own alerts may fire later, and are no news then.
  std::vector<std::string> others;
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    const Seconds median(
        without_distance(input, i, input.members[i].read_probe_median_1m_ms.value_or(0) / 1e3));
    if (i == breach.member || median.count() <= breach.limit ||
        input.assessment.members[i].state == model::State::kDown)
      continue;
    others.push_back(
        fmt::format("{} ({})", subject_of(input.seen.members[i]), human_duration(median)));
  }
  if (!others.empty()) out.detail += fmt::format(" Also slow: {}.", model::join_names(others));
}

// etcd smooths its round trips, so a probe that waited during an outage keeps them high for two
// minutes after it, and the percentile for five more. Without readings, a pending alert begins its
// wait again, which is longer than that.
void slowest_round_trips(const RuleInput& input, RuleMemory& memory,
                         std::vector<Reading>& readings) {
  const auto& assessment = input.assessment;
  const auto has_just_failed = [&assessment](const model::MemberAssessment& member) {
    return member.state == model::State::kDown && assessment.at.steady - member.since < 1min;
  };
  if (model::is_cut(assessment.partition) ||
      std::ranges::any_of(assessment.members, has_just_failed))
    return;
  slowest_of<Metric::kPeerRttP99, Timed::kPeerRtt>(input, memory, readings);
}

void say_slow_peers(const Breach& breach, Finding& out) {
  const auto stated = stated_value(breach, Metric::kPeerRttP99);
  out.summary = fmt::format("{} has high latency to a peer: p99 round-trip time is {}.",
                            full_name(breach), seconds_above(stated, breach.limit));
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

std::vector<Rule> request_rules() {
  return {
      {.name = "etcdMemberCommunicationSlow",
       .help = "The p99 round-trip time to a peer is too high.",
       .tuning = beyond({kOff, 0.15, kOff}, 10min),
       .measure = &slowest_round_trips,
       .say = &say_slow_peers,
       .unit = Unit::kSeconds,
       .values = {.look_back = 5min, .missing_because = "no peers, or no traffic to them yet"},
       .problem = ProblemKind::kEarlySign,
       .meaning = {.headline = "Latency between members is high.",
                   .impact = "Writes may be slow.",
                   .past = {"Latency between members was high.",
                            "Writes may have been slow for {lasted}."}},
       .ended = {Condition::kMemberHasLoad,
                 "{subject} of {cluster} has normal latency to its peers again. It was high for "
                 "{duration}."},
       .next = {Procedure::kFindWhySlow},
       .chart = Chart{Metric::kPeerRttP99}},
      {.name = "etcdGRPCRequestsSlow",
       .help = "The p99 request latency is too high.",
       .tuning = beyond({kOff, kOff, 0.15}, 10min),
       .measure = &slowest_requests,
       .say = &say_slow_requests,
       .unit = Unit::kSeconds,
       .values = {.look_back = 10min,
                  .missing_because = "too few requests",
                  .not_while_busy = true},
       .problem = ProblemKind::kSlowRequests,
       .meaning = {.kind = HeadlineKind::kRequestsSlow},
       .ended = kFastAgain,
       .next = {Procedure::kFindWhySlow},
       .chart = Chart{Metric::kServerReadP99},
       .relations = {.muted_by = Muted::kWhileMemberIsBusy, .caused_by_repairs = true}},
      {.name = "HighLatency",
       .help = "Linearizable reads take longer than `monitoring.thresholds.max_latency`.",
       .tuning = beyond({kOff, 0.1, kOff}, 60s),
       .measure = &median_read,
       .say = &say_slow_reads,
       .unit = Unit::kSeconds,
       .values = {.missing_because = "too few reads yet",
                  .not_while_busy = true,
                  .flag =
                      [](const Thresholds& thresholds) {
                        return Seconds(thresholds.max_latency).count();
                      }},
       .problem = ProblemKind::kSlowRequests,
       .meaning = {.kind = HeadlineKind::kReadsSlow},
       .ended = kFastAgain,
       .next = {Procedure::kFindWhySlow},
       .chart = Chart{Metric::kProbeReadP50},
       .relations = {.muted_by = Muted::kWithoutQuorum | Muted::kWhileMemberIsBusy |
                                 Muted::kWhileMonitorIsInTrouble,
                     .caused_by_repairs = true,
                     .delays_key_counts = true}},
  };
}

}  // namespace etcdmon::alert
