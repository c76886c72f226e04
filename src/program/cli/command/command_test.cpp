#include "cli/command/command.hpp"

#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "cli/command/help.hpp"
#include "cli/commands.hpp"

namespace etcdmon::cli {

namespace {

struct PourOptions : PrintOptions {
  Flag<int> cups{*this, {"cups", "number", "How many.", "2"}, number_in(1, 6)};
  Switch milk{*this, "milk", "With milk."};
};

Result<Exit> pour(const PourOptions& options) {
  if (options.arguments[0] == "coffee") return usage_error("not tea");
  if (options.arguments[0] == "mint") return command_error("sold out");
  print_warning("{} {} {}", *options.cups, fmt::join(options.arguments, "+"),
                options.milk ? "white" : "black");
  return Exit::kOk;
}

Result<Exit> echo(const Options& options) {
  print_warning("{}", fmt::join(options.arguments, " "));
  return Exit::kFound;
}

Command tea_command() {
  return {.name = "tea",
          .summary = "make tea",
          .notes = "Exit code 0: done.",
          .details = "It is hot.",
          .examples = "  etcd-monitor tea pour green\n  etcd-monitor tea boil\n",
          .subcommands = {{.name = "pour",
                           .arguments = "KIND [KIND]",
                           .summary = "fill cups",
                           .action = pour,
                           .aliases = {"serve"},
                           .on_error = Exit::kRefused},
                          {"boil", "", "heat the water", echo},
                          {.name = "say",
                           .arguments = "WORD...",
                           .summary = "chat",
                           .action = echo,
                           .takes_rest = true}}};
}

TEST(Command, GetsTypedOptionsOrDoesNotRun) {
  const struct {
    Words words;
    Exit exit;
    const char* message;
  } table[] = {
      {{"pour", "green"}, Exit::kOk, "2 green black"},
      {{"--cups", "3", "--milk", "serve", "a", "b"}, Exit::kOk, "3 a+b white"},
      {{"pour", "a", "--cups=x", "--cups=4", "--milk=false"}, Exit::kOk, "4 a black"},
      {{"say", "--cups", "--", "x"}, Exit::kFound, ": --cups -- x"},
      {{"pour", "coffee"}, Exit::kUsage, "not tea"},
      {{"pour", "mint"}, Exit::kRefused, "sold out"},
      {{"pour"}, Exit::kUsage, "tea pour: requires KIND [KIND]"},
      {{"pour", ""}, Exit::kUsage, "tea pour: an argument is empty"},
      {{"pour", "a", " "}, Exit::kUsage, "tea pour: an argument is empty"},
      {{"say", "a", ""}, Exit::kFound, ": a "},
      {{"pour", "a", "b", "c"}, Exit::kUsage, "c: unexpected argument"},
      {{"pour", "a", "--cups=7", "-o", "x"},
       Exit::kUsage,
       "-o: unknown format \"x\"; use simple or json\n--cups: \"7\" is not a number from 1 to 6"},
      {{"pour", "a", "--cups="}, Exit::kUsage, "--cups: \"\" is not a number"},
      {{"boil", "--milk"}, Exit::kUsage, "--milk: has no effect on `boil`, only on: pour"},
      {{"boil", "--config=c"}, Exit::kUsage, "has no effect on `etcd-monitor tea boil`"},
      {{"boil", "--mlik"}, Exit::kUsage, "--mlik: unknown flag"},
      {{"boill"}, Exit::kUsage, "did you mean \"boil\"?"},
      {{}, Exit::kUsage, "a subcommand is required: pour KIND [KIND], boil, say WORD..."}};
  for (const auto& [words, exit, message] : table) {
    testing::internal::CaptureStderr();
    EXPECT_EQ(execute(tea_command(), words), exit) << message;
    EXPECT_THAT(testing::internal::GetCapturedStderr(), testing::HasSubstr(message));
  }
}

TEST(Command, HasHelpForEachSubcommand) {
  const auto tea = tea_command();
  EXPECT_EQ(short_help(find_path(tea, {"pour", "green"})),
            "Usage: etcd-monitor tea pour KIND [KIND] [flags]\n\nFill cups.\n\n"
            "Exit code 0: done.\n\nExamples:\n  etcd-monitor tea pour green\n\nFlags:\n"
            "  --output, -o <format>  Output format: simple or json. Default: simple.\n"
            "  --cups <number>        How many. Default: 2.\n"
            "  --milk                 With milk.\n\n"
            "All flags and details: etcd-monitor tea pour --help-all\n");
  EXPECT_THAT(
      full_help(find_path(tea, {"pour", "green"})),
      testing::StartsWith(
          "Usage: etcd-monitor tea pour KIND [KIND] [flags]\n\nFill cups.\n\n"
          "Instead of `pour`, you can also write `serve`.\n\nExit code 0: done.\n\nIt is hot.\n\n"
          "Examples:\n  etcd-monitor tea pour green\n\nFlags:\n  --output, -o <format>\n"
          "        Output format: simple or json. Also -w, --write-out. Default: simple.\n"
          "  --cups <number>\n        How many. Default: 2.\n"));
  EXPECT_THAT(short_help({&tea}), testing::HasSubstr("  boil              heat the water\n"));
}

TEST(Commands, DeclareEachFlagOnceAndHaveExamples) {
  for (const auto& family : command_families()) {
    for (const auto& command : family.commands) {
      EXPECT_TRUE(command.takes_rest || !command.examples.empty()) << command.name;
      auto all = runnable_below(command);
      all.push_back({"", &command});
      // The subcommands are parsed together, so they must agree on which flags take a value.
      std::map<std::string, bool> is_switch;
      for (const auto& each : all) {
        const auto flags = each.command->action.make_options()->flags();
        for (const auto& flag : flags) {
          SCOPED_TRACE(fmt::format("{} {} --{}", command.name, each.command->name, flag.name));
          EXPECT_EQ(std::ranges::count(flags, flag.name, &config::FlagSpec::name), 1);
          EXPECT_EQ(is_switch.emplace(flag.name, flag.value.empty()).first->second,
                    flag.value.empty());
        }
      }
    }
  }
}

}  // namespace

}  // namespace etcdmon::cli
