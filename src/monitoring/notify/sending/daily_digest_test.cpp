#include "notify/sending/daily_digest.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/engine/engine_state.hpp"
#include "base/rfc3339.hpp"
#include "base/testing/patterns.hpp"

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using model::AlertState;
using model::Severity;
using testing::ElementsAre;
using testing::IsEmpty;

// A Monday, 09:00.
const WallTime kMonday = parse_rfc3339("2026-12-21T09:00:00Z").value();

model::AlertEvent event(Duration ago, const std::string& rule, const std::string& member,
                        AlertState state = AlertState::kFiring,
                        Severity severity = Severity::kInfo) {
  model::AlertEvent event{.at = kMonday - ago};
  auto& alert = event.alert;
  alert.id = alert::fingerprint("shop", rule, member);
  alert.cluster = "shop";
  alert.rule = rule;
  alert.subject = member;
  alert.severity = severity;
  alert.state = state;
  alert.summary = member + " has " + rule + ".";
  alert.labels = promql::Labels{{"alertname", rule}, {"cluster", "shop"}, {"member", member}};
  return event;
}

class DailyDigestTest : public testing::Test {
 protected:
  DailyDigestTest() {
    routing_.root.channels = {"slack", "email"};
    routing_.channels["slack"].has_digest = true;
  }

  // "CHANNEL: [ended] SUMMARY" for each line.
  std::vector<std::string> digest(std::vector<model::AlertEvent> history) {
    std::ranges::sort(history, std::greater{}, &model::AlertEvent::at);
    const DigestInput input{.routing = routing_,
                            .silences = silences_,
                            .last = kMonday - 24h,
                            .previous = [](WallTime at) { return at - 24h; }};
    std::erase_if(history, [&](const auto& event) { return event.at < history_start(input); });
    std::vector<std::string> lines;
    for (const auto& message : make_digest(input, history, kMonday)) {
      EXPECT_EQ(message.kind, model::NotificationKind::kDigest);
      EXPECT_EQ(message.dedup_key, "digest-2026-12-21");
      for (const auto& alert : message.alerts)
        lines.push_back(message.channel + ": " + (alert.resolved ? "[ended] " : "") +
                        alert.summary);
    }
    return lines;
  }
  void silence(Duration began, Duration ended) {
    silences_.push_back({.matchers = {promql::LabelMatcher::parse("member=s1").value()},
                         .starts_at = kMonday - began,
                         .ends_at = kMonday - ended});
  }

  alert::RoutingOptions routing_;
  std::vector<alert::Silence> silences_;
};

TEST_F(DailyDigestTest, HasTheInfoAlertsSinceTheLastOne) {
  EXPECT_THAT(digest({}), IsEmpty());
  EXPECT_THAT(digest({event(25h, "old news", "s1")}), IsEmpty());
  EXPECT_THAT(digest({event(2h, "a pending alert", "s1", AlertState::kPending)}), IsEmpty());
  EXPECT_THAT(digest({event(2h, "a full disk", "s1", AlertState::kFiring, Severity::kWarning)}),
              IsEmpty());
  EXPECT_THAT(digest({event(2h, "an old version", "s1"), event(1h, "many keys", "s2")}),
              ElementsAre("slack: s1 has an old version.", "slack: s2 has many keys."));
}

TEST_F(DailyDigestTest, UnusualValuesAreLeftOut) {
  auto unusual = event(2h, "slow reads", "s1");
  EXPECT_THAT(digest({unusual}), testing::SizeIs(1));
  unusual.alert.rule = "Anomaly";
  EXPECT_THAT(digest({unusual}), IsEmpty());
}

TEST_F(DailyDigestTest, AnAlertWithMessagesOfItsOwnIsLeftOut) {
  EXPECT_THAT(digest({event(3h, "many keys", "s1"),
                      event(2h, "many keys", "s1", AlertState::kFiring, Severity::kWarning),
                      event(1h, "many keys", "s1", AlertState::kResolved)}),
              IsEmpty());
}

TEST_F(DailyDigestTest, EndedAlertsAreListedOnceAndOnlyIfTheChannelWantsThem) {
  const std::vector history = {
      event(5h, "many keys", "s1"), event(4h, "many keys", "s1", AlertState::kResolved),
      event(3h, "many keys", "s1"), event(2h, "many keys", "s1", AlertState::kResolved)};
  EXPECT_THAT(digest(history), ElementsAre("slack: [ended] s1 has many keys."));
  routing_.channels["slack"].send_resolved = false;
  EXPECT_THAT(digest(history), IsEmpty());
}

TEST_F(DailyDigestTest, TheSameRuleOnSeveralMembersIsOneLine) {
  EXPECT_THAT(
      digest({event(4h, "many keys", "s1"), event(3h, "many keys", "s2"),
              event(2h, "many keys", "s3"), event(1h, "an old version", "s3")}),
      testing::UnorderedElementsAre(matches_pattern("slack: s. has many keys. Also s. and s.."),
                                    "slack: s3 has an old version."));
}

TEST_F(DailyDigestTest, SilencedAlertsAreLeftOut) {
  const std::vector history = {event(2h, "many keys", "s1")};
  silence(5h, 3h);
  EXPECT_THAT(digest(history), testing::SizeIs(1)) << "it had ended";
  silence(3h, 1h);
  EXPECT_THAT(digest(history), IsEmpty());
}

TEST_F(DailyDigestTest, RoutesAndMuteTimesDecide) {
  const std::vector history = {event(1h, "many keys", "s1"), event(40h, "old news", "s1"),
                               event(80h, "older news", "s1")};
  const auto mute = [&](std::vector<std::string> weekdays) {
    const auto interval = alert::TimeInterval::parse({.weekdays = std::move(weekdays)});
    routing_.mute_times = {{.name = "quiet", .intervals = {interval.value()}}};
    routing_.root.mute_times = {"quiet"};
  };
  mute({"monday"});
  EXPECT_THAT(digest(history), IsEmpty());
  mute({"sat-sun"});
  EXPECT_THAT(digest(history),
              testing::UnorderedElementsAre("slack: s1 has many keys.", "slack: s1 has old news."))
      << "the last digest was on Friday, 72 hours ago";
  routing_.root.channels = {"email"};
  EXPECT_THAT(digest(history), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::notify
