#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/settings.hpp"
#include "cli/monitor/bundle.hpp"
#include "config/describe.hpp"
#include "config/yaml.hpp"

namespace etcdmon::cli {
namespace {

TEST(BundleRedaction, KeepsOnlyOptionsThatCannotHoldASecret) {
  const struct {
    const char* yaml;
    bool stays;
  } table[] = {
      {"clusters: [{name: X}]", true},
      {"clusters: [{tls: {key_file: X}}]", true},
      {"monitoring: {metrics_interval: X}", true},
      {"clusters: [{password: X}]", false},
      {"clusters: [{rules: [{labels: {team: X}}]}]", false},
      {"alerts: {rules: [{annotations: {summary: X}}]}", false},
      {"alerts: {exec: {command: [notify, X]}}", false},
      {"alerts: {webhook: {headers: [X], body: X}}", false},
      {"alerts: {alertmanager: {urls: [X]}}", false},
      {"api: {auth: {tokens: [{hash: X}]}}", false},
      {"storage: {postgres: {url: X}}", false},
      {"backup: {s3: {access_key: X}}", false},
      {"option_of_a_newer_version: {token: [X]}", false},
  };
  for (const auto& [yaml, stays] : table) {
    const auto text = config::to_yaml(redact_configuration(*config::parse_yaml(yaml)));
    EXPECT_EQ(text.find('X') != std::string::npos, stays) << yaml << "\n" << text;
  }
  const auto defaults = config::dump(app::Settings{});
  EXPECT_EQ(config::to_yaml(redact_configuration(defaults)), config::to_yaml(defaults));
}

TEST(BundleRedaction, KeepsOnlyTextsThatCannotQuoteAKey) {
  const struct {
    const char* page;
    bool stays;
  } table[] = {
      {R"({"alerts": [{"rule": "Own", "subject": "m1", "value": 3, "at": "2026-03-02T03:00:00Z"}]})",
       true},
      {R"({"type": "alert_firing", "subject": "PrefixGrowth"})", true},
      {R"({"type": "leader_changed", "text": "m2 is the leader."})", true},
      {R"({"verdicts": [{"summary": "m1 is down."}]})", true},
      {R"({"alerts": [{"rule": "PrefixGrowth", "subject": "/users/"}]})", false},
      {R"({"type": "alert_firing", "text": "It fills with pods of the namespace shop."})", false},
      {R"({"type": "action", "detail": {"path": "/api/v1/kv?key=a"}})", false},
      {R"({"next": {"command": "ctl du /users/"}})", false},
      {R"({"field_of_a_newer_version": ["text"]})", false},
  };
  for (const auto& [text, stays] : table) {
    const auto page = nlohmann::json::parse(text);
    EXPECT_EQ(redact_api_texts(page, {"m1"}) == page, stays) << text;
  }
}

}  // namespace
}  // namespace etcdmon::cli
