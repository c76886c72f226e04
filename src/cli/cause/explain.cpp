// `explain`: what happened before a cluster broke.
#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "cli/commands.hpp"
#include "cli/output/json.hpp"
#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

struct ExplainOptions : QueryOptions {
  TextFlag at{*this,
              {"at", "time",
               "Time of the failure: 03:12 (its most recent occurrence), 2026-12-20T03:12Z, or a "
               "duration before now (2h). Default: now."}};
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
};

std::string explain_text(const json& object, const char* name) {
  const auto text = object.value(name, json());
  return text.is_string() ? printable_line(text.get<std::string>()) : std::string();
}

// "2026-12-20 03:12:40 UTC" of "2026-12-20T03:12:40.5Z".
std::string date_and_time(const std::string& time) {
  return time.size() < 19 ? time : fmt::format("{} {} UTC", time.substr(0, 10), time.substr(11, 8));
}

// "03:12:40" of "2026-12-20T03:12:40.5Z".
std::string time_of_day(const std::string& time) {
  return time.size() < 19 ? time : time.substr(11, 8);
}

bool is_diagnosis(const json& finding) {
  return !explain_text(finding, "certainty").empty();
}

void print_explanation(const json& page) {
  const auto findings = page.value("findings", json::array());
  const auto at = date_and_time(explain_text(page, "at"));
  fmt::print("{}\n\n", explain_text(page, "summary"));
  if (findings.empty())
    fmt::print("Time analysed: {}.\n", at);
  else
    fmt::print("What happened in {} before {}{}\n", explain_text(page, "cluster"), at,
               std::ranges::any_of(findings, is_diagnosis) ? " (*: diagnosed at the time)" : "");
  for (const auto& finding : findings) {
    fmt::print("{} {}  {}\n", is_diagnosis(finding) ? '*' : ' ',
               time_of_day(explain_text(finding, "at")), explain_text(finding, "text"));
  }
  const auto since = explain_text(page, "history_since");
  if (!since.empty()) fmt::print("\nThe history begins at {}.\n", date_and_time(since));
  const auto missing = explain_text(page, "missing");
  if (!missing.empty()) fmt::print("\nOnly events were searched: {}.\n", missing);
}

Result<Exit> explain(const MonitorClient& monitor, const ExplainOptions& options) {
  const auto path = with_parameter("/api/v1/explain", "at", options.at.value_or("0s"));
  ETCDMON_TRY(const auto page, monitor.get(with_parameters(path, {&options.cluster})));
  return print_answer(options.output, page, print_explanation);
}

}  // namespace

Command explain_command() {
  return {.name = "explain",
          .summary = "show what happened before a cluster failure",
          .action = on_monitor(explain),
          .about =
              "Prints the causes that the monitor diagnosed at the time, with events, alerts and "
              "unusual values in chronological\norder. If nothing was diagnosed, it lists what "
              "changed most. The data comes from the history of a running monitor,\nwhich compares "
              "the half hour before --at with the preceding hours. Times are in UTC, as in "
              "notifications.\n\nExit code 0: done, "
              "even if nothing unusual was found; 1: failed; 2: invalid flags or arguments.",
          .examples =
              "  etcd-monitor explain --at=03:12\n"
              "  etcd-monitor explain --at=2026-12-20T03:12Z --cluster=prod\n"
              "  etcd-monitor explain --at=-2h --server=http://monitor:8080 -w json\n"};
}

}  // namespace etcdmon::cli
