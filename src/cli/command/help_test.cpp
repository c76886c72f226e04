#include "cli/command/help.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/output/json.hpp"

namespace etcdmon::cli {
namespace {

TEST(SubcommandHelp, LeavesOutTheOtherSubcommands) {
  const Usage usage{
      .line = "etcd-monitor tea pour CUP|boil|stop [flags]",
      .about = "pour: fills a cup,\nslowly.\nboil: heats. stop: ends it.\n\nExit code 0: done.",
      .examples = "  etcd-monitor tea pour a\n  etcd-monitor tea boil\n",
      .words = {"pour", "boil", "stop"}};
  const std::vector<config::FlagSpec> flags{
      {"heat", "number", "boil: degrees.", "", "", "Tea"},
      {"count", "", "Without a subcommand: counts the cups.", "", "", "Tea"},
      {"reason", "text", "stop: why. pour, boil: for whom.", "", "", "Tea"},
      output_flag("Tea"),
      {"write-out", "format", "Same as -w.", "", "", "Tea"}};
  EXPECT_EQ(command_help_text(usage, flags, {"pour", "a"}),
            "Usage: etcd-monitor tea pour CUP [flags]\n\npour: fills a cup,\nslowly.\n\n"
            "Exit code 0: done.\n\nExamples:\n  etcd-monitor tea pour a\n\nTea:\n"
            "  --comment <text>\n        stop: why. pour, boil: for whom. Also --reason.\n"
            "  --output, -o <format>\n"
            "        Output format: simple or json. Also -w, --write-out. Default: simple.\n");
  EXPECT_THAT(command_help_text(usage, flags, {"stop"}),
              testing::StartsWith("Usage: etcd-monitor tea stop [flags]\n\nstop: ends it.\n\n"));
  EXPECT_THAT(command_help_text(usage, flags, {}),
              testing::AllOf(testing::HasSubstr(usage.about), testing::HasSubstr("--heat")));
}

}  // namespace
}  // namespace etcdmon::cli
