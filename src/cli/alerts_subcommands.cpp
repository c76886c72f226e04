#include "cli/detail/alerts_subcommands.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/label_matcher.hpp"
#include "alert/rules/about_monitor.hpp"
#include "base/printable_text.hpp"
#include "cli/command.hpp"
#include "cli/detail/incident_text.hpp"
#include "cli/detail/login_name.hpp"
#include "config/suggest.hpp"
#include "ctl/text/table.hpp"

namespace etcdmon::cli {

namespace {

using config::FlagSpec;
using config::ParsedFlags;
using nlohmann::json;
using Arguments = std::span<const std::string>;

constexpr std::array<std::string_view, 3> kSeverities = {"info", "warning", "critical"};
constexpr std::array<std::string_view, 2> kStates = {"pending", "firing"};
constexpr std::string_view kDeadLetters = "/api/v1/alerts/dead-letters";
constexpr std::array<std::string_view, 2> kFormats = {"simple", "json"};

std::string text_of(const ParsedFlags& flags, std::string_view name) {
  const auto* value = flags.last(name);
  return value != nullptr ? *value : std::string();
}

// The text of a member on one line; empty if it is missing or null.
std::string text_in(const json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return {};
  return printable_line(found->is_string() ? found->get<std::string>() : found->dump());
}

// Without fractions of seconds: 2026-03-02T03:12:44Z.
std::string moment(const json& object, const char* name) {
  constexpr std::size_t kSeconds = std::string_view("2026-03-02T03:12:44").size();
  auto text = text_in(object, name);
  const bool is_time = text.size() > kSeconds && text[10] == 'T' && text[kSeconds] == '.';
  return is_time ? text.substr(0, kSeconds) + "Z" : text;
}

std::ptrdiff_t rank(std::string_view severity) {
  return std::ranges::find(kSeverities, severity) - kSeverities.begin();
}

int failed(const Error& error) {
  fmt::print(stderr, "etcd-monitor alerts: {}\n", error.message);
  return error.code == ErrorCode::kInvalidArgument ? kUsage : kUnhealthy;
}

void print_json(const json& document) {
  fmt::print("{}\n", document.dump(2));
}

bool passes(const ParsedFlags& flags, const json& alert) {
  const auto severity = text_of(flags, "severity");
  const auto rule = text_of(flags, "rule");
  const auto state = text_of(flags, "state");
  return (severity.empty() || rank(text_in(alert, "severity")) >= rank(severity)) &&
         (rule.empty() || text_in(alert, "rule") == rule) &&
         (state.empty() || text_in(alert, "state") == state);
}

Result<json> all_alerts(const MonitorClient& monitor, const ParsedFlags& flags) {
  const auto* const cluster = flags.last("cluster");
  const auto query = cluster == nullptr ? std::string() : "?cluster=" + url_escape(*cluster);
  ETCDMON_TRY(auto answer, monitor.get("/api/v1/alerts" + query));
  json all = json::array();
  for (auto& alert : answer["alerts"]) {
    if (passes(flags, alert)) all.push_back(std::move(alert));
  }
  return all;
}

Result<json> alerts_with_handling(const MonitorClient& monitor, const ParsedFlags& flags) {
  ETCDMON_TRY(auto alerts, all_alerts(monitor, flags));
  if (alerts.empty()) return alerts;
  ETCDMON_TRY(const auto acknowledged, monitor.get("/api/v1/alerts/acks"));
  ETCDMON_TRY(const auto silences, monitor.get("/api/v1/silences"));
  add_handling(alerts, acknowledged, silences);
  return alerts;
}

// An empty list because of a misspelt rule would look like good news.
Result<void> check_rule_name(const MonitorClient& monitor, const std::string& rule) {
  if (rule.empty() || alert::is_about_monitor(rule)) return {};
  ETCDMON_TRY(const auto answer, monitor.get("/api/v1/rules"));
  std::vector<std::string> known;
  for (const auto& each : answer.value("rules", json::array()))
    known.push_back(text_in(each, "name"));
  if (std::ranges::find(known, rule) != known.end()) return {};
  const auto meant = config::closest(rule, known);
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("--rule: there is no rule \"{}\"; {}", rule,
                           meant.empty() ? "see etcd-monitor rules list"
                                         : fmt::format("did you mean {}?", meant)),
               Cause::kLocal};
}

int list(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  const auto alerts = alerts_with_handling(monitor, flags);
  if (!alerts) return failed(alerts.error());
  if (alerts->empty()) {
    if (const auto rule = check_rule_name(monitor, text_of(flags, "rule")); !rule)
      return failed(rule.error());
  }
  if (wants_json(flags)) {
    print_json({{"alerts", *alerts}});
  } else {
    fmt::print("{}", alerts_text(*alerts));
  }
  const auto limit = text_of(flags, "fail-on");
  const bool found = !limit.empty() && std::ranges::any_of(*alerts, [&](const json& alert) {
    return text_in(alert, "state") == "firing" && rank(text_in(alert, "severity")) >= rank(limit);
  });
  return found ? kFound : kOk;
}

// The path with the given flags as query parameters of the same names.
std::string with_filters(std::string path, std::initializer_list<const char*> names,
                         const ParsedFlags& flags) {
  char before = '?';
  for (const auto* name : names) {
    const auto value = text_of(flags, name);
    if (!value.empty())
      path += fmt::format("{}{}={}", std::exchange(before, '&'), name, url_escape(value));
  }
  return path;
}

int history(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  const auto answer = monitor.get(
      with_filters("/api/v1/alerts/history", {"cluster", "alert", "from", "to", "limit"}, flags));
  if (!answer) return failed(answer.error());
  if (wants_json(flags)) {
    print_json(*answer);
    return kOk;
  }
  std::vector<std::vector<std::string>> rows = {
      {"AT", "WHAT", "SEVERITY", "CLUSTER", "RULE", "SUMMARY"}};
  for (const auto& event : (*answer)["history"]) {
    const auto& alert = event["alert"];
    rows.push_back({moment(event, "at"), text_in(event, "what"), text_in(alert, "severity"),
                    text_in(alert, "cluster"), text_in(alert, "rule"), text_in(alert, "summary")});
  }
  fmt::print("{}", rows.size() > 1 ? columns(rows) : "nothing yet\n");
  return kOk;
}

// Sends one request for each id, also after one that was refused. Ends if no monitor answers.
// Returns the exit code of the first failure.
int for_each_id(Arguments ids, const std::function<Result<json>(const std::string&)>& ask,
                const std::function<void(const std::string&, const json&)>& print) {
  int code = kOk;
  for (auto id = ids.begin(); id != ids.end(); ++id) {
    const auto answer = ask(*id);
    if (answer) {
      print(*id, *answer);
      continue;
    }
    const auto& error = answer.error();
    const int failure = failed(with_context(error, *id));
    if (code == kOk) code = failure;
    if (error.cause == Cause::kNone) continue;
    if (id + 1 != ids.end())
      fmt::print(stderr, "etcd-monitor alerts: not tried: {}\n", fmt::join(id + 1, ids.end(), " "));
    break;
  }
  return code;
}

int show_alert(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  return for_each_id(
      arguments,
      [&](const std::string& id) { return monitor.get("/api/v1/alerts/" + url_escape(id)); },
      [&](const std::string&, const json& story) {
        if (wants_json(flags)) {
          print_json(story);
        } else {
          fmt::print("{}", story_text(story));
        }
      });
}

json body_with_reason(const ParsedFlags& flags, const char* who) {
  const auto given = text_of(flags, "by");
  json body = {{who, given.empty() ? login_name() : given}};
  if (const auto* comment = flags.last("comment")) body["comment"] = *comment;
  if (const auto* duration = flags.last("for")) body["for"] = *duration;
  return body;
}

int done(const ParsedFlags& flags, const Result<json>& answer, const std::string& message) {
  if (!answer) return failed(answer.error());
  if (wants_json(flags)) {
    print_json(*answer);
  } else {
    fmt::print("{}\n", message);
  }
  return kOk;
}

// Changes the object of each id, and prints "ID `changed`".
int change_each(const ParsedFlags& flags, Arguments ids, std::string_view changed,
                const std::function<Result<json>(const std::string&)>& change) {
  return for_each_id(ids, change, [&](const std::string& id, const json& answer) {
    done(flags, answer, fmt::format("{} {}", id, changed));
  });
}

int acknowledge(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  const auto body = body_with_reason(flags, "by");
  const auto changed = fmt::format("is acknowledged by {}", text_in(body, "by"));
  return change_each(flags, arguments, changed, [&](const std::string& id) {
    return monitor.post(fmt::format("/api/v1/alerts/{}/ack", url_escape(id)), body);
  });
}

// Objects as rows: each column is a heading and the member that it shows.
using Column = std::pair<const char*, const char*>;
int show(const ParsedFlags& flags, const Result<json>& answer, const char* list_name,
         std::span<const Column> shown, std::string_view none) {
  if (!answer) return failed(answer.error());
  if (wants_json(flags)) {
    print_json(*answer);
    return kOk;
  }
  std::vector<std::vector<std::string>> rows(1);
  for (const auto& [heading, member] : shown) rows[0].emplace_back(heading);
  for (const auto& object : answer->value(list_name, json::array())) {
    auto& row = rows.emplace_back();
    for (const auto& [heading, member] : shown) {
      const auto found = object.find(member);
      const bool texts = found != object.end() && found->is_array();
      row.push_back(texts
                        ? fmt::format("{}", fmt::join(found->get<std::vector<std::string>>(), ","))
                        : moment(object, member));
    }
  }
  fmt::print("{}", rows.size() > 1 ? columns(rows) : fmt::format("{}\n", none));
  return kOk;
}

int acknowledgements(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {Column{"ALERT", "alert_id"}, Column{"BY", "by"},
                                 Column{"AT", "at"}, Column{"UNTIL", "until"},
                                 Column{"COMMENT", "comment"}};
  return show(flags, monitor.get("/api/v1/alerts/acks"), "acknowledgements", kShown,
              "no alert is acknowledged");
}

int channels(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {
      Column{"CHANNEL", "channel"},        Column{"DELIVERED", "delivered"},
      Column{"FAILED", "failed_attempts"}, Column{"DEAD", "dead_letters"},
      Column{"LAST", "last_delivered"},    Column{"FAILING SINCE", "failing_since"},
      Column{"LAST ERROR", "last_error"}};
  const auto answer = monitor.get("/api/v1/alerts/channels");
  const int code = show(flags, answer, "channels", kShown, "no channel is enabled");
  const auto state = answer ? answer->value("state_db", json()) : json();
  if (state.is_object() && !wants_json(flags))
    fmt::print(
        "\nstate.db cannot be written since {}: {}. Notifications are sent from memory; changes "
        "are "
        "lost if the monitor restarts.\n",
        moment(state, "failing_since"), text_in(state, "why"));
  return code;
}

int deliveries(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {Column{"AT", "at"},         Column{"CHANNEL", "channel"},
                                 Column{"TRY", "attempt"},   Column{"RESULT", "result"},
                                 Column{"STATUS", "status"}, Column{"MS", "took_ms"},
                                 Column{"ALERTS", "alerts"}, Column{"WHY", "why"}};
  const auto alert = text_of(flags, "alert");
  const auto limit = text_of(flags, "limit");
  const auto path = fmt::format("/api/v1/alerts/deliveries?limit={}{}{}",
                                limit.empty() ? "100" : url_escape(limit),
                                alert.empty() ? "" : "&alert=", url_escape(alert));
  return show(flags, monitor.get(path), "deliveries", kShown, "no notification was sent yet");
}

int dead_letters(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {
      Column{"ID", "id"},         Column{"CHANNEL", "channel"}, Column{"SEVERITY", "severity"},
      Column{"STATUS", "status"}, Column{"DIED", "died_at"},    Column{"TRIES", "attempts"},
      Column{"WHY", "why"}};
  return show(flags, monitor.get(std::string(kDeadLetters) + "?limit=1000"), "dead_letters", kShown,
              "there are no dead letters");
}

// "all" stands for each one that there is.
Result<std::vector<std::string>> letters_named(const MonitorClient& monitor, Arguments arguments) {
  std::vector<std::string> ids(arguments.begin(), arguments.end());
  if (ids != std::vector<std::string>{"all"}) return ids;
  ids.clear();
  std::string cursor;
  do {
    ETCDMON_TRY(auto answer, monitor.get(fmt::format("{}?limit=1000{}", kDeadLetters, cursor)));
    for (const auto& letter : answer["dead_letters"]) ids.push_back(text_in(letter, "id"));
    const auto next = answer.value("next_cursor", json());
    cursor = next.is_string() ? "&cursor=" + next.get<std::string>() : std::string();
  } while (!cursor.empty());
  // The oldest first, as they were to be sent.
  std::ranges::reverse(ids);
  return ids;
}

int retry_dead(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  const auto ids = letters_named(monitor, arguments);
  if (!ids) return failed(ids.error());
  return change_each(flags, *ids, "is queued again", [&](const std::string& id) {
    return monitor.post(fmt::format("{}/{}/retry", kDeadLetters, url_escape(id)), json::object());
  });
}

int drop_dead(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  const auto ids = letters_named(monitor, arguments);
  if (!ids) return failed(ids.error());
  return change_each(flags, *ids, "is deleted", [&](const std::string& id) {
    return monitor.remove(fmt::format("{}/{}", kDeadLetters, url_escape(id)));
  });
}

int silences(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {
      Column{"ID", "id"},         Column{"STATE", "state"},       Column{"ENDS", "ends_at"},
      Column{"BY", "created_by"}, Column{"MATCHERS", "matchers"}, Column{"COMMENT", "comment"}};
  return show(flags, monitor.get("/api/v1/silences"), "silences", kShown, "there are no silences");
}

int add_silence(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  auto body = body_with_reason(flags, "created_by");
  if (!body.contains("for")) {
    return failed(Error{ErrorCode::kInvalidArgument, "a duration is required, for example --for=2h",
                        Cause::kLocal});
  }
  body["matchers"] = std::vector<std::string>(arguments.begin(), arguments.end());
  const auto answer = monitor.post("/api/v1/silences", body);
  for (const auto& warning : answer ? answer->value("warnings", json::array()) : json::array())
    fmt::print(stderr, "warning: {}\n", printable_line(warning.get<std::string>()));
  return done(flags, answer,
              answer
                  ? fmt::format("{} until {}", text_in(*answer, "id"), moment(*answer, "ends_at"))
                  : std::string());
}

int expire_silence(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  return change_each(flags, arguments, "has ended", [&](const std::string& id) {
    return monitor.remove("/api/v1/silences/" + url_escape(id));
  });
}

int incidents(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {Column{"ID", "id"}, Column{"BEGAN", "began_at"},
                                 Column{"ENDED", "ended_at"}, Column{"CLUSTER", "cluster"},
                                 Column{"INCIDENT", "headline"}};
  auto answer = monitor.get(
      with_filters("/api/v1/incidents", {"cluster", "severity", "from", "to", "limit"}, flags));
  if (answer && !wants_json(flags)) {
    for (auto& incident : (*answer)["incidents"]) {
      incident["headline"] = headline_text(incident, SystemClock{}.now().wall);
      incident.emplace("began_at", text_in(incident, "started_at"));  // for monitors up to 0.3.0
    }
  }
  return show(flags, answer, "incidents", kShown, "there were no incidents");
}

int show_incident(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  return for_each_id(
      arguments,
      [&](const std::string& id) { return monitor.get("/api/v1/incidents/" + url_escape(id)); },
      [&](const std::string&, const json& story) {
        if (wants_json(flags)) {
          print_json(story);
        } else {
          fmt::print("{}", incident_text(story, SystemClock{}.now().wall, TimeZone::local()));
        }
      });
}

int add_note(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  if (text_of(flags, "comment").empty())
    return failed(
        Error{ErrorCode::kInvalidArgument, "a text is required: --comment=TEXT", Cause::kLocal});
  const auto author = text_of(flags, "by");
  const json body = {{"by", author.empty() ? login_name() : author},
                     {"text", text_of(flags, "comment")}};
  return change_each(flags, arguments, "has a new note", [&](const std::string& id) {
    return monitor.post(fmt::format("/api/v1/incidents/{}/notes", url_escape(id)), body);
  });
}

constexpr std::array kAlertsSubcommands = {
    AlertsSubcommand{"list", "", "pending and firing alerts, the most severe first", &list},
    AlertsSubcommand{"history", "", "state changes of alerts, the newest first", &history},
    AlertsSubcommand{"show", "ID...", "one alert with its state changes and notifications",
                     &show_alert},
    AlertsSubcommand{"incidents", "", "alerts with one cause, open ones first", &incidents},
    AlertsSubcommand{"incident", "ID...", "one incident: impact, next step, cause and timeline",
                     &show_incident},
    AlertsSubcommand{"note", "ID...", "add the text of --comment to the timeline of an incident",
                     &add_note},
    AlertsSubcommand{"deliveries", "", "delivery attempts, the newest first", &deliveries},
    AlertsSubcommand{"ack", "ID...", "acknowledge alerts: no reminders, no escalation",
                     &acknowledge},
    AlertsSubcommand{"acks", "", "list acknowledgements", &acknowledgements},
    AlertsSubcommand{"silence add", "MATCHER...", "mute matching alerts for the duration --for",
                     &add_silence},
    AlertsSubcommand{"silence list", "", "list silences, also future and recently ended ones",
                     &silences},
    AlertsSubcommand{"silence expire", "ID...", "end silences", &expire_silence},
    AlertsSubcommand{"dead retry", "ID...|all", "put dead letters back into their queue",
                     &retry_dead},
    AlertsSubcommand{"dead drop", "ID...|all", "forget them", &drop_dead},
    AlertsSubcommand{"dead", "",
                     "list dead letters: notifications that were given up, the newest first",
                     &dead_letters},
    AlertsSubcommand{"channels", "", "status of the notification channels", &channels},
};

template <std::size_t N>
void check_word(const ParsedFlags& flags, const char* name,
                const std::array<std::string_view, N>& known, std::vector<config::Issue>& issues) {
  const auto value = text_of(flags, name);
  if (value.empty() || std::ranges::find(known, value) != known.end()) return;
  issues.push_back({{fmt::format("--{}", name), 0},
                    {},
                    fmt::format("\"{}\" is not one of {}", value, fmt::join(known, ", "))});
}

}  // namespace

bool wants_json(const ParsedFlags& flags) {
  return text_of(flags, "w") == "json" || text_of(flags, "write-out") == "json";
}

std::span<const AlertsSubcommand> alerts_subcommands() {
  return kAlertsSubcommands;
}

std::vector<FlagSpec> alerts_subcommand_flags() {
  return {
      {"w", "format", "Output format: simple or json.", "simple", "", "Alerts"},
      {"write-out", "format", "Same as -w.", "simple", "", "Alerts"},
      {"cluster", "name", "Only alerts of this cluster.", "", "", "Alerts"},
      {"severity", "severity", "list, incidents: minimum severity.", "", "", "Alerts"},
      {"rule", "name", "list: only this rule.", "", "", "Alerts"},
      {"state", "state", "list: only pending or only firing alerts.", "", "", "Alerts"},
      {"fail-on", "severity", "list: exit with 3 if an alert with at least this severity fires.",
       "", "", "Alerts"},
      {"alert", "ID", "history, deliveries: only this alert.", "", "", "Alerts"},
      {"from", "time", "history, incidents: start time, RFC 3339.", "", "", "Alerts"},
      {"to", "time", "history, incidents: end time, RFC 3339.", "", "", "Alerts"},
      {"limit", "count", "history, incidents, deliveries: maximum number of entries, 1 to 1000.",
       "", "", "Alerts"},
      {"by", "name", "ack, note, silence add: your name. Default: the system user.", "", "",
       "Alerts"},
      {"comment", "text", "ack, silence add: the reason. note: its text.", "", "", "Alerts"},
      {"for", "duration", "ack, silence add: duration, for example 2h.", "", "", "Alerts"}};
}

std::vector<config::Issue> check_alerts_subcommand_flags(const ParsedFlags& flags) {
  std::vector<config::Issue> issues;
  for (const auto* name : {"w", "write-out"}) check_word(flags, name, kFormats, issues);
  for (const auto* name : {"severity", "fail-on"}) check_word(flags, name, kSeverities, issues);
  check_word(flags, "state", kStates, issues);
  return issues;
}

void add_handling(json& alerts, const json& acknowledged, const json& silences) {
  std::map<std::string, std::string> acknowledged_by;
  for (const auto& each : acknowledged.value("acknowledgements", json::array()))
    acknowledged_by[text_in(each, "alert_id")] = text_in(each, "by");
  std::map<std::string, std::vector<alert::LabelMatcher>> active;
  for (const auto& silence : silences.value("silences", json::array())) {
    auto matchers = alert::parse_matchers(silence.value("matchers", std::vector<std::string>()));
    if (text_in(silence, "state") == "active" && matchers)
      active.emplace(text_in(silence, "id"), *std::move(matchers));
  }
  for (auto& one : alerts) {
    const auto user = acknowledged_by.find(text_in(one, "id"));
    one["acknowledged_by"] = user == acknowledged_by.end() ? json() : json(user->second);
    const auto labels = one.value("labels", alert::Labels());
    const auto silence = std::ranges::find_if(
        active, [&](const auto& entry) { return alert::all_match(entry.second, labels); });
    one["silenced_by"] = silence == active.end() ? json() : json(silence->first);
  }
}

std::string alerts_text(const json& alerts) {
  if (alerts.empty()) return "no alert is pending or firing\n";
  std::vector<std::vector<std::string>> rows = {
      {"ID", "SEVERITY", "STATE", "SINCE", "CLUSTER", "RULE"}};
  for (const auto& alert : alerts) {
    const bool fires = text_in(alert, "state") == "firing";
    rows.push_back({text_in(alert, "id"), text_in(alert, "severity"), text_in(alert, "state"),
                    moment(alert, fires ? "firing_since" : "pending_since"),
                    text_in(alert, "cluster"), text_in(alert, "rule")});
  }
  const auto lines = columns(rows);
  std::string out;
  std::size_t begin = 0;
  for (std::size_t row = 0; row < rows.size(); ++row) {
    const auto end = lines.find('\n', begin) + 1;
    out += lines.substr(begin, end - begin);
    begin = end;
    if (row == 0) continue;
    const auto& alert = alerts[row - 1];
    out += fmt::format("    {}\n", text_in(alert, "summary"));
    if (const auto by = text_in(alert, "acknowledged_by"); !by.empty())
      out += fmt::format("    acknowledged by {}\n", by);
    if (const auto by = text_in(alert, "silenced_by"); !by.empty())
      out += fmt::format("    muted by silence {}\n", by);
  }
  return out;
}

std::string story_text(const json& story) {
  const auto& alert = story["alert"];
  auto out = fmt::format("{}  {} {} on {}\n", text_in(alert, "id"), text_in(alert, "severity"),
                         text_in(alert, "rule"), text_in(alert, "cluster"));
  const auto line = [&out](std::string_view name, const std::string& text) {
    if (!text.empty()) out += fmt::format("{:<10}{}\n", name, text);
  };
  line("state", text_in(alert, "state"));
  line("of", text_in(alert, "subject"));
  line("summary", text_in(alert, "summary"));
  line("detail", text_in(alert, "detail"));
  line("runbook", text_in(alert, "runbook"));
  line("muted by", text_in(story, "muted_by"));
  const auto& acknowledged = story["acknowledgement"];
  if (acknowledged.is_object())
    line("looked at",
         fmt::format("by {} since {}", text_in(acknowledged, "by"), moment(acknowledged, "at")));
  std::vector<std::vector<std::string>> rows;
  for (const auto& step : story["transitions"])
    rows.push_back({text_in(step, "at"), text_in(step, "what"), text_in(step, "severity"),
                    text_in(step, "summary")});
  for (const auto& delivery : story["deliveries"]) {
    const auto why = text_in(delivery, "why");
    rows.push_back({text_in(delivery, "at"), "-> " + text_in(delivery, "channel"),
                    text_in(delivery, "result"),
                    why.empty() ? fmt::format("in {} ms", text_in(delivery, "took_ms")) : why});
  }
  // Times in RFC 3339 are in order as texts, but for the Z behind them.
  std::ranges::stable_sort(
      rows, {}, [](const auto& row) { return row.front().substr(0, row.front().find('Z')); });
  return out + "\n" + columns(rows);
}

std::string columns(std::vector<std::vector<std::string>> rows) {
  for (auto& row : rows) std::ranges::transform(row, row.begin(), printable_line);
  std::vector<std::size_t> widths;
  for (const auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], ctl::display_width(row[i]));
  }
  std::string out;
  for (const auto& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      line += row[i];
      line.append(widths[i] - ctl::display_width(row[i]) + 2, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    out += line + '\n';
  }
  return out;
}

}  // namespace etcdmon::cli
