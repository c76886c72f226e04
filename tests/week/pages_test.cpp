// Pages after a repair, a restart, a change of their destination, and a loss of state.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "week/faults.hpp"
#include "week/page_check.hpp"

namespace etcdmon::week {
namespace {

using enum Action;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

struct PageCase {
  std::string name;
  Steps steps;
  std::vector<std::string> pages;  ///< a part of each title, in the order in which they rang
};

constexpr const char* kFull = "is full";
constexpr const char* kDown = "cluster shop is down";
constexpr const char* kByHand = "by hand";

Steps after_lost_quorum(const Steps& more) {
  Steps steps{{0s, kStop, 2}, {0s, kStop, 3}};
  steps.insert(steps.end(), more.begin(), more.end());
  return steps;
}

const PageCase kPageCases[] = {
    {"QuorumIsLostSoonAfterARepair",
     {{0s, kFill, 100},
      {60s, kAcknowledge},
      {120s, kFreeSpace},
      {145s, kStop, 2},
      {145s, kStop, 3}},
     {kFull, kDown}},
    {"QuorumIsLostWhileTheDatabaseIsFull",
     {{0s, kFill, 100}, {60s, kAcknowledge}, {120s, kStop, 2}, {120s, kStop, 3}},
     {kFull, kDown}},
    {"DatabaseIsFullSoonAfterARepair",
     {{0s, kFill, 100}, {60s, kAcknowledge}, {120s, kFreeSpace}, {155s, kFill, 100}},
     {kFull, kFull}},
    {"QuorumIsLostAgain",
     after_lost_quorum({{30s, kStart, 2}, {30s, kStart, 3}, {50s, kStop, 2}, {50s, kStop, 3}}),
     {kDown, kDown}},
    {"QuorumIsLostAgainWhileTheDatabaseIsFull",
     {{0s, kFill, 100},
      {120s, kStop, 2},
      {120s, kStop, 3},
      {240s, kStart, 2},
      {240s, kStart, 3},
      {600s, kStop, 2},
      {600s, kStop, 3}},
     {kFull, kDown, kDown}},
    {"Restart", after_lost_quorum({{60s, kRestart}}), {kDown}},
    {"ChannelIsRenamed", after_lost_quorum({{60s, kRenamePager}}), {kDown}},
    {"ChannelIsRenamedAtARestart", after_lost_quorum({{60s, kRenamePager, 1}}), {kDown}},
    {"KeyChanges", after_lost_quorum({{60s, kChangePagerKey}}), {kDown, kDown}},
    {"ChannelIsReplaced", after_lost_quorum({{60s, kReplacePager}}), {kDown, kDown}},
    {"KeyChangesAtARestart",
     after_lost_quorum({{60s, kChangePagerKey, 1}, {120s, kRestart}}),
     {kDown, kDown, kByHand}},
    {"ChannelIsReplacedAtARestart",
     after_lost_quorum({{60s, kReplacePager, 1}}),
     {kDown, kDown, kByHand}},
    {"KeyChangesWhileTheEndWaits",
     after_lost_quorum(
         {{30s, kRefusePages}, {40s, kStart, 2}, {40s, kStart, 3}, {300s, kChangePagerKey, 1}}),
     {kDown, kByHand}},
    {"StateIsLost", after_lost_quorum({{60s, kLoseState}, {200s, kRestart}}), {kDown, kDown}},
};

class PageCases : public testing::TestWithParam<PageCase> {};

TEST_P(PageCases, RingThesePages) {
  Simulation week("shop", 1);
  week.settings.pagerduty.min_severity = model::Severity::kCritical;
  week.reload();
  play(GetParam().steps, week);
  std::vector<testing::Matcher<std::string>> expected;
  for (const auto& part : GetParam().pages) expected.emplace_back(HasSubstr(part));
  EXPECT_THAT(week.inbox().pages(), testing::UnorderedElementsAreArray(expected));
  EXPECT_THAT(page_mistakes(week), IsEmpty()) << week.inbox().report();
}

INSTANTIATE_TEST_SUITE_P(Table, PageCases, testing::ValuesIn(kPageCases),
                         [](const auto& row) { return row.param.name; });

TEST(Pages, AnOutageThatKeepsReturningRingsOnceInEachDedupWindow) {
  Simulation week("shop", 1);
  week.settings.pagerduty.min_severity = model::Severity::kCritical;
  week.reload();
  for (int i = 0; i < 6; ++i) {
    for (const auto* member : {"s2", "s3"}) week.shop.stop(member);
    week.run(25s);
    for (const auto* member : {"s2", "s3"}) week.shop.start(member);
    week.run(20s);
  }
  // The first page is resolved in time. The second outage opens another, and the third replaces it.
  EXPECT_THAT(week.inbox().pages(), Contains(HasSubstr(kDown)).Times(3));
  EXPECT_THAT(week.inbox().services().still_open(), Contains(HasSubstr("pagerduty: ")).Times(1));
}

TEST(Pages, AnAcknowledgementIsSentOnceAcrossRestarts) {
  Simulation week("shop", 1);
  week.shop.stop("s3");
  week.run(2min);
  week.acknowledge("shop", "ann");
  for (const auto pause : {2s, 60s}) {
    week.run(pause);
    week.restart();
  }
  week.run(3min);
  for (const auto* channel : {"slack", "pagerduty"})
    EXPECT_THAT(week.inbox().shown_on(channel), Contains(HasSubstr("Acknowledged")).Times(1));
}

TEST(Pages, TwoOpsgenieTeamsOfOneAccountAreBothPaged) {
  Simulation week("shop", 1);
  for (const auto* team : {"platform", "shop"}) {
    auto& channel = week.settings.channels.emplace_back();
    channel.name = team;
    channel.type = "opsgenie";
    channel.opsgenie.api_key = Secret(team);
  }
  week.reload();
  play({{0s, kFill, 100}}, week);
  const auto& services = week.inbox().services();
  EXPECT_EQ(std::ranges::count(services.incidents(), "opsgenie", &ServiceIncident::service), 2);
  EXPECT_THAT(services.still_open(), IsEmpty());
}

TEST(Pages, NoKeyOfAPagerIsSaved) {
  Simulation week("shop", 1);
  week.settings.pagerduty.routing_key = Secret("s3cret");
  week.reload();
  week.shop.stop("s3");
  week.run(2min);
  ASSERT_THAT(week.inbox().pages(), testing::SizeIs(1));
  for (const auto& [key, body] : week.records())
    EXPECT_THAT(body, testing::Not(HasSubstr("s3cret")));
}

TEST(PageCheck, NoticesAnOutageThatDoesNotRing) {
  Simulation week("shop", 1);
  week.settings.routing.channels = {"slack"};
  week.reload();
  play(after_lost_quorum({}), week);
  EXPECT_THAT(page_mistakes(week), testing::ElementsAre(testing::Field(
                                       &Mistake::kind, "no page rings: the quorum is lost")));
}

}  // namespace
}  // namespace etcdmon::week
