// What a reader is left to believe when an outage returns, a cause is found late, or a member
// leaves.
#include "week/last_word.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "week/faults.hpp"
#include "week/page_check.hpp"
#include "week/simulation.hpp"

namespace etcdmon::week {
namespace {

using enum Action;
using model::Impact;
using testing::IsEmpty;
using testing::SizeIs;

TEST(LastWord, AnOutageThatReturnsAfterAnAcknowledgementIsSentAsUnacknowledged) {
  for (const auto pause : {12s, 25s, 45s}) {
    SCOPED_TRACE(pause.count());
    Simulation week("shop", 1);
    week.shop.stop("s2");
    week.run(65s);
    week.shop.stop("s3");
    week.run(10s);
    week.acknowledge("shop", "ann");
    week.run(2s);
    week.shop.start("s3");
    week.run(pause);
    const auto pages = week.inbox().pages().size();
    week.shop.stop("s1");
    week.run(20s);
    const auto& last = *week.inbox().notifications("slack").back();
    EXPECT_EQ(last.impact, Impact::kWritesFail) << week.inbox().report();
    EXPECT_GT(last.created_at, week.now() - 20s) << week.inbox().report();
    EXPECT_EQ(last.status, model::NotificationStatus::kFiring);
    EXPECT_EQ(last.reason, "");
    EXPECT_THAT(week.inbox().pages(), SizeIs(pages + 1)) << week.inbox().report();
  }
}

TEST(LastWord, AFlappingQuorumSendsFewMessages) {
  const struct {
    std::chrono::seconds down;
    std::chrono::seconds up;
    std::vector<std::string> members;
  } table[] = {{10s, 10s, {"s2", "s3"}}, {20s, 20s, {"s2", "s3"}}, {10s, 10s, {"s3"}},
               {20s, 20s, {"s3"}},       {7s, 13s, {"s3"}},        {15s, 5s, {"s3"}}};
  for (const auto& [down, up, members] : table) {
    SCOPED_TRACE(fmt::format("{} stop for {} s", members.size(), down.count()));
    Simulation week("shop", 1);
    if (members.size() == 1) week.shop.stop("s2");
    week.run(10min);
    const auto before = week.inbox().shown_on("slack").size();
    for (const auto end = week.now() + 10min; week.now() < end;) {
      for (const auto& member : members) week.shop.stop(member);
      week.run(down);
      for (const auto& member : members) week.shop.start(member);
      week.run(up);
    }
    week.run(2min);
    EXPECT_LE(week.inbox().shown_on("slack").size() - before, 6U)
        << testing::PrintToString(week.inbox().timeline("slack"));
    EXPECT_THAT(untrue_last_words(week, "slack"), IsEmpty()) << week.inbox().report();
  }
}

TEST(LastWord, AMilderProblemDuringAnOutageNamesTheOutage) {
  Simulation week("shop", 1);
  apply({0s, kFill, 100}, week);
  week.run(2min);
  const auto before = week.inbox().shown_on("slack").size();
  week.shop.stop("s3");
  week.run(2min);
  const auto messages = week.inbox().notifications("slack");
  ASSERT_THAT(messages, SizeIs(before + 1)) << week.inbox().report();
  EXPECT_EQ(messages.back()->alerts.front().rule, "MemberUnreachable");
  EXPECT_THAT(messages.back()->remains, SizeIs(1));
  EXPECT_EQ(messages.back()->impact, Impact::kWritesFail);
}

TEST(LastWord, TheCheckNoticesAChannelThatIsNotTold) {
  Simulation week("shop", 1);
  week.settings.routing.channels = {"pagerduty"};
  week.reload();
  play({{0s, kFill, 100}}, week);
  EXPECT_THAT(untrue_last_words(week, "pagerduty"), IsEmpty());
  EXPECT_THAT(untrue_last_words(week, "slack"),
              testing::Contains(
                  testing::Field(&Mistake::kind, "the last word is untrue: the database is full")));
}

TEST(OneOutage, IsOnePageAlsoIfItsCauseIsFoundLater) {
  for (const auto severity : {model::Severity::kWarning, model::Severity::kCritical}) {
    Simulation week("shop", 1);
    week.settings.pagerduty.min_severity = severity;
    week.reload();
    play({{0s, kIsolate, 1}, {0s, kIsolate, 2}}, week);
    EXPECT_THAT(week.inbox().pages(), SizeIs(1)) << week.inbox().report();
    EXPECT_THAT(page_mistakes(week), IsEmpty());
    const auto messages = week.inbox().notifications("pagerduty");
    ASSERT_THAT(messages, SizeIs(testing::Gt(1)));
    EXPECT_EQ(messages[1]->alerts.front().rule, "Partition");
    EXPECT_LT(messages[1]->created_at - messages[0]->created_at, 1min);
  }
}

bool has_resolved_s3(const Simulation& week) {
  return std::ranges::any_of(week.inbox().notifications("slack"), [](const auto* message) {
    return std::ranges::any_of(message->alerts, [](const model::NotifiedAlert& alert) {
      return alert.resolved && alert.subject == "s3";
    });
  });
}

TEST(RemovedMember, IsOverOnlyWhenItsSuccessorHasStarted) {
  Simulation week("shop", 1);
  week.shop.stop("s3");
  week.run(2min);
  week.shop.remove("s3");
  week.run(10min);
  week.shop.add("s4");
  week.run(2h);
  EXPECT_FALSE(has_resolved_s3(week)) << week.inbox().report();
  week.restart();
  week.run(5min);
  EXPECT_FALSE(has_resolved_s3(week)) << week.inbox().report();
  week.shop.start("s4");
  week.run(5min);
  EXPECT_TRUE(has_resolved_s3(week)) << week.inbox().report();
  EXPECT_THAT(week.inbox().services().still_open(), IsEmpty());
}

TEST(RemovedMember, IsOverWithoutRedundancyIfNobodyReplacesIt) {
  Simulation week("shop", 1);
  week.shop.stop("s3");
  week.run(2min);
  week.shop.remove("s3");
  week.run(59min);
  EXPECT_FALSE(has_resolved_s3(week)) << week.inbox().report();
  week.run(10min);
  EXPECT_EQ(week.inbox().shown_on("slack").back(),
            "Resolved: s3 is no longer a member of shop. This problem lasted 2 min. The cluster "
            "now has no redundancy.");
  EXPECT_THAT(week.inbox().services().still_open(), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::week
