// `explain`: the problems of a cluster at a time, their causes, and what changed.
#include "cli/command/time_flag.hpp"
#include "cli/commands.hpp"
#include "cli/output/explanation_text.hpp"
#include "cli/output/print_json.hpp"
#include "cli/target/monitor_options.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

struct ExplainOptions : QueryOptions {
  TimeFlag at{*this, "at", "Time of the failure", "Default: now."};
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  AllFlag all{*this, "every problem with its cause, and every event"};
};

Result<Exit> explain(const MonitorClient& monitor, const ExplainOptions& options) {
  const auto path = with_parameter("/api/v1/explain", "at", options.at.value_or("0s"));
  ETCDMON_TRY(const auto page,
              monitor.get<openapi::Explanation>(with_parameters(path, {&options.cluster})));
  return print_answer(options.output, page.document(),
                      explanation_text(page, options.all.detail()));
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
