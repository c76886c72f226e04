// `incident`: alerts with a common cause.
#include <algorithm>

#include "base/printable_text.hpp"
#include "cli/alerts/requests.hpp"
#include "cli/command/confirmation.hpp"
#include "cli/commands.hpp"
#include "cli/output/incident_text.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/screen.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

struct IncidentListOptions : PeriodOptions {
  TextFlag severity{*this, {"severity", "severity", "Minimum severity."}, filter_of(kSeverities)};
};

struct IncidentShowOptions : QueryOptions {
  AllFlag all{*this, "all evidence, the whole timeline, and how long each step took"};
};

struct AcceptLossOptions : NoteOptions {
  Switch yes{*this, "yes", "Do not ask for confirmation."};
};

// One for each open incident of which nobody was notified.
std::string not_notified_lines(const MonitorClient& monitor,
                               const std::vector<openapi::Incident>& incidents) {
  const auto listed = monitor.get<openapi::Alerts>("/api/v1/alerts").value_or(openapi::Alerts());
  std::string lines;
  for (const auto& incident : incidents) {
    const auto unsent = std::ranges::find_if(listed.alerts, [&incident](const auto& alert) {
      return alert.incident_id == incident.id && !alert.not_notified.empty();
    });
    if (unsent != listed.alerts.end())
      lines += fmt::format("{}: {}\n", incident.cluster, unsent->not_notified);
  }
  return lines.empty() ? lines : "\n" + lines;
}

Result<Exit> list_incidents(const MonitorClient& monitor, const IncidentListOptions& options) {
  ETCDMON_TRY(const auto path, with_filters(monitor, "/api/v1/incidents",
                                            {&options.cluster, &options.severity, &options.from,
                                             &options.to, &options.limit}));
  ETCDMON_TRY(const auto answer, monitor.get<openapi::Incidents>(path));
  std::vector<std::vector<std::string>> rows = {{"ID", "BEGAN", "ENDED", "CLUSTER", "INCIDENT"}};
  std::string notices;
  for (const auto& each : answer.incidents) {
    auto headline = each.headline;
    // As in the dashboard, a notice does not count as an open incident.
    if (each.severity == "info" && !each.ended_at) {
      headline.impact.clear();  // it would be that of another problem
      notices += fmt::format("  {}  {}: {}\n", each.id, each.cluster, headline_text(headline));
      continue;
    }
    // The row is dated like its headline, and not from the first sign of the incident.
    rows.push_back({each.id,
                    relative_time(each.problem_began_at ? each.problem_began_at : each.began_at),
                    relative_time(each.ended_at), each.cluster, headline_text(headline)});
  }
  const auto exit = print_table(options, answer.document(), rows, "no matching incidents");
  if (options.output.is_json()) return exit;
  fmt::print("{}", not_notified_lines(monitor, answer.incidents));
  if (!notices.empty()) fmt::print("\nInformational:\n{}", notices);
  return exit;
}

Result<Exit> add_note(const MonitorClient& monitor, const NoteOptions& options) {
  if (options.comment.text().empty()) return usage_error("the note is missing; use --comment=TEXT");

  const json body = {{"by", options.author()}, {"text", options.comment.text()}};
  return change_each(options, options.arguments, "has a new note", [&](const std::string& id) {
    return monitor.post(fmt::format("/api/v1/incidents/{}/notes", url_escape(id)), body);
  });
}

Result<Exit> show_incidents(const MonitorClient& monitor, const IncidentShowOptions& options) {
  return show_each(monitor, options, "incidents", [&options](const json& story) {
    return incident_text(openapi::read<openapi::IncidentStory>(story), SystemClock{}.now().wall,
                         TimeZone::local(), options.all.detail());
  });
}

Result<Exit> acknowledge_incidents(const MonitorClient& monitor, const HandlingOptions& options) {
  return acknowledge_each(monitor, options, "incidents");
}

// The ID is required even if there is only one loss: a pasted command may be about an earlier one.
Result<Exit> accept_loss(const MonitorClient& monitor, const AcceptLossOptions& options) {
  const auto& id = options.arguments.front();
  ETCDMON_TRY(const auto answer, monitor.get<openapi::Losses>("/api/v1/losses"));
  const auto loss = std::ranges::find(answer.losses, id, &openapi::Loss::id);
  if (loss == answer.losses.end()) {
    print_warning("nothing was changed: there is no unaccepted loss \"{}\"", printable_line(id));
    for (const auto& other : answer.losses)
      fmt::print(stderr, "{}", prose(fmt::format("Loss {}: ", other.id), other.summary, 2));
    return Exit::kFailed;
  }
  fmt::print(options.output.is_json() ? stderr : stdout, "{}{}", prose("", loss->summary, 0),
             prose("", loss->effect, 0));
  if (!options.yes && !is_confirmed("accept the loss")) return Exit::kUsage;
  const json body = {{"by", options.author()}, {"comment", options.comment.text()}};
  ETCDMON_TRY(const auto accepted,
              monitor.post(fmt::format("/api/v1/losses/{}/accept", url_escape(id)), body));
  return print_answer(options.output, accepted, fmt::format("Loss {} accepted.\n", id));
}

Command accept_loss_command() {
  Command command{"accept-loss", "LOSS", "give up the data that a cluster has lost",
                  on_monitor(accept_loss)};
  command.notes =
      "After DataLost or DataRolledBack, next steps protect the members that may have the only "
      "copy of the data.\nThis command says what will be lost, asks, and ends that protection. It "
      "does not change anything in etcd.\n\nLOSS is the ID in the next step of `etcd-monitor "
      "status`. A later loss has another ID.\n\nExit code 0: accepted; 1: failed; 2: invalid "
      "flags or not confirmed.";
  return command;
}

}  // namespace

Command incident_command() {
  return {
      .name = "incident",
      .summary = "list, show and acknowledge incidents; add notes",
      .action = on_monitor(list_incidents),
      .aliases = {"incidents"},
      .notes = kAlertNotes,
      .examples =
          "  etcd-monitor incident list --cluster=prod --from=7d\n"
          "  etcd-monitor incident show 9f3b7a\n"
          "  etcd-monitor incident ack 9f3b7a --comment='on it'\n"
          "  etcd-monitor incident note 9f3b7a --comment='the disk of m2 was replaced'\n",
      .subcommands = {{"list", "", "list incidents (alerts with a common cause), open ones first",
                       on_monitor(list_incidents)},
                      {"show", "ID...", "show an incident: impact, next step, cause and timeline",
                       on_monitor(show_incidents)},
                      {"note", "ID...", "add the text of --comment to the timeline of an incident",
                       on_monitor(add_note)},
                      {"ack", "ID...", "acknowledge all alerts of an incident",
                       on_monitor(acknowledge_incidents)},
                      accept_loss_command()}};
}

}  // namespace etcdmon::cli
