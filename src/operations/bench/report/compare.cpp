#include "bench/report/compare.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

namespace etcdmon::bench::report {

namespace {

// False for options that do not change the load.
bool affects_load(const std::string& name) {
  constexpr std::array kUnrelated{"ops",          "duration",
                                  "warm-up",      "seed",
                                  "force",        "test-cluster",
                                  "busy-above",   "abort-p99",
                                  "clean-up",     "prefix",
                                  "clear-prefix", "compact",
                                  "settle",       "abort-on-leader-change"};
  return std::ranges::find(kUnrelated, name) == kUnrelated.end();
}

std::vector<std::string> differences(const ComparedRun& one, const ComparedRun& other) {
  std::vector<std::string> found;
  for (const auto& [name, was] : one.settings) {
    if (!affects_load(name)) continue;
    const auto same =
        std::ranges::find(other.settings, name, [](const auto& s) { return s.first; });
    const std::string is = same == other.settings.end() ? "" : same->second;
    if (was != is) found.push_back(fmt::format("--{} was {}, now {}", name, was, is));
  }
  return found;
}

Change classify(const ConfidenceInterval& interval, double margin, bool more_is_better) {
  const bool more = interval.low > 1 && interval.ratio >= 1 + margin;
  const bool less = interval.high < 1 && interval.ratio <= 1 / (1 + margin);
  if (!more && !less) return Change::kNone;
  return more == more_is_better ? Change::kBetter : Change::kWorse;
}

double mean_of(std::span<const ComparedRun> runs, double ComparedRun::* value) {
  double sum = 0;
  for (const auto& run : runs) sum += run.*value;
  return sum / static_cast<double>(runs.size());
}

struct Quantity {
  std::string name;
  std::string unit;
  double ComparedRun::* value;
  TimeSeries ComparedRun::* samples;
  Average middle;
  bool more_is_better;
};

ComparedValue compare_value(const Quantity& what, std::span<const ComparedRun> before,
                            std::span<const ComparedRun> after, double margin) {
  const auto samples = [&what](std::span<const ComparedRun> runs) {
    std::vector<TimeSeries> all;
    for (const auto& run : runs) all.push_back(run.*what.samples);
    return all;
  };
  ComparedValue value{.name = what.name,
                      .unit = what.unit,
                      .before = mean_of(before, what.value),
                      .after = mean_of(after, what.value)};
  value.interval = ratio_of(samples(before), samples(after), what.middle);
  if (value.interval) value.change = classify(*value.interval, margin, what.more_is_better);
  return value;
}

// A latency includes the time for which the load generator was late.
bool lateness_explains(const ComparedValue& latency, std::span<const ComparedRun> before,
                       std::span<const ComparedRun> after) {
  // Even an idle machine is a little late.
  constexpr double kUsualLateness = 5;
  if (latency.change != Change::kBetter && latency.change != Change::kWorse) return false;
  const auto slower = latency.change == Change::kWorse ? after : before;
  return mean_of(slower, &ComparedRun::lateness) >
         std::max(kUsualLateness, std::abs(latency.after - latency.before));
}

Change worst_of(const std::vector<ComparedValue>& values) {
  const auto any = [&values](Change wanted) {
    return std::ranges::find(values, wanted, &ComparedValue::change) != values.end();
  };
  if (any(Change::kWorse)) return Change::kWorse;
  if (any(Change::kUnknown)) return Change::kUnknown;
  return any(Change::kBetter) ? Change::kBetter : Change::kNone;
}

std::optional<Error> mismatch(std::span<const ComparedRun> before,
                              std::span<const ComparedRun> after) {
  if (before.empty() || after.empty())
    return Error{ErrorCode::kInvalidArgument, "a comparison needs at least one run on each side"};
  const auto& first = before.front();
  for (const auto side : {before, after}) {
    for (const auto& run : side) {
      if (run.workload != first.workload) {
        return Error{ErrorCode::kInvalidArgument,
                     fmt::format("{} ran the workload {}, but {} ran {}: they cannot be compared",
                                 first.name, first.workload, run.name, run.workload)};
      }
      if (run.open_loop != first.open_loop) {
        return Error{ErrorCode::kInvalidArgument,
                     fmt::format("one of {} and {} is a closed loop and the other an open one: "
                                 "their latencies cannot be compared",
                                 first.name, run.name)};
      }
    }
  }
  return std::nullopt;
}

void add_remarks(Comparison& comparison, std::span<const ComparedRun> before,
                 std::span<const ComparedRun> after) {
  auto& remarks = comparison.remarks;
  for (auto& text : differences(before.front(), after.front())) remarks.push_back(std::move(text));
  for (const auto side : {before, after}) {
    for (const auto& run : side) {
      if (!run.limited.empty()) {
        remarks.push_back(
            fmt::format("{}: the load generator was the bottleneck, not the cluster ({})", run.name,
                        run.limited));
      }
      if (run.rates.size() < kMinSamples) {
        remarks.push_back(fmt::format(
            "{} has {} complete seconds, but a comparison needs {}: measure longer, for example "
            "--duration=60s",
            run.name, run.rates.size(), kMinSamples));
      }
    }
  }
  if (before.size() == 1 || after.size() == 1) {
    remarks.emplace_back(
        "with only one run on a side, the interval does not include the noise between runs: "
        "compare "
        "several runs");
  }
}

std::string percent(double ratio) {
  return fmt::format("{:+.1f} %", 100 * (ratio - 1));
}

}  // namespace

bool is_comparable(const ComparedRun& one, const ComparedRun& other) {
  return one.workload == other.workload && one.open_loop == other.open_loop &&
         differences(one, other).empty();
}

std::string_view name_of(Change change) {
  switch (change) {
    case Change::kBetter:
      return "better";
    case Change::kWorse:
      return "worse";
    case Change::kNone:
      return "no difference";
    case Change::kUnknown:
      return "cannot say";
  }
  return "cannot say";
}

Result<Comparison> compare(std::span<const ComparedRun> before, std::span<const ComparedRun> after,
                           double margin) {
  if (auto error = mismatch(before, after)) return *std::move(error);
  Comparison comparison;
  for (const auto& run : before) comparison.before.push_back(run.name);
  for (const auto& run : after) comparison.after.push_back(run.name);
  using Run = ComparedRun;
  const std::vector<Quantity> quantities{
      {"throughput", "ops/sec", &Run::throughput, &Run::rates, Average::kMean, true},
      {"P50", "ms", &Run::p50, &Run::p50s, Average::kMedian, false},
      {"P99", "ms", &Run::p99, &Run::p99s, Average::kMedian, false}};
  for (const auto& quantity : quantities) {
    auto& value = comparison.values.emplace_back(compare_value(quantity, before, after, margin));
    if (quantity.more_is_better || !lateness_explains(value, before, after)) continue;
    value.change = Change::kUnknown;
    comparison.remarks.push_back(fmt::format(
        "the load generator sent operations late enough to explain the change of {}", value.name));
  }
  const auto limited = [](const Run& run) { return !run.limited.empty(); };
  // Not only of the throughput: operations that were sent late have longer latencies.
  if (std::ranges::any_of(before, limited) || std::ranges::any_of(after, limited)) {
    for (auto& value : comparison.values) value.change = Change::kUnknown;
  }
  comparison.change = worst_of(comparison.values);
  add_remarks(comparison, before, after);
  return comparison;
}

std::string text(const Comparison& comparison) {
  std::string out = "=== Benchmark Comparison ===\n";
  out += fmt::format("Before: {}\nAfter:  {}\n\n", fmt::join(comparison.before, ", "),
                     fmt::join(comparison.after, ", "));
  out += fmt::format("  {:<12} {:>12} {:>12}  {:>9}  {:<22} {}\n", "", "before", "after", "change",
                     "95 % interval", "verdict");
  for (const auto& value : comparison.values) {
    const auto& interval = value.interval;
    out += fmt::format(
        "  {:<12} {:>12.2f} {:>12.2f}  {:>9}  {:<22} {}\n",
        fmt::format("{}, {}", value.name, value.unit == "ms" ? "ms" : "/sec"), value.before,
        value.after, interval ? percent(interval->ratio) : "-",
        interval ? fmt::format("{} to {}", percent(interval->low), percent(interval->high)) : "-",
        name_of(value.change));
  }
  out += fmt::format("\nVerdict: {}\n", name_of(comparison.change));
  for (const auto& remark : comparison.remarks) out += fmt::format("  - {}\n", remark);
  return out;
}

std::string json(const Comparison& comparison) {
  using nlohmann::ordered_json;
  ordered_json values = ordered_json::array();
  for (const auto& value : comparison.values) {
    ordered_json row{{"name", value.name},     {"unit", value.unit},
                     {"before", value.before}, {"after", value.after},
                     {"ratio", nullptr},       {"low", nullptr},
                     {"high", nullptr},        {"verdict", name_of(value.change)}};
    if (value.interval) {
      row["ratio"] = value.interval->ratio;
      row["low"] = value.interval->low;
      row["high"] = value.interval->high;
    }
    values.push_back(std::move(row));
  }
  const ordered_json document{{"before", comparison.before},
                              {"after", comparison.after},
                              {"values", std::move(values)},
                              {"verdict", name_of(comparison.change)},
                              {"remarks", comparison.remarks}};
  return document.dump(2) + "\n";
}

}  // namespace etcdmon::bench::report
