// The whole week. With ETCDMON_WEEK_REPORT=FILE, everything that was sent is added to FILE.
#include <algorithm>
#include <cstdlib>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "week/events.hpp"
#include "week/last_word.hpp"

namespace etcdmon::week {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

TEST(Week, HasFewMessagesAndOnePageForEachNewOrWorseProblem) {
  Simulation week;
  for (const auto& event : kWeek) {
    week.run_until(event.time_of_day);
    week.begin(event.name);
    event.happen(week);
  }
  week.begin("the rest of the week");
  week.run(kMonday + std::chrono::days(7) - week.now());
  auto& inbox = week.inbox();
  if (const char* file = std::getenv("ETCDMON_WEEK_REPORT"))
    std::ofstream(file, std::ios::app) << inbox.summary() << inbox.report();

  // Three of them say that a known incident has become critical.
  for (const auto* channel : {"slack", "email", "pagerduty"})
    EXPECT_LE(inbox.shown_on(channel).size(), 23U) << channel << "\n" << inbox.summary();
  EXPECT_THAT(week.mistakes(), IsEmpty());
  for (const auto* channel : {"slack", "email", "pagerduty"})
    EXPECT_THAT(untrue_last_words(week, channel), IsEmpty());
  EXPECT_THAT(inbox.duplicates(), IsEmpty());
  EXPECT_EQ(inbox.pages().size(), 12U) << inbox.summary();
  const auto& incidents = inbox.services().incidents();
  const auto critical = std::ranges::count_if(incidents, [](const ServiceIncident& incident) {
    return incident.service == "pagerduty" && incident.is_critical;
  });
  EXPECT_EQ(critical, 4) << inbox.summary();
  EXPECT_THAT(inbox.services().still_open(), IsEmpty());
  // Other days have no news.
  EXPECT_THAT(inbox.digests("slack"), ElementsAre(StartsWith("Mon 09:"), StartsWith("Thu 09:")));
  EXPECT_THAT(inbox.digests("pagerduty"), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::week
