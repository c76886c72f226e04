#include "notify/discord/discord.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

TEST(Discord, StaysWithinItsLimits) {
  for (const auto& notification : test::all_kinds()) {
    const auto body = json::parse(discord_body(notification, test::kExternalUrl));
    EXPECT_LE(body.at("content").get<std::string>().size(), 2'000U);
    EXPECT_LE(body.at("embeds").size(), 10U);
    std::size_t all = 0;
    for (const auto& embed : body.at("embeds")) {
      const auto text = embed.at("description").get<std::string>();
      EXPECT_GE(text.size(), 1U);
      EXPECT_LE(text.size(), 4'096U);
      all += text.size();
    }
    EXPECT_LE(all, 6'000U);
    EXPECT_TRUE(body.at("allowed_mentions").at("parse").empty());
  }
}

TEST(Discord, ContentIsTheTitleAndTheEmbedSaysWhatToDo) {
  const auto body = json::parse(discord_body(test::member_down(), test::kExternalUrl));
  EXPECT_THAT(body.at("content").get<std::string>(), testing::StartsWith("CRITICAL: s3 of shop"));
  EXPECT_EQ(body.at("embeds").at(0).at("color"), 0xb4200e);
  EXPECT_THAT(body.at("embeds").at(0).at("description").get<std::string>(),
              testing::AllOf(testing::StartsWith("Start s3, and do not restart anything else.\n"),
                             testing::HasSubstr("[Runbook](https://mon.example.com/"),
                             testing::EndsWith("shop/s3 · since <t:1795607700:f>")));
}

TEST(Discord, UsesAVersionOfTheApiWithRetryAfterInSeconds) {
  for (const auto* version : {"", "v6/", "v7/", "v10/"}) {
    const Secret url(fmt::format("https://discord.com/api/{}webhooks/1/x", version));
    EXPECT_EQ(discord_url(url).reveal(), "https://discord.com/api/v10/webhooks/1/x");
  }
  const Secret proxy("https://proxy.example.com/api/webhooks/1/x");
  EXPECT_EQ(discord_url(proxy).reveal(), proxy.reveal());
}

TEST(Discord, NamesAreNoMarkdown) {
  auto notification = test::firing();
  notification.alerts.front().summary = "[free](http://x) *b* _i_ etcd_server_has_leader \\";
  const auto body = json::parse(discord_body(notification, test::kExternalUrl));
  EXPECT_THAT(
      body.at("content").get<std::string>(),
      testing::StartsWith(R"(CRITICAL: \[free\](http://x) \*b\* \_i\_ etcd_server_has_leader \\)"));
}

}  // namespace
}  // namespace etcdmon::notify
