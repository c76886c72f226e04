#include "cli/command/service_file.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/commands.hpp"

namespace etcdmon::cli {
namespace {

// Other files do not exist.
config::ReadFile machine_with_files(std::map<std::string, ErrorCode> unreadable, Words readable) {
  return [unreadable = std::move(unreadable),
          readable = std::move(readable)](const std::string& path) -> Result<std::string> {
    if (std::ranges::count(readable, path) > 0) return std::string("{}");
    const auto found = unreadable.find(path);
    return Error{found == unreadable.end() ? ErrorCode::kNotFound : found->second, "cannot read"};
  };
}

TEST(ServiceFile, IsUsedOnlyByACommandThatHasNothingElse) {
  const std::string service(app::kServiceConfigFile);
  const struct {
    const char* command;
    std::vector<config::FlagValue> flags;
    config::Environment environment;
    Words files;
    Words arguments;
    bool is_used;
  } table[] = {
      {"config check", {}, {}, {service}, {}, true},
      {"alerts test", {{"w", "json"}}, {{"ETCD_MONITOR_TOKEN", "x"}}, {service}, {"slack"}, true},
      {"backup verify", {{"cluster", "prod"}}, {}, {service}, {"prod-r2.db"}, true},
      {"backup check", {}, {}, {service}, {}, true},
      {"backup delete", {}, {}, {service}, {"prod-r2.db"}, true},
      {"backup check", {{"server", "monitor:8080"}}, {}, {service}, {}, false},
      {"config check", {}, {}, {}, {}, false},
      {"config check", {}, {}, {service, "config.yaml"}, {}, false},
      {"config check", {}, {{"ETCD_MONITOR_CONFIG", "a.yaml"}}, {service}, {}, false},
      {"backup now", {{"backup-directory", "b"}}, {}, {service}, {}, false},
      {"backup now", {{"endpoints", "other:2379"}}, {}, {service}, {}, false},
      {"backup verify", {}, {}, {service}, {"/tmp/snapshot.db"}, false},
      {"alerts test", {}, {{"ETCD_MONITOR_SLACK_WEBHOOK_URL", "u"}}, {service}, {"slack"}, false},
      {"token list", {}, {{"STATE_DIRECTORY", "/state"}}, {service}, {}, false},
      // These work with the defaults.
      {"check", {}, {}, {service}, {}, false},
      {"status", {}, {}, {service}, {}, false},
      {"member list", {}, {}, {service}, {}, false},
      {"run", {}, {}, {service}, {}, false},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(testing::Message() << "row " << &row - table << ", " << row.command);
    Options options;
    options.given.values = row.flags;
    options.arguments = row.arguments;
    const auto used =
        uses_service_file(row.command, options, row.environment, machine_with_files({}, row.files));
    ASSERT_TRUE(used);
    EXPECT_EQ(*used, row.is_used);
  }
}

TEST(ServiceFile, SaysThatItMayNotBeRead) {
  const Options options;
  const auto files = machine_with_files(
      {{std::string(app::kServiceConfigFile), ErrorCode::kPermissionDenied}}, {});
  const auto used = uses_service_file("config check", options, {}, files);
  ASSERT_FALSE(used);
  EXPECT_THAT(used.error().message, testing::HasSubstr("may not read the service's configuration"));
}

TEST(ServiceFile, HasAnUnknownClusterUnlessTheUserNamedAFileOrAnAddress) {
  const auto read = [](const std::string&) -> Result<std::string> {
    return std::string("clusters: [{name: prod, endpoints: ['a:1']}]");
  };
  const struct {
    const char* cluster;
    std::vector<config::FlagValue> flags;
    config::Environment environment;
    bool is_found;
  } table[] = {{"prod", {}, {}, true},
               {"prod", {{"distribution", "k3s"}}, {{"ETCD_MONITOR_CONFIG", "a.yaml"}}, true},
               {"test", {}, {}, false},
               {"prod", {{"config", "a.yaml"}}, {}, false},
               {"prod", {{"endpoints", "b:1"}}, {}, false},
               {"prod", {}, {{"ETCD_MONITOR_ENDPOINTS", "b:1"}}, false}};
  for (const auto& row : table) {
    config::ParsedFlags given;
    given.values = row.flags;
    EXPECT_EQ(finds_in_service_file(row.cluster, given, row.environment, read).value(),
              row.is_found)
        << "row " << &row - table;
  }
  const auto unreadable = machine_with_files(
      {{std::string(app::kServiceConfigFile), ErrorCode::kPermissionDenied}}, {});
  EXPECT_THAT(finds_in_service_file("prod", {}, {}, unreadable).error().message,
              testing::HasSubstr("run the command as root"));
}

TEST(ServiceFile, ListsOnlyCommandsThatTakeAFile) {
  for (const auto name : kCommandsThatNeedSettings) {
    const auto space = name.find(' ');
    const auto parent = command_named(name.substr(0, space));
    ASSERT_TRUE(parent) << name;
    const auto* const command = find_command((*parent)->subcommands, name.substr(space + 1));
    ASSERT_NE(command, nullptr) << name;
    EXPECT_EQ(command->name, name.substr(space + 1));
    EXPECT_TRUE(has_flag(command->action.make_options()->flags(), "config")) << name;
  }
}

}  // namespace
}  // namespace etcdmon::cli
