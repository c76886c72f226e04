#include "os/file.hpp"

#include <array>
#include <cstdint>
#include <filesystem>
#include <string>
#include <tuple>
#include <utility>

#include <gtest/gtest.h>

#include "os/memory.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"
#include "os/process.hpp"
#include "os/testing/folder.hpp"

namespace etcdmon::os {

namespace {

using Files = InFolder;
using IfExists = File::IfExists;

TEST_F(Files, AnAtomicWriteReplacesTheFileAndKeepsEveryByte) {
  const std::string bytes("a\r\nb\n\x1a\0c", 8);
  ASSERT_FALSE(write_atomically(path_, "an older, longer text"));
  ASSERT_FALSE(write_atomically(path_, bytes));
  EXPECT_EQ(text_of(path_), bytes);
  EXPECT_EQ(entries(), 1);
  EXPECT_FALSE(sync_file(path_));
  EXPECT_FALSE(sync_directory(folder_));
  EXPECT_FALSE(belongs_to_other_user(path_));
}

TEST_F(Files, UnfinishedOnesAreDeleted) {
  std::filesystem::create_directory(path_);
  EXPECT_TRUE(write_atomically(path_, "cannot replace a directory"));
  for (const bool hides : {false, true}) {
    std::shared_ptr<const char> mapping;
    auto draft = TemporaryFile::create(path_.string()).value();
    if (hides) draft.hide();
    ASSERT_FALSE(append_uncached(draft.file(), 0, "secret"));
    EXPECT_EQ(text_of(draft.path()), "secret");
    mapping = map_file(draft.file(), 6).value();
  }
  EXPECT_EQ(entries(), 1);
}

TEST_F(Files, ErrorsAreTheSameOnEveryPlatform) {
  EXPECT_EQ(File::open(path_).error(), std::errc::no_such_file_or_directory);
  EXPECT_EQ(check_writable(path_), std::errc::no_such_file_or_directory);
  EXPECT_FALSE(check_writable(folder_));
  ASSERT_FALSE(write_atomically(path_, "abc"));
  EXPECT_EQ(File::create_private(path_, IfExists::kFail).error(), std::errc::file_exists);
  EXPECT_EQ(File::open(path_)->read_to_end(2).error(), std::errc::file_too_large);
  EXPECT_EQ(File::open(folder_)->read_to_end(2).error(), std::errc::is_a_directory);
}

TEST_F(Files, MayBeLargerThan4GiB) {
  constexpr std::uint64_t kSize = (1ULL << 32U) + 2;
  ASSERT_FALSE(write_atomically(path_, "ab"));
  std::filesystem::resize_file(path_, kSize);
  const auto file = File::open(path_).value();
  EXPECT_EQ(file.status()->size, kSize);
  std::array<char, 4> bytes{'x'};
  EXPECT_EQ(file.read_at(kSize - 2, bytes).value(), 2U);
  EXPECT_EQ(bytes[0], '\0');
  EXPECT_EQ(file.read(bytes).value(), 4U);
  EXPECT_EQ(bytes[0], 'a');
  EXPECT_EQ(map_file(file, kSize).value().get()[kSize - 1], '\0');
}

TEST_F(Files, LocksEndWhenTheyAreClosed) {
  auto first = File::create_private(path_, IfExists::kKeep).value();
  EXPECT_TRUE(first.try_lock(File::Lock::kExclusive).value());
  EXPECT_TRUE(is_locked(path_));
  std::ignore = first.close();
  EXPECT_FALSE(is_locked(path_));
  first = lock_directory(folder_).value();
  EXPECT_FALSE(lock_directory(folder_));
  std::ignore = first.close();
  EXPECT_TRUE(lock_directory(folder_));
}

TEST_F(Files, PatternsMatchInEveryPartOfAPath) {
  std::filesystem::create_directory(folder_ / "d");
  for (const auto* name : {"b.yml", "a.yml", "c.yml", ".a.yml", "a.ymlx"})
    ASSERT_FALSE(write_atomically(folder_ / "d" / name, ""));
  const std::pair<const char*, const char*> table[] = {{"d/*.yml", "abc"},    {"*/?.yml", "abc"},
                                                       {"d/[b-c].yml", "bc"}, {"d/[!b].yml", "ac"},
                                                       {"*/b.yml", "b"},      {"*/z", ""}};
  for (const auto& [pattern, expected] : table) {
    std::string found;
    for (const auto& file : expand_pattern((folder_ / pattern).string()))
      found += Path(file).stem().string();
    EXPECT_EQ(found, expected) << pattern;
  }
}

TEST_F(Files, ADirectoryIsNotAProgram) {
  const auto self = program_path();
  std::filesystem::create_directory(folder_ / self.filename());
  EXPECT_EQ(find_program(self.stem().string(), {folder_.string(), self.parent_path().string()}),
            self.string());
}

}  // namespace

}  // namespace etcdmon::os
