#include "ctl/shell/shell_line.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::ctl {
namespace {

using testing::IsEmpty;
using Words = std::vector<std::string>;

TEST(CtlShell, DropsFlagsThatConflictWithThoseOfTheLine) {
  const struct {
    Words flags;
    Words line;
    Words kept;
  } cases[] = {
      {{"--endpoints=a:1", "--user=me:x"}, {"get", "k"}, {"--endpoints=a:1", "--user=me:x"}},
      {{"--endpoints=a:1", "--user=me:x"}, {"get", "k", "--endpoints=b:1"}, {"--user=me:x"}},
      {{"--discovery-srv=a", "--discovery-srv-name=x"}, {"get", "k", "--endpoints=b:1"}, {}},
      {{"--discovery-srv=a", "--discovery-srv-name=x"}, {"get", "k", "--discovery-srv=b"}, {}},
      {{"--user=me", "--password=x"}, {"get", "k", "--user=you:y"}, {}},
      {{"--user=me", "--password=x"}, {"get", "k", "--password=z"}, {"--user=me"}},
      {{"--auth-jwt-token=t"}, {"get", "k", "--user=you:y"}, {}},
      {{"--user=me", "--password=x"}, {"get", "k", "--auth-jwt-token=t"}, {}},
      {{"--user=me"}, {"get", "--no-such-flag"}, {"--user=me"}},
  };
  for (const auto& c : cases)
    EXPECT_EQ(flags_for_line(c.flags, c.line), c.kept) << testing::PrintToString(c.line);
}

TEST(CtlShell, RecognisesCommandsThatReadStandardInput) {
  for (const Words& line : {Words{"txn"},
                            {"--endpoints=a:1", "txn", "--bogus"},
                            {"put", "k"},
                            {"watch", "-i"},
                            {"user", "add", "u", "--interactive=false"}})
    EXPECT_TRUE(may_read_input(line)) << testing::PrintToString(line);
  for (const Words& line : {Words{"put", "k", "v"}, {"get", "txns"}, {"del", "k"}})
    EXPECT_FALSE(may_read_input(line)) << testing::PrintToString(line);
}

TEST(CtlShell, RemovesTheProgramNameOfPastedLines) {
  EXPECT_EQ(without_program({"etcdctl", "get", "a"}), (Words{"get", "a"}));
  EXPECT_EQ(without_program({"etcd-monitor", "ctl", "get", "a"}), (Words{"get", "a"}));
  EXPECT_THAT(without_program({}), IsEmpty());
}

TEST(CtlShell, KeepsPasswordsOutOfTheHistory) {
  EXPECT_TRUE(belongs_in_history("get --prefix a"));
  EXPECT_FALSE(belongs_in_history("user add bob:secret"));
  EXPECT_FALSE(belongs_in_history("get a --user=root:secret"));
  EXPECT_FALSE(belongs_in_history("get a --password secret"));
}

}  // namespace
}  // namespace etcdmon::ctl
