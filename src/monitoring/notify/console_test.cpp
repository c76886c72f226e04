#include "notify/console.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "notify/testing/assigned_alerts.hpp"

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

using What = model::AlertEvent::What;

struct Log final : log::Sink {
  void write(log::Level at, std::string_view message, const std::vector<log::Field>& bound,
             std::initializer_list<log::Field> fields) override {
    if (enabled(at)) text += log::format_line(log::Format::kJson, "", at, message, bound, fields);
  }
  bool enabled(log::Level at) const override { return at >= level; }
  void set_level(log::Level to) override { level = to; }
  void flush() override {}

  log::Level level = log::Level::kInfo;
  std::string text;
};

struct Terminal {
  explicit Terminal(bool colours = false, bool structured = false)
      : console({.write = [this](const std::string& line) { printed += line; },
                 .colours = colours,
                 .structured = structured},
                Logger(log)) {}

  // What was printed since the last call.
  std::string read() { return std::exchange(printed, {}); }
  std::string step(std::vector<model::AlertEvent> events) {
    now = {now.steady + 1min, now.wall + 1min};
    for (const auto& event : events) {
      state[event.alert.id].alert = event.alert;
      if (event.what == What::kResolved) state.erase(event.alert.id);
    }
    (void)assign_incidents(book, problems, events, state, now);
    console.print(events, problems.step({events, state, book}, now), now);
    return read();
  }

  std::string printed;
  std::shared_ptr<Log> log = std::make_shared<Log>();
  Console console;
  alert::EngineState state;
  alert::IncidentBook book;
  alert::ProblemBook problems;
  Now now{SteadyTime(1h), WallTime(1'760'178'600s)};
};

std::string written(bool colours, const model::AlertEvent& event) {
  return Terminal(colours).step({event});
}

model::AlertEvent transition(What what, const std::string& rule, const std::string& subject) {
  using enum model::AlertState;
  model::AlertEvent event{.what = what, .alert = {}, .at = WallTime(1'760'178'600s)};
  auto& alert = event.alert;
  alert.id = rule + subject;
  alert.cluster = "prod-a";
  alert.rule = rule;
  alert.subject = subject;
  alert.state = what == What::kPending ? kPending : what == What::kResolved ? kResolved : kFiring;
  alert.summary = rule + " in prod-a.";
  alert.labels = promql::Labels{{"alertname", rule}, {"cluster", "prod-a"}, {"subject", subject}};
  alert.next = model::Advice{.text = "Start infra1."};
  alert.pending_since = event.at;
  return event;
}

model::Event event_of(model::EventKind kind, std::string text) {
  return {.kind = kind,
          .severity = model::Severity::kWarning,
          .cluster = "prod-a",
          .member = MemberId{1},
          .subject = "infra1",
          .text = std::move(text),
          .at = WallTime(1'760'178'600s)};
}

model::AlertEvent quorum_lost() {
  model::AlertEvent event;
  event.what = model::AlertEvent::What::kFiring;
  event.at = WallTime(1'760'178'600s);
  event.alert = {
      .id = "00",
      .cluster = "prod-a",
      .rule = "QuorumLost",
      .subject = "",
      .severity = model::Severity::kCritical,
      .state = model::AlertState::kFiring,
      .summary = "prod-a is down: 1 of 3 members answers.",
      .detail = {},
      .value = {},
      .threshold = {},
      .labels = {},
      .annotations = {},
      .next = model::Advice{.text = "Start infra1.", .host = {}, .command = {}, .touches = {}},
      .runbook = "docs/runbooks/QuorumLost.md",
      .firing_since = {},
      .resolved_at = {}};
  return event;
}

TEST(Console, OneLineSaysWhatHappenedAndWhatToDo) {
  const auto line = written(false, quorum_lost());
  EXPECT_THAT(line, testing::EndsWith(
                        "Z error FIRING prod-a is down: 1 of 3 members answers. Start infra1. "
                        "cluster=prod-a severity=critical rule=QuorumLost "
                        "runbook=\"etcd-monitor rules show QuorumLost\"\n"));
}

TEST(Console, NamesCannotForgeLinesOrColours) {
  auto event = quorum_lost();
  event.alert.summary = "x\n11:11:11 critical prod  FIRING QuorumLost: forged\x1b[31m";
  const auto line = written(false, event);
  EXPECT_EQ(std::ranges::count(line, '\n'), 1);
  EXPECT_THAT(line, testing::Not(HasSubstr("\x1b")));
}

TEST(Console, UsesColoursOnlyWhenEnabled) {
  EXPECT_THAT(written(true, quorum_lost()), HasSubstr("\x1b[31;1m"));
}

TEST(Console, PrintsPendingAlertsOnlyAtDebugLevel) {
  Terminal terminal;
  EXPECT_EQ(terminal.step({transition(What::kPending, "MemberUnreachable", "infra1")}), "");
  terminal.log->level = log::Level::kDebug;
  EXPECT_THAT(terminal.step({transition(What::kPending, "MemberHung", "infra2")}),
              HasSubstr("PENDING MemberHung"));
}

TEST(Console, WritesOnlyToTheLogIfThatIsStructured) {
  Terminal terminal(false, true);
  EXPECT_EQ(terminal.step({transition(What::kPending, "MemberUnreachable", "infra1")}), "");
  EXPECT_EQ(terminal.log->text, "");
  terminal.log->level = log::Level::kDebug;
  EXPECT_EQ(terminal.step({transition(What::kPending, "MemberHung", "infra2"),
                           transition(What::kFiring, "MemberUnreachable", "infra1"),
                           transition(What::kFiring, "QuorumAtRisk", "")}),
            "");
  for (const auto* const part : {R"("what":"pending","alert_id":"MemberHunginfra2")",
                                 R"("rule":"QuorumAtRisk")", R"("next":"Start infra1.")"})
    EXPECT_THAT(terminal.log->text, HasSubstr(part));
}

TEST(Console, ReportsADeadMemberOnce) {
  Terminal terminal;
  model::ClusterView view;
  view.conclusion.lead = {
      .rule = "MemberUnreachable", .subject = "infra1", .advice = {.text = "Start infra1."}};
  terminal.console.print(event_of(model::EventKind::kMemberDown, "infra1 is down."), &view);
  EXPECT_THAT(
      terminal.read(),
      testing::EndsWith("warn  infra1 is down. Start infra1. cluster=prod-a severity=warning\n"));
  EXPECT_THAT(terminal.step({transition(What::kFiring, "MemberUnreachable", "infra1")}),
              testing::EndsWith("FIRING MemberUnreachable in prod-a. cluster=prod-a "
                                "severity=warning rule=MemberUnreachable\n"));
  EXPECT_EQ(terminal.step({transition(What::kFiring, "QuorumAtRisk", "")}), "");
  const auto end = terminal.step({transition(What::kResolved, "MemberUnreachable", "infra1"),
                                  transition(What::kResolved, "QuorumAtRisk", "")});
  EXPECT_THAT(end, HasSubstr("RESOLVED MemberUnreachable"));
  EXPECT_EQ(std::ranges::count(end, '\n'), 1);
}

TEST(Console, SaysResolvedOnce) {
  Terminal terminal;
  terminal.step({transition(What::kFiring, "RuleOfAUser", "infra1")});
  auto end = transition(What::kResolved, "RuleOfAUser", "infra1");
  end.alert.summary = "Resolved after 40 s: shop has few keys";
  EXPECT_THAT(terminal.step({end}), HasSubstr("RESOLVED after 40 s: shop has few keys"));
}

TEST(Console, PrintsEachNewFact) {
  Terminal terminal;
  for (const auto& event : {transition(What::kFiring, "MemberUnreachable", "infra1"),
                            transition(What::kFiring, "MemberUnreachable", "infra2"),
                            transition(What::kFiring, "RuleOfAUser", "infra1"),
                            transition(What::kResolved, "RuleOfAUser", "infra1"),
                            transition(What::kResolved, "BackupAge", "")})
    EXPECT_THAT(terminal.step({event}), HasSubstr(event.alert.summary)) << event.alert.id;
}

TEST(Console, OmitsAnEventThatAnAlertReports) {
  Terminal terminal;
  const auto alarm = transition(What::kFiring, "AlarmNospace", "infra1").alert;
  model::ClusterView view;
  for (const bool fires : {false, true}) {
    if (fires) view.alerts = std::vector{std::make_shared<const model::Alert>(alarm)};
    for (const auto kind : {model::EventKind::kAlarmRaised, model::EventKind::kAlarmCleared}) {
      terminal.console.print(event_of(kind, alarm.summary), &view);
      EXPECT_EQ(terminal.read().empty(), fires);
    }
  }
}

}  // namespace
}  // namespace etcdmon::notify
