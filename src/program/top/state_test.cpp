#include "top/state.hpp"

#include <gtest/gtest.h>

namespace etcdmon::top {
namespace {

const std::vector<std::string> kRows = {"a", "b", "c"};

// Each character is a key: '^' 'v' up and down, '\n' Enter, '\x1b' Esc, '<' Backspace.
State after(std::string_view keys, State state = {}) {
  for (const char key : keys) {
    const KeyPress typed = key == '^'      ? KeyPress{Key::kUp}
                           : key == 'v'    ? KeyPress{Key::kDown}
                           : key == '\n'   ? KeyPress{Key::kEnter}
                           : key == '\x1b' ? KeyPress{Key::kEscape}
                           : key == '<'    ? KeyPress{Key::kBackspace}
                                           : KeyPress{Key::kCharacter, std::string(1, key)};
    state = press(std::move(state), typed, kRows);
  }
  return state;
}

struct KeysCase {
  std::string_view keys;
  Page page;
  std::string_view selected;
};

TEST(TopState, KeysOpenPagesAndSelectRows) {
  const std::vector<KeysCase> cases = {
      {"", Page::kOverview, ""},        {"v", Page::kOverview, "a"},
      {"vvvv", Page::kOverview, "c"},   {"jjk", Page::kOverview, "a"},
      {"^", Page::kOverview, "c"},      {"v\n", Page::kMember, "a"},
      {"\n", Page::kOverview, ""},      {"vv\n\x1b", Page::kOverview, "b"},
      {"a", Page::kAlerts, ""},         {"av?", Page::kKeys, "a"},
      {"av?c\x1b", Page::kAlerts, "a"}, {"e\x1b", Page::kOverview, ""},
      {"0v\n", Page::kOverview, ""},    {"0\n", Page::kOverview, ""},
      {"0\x1b", Page::kClusters, ""},   {"0v\n0\x1b", Page::kOverview, ""},
      {"px", Page::kPeers, ""},         {"m", Page::kMaintenance, ""},
      {"i", Page::kIncident, ""},
  };
  for (const auto& [keys, page, selected] : cases) {
    const auto state = after(keys);
    EXPECT_EQ(state.page, page) << keys;
    EXPECT_EQ(state.selected, selected) << keys;
  }
}

TEST(TopState, OpensTheSelectedCluster) {
  EXPECT_EQ(after("0\n").cluster, "a") << "the one with the worst problem";
  EXPECT_EQ(after("0v\n").cluster, "b");
}

TEST(TopState, WhileAFilterIsTypedKeysAreText) {
  EXPECT_EQ(after("/qa").filter, "qa");
  EXPECT_FALSE(after("/qa").quit);
  EXPECT_EQ(after("/ab<").filter, "a");
  EXPECT_EQ(after("/ab\n").filter, "ab");
  EXPECT_TRUE(after("/ab\nq").quit);
  EXPECT_EQ(after("/ab\x1b").filter, "");
  EXPECT_EQ(after("/ab\n\x1b").filter, "");
}

TEST(TopState, BackspaceRemovesAWholeCharacter) {
  State state{.filter = "aü", .typing_filter = true};
  EXPECT_EQ(after("<", state).filter, "a");
  EXPECT_EQ(after("<<<", state).filter, "");
}

TEST(TopState, SortAndRangeGoRound) {
  EXPECT_EQ(after("s").sort, Sort::kState);
  EXPECT_EQ(after("ssss").sort, Sort::kName);
  EXPECT_EQ(after("t").range, 2U);
  EXPECT_EQ(after("tttt").range, 1U);
}

}  // namespace
}  // namespace etcdmon::top
