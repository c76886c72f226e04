#include "notify/ntfy/ntfy.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

TEST(Ntfy, StaysWithinItsLimits) {
  NtfyOptions options;
  options.topic = Secret("etcd");
  for (const auto& notification : test::all_kinds()) {
    const auto body = json::parse(ntfy_body(options, notification, test::kExternalUrl));
    EXPECT_LE(body.at("message").get<std::string>().size(), 4'096U);
    EXPECT_EQ(body.at("topic"), "etcd");
  }
  EXPECT_EQ(json::parse(ntfy_body(options, test::firing(), test::kExternalUrl)).at("priority"), 5);
  EXPECT_EQ(json::parse(ntfy_body(options, test::resolved(), test::kExternalUrl)).at("priority"),
            3);
}

TEST(Ntfy, TheTitleIsTheFirstSentence) {
  const auto body = json::parse(ntfy_body(NtfyOptions{}, test::member_down(), test::kExternalUrl));
  EXPECT_EQ(body.at("title"), "CRITICAL: s3 of shop is down.");
  EXPECT_THAT(body.at("message").get<std::string>(),
              testing::StartsWith("The cluster still works, but stops if one more member fails.\n\n"
                                  "Start s3, and do not restart anything else."));
  EXPECT_THAT(body.at("message").get<std::string>(), testing::Not(testing::HasSubstr("https://")));
  EXPECT_EQ(body.at("click"), "https://mon.example.com/ui/alerts/id-MemberUnreachable");
  EXPECT_EQ(body.at("actions").at(1), json::parse(R"({"action": "view", "label": "Runbook",
    "url": "https://mon.example.com/docs/runbooks/MemberUnreachable.md?cluster=prod-a"})"));
}

TEST(Ntfy, WarnsAboutATopicInTheUrl) {
  NtfyOptions options;
  EXPECT_TRUE(options.warnings().empty());
  options.url = "https://ntfy.example.com/";
  EXPECT_TRUE(options.warnings().empty());
  options.url = "https://ntfy.example.com/etcd";
  EXPECT_EQ(options.warnings().size(), 1U);
}

}  // namespace
}  // namespace etcdmon::notify
