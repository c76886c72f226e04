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
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr std::string_view kAnomaliesPath = "/api/v1/anomalies";

// Released scripts may pass each of these flags to every subcommand.
struct AnomalyOptions : QueryOptions {
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  TextFlag from{
      *this,
      {"from", "time",
       "For list: start time, as a timestamp (2026-12-20T03:00Z) or a duration before now (24h)."}};
  TextFlag member{*this,
                  {"member", "name", "For mute and unmute: only the series of this member."}};
  TextFlag length{
      *this, {"for", "duration", "For mute: how long, for example 30d. Default: indefinitely."}};
};

// "11 series; 2 are muted; 9 still learn what is usual (ready in 31 h)"
void print_series(const json& page) {
  const auto series = page.value("series", json::array());
  std::size_t muted = 0;
  std::size_t learning = 0;
  std::uint64_t missing = 0;
  for (const auto& one : series) {
    muted += one.value("muted", false) ? 1 : 0;
    learning += json_text_of(one, "state") == "learning" ? 1 : 0;
    missing = std::max(missing, one.value("missing_values", std::uint64_t{0}));
  }
  fmt::print("{}: {} series", json_text_of(page, "cluster"), series.size());
  if (muted > 0) fmt::print("; {} muted", muted);
  if (learning > 0)
    fmt::print("; {} still learning a baseline (ready in {})", learning,
               human_duration(std::chrono::minutes(5) * missing));
  fmt::print("\n");
}

void print_findings(const json& page) {
  print_series(page);
  const auto findings = page.value("findings", json::array());
  if (page.value("series", json::array()).empty())
    fmt::print("The first values arrive 10 to 15 minutes after the monitor starts.\n");
  else if (findings.empty())
    fmt::print("No unusual values were reported.\n");
  for (const auto& finding : findings) {
    const auto end = timeline_time(json_text_of(finding, "ended_at"));
    fmt::print("\n{} {}  {}\n", timeline_time(json_text_of(finding, "began_at")),
               end.empty() ? "until now" : "to " + end, json_text_of(finding, "headline"));
    for (const auto& series : finding.value("series", json::array()))
      fmt::print("  {}: {}\n", json_text_of(series, "text"), json_text_of(series, "why"));
  }
}

Result<Exit> list_anomalies(const MonitorClient& monitor, const AnomalyOptions& options) {
  const auto path = with_parameters(std::string(kAnomaliesPath), {&options.cluster, &options.from});
  ETCDMON_TRY(const auto page, monitor.get(path));
  return print_answer(options.output, page, print_findings);
}

Result<Exit> change_mute(const MonitorClient& monitor, const AnomalyOptions& options) {
  json body{{"metric", options.arguments[0]}};
  if (options.member) body["member"] = *options.member;
  if (options.length && options.command == "mute") body["duration"] = *options.length;
  const auto path = fmt::format("{}/{}", kAnomaliesPath, options.command);
  ETCDMON_TRY(const auto page, monitor.post(with_parameters(path, {&options.cluster}), body));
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
