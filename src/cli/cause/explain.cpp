// `explain`: the problems of a cluster at a time, their causes, and what changed.
#include <cstdio>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "cli/command/time_flag.hpp"
#include "cli/commands.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "model/diagnosis.hpp"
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

// "2026-03-02 03:12:44 to 03:14:09 UTC"
std::string period_of_problem(const openapi::ExplainedProblem& problem) {
  auto since = date_and_time(problem.since);
  if (!problem.until) return "since " + since;
  auto until = date_and_time(problem.until);
  if (until == since) return since;
  const auto day = since.substr(0, since.find(' ') + 1);
  if (until.starts_with(day)) until.erase(0, day.size());
  return fmt::format("{} to {}", since.substr(0, since.rfind(' ')), until);
}

void print_section(std::string_view title, std::vector<std::vector<std::string>> rows) {
  for (auto& row : rows) row.front().insert(0, "  ");
  if (!rows.empty()) fmt::print("\n{}\n{}", title, columns(std::move(rows)));
}

void print_problems(std::string_view title, std::span<const openapi::ExplainedProblem> problems) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& problem : problems) {
    const auto& cause = problem.cause;
    rows.push_back({period_of_problem(problem), problem.text});
    rows.push_back(
        {"", cause ? fmt::format("{}: {}", model::label_of(model::parse_certainty(cause.certainty)),
                                 cause.text)
                   : "The cause is not known."});
  }
  print_section(title, std::move(rows));
}

void print_explanation(const openapi::Explanation& page) {
  fmt::print("{}\n", page.summary);
  const std::span problems(page.problems);
  fmt::print("Time analysed: {}.{}\n", date_and_time(page.at),
             problems.empty() ? "" : " This problem: " + period_of_problem(problems.front()) + ".");
  if (!problems.empty()) print_problems("Other problems at that time", problems.subspan(1));
  std::vector<std::vector<std::string>> changes;
  for (const auto& finding : page.findings) {
    if (finding.of_problem == true) continue;
    changes.push_back({finding.is_to_the_minute == true && finding.at
                           ? timeline_minute(*finding.at, TimeZone::utc())
                           : date_and_time(finding.at),
                       finding.text});
  }
  print_section(fmt::format("What changed in {}", page.cluster), std::move(changes));
  print_problems("Earlier problems, which had ended", page.earlier);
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
  return {
      .name = "explain",
      .summary = "show what happened before a cluster failure",
      .action = on_monitor(explain),
      .about =
          "Prints the problems at --at, worst first, each with its diagnosed cause. Then it lists "
          "what changed, and earlier problems. The data comes from the history of a running "
          "monitor, and covers the half hour before --at. Times are "
          "in UTC, as in notifications.\n\nExit code 0: done, even if nothing unusual was found; "
          "1: failed; 2: invalid flags or arguments.",
      .examples =
          "  etcd-monitor explain --at=03:12\n"
          "  etcd-monitor explain --at=2026-12-20T03:12Z --cluster=prod\n"
          "  etcd-monitor explain --at=-2h --server=http://monitor:8080 -o json\n"};
}

}  // namespace etcdmon::cli
