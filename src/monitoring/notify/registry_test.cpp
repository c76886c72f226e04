// Names what a new channel lacks; docs/development/architecture.md lists its files.
#include "notify/registry.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/testing/folders.hpp"

namespace etcdmon::notify {
namespace {

namespace fs = std::filesystem;

const fs::path kRoot = testing_folders::source();

std::string text_of(const fs::path& path) {
  std::ifstream file(kRoot / path);
  return {std::istreambuf_iterator<char>(file), {}};
}

// Folders in src/monitoring/notify with a channel: NAME/NAME.hpp declares make_NAME().
std::set<std::string> channel_folders() {
  std::set<std::string> names;
  for (const auto& entry : fs::directory_iterator(kRoot / "src/monitoring/notify")) {
    const auto name = entry.path().filename().string();
    const auto header = text_of(entry.path() / (name + ".hpp"));
    if (header.find(fmt::format("std::unique_ptr<Channel> make_{}(", name)) != std::string::npos)
      names.insert(name);
  }
  return names;
}

TEST(Registry, HasARowForEachChannelFolder) {
  std::set<std::string> names;
  for (const auto& row : registry())
    EXPECT_TRUE(names.emplace(row.name).second) << row.name << " has two rows";
  for (const auto& folder : channel_folders()) {
    EXPECT_TRUE(names.contains(folder))
        << "src/monitoring/notify/registry.cpp has no row for the channel " << folder;
  }
}

TEST(Registry, EachChannelIsOffByDefaultAndHasRequiredOptions) {
  for (const auto& row : registry()) {
    EXPECT_EQ(row.section().name, row.name);
    EXPECT_FALSE(row.common({}).enabled) << row.name;
    EXPECT_FALSE(row.errors({}).empty())
        << "check() of the channel " << row.name << " accepts empty options";
  }
}

TEST(Registry, OnlyChannelsThatNotifyNoUserOfThemTakeUpdates) {
  ChannelOptions options;
  const auto takes_updates = [&] {
    std::set<std::string_view> names;
    for (const auto& row : registry()) {
      if (row.takes_updates(options)) names.insert(row.name);
    }
    return names;
  };
  const std::set<std::string_view> always{"alertmanager", "discord", "telegram"};
  EXPECT_EQ(takes_updates(), always);
  options.slack.bot_token = Secret("xoxb-1");
  EXPECT_TRUE(takes_updates().contains("slack")) << "a webhook cannot edit its messages";
}

TEST(Registry, EachChannelHasATestAndDocumentation) {
  const auto docs = text_of("docs/reference/channels.md");
  const auto reference = text_of("docs/reference/configuration.md");
  for (const auto& row : registry()) {
    const auto test = fmt::format("src/monitoring/notify/{0}/{0}_test.cpp", row.name);
    EXPECT_TRUE(fs::exists(kRoot / test)) << test << " is missing";
    EXPECT_TRUE(docs.find(fmt::format("\n| `{}` |", row.name)) != std::string::npos)
        << "the table in docs/reference/channels.md has no line for the channel " << row.name;
    EXPECT_TRUE(reference.find(fmt::format("\n## `alerts.{}`\n", row.name)) != std::string::npos)
        << "docs/reference/configuration.md has no section for the channel " << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::notify
