// `anomalies list`, `mute` and `unmute`: the unusual values that a running monitor has found.
#include <algorithm>
#include <cstdio>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/units.hpp"
#include "cli/cause/anomalies.hpp"
#include "cli/command/command.hpp"
#include "cli/command/time_flag.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr std::string_view kAnomaliesPath = "/api/v1/anomalies";

// Released scripts may pass each of these flags to every subcommand.
struct AnomalyOptions : QueryOptions {
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  TimeFlag from{*this, "from", "For list: start time"};
  TextFlag member{*this,
                  {"member", "name", "For mute and unmute: only the series of this member."}};
  TextFlag length{
      *this, {"for", "duration", "For mute: how long, for example 30d. Default: indefinitely."}};
};

// "11 series; 2 are muted; 9 still learn what is usual (ready in 31 h)"
void print_series(const openapi::Anomalies& page) {
  std::size_t muted = 0;
  std::size_t learning = 0;
  std::int64_t missing = 0;
  for (const auto& one : page.series) {
    muted += one.muted == true ? 1 : 0;
    learning += one.state == "learning" ? 1 : 0;
    missing = std::max(missing, one.missing_values.value_or(0));
  }
  fmt::print("{}: {} series", page.cluster, page.series.size());
  if (muted > 0) fmt::print("; {} muted", muted);
  if (learning > 0)
    fmt::print("; {} still learning a baseline (ready in {})", learning,
               human_duration(std::chrono::minutes(5) * missing));
  fmt::print("\n");
}

void print_findings(const openapi::Anomalies& page) {
  print_series(page);
  if (page.series.empty())
    fmt::print("The first values arrive 10 to 15 minutes after the monitor starts.\n");
  else if (page.findings.empty())
    fmt::print("No unusual values were reported.\n");
  for (const auto& finding : page.findings) {
    const auto end = timeline_time(finding.ended_at);
    fmt::print("\n{} {}  {}\n", timeline_time(finding.began_at),
               end.empty() ? "until now" : "to " + end, finding.headline);
    for (const auto& series : finding.series) fmt::print("  {}: {}\n", series.text, series.why);
  }
}

Result<Exit> list_anomalies(const MonitorClient& monitor, const AnomalyOptions& options) {
  const auto path = with_parameters(std::string(kAnomaliesPath), {&options.cluster, &options.from});
  ETCDMON_TRY(const auto page, monitor.get<openapi::Anomalies>(path));
  return print_answer(options.output, page, print_findings);
}

Result<Exit> change_mute(const MonitorClient& monitor, const AnomalyOptions& options) {
  json body{{"metric", options.arguments[0]}};
  if (options.member) body["member"] = *options.member;
  if (options.length && options.command == "mute") body["duration"] = *options.length;
  const auto path = fmt::format("{}/{}", kAnomaliesPath, options.command);
  ETCDMON_TRY(const auto page,
              monitor.post<openapi::Anomalies>(with_parameters(path, {&options.cluster}), body));
  return print_answer(options.output, page, print_series);
}

}  // namespace

std::vector<Command> monitored_anomalies_commands() {
  return {
      {"list", "",
       "print the unusual values that a running monitor has found, with the expected range",
       on_monitor(list_anomalies)},
      {"mute", "METRIC", "stop reporting unusual values of a metric, on all members or on one",
       on_monitor(change_mute)},
      {"unmute", "METRIC", "resume reporting unusual values of a metric", on_monitor(change_mute)}};
}

}  // namespace etcdmon::cli
