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
#include "cli/command/start_up.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_client.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr std::string_view kAnomaliesPath = "/api/v1/anomalies";

std::string anomalies_query(const config::ParsedFlags& flags, bool with_time) {
  std::string query;
  const auto add = [&](const char* name) {
    if (const auto* value = flags.last(name))
      query += fmt::format("{}{}={}", query.empty() ? '?' : '&', name, url_escape(*value));
  };
  add("cluster");
  if (with_time) add("from");
  return query;
}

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

int list_anomalies(const MonitorClient& monitor, const config::ParsedFlags& flags) {
  const auto page = monitor.get(fmt::format("{}{}", kAnomaliesPath, anomalies_query(flags, true)));
  if (!page) return report_failure(page.error());
  if (wants_json(flags))
    fmt::print("{}\n", page->dump(2));
  else
    print_findings(*page);
  return kOk;
}

int change_mute(const MonitorClient& monitor, const config::ParsedFlags& flags) {
  const auto& words = flags.arguments;
  json body{{"metric", words[1]}};
  if (const auto* member = flags.last("member")) body["member"] = *member;
  const auto* duration = flags.last("for");
  if (duration != nullptr && words[0] == "mute") body["duration"] = *duration;
  const auto page = monitor.post(
      fmt::format("{}/{}{}", kAnomaliesPath, words[0], anomalies_query(flags, false)), body);
  if (!page) return report_failure(page.error());
  if (wants_json(flags))
    fmt::print("{}\n", page->dump(2));
  else
    print_series(*page);
  return kOk;
}

}  // namespace

std::vector<config::FlagSpec> monitored_anomalies_flags() {
  std::vector<config::FlagSpec> flags{
      {"cluster", "name", "list, mute, unmute: the cluster. Default: the only one.", "", "",
       "Anomalies"},
      {"from", "time",
       "list: start time, as a timestamp (2026-12-20T03:00Z) or a duration before now (24h).", "",
       "", "Anomalies"},
      {"member", "name", "mute, unmute: only the series of this member.", "", "", "Anomalies"},
      {"for", "duration", "mute: how long to mute, for example 30d. Default: indefinitely.", "", "",
       "Anomalies"}};
  for (auto& flag : monitor_client_flags()) flags.push_back(std::move(flag));
  return flags;
}

int run_monitored_anomalies(const std::vector<std::string>& arguments, const Usage& usage) {
  auto specs = monitored_anomalies_flags();
  specs.push_back(output_flag("Anomalies"));
  auto [start, exit] = start_up(arguments, usage, specs, true, &check_output_flag);
  if (!start) return exit;
  const auto& flags = start->loaded.flags;
  const auto& words = flags.arguments;
  const bool lists = words.size() == 1 && words[0] == "list";
  if (!lists && words.size() != 2) {
    fmt::print(
        stderr,
        "etcd-monitor anomalies: expected list, mute METRIC or unmute METRIC; see etcd-monitor "
        "anomalies --help\n");
    return kUsage;
  }
  const auto monitor = MonitorClient::from(start->loaded, start->request.environment);
  if (!monitor) return report_failure(monitor.error());
  return lists ? list_anomalies(*monitor, flags) : change_mute(*monitor, flags);
}

}  // namespace etcdmon::cli
