// Every secret of the configuration, in the wrong places that people put it.
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/load_settings.hpp"
#include "app/settings.hpp"
#include "app/settings_check.hpp"

namespace etcdmon::app {
namespace {

using testing::HasSubstr;
using testing::Not;

// Nothing in it says that it is a secret.
constexpr auto kMarker = "mrkr";

struct Place {
  std::string above;  ///< the lines that open the section
  std::string indent;
  const config::Schema* section;
  std::string key;

  std::string yaml(std::string_view lines) const {
    auto text = above + indent;
    for (const char letter : lines) text += letter == '\n' ? "\n" + indent : std::string(1, letter);
    return text + "\n";
  }
};

void find_secrets(const config::Schema& schema, const std::string& above, const std::string& indent,
                  std::vector<Place>& places) {
  for (const auto& variant : schema.variants())
    find_secrets(variant, fmt::format("{}{}type: {}\n", above, indent, variant.title()), indent,
                 places);
  for (const auto& field : schema.fields()) {
    if (field.secret) places.push_back({above, indent, &schema, field.name});
    if (field.nested == nullptr) continue;
    auto opened = fmt::format("{}{}{}:\n", above, indent, field.name);
    if (field.shape == config::Field::Shape::kSections) opened += indent + "-\n";
    find_secrets(field.nested(), opened, indent + "  ", places);
  }
}

std::vector<Place> all_secrets() {
  std::vector<Place> places;
  find_secrets(Settings::schema(), "", "", places);
  return places;
}

LoadRequest request_for(std::string yaml, config::Environment environment = {}) {
  return {{"--config=c.yaml"},
          std::move(environment),
          [yaml = std::move(yaml)](const std::string& path) -> Result<std::string> {
            if (path == "c.yaml") return yaml;
            return Error{ErrorCode::kNotFound, "cannot read " + path};
          }};
}

std::string messages_of(const Loaded& loaded) {
  auto text = to_string(loaded.issues);
  for (const auto& warning : loaded.warnings) text += warning;
  return text;
}

TEST(MisplacedSecrets, AreRefusedWithTheLineAndWithoutTheValue) {
  const auto places = all_secrets();
  ASSERT_GT(places.size(), 40U);
  for (const auto& place : places) {
    for (const auto* const lines :
         {"{0}_file: {1}", "{0}_file: https://chat/{1}", "{0} {1}", "{0}:{1}", "{0}={1}", "{1}",
          "{0}: !{1} a", "{0}: *{1}", "{0}: \"{1}", "{0}: {{{1}}}", "{0}: a\n{1}", "{0}: {1}: a"}) {
      // Alone in its section, a line without a colon would be the value of the section.
      const auto yaml = place.yaml(
          fmt::format("typo: 1\n{}", fmt::format(fmt::runtime(lines), place.key, kMarker)));
      const auto loaded = load_settings(request_for(yaml));
      EXPECT_THAT(loaded.issues, testing::Contains(testing::Field(
                                     &config::Issue::origin,
                                     testing::Field(&config::Origin::line, testing::Gt(0)))))
          << yaml;
      EXPECT_THAT(messages_of(loaded), Not(HasSubstr(kMarker))) << yaml;
    }
  }
}

TEST(MisplacedSecrets, AreNotQuotedByTheChecksOfTheirOwnKey) {
  for (const auto& place : all_secrets()) {
    for (const auto* const value : {"{}", "\"{} é\"", "[{}]", "'{{{{ {} }}}}'", "ftp://{}"}) {
      const auto yaml = place.yaml(place.key + ": " + fmt::format(fmt::runtime(value), kMarker));
      EXPECT_THAT(messages_of(load_settings(request_for(yaml))), Not(HasSubstr(kMarker))) << yaml;
    }
  }
}

TEST(MisplacedSecrets, AreNotQuotedByTheOtherKeysOfTheirSection) {
  constexpr auto kToken = "q7Zk2mWx9RtLp4Vn";
  const config::Schema* last = nullptr;
  for (const auto& place : all_secrets()) {
    if (std::exchange(last, place.section) == place.section) continue;
    for (const auto& field : place.section->fields()) {
      const bool is_list = field.shape == config::Field::Shape::kValues;
      const auto url = fmt::format("https://chat/{}", kToken);
      const auto yaml = place.yaml(field.name + ": " + (is_list ? "[" + url + "]" : url));
      EXPECT_THAT(messages_of(load_settings(request_for(yaml))), Not(HasSubstr(kToken))) << yaml;
    }
  }
}

TEST(MisplacedSecrets, AreNotQuotedAsAProgramOrAFile) {
  for (const auto* const yaml :
       {"alerts: {exec: {enabled: true, command: ['curl -u ann:mrkr https://chat']}}",
        "alerts: {exec: {enabled: true, command: ['page --token mrkr']}}",
        "alerts: {exec: {enabled: true, command: [TOKEN=mrkr, page]}}",
        "api: {tls: {cert_file: a, key_file: \"-----BEGIN PRIVATE KEY-----\\nmrkr\"}}",
        "etcd: {endpoints: [a:1], tls: {cert_file: a, key_file: LS0tLS1CRUdJTimrkr}}",
        "etcd: {endpoints: ['https://root:mrkr@a:2379']}",
        "etcd: {endpoints: [a:1], user: a, password: ab,mrkr}",
        "storage: {type: postgres, postgres: {url: 'postgres//ann:mrkr@db/monitor'}}",
        "queue: {type: redis, redis: {url: 'rediss//:mrkr@cache'}}",
        "backup: {encryption: {recipients: ['-----BEGIN OPENSSH PRIVATE KEY----- mrkr']}}",
        "api: {auth: {tokens: [{name: a, hash: etcdmon_mrkr}]}}"}) {
    const auto loaded = load_and_check(request_for(yaml));
    EXPECT_FALSE(loaded.issues.empty()) << yaml;
    EXPECT_THAT(messages_of(loaded), Not(HasSubstr(kMarker))) << yaml;
  }
  const auto loaded =
      load_settings(request_for("{}", {{"ETCD_MONITOR_SLACK_WEBHOOK_URL_FILE", kMarker}}));
  EXPECT_THAT(messages_of(loaded),
              testing::AllOf(HasSubstr("WEBHOOK_URL_FILE"), Not(HasSubstr(kMarker))));
}

}  // namespace
}  // namespace etcdmon::app
