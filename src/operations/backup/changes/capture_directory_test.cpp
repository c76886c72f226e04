#include "backup/changes/capture_directory.hpp"

#include <filesystem>
#include <fstream>

#include "backup/testing/records.hpp"
#include "os/testing/folder.hpp"

namespace etcdmon::backup {
namespace {

using WaitingSegments = os::InFolder;

TEST_F(WaitingSegments, AreDeletedOnlyIfTheyWereRead) {
  CaptureDirectory directory({.cluster = "prod", .state_directory = folder_.string()});
  ASSERT_TRUE(directory.claim());
  const auto path_of = [this](std::int64_t revision) {
    const SegmentName name{{.number = 1, .began = test::kNow, .cluster = ClusterId{7}},
                           revision,
                           revision,
                           test::kNow,
                           "ab12"};
    return folder_ / "etcd-monitor-capture-prod" / to_string(name);
  };
  std::ofstream(path_of(2)) << "changes";
  std::filesystem::create_directory(path_of(3));  // not even root can read it
  EXPECT_EQ(directory.read_waiting().size(), 1U);
  directory.forget_waiting();
  EXPECT_FALSE(std::filesystem::exists(path_of(2)));
  EXPECT_TRUE(std::filesystem::exists(path_of(3)));
}

}  // namespace
}  // namespace etcdmon::backup
