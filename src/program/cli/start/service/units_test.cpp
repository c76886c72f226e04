#include "cli/start/service/units.hpp"

#include <cstdlib>
#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/named_files.hpp"
#include "base/service_copy.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::cli::service {
namespace {

using namespace std::chrono_literals;
using namespace std::string_view_literals;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(Service, HandsOverEveryFileThatTheConfigurationNames) {
  auto request =
      request_of_service("etcd-monitor\0run\0--api-cert=/flag.crt\0--api-key\0relative.key\0"sv,
                         "ETCD_MONITOR_CERT=/run/credentials/etcd-monitor.service/cert_file\0"
                         "ETCD_MONITOR_WEBHOOK_URL_FILE=/variable\0"sv);
  request.read_file = [](const std::string& path) -> Result<std::string> {
    if (path == "/rules.yml") return std::string("groups: []");
    if (path != app::kServiceConfigFile) return std::string("https://example.com/");
    return std::string(R"(
clusters:
  - {name: a, endpoints: [a:2379], tls: {cert_file: /a.crt, key_file: /a.key, ca_file: /ca.crt}}
  - name: b
    endpoints: [b:2379]
    tls: {ca_file: /ca.crt}
    user: b
    password_file: /run/credentials/etcd-monitor.service/own
    privileged: {user: root, password_file: /root/password}
alerts:
  rule_files: [/rules.yml]
  slack: {enabled: true, webhook_url_file: /slack, ca_file: /slack.crt}
  channels:
    - {name: team, type: slack, webhook_url_file: /team, ca_file: /team.crt}
)");
  };
  const auto loaded = app::load_settings(request);
  EXPECT_EQ(config::to_string(loaded.issues), "");
  EXPECT_THAT(files_to_hand_over(loaded),
              ElementsAre("/a.crt", "/a.key", "/ca.crt", "/etc/etcd-monitor/config.yaml",
                          "/flag.crt", "/root/password", "/rules.yml", "/slack", "/slack.crt",
                          "/team", "/team.crt", "/variable"));
  EXPECT_THAT(secret_files(loaded), ElementsAre("/a.key", "/root/password", "/slack", "/team",
                                                "/variable", "relative.key"));
}

TEST(Service, WritesOnlyPathsThatSystemdReadsAsTheyAre) {
  EXPECT_THAT(
      unit_files({"/a b/100%:+é.key"}).value().front().text,
      HasSubstr("\nLoadCredential=+a=20b+100=25=3A=2B=C3=A9.key:/a b/100%%:+é.key\n"
                "SetCredential=+a=20b+100=25=3A=2B=C3=A9.key:etcd-monitor-file-is-missing\n"));
  for (const auto& path : std::vector<std::string>{"/a\nUser=root", "/a\\", "/a ", "/a/../b", "//a",
                                                   "/" + std::string(255, 'a')})
    EXPECT_FALSE(unit_files({path})) << path;
}

TEST(Service, ReadsItsCopiesUnderTheOriginalPaths) {
  const auto folder = os::create_unique_directory(testing::TempDir() + "credentials").value();
  for (const std::string path : {"/private/a =+é.yml", "/private/deeper/b.yml", "/private/key"})
    ASSERT_FALSE(os::write_atomically(folder / credential_name(path), path));
  EXPECT_FALSE(config::read_file("/private/key"));
  ::setenv("CREDENTIALS_DIRECTORY", folder.c_str(), 1);
  EXPECT_EQ(config::read_file("/private/key").value_or(""), "/private/key");
  EXPECT_EQ(readable_path("/private/other"), "/private/other");
  EXPECT_THAT(app::files_named("/private/*.yml"), ElementsAre("/private/a =+é.yml"));
  EXPECT_EQ(path_of_credential("slack-webhook"), "");
  ::unsetenv("CREDENTIALS_DIRECTORY");
  std::filesystem::remove_all(folder);
}

TEST(Service, StartsWithoutARuleFileThatWasDeleted) {
  const auto folder = os::create_unique_directory(testing::TempDir() + "credentials").value();
  const auto hand_over = [&folder](std::string_view path, std::string_view text) {
    ASSERT_FALSE(os::write_atomically(folder / credential_name(path), text));
  };
  hand_over(app::kServiceConfigFile, "alerts: {rule_files: [/private/a.yml, '/private/b*.yml']}");
  hand_over("/private/a.yml", kMissingCredential);
  hand_over("/private/b1.yml", kMissingCredential);
  hand_over("/private/b2.yml", "groups: []");
  ::setenv("CREDENTIALS_DIRECTORY", folder.c_str(), 1);
  const auto loaded = app::load_settings(request_of_service({}, {}));
  ::unsetenv("CREDENTIALS_DIRECTORY");
  EXPECT_EQ(config::to_string(loaded.issues), "");
  EXPECT_THAT(loaded.warnings, testing::Contains(HasSubstr("/private/a.yml was deleted")));
  EXPECT_THAT(loaded.files, ElementsAre(app::kServiceConfigFile, "/private/b2.yml"));
  std::filesystem::remove_all(folder);
}

TEST(Service, RemovesTheOldRecipeOnlyIfNothingElseNeedsIt) {
  const std::string recipe = R"([Service]
LoadCredential=config.yaml:/etc/etcd-monitor/config.yaml
ExecStart=
ExecStart=etcd-monitor --config=/run/credentials/etcd-monitor.service/config.yaml
LoadCredential=key_file:/etc/pki/client.key
Environment=ETCD_MONITOR_KEY=/run/credentials/etcd-monitor.service/key_file
)";
  EXPECT_TRUE(is_unused_recipe(recipe, "url_file: /run/credentials/etcd-monitor.service/own"));
  EXPECT_FALSE(is_unused_recipe(recipe + "LoadCredential=own:/root/own\n", ""));
  EXPECT_FALSE(is_unused_recipe(recipe + "Environment=https_proxy=proxy:3128\n", ""));
  EXPECT_FALSE(is_unused_recipe(recipe, "ExecStart=etcd-monitor --config=%d/config.yaml"));
  EXPECT_FALSE(
      is_unused_recipe(recipe, "key_file: /run/credentials/etcd-monitor.service/key_file"));
}

TEST(Service, RestartsOnlyForACertificateThatIsComplete) {
  const HandedFile renewed{"/client.crt", "-----BEGIN old", "-----BEGIN new", 1min};
  const auto edited = [](const char* text) {
    return HandedFile{std::string(app::kServiceConfigFile), "api: {port: 1}", text, 1h};
  };
  const std::pair<std::vector<HandedFile>, Renewal> table[] = {
      {{}, Renewal::kNone},
      {{{"/client.crt", "-----BEGIN old", "-----BEGIN old", 1min}}, Renewal::kNone},
      {{edited("api: {port: 2}"), {"/password", "old", "new", 1h}}, Renewal::kNone},
      {{renewed}, Renewal::kDue},
      {{renewed, {"/client.key", "-----BEGIN old", "-----BEGIN ne", 1s}}, Renewal::kNone},
      {{renewed, {"/client.key", "-----BEGIN old", "-----BEGIN new", -1h}}, Renewal::kDue},
      {{renewed, edited("# A comment\napi:\n  port: 1\n")}, Renewal::kDue},
      {{renewed, edited("api: {port: 2}")}, Renewal::kBlocked},
      {{renewed, edited("api: {po")}, Renewal::kBlocked}};
  for (std::size_t row = 0; row < std::size(table); ++row)
    EXPECT_EQ(judge_renewal(table[row].first), table[row].second) << "row " << row;
}

}  // namespace
}  // namespace etcdmon::cli::service
