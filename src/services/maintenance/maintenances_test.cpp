#include "maintenance/maintenances.hpp"

#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"
#include "alert/words/maintenance/texts.hpp"
#include "interfaces/testing/fake_views.hpp"

namespace etcdmon::maintenance {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr WallTime kNoon{1'760'000'000s};

model::ClusterView three_members() {
  const auto scene = alert::Scene::of(3);
  return {.cluster = "prod",
          .observation = scene.seen,
          .assessment = scene.assessment,
          .members = scene.members};
}

// Keeps only the ids of the active silences.
struct ActiveSilences final : interfaces::AlertService {
  Result<alert::Silence> add_silence(alert::Silence silence) override {
    if (silence.id.empty()) silence.id = std::to_string(++created);
    ids.insert(silence.id);
    return silence;
  }
  Result<alert::Silence> expire_silence(std::string_view id) override {
    ids.erase(std::string(id));
    return alert::Silence{};
  }
  const alert::NotificationRouter& notification_router() const override { return router; }
  const notify::DeliveryLog& deliveries() const override { return delivered; }
  Result<void> acknowledge(alert::Acknowledgement) override { return {}; }
  Result<void> add_note(std::string_view, model::IncidentNote) override { return {}; }
  void set_outcome(std::string_view, alert::IncidentOutcome) override {}
  Task<Result<void>> saved() override { co_return Result<void>(); }
  Task<Result<store::AlertHistoryPage>> history(store::AlertHistoryQuery) override {
    co_return Error{};
  }
  Task<Result<std::vector<store::Attempt>>> attempts(store::AttemptQuery) override {
    co_return Error{};
  }
  std::vector<notify::ChannelHealth> channels() const override { return {}; }
  Task<Result<notify::TestMessageResult>> send_test_message(std::string, Deadline) override {
    co_return Error{};
  }

  alert::NotificationRouter router{alert::RoutingOptions()};
  notify::DeliveryLog delivered;
  std::set<std::string> ids;
  int created = 0;
};

struct SettableClock final : Clock {
  Now now() const override { return {SteadyTime(), wall}; }
  WallTime wall = kNoon;
};

struct ScheduledMaintenance : testing::Test {
  ScheduledMaintenance() {
    views.set("prod", std::make_shared<const model::ClusterView>(three_members()));
  }

  Result<model::Maintenance> start(std::string member, Duration from, Duration until) {
    return service.start({.cluster = "prod",
                          .members = {std::move(member)},
                          .starts_at = kNoon + from,
                          .until = kNoon + until,
                          .by = "ann"});
  }
  // One evaluation. Returns the id of the one that is running; empty: none is.
  std::string step(Duration at) {
    clock.wall = kNoon + at;
    auto view = three_members();
    view.maintenance = service.running("prod");
    service.update(view);
    return view.maintenance ? view.maintenance->id : "";
  }

  Loop loop{1};
  SettableClock clock;
  interfaces::test::FakeViews views;
  ActiveSilences silences;
  alert::EtcdAccess access;
  std::unique_ptr<store::StateStore> state = store::StateStore::open({.path = ":memory:"}).value();
  store::StateWriter writer{loop.get_executor(), *state, {}, Logger{}};
  std::vector<model::EventKind> events;
  Maintenances service{{.views = views,
                        .alerts = silences,
                        .store = *state,
                        .writer = writer,
                        .clock = clock,
                        .access = [this](const std::string&) { return &access; },
                        .repair_in_progress = [](const std::string&) { return std::string(); },
                        .publish = [this](const auto& event) { events.push_back(event.kind); },
                        .logger = {}}};
};

TEST_F(ScheduledMaintenance, WaitsForItsTime) {
  const auto later = start("infra2", 2h, 3h).value();
  EXPECT_FALSE(later.next.is_safe());
  EXPECT_EQ(later.next.reason, "The maintenance has not started yet.");
  EXPECT_THAT(later.steps, IsEmpty());
  EXPECT_EQ(step(119min), "");
  EXPECT_THAT(silences.ids, IsEmpty());
  EXPECT_EQ(step(2h), later.id);
  EXPECT_FALSE(silences.ids.empty());
  EXPECT_EQ(step(3h), "");
  EXPECT_THAT(silences.ids, IsEmpty());
}

TEST_F(ScheduledMaintenance, RunInTheOrderOfTheirTimes) {
  const auto second = start("infra2", 2h, 3h).value();
  const auto third = start("infra1", 3h, 4h).value();
  const auto first = start("infra3", 0h, 1h).value();
  EXPECT_EQ(step(0h), first.id);
  EXPECT_EQ(step(1h), "");
  EXPECT_EQ(step(2h), second.id);
  EXPECT_EQ(step(3h), third.id);
  using enum model::EventKind;
  EXPECT_THAT(events, ElementsAre(kMaintenanceStarted, kMaintenanceEnded, kMaintenanceStarted,
                                  kMaintenanceEnded, kMaintenanceStarted));
}

TEST_F(ScheduledMaintenance, OnlyAnOverlapIsRefused) {
  const auto later = start("infra2", 2h, 3h).value();
  for (const auto& [from, until] : {std::pair(0min, 121min), {130min, 140min}, {179min, 300min}}) {
    const auto refused = start("infra3", from, until);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, ErrorCode::kFailedPrecondition);
    EXPECT_THAT(refused.error().message, HasSubstr(later.id));
  }
  const auto first = start("infra3", 0h, 1h).value();
  EXPECT_FALSE(service.extend(first.id, kNoon + 121min));
  EXPECT_TRUE(service.extend(first.id, kNoon + 2h));
}

TEST_F(ScheduledMaintenance, CancellingItLeavesTheRunningOneAlone) {
  const auto first = start("infra3", 0h, 1h).value();
  step(0h);
  const auto muted = silences.ids;
  const auto later = start("infra2", 2h, 3h).value();
  const auto cancelled = service.end(later.id, "bob").value();
  EXPECT_EQ(alert::headline_of(cancelled, kNoon).text, "Maintenance was cancelled.");
  EXPECT_EQ(silences.ids, muted);
  EXPECT_EQ(step(1min), first.id);
  EXPECT_THAT(events, ElementsAre(model::EventKind::kMaintenanceStarted));
  EXPECT_EQ(step(2h), "");
}

TEST_F(ScheduledMaintenance, NoneIsDroppedToMakeRoom) {
  for (int i = 1; i <= 20; ++i) ASSERT_TRUE(start("infra2", i * 1h, i * 1h + 30min));
  EXPECT_FALSE(start("infra2", 30h, 31h));
  EXPECT_EQ(service.maintenance().size(), 20U);
}

}  // namespace
}  // namespace etcdmon::maintenance
