#include "model/command.hpp"

#include <string>
#include <utility>

#include <gtest/gtest.h>

namespace etcdmon::model {
namespace {

TEST(CommandArguments, ReachTheProgramUnchanged) {
  const std::pair<Argument, const char*> table[] = {
      {"--physical", " --physical"},
      {"a b", " 'a b'"},
      {"", " ''"},
      {flag("peer-urls", "http://[::1]:2380"), " --peer-urls='http://[::1]:2380'"},
      {key_word("-a"), R"( --escaped '\x2da')"},
      {shell_text("m1-$(date +%s).db"), " m1-$(date +%s).db"}};
  for (const auto& [argument, text] : table) EXPECT_EQ(to_text({argument}), text);
}

TEST(WrittenCommands, GetTheVerbThatMatchesMostWords) {
  const struct {
    const char* words;
    Verb verb;
    const char* arguments;
  } table[] = {{"check", Verb::kCheck, ""},
               {"check restore --at=$TIME", Verb::kCheckRestore, " --at=$TIME"},
               {"checkpoint", Verb::kOther, " checkpoint"},
               {"member list", Verb::kMemberList, ""},
               {"ctl member list -w table", Verb::kCtlMemberList, " -w table"},
               {"ctl get health", Verb::kCtlGetHealth, ""},
               {"ctl get healthy", Verb::kCtlGet, " healthy"},
               {"ctl put 'a  b' --x=1=2", Verb::kCtl, " put 'a  b' --x=1=2"}};
  for (const auto& [words, verb, arguments] : table) {
    const auto command = parse_command(words);
    EXPECT_EQ(command.verb, verb) << words;
    EXPECT_EQ(to_text(command.arguments), arguments) << words;
  }
}

}  // namespace
}  // namespace etcdmon::model
