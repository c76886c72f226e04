#include "notify/teams/teams.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

TEST(Teams, StaysWithinItsLimitsAndIsAnAdaptiveCard) {
  for (const auto& notification : test::all_kinds()) {
    const auto text = teams_body(notification, test::kExternalUrl);
    EXPECT_LE(text.size(), 21'000U);
    const auto attachment = json::parse(text).at("attachments").at(0);
    EXPECT_EQ(attachment.at("contentType"), "application/vnd.microsoft.card.adaptive");
    EXPECT_EQ(attachment.at("content").at("type"), "AdaptiveCard");
    EXPECT_GE(attachment.at("content").at("body").size(), 2U);
  }
}

// A TextBlock formats Markdown, a RichTextBlock does not.
TEST(Teams, NamesAreNoMarkdown) {
  auto notification = test::firing();
  notification.alerts.front().subject = "_[free](http://x)_";
  notification.alerts.front().runbook = "https://example.com/a_(b)";
  const auto card = json::parse(teams_body(notification, test::kExternalUrl))
                        .at("attachments")
                        .at(0)
                        .at("content");
  std::vector<std::string> markdown;
  std::string plain;
  const auto collect = [&](const auto& self, const json& blocks) -> void {
    for (const auto& block : blocks) {
      if (block.at("type") == "TextBlock") markdown.push_back(block.at("text"));
      if (block.at("type") == "TextRun") plain += block.at("text").template get<std::string>();
      self(self, block.value("inlines", block.value("items", json::array())));
    }
  };
  collect(collect, card.at("body"));
  EXPECT_THAT(markdown, testing::ElementsAre("[Dashboard](https://mon.example.com/ui/alerts/"
                                             "00c0ffee00c0ffee) · "
                                             "[Runbook](https://example.com/a_%28b%29)"));
  EXPECT_THAT(plain, testing::HasSubstr("prod-a/_[free](http://x)_"));
}

}  // namespace
}  // namespace etcdmon::notify
