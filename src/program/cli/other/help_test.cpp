#include "cli/command/help.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>

#include <gmock/gmock.h>

#include "base/testing/folders.hpp"
#include "cli/command/help_layout.hpp"
#include "cli/commands.hpp"
#include "ctl/command_line/command_line.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::ptrdiff_t kMostHelpLines = 42;

void add_help_paths(std::vector<CommandPath>& all, const CommandPath& path) {
  all.push_back(path);
  for (const auto& each : path.back()->subcommands) {
    auto below = path;
    below.push_back(&each);
    add_help_paths(all, below);
  }
}

std::vector<CommandPath> paths_with_help() {
  std::vector<CommandPath> all;
  for (const auto& family : command_families()) {
    for (const auto& command : family.commands)
      if (!command.summary.empty()) add_help_paths(all, {&command});
  }
  return all;
}

TEST(Help, FitsOnAbout40LinesAndUsesOneSpelling) {
  for (const auto& path : paths_with_help()) {
    if (path.back()->name == "run") continue;
    const auto text = short_help(path);
    EXPECT_LE(std::ranges::count(text, '\n'), kMostHelpLines)
        << "Move text to Command::details, or override Options::main_flags():\n"
        << text;
    if (!path.back()->same_as.empty()) continue;
    for (const auto* const other : {" -w ", "--write-out", "--reason <text>", "alerts silence",
                                    "alerts incident", "alerts note", "he same as "})
      EXPECT_EQ(text.find(other), std::string::npos) << other << " in:\n" << text;
  }
}

TEST(Help, OfCtlFitsOnAbout40Lines) {
  std::vector<Words> commands{Words()};
  for (const auto& spec : ctl::command_specs()) {
    std::istringstream in{std::string(spec.path)};
    commands.emplace_back(std::istream_iterator<std::string>(in),
                          std::istream_iterator<std::string>());
  }
  for (const auto& words : commands) {
    const auto text = ctl::help_for(words).value();
    EXPECT_LE(std::ranges::count(text, '\n'), kMostHelpLines) << text;
  }
}

TEST(Help, HasEveryFlagInTheFullHelpAndInTheReference) {
  const auto shared = shared_flags_help();
  std::string of_parent;
  for (const auto& path : paths_with_help()) {
    SCOPED_TRACE(full_name(path));
    const auto entry = reference_entry(path);
    if (path.size() == 1) of_parent = entry;
    if (path.back()->takes_rest || !path.back()->same_as.empty()) continue;
    const auto full = full_help(path);
    const auto listed =
        shared + (entry.find("It takes the flags of") == std::string::npos ? entry : of_parent);
    const auto options = path.back()->action.make_options();
    const auto flags = options->flags();
    for (const auto& flag : flags) {
      const auto text = flag.name == "w" ? std::string("--output, -o <") : "--" + flag.name;
      EXPECT_NE(full.find(text), std::string::npos) << text;
      EXPECT_NE(listed.find(text), std::string::npos) << text;
    }
    for (const auto& name : options->main_flags()) EXPECT_TRUE(has_flag(flags, name)) << name;
  }
}

TEST(Help, BeginsWithQuestions) {
  EXPECT_THAT(program_overview(),
              testing::StartsWith("What is wrong?            etcd-monitor status\nWhy?  "));
}

TEST(Help, BreaksLinesAt100Columns) {
  const std::string word(49, 'x');
  EXPECT_EQ(help_prose("a\nb.\nc\n\nd"), "a b.\nc\n\nd\n");
  EXPECT_EQ(help_prose(fmt::format("{0} {0}y z", word)), fmt::format("{0} {0}y\nz\n", word));
  const std::vector<HelpRow> rows{{"a", fmt::format("{0} {0}", word)}, {"bcd", "e"}};
  EXPECT_EQ(help_list(rows), fmt::format("  a    {0}\n       {0}\n  bcd  e\n", word));
}

TEST(CommandReference, IsCurrent) {
  std::ostringstream committed;
  committed << std::ifstream(testing_folders::source() + "/docs/reference/commands.md").rdbuf();
  EXPECT_TRUE(committed.str() == command_reference())
      << "run: etcd-monitor --help-all >docs/reference/commands.md";
}

}  // namespace

}  // namespace etcdmon::cli
