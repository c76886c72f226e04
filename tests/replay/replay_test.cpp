#include "replay/replay.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <gtest/gtest.h>
#include <zlib.h>

#include "base/testing/folders.hpp"

namespace etcdmon::replay {
namespace {

std::filesystem::path stories_folder() {
  return testing_folders::source() + "/tests/data/stories";
}

std::vector<std::string> recorded_stories() {
  std::vector<std::string> stories;
  for (const auto& file : std::filesystem::directory_iterator(stories_folder())) {
    if (file.path().extension() == ".gz") stories.push_back(file.path().stem().string());
  }
  std::ranges::sort(stories);
  return stories;
}

std::string decompressed(const std::filesystem::path& path) {
  auto* const file = ::gzopen(path.c_str(), "rb");
  std::string text;
  std::array<char, 16'384> buffer{};
  int size = 0;
  while ((size = ::gzread(file, buffer.data(), buffer.size())) > 0)
    text.append(buffer.data(), static_cast<std::size_t>(size));
  if (::gzclose_r(file) != Z_OK || size < 0 || text.empty())
    throw std::runtime_error("cannot read " + path.string());
  return text;
}

std::string case_name(const ::testing::TestParamInfo<std::string>& story) {
  auto name = story.param;
  std::ranges::replace(name, '-', '_');
  return name;
}

using Replay = ::testing::TestWithParam<std::string>;

TEST_P(Replay, GivesItsTimeline) {
  const auto replayed = timeline_of(decompressed(stories_folder() / (GetParam() + ".gz")));
  const auto path = stories_folder() / (GetParam() + ".txt");
  if (std::getenv("ETCDMON_UPDATE_TIMELINES") != nullptr) std::ofstream(path) << replayed;
  std::ostringstream expected;
  expected << std::ifstream(path).rdbuf();
  EXPECT_EQ(expected.str(), replayed)
      << "If the change is intended, run this test with ETCDMON_UPDATE_TIMELINES=1 and review "
      << path;
}

INSTANTIATE_TEST_SUITE_P(Stories, Replay, ::testing::ValuesIn(recorded_stories()), case_name);

}  // namespace
}  // namespace etcdmon::replay
