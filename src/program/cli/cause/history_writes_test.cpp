#include "cli/cause/history_writes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/testing/patterns.hpp"
#include "openapi/testing/from_json.hpp"
#include "prefixes/testing/write_minutes.hpp"
#include "prefixes/writes/write_page.hpp"

namespace etcdmon::cli {
namespace {

using namespace std::chrono_literals;
using prefixes::test::kThree;

std::string printed_writes(const prefixes::test::WriteMinutes& minutes, const std::string& format,
                           const std::string& problem = {}) {
  const prefixes::WritePage page{
      .range = prefixes::WriteRange::of(kThree + 12min, kThree + 24min, kThree + 1h),
      .now = kThree + 1h,
      .problem = problem,
      .shows_keys = true};
  return writes_text(nlohmann::json::parse(prefixes::to_json_text(page, minutes.all)), format);
}

TEST(HistoryWrites, PrintsTheSentenceTheTableAndItsLimits) {
  auto storm = prefixes::test::WriteMinutes::storm(24);
  const auto text = printed_writes(storm, "simple");
  EXPECT_THAT(text,
              testing::StartsWith(
                  "Averages from 2026-03-02 03:12:00 UTC to 2026-03-02 03:24:00 UTC; before: "));
  EXPECT_THAT(text, testing::HasSubstr("\nWrites rose from 40 to 610 a second at 03:12 UTC."));
  EXPECT_THAT(text, contains_pattern("\n  key shop/cart +570 +0 +79 kB/s +widget-operator\n"));
  EXPECT_THAT(text, testing::EndsWith("Reads and failed transactions are not included.\n"));
  storm.write(12, 13, 1, "=sum/x", "\x1b[2J");
  EXPECT_THAT(printed_writes(storm, "csv"), testing::HasSubstr("\r\n'=sum/,,,"));
  EXPECT_THAT(printed_writes(storm, "simple"), testing::Not(testing::HasSubstr("\x1b")));
  EXPECT_EQ(printed_writes(prefixes::test::WriteMinutes(0), "simple", "the cluster has no leader"),
            "No writes were sampled from 2026-03-02 03:12:00 UTC to 2026-03-02 03:24:00 UTC.\n"
            "Writes are not being sampled now: the cluster has no leader.\n");
}

}  // namespace
}  // namespace etcdmon::cli
