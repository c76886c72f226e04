#include "notify/mattermost/mattermost.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/testing/patterns.hpp"
#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

TEST(Mattermost, StaysWithinItsLimits) {
  MattermostOptions options;
  options.channel = "etcd";
  for (const auto& notification : test::all_kinds()) {
    const auto text = mattermost_body(options, notification, test::kExternalUrl);
    EXPECT_LE(json::parse(text).at("text").get<std::string>().size(), 4'000U);
    EXPECT_LE(json::parse(text).at("attachments").dump().size(), 7'600U);
    EXPECT_EQ(json::parse(text).at("channel"), "etcd");
  }
}

TEST(Mattermost, NamesAreNoMarkdown) {
  const std::pair<const char*, const char*> table[] = {
      {"*bold*", R"(\*bold\*)"},           {"`code`", R"(\`code\`)"},
      {"~~struck~~", R"(\~\~struck\~\~)"}, {"_italic_", R"(\_italic\_)"},
      {"#channel", R"(\#channel)"},        {"wal_fsync_p99", "wal_fsync_p99"}};
  for (const auto& [name, shown] : table) {
    auto notification = test::firing();
    notification.alerts.front().summary = notification.alerts.front().next.text = name;
    const auto body = json::parse(mattermost_body({}, notification, test::kExternalUrl));
    EXPECT_THAT(body.at("text").get<std::string>(), testing::HasSubstr(shown));
    EXPECT_THAT(body.at("attachments").at(0).at("text").get<std::string>(),
                testing::HasSubstr(shown));
  }
}

TEST(Mattermost, NamesAndCommentsNotifyNoUsers) {
  auto notification = test::firing();
  notification.alerts.front().subject = "@all";
  notification.alerts.front().acknowledged_by = "@channel";
  notification.alerts.front().next.text = "Ask @here.";
  const auto body = mattermost_body(MattermostOptions{}, notification, test::kExternalUrl);
  EXPECT_THAT(body, testing::HasSubstr("by @\u200Bchannel"));
  EXPECT_THAT(body, testing::Not(contains_pattern("@(channel|all|here)")));
}

}  // namespace
}  // namespace etcdmon::notify
