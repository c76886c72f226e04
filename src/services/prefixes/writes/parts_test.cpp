// From the events of a sample to the groups and parts that a viewer sees.
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "prefixes/testing/write_minutes.hpp"
#include "prefixes/writes/sample.hpp"
#include "prefixes/writes/write_page.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::prefixes {
namespace {

/// "{}" in `pattern` is replaced by the number of the write.
struct WrittenKeys {
  std::string_view pattern;
  int writes = 0;
};

std::vector<WritePeriod> stored_minute(const std::vector<WrittenKeys>& written) {
  wire::WatchResponse read;
  for (const auto& [pattern, writes] : written) {
    for (int i = 0; i < writes; ++i) {
      auto& kv = *read.add_events()->mutable_kv();
      kv.set_key(fmt::format(fmt::runtime(pattern), i));
      kv.set_value(std::string(1'000, 'v'));
      kv.set_mod_revision(read.events_size());
    }
  }
  ReadPlan plan;
  plan.first = 1;
  plan.last = plan.pending = read.events_size();
  snapshot::WriterClock clock;
  const WritePeriod minute{
      .start = test::kThree, .seconds = 60, .tally = estimate_writes(plan, read, clock).tally};
  return *decode_periods(encode_periods({&minute, 1}));
}

nlohmann::json page_of_viewer(const std::vector<WritePeriod>& minutes, std::string under = {}) {
  const WallTime now = test::kThree + std::chrono::minutes(1);
  const WritePage page{
      .range = WriteRange::of(test::kThree, now, now), .now = now, .under = std::move(under)};
  return nlohmann::json::parse(to_json_text(page, minutes));
}

std::vector<std::string> listed_rows(const nlohmann::json& page) {
  std::vector<std::string> rows;
  for (const auto& group : page["groups"]) {
    rows.push_back(group["name"].get<std::string>());
    for (const auto& part : group["parts"]) rows.push_back("  " + part["name"].get<std::string>());
  }
  return rows;
}

TEST(WriteParts, GoAsDeepAsSeveralKeysHaveInCommon) {
  struct Case {
    std::vector<WrittenKeys> written;
    std::vector<std::string> rows;
    std::string named;
  };
  for (const auto& [written, rows, named] : std::vector<Case>{
           {{{"by-dev/meta/binlog/{}/1", 85}, {"by-dev/meta/session/{}", 10}, {"by-dev/kv/t", 5}},
            {"by-dev/", "  by-dev/meta/binlog/", "  by-dev/meta/session/", "  by-dev/kv/"},
            "by-dev/meta/binlog/"},
           {{{"/vault/sys/expire/id/h{}", 50}},
            {"/vault/", "  /vault/sys/expire/id/"},
            "/vault/sys/expire/id/"},
           {{{"cache:user:{}", 90}, {"session:secret{}:data", 10}},
            {"cache:", "  cache:user:", "session:"},
            "cache:user:"},
           {{{"/vault/sys/secret/owner", 50}}, {"/vault/", "  /vault/sys/"}, "/vault/sys/"},
           {{{"secret:data", 50}}, {"keys without a slash"}, "keys without a slash"},
           {{{"/registry/pods/shop/web/{}", 50}},
            {"pods", "  shop"},
            "pods in the namespace shop"}}) {
    const auto page = page_of_viewer(stored_minute(written));
    EXPECT_EQ(listed_rows(page), rows);
    EXPECT_THAT(page["summary"].get<std::string>(), testing::EndsWith("went to " + named + "."));
    EXPECT_THAT(page.dump(), testing::Not(testing::HasSubstr("secret")));
  }
}

TEST(WriteParts, CanBeSelected) {
  const auto minutes = stored_minute({{"cache:user:{}", 60}, {"cache:page:{}", 30}, {"a/b", 10}});
  EXPECT_THAT(listed_rows(page_of_viewer(minutes, "cache:page:")),
              testing::ElementsAre("cache:", "  cache:page:"));
}

TEST(WriteParts, OfRelease060AreShownAsTheyWereStored) {
  const auto minutes = decode_periods(fmt::format(
      R"({{"format":1,"periods":[[{},1,60,90,0,90,[0,0,0],[90,0,9000],)"
      R"([[[0,90,0,9000],[[1,60,0,6000],[2,30,0,3000]],[]]]]],"names":["by-dev/","meta/","a:1/"]}})",
      test::kThree.time_since_epoch().count()));
  ASSERT_TRUE(minutes) << minutes.error().message;
  EXPECT_THAT(listed_rows(page_of_viewer(*minutes)),
              testing::ElementsAre("by-dev/", "  by-dev/meta/", "  by-dev/a:1/"));
}

}  // namespace
}  // namespace etcdmon::prefixes
