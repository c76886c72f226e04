#include "bench/report/targets.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"
#include "bench/report/record.hpp"

namespace etcdmon::bench::report {

using config::field;
using config::Schema;
using Outcome = SloVerdict::Outcome;

namespace {

struct Rates {
  double reads = 0;
  double writes = 0;
};

Rates rates_of(const RunResult& result) {
  Rates rates;
  const double length = seconds(result.measured);
  if (length <= 0) return rates;
  for (const auto& operation : result.operations) {
    if (!operation.counted) continue;
    const double rate = static_cast<double>(operation.succeeded) / length;
    if (operation.name == "read") rates.reads += rate;
    if (operation.name == "write") rates.writes += rate;
  }
  return rates;
}

// `client`: why the load generator was the limit; empty: it was not.
void decide(SloVerdict& verdict, bool reached, bool offered_too_little, const std::string& client) {
  if (reached) {
    verdict.outcome = Outcome::kMet;
  } else if (offered_too_little) {
    verdict.why = "the offered rate is below the target";
  } else if (!client.empty()) {
    verdict.why = fmt::format("the load generator was the bottleneck: {}", client);
  } else {
    verdict.outcome = Outcome::kMissed;
  }
}

std::string per_second(double rate) {
  return fmt::format("{:.2f} ops/sec", rate);
}

SloVerdict one_rate(std::string name, double measured, std::optional<double> set, double fallback) {
  return {.name = std::move(name),
          .target = fmt::format(">= {:.0f} ops/sec", set.value_or(fallback)),
          .measured = per_second(measured),
          .enforced = set.has_value()};
}

SloVerdict both_rates(const Rates& rates, const SloTargets& targets) {
  return {.name = "reads and writes",
          .target = fmt::format(">= {:.0f} and {:.0f} ops/sec, shared",
                                targets.read_rate.value_or(SloTargets::kReadRate),
                                targets.write_rate.value_or(SloTargets::kWriteRate)),
          .measured = fmt::format("{:.2f} and {:.2f} ops/sec", rates.reads, rates.writes),
          .enforced = targets.read_rate.has_value() || targets.write_rate.has_value()};
}

std::optional<SloVerdict> rate_verdict(const RunResult& result, double offered,
                                       const SloTargets& targets) {
  const auto rates = rates_of(result);
  const bool reads = result.workload == "read" || result.workload == "mixed";
  const bool writes = result.workload == "write" || result.workload == "mixed";
  if (!reads && !writes) return std::nullopt;
  const double of_reads = rates.reads / targets.read_rate.value_or(SloTargets::kReadRate);
  const double of_writes = rates.writes / targets.write_rate.value_or(SloTargets::kWriteRate);
  const double reached = of_reads + of_writes;
  auto verdict =
      reads && writes ? both_rates(rates, targets)
      : reads         ? one_rate("read rate", rates.reads, targets.read_rate, SloTargets::kReadRate)
              : one_rate("write rate", rates.writes, targets.write_rate, SloTargets::kWriteRate);
  if (reads && writes) verdict.measured += fmt::format(" ({:.0f} % of the target)", 100 * reached);
  // Assumes the same proportion of reads and writes in the offered rate.
  const double done = rates.reads + rates.writes;
  const bool too_little = offered > 0 && done > 0 && reached / done * offered < 1;
  decide(verdict, reached >= 1, too_little, result.client.limited);
  return verdict;
}

SloVerdict p99_verdict(const RunResult& result, const SloTargets& targets) {
  const auto limit = targets.p99.value_or(SloTargets::kP99);
  SloVerdict verdict{.name = "P99",
                     .target = fmt::format("< {}", format_duration(limit)),
                     .measured = "no operation succeeded",
                     .enforced = targets.p99.has_value()};
  // Operations without a response count as slower than all others.
  const auto unsuccessful = result.failed + result.client.dropped;
  const auto successful = static_cast<double>(result.latency.count());
  const double share =
      0.99 * (successful + static_cast<double>(unsuccessful)) / std::max(successful, 1.0);
  const auto p99 = share <= 1 ? result.latency.quantile(share) : std::nullopt;
  if (!p99) {
    if (successful > 0) {
      verdict.measured = fmt::format("{} of {} operations failed or were dropped", unsuccessful,
                                     result.latency.count() + unsuccessful);
    }
    verdict.outcome = Outcome::kMissed;
    return verdict;
  }
  verdict.measured = format_milliseconds(std::chrono::duration<double, std::nano>(*p99));
  const auto limit_ns = static_cast<std::uint64_t>(std::chrono::nanoseconds(limit).count());
  const auto excess = *p99 - std::min(*p99, limit_ns);
  decide(verdict, *p99 < limit_ns, false, client_limit_reason(result.client, excess));
  return verdict;
}

}  // namespace

const Schema& SloTargets::schema() {
  using T = SloTargets;
  static const auto kSchema = Schema::of<T>(
      "Benchmark",
      {field("read_rate", &T::read_rate,
             "Minimum rate of successful reads per second. If set, a benchmark that misses it "
             "fails. Unset: "
             "40000, reported but not enforced.")
           .min(1)
           .applies_live()
           .flag_named("slo-read-rate"),
       field(
           "write_rate", &T::write_rate,
           "Minimum rate of successful writes per second. Unset: 20000, reported but not enforced.")
           .min(1)
           .applies_live()
           .flag_named("slo-write-rate"),
       field("p99", &T::p99,
             "Upper limit of the P99 latency. Unset: 100ms, reported but not enforced.")
           .min(std::chrono::milliseconds(1))
           .applies_live()
           .flag_named("slo-p99")});
  return kSchema;
}

std::string_view name_of(Outcome outcome) {
  switch (outcome) {
    case Outcome::kMet:
      return "met";
    case Outcome::kMissed:
      return "missed";
    case Outcome::kNotJudged:
      return "not judged";
  }
  return "not judged";
}

std::vector<SloVerdict> judge(const RunResult& result, double offered, const SloTargets& targets) {
  std::vector<SloVerdict> verdicts;
  // A search offers more than the cluster sustains, unless all of its rates were sustained.
  if (std::ranges::all_of(result.steps, &SearchStep::sustained)) {
    for (const auto& step : result.steps) offered = std::max(offered, step.offered);
  }
  if (auto rate = rate_verdict(result, offered, targets)) verdicts.push_back(*std::move(rate));
  verdicts.push_back(p99_verdict(result, targets));
  return verdicts;
}

bool failed(std::span<const SloVerdict> verdicts) {
  return std::ranges::any_of(verdicts, [](const SloVerdict& verdict) {
    return verdict.enforced && verdict.outcome == Outcome::kMissed;
  });
}

bool is_undecided(std::span<const SloVerdict> verdicts) {
  return std::ranges::any_of(verdicts, [](const SloVerdict& verdict) {
    return verdict.enforced && verdict.outcome == Outcome::kNotJudged;
  });
}

}  // namespace etcdmon::bench::report
