#include "cli/command/suggestions.hpp"

#include <gmock/gmock.h>

#include "cli/commands.hpp"

namespace etcdmon::cli {

namespace {

TEST(Suggestions, SayHowToApplyAConfiguration) {
  EXPECT_THAT(command_named("reload", "").error().message,
              testing::HasSubstr("`etcd-monitor service apply`, or send SIGHUP"));
}

TEST(Suggestions, NameTheCommandsForAWord) {
  const struct {
    const char* word;
    const char* next;
    const char* meant;
  } table[] = {
      {"chekc", "", R"("check")"},
      {"members", "", R"("member")"},
      {"maint", "", R"("maintenance")"},
      {"benchmark", "", R"("bench")"},
      {"benchmark", "write", R"("bench write")"},
      {"init", "", R"("config init")"},
      {"get", "/a", R"("ctl get")"},
      {"compact", "", R"("ctl compaction")"},
      {"undelet", "", R"("ctl undelete")"},
      {"endpoint", "health", R"("ctl endpoint health")"},
      {"ack", "", R"("incident ack" or "alerts ack")"},
      {"note", "", R"("incident note")"},
      {"snapshot", "save", R"("ctl snapshot save")"},
      // One word of each row of the synonyms, so that a renamed command is noticed.
      {"start", "", R"("run", "maintenance start" or "demo start")"},
      {"setup", "", R"("config init")"},
      {"install", "", R"("service apply")"},
      {"validate", "", R"("config check")"},
      {"diagnose", "", R"("status" or "explain")"},
      {"info", "", R"("status")"},
      {"dashboard", "", R"("run" or "top")"},
      {"logs", "", R"("explain-log" or "demo log")"},
      {"metrics", "", R"("history export")"},
      {"mute", "", R"("silence add" or "anomalies mute")"},
      {"snapshot", "", R"("backup now" or "ctl snapshot")"},
      {"restore", "", R"("backup restore-plan", "ctl snapshot restore" or "ctl undelete")"},
      {"defrag", "", R"("ctl defrag" or "repair plan")"},
      {"ls", "", R"("incident list", "alerts list", "silence list" or "rules list")"},
      {"delete", "", R"("ctl del", "service remove", "member remove" or "user remove")"},
      {"stop", "", R"("maintenance end", "repair stop-all" or "demo kill")"}};
  for (const auto& [word, next, meant] : table) {
    const auto command = command_named(word, next);
    ASSERT_FALSE(command) << word;
    EXPECT_THAT(command.error().message,
                testing::HasSubstr(fmt::format("did you mean {}?", meant)));
  }
  EXPECT_EQ(command_named("frobnicate").error().message,
            "unknown command \"frobnicate\"; see etcd-monitor --help");
}

TEST(Suggestions, NameTheSubcommandOrFlagForAWord) {
  const struct {
    const char* command;
    Words words;
    const char* message;
  } table[] = {{"member", {"ls"}, R"(did you mean "list"?)"},
               {"member", {"promote", "m1"}, R"(did you mean "etcd-monitor ctl member promote"?)"},
               {"backup", {"snapshot"}, R"(did you mean "now"?)"},
               {"alerts", {"silence", "rm", "1"}, R"(did you mean "expire"?)"},
               {"alerts", {"silense"}, R"(did you mean "etcd-monitor silence"?)"},
               {"alerts", {"frobnicate"}, "acks, deliveries, "},
               {"alerts", {"list", "--by=me", kNoConfigFile}, "only on: ack\n"},
               {"alerts", {"retry"}, R"(did you mean "dead retry"?)"},
               {"state", {"frobnicate"}, "use check, backup FILE, "},
               {"version", {"--json"}, "--json: unknown flag; did you mean -o json?"},
               {"config", {"docs", "--json", kNoConfigFile}, "--json: unknown flag\n"},
               {"version", {"--csv"}, "--csv: unknown flag\n"},
               {"history", {"events", "--csv", kNoConfigFile}, "did you mean -o csv?"},
               {"run", {"--debug", kNoConfigFile}, "did you mean --log-level=debug?"},
               {"run", {"--json", kNoConfigFile}, "--log-format=json, or a command such as"}};
  for (const auto& [command, words, message] : table) {
    testing::internal::CaptureStderr();
    EXPECT_EQ(execute(**command_named(command), words), Exit::kUsage) << message;
    EXPECT_THAT(testing::internal::GetCapturedStderr(), testing::HasSubstr(message));
  }
}

}  // namespace

}  // namespace etcdmon::cli
