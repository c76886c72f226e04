#include <array>
#include <chrono>
#include <fstream>
#include <string>

#include <gmock/gmock.h>
#include <sddl.h>

#include "os/machine.hpp"
#include "os/permissions.hpp"
#include "os/process.hpp"
#include "os/testing/folder.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

namespace {

using namespace std::chrono_literals;
using WindowsFiles = InFolder;

bool has_entry_for_all_users(const Path& path) {
  std::array<void*, 512> descriptor{};
  DWORD size = 0;
  char* text = nullptr;
  EXPECT_TRUE(::GetFileSecurityW(path.c_str(), DACL_SECURITY_INFORMATION,
                                 static_cast<void*>(descriptor.data()), sizeof descriptor, &size));
  EXPECT_TRUE(::ConvertSecurityDescriptorToStringSecurityDescriptorA(
      static_cast<void*>(descriptor.data()), SDDL_REVISION_1, DACL_SECURITY_INFORMATION, &text,
      nullptr));
  const std::string list = text;
  ::LocalFree(text);
  return list.find(";WD)") != std::string::npos;
}

TEST_F(WindowsFiles, PrivateOnesHaveAnAccessControlList) {
  ASSERT_FALSE(write_atomically(path_, "secret"));
  EXPECT_FALSE(has_entry_for_all_users(path_));
  PSECURITY_DESCRIPTOR for_all = nullptr;
  ASSERT_TRUE(::ConvertStringSecurityDescriptorToSecurityDescriptorA(
      "D:(A;;FA;;;WD)", SDDL_REVISION_1, &for_all, nullptr));
  ::SetFileSecurityW(path_.c_str(), DACL_SECURITY_INFORMATION, for_all);
  ::LocalFree(for_all);
  EXPECT_TRUE(has_entry_for_all_users(path_));
  EXPECT_FALSE(make_private(path_));
  EXPECT_FALSE(has_entry_for_all_users(path_));
}

TEST_F(WindowsFiles, ReplacingWaitsForAReader) {
  ASSERT_FALSE(write_atomically(path_, "old"));
  std::ifstream reader(path_);
  const std::jthread closer([&reader] {
    ::Sleep(100);
    reader.close();
  });
  EXPECT_FALSE(write_atomically(path_, "new"));
  EXPECT_EQ(text_of(path_), "new");
}

TEST(WindowsTime, TzMayNameABuiltInZone) {
  set_variable("TZ", "Europe/Berlin");
  EXPECT_EQ(local_time_offset(std::chrono::sys_days(2026y / 1 / 1)), 1h);
  EXPECT_EQ(local_time_offset(std::chrono::sys_days(2026y / 7 / 1)), 2h);
  set_variable("TZ", nullptr);
}

}  // namespace

}  // namespace etcdmon::os
