#include "notify/console.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/rule.hpp"
#include "alert/words/notified_alert.hpp"
#include "alert/words/runbooks/runbooks.hpp"
#include "base/printable_text.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using model::AlertEvent;
using model::Severity;

std::string_view word_of(AlertEvent::What what) {
  switch (what) {
    case AlertEvent::What::kPending:
      return "PENDING";
    case AlertEvent::What::kFiring:
      return "FIRING";
    case AlertEvent::What::kChanged:
      return "WORSE";
    case AlertEvent::What::kResolved:
      return "RESOLVED";
  }
  return "FIRING";
}

log::Level level_of(const AlertEvent& event) {
  if (event.what == AlertEvent::What::kPending) return log::Level::kDebug;
  const bool is_harmless =
      event.what == AlertEvent::What::kResolved || event.alert.severity == Severity::kInfo;
  return is_harmless ? log::Level::kInfo : log::Level::kWarn;
}

log::Level level_of_line(Severity severity, bool recovered) {
  if (recovered || severity == Severity::kInfo) return log::Level::kInfo;
  return severity == Severity::kWarning ? log::Level::kWarn : log::Level::kError;
}

std::string_view colour_of(Severity severity, bool recovered) {
  if (recovered) return "\x1b[32m";
  switch (severity) {
    case Severity::kInfo:
      return "";
    case Severity::kWarning:
      return "\x1b[33m";
    case Severity::kCritical:
      return "\x1b[31;1m";
  }
  return "";
}

bool is_recovery(model::EventKind kind) {
  using model::EventKind;
  return kind == EventKind::kMemberUp || kind == EventKind::kMemberReconnected ||
         kind == EventKind::kAlarmCleared || kind == EventKind::kVerdictCleared;
}

// A group for each incident, with neither delays nor reminders.
alert::RoutingOptions console_routing() {
  alert::RoutingOptions options;
  options.root.channels = {"console"};
  options.root.group_by = {"alertname", "cluster", "subject"};
  options.root.group_interval = options.dedup_window = Duration(0);
  options.root.repeat_interval = std::chrono::years(10);
  return options;
}

// Whether an alert says the same: it fires at once, or is about to resolve.
bool is_said_by_alert(const model::Event& event, const model::ClusterView& view) {
  using enum model::EventKind;
  // The lines about the member say as much, and the end of a cause is only known a minute later.
  // The next step of the alert has the observations.
  if (event.kind == kCauseEnded || event.kind == kWritesFell || event.kind == kValueRose ||
      event.kind == kValueFell || (event.kind == kCauseFound && event.subject == "member_down"))
    return true;
  const bool is_raised = event.kind == kVerdictRaised || event.kind == kAlarmRaised;
  if (!is_raised && event.kind != kVerdictCleared && event.kind != kAlarmCleared) return false;
  return std::ranges::any_of(*view.alerts, [&](const model::AlertPtr& alert) {
    if (alert->state != model::AlertState::kFiring || alert->subject != event.subject) return false;
    if (is_raised) return alert->summary == event.text;
    const auto* const rule = alert::find_rule(alert->rule);
    return rule != nullptr && rule->check &&
           std::ranges::none_of(view.assessment.verdicts, [&](const model::Verdict& verdict) {
             return verdict.check == rule->check && verdict.subject == event.subject;
           });
  });
}

}  // namespace

Console::Console(Options options, Logger logger)
    : options_(std::move(options)), logger_(std::move(logger)), router_(console_routing()) {}

Console::Line Console::line_of(std::string_view word, const model::NotifiedAlert& alert,
                               WallTime at) {
  // The summary of a user's rule begins with "Resolved after 40 s".
  std::string_view summary = alert.summary;
  if (alert.resolved && summary.starts_with("Resolved after "))
    summary.remove_prefix(summary.find(' ') + 1);
  return {.at = at,
          .severity = alert.severity,
          .cluster = alert.cluster,
          .text = fmt::format("{} {}", word, summary),
          .advice = alert.resolved ? "" : alert.next.text,
          .rule = alert.rule,
          .runbook = alert.resolved ? "" : alert::runbook_reference(alert.runbook),
          .recovered = alert.resolved};
}

void Console::print(Line line) {
  if (options_.structured) return;
  auto text = std::move(line.text);
  auto& last_advice = advice_[line.cluster];
  if (line.recovered) last_advice.clear();
  if (!line.advice.empty() && line.advice != last_advice) {
    text += " " + line.advice;
    last_advice = std::move(line.advice);
  }
  std::vector<log::Field> fields;
  if (!line.cluster.empty()) fields.emplace_back("cluster", line.cluster);
  fields.emplace_back("severity", model::name_of(line.severity));
  if (!line.rule.empty()) fields.emplace_back("rule", line.rule);
  if (!line.runbook.empty()) fields.emplace_back("runbook", line.runbook);
  text = log::format_line(log::Format::kConsole, to_rfc3339(line.at),
                          level_of_line(line.severity, line.recovered), printable_line(text),
                          fields, {});
  const auto colour =
      options_.colours ? colour_of(line.severity, line.recovered) : std::string_view();
  options_.write(fmt::format("{}{}{}\n", colour, text, colour.empty() ? "" : "\x1b[0m"));
}

void Console::print(const model::Notification& message) {
  using enum AlertEvent::What;
  auto remains = message.remains;
  for (const auto& incident : incidents_of(message)) {
    const auto& first = *incident.alerts.front();
    const auto what = first.resolved ? kResolved : message.got_worse ? kChanged : kFiring;
    auto line = line_of(word_of(what), first, message.created_at);
    for (const auto& remaining : std::exchange(remains, {})) line.text += " " + remaining;
    if (!first.resolved) {
      line.severity = incident.severity();
      // When it gets worse, the other alerts have their lines already.
      for (const auto& other : part_of(incident, {}).list)
        if (!message.got_worse) line.text += " Also: " + other;
    }
    print(std::move(line));
  }
}

void Console::print(const std::vector<AlertEvent>& events,
                    std::span<const alert::ProblemPtr> problems, Now now) {
  for (const auto& event : events) {
    write_to_log(event);
    const auto& alert = event.alert;
    const bool is_pending = event.what == AlertEvent::What::kPending;
    // Users' rules imply nothing, and an alert from before a restart is not printed again.
    if (alert.state == model::AlertState::kFiring && alert::find_rule(alert.rule) != nullptr)
      routed_.insert(alert.id);
    if (is_pending ? logger_.enabled(log::Level::kDebug) : !routed_.contains(alert.id))
      print(line_of(word_of(event.what), alert::to_notified(alert), event.at));
  }
  for (const auto& problem : problems) route(*problem, now);
  for (const auto& message : router_.step(now).notifications) print(message);
}

void Console::route(const alert::ProblemRecord& problem, Now now) {
  const auto is_routed = [this](const alert::Report& one) {
    return routed_.contains(one.alert->id);
  };
  if (std::ranges::none_of(problem.reports, is_routed)) return;
  auto copy = std::make_shared<alert::ProblemRecord>(problem);
  for (auto& report : copy->reports) {
    report.answer = {};  // a new cause has the line of its event
    if (problem.is_over()) routed_.erase(report.alert->id);
  }
  const alert::ProblemPtr routed = std::move(copy);
  router_.note_problems({&routed, 1}, now);
}

void Console::write_to_log(const AlertEvent& event) const {
  if (!options_.structured) return;
  const auto& alert = event.alert;
  logger_.write(level_of(event), "alert",
                {{"what", model::name_of(event.what)},
                 {"alert_id", alert.id},
                 {"cluster", alert.cluster},
                 {"rule", alert.rule},
                 {"subject", alert.subject},
                 {"severity", model::name_of(alert.severity)},
                 {"summary", alert.summary},
                 {"next", alert.next->text},
                 {"runbook", alert.runbook}});
}

void Console::print(const model::Event& event, const model::ClusterView* view) {
  const bool is_own_work =
      event.kind == model::EventKind::kBackupMade && !logger_.enabled(log::Level::kInfo);
  if (!is_own_work && (view == nullptr || !is_said_by_alert(event, *view))) {
    const bool has_advice = event.severity > Severity::kInfo && view != nullptr &&
                            view->conclusion.lead &&
                            view->conclusion.lead->subject == event.subject;
    print(Line{.at = event.at,
               .severity = event.severity,
               .cluster = event.cluster,
               .text = event.text,
               .advice = has_advice ? view->conclusion.lead->advice.text : "",
               .recovered = is_recovery(event.kind)});
  }
  if (!options_.structured) return;
  logger_.write(log::Level::kInfo, "event",
                {{"kind", model::name_of(event.kind)},
                 {"cluster", event.cluster},
                 {"subject", event.subject},
                 {"severity", model::name_of(event.severity)},
                 {"text", event.text}});
}

}  // namespace etcdmon::notify
