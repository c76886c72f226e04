#include "benchmarks/records.hpp"

#include <algorithm>
#include <array>
#include <string>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"
#include "bench/report/formats.hpp"

namespace etcdmon::benchmarks {

namespace {

using OrderedJson = nlohmann::ordered_json;
using RunState = BenchmarkRun::State;

constexpr std::array kStates{RunState::kRunning, RunState::kFinished, RunState::kAborted,
                             RunState::kFailed, RunState::kCancelled};

std::string benchmark_summary(const BenchmarkRun& run, const OrderedJson& result) {
  std::string text = fmt::format("benchmark {}", name_of(run.state));
  if (result.is_object()) {
    text += fmt::format(": {:.0f} operations per second", result.value("throughput", 0.0));
    const auto latency = result.value("latency", OrderedJson::object());
    const auto p99 = latency.find("p99_ms");
    if (p99 != latency.end() && p99->is_number())
      text += fmt::format(", P99 {:.2f} ms", p99->get<double>());
  } else if (!run.error.empty()) {
    text += fmt::format(": {}", run.error.substr(0, run.error.find('\n')));
  }
  using bench::report::Change;
  for (const auto change : {Change::kBetter, Change::kWorse}) {
    if (run.verdict == name_of(change)) text += fmt::format("; {} than before", run.verdict);
  }
  return text;
}

std::string text_at(const OrderedJson& document, const char* key) {
  const auto found = document.find(key);
  return found == document.end() || found->is_null() ? std::string() : found->get<std::string>();
}

std::string json_at(const OrderedJson& document, const char* key) {
  const auto found = document.find(key);
  return found == document.end() || found->is_null() ? std::string() : found->dump();
}

// Throws if a field is missing or has the wrong type.
Result<BenchmarkRun> parse_document(const OrderedJson& document) {
  BenchmarkRun run;
  run.id = text_at(document, "id");
  run.parameters.cluster = text_at(document, "cluster");
  run.parameters.workload = text_at(document, "type");
  run.parameters.scheduled = document.at("scheduled").get<bool>();
  for (const auto& [key, value] : document.at("settings").items()) {
    auto name = key;
    std::ranges::replace(name, '_', '-');
    run.parameters.flags.emplace_back(std::move(name), value.get<std::string>());
  }
  const auto state = text_at(document, "state");
  const auto* const found =
      std::ranges::find_if(kStates, [&state](RunState s) { return name_of(s) == state; });
  if (found == kStates.end()) return Error{ErrorCode::kDataLoss, "unknown state " + state};
  run.state = *found;
  ETCDMON_TRY(run.started, parse_rfc3339(text_at(document, "started_at")));
  ETCDMON_TRY(run.ended, parse_rfc3339(text_at(document, "ended_at")));
  if (const auto& code = document.at("exit_code"); !code.is_null()) run.exit_code = code.get<int>();
  run.error = text_at(document, "error");
  run.verdict = text_at(document, "verdict");
  run.comparison = json_at(document, "comparison");
  run.result = json_at(document, "result");
  return run;
}

}  // namespace

store::EventLogEntry to_event(const BenchmarkRun& run) {
  const bool fits = run.result.size() <= kMaxStoredBenchmark;
  const auto result = OrderedJson::parse(fits ? run.result : std::string(), nullptr, false);
  auto stored = run;
  stored.progress.clear();
  // Without indentation it takes a third of the space.
  stored.result = result.is_object() ? result.dump() : std::string();
  const bool succeeded = run.state == RunState::kFinished || run.state == RunState::kCancelled;
  return {.at = run.ended.value_or(run.started),
          .type = std::string(store::kBenchmarkEnded),
          .severity = succeeded ? model::Severity::kInfo : model::Severity::kWarning,
          .cluster = run.parameters.cluster,
          .subject = run.parameters.workload,
          .text = benchmark_summary(run, result),
          .detail = to_json(stored, true)};
}

Result<BenchmarkRun> parse_benchmark(const store::EventLogEntry& event) {
  try {
    return parse_document(OrderedJson::parse(event.detail));
  } catch (const OrderedJson::exception& error) {
    return Error{ErrorCode::kDataLoss, error.what()};
  }
}

std::optional<bench::report::PastRun> to_past_run(const BenchmarkRun& run) {
  if (run.state != RunState::kFinished) return std::nullopt;
  auto parsed = bench::report::parse_run(run.result, to_rfc3339(run.started));
  if (!parsed) return std::nullopt;
  return bench::report::PastRun{run.started, *std::move(parsed)};
}

}  // namespace etcdmon::benchmarks
