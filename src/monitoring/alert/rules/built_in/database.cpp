// Rules on the size of the database.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Metric;
using std::chrono::duration;

namespace {

std::string size_of(const Breach& breach, Metric metric) {
  const auto value = breach.view().values.get(metric);
  return value ? human_bytes(static_cast<std::uint64_t>(std::max(0.0, *value))) : "unknown";
}

bool refuses_writes(const RuleInput& input) {
  return input.assessment.has_verdict(model::Check::kAlarmNospace);
}

// etcd refuses a write that would exceed the quota, so the file may be a little smaller.
bool is_full(const Breach& breach) {
  constexpr double kNearlyFull = 99.5;
  return breach.value >= kNearlyFull || refuses_writes(breach.input);
}

void say_quota(const Breach& breach, Finding& out) {
  const auto& input = breach.input;
  out.summary = fmt::format("The database of {} is {} full: {} of {}.", breach.cluster(),
                            human_percent(breach.value), size_of(breach, Metric::kDbSize),
                            size_of(breach, Metric::kDbQuota));
  out.detail = fmt::format("Measured on {}; {} are in use.", short_name(breach),
                           size_of(breach, Metric::kDbSizeInUse));
  if (is_full(breach)) return;
  out.detail += " When it is full, etcd refuses writes.";
  if (input.forecasts == nullptr || !input.forecasts->db_full) return;
  const auto& forecast = *input.forecasts->db_full;
  if (!forecast.earliest) return;
  out.summary += fmt::format(" It will probably be {}.",
                             model::describe(forecast, input.seen.at.wall, "full"));
  out.detail += fmt::format(" This estimate is based on the growth in the last {}.",
                            human_duration(forecast.based_on));
}

struct SizeLimit {
  double bytes = 0;
  bool is_quota = false;
};

// The smaller of --max-db-size-mb and the quota.
SizeLimit size_limit(const RuleInput& input, std::size_t member) {
  SizeLimit limit{static_cast<double>(input.thresholds.max_db_size.value), false};
  const auto quota = input.members[member].values.get(Metric::kDbQuota);
  if (quota && *quota > 0 && *quota < limit.bytes) limit = {*quota, true};
  return limit;
}

void percent_of_limit(const RuleInput& input, RuleMemory& /*memory*/,
                      std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    // The last Status of a member that no longer answers may be from before a defragmentation.
    if (const auto size = input.members[i].values.get(Metric::kDbSize))
      readings.push_back({.member = i, .value = 100 * *size / size_limit(input, i).bytes});
  }
}

void say_near_limit(const Breach& breach, Finding& out) {
  const auto limit = size_limit(breach.input, breach.member);
  const auto bytes_of = [&](Metric metric) {
    const auto value = breach.view().values.get(metric);
    return value ? std::optional(static_cast<std::uint64_t>(*value)) : std::nullopt;
  };
  const auto size = bytes_of(Metric::kDbSize).value_or(0);
  out.summary = fmt::format("The database of {} has reached {} of its limit: {} of {}.",
                            breach.cluster(), human_percent(breach.value), human_bytes(size),
                            human_bytes(static_cast<std::uint64_t>(limit.bytes)));
  out.detail = fmt::format("Measured on {}. The limit is {}.", short_name(breach),
                           limit.is_quota ? "etcd's quota" : "--max-db-size-mb");
  const auto used = bytes_of(Metric::kDbSizeInUse);
  if (!used) return;
  out.detail += fmt::format(" {} are in use; a defragmentation would free {}.", human_bytes(*used),
                            human_bytes(size - std::min(*used, size)));
}

// A database that refuses writes does not grow.
void percent_in_4h(const RuleInput& input, RuleMemory& memory, std::vector<Reading>& readings) {
  percent_of<Metric::kDbSizeIn4h, Metric::kDbQuota>(input, memory, readings);
  if (!refuses_writes(input)) return;
  for (auto& reading : readings) reading.value = std::min(reading.value, 100.0);
}

void say_growth(const Breach& breach, Finding& out) {
  out.summary =
      fmt::format("The database of {} will be full within 4 hours at the current growth rate.",
                  breach.cluster());
  out.detail = fmt::format("On {} it is {} of {} now, and would be {} by then.", short_name(breach),
                           size_of(breach, Metric::kDbSize), size_of(breach, Metric::kDbQuota),
                           size_of(breach, Metric::kDbSizeIn4h));
}

constexpr std::chrono::hours kCompactionPatience{2};

// The newest revision, and the one up to which history was compacted, by metrics pages only.
struct Revisions {
  std::optional<double> head;
  std::optional<double> compacted;  // 0: never
};

Revisions revisions_of(const RuleInput& input) {
  Revisions found;
  for (const auto& member : input.members) {
    found.head = std::max(found.head, member.values.get(Metric::kRevision));
    found.compacted = std::max(found.compacted, member.values.get(Metric::kCompactRevision));
  }
  return found;
}

// Whether a member has run for so long that a periodic compaction would have happened.
bool any_defragments_for_long(const RuleInput& input) {
  const auto started_before =
      duration<double>((input.seen.at.wall - kCompactionPatience).time_since_epoch()).count();
  return std::ranges::any_of(input.seen.members, [&](const model::MemberFacts& facts) {
    return facts.metrics && facts.metrics->process_start_time &&
           *facts.metrics->process_start_time < started_before;
  });
}

// Revisions since the last compaction; 0 while that is less than two hours ago.
void kept_revisions(const RuleInput& input, RuleMemory& memory, std::vector<Reading>& readings) {
  const auto [head, compacted] = revisions_of(input);
  if (!head || !compacted) return;
  auto& known = memory.compaction;
  const auto now = input.seen.at.steady;
  // A revision that decreases means another store, restored from a backup.
  const auto kept = std::exchange(memory.kept_before_restart, std::nullopt);
  // With fewer revisions than before the restart, there was a compaction meanwhile.
  if (!known && kept && *head - *compacted >= *kept)
    known = RuleMemory::Compaction{*compacted, *head - *kept, now - kCompactionPatience};
  if (!known || known->revision != *compacted || *head < known->head)
    known = RuleMemory::Compaction{*compacted, *head, now};
  bool long_ago = now - known->since >= kCompactionPatience;
  double kept_now = *head - known->head;
  // Without any compaction, the history is as old as the cluster.
  if (*compacted == 0) {
    long_ago = long_ago || any_defragments_for_long(input);
    kept_now = *head;
  }
  readings.push_back({.value = long_ago ? kept_now : 0});
}

void say_compaction_stalled(const Breach& breach, Finding& out) {
  const bool never = revisions_of(breach.input).compacted == 0;
  out.summary =
      fmt::format("The cluster {} has {}, so its database keeps growing.", breach.cluster(),
                  never ? "never been compacted" : "not been compacted for over 2 hours");
  out.detail =
      fmt::format("It has accumulated {} since then.", counted(breach.value, "old revision"));
}

// The part in use as a percentage of the file, for databases with more than 100 MiB in use.
void used_share(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  constexpr double kWorthIt = 100.0 * (1U << 20U);
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    const auto used = input.members[i].values.get(Metric::kDbSizeInUse);
    const auto size = input.members[i].values.get(Metric::kDbSize);
    if (!used || !size || *size <= 0) continue;
    readings.push_back({.member = i, .value = *used > kWorthIt ? 100 * *used / *size : 100});
  }
}

void say_fragmentation(const Breach& breach, Finding& out) {
  out.summary = fmt::format(
      "Only {} of the database file of {} is in use: {} of {}.", human_percent(breach.value),
      full_name(breach), size_of(breach, Metric::kDbSizeInUse), size_of(breach, Metric::kDbSize));
  out.detail = "A defragmentation returns the rest to the file system.";
}

// What the rules on a database that becomes full have in common.
Rule nearly_full(std::string_view name, std::string_view help, const Tuning& tuning) {
  return {.name = name,
          .help = help,
          .tuning = tuning,
          .measure = &percent_of<Metric::kDbSize, Metric::kDbQuota>,
          .say = &say_quota,
          .unit = Unit::kPercent,
          .problem = ProblemKind::kLittleSpace,
          .meaning = {.headline = "The database is nearly full.",
                      .impact = "Applications work. When it is full, all writes fail.",
                      .past = {"The database was nearly full."}},
          .ended = {Condition::kMemberHasLoad,
                    "The database of {cluster} has space again{size}. It was low on space for "
                    "{duration}."},
          .next = {Procedure::kFreeSpace},
          .chart = share_of(Metric::kDbSize, Metric::kDbQuota),
          .relations = {.yields_to = {"AlarmNospace"}}};
}

std::vector<Rule> quota_rules() {
  const auto steps = nearly_full("QuotaSteps", "A database is approaching its quota.",
                                 beyond({65.0, 75.0, 85.0}, 60s));
  auto last_step =
      nearly_full("etcdDatabaseQuotaLowSpace", "A database is about to reach its quota.",
                  beyond({kOff, kOff, 95.0}, 10min));
  last_step.ended.text =
      "The database of {cluster} has space again{size}. It was nearly full for {duration}.";
  auto size = nearly_full(
      "DatabaseSize",
      "A database is near the smaller of `monitoring.thresholds.max_db_size` and its quota.",
      beyond({kOff, 80.0, 95.0}, 60s));
  size.measure = &percent_of_limit;
  size.say = &say_near_limit;
  size.chart = only(Metric::kDbSize);
  last_step.relations.yields_to.push_back(steps.name);
  size.relations.yields_to.insert(size.relations.yields_to.end(), {steps.name, last_step.name});
  return {steps, last_step, size};
}

}  // namespace

std::vector<Rule> database_rules() {
  auto rules = quota_rules();
  const std::vector<Rule> others{
      {.name = "etcdExcessiveDatabaseGrowth",
       .help = "A database will reach its quota within four hours.",
       .tuning = beyond({kOff, 100.0, kOff}, 10min),
       .measure = &percent_in_4h,
       .say = &say_growth,
       .unit = Unit::kPercent,
       // It takes an hour until there is a trend.
       .values = {.look_back = 65min, .missing_because = "no trend yet"},
       .problem = ProblemKind::kGrowth,
       .scope = Scope::kCluster,
       .meaning = {.headline = "The database is growing very fast.",
                   .impact = "Applications work. When it is full, all writes fail.",
                   .past = {"The database grew very fast."}},
       .ended = {Condition::kMemberHasLoad,
                 "The database of {cluster} is no longer growing fast. It grew too fast for "
                 "{duration}."},
       .next = {Procedure::kFreeSpace},
       .chart = share_of(Metric::kDbSizeIn4h, Metric::kDbQuota),
       .relations = {.yields_to = {"AlarmNospace"}}},
      {.name = "CompactionStalled",
       .help = "Many new revisions, and no compaction for two hours.",
       .tuning = beyond({kOff, 100'000.0, kOff}, 60s),
       .measure = &kept_revisions,
       .say = &say_compaction_stalled,
       .values = {.restore = [](double value,
                                RuleMemory& memory) { memory.kept_before_restart = value; }},
       .problem = ProblemKind::kUnreclaimedSpace,
       .scope = Scope::kCluster,
       .meaning = {.headline = "The cluster is not being compacted.",
                   .past = {"The cluster was not being compacted."}},
       .ended = {Condition::kAnyMemberAnswers,
                 "The cluster {cluster} was compacted. Compaction was overdue for {duration}."},
       .next = {Procedure::kCompactOnce},
       .chart = only(Metric::kCompactRevision),
       .gap = Gap::kHistory},
      {.name = "etcdDatabaseHighFragmentationRatio",
       .help = "Less than half of a database file is in use. Small databases count as 100 %.",
       .tuning = beyond({kOff, 50.0, kOff}, 10min),
       .measure = &used_share,
       .say = &say_fragmentation,
       .unit = Unit::kPercent,
       .beyond = Rule::Beyond::kBelow,
       .problem = ProblemKind::kUnreclaimedSpace,
       .meaning = {.headline = "The database file is mostly unused.",
                   .past = {"The database file was mostly unused."}},
       .ended = {Condition::kMemberWorks,
                 "The database file of {subject} of {cluster} is no longer fragmented. It was "
                 "fragmented for "
                 "{duration}."},
       .next = {Procedure::kDefragmentMember},
       .chart = share_of(Metric::kDbSizeInUse, Metric::kDbSize)},
  };
  rules.insert(rules.end(), others.begin(), others.end());
  return rules;
}

}  // namespace etcdmon::alert
