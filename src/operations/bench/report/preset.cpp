#include "bench/report/preset.hpp"

#include <fmt/format.h>

namespace etcdmon::bench::report {

namespace {

constexpr double kMinRateShare = 0.9;
constexpr double kMaxLatencyMs = 500;
constexpr double kMaxDeviationMs = 100;

}  // namespace

PresetRules check_rules(const RunResult& result, const Preset& preset) {
  return {.throughput = result.throughput() > kMinRateShare * preset.rate,
          .slowest = ms(result.latency.max()) <= kMaxLatencyMs,
          .deviation = ms(result.latency.standard_deviation()) <= kMaxDeviationMs};
}

PresetResult check_preset(const RunResult& result, const Preset& preset) {
  PresetResult verdict{.preset = std::string(preset.name), .passed = true, .reasons = {}};
  const auto rule = [&verdict](bool holds, std::string text) {
    verdict.passed = verdict.passed && holds;
    verdict.reasons.push_back(fmt::format("{}: {}", holds ? "pass" : "FAIL", text));
  };
  rule(result.failed == 0 && result.client.dropped == 0 && result.end == RunResult::End::kFinished,
       fmt::format("{} operations failed, {} were dropped{}", result.failed, result.client.dropped,
                   result.end == RunResult::End::kFinished ? "" : ", " + end_reason(result)));
  const auto rules = check_rules(result, preset);
  rule(rules.throughput,
       fmt::format("{:.0f} of {:.0f} writes per second (more than {:.0f})", result.throughput(),
                   preset.rate, kMinRateShare * preset.rate));
  rule(rules.slowest, fmt::format("the slowest took {:.1f} ms (at most {:.0f})",
                                  ms(result.latency.max()), kMaxLatencyMs));
  rule(rules.deviation, fmt::format("standard deviation {:.1f} ms (at most {:.0f})",
                                    ms(result.latency.standard_deviation()), kMaxDeviationMs));
  if (!result.client.limited.empty() && !verdict.passed) {
    verdict.reasons.push_back(fmt::format(
        "the load generator was the bottleneck, not the cluster: {}", result.client.limited));
  }
  return verdict;
}

}  // namespace etcdmon::bench::report
