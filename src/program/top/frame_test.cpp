// Whole frames, compared with what is expected.
#include "top/frame.hpp"

#include <algorithm>
#include <array>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "top/testing/scenes.hpp"

namespace etcdmon::top {
namespace {

using testing::Each;
using testing::Field;

std::string text_of(const std::vector<Row>& rows) {
  std::string out;
  for (const auto& row : rows) out += row.text() + "\n";
  return out;
}

constexpr std::string_view kHealthy80 =
    R"( ██│█ prod-eu  Healthy. One more member can fail.                 live 14:32:07
 leader infra2 since 14 Dec · 38 % of quota · backup 3 h ago · TLS 212 d left
 no alarms · last linearizable read 12 s ago

   MEMBER  ROLE      STATE        DB GB     LAG  READ  FSYNC  COMMIT   CPU   MEM
 ● infra1  follower  up 41 d       3.28       0   3.9    2.6     5.8  0.31  1.92
 ● infra2  LEADER    up 41 d       3.30       0   3.4    2.9     6.4  0.47  2.08
 ● infra3  follower  up 12 d       2.57       1   4.2    3.1     6.9  0.29  1.88

 LAST HOUR       13:32                                                    14:32
 infra1          ──────────────────────────────────────────────────────────────
 infra2 leader   ━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━
 infra3          ──────────────────────────────────────────────────────────────
 reads/s    1840 ▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄
 writes/s    312 ▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄
 read ms     3.9 ▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄
 fsync ms    3.1 ▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄

 FROM \ TO  infra1  infra2  infra3    EVENTS
 infra1          ·     0.8     1.1    14:14:58    Benchmark ended: no differenc…
 infra2        0.8       ·     1.2    11:42:10  ● infra3 is responding again.
 infra3        1.1     1.2       ·    Sat 09:41   The leader changed from infra…

 ↑↓ member  ↵ open  / filter  s sort  a alerts  c copy command  ? keys  q quit
)";

constexpr std::string_view kDown80 =
    R"( ██│░ prod-eu  One more failure stops the cluster.                live 03:25:12
 Applications work. infra3 has been down since 03:08.
 Not acknowledged.
 next  Start infra3, and restart nothing else.
       sudo systemctl start etcd   on 10.20.3.14 · changes infra3 only

   MEMBER  ROLE      STATE        DB GB     LAG  READ  FSYNC  COMMIT   CPU   MEM
 ● infra1  follower  up 41 d       3.28       0   3.9    2.6     5.8  0.31  1.92
 ● infra2  LEADER    up 41 d       3.30       0   3.4    2.9     6.4  0.47  2.08
 ✗ infra3  follower  refused 17 m  2.57       —     —      —       —     —     —

 LAST HOUR       02:25                infra3 went down 03:08 ▼            03:25
 infra1          ────────────────────────────────────────────┼─────────────────
 infra2 leader   ━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━╂━━━━━━━━━━━━━━━━━
 infra3          ────────────────────────────────────────────┤╴ ╴ ╴ ╴ ╴ ╴ ╴ ╴ ╴
 reads/s    1840 ▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄│▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄
 writes/s    312 ▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄│▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄

 FROM \ TO  infra1  infra2  infra3    EVENTS
 infra1          ·     0.8    down    03:23:04 ✗ QuorumAtRisk is critical now
 infra2        0.8       ·    down    03:10:04 ▲ MemberUnreachable fires
 infra3       down    down       ·    03:08:04 ✗ infra3 is unreachable (refused)

 ↑↓ member  ↵ open  / filter  s sort  a alerts  c copy command  ? keys  q quit
)";

constexpr std::string_view kAscii80 =
    R"( ##|. prod-eu  One more failure stops the cluster.                live 03:25:12
 Applications work. infra3 has been down since 03:08.
 Not acknowledged.
 next  Start infra3, and restart nothing else.
       sudo systemctl start etcd   on 10.20.3.14 . changes infra3 only

   MEMBER  ROLE      STATE        DB GB     LAG  READ  FSYNC  COMMIT   CPU   MEM
 * infra1  follower  up 41 d       3.28       0   3.9    2.6     5.8  0.31  1.92
 * infra2  LEADER    up 41 d       3.30       0   3.4    2.9     6.4  0.47  2.08
 X infra3  follower  refused 17 m  2.57       -     -      -       -     -     -

 LAST HOUR       02:25                infra3 went down 03:08 v            03:25
 infra1          --------------------------------------------+-----------------
 infra2 leader   ============================================+=================
 infra3          --------------------------------------------|. . . . . . . . .
 reads/s    1840 --------------------------------------------|-----------------
 writes/s    312 --------------------------------------------|-----------------

 FROM \ TO  infra1  infra2  infra3    EVENTS
 infra1          .     0.8    down    03:23:04 X QuorumAtRisk is critical now
 infra2        0.8       .    down    03:10:04 ! MemberUnreachable fires
 infra3       down    down       .    03:08:04 X infra3 is unreachable (refused)

 jk member  Enter open  / filter  a alerts  c copy command  ? keys  q quit
)";

constexpr std::string_view kDown60 = R"( ██│░ prod-eu  One more failure stops the cluster.
 Applications work. infra3 has been down since 03:08.
 next  Start infra3, and restart nothing else.
       sudo systemctl start etcd   on 10.20.3.14

   MEMBER  ROLE      STATE        DB GB     LAG  READ  FSYNC
 ● infra1  follower  up 41 d       3.28       0   3.9    2.6
 ● infra2  LEADER    up 41 d       3.30       0   3.4    2.9
 ✗ infra3  follower  refused 17 m  2.57       —     —      —

 LAST HOUR       02:25  infra3 went down 03:08 ▼      03:25
 reads/s    1840 ▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄│▄▄▄▄▄▄▄▄▄▄▄
 writes/s    312 ▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄│▄▄▄▄▄▄▄▄▄▄▄

 ↑↓ member  a alerts  c copy command  ? keys  q quit
)";

constexpr std::string_view kDown120 =
    R"( ██│░ prod-eu   One more failure stops the cluster. Applications work. infra3 has been down since 03:08.  live 03:25:12
 Not acknowledged.
 next  Start infra3, and restart nothing else.
       sudo systemctl start etcd   on 10.20.3.14 · changes infra3 only
 status leader infra2 since 14 Dec · 38 % of quota · backup 3 h ago · TLS 212 d left

   MEMBER  ID               ROLE      STATE          VERSION DB GB  USED     LAG  READ  FSYNC  COMMIT  PEER   CPU   MEM
 ● infra1  8211f1d0f64f3269 follower  up 41 d        3.6.12   3.28  38 %       0   3.9    2.6     5.8   1.1  0.31  1.92
 ● infra2  91bc3c398fb3c146 LEADER    up 41 d        3.6.12   3.30  38 %       0   3.4    2.9     6.4   1.2  0.47  2.08
 ✗ infra3  fd422379fda50e48 follower  refused 17 min 3.6.12   2.57  30 %       —     —      —       —     —     —     —

 LAST HOUR           02:25                                          infra3 went down 03:08 ▼                      03:25
 infra1              ──────────────────────────────────────────────────────────────────────┼───────────────────────────
 infra2 leader       ━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━╂━━━━━━━━━━━━━━━━━━━━━━━━━━━
 infra3              ──────────────────────────────────────────────────────────────────────┤╴ ╴ ╴ ╴ ╴ ╴ ╴ ╴ ╴ ╴ ╴ ╴ ╴ ╴
 reads/s        1840                                                                       │
 last 30 s           ██████████████████████████████████████████████████████████████████████│███████████████████████████
 writes/s        312                                                                       │
 last 30 s           ██████████████████████████████████████████████████████████████████████│███████████████████████████
 read ms         4.4                                                                       │████
 p99 last 60 s       ▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄│████▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄▄
 fsync ms        3.1                                                                       │
 p99 last 60 s       ██████████████████████████████████████████████████████████████████████│███████████████████████████

 FROM \ TO  infra1  infra2  infra3      ALERTS
 infra1          ·     0.8    down      ✗ QuorumAtRisk       infra3 of prod-eu is down. One more failure stops…  17 min
 infra2        0.8       ·    down      ▲ MemberUnreachable  infra3 of prod-eu is down.                          17 min
 infra3       down    down       ·      not acknowledged

 EVENTS
 03:23:04 ✗ QuorumAtRisk is critical now
 03:10:04 ▲ MemberUnreachable fires
 03:08:04 ✗ infra3 is unreachable (refused)






 ↑↓ member  ↵ open  / filter  s sort  t range  p peers  e events  0 clusters  a alerts  c copy command  ? keys  q quit
)";

constexpr std::string_view kAlerts80 =
    R"( ██│░ prod-eu  One more failure stops the cluster.                live 03:25:12

 ALERTS
 ✗ QuorumAtRisk       infra3 of prod-eu is down. One more failure stop…  17 min
>  ▲ MemberUnreachable  infra3 of prod-eu is down.                       17 min
     infra3 of prod-eu is down.
     not acknowledged
















 ↑↓ row  ↵ open  / filter  s sort  a alerts  c copy command  ? keys  q quit
)";

struct FrameCase {
  Scene scene;
  Size size;
  bool ascii;
  State state;
  std::string_view expected;
};

TEST(TopFrame, ShowsTheWholeScreen) {
  testing_scenes::use_utc();
  const std::vector<FrameCase> cases = {
      {testing_scenes::healthy(), {80, 24}, false, {}, kHealthy80},
      {testing_scenes::member_down(), {80, 24}, false, {}, kDown80},
      {testing_scenes::member_down(), {80, 24}, true, {}, kAscii80},
      {testing_scenes::member_down(), {60, 15}, false, {}, kDown60},
      {testing_scenes::member_down(), {120, 40}, false, {}, kDown120},
      {testing_scenes::member_down(),
       {80, 24},
       false,
       {.page = Page::kAlerts, .selected = "a2"},
       kAlerts80},
  };
  for (const auto& [scene, size, ascii, state, expected] : cases)
    EXPECT_EQ(text_of(frame(scene, state, size, {.ascii = ascii})), expected);
}

Scene with_other_clusters() {
  auto scene = testing_scenes::healthy();
  const Quorum all_up{.voters = 3, .up = 3};
  scene.clusters = {
      {"prod-us", {.voters = 3, .up = 1}, Tone::kCritical, "Quorum of prod-us is lost.", "3.6.12"},
      {"prod-eu", all_up, Tone::kGood, "healthy", "3.6.12"},
      {"test", all_up, Tone::kGood, "healthy", "3.5.16"}};
  return scene;
}

TEST(TopFrame, SaysWhenAHistoryInMemoryStartsWithinTheCharts) {
  testing_scenes::use_utc();
  auto scene = testing_scenes::healthy();
  scene.cluster.history.in_memory_since = scene.cluster.at - std::chrono::minutes(10);
  EXPECT_THAT(text_of(frame(scene, {}, {80, 24})), testing::HasSubstr("(in memory since 14:22)"));
  scene.cluster.history.in_memory_since = scene.cluster.at - std::chrono::hours(2);
  EXPECT_THAT(text_of(frame(scene, {}, {80, 24})), testing::Not(testing::HasSubstr("in memory")));
}

TEST(TopFrame, ShowsTheClustersWithTheWorstSelected) {
  testing_scenes::use_utc();
  const auto rows = frame(with_other_clusters(), {.page = Page::kClusters}, {80, 12});
  EXPECT_EQ(text_of(rows),
            R"( 3 clusters  1 critical, 2 healthy                                live 14:32:07

   QUORUM     CLUSTER  VERSION   STATE
>✗ █░│░       prod-us  3.6.12    Quorum of prod-us is lost.
 ● ██│█       prod-eu  3.6.12    healthy
 ● ██│█       test     3.5.16    healthy





 ↑↓ cluster  ↵ open  0 clusters  a alerts  c copy command  ? keys  q quit
)");
  EXPECT_THAT(rows.front().spans(), Each(Field(&Row::Span::style, Style::kCriticalBand)));
}

TEST(TopFrame, HasTheTextsOfTheDashboardInTheirOrder) {
  auto scene = testing_scenes::member_down();
  auto& cluster = scene.cluster;
  cluster.headline = {.text = "Quorum is lost.",
                      .impact = "All writes have failed since 03:08.",
                      .tone = model::Tone::kCritical};
  cluster.cause = "The disk of infra2 is full, so etcd stopped there.";
  for (auto& alert : cluster.alerts) alert.acknowledged_by = "ann";
  cluster.alerts.front().comment = "Starting infra3 again.";
  const auto rows = frame(scene, {}, {80, 24});
  const std::array expected{
      " ██│░ prod-eu  Quorum is lost. All writes have failed since 03:08.     03:25:12",
      " ann is working on it: “Starting infra3 again.”",
      " next  Start infra3, and restart nothing else.",
      "       sudo systemctl start etcd   on 10.20.3.14 · changes infra3 only",
      " cause The disk of infra2 is full, so etcd stopped there."};
  for (std::size_t i = 0; i < expected.size(); ++i) EXPECT_EQ(rows[i].text(), expected[i]);
}

TEST(TopFrame, NeverShortensTheNextStep) {
  auto scene = testing_scenes::member_down();
  scene.cluster.next.text =
      "Start infra2 and infra3, which brings back quorum with all data. Delete no data, and do not "
      "restore a backup yet.";
  for (const auto& size : {Size{60, 15}, Size{80, 24}})
    EXPECT_THAT(text_of(frame(scene, {}, size)), testing::HasSubstr(" yet.\n")) << size.width;
}

TEST(TopFrame, MarksValuesAboveTheirLimit) {
  auto scene = testing_scenes::healthy();
  auto& member = scene.cluster.members.front();
  member.values.fsync = 0.64;
  member.above_limit = {{"wal_fsync_p99_seconds", Tone::kWarning}};
  EXPECT_THAT(frame(scene, {}, {80, 24})[5].spans(),
              testing::Contains(testing::FieldsAre("▲640", Style::kWarning)));
}

TEST(TopFrame, SaysWhoWasNotified) {
  auto scene = testing_scenes::member_down();
  scene.cluster.alerts.front().notified = {"Slack", "PagerDuty"};
  EXPECT_THAT(frame(scene, {}, {80, 24})[2].text(),
              testing::StartsWith(" Not acknowledged. PagerDuty, Slack were notified."));
  scene.cluster.alerts.front().notified.clear();
  scene.cluster.alerts.front().not_notified = "Nobody was notified of it yet.";
  EXPECT_THAT(frame(scene, {}, {80, 24})[2].text(),
              testing::StartsWith(" Not acknowledged. Nobody was notified of it yet."));
}

TEST(TopFrame, SaysWhatIsWrongInOtherClusters) {
  const auto rows = frame(with_other_clusters(), {}, {80, 24});
  EXPECT_THAT(rows.back().text(), testing::HasSubstr("0 clusters: 1 critical"));
}

TEST(TopFrame, FillsScreensOfAnySize) {
  for (const std::size_t height : {3UL, 5UL, 9UL, 14UL, 17UL, 23UL, 31UL, 60UL}) {
    for (const std::size_t width : {20UL, 40UL, 61UL, 99UL, 300UL}) {
      const auto rows = frame(testing_scenes::member_down(), {}, {width, height});
      EXPECT_EQ(rows.size(), height);
      for (const auto& row : rows) EXPECT_EQ(row.width(), width);
    }
  }
}

// Colours say how it is now.
TEST(TopFrame, OutOfDateDataHasNoColours) {
  auto scene = testing_scenes::healthy();
  scene.age = 42;
  const auto rows = frame(scene, {}, {80, 24});
  EXPECT_EQ(rows[0].text(),
            " ██│█ prod-eu  Status unknown. 42 s ago: Healthy.                      42 s old");
  EXPECT_THAT(rows[0].spans(), Each(Field(&Row::Span::style, Style::kStaleBand)));
  for (std::size_t i = 1; i < rows.size(); ++i)
    EXPECT_THAT(rows[i].spans(), Each(Field(&Row::Span::style, Style::kLabel)));
}

TEST(TopFrame, WithoutDataNothingIsGreen) {
  EXPECT_THAT(frame({}, {}, {80, 24}).front().text(), testing::StartsWith(" ◌◌│◌"));
}

constexpr std::string_view kMaintenance80 =
    R"( ██│█ prod-eu  Healthy. One more member can fail.                 live 14:32:07

 Stop no other member. infra3 has not caught up yet. About 20 s left.
 by ann until 15:05: etcd 3.6.13. 1 of 2 members done.

 MEMBER  ROLE       STATE           STOPPED     DOWN      LAG  VERSION
 infra1  follower   done           14:11:02    1 min        0  3.6.13
 infra3  follower   catching up    14:30:20    1 min    18204  3.6.13

 Wait until infra3 has caught up.

 SUPPRESSED ALERTS
 infra1 of prod-eu is down.
)";

TEST(MaintenancePage, SaysWhetherTheNextMemberMayStop) {
  testing_scenes::use_utc();
  auto scene = testing_scenes::healthy();
  const State state{.page = Page::kMaintenance};
  const Size size{80, 24};
  const auto shown = [&] { return text_of(frame(scene, state, size, {.interactive = false})); };
  EXPECT_THAT(shown(), testing::HasSubstr("unavailable: the monitor did not return"));
  auto& maintenance = scene.cluster.maintenance;
  maintenance.is_known = true;
  EXPECT_THAT(shown(), testing::HasSubstr("maintenance start --cluster=prod-eu --for=1h"));
  maintenance.headline = {.text = "Stop no other member.",
                          .impact = "infra3 has not caught up yet. About 20 s left.",
                          .tone = model::Tone::kWarning};
  maintenance.about = "by ann until 15:05: etcd 3.6.13. 1 of 2 members done.";
  maintenance.members = {
      {"infra1", "follower", "done", "14:11:02", "1 min", "0", "3.6.13"},
      {"infra3", "follower", "catching up", "14:30:20", "1 min", "18204", "3.6.13"}};
  maintenance.steps = {{.text = "Wait until infra3 has caught up."}};
  maintenance.unsent = {"infra1 of prod-eu is down."};
  EXPECT_EQ(shown(), kMaintenance80);
}

constexpr std::string_view kIncident80 =
    R"( ██│█ prod-eu  Healthy. One more member can fail.                 live 14:32:07

 One more failure stops the cluster. Applications work. infra3 has been down
 since 14:11.
 Incident 9f3b-1772. ann is working on it: “Starting infra3 again.”

 Start infra3, and restart nothing else.
   systemctl start etcd
   on 10.40.2.13, changes infra3 only

 CAUSE
 The disk of infra3 is full, so etcd stopped there.

 TIMELINE
 14:12:02  ann acknowledged it: “Starting infra3 again.”
 14:11:02  infra3 is down.
)";

TEST(IncidentPage, HasTheNextStepTheCauseAndTheTimeline) {
  testing_scenes::use_utc();
  auto scene = testing_scenes::healthy();
  const State state{.page = Page::kIncident};
  const auto shown = [&] {
    return text_of(frame(scene, state, Size{80, 24}, {.interactive = false}));
  };
  EXPECT_THAT(shown(), testing::HasSubstr("unavailable: the monitor did not return"));
  auto& incident = scene.cluster.incident;
  incident.is_known = true;
  EXPECT_THAT(shown(), testing::HasSubstr("No open incidents."));
  const auto at = scene.cluster.at;
  incident = {.is_known = true,
              .id = "9f3b-1772",
              .headline =
                  "One more failure stops the cluster. Applications work. infra3 has been "
                  "down since 14:11.",
              .handling = "ann is working on it: “Starting infra3 again.”",
              .cause = "The disk of infra3 is full, so etcd stopped there.",
              .next = {.text = "Start infra3, and restart nothing else.",
                       .host = "10.40.2.13",
                       .command = "systemctl start etcd",
                       .touches = "infra3 only"},
              .timeline = {{.at = at - std::chrono::seconds(1'205),
                            .text = "ann acknowledged it: “Starting infra3 again.”"},
                           {.at = at - std::chrono::seconds(1'265), .text = "infra3 is down."}}};
  EXPECT_EQ(shown(), kIncident80);
}

TEST(TopFrame, DrawsAMemberAsDownOnlyIfItsStateSaysSo) {
  testing_scenes::use_utc();
  auto scene = testing_scenes::member_down();
  const auto shown = [&] { return text_of(frame(scene, {}, {80, 24})); };
  const auto without_contact =
      testing::AllOf(testing::HasSubstr("┤┄┄┄"), testing::Not(testing::HasSubstr("╴")));
  auto& states = scene.cluster.history.metrics["state_code"].members["infra3"];
  for (auto& point : states) point.value = std::min(point.value, 3.0);
  EXPECT_THAT(shown(), without_contact) << "out of reach";
  states.clear();
  EXPECT_THAT(shown(), without_contact) << "unknown, or an older history";
}

}  // namespace
}  // namespace etcdmon::top
