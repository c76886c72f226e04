#include "benchmarks/run.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/json_writer.hpp"
#include "base/rfc3339.hpp"

namespace etcdmon::benchmarks {

namespace {

std::string time_text(WallTime time) {
  return time == WallTime{} ? std::string() : to_rfc3339(time);
}

std::string field_of_flag(std::string flag) {
  std::ranges::replace(flag, '-', '_');
  return flag;
}

}  // namespace

std::string location_of(const BenchmarkRun& run) {
  return fmt::format("{}/{}", kRunsPath, run.id);
}

std::string to_json(const BenchmarkRun& run, bool details) {
  JsonWriter out;
  out.begin_object().member("id", run.id);
  out.member("state", name_of(run.state)).member("cluster", run.parameters.cluster);
  out.member_or_null("type", run.parameters.workload).member("scheduled", run.parameters.scheduled);
  out.member_or_null("started_at", time_text(run.started));
  out.member_or_null("ended_at", time_text(run.ended.value_or(WallTime{})));
  out.member("exit_code", run.exit_code).member_or_null("error", run.error);
  out.member_or_null("verdict", run.verdict);
  out.member("location", location_of(run)).key("settings").begin_object();
  for (const auto& [name, value] : run.parameters.flags) out.member(field_of_flag(name), value);
  out.end_object().end_object();
  auto text = out.take();
  if (!details) return text;
  text.pop_back();
  const auto or_null = [](const std::string& part) { return part.empty() ? "null" : part.c_str(); };
  return fmt::format("{},\"progress\":{},\"comparison\":{},\"result\":{}}}", text,
                     or_null(run.progress), or_null(run.comparison), or_null(run.result));
}

std::string_view name_of(BenchmarkRun::State state) {
  switch (state) {
    case BenchmarkRun::State::kRunning:
      return "running";
    case BenchmarkRun::State::kFinished:
      return "finished";
    case BenchmarkRun::State::kAborted:
      return "aborted";
    case BenchmarkRun::State::kFailed:
      return "failed";
    case BenchmarkRun::State::kCancelled:
      return "cancelled";
  }
  return "failed";
}

}  // namespace etcdmon::benchmarks
