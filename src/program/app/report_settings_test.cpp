#include "app/report_settings.hpp"

#include <gtest/gtest.h>

#include "base/rfc3339.hpp"

namespace etcdmon::app {
namespace {

struct DueCase {
  ReportSchedule schedule;
  std::string_view now;
  std::string_view from;
  std::string_view at;
};

// Summer time began in Berlin on 2026-03-29.
TEST(DueReport, CoversTheTimeSinceTheOneBefore) {
  const std::vector<DueCase> cases = {{ReportSchedule::kDaily, "2026-03-10T06:59:59Z",
                                       "2026-03-08T07:00:00Z", "2026-03-09T07:00:00Z"},
                                      {ReportSchedule::kWeekly, "2026-04-01T12:00:00Z",
                                       "2026-03-23T07:00:00Z", "2026-03-30T06:00:00Z"},
                                      {ReportSchedule::kMonthly, "2026-02-01T07:00:00Z",
                                       "2026-01-01T07:00:00Z", "2026-02-01T07:00:00Z"},
                                      {ReportSchedule::kMonthly, "2026-03-31T12:00:00Z",
                                       "2026-02-01T07:00:00Z", "2026-03-01T07:00:00Z"}};
  for (const auto& [schedule, now, from, at] : cases) {
    const ReportSettings settings{
        .schedule = schedule, .at = "08:00", .location = "Europe/Berlin", .to = {}};
    const auto due = last_due_report(settings, parse_rfc3339(now).value());
    EXPECT_EQ(to_rfc3339(due.from), from) << now;
    EXPECT_EQ(to_rfc3339(due.at), at) << now;
  }
}

}  // namespace
}  // namespace etcdmon::app
