// The classifier of the score reads the timelines of its recorded sequences of faults.
#include <cstdio>
#include <filesystem>
#include <map>
#include <string>

#include <gtest/gtest.h>

#include "base/testing/folders.hpp"
#include "replay/replay.hpp"
#include "replay/stories.hpp"

namespace etcdmon::replay {
namespace {

TEST(Sequences, HaveNoNewWrongAnswer) {
  // These numbers may only fall.
  const std::map<std::string, int> wrong_answers{
      {"seed8081-part1", 0},
      // Of two slow disks, one is still named alone 26 s after their repair.
      {"seed8081-part2", 1},
      {"seed8081-part3", 0},
      // After a member was cut off, the link that recovers last is recorded as a cause of its own.
      {"seed8081-part4", 1}};
  std::size_t replayed = 0;
  for (const auto& file : std::filesystem::directory_iterator(stories_folder() / "sequences")) {
    const auto name = file.path().stem().string();
    const auto command = "python3 -B '" + testing_folders::source() +
                         "/tests/matrix/score.py' --timeline - --wrong " +
                         std::to_string(wrong_answers.at(name));
    const auto timeline = timeline_of(recording_of("sequences/" + name));
    auto* const classifier = ::popen(command.c_str(), "w");
    ASSERT_NE(classifier, nullptr);
    EXPECT_EQ(std::fwrite(timeline.data(), 1, timeline.size(), classifier), timeline.size());
    EXPECT_EQ(::pclose(classifier), 0) << file.path() << " has this timeline:\n" << timeline;
    ++replayed;
  }
  EXPECT_EQ(replayed, wrong_answers.size());
}

}  // namespace
}  // namespace etcdmon::replay
