// `explain`: what happened before a cluster broke.
#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "cli/command/time_flag.hpp"
#include "cli/commands.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

struct ExplainOptions : QueryOptions {
  TimeFlag at{*this, "at", "Time of the failure", "Default: now."};
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
};

std::string date_and_time(const openapi::Time& time) {
  return timeline_time(time, TimeZone::utc());
}

bool is_diagnosis(const openapi::ExplainedFinding& finding) {
  return !finding.certainty.empty();
}

void print_explanation(const openapi::Explanation& page) {
  const auto& findings = page.findings;
  const auto at = date_and_time(page.at);
  fmt::print("{}\n\n", page.summary);
  if (findings.empty())
    fmt::print("Time analysed: {}.\n", at);
  else
    fmt::print("What happened in {} before {}{}\n", page.cluster, at,
               std::ranges::any_of(findings, is_diagnosis) ? " (*: diagnosed at the time)" : "");
  for (const auto& finding : findings) {
    fmt::print("{} {}  {}\n", is_diagnosis(finding) ? '*' : ' ', date_and_time(finding.at),
               finding.text);
  }
  if (const auto& next = page.next; !next.text.empty()) {
    fmt::print("\n{}\n", next.text);
    if (!next.command.empty())
      fmt::print("Run{} (read-only):\n{}\n", next.host.empty() ? "" : " on " + next.host,
                 next.command);
  }
  if (page.history_since)
    fmt::print("\nThe history begins at {}.\n", date_and_time(page.history_since));
  if (!page.missing.empty()) fmt::print("\nOnly events were searched: {}.\n", page.missing);
}

Result<Exit> explain(const MonitorClient& monitor, const ExplainOptions& options) {
  const auto path = with_parameter("/api/v1/explain", "at", options.at.value_or("0s"));
  ETCDMON_TRY(const auto page,
              monitor.get<openapi::Explanation>(with_parameters(path, {&options.cluster})));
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
              "  etcd-monitor explain --at=-2h --server=http://monitor:8080 -o json\n"};
}

}  // namespace etcdmon::cli
