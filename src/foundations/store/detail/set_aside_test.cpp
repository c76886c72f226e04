#include "store/detail/set_aside.hpp"

#include <cstdio>
#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

#include "os/process.hpp"

namespace etcdmon::store::detail {
namespace {

std::string text_in(const std::string& path) {
  std::ifstream in(path);
  return {std::istreambuf_iterator<char>(in), {}};
}

TEST(SetAsideTest, AFileThatCannotBeReplacedKeepsItsLog) {
  const auto path = testing::TempDir() + "set_aside_" + std::to_string(os::process_id());
  std::ofstream(path) << "old";
  std::ofstream(path + "-wal") << "its newest changes";
  EXPECT_FALSE(replace_file(path, path + ".missing", "replaced", {}));
  EXPECT_EQ(text_in(path), "old");
  EXPECT_EQ(text_in(path + "-wal"), "its newest changes");
  for (const auto* suffix : {"", "-wal", ".replaced-19700101T000000Z"})
    std::remove((path + suffix).c_str());
}

TEST(SetAsideTest, KeepsEachFileThatIsReplacedWithinOneSecond) {
  const auto path = testing::TempDir() + "set_aside_twice_" + std::to_string(os::process_id());
  std::ofstream(path) << "first";
  std::ofstream(path + ".new") << "second";
  const auto first = replace_file(path, path + ".new", "replaced", {});
  std::ofstream(path + ".new") << "third";
  const auto second = replace_file(path, path + ".new", "replaced", {});
  ASSERT_TRUE(first && second);
  EXPECT_EQ(text_in(*first), "first");
  EXPECT_EQ(text_in(*second), "second");
  for (const auto& name : {path, *first, *second}) std::remove(name.c_str());
}

}  // namespace
}  // namespace etcdmon::store::detail
