// Rules that compare a cluster with its own past. `insight` and the schedule of benchmarks find
// what they report.
#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

void benchmark_trend(const RuleInput& input, RuleMemory& /*memory*/,
                     std::vector<Reading>& readings) {
  if (input.benchmark != nullptr) readings.push_back({.value = input.benchmark->worse_percent});
}

void say_benchmark_trend(const Breach& breach, Finding& out) {
  out.summary =
      fmt::format("The scheduled benchmark of {} is {} worse than before: {}.", breach.cluster(),
                  human_percent(breach.value), breach.input.benchmark->what);
  out.detail = "Two runs in a row were worse than those before them.";
}

}  // namespace

std::vector<Rule> trend_rules() {
  return {
      {.name = "BenchmarkRegression",
       .help = "Scheduled benchmarks are worse than earlier ones.",
       .tuning = beyond({kOff, 20.0, kOff}, 0s),
       .measure = &benchmark_trend,
       .say = &say_benchmark_trend,
       .unit = Unit::kPercent,
       .values = {.missing_because = "too few scheduled benchmarks"},
       .scope = Scope::kCluster,
       .meaning = {.headline = "The cluster is slower than before.",
                   .past = {"The cluster was slower than before."}},
       .ended = {Condition::kNone,
                 "The benchmark of {cluster} is back to its previous level. It was worse for "
                 "{duration}."},
       .next = without_command("Compare what has changed since the last good run: disk, network, "
                               "etcd version, other load."),
       .gap = Gap::kHistory},
      {.name = kAnomaly,
       .help = "Latencies, rates or errors deviate strongly from their history.",
       .tuning = after(0s, 60s),
       .problem = ProblemKind::kUnusualValues,
       .meaning = {.headline = "Some values are unusual.", .past = {"Some values were unusual."}},
       .ended = {Condition::kNone,
                 "The values of {cluster} are back to normal, or have become the new baseline. "
                 "That took {duration}."},
       .next = with_command("See what else happened at that time.", {Verb::kExplain})},
      {.name = kErrorBudget,
       .help = "An error budget is being used up too fast by problems that no other alert reports.",
       .tuning = after(0s, 60s),
       .problem = ProblemKind::kErrorBudget,
       .meaning = {.headline = "Short outages are using up an error budget.",
                   .impact = "Some requests fail each time.",
                   .past = {"Short outages were using up an error budget.",
                            "Some requests failed during each outage."}},
       .ended = {Condition::kNone,
                 "The error budget for the {subject} of {cluster} is back on track. It was being "
                 "used up too fast for {duration}."},
       .next = with_command("Find out what happened each time: elections, restarts, slow disks.",
                            {Verb::kHistoryEvents, {model::flag("from", "6h")}})},
  };
}

}  // namespace etcdmon::alert
