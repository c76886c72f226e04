#include "notify/webhook/webhook.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "notify/testing/samples.hpp"
#include "notify/webhook/template.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

TEST(Webhook, BodyHasTheDocumentedFields) {
  const auto body = json::parse(webhook_body(test::firing(), "https://mon.example.com"));
  EXPECT_EQ(body.at("version"), "1");
  EXPECT_EQ(body.at("id"), message_id(test::firing()));
  EXPECT_EQ(body.at("status"), "firing");
  EXPECT_EQ(body.at("severity"), "critical");
  EXPECT_EQ(body.at("why"), "new");
  EXPECT_EQ(body.at("dedup_key"), "00c0ffee00c0ffee");
  EXPECT_EQ(body.at("created_at"), "2026-11-25T12:00:00Z");
  const auto& alert = body.at("alerts").at(0);
  EXPECT_EQ(alert.at("rule"), "HighLatency");
  EXPECT_EQ(alert.at("value"), 250.0);
  EXPECT_EQ(alert.at("starts_at"), "2026-11-25T11:55:00Z");
  EXPECT_TRUE(alert.at("ends_at").is_null());
  EXPECT_EQ(alert.at("dashboard"), "https://mon.example.com/ui/alerts/00c0ffee00c0ffee");
  EXPECT_EQ(alert.at("runbook"),
            "https://mon.example.com/docs/runbooks/HighLatency.md?cluster=prod-a");
  EXPECT_EQ(alert.at("incident_key"), alert.at("id")) << "of an alert of release 0.1.0";
  EXPECT_TRUE(alert.at("next").is_null());
}

TEST(Webhook, AlertsHaveTheirIncidentAndTheNextStep) {
  const auto body = json::parse(webhook_body(test::member_down(), ""));
  EXPECT_EQ(body.at("alerts").at(1).at("incident_key"), "id-MemberUnreachable");
  EXPECT_EQ(body.at("alerts").at(0).at("next"), json::parse(R"({
    "text": "Start s3, and do not restart anything else.", "host": "10.20.3.14",
    "command": "sudo systemctl start etcd", "touches": "s3 only",
    "where": "Run on 10.20.3.14", "then": "", "then_command": ""})"));
}

TEST(Webhook, AlertmanagerBodyIsNamedAfterTheWorstProblem) {
  auto notification = test::firing("MemberUnreachable");
  notification.group_labels["alertname"] = "MemberUnreachable";
  notification.alerts[0].severity = model::Severity::kWarning;
  notification.alerts[0].labels["severity"] = "warning";
  notification.alerts.push_back(test::alert("QuorumLost"));
  const auto body = json::parse(alertmanager_body(notification, ""));
  EXPECT_EQ(body.at("commonLabels").at("severity"), "critical");
  EXPECT_EQ(body.at("commonLabels").at("alertname"), "QuorumLost");
  EXPECT_EQ(body.at("groupLabels").at("alertname"), "QuorumLost");
  EXPECT_EQ(body.at("alerts").size(), 2U);
}

TEST(Webhook, AlertmanagerBodyHasAllFields) {
  auto notification = test::resolved();
  notification.alerts.push_back(test::alert("NoLeader"));
  const auto body = json::parse(alertmanager_body(notification, "https://mon.example.com"));
  EXPECT_EQ(body.at("version"), "4");
  EXPECT_EQ(body.at("groupKey"), notification.group_key);
  EXPECT_EQ(body.at("truncatedAlerts"), 0);
  EXPECT_EQ(body.at("status"), "resolved");
  EXPECT_EQ(body.at("receiver"), "test");
  EXPECT_EQ(body.at("groupLabels").at("cluster"), "prod-a");
  EXPECT_EQ(body.at("commonLabels"),
            (json{{"alertname", "NoLeader"}, {"cluster", "prod-a"}, {"severity", "critical"}}));
  EXPECT_EQ(body.at("commonAnnotations").at("summary"), "reads take 250 ms");
  EXPECT_THAT(body.at("commonAnnotations").value("runbook_url", ""),
              testing::EndsWith("NoLeader.md?cluster=prod-a"));
  EXPECT_EQ(body.at("externalURL"), "https://mon.example.com");
  const auto& first = body.at("alerts").at(0);
  EXPECT_EQ(first.at("status"), "resolved");
  EXPECT_EQ(first.at("endsAt"), "2026-11-25T12:00:00Z");
  EXPECT_EQ(first.at("fingerprint"), "00c0ffee00c0ffee");
  EXPECT_EQ(body.at("alerts").at(1).at("endsAt"), "0001-01-01T00:00:00Z");
}

// The example in the Standard Webhooks specification.
TEST(Webhook, SignatureEqualsTheExampleOfTheSpecification) {
  const auto signature =
      webhook_signature(Secret("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"),
                        "msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, R"({"test": 2432232314})");
  ASSERT_TRUE(signature);
  EXPECT_EQ(*signature, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
  EXPECT_FALSE(webhook_signature(Secret("whsec_?"), "id", 0, ""));
}

struct TemplateCase {
  const char* text;
  const char* type;
  const char* want;
};

TEST(Template, FillsInTheFieldsOfTheBody) {
  if (!kHasTemplates) GTEST_SKIP() << "this build has no Mustache";
  const auto values = detail::Json::parse(R"({
    "title": "a \"b\" <c>", "reason": "", "count": 2,
    "alerts": [{"rule": "A", "labels": {"team": "x"}}, {"rule": "B", "labels": {}}]})");
  for (const auto& c : {
           TemplateCase{R"({"text": "{{title}}"})", "application/json",
                        R"({"text": "a \"b\" <c>"})"},
           TemplateCase{"t={{title}}&n={{count}}", "application/x-www-form-urlencoded",
                        "t=a%20%22b%22%20%3Cc%3E&n=2"},
           TemplateCase{"<p>{{title}}</p>", "text/html", "<p>a &quot;b&quot; &lt;c&gt;</p>"},
           TemplateCase{"{{title}}{{#reason}}, since {{reason}}{{/reason}}", "text/plain",
                        "a \"b\" <c>"},
           TemplateCase{"{{#alerts}}{{rule}}{{labels.team}}{{^last}},{{/last}}{{/alerts}}",
                        "text/plain", "Ax,B"},
           TemplateCase{"{{>title}}", "text/plain", ""},
       }) {
    EXPECT_EQ(fill_template(c.text, values, c.type).value_or("invalid template"), c.want) << c.text;
  }
  EXPECT_FALSE(fill_template("{{#alerts}}", values, "text/plain"));
}

TEST(Template, NestedSectionsDoNotMultiplyTheText) {
  if (!kHasTemplates) GTEST_SKIP() << "this build has no Mustache";
  const auto values =
      detail::Json::parse(R"({"title": "t", "alerts": [{"rule": "A"}, {"rule": "B"}]})");
  const auto nested = [](int levels, const std::string& name, const std::string& text) {
    std::string all;
    for (int i = 0; i < levels; ++i) all += "{{#" + name + "}}";
    all += text;
    for (int i = 0; i < levels; ++i) all += "{{/" + name + "}}";
    return all;
  };
  EXPECT_EQ(fill_template(nested(30, "alerts", "{{rule}}"), values, "text/plain"), "AB");
  EXPECT_EQ(fill_template(nested(500, "title", "x"), values, "text/plain"), "x");
  const auto refused = fill_template(nested(20'000, "title", "x"), values, "text/plain");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().message, "it has more than 32768 bytes");
}

TEST(Webhook, CustomBodyIsTestedWithTheConfiguration) {
  WebhookOptions options;
  options.body = Secret(
      R"([{{#alerts}}{"rule": "{{rule}}", "s": "{{summary}}"}{{^last}},{{/last}}{{/alerts}}])");
  if (!kHasTemplates) {
    ASSERT_EQ(options.check().size(), 1U);
    EXPECT_TRUE(options.check().front().message.starts_with("needs the Mustache library"));
    return;
  }
  EXPECT_TRUE(options.check().empty());
  for (const auto* bad : {R"({"text": {{title}}})", "{{#alerts}}", "summary={{title}}"}) {
    options.body = Secret(bad);
    ASSERT_EQ(options.check().size(), 1U) << bad;
    EXPECT_EQ(options.check().front().key, "body");
  }
  options.headers = {Secret("content-type: application/x-www-form-urlencoded")};
  EXPECT_TRUE(options.check().empty());
}

TEST(Webhook, ReportsMissingOptions) {
  WebhookOptions options;
  EXPECT_TRUE(options.check().empty());
  options.enabled = true;
  ASSERT_EQ(options.check().size(), 1U);
  EXPECT_EQ(options.check().front().key, "url");
  options.url = Secret("https://example.com");
  options.previous_signing_secret = Secret("whsec_x");
  ASSERT_EQ(options.check().size(), 1U);
  EXPECT_EQ(options.check().front().key, "previous_signing_secret");
}

}  // namespace
}  // namespace etcdmon::notify
