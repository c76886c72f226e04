// What all commands of the program have in common: their output, and flags that they do not use.
#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "kit/certificates.hpp"
#include "kit/closed_port.hpp"
#include "kit/command.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using Words = std::vector<std::string>;

async::ProcessResult shell(const std::string& script) {
  return kit::run_command(
      {"bash", "-c", "set -o pipefail; m=" + kit::monitor_binary() + "; " + script});
}

TEST(CommandOutput, MayBeClosedByItsReader) {
  for (const char* words :
       {"config docs", "config schema", "rules --help", "--help", "help", "completion bash",
        "rules show QuorumLost", "ctl help", "version", "bench --help", "nonsense"}) {
    // The reader has ended before the command begins.
    const auto result = shell(fmt::format("exec 4> >(exit); wait $!; $m {} >&4", words));
    EXPECT_THAT(result.status.code, testing::AnyOf(141, 2)) << words;
    EXPECT_EQ(result.err.find("bug"), std::string::npos) << words << result.err;
  }
}

TEST(CommandOutput, IsAnErrorWhereItIsLost) {
  const auto result = shell("$m config docs >/dev/full");
  EXPECT_EQ(result.status.code, 1);
  EXPECT_THAT(result.err, HasSubstr("cannot write to standard output: No space left on device"));
}

struct Ignored {
  const char* name;
  Words words;
  const char* message;
  friend std::ostream& operator<<(std::ostream& os, const Ignored& c) { return os << c.name; }
};

class IgnoredFlag : public testing::TestWithParam<Ignored> {};

TEST_P(IgnoredFlag, IsRefused) {
  auto words = GetParam().words;
  words.insert(words.begin(), kit::monitor_binary());
  const auto refused = kit::run_command(words);
  EXPECT_EQ(refused.status.code, 2);
  EXPECT_THAT(refused.err, HasSubstr(GetParam().message));
  EXPECT_THAT(refused.out, IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(
    Table, IgnoredFlag,
    testing::Values(
        Ignored{"RoleOfPasswd",
                {"user", "passwd", "ann", "--role=admin"},
                "--role: has no effect on `passwd`, only on: add"},
        Ignored{"ExpiryOfRevoke", {"token", "revoke", "ci", "--expires=1h"}, "--expires: has no"},
        Ignored{"MemberOfEvents", {"history", "events", "--member=m1"}, "--member: has no effect"},
        Ignored{"SeverityOfHistory",
                {"alerts", "history", "--severity=critical"},
                "--severity: has no effect on `history`, only on: list"},
        Ignored{
            "ServerOfTest", {"alerts", "test", "slack", "--server=x"}, "--server: has no effect"},
        Ignored{"EndpointsOfAlerts",
                {"alerts", "list", "--endpoints=127.0.0.1:1"},
                "--endpoints: has no effect on `etcd-monitor alerts list`"},
        Ignored{"EndpointsOfDemo", {"demo", "--endpoints=127.0.0.1:1"}, "--endpoints: has no"},
        Ignored{"StorageOfCheck",
                {"check", "--endpoints=127.0.0.1:1", "--storage-directory=x"},
                "--storage-directory: has no effect"},
        Ignored{"ArgumentOfVersion", {"version", "now"}, "unexpected argument"},
        Ignored{"CommandOfHelp", {"help", "chekc"}, "did you mean \"check\"?"},
        Ignored{"SubcommandOfRepair", {"repair", "lsit"}, "did you mean \"list\"?"},
        Ignored{"SubcommandOfBackup", {"backup", "lsit"}, "did you mean \"list\"?"},
        Ignored{"SubcommandOfAlerts", {"alerts", "hsitory"}, "did you mean \"history\"?"},
        Ignored{"NoSubcommandOfSilence",
                {"alerts", "silence"},
                "alerts silence: a subcommand is required: add [MATCHER...], list, expire ID..."},
        Ignored{"SubcommandOfSilence", {"alerts", "silence", "lsit"}, "did you mean \"list\"?"}),
    testing::PrintToStringParamName());

TEST(StateCommand, ReplacesOnlyAFileThatItWasToldTo) {
  const kit::TempDir dir;
  const auto run = [&dir](Words words, const char* storage = "own") {
    words.insert(words.begin(), kit::monitor_binary());
    words.push_back("--storage-directory=" + dir.file(storage));
    return kit::run_command(std::move(words));
  };
  for (const auto* storage : {"own", "other"})
    ASSERT_EQ(run({"token", "create", storage, "--role=viewer"}, storage).status.code, 0);
  dir.write("other/state.db.lock", "");
  std::filesystem::create_symlink(dir.file("own/state.db"), dir.file("link.db"));
  for (const auto* name :
       {"own/state.db", "own/state.db-wal", "own/history.db", "link.db", "other/state.db"}) {
    const auto refused = run({"state", "backup", dir.file(name), "--force"});
    EXPECT_EQ(refused.status.code, 1) << name;
    EXPECT_THAT(refused.err, HasSubstr("is a working file of a monitor")) << name;
  }
  EXPECT_THAT(run({"token", "list"}, "other").out, HasSubstr("other"));

  const auto notes = dir.write("notes", "keep");
  EXPECT_THAT(run({"state", "backup", notes}).err, HasSubstr("replace it with --force"));
  EXPECT_EQ(std::filesystem::file_size(notes), 4U);
  EXPECT_EQ(run({"state", "backup", notes, "--force"}).status.code, 0);
  EXPECT_GT(std::filesystem::file_size(notes), 4U);
  EXPECT_EQ(run({"state", "backup", dir.file("state.db")}).status.code, 0);
}

TEST(StateCommand, RestoresACopy) {
  const kit::TempDir dir;
  const auto run = [&dir](Words words) {
    words.insert(words.begin(), kit::monitor_binary());
    words.push_back("--storage-directory=" + dir.path().string());
    return kit::run_command(std::move(words));
  };
  ASSERT_EQ(run({"token", "create", "first", "--role=viewer"}).status.code, 0);
  ASSERT_EQ(run({"state", "backup", dir.file("state.db.backup")}).status.code, 0);
  ASSERT_EQ(run({"token", "create", "second", "--role=viewer"}).status.code, 0);
  const auto restored = run({"state", "restore"});
  EXPECT_EQ(restored.status.code, 0) << restored.err;
  EXPECT_THAT(restored.out, HasSubstr("state.db was restored from"));
  const auto tokens = run({"token", "list"}).out;
  EXPECT_THAT(tokens, HasSubstr("first"));
  EXPECT_THAT(tokens, testing::Not(HasSubstr("second")));
  const auto missing = run({"state", "restore", dir.file("nothing")});
  EXPECT_EQ(missing.status.code, 1);
  EXPECT_THAT(run({"token", "list"}).out, HasSubstr("first")) << "nothing was changed";
}

class StateRestore : public testing::Test {
 protected:
  // Runs in the temporary folder, where the configuration has a relative path and directory.
  async::ProcessResult run(const Words& words) const {
    Words command{"env",
                  "-C",
                  dir_.path().string(),
                  kit::monitor_binary(),
                  words.front(),
                  "--config=my config.yaml"};
    command.insert(command.end(), words.begin() + 1, words.end());
    auto result = kit::run_command(std::move(command), "a long password\n");
    EXPECT_EQ(result.status.code, 0) << result.err;
    return result;
  }
  Words names(const std::string& noun) const {
    Words found;
    const auto listed = nlohmann::json::parse(run({noun, "list", "-w=json"}).out);
    for (const auto& account : listed.at(noun + "s")) found.push_back(account.at("name"));
    return found;
  }
  // Types the indented lines in another working directory.
  static void type_commands(const std::string& text) {
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
      if (!line.starts_with("  ")) continue;
      const auto typed = shell(R"(etcd-monitor() { "$m" "$@"; }; cd /;)" + line);
      EXPECT_EQ(typed.status.code, 0) << line << '\n' << typed.err;
    }
  }
  void SetUp() override {
    dir_.write(
        "my config.yaml",
        "storage: {directory: ann's state}\napi: {host: 127.0.0.1, auth: {enabled: true}}\n");
  }

  kit::TempDir dir_;
};

TEST_F(StateRestore, PrintsCommandsThatRemoveTheAccountsAgain) {
  const Words revoked{"leaver", "it's $(x) *", "--help", "rotated"};
  for (const auto& name : revoked) run({"token", "create", "--role=admin", "--", name});
  run({"token", "create", "ann", "--role=viewer"});
  for (const auto* name : {"ann", "leaver", "stays"}) run({"user", "add", name, "--role=admin"});
  run({"state", "backup", "copy.db"});
  for (const auto& name : revoked) run({"token", "revoke", "--", name});
  run({"token", "create", "rotated", "--role=admin"});
  run({"user", "remove", "ann"});
  run({"user", "passwd", "leaver"});

  const auto restored = run({"state", "restore", "copy.db", "-w=json"});
  EXPECT_TRUE(nlohmann::json::accept(restored.out)) << restored.out;
  const auto changed = restored.err.find("old secret");
  ASSERT_NE(changed, std::string::npos) << restored.err;
  type_commands(restored.err.substr(0, changed));
  EXPECT_EQ(names("token"), (Words{"ann", "rotated"}));
  EXPECT_EQ(names("user"), (Words{"leaver", "stays"}));
  type_commands(restored.err.substr(changed));
  EXPECT_EQ(names("token"), Words{"ann"});
  EXPECT_EQ(names("user"), Words{"stays"});
}

TEST_F(StateRestore, WarnsAlsoIfItCannotNameTheAccounts) {
  run({"token", "create", "leaver", "--role=admin"});
  run({"state", "backup", "copy.db"});
  const auto expect_warning = [this](bool is_unknown) {
    const auto warning = run({"state", "restore", "copy.db"}).err;
    EXPECT_THAT(warning, HasSubstr("brings back the tokens that were revoked"));
    EXPECT_EQ(warning.find("unknown") != std::string::npos, is_unknown) << warning;
    type_commands(warning);
    EXPECT_EQ(names("token"), Words{"leaver"});
  };
  expect_warning(false);
  dir_.write("ann's state/state.db", std::string(8192, 'x'));
  expect_warning(true);
  std::filesystem::remove(dir_.file("ann's state/state.db"));
  expect_warning(true);
}

TEST(MonitorCommands, AskAnotherMonitorBehindAPrivateAuthority) {
  const kit::ClosedPort nothing;
  const kit::TempDir dir;
  kit::CertificateAuthority authority(dir.path());
  const auto certificate = authority.server();
  const auto clusters = fmt::format(
      "clusters:\n- {{name: a, endpoints: ['{0}']}}\n- {{name: b, endpoints: ['{0}']}}\n",
      nothing.address());
  const kit::Monitor monitor(
      {.flags = {"--config=" + dir.write("other.yaml", clusters), "--api-cert=" + certificate.cert,
                 "--api-key=" + certificate.key}});
  const auto list = [&](const Words& more) {
    Words words{kit::monitor_binary(), "alerts", "list", "--server=" + monitor.url(),
                "--config=" + dir.write("mine.yaml", clusters)};
    words.insert(words.end(), more.begin(), more.end());
    return kit::run_command(words);
  };
  const auto unknown = list({});
  EXPECT_EQ(unknown.status.code, 1);
  EXPECT_THAT(unknown.err, HasSubstr("Use --cacert=FILE"));
  const auto listed = list({"--cacert=" + authority.ca()});
  EXPECT_EQ(listed.status.code, 0) << listed.err;
}

}  // namespace
}  // namespace etcdmon
