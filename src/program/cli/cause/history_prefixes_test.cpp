#include "cli/cause/history_prefixes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/rfc3339.hpp"
#include "base/testing/patterns.hpp"
#include "cli/output/style.hpp"
#include "openapi/testing/from_json.hpp"

namespace etcdmon::cli {
namespace {

using testing::HasSubstr;

std::string local_time_of(const char* time) {
  return timeline_time(*parse_rfc3339(time));
}

nlohmann::json usage_page() {
  return nlohmann::json::parse(R"({"measured_at": "2026-03-09T00:00:00Z", "problem": null,
      "from": "2026-03-02T00:00:00Z", "keys": 12300, "bytes": 250000000, "growth_bytes": -3000000,
      "growth_bytes_per_day": -428571, "writes_per_second": 4.26, "prefixes": [
        {"prefix": "/registry/events/", "resource": "events", "keys": 300, "bytes": 200000000,
         "growth_keys": -9, "growth_bytes": -10000000, "growth_bytes_per_day": -1428571,
         "writes_per_second": 0.0},
        {"prefix": "/registry/pods/", "resource": "pods", "keys": 12000, "bytes": 50000000,
         "growth_keys": 5, "growth_bytes": 7000000, "growth_bytes_per_day": 1000000,
         "writes_per_second": 4.26}]})");
}

TEST(HistoryPrefixes, ListsTheFastestGrowingFirst) {
  const auto text = prefixes_text(usage_page(), "simple");
  EXPECT_THAT(text, HasSubstr("Counted at " + local_time_of("2026-03-09T00:00:00Z") +
                              "; growth since 2026-03-0"));
  EXPECT_LT(text.find("pods"), text.find("events"));
  EXPECT_THAT(text, HasSubstr("+7 MB"));
  EXPECT_THAT(text, HasSubstr("-10 MB"));
  const auto csv = prefixes_text(usage_page(), "csv");
  EXPECT_THAT(csv, HasSubstr("\r\n/registry/pods/,pods,12000,50000000,5,7000000,1000000,4.26\r\n"));
  EXPECT_THAT(csv, testing::EndsWith(",-1428571,0.0\r\n"));
}

TEST(HistoryPrefixes, MarksAnOutdatedCount) {
  auto page = usage_page();
  EXPECT_EQ(outdated_note(page), "");
  page["outdated"] = "the database has become full";
  EXPECT_THAT(prefixes_text(page, "simple"),
              HasSubstr("This count is outdated: the database has become full.\n"));
}

TEST(HistoryPrefixes, TellsAllOtherPrefixesFromKeysWithoutASlash) {
  auto page = usage_page();
  page["prefixes"][0]["prefix"] = nullptr;
  page["prefixes"][1]["prefix"] = "";
  EXPECT_THAT(prefixes_text(page, "simple"),
              contains_pattern("without a slash. +12.*\n.all others. +300 "));
}

struct StateCase {
  const char* name;
  const char* change;  ///< of the page
  std::string text;
};

TEST(HistoryPrefixes, SaysHowFarTheCountIs) {
  const StateCase cases[] = {
      {"First", R"({"next_at": "2026-03-09T00:03:00Z"})",
       "The keys have not been counted yet: the first count starts at " +
           local_time_of("2026-03-09T00:03:00Z") + ".\n"},
      {"Refused", R"({"problem": "no follower answers"})",
       "The keys have not been counted yet: no follower answers.\n"},
      {"Running", R"({"progress": {"begun_at": "2026-03-09T00:03:00Z", "keys": 50,
                                  "expected_keys": null}})",
       "Counting keys since " + local_time_of("2026-03-09T00:03:00Z") + ": 50 so far.\n"},
      {"Paused", R"({"problem": "the cluster is unhealthy",
                    "progress": {"begun_at": "2026-03-09T00:03:00Z", "keys": 420000,
                                 "expected_keys": 1000000}})",
       "Counting keys since " + local_time_of("2026-03-09T00:03:00Z") +
           ": 420000 of 1000000 so far.\n"
           "Counting is paused: the cluster is unhealthy.\n"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    auto page = usage_page();
    page.update(nlohmann::json::parse(c.change));
    EXPECT_EQ(prefixes_text(page, "simple").find(c.text) != std::string::npos,
              std::string_view(c.name) == "Running" || std::string_view(c.name) == "Paused");
    page["measured_at"] = nullptr;
    EXPECT_EQ(prefixes_text(page, "simple"), c.text);
  }
}

}  // namespace
}  // namespace etcdmon::cli
