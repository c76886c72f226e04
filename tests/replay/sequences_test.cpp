// The classifier of the score reads the timelines of its recorded sequences of faults.
#include <cstdio>
#include <filesystem>
#include <string>

#include <gtest/gtest.h>

#include "base/testing/folders.hpp"
#include "replay/replay.hpp"
#include "replay/stories.hpp"

namespace etcdmon::replay {
namespace {

TEST(Sequences, HaveNoWrongAnswer) {
  const auto command =
      "python3 -B '" + testing_folders::source() + "/tests/matrix/score.py' --timeline -";
  int replayed = 0;
  for (const auto& file : std::filesystem::directory_iterator(stories_folder() / "sequences")) {
    const auto timeline = timeline_of(recording_of("sequences/" + file.path().stem().string()));
    auto* const classifier = ::popen(command.c_str(), "w");
    ASSERT_NE(classifier, nullptr);
    EXPECT_EQ(std::fwrite(timeline.data(), 1, timeline.size(), classifier), timeline.size());
    EXPECT_EQ(::pclose(classifier), 0) << file.path() << " has this timeline:\n" << timeline;
    ++replayed;
  }
  EXPECT_GT(replayed, 0);
}

}  // namespace
}  // namespace etcdmon::replay
