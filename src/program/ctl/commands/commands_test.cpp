#include <algorithm>

#include <gtest/gtest.h>

#include "ctl/command.hpp"
#include "ctl/command_line/command_table.hpp"
#include "ctl/commands/arguments.hpp"

namespace etcdmon::ctl {
namespace {

TEST(CtlCommands, PutRefusesThePlaceholderOfASecret) {
  const auto& flags = find_command_spec("put")->flags;
  const FlagValues no_flags({flags.begin(), flags.end()});
  EXPECT_TRUE(parse_put({no_flags, {"k", "v"}, {}}));
  EXPECT_FALSE(parse_put({no_flags, {"k", "<redacted: 5 bytes>"}, {}}));
}

TEST(CtlCommands, EveryDocumentedCommandIsImplementedOnce) {
  for (const auto& spec : command_specs()) {
    if (spec.path == "help" || spec.path == "options") continue;
    const bool remote =
        std::ranges::find(commands(), spec.path, &CtlCommand::path) != commands().end();
    const bool local = std::ranges::find(local_commands(), spec.path, &LocalCommand::path) !=
                       local_commands().end();
    EXPECT_NE(remote, local) << spec.path;
  }
  for (const auto& command : commands()) {
    EXPECT_NE(find_command_spec(command.path), nullptr) << command.path;
  }
}

}  // namespace
}  // namespace etcdmon::ctl
