#include "cli/alerts/alerts_subcommands.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/rules/about_monitor.hpp"
#include "base/printable_text.hpp"
#include "cli/command/command.hpp"
#include "cli/command/login_name.hpp"
#include "cli/output/incident_text.hpp"
#include "config/suggest.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::cli {

namespace {

using config::ParsedFlags;
using nlohmann::json;
using Arguments = std::span<const std::string>;

constexpr std::array<std::string_view, 3> kSeverities = {"info", "warning", "critical"};
constexpr std::array<std::string_view, 2> kStates = {"pending", "firing"};
constexpr std::string_view kDeadLetters = "/api/v1/alerts/dead-letters";

std::string text_of(const ParsedFlags& flags, std::string_view name) {
  const auto* value = flags.last(name);
  return value != nullptr ? *value : std::string();
}

std::string moment(const json& object, const char* name) {
  return relative_time(json_text_of(object, name));
}

std::ptrdiff_t rank(std::string_view severity) {
  return std::ranges::find(kSeverities, severity) - kSeverities.begin();
}

bool passes(const ParsedFlags& flags, const json& alert) {
  const auto severity = text_of(flags, "severity");
  const auto rule = text_of(flags, "rule");
  const auto state = text_of(flags, "state");
  return (severity.empty() || rank(json_text_of(alert, "severity")) >= rank(severity)) &&
         (rule.empty() || json_text_of(alert, "rule") == rule) &&
         (state.empty() || json_text_of(alert, "state") == state);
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
    known.push_back(json_text_of(each, "name"));
  if (std::ranges::find(known, rule) != known.end()) return {};
  const auto meant = config::closest(rule, known);
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("unknown rule \"{}\"; {}", rule,
                           meant.empty() ? "see etcd-monitor rules list"
                                         : fmt::format("did you mean {}?", meant)),
               Cause::kLocal};
}

int list(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  const auto alerts = alerts_with_handling(monitor, flags);
  if (!alerts) return report_failure(alerts.error());
  if (alerts->empty()) {
    if (const auto rule = check_rule_name(monitor, text_of(flags, "rule")); !rule)
      return report_failure(with_context(rule.error(), "--rule"));
  }
  if (wants_json(flags)) {
    print_as_json({{"alerts", *alerts}});
  } else {
    fmt::print("{}", alerts_text(*alerts, SystemClock{}.now().wall));
  }
  const auto limit = text_of(flags, "fail-on");
  const bool found = !limit.empty() && std::ranges::any_of(*alerts, [&](const json& alert) {
    return json_text_of(alert, "state") == "firing" &&
           rank(json_text_of(alert, "severity")) >= rank(limit);
  });
  return found ? kFound : kOk;
}

// The API filters by complete ids only. An id that matches nothing is left as it is.
Result<std::string> whole_alert_id(const MonitorClient& monitor, const std::string& given) {
  const auto story = monitor.get("/api/v1/alerts/" + url_escape(given));
  if (story) return json_text_of(story->value("alert", json()), "id");
  if (story.error().code == ErrorCode::kNotFound) return given;
  return with_context(story.error(), "--alert");
}

// Requests `path` with the given flags as query parameters of the same names.
Result<json> get_filtered(const MonitorClient& monitor, std::string path,
                          std::initializer_list<std::string_view> names, const ParsedFlags& flags) {
  for (const auto name : names) {
    auto value = text_of(flags, name);
    if (value.empty()) continue;
    if (name == "alert") {
      ETCDMON_TRY(value, whole_alert_id(monitor, value));
    }
    const char before = path.find('?') == std::string::npos ? '?' : '&';
    path += fmt::format("{}{}={}", before, name, url_escape(value));
  }
  return monitor.get(path);
}

int history(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  const auto answer = get_filtered(monitor, "/api/v1/alerts/history",
                                   {"cluster", "alert", "from", "to", "limit"}, flags);
  if (!answer) return report_failure(answer.error());
  if (wants_json(flags)) {
    print_as_json(*answer);
    return kOk;
  }
  std::vector<std::vector<std::string>> rows = {
      {"WHEN", "WHAT", "SEVERITY", "CLUSTER", "RULE", "SUMMARY"}};
  for (const auto& event : (*answer)["history"]) {
    const auto& alert = event["alert"];
    rows.push_back({moment(event, "at"), json_text_of(event, "what"),
                    json_text_of(alert, "severity"), json_text_of(alert, "cluster"),
                    json_text_of(alert, "rule"), json_text_of(alert, "summary")});
  }
  fmt::print("{}", rows.size() > 1 ? columns(rows) : "no matching alerts in the history\n");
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
    const int failure = report_failure(with_context(error, *id));
    if (code == kOk) code = failure;
    if (error.cause == Cause::kNone) continue;
    if (id + 1 != ids.end())
      report_failure(
          {error.code, fmt::format("not attempted: {}", fmt::join(id + 1, ids.end(), " "))});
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
          print_as_json(story);
        } else {
          fmt::print("{}", story_text(story, SystemClock{}.now().wall, TimeZone::local()));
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
  if (!answer) return report_failure(answer.error());
  if (wants_json(flags)) {
    print_as_json(*answer);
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

// `kind`: "alerts" or "incidents".
int acknowledge_each(const MonitorClient& monitor, const ParsedFlags& flags, Arguments ids,
                     std::string_view kind) {
  const auto body = body_with_reason(flags, "by");
  const auto changed = fmt::format("acknowledged by {}", json_text_of(body, "by"));
  return change_each(flags, ids, changed, [&](const std::string& id) {
    return monitor.post(fmt::format("/api/v1/{}/{}/ack", kind, url_escape(id)), body);
  });
}

int acknowledge(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  return acknowledge_each(monitor, flags, arguments, "alerts");
}

int acknowledge_incident(const MonitorClient& monitor, const ParsedFlags& flags, Arguments ids) {
  return acknowledge_each(monitor, flags, ids, "incidents");
}

// Objects as rows: each column is a heading and the member that it shows.
struct Column {
  const char* heading;
  const char* member;
  bool is_time = false;
};
constexpr bool kTime = true;

int show(const ParsedFlags& flags, const Result<json>& answer, const char* list_name,
         std::span<const Column> shown, std::string_view none) {
  if (!answer) return report_failure(answer.error());
  if (wants_json(flags)) {
    print_as_json(*answer);
    return kOk;
  }
  std::vector<std::vector<std::string>> rows(1);
  for (const auto& column : shown) rows[0].emplace_back(column.heading);
  for (const auto& object : answer->value(list_name, json::array())) {
    auto& row = rows.emplace_back();
    for (const auto& [heading, member, is_time] : shown) {
      const auto found = object.find(member);
      const bool texts = found != object.end() && found->is_array();
      row.push_back(texts
                        ? fmt::format("{}", fmt::join(found->get<std::vector<std::string>>(), ","))
                    : is_time ? moment(object, member)
                              : json_text_of(object, member));
    }
  }
  fmt::print("{}", rows.size() > 1 ? columns(rows) : fmt::format("{}\n", none));
  return kOk;
}

int acknowledgements(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {Column{"ALERT", "alert_id"}, Column{"BY", "by"},
                                 Column{"WHEN", "at", kTime}, Column{"ENDS", "until", kTime},
                                 Column{"COMMENT", "comment"}};
  return show(flags, monitor.get("/api/v1/alerts/acks"), "acknowledgements", kShown,
              "no alerts are acknowledged");
}

int channels(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {Column{"CHANNEL", "channel"},
                                 Column{"DELIVERED", "delivered"},
                                 Column{"FAILED", "failed_attempts"},
                                 Column{"DEAD", "dead_letters"},
                                 Column{"LAST", "last_delivered", kTime},
                                 Column{"FAILING SINCE", "failing_since", kTime},
                                 Column{"LAST ERROR", "last_error"}};
  const auto answer = monitor.get("/api/v1/alerts/channels");
  const int code = show(flags, answer, "channels", kShown, "no channels are enabled");
  const auto state = answer ? answer->value("state_db", json()) : json();
  if (state.is_object() && !wants_json(flags))
    fmt::print(
        "\nWrites to state.db have been failing since {}: {}. Notifications are being sent from "
        "memory; changes will be lost if the monitor restarts.\n",
        timeline_time(json_text_of(state, "failing_since")), json_text_of(state, "why"));
  return code;
}

int deliveries(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {Column{"WHEN", "at", kTime},  Column{"CHANNEL", "channel"},
                                 Column{"ATTEMPT", "attempt"}, Column{"RESULT", "result"},
                                 Column{"STATUS", "status"},   Column{"MS", "took_ms"},
                                 Column{"ALERTS", "alerts"},   Column{"REASON", "why"}};
  const auto limit = text_of(flags, "limit");
  const auto path =
      "/api/v1/alerts/deliveries?limit=" + (limit.empty() ? "100" : url_escape(limit));
  return show(flags, get_filtered(monitor, path, {"alert"}, flags), "deliveries", kShown,
              "no notifications have been sent yet");
}

int dead_letters(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {Column{"ID", "id"},
                                 Column{"CHANNEL", "channel"},
                                 Column{"SEVERITY", "severity"},
                                 Column{"STATUS", "status"},
                                 Column{"FAILED", "died_at", kTime},
                                 Column{"ATTEMPTS", "attempts"},
                                 Column{"REASON", "why"}};
  return show(flags, monitor.get(std::string(kDeadLetters) + "?limit=1000"), "dead_letters", kShown,
              "the dead-letter queue is empty");
}

// "all" stands for each one that there is.
Result<std::vector<std::string>> letters_named(const MonitorClient& monitor, Arguments arguments) {
  std::vector<std::string> ids(arguments.begin(), arguments.end());
  if (ids != std::vector<std::string>{"all"}) return ids;
  ids.clear();
  std::string cursor;
  do {
    ETCDMON_TRY(auto answer, monitor.get(fmt::format("{}?limit=1000{}", kDeadLetters, cursor)));
    for (const auto& letter : answer["dead_letters"]) ids.push_back(json_text_of(letter, "id"));
    const auto next = answer.value("next_cursor", json());
    cursor = next.is_string() ? "&cursor=" + next.get<std::string>() : std::string();
  } while (!cursor.empty());
  // The oldest first, as they were to be sent.
  std::ranges::reverse(ids);
  return ids;
}

int retry_dead(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  const auto ids = letters_named(monitor, arguments);
  if (!ids) return report_failure(ids.error());
  return change_each(flags, *ids, "requeued", [&](const std::string& id) {
    return monitor.post(fmt::format("{}/{}/retry", kDeadLetters, url_escape(id)), json::object());
  });
}

int drop_dead(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  const auto ids = letters_named(monitor, arguments);
  if (!ids) return report_failure(ids.error());
  return change_each(flags, *ids, "deleted", [&](const std::string& id) {
    return monitor.remove(fmt::format("{}/{}", kDeadLetters, url_escape(id)));
  });
}

// Whether the silence can mute alerts of this cluster.
bool applies_to_cluster(const json& silence, const std::string& cluster) {
  const auto matchers =
      promql::parse_matchers(silence.value("matchers", std::vector<std::string>()));
  return !matchers || std::ranges::all_of(*matchers, [&cluster](const promql::LabelMatcher& each) {
    return each.name() != "cluster" || each.matches({{"cluster", cluster}});
  });
}

int silences(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {
      Column{"ID", "id"},         Column{"STATE", "state"},       Column{"ENDS", "ends_at", kTime},
      Column{"BY", "created_by"}, Column{"MATCHERS", "matchers"}, Column{"COMMENT", "comment"}};
  auto answer = monitor.get("/api/v1/silences");
  if (const auto* const cluster = flags.last("cluster"); answer && cluster != nullptr) {
    json kept = json::array();
    for (auto& silence : (*answer)["silences"])
      if (applies_to_cluster(silence, *cluster)) kept.push_back(std::move(silence));
    (*answer)["silences"] = std::move(kept);
  }
  return show(flags, answer, "silences", kShown, "no silences found");
}

std::string equality_matcher(std::string_view label, const std::string& value) {
  return fmt::format("{}={}", label,
                     json(value).dump(-1, ' ', false, json::error_handler_t::replace));
}

// As in amtool, a word without an operator is the name of a rule.
Result<std::vector<std::string>> silence_matchers(const MonitorClient& monitor,
                                                  const ParsedFlags& flags, Arguments arguments) {
  std::vector<std::string> matchers;
  for (const auto& word : arguments) {
    const bool is_rule = word.find_first_of("=~") == std::string::npos;
    if (const auto known = is_rule ? check_rule_name(monitor, word) : Result<void>(); !known)
      return with_context(known.error(),
                          "expected a rule, LABEL=VALUE, --member=NAME or --alert=ID");
    matchers.push_back(is_rule ? equality_matcher("rule", word) : word);
  }
  if (const auto known = check_rule_name(monitor, text_of(flags, "rule")); !known)
    return with_context(known.error(), "--rule");
  for (const auto* const label : {"rule", "member", "cluster"})
    if (const auto* const value = flags.last(label))
      matchers.push_back(equality_matcher(label, *value));
  if (const auto* const id = flags.last("alert")) {
    ETCDMON_TRY(const auto story, monitor.get("/api/v1/alerts/" + url_escape(*id)));
    for (const auto* const label : {"rule", "cluster", "subject"}) {
      const auto value = json_text_of(story.value("alert", json()), label);
      if (!value.empty()) matchers.push_back(equality_matcher(label, value));
    }
  }
  return matchers;
}

int add_silence(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  const auto matchers = silence_matchers(monitor, flags, arguments);
  if (!matchers) return report_failure(matchers.error());
  auto body = body_with_reason(flags, "created_by");
  body.emplace("for", "1h");
  body["matchers"] = *matchers;
  const auto answer = monitor.post("/api/v1/silences", body);
  for (const auto& warning : answer ? answer->value("warnings", json::array()) : json::array())
    fmt::print(stderr, "warning: {}\n",
               printable_line(in_command_line_terms(warning.get<std::string>(), flags)));
  return done(
      flags, answer,
      answer ? fmt::format("{} ends {}", json_text_of(*answer, "id"), moment(*answer, "ends_at"))
             : std::string());
}

int expire_silence(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  return change_each(flags, arguments, "expired", [&](const std::string& id) {
    return monitor.remove("/api/v1/silences/" + url_escape(id));
  });
}

int incidents(const MonitorClient& monitor, const ParsedFlags& flags, Arguments) {
  constexpr std::array kShown = {Column{"ID", "id"}, Column{"BEGAN", "began_at", kTime},
                                 Column{"ENDED", "ended_at", kTime}, Column{"CLUSTER", "cluster"},
                                 Column{"INCIDENT", "headline"}};
  auto answer = get_filtered(monitor, "/api/v1/incidents",
                             {"cluster", "severity", "from", "to", "limit"}, flags);
  if (answer && !wants_json(flags)) {
    for (auto& incident : (*answer)["incidents"]) {
      incident["headline"] = headline_text(incident, SystemClock{}.now().wall);
      incident.emplace("began_at",
                       json_text_of(incident, "started_at"));  // for monitors up to 0.3.0
    }
  }
  return show(flags, answer, "incidents", kShown, "no matching incidents");
}

int show_incident(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  return for_each_id(
      arguments,
      [&](const std::string& id) { return monitor.get("/api/v1/incidents/" + url_escape(id)); },
      [&](const std::string&, const json& story) {
        if (wants_json(flags)) {
          print_as_json(story);
        } else {
          fmt::print("{}", incident_text(story, SystemClock{}.now().wall, TimeZone::local()));
        }
      });
}

int add_note(const MonitorClient& monitor, const ParsedFlags& flags, Arguments arguments) {
  if (text_of(flags, "comment").empty())
    return report_failure(Error{ErrorCode::kInvalidArgument,
                                "the note is missing; use --comment=TEXT", Cause::kLocal});
  const auto author = text_of(flags, "by");
  const json body = {{"by", author.empty() ? login_name() : author},
                     {"text", text_of(flags, "comment")}};
  return change_each(flags, arguments, "has a new note", [&](const std::string& id) {
    return monitor.post(fmt::format("/api/v1/incidents/{}/notes", url_escape(id)), body);
  });
}

constexpr AlertsSubcommand named(std::string_view words, AlertsSubcommand subcommand) {
  subcommand.words = words;
  return subcommand;
}

constexpr std::string_view kHandlingFlags = "by, comment, for";

constexpr std::array kIncidentSubcommands = {
    AlertsSubcommand{"list", "", "incidents (alerts with a common cause), open ones first",
                     &incidents, "cluster, severity, from, to, limit"},
    AlertsSubcommand{"show", "ID...", "one incident: impact, next step, cause and timeline",
                     &show_incident},
    AlertsSubcommand{"note", "ID...", "add the text of --comment to the timeline of an incident",
                     &add_note, "by, comment"},
    AlertsSubcommand{"ack", "ID...", "acknowledge all alerts of an incident", &acknowledge_incident,
                     kHandlingFlags}};

constexpr std::array kSilenceSubcommands = {
    AlertsSubcommand{"add", "MATCHER...", "mute matching alerts, including future ones",
                     &add_silence, "cluster, rule, member, alert, by, comment, for"},
    AlertsSubcommand{"list", "", "list silences, including scheduled and recently expired ones",
                     &silences, "cluster"},
    AlertsSubcommand{"expire", "ID...", "expire silences now", &expire_silence}};

constexpr std::array kAlertsSubcommands = {
    AlertsSubcommand{"list", "", "pending and firing alerts, most severe first", &list,
                     "cluster, severity, rule, state, fail-on"},
    AlertsSubcommand{"history", "", "alert state changes, newest first", &history,
                     "cluster, alert, from, to, limit"},
    AlertsSubcommand{"show", "ID...", "one alert with its state changes and notifications",
                     &show_alert},
    named("incidents", kIncidentSubcommands[0]),
    named("incident", kIncidentSubcommands[1]),
    kIncidentSubcommands[2],
    AlertsSubcommand{"deliveries", "", "delivery attempts, newest first", &deliveries,
                     "alert, limit"},
    AlertsSubcommand{"ack", "ID...", "acknowledge alerts to stop reminders and escalation",
                     &acknowledge, kHandlingFlags},
    AlertsSubcommand{"acks", "", "list acknowledgements", &acknowledgements},
    named("silence add", kSilenceSubcommands[0]),
    named("silence list", kSilenceSubcommands[1]),
    named("silence expire", kSilenceSubcommands[2]),
    AlertsSubcommand{"dead retry", "ID...|all", "requeue notifications from the dead-letter queue",
                     &retry_dead},
    AlertsSubcommand{"dead drop", "ID...|all", "delete notifications from the dead-letter queue",
                     &drop_dead},
    AlertsSubcommand{"dead", "",
                     "list the dead-letter queue (undeliverable notifications), newest first",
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

std::span<const AlertsSubcommand> alerts_subcommands() {
  return kAlertsSubcommands;
}

std::span<const AlertsSubcommand> incident_subcommands() {
  return kIncidentSubcommands;
}

std::span<const AlertsSubcommand> silence_subcommands() {
  return kSilenceSubcommands;
}

std::vector<config::Issue> check_alerts_subcommand_flags(const ParsedFlags& flags) {
  auto issues = check_output_flag(flags);
  for (const auto* name : {"severity", "fail-on"}) check_word(flags, name, kSeverities, issues);
  check_word(flags, "state", kStates, issues);
  return issues;
}

void add_handling(json& alerts, const json& acknowledged, const json& silences) {
  std::map<std::string, std::string> acknowledged_by;
  for (const auto& each : acknowledged.value("acknowledgements", json::array()))
    acknowledged_by[json_text_of(each, "alert_id")] = json_text_of(each, "by");
  std::map<std::string, std::vector<promql::LabelMatcher>> active;
  for (const auto& silence : silences.value("silences", json::array())) {
    auto matchers = promql::parse_matchers(silence.value("matchers", std::vector<std::string>()));
    if (json_text_of(silence, "state") == "active" && matchers)
      active.emplace(json_text_of(silence, "id"), *std::move(matchers));
  }
  for (auto& one : alerts) {
    const auto user = acknowledged_by.find(json_text_of(one, "id"));
    one["acknowledged_by"] = user == acknowledged_by.end() ? json() : json(user->second);
    const auto labels = one.value("labels", promql::Labels());
    const auto silence = std::ranges::find_if(
        active, [&](const auto& entry) { return promql::all_match(entry.second, labels); });
    one["silenced_by"] = silence == active.end() ? json() : json(silence->first);
  }
}

}  // namespace etcdmon::cli
