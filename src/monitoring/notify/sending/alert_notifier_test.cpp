#include "notify/sending/alert_notifier.hpp"

#include <algorithm>
#include <iterator>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"
#include "alert/words/headline/incident_summary.hpp"
#include "async/task_scope.hpp"
#include "async/testing/run.hpp"
#include "notify/sending/alert_records.hpp"
#include "notify/testing/assigned_alerts.hpp"
#include "store/alert_json.hpp"
#include "store/run_marks.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

model::AlertEvent no_leader() {
  model::AlertEvent event;
  event.at = SystemClock{}.now().wall;
  event.alert.id = "0a";
  event.alert.cluster = "prod";
  event.alert.rule = "NoLeader";
  event.alert.severity = model::Severity::kCritical;
  event.alert.state = model::AlertState::kFiring;
  event.alert.labels = promql::Labels{{"alertname", "NoLeader"}, {"cluster", "prod"}};
  return event;
}

struct StoppedClock final : Clock {
  Now now() const override { return time; }
  Now time = SystemClock{}.now();
};

// The alerts of the cluster "prod".
struct NotifiedCluster : alert::RestoredAlerts {
  void step(AlertNotifier& notifier, std::vector<model::AlertEvent> events, Now now) {
    const auto changed = assign_incidents(incidents, problems, events, alerts, now);
    notifier.handle_step("prod", events, changed, problems.step({events, alerts, incidents}, now),
                         alerts);
  }
};

// A state.db in memory that several notifiers use one after the other, as after restarts.
class AlertNotifierTest : public testing::Test {
 protected:
  void SetUp() override {
    auto opened = store::StateStore::open({.path = ":memory:"});
    ASSERT_TRUE(opened) << opened.error().message;
    store_ = *std::move(opened);
  }

  // Passes `events` of the cluster "prod" to a new notifier. Returns what is in the outbox then.
  Task<std::vector<std::string>> run_notifier(std::vector<model::AlertEvent> events) {
    const auto executor = loop_.get_executor();
    store::StateWriter writer(executor, *store_, {}, Logger{});
    alert::RoutingOptions routing;
    routing.root.channels = {"slack"};
    store::AlertHistory history(
        [this](const store::EventLogEntry& entry, store::Change*) { log_.push_back(entry.type); });
    AlertNotifier notifier([&writer](store::Change change) { writer.add(std::move(change)); },
                           clock_, routing, history);
    const auto saved = AlertNotifier::Saved::read(*store_).value();
    NotifiedCluster prod{notifier.load_alerts(saved, "prod")};
    for (const auto& event : events) prod.alerts[event.alert.id].alert = event.alert;
    started_ = notifier.restore(saved, writer.retention_time()).has_value();
    writer.start({});
    prod.step(notifier, events, clock_.now());
    notifier.reload(routing);
    saved_ = co_await writer.flush(clock_.now().steady + 10s);
    co_await writer.stop(clock_.now().steady + 10s);
    std::vector<std::string> rules;
    const auto claimed = co_await store_->outbox().claim("slack", 10, 1min);
    for (const auto& lease : claimed.value().leases)
      rules.push_back(lease.notification.alerts.front().rule);
    co_return rules;
  }

  // The alert fires while a worse problem hides it. Returns the rules that are sent after that
  // problem is over.
  Task<std::vector<std::string>> reveal(model::AlertEvent event) {
    std::vector<std::string> sent;
    alert::RoutingOptions routing;
    routing.root.channels = {"slack"};
    AlertNotifier notifier(
        [&sent](const store::Change& change) {
          for (const auto& message : change.notifications)
            sent.push_back(message.alerts.front().rule);
        },
        clock_, routing);
    async::TaskScope scope(loop_.get_executor(), Logger{});
    scope.spawn("routing", notifier.run());
    event.alert.evidence = model::Evidence::kHidden;
    NotifiedCluster prod;
    auto& state = prod.alerts;
    auto& alert = state[event.alert.id].alert = event.alert;
    const std::vector events{event};
    prod.step(notifier, events, clock_.now());
    constexpr int kUntilItWaits = 10;
    for (int i = 0; i < kUntilItWaits; ++i) co_await async::yield();
    EXPECT_THAT(sent, IsEmpty());
    alert.evidence = model::Evidence::kFound;
    prod.step(notifier, {}, clock_.now());
    constexpr int kMost = 1'000;
    for (int i = 0; i < kMost && sent.empty(); ++i) co_await async::yield();
    co_await scope.close();
    co_return sent;
  }

  Loop loop_;
  SystemClock clock_;
  std::unique_ptr<store::StateStore> store_;
  std::vector<std::string> log_;  ///< types of the entries in the event log
  bool started_ = false;
  bool saved_ = false;
};

TEST_F(AlertNotifierTest, SavesWhatWasAcknowledged) {
  std::vector<store::Record> saved;
  AlertNotifier notifier(
      [&saved](const store::Change& change) {
        std::ranges::copy_if(change.put, std::back_inserter(saved), [](const store::Record& put) {
          return put.kind == store::Kind::kAcknowledgement;
        });
      },
      clock_, {});
  const auto event = no_leader();
  NotifiedCluster prod;
  auto& state = prod.alerts;
  state[event.alert.id].alert = event.alert;
  prod.step(notifier, {event}, clock_.now());
  ASSERT_TRUE(notifier.acknowledge({.alert_id = "0a", .by = "ann", .comment = "", .at = event.at}));
  ASSERT_EQ(saved.size(), 1U);
  const auto read = parse_acknowledgement(saved[0]);
  ASSERT_TRUE(read) << read.error().message;
  // Else a restart would also acknowledge what has become worse since.
  EXPECT_EQ(read->severity, model::Severity::kCritical);
  EXPECT_TRUE(read->impact);
}

TEST_F(AlertNotifierTest, SavesAlertsAndTheirNotificationsOnce) {
  EXPECT_THAT(async::test::run(loop_, run_notifier({no_leader()})), ElementsAre("NoLeader"));
  EXPECT_TRUE(started_ && saved_);
  EXPECT_THAT(log_, ElementsAre("alert_firing"));
  const auto history = async::test::run(loop_, store_->history({.alert_id = "0a"}));
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ(history->events.size(), 1U);
  // The lease of the first notifier hides its notification: a new one would be visible.
  EXPECT_THAT(async::test::run(loop_, run_notifier({})), IsEmpty()) << "a restart is no news";
  EXPECT_TRUE(started_ && saved_);
}

TEST_F(AlertNotifierTest, AnAlertThatIsNoLongerHiddenDoesNotWaitForTheNextEvent) {
  EXPECT_THAT(async::test::run(loop_, reveal(no_leader())), ElementsAre("NoLeader"));
}

// A notification that falls due between two updates of the values must not report it as present.
TEST_F(AlertNotifierTest, TheEndOfAProblemIsKnownAtOnce) {
  const StoppedClock stopped;
  AlertNotifier notifier([](const store::Change&) {}, stopped, {});
  const auto event = no_leader();
  NotifiedCluster prod;
  auto& state = prod.alerts;
  auto& alert = state[event.alert.id].alert = event.alert;
  std::vector events{event};
  for (int i = 0; i < 300; ++i) {
    auto& other = events.emplace_back(event).alert;
    other.id = other.rule = fmt::format("Own{}", i);
    state[other.id].alert = other;
  }
  prod.step(notifier, events, stopped.now());
  for (const auto evidence :
       {model::Evidence::kFound, model::Evidence::kEnding, model::Evidence::kFound}) {
    alert.evidence = evidence;
    prod.step(notifier, {}, stopped.now());
    EXPECT_EQ(notifier.router().find_firing(alert.id)->evidence, evidence);
  }
}

TEST_F(AlertNotifierTest, ASavedAlertIsNotSentBeforeItsProblemIsFoundAgain) {
  ASSERT_TRUE(store_->save({.put = {record_of(no_leader().alert)}}));
  EXPECT_THAT(async::test::run(loop_, run_notifier({})), IsEmpty());
  EXPECT_THAT(async::test::run(loop_, run_notifier({no_leader()})), ElementsAre("NoLeader"));
}

// Updating thousands at once would hold up the event loop.
TEST_F(AlertNotifierTest, NewValuesOfManyAlertsReachMessagesInSeveralSteps) {
  constexpr std::size_t kAlerts = 600;
  const StoppedClock stopped;
  AlertNotifier notifier([](const store::Change&) {}, stopped, {});
  NotifiedCluster prod;
  auto& state = prod.alerts;
  std::vector<model::AlertEvent> events;
  for (std::size_t i = 0; i < kAlerts; ++i) {
    auto event = no_leader();
    event.alert.id = event.alert.subject = std::to_string(i);
    event.alert.rule = "RuleOfUser";
    state[event.alert.id].alert = event.alert;
    events.push_back(std::move(event));
  }
  prod.step(notifier, events, stopped.now());
  for (auto& [id, record] : state) {
    record.alert.value = 7;
    record.shown = std::make_shared<const model::Alert>(record.alert);
  }
  const auto updated = [&] {
    return std::ranges::count_if(state, [&](const auto& item) {
      return notifier.router().find_firing(item.first)->value.has_value();
    });
  };
  std::vector<std::ptrdiff_t> after_steps;
  for (int i = 0; i < 3; ++i) {
    prod.step(notifier, {}, stopped.now());
    after_steps.push_back(updated());
  }
  EXPECT_THAT(after_steps, ElementsAre(250, 500, 600));
}

// The engine takes the time since `last_found` out of the wait of a pending alert.
TEST_F(AlertNotifierTest, ThePauseOfTheMonitorIsNoEvidenceForAPendingAlert) {
  const StoppedClock stopped;
  const auto now = stopped.now();
  struct Row {
    const char* name;
    model::AlertState state;
    std::optional<Duration> stopped;  ///< before now; nullopt: saved by release 0.1.0
    Duration unseen;
  };
  const Row rows[] = {
      {"pending", model::AlertState::kPending, 20min, 20min},
      {"pending, saved by release 0.1.0", model::AlertState::kPending, std::nullopt, 30min},
      {"firing", model::AlertState::kFiring, 20min, 0min},
  };
  for (const auto& row : rows) {
    auto alert = no_leader().alert;
    alert.state = row.state;
    alert.pending_since = now.wall - 30min;
    store::Change change;
    if (row.stopped) change = store::to_change({.running_until = now.wall - *row.stopped});
    change.put.push_back(record_of(alert));
    const auto store = store::StateStore::open({.path = ":memory:"}).value();
    ASSERT_TRUE(store->save(change));
    AlertNotifier notifier([](const store::Change&) {}, stopped, {});
    const auto alerts =
        notifier.load_alerts(AlertNotifier::Saved::read(*store).value(), "prod").alerts;
    ASSERT_EQ(alerts.size(), 1U) << row.name;
    const auto& record = alerts.begin()->second;
    EXPECT_EQ(now.steady - record.last_found, row.unseen) << row.name;
    EXPECT_EQ(now.steady - record.pending_since, 30min) << row.name;
  }
}

TEST(AlertNotifier, AnOutageThatEndsWhileTheMonitorIsStoppedHasOnlyAMinimumLength) {
  const struct {
    std::chrono::seconds stopped;
    std::chrono::seconds lasts_after_restart;
    std::string length;
  } rows[] = {{600s, 0s, "for at least 1 min 30 s."},
              {600s, 30s, "for 12 min."},
              {1s, 0s, "for 1 min 31 s."}};
  for (const auto& row : rows) {
    SCOPED_TRACE(row.length);
    const auto store = store::StateStore::open({.path = ":memory:"}).value();
    const auto save = [&store](store::Change change) {
      for (const auto& render : change.render) change.put.push_back(render());
      change.render.clear();
      ASSERT_TRUE(store->save(change));
    };
    auto scene = alert::Scene::of(3);
    StoppedClock clock;
    std::string last_summary;
    const auto run = [&](AlertNotifier& notifier, alert::WordedEngine& engine,
                         alert::RestoredAlerts& books, std::chrono::seconds time) {
      auto& book = books.incidents;
      for (; time > 0s; --time) {
        scene.advance(1s);
        clock.time = scene.now;
        auto events = engine.step(scene.now, scene.input());
        for (const auto& event : events) last_summary = event.alert.summary;
        const auto changes = books.problems.follow(events, engine.state(), scene.now);
        engine.set_incidents(book.step(changes, events, scene.now));
        notifier.handle_step("prod", events, book.take_changes(),
                             books.problems.step({events, engine.state(), book}, scene.now),
                             engine.state());
      }
    };
    const auto* const rule = alert::find_rule("AlarmNospace");
    const std::vector<alert::ActiveRule> rules{{rule, rule->tuning}};
    scene.verdict(model::Check::kAlarmNospace, model::Severity::kCritical);
    AlertNotifier first(save, clock, {});
    alert::WordedEngine before("prod", rules);
    alert::RestoredAlerts books_before;
    run(first, before, books_before, 90s);
    save(store::to_change({.running_until = scene.now.wall}));

    scene.advance(row.stopped);
    clock.time = scene.now;
    const auto saved = AlertNotifier::Saved::read(*store).value();
    AlertNotifier second(save, clock, {});
    alert::WordedEngine after("prod", rules);
    auto restored = second.load_alerts(saved, "prod");
    after.restore(restored.alerts, scene.now.steady + 90s);
    ASSERT_TRUE(second.restore(saved, scene.now.wall));
    run(second, after, restored, row.lasts_after_restart);
    scene.assessment.verdicts.clear();
    run(second, after, restored, 5min);

    EXPECT_THAT(last_summary, testing::EndsWith("It refused them " + row.length));
    const auto incidents = store->load(store::Kind::kIncident).value();
    ASSERT_EQ(incidents.size(), 1U);
    EXPECT_EQ(alert::summary_of(parse_incident(incidents[0]).value().incident).headline.impact,
              "Applications could not write " + row.length);
  }
}

TEST(AlertNotifier, ARestartContinuesIncidentsWithTheirNotesUnlessTheClusterIsGone) {
  for (const bool is_configured : {true, false}) {
    SCOPED_TRACE(is_configured);
    const auto store = store::StateStore::open({.path = ":memory:"}).value();
    const auto save = [&store](store::Change change) {
      for (const auto& render : std::exchange(change.render, {})) change.put.push_back(render());
      ASSERT_TRUE(store->save(change));
    };
    const StoppedClock clock;
    const auto event = no_leader();
    AlertNotifier first(save, clock, {});
    NotifiedCluster before;
    before.alerts[event.alert.id].alert = event.alert;
    before.step(first, {event}, clock.time);
    const auto id = first.router().incident_of(event.alert.id);
    ASSERT_TRUE(first.add_note(id, {.at = clock.time.wall, .by = "ann", .text = "on it"}));

    const auto saved = AlertNotifier::Saved::read(*store).value();
    AlertNotifier second(save, clock, {});
    NotifiedCluster after;
    if (is_configured) after = {second.load_alerts(saved, "prod")};
    ASSERT_TRUE(second.restore(saved, clock.time.wall));
    EXPECT_EQ(second.router().incident_of(event.alert.id), is_configured ? id : "");
    EXPECT_EQ(after.incidents.find(id) != nullptr, is_configured);
    second.route();
    const auto incidents = AlertNotifier::Saved::read(*store).value().incidents;
    ASSERT_EQ(incidents.size(), 1U);
    EXPECT_EQ(incidents[0].incident.ended_at.has_value(), !is_configured);
    EXPECT_EQ(incidents[0].incident.notes.size(), 1U);
  }
}

// One character for each second. '.': the problem is not found; 'p': its alert is pending;
// 'F': it fires.
void play_second(const char* rule, char now, const StoppedClock& clock, alert::EngineState& state,
                 std::vector<model::AlertEvent>& events) {
  using enum model::AlertState;
  if (now == '.') {
    auto gone = state.extract(rule);
    if (!gone || gone.mapped().alert.state != kFiring) return;
    gone.mapped().alert.state = kResolved;
    events.push_back({model::AlertEvent::What::kResolved, gone.mapped().alert, clock.time.wall});
    return;
  }
  const auto [found, is_new] = state.try_emplace(rule);
  auto& alert = found->second.alert;
  if (is_new) {
    alert.id = alert.rule = rule;
    alert.cluster = "prod";
    alert.subject = alert::scope_of(rule) == alert::Scope::kCluster ? "" : "s2";
    alert.pending_since = clock.time.wall;
  }
  const auto before = std::exchange(alert.state, now == 'F' ? kFiring : kPending);
  if (is_new || before != alert.state)
    events.push_back({model::AlertEvent::What::kFiring, alert, clock.time.wall});
}

TEST(AlertNotifier, AnIncidentCountsOutagesThatEndBeforeTheirAlertFires) {
  const struct {
    const char* name;
    std::string_view flapping;
    std::string_view no_leader;
    std::string_view quorum_lost;
    const char* impact;
  } rows[] = {
      {"no outage", "pppFFFFFFFFFFFFFFFF.", "....................", "....................",
       "Requests to it failed"},
      {"during the incident", "FFFFFFFFFFFFFFFFFFF.", "..pppp....ppp.......",
       "....................", "write for at least 5 s"},
      {"before it opens", "ppppppppppppppppFFF.", "..pppp....ppp.......", "....................",
       "write for at least 5 s"},
      {"before its problem", "........ppppppppFFF.", "..pppp....ppp.......", "....................",
       "write for at least 2 s"},
      {"seen by two rules", "FFFFFFFFFFFFFFFFFFF.", "..pppp..............", "...pppp.............",
       "write for at least 4 s"},
      {"beside a long one", "FFFFFFFFFFFFFFFFFFF.", "..pppp..ppppppppp...", "........ppppFFFFF...",
       "could not write for 12 s"},
  };
  for (const auto& row : rows) {
    StoppedClock clock;
    AlertNotifier notifier([](const store::Change&) {}, clock, {});
    NotifiedCluster prod;
    auto& state = prod.alerts;
    model::Assessment assessment;
    for (std::size_t second = 0; second < row.flapping.size(); ++second) {
      std::vector<model::AlertEvent> events;
      play_second("MemberFlapping", row.flapping[second], clock, state, events);
      play_second("NoLeader", row.no_leader[second], clock, state, events);
      play_second("QuorumLost", row.quorum_lost[second], clock, state, events);
      if (row.no_leader[second] == '.' && row.quorum_lost[second] == '.')
        assessment.outage_since.reset();
      else if (!assessment.outage_since)
        assessment.outage_since = clock.time.wall;
      if (const auto& since = assessment.outage_since)
        prod.incidents.note_outage("prod", {*since, clock.time.wall});
      prod.step(notifier, events, clock.time);
      clock.time.steady += 1s;
      clock.time.wall += 1s;
    }
    const auto incidents = notifier.router().incidents().all();
    ASSERT_EQ(incidents.size(), 1U) << row.name;
    EXPECT_THAT(alert::summary_of(*incidents[0]).headline.impact, testing::HasSubstr(row.impact))
        << row.name;
  }
}

TEST(AlertNotifier, SavesEachPauseOfAnOutageOnce) {
  StoppedClock clock;
  std::vector<Duration> saved;
  AlertNotifier notifier(
      [&saved](const store::Change& change) {
        for (const auto& render : change.render) {
          if (const auto record = render(); record.kind == store::Kind::kAlert)
            saved.push_back(store::parse_alert(record.body).value().paused);
        }
      },
      clock, {});
  const auto event = no_leader();
  NotifiedCluster prod;
  auto& state = prod.alerts;
  auto& alert = state[event.alert.id].alert = event.alert;
  prod.step(notifier, {event}, clock.time);
  for (const auto paused : {0s, 6s, 6s, 11s}) {
    alert.paused = paused;
    clock.time.steady += 10s;
    prod.step(notifier, {}, clock.time);
  }
  EXPECT_THAT(saved, ElementsAre(0s, 6s, 11s));
}

}  // namespace
}  // namespace etcdmon::notify
