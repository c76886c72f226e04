// `config check` finds errors in the files and directories that a configuration names.
#include <filesystem>
#include <string>
#include <tuple>
#include <unistd.h>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using kit::TempDir;

struct ConfigCase {
  const char* name;
  std::string yaml;  ///< FOLDER stands for a folder that contains only `file`
  const char* error;
};

std::string in_folder(std::string text, const std::string& folder) {
  constexpr std::string_view kFolder = "FOLDER";
  for (auto at = text.find(kFolder); at != std::string::npos; at = text.find(kFolder, at))
    text.replace(at, kFolder.size(), folder);
  return text;
}

class ConfigCheck : public testing::TestWithParam<ConfigCase> {};

TEST_P(ConfigCheck, NamesTheOptionAndTheFile) {
  const TempDir dir;
  dir.write("file", "{}");
  const auto config =
      dir.write("config.yaml", "clusters: [{name: prod, endpoints: [\"127.0.0.1:1\"]}]\n" +
                                   in_folder(GetParam().yaml, dir.path().string()));
  const auto checked =
      kit::run_command({kit::monitor_binary(), "config", "check", "--config=" + config});
  EXPECT_EQ(checked.status.code, 2) << checked.out;
  EXPECT_THAT(checked.err, testing::HasSubstr(GetParam().error));
}

INSTANTIATE_TEST_SUITE_P(Table, ConfigCheck,
                         testing::Values(ConfigCase{"IssuerKeys", R"(
api:
  host: 127.0.0.1
  auth:
    enabled: true
    issuers: [{url: "https://127.0.0.1:1", audiences: [a], roles: {s: admin}, keys_file: FOLDER/no}]
)",
                                                    "api.auth: "},
                                         ConfigCase{"Queue", R"(
queue: {type: redis, redis: {url: "rediss://127.0.0.1:1", tls: {ca_file: FOLDER/no}}}
)",
                                                    "queue.redis.tls: "},
                                         ConfigCase{"StorageDirectory", R"(
storage: {directory: FOLDER/file/state}
)",
                                                    "is not a directory"},
                                         ConfigCase{"ChannelCertificate", R"(
alerts: {webhook: {enabled: true, url: "https://127.0.0.1:1", tls: {ca_file: FOLDER/no}}}
)",
                                                    "alerts.webhook.tls: "},
                                         ConfigCase{"ChannelProgram", R"(
alerts: {exec: {enabled: true, command: [FOLDER/no]}}
)",
                                                    "alerts.exec.command: "},
                                         ConfigCase{"EtcdDirectory", R"(
backup: {directory: FOLDER, verify: {etcd_dir: [FOLDER, FOLDER/no]}}
)",
                                                    "backup.verify.etcd_dir[1]: "},
                                         ConfigCase{"EncryptionWithoutBackups", R"(
backup: {encryption: {enabled: true, recipients: [age1]}}
)",
                                                    "backup.encryption: backups are not enabled"},
                                         ConfigCase{"Pattern", R"(
alerts:
  rules:
    - alert: A
      expr: up == 0
      annotations: {summary: '{{ reReplaceAll "(" "" $labels.job }}'}
)",
                                                    "is not a valid pattern"}),
                         [](const auto& row) { return std::string(row.param.name); });

TEST(ConfigCheckCommand, FindsAMissingBackupDirectory) {
  const TempDir dir;
  const auto config = dir.write(
      "config.yaml",
      in_folder(
          "clusters: [{name: prod, endpoints: [\"127.0.0.1:1\"], backup_directory: FOLDER/no}]",
          dir.path().string()));
  const auto checked =
      kit::run_command({kit::monitor_binary(), "config", "check", "--config=" + config});
  EXPECT_EQ(checked.status.code, 2) << checked.out;
  EXPECT_EQ(checked.err, "clusters[0].backup_directory: " + dir.file("no") + " does not exist\n");
}

// The service has a user of its own, and files with secrets often belong to root.
TEST(ConfigCheckCommand, ExplainsMissingPermissions) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can create files of other users";
  const TempDir dir;
  const auto secret = dir.write("secret", "x");
  std::filesystem::create_directory(dir.file("private"));
  const auto inside = dir.write("private/secret", "x");
  for (const auto& path : {secret, dir.file("private")}) {
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    ASSERT_EQ(::chown(path.c_str(), 4711, 4711), 0);
  }
  const std::string etcd = "etcd: {endpoints: [\"https://127.0.0.1:1\"], ";
  const auto password = dir.write("a.yaml", etcd + "user: a, password_file: " + secret + "}\n");
  const auto authority = dir.write("b.yaml", etcd + "tls: {ca_file: " + inside + "}}\n");
  const auto reason = [](const std::string& folder) {
    return "Permission denied. The owner" + folder +
           " is 4711 (mode 0700), and this program runs as root. ";
  };
  const std::string plain = "exec ";
  const std::string systemd = "SYSTEMD_EXEC_PID=$$ exec ";
  for (const auto& [start, config, expected] :
       {std::tuple{plain, secret, reason("") + "Allow this user to read it"},
        {systemd, secret, reason("") + "Run `etcd-monitor service apply`"},
        {plain, password, reason("")},
        {plain, authority, reason(" of " + dir.file("private"))}}) {
    // Without its capabilities, root reads only its own files.
    const auto checked = kit::run_command(
        {"sh", "-c", start + "setpriv --bounding-set=-all \"$0\" config check --config=\"$1\"",
         kit::monitor_binary(), config});
    EXPECT_EQ(checked.status.code, 2) << checked.out;
    EXPECT_THAT(checked.err, testing::HasSubstr(expected));
  }
}

TEST(ConfigCheckCommand, FindsScriptsWithoutInterpreter) {
  const TempDir dir;
  const auto check = [&dir](const std::string& command) {
    const auto config = dir.write("config.yaml",
                                  "etcd: {endpoints: [\"127.0.0.1:1\"]}\n"
                                  "alerts: {exec: {enabled: true, command: [" +
                                      command + "]}}\n");
    return kit::run_command({kit::monitor_binary(), "config", "check", "--config=" + config});
  };
  for (const auto& [first_line, missing] :
       {std::pair{"#!/bin/sh\n", ""},
        {"#! /usr/bin/env sh\n", ""},
        {"#!/no/shell -e\n", "/no/shell does not exist"},
        {"#!/usr/bin/env no-shell\n", "no-shell was not found in"}}) {
    const auto script = dir.write("page", first_line);
    std::filesystem::permissions(script, std::filesystem::perms::owner_all);
    const auto checked = check(script);
    EXPECT_EQ(checked.status.code, *missing == '\0' ? 0 : 2) << first_line;
    EXPECT_THAT(checked.err, testing::HasSubstr(missing));
  }
  EXPECT_EQ(check("sh").status.code, 0);
  EXPECT_THAT(check("no-such-program").err, testing::HasSubstr("was not found in PATH"));
}

// The C library would use UTC, and people would be muted at the wrong time.
TEST(ConfigCheckCommand, AnUnknownTimeZoneIsAnError) {
  const kit::TempDir dir;
  const auto config = dir.write("config.yaml", "etcd: {endpoints: [\"127.0.0.1:1\"]}\n");
  for (const auto* command : {"check", "start"}) {
    std::vector<std::string> argv{"/usr/bin/env", "TZ=Europe/Berln", kit::monitor_binary()};
    if (command == std::string("check")) argv.insert(argv.end(), {"config", "check"});
    argv.insert(argv.end(), {"--config=" + config, "--api-port=0"});
    const auto done = kit::run_command(std::move(argv));
    EXPECT_EQ(done.status.code, 2) << command;
    EXPECT_THAT(
        done.err,
        testing::HasSubstr("TZ: \"Europe/Berln\" is not a time zone; did you mean Europe/Berlin?"))
        << command;
  }
}

TEST(ConfigCheckCommand, IgnoresCertificatesOfDisabledChannels) {
  const TempDir dir;
  const auto config = dir.write("config.yaml",
                                "etcd: {endpoints: [\"127.0.0.1:1\"]}\n"
                                "alerts: {webhook: {enabled: false, tls: {ca_file: none}}}\n");
  const auto checked =
      kit::run_command({kit::monitor_binary(), "config", "check", "--config=" + config});
  EXPECT_EQ(checked.status.code, 0) << checked.err;
}

// Scripts of release 0.1.0 may pass the same flags to every command.
TEST(ConfigDocsCommand, RefusesFlagsOfTheSettings) {
  for (const auto* what : {"docs", "schema"}) {
    EXPECT_THAT(kit::run_checked({kit::monitor_binary(), "config", what}),
                testing::HasSubstr("max_leader_changes"));
    const auto done =
        kit::run_command({kit::monitor_binary(), "config", what, "--config=/no/such/file"});
    EXPECT_EQ(done.status.code, 2);
    EXPECT_THAT(done.err, testing::HasSubstr("--config: has no effect"));
    const auto refused = kit::run_command({kit::monitor_binary(), "config", what, "--confg=x"});
    EXPECT_EQ(refused.status.code, 2);
  }
}

}  // namespace
}  // namespace etcdmon
