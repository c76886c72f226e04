// Finds backups in directories as backup jobs leave them.
#include "backup/snapshot_directory.hpp"

#include <array>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <string>
#include <string_view>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/openssl.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::IsEmpty;

// Two pages that begin like a bbolt database, and their SHA-256.
std::string snapshot() {
  constexpr std::uint32_t kMagic = 0xED0CDAED;
  std::string bytes(8'192, '\0');
  std::memcpy(bytes.data() + 16, &kMagic, sizeof(kMagic));
  std::array<unsigned char, EVP_MAX_MD_SIZE> sum{};
  unsigned length = 0;
  EVP_Digest(bytes.data(), bytes.size(), sum.data(), &length, EVP_sha256(), nullptr);
  for (unsigned i = 0; i < length; ++i) bytes += static_cast<char>(sum[i]);
  return bytes;
}

class SnapshotDirectoryTest : public testing::Test {
 protected:
  void write(const std::string& name, std::string_view content, std::chrono::hours age) {
    std::filesystem::create_directories(std::filesystem::path(dir_.file(name)).parent_path());
    dir_.write(name, content);
    set_age(name, age);
  }
  void set_age(const std::string& name, std::chrono::hours age) {
    std::filesystem::last_write_time(dir_.file(name),
                                     std::filesystem::file_time_type::clock::now() - age);
  }
  model::BackupFacts scan() { return directory_.scan(now_); }
  std::chrono::hours age_of(const std::optional<WallTime>& time) const {
    return std::chrono::round<std::chrono::hours>(now_ - time.value_or(now_));
  }

  kit::TempDir dir_;
  const WallTime now_ = std::chrono::system_clock::now();
  SnapshotDirectory directory_{dir_.path()};
};

TEST_F(SnapshotDirectoryTest, IgnoresFilesThatAreNoDatabases) {
  write("snapshot.db", snapshot(), 14h);
  write("README", "old", 300h);
  for (int i = 1; i <= 30; ++i)
    write(fmt::format("manifests_{}.tar", i), "x", std::chrono::hours(i));
  write("monitor.db", "SQLite format 3", 1h);
  const auto found = scan();
  EXPECT_EQ(found.source, dir_.file("snapshot.db"));
  EXPECT_EQ(age_of(found.last), 14h);
  EXPECT_THAT(found.trouble, IsEmpty());
}

TEST_F(SnapshotDirectoryTest, FindsSnapshotsInSubdirectories) {
  write("etcd-2026-01-01_00:00:00/snapshot.db", snapshot(), 50h);
  write("2026/01/02/etcd-snapshot-1767312000", snapshot(), 2h);
  write(".snapshot/hourly/copy.db", snapshot(), 1h);
  std::filesystem::create_directory_symlink(dir_.path(), dir_.file("2026/circle"));
  EXPECT_EQ(scan().source, dir_.file("2026/01/02/etcd-snapshot-1767312000"));
}

TEST_F(SnapshotDirectoryTest, ReportsDamagedSnapshots) {
  write("old.db", snapshot(), 60h);
  write("newer.db", snapshot().substr(1), 2h);
  write("newest.db", "", 1h);
  const auto found = scan();
  EXPECT_EQ(found.source, dir_.file("old.db"));
  EXPECT_THAT(found.trouble, HasSubstr("newest.db"));
}

TEST_F(SnapshotDirectoryTest, ContinuesAfterManyDamagedSnapshots) {
  write("good.db", snapshot(), 60h);
  for (int i = 1; i <= 15; ++i) write(fmt::format("{}.db", i), "bad", std::chrono::hours(i));
  EXPECT_EQ(scan(), model::BackupFacts{}) << "not known yet";
  EXPECT_EQ(scan().source, dir_.file("good.db"));
}

TEST_F(SnapshotDirectoryTest, SaysSinceWhenThereIsNone) {
  set_age(".", 40h);
  SnapshotDirectory empty(dir_.path());
  EXPECT_EQ(age_of(empty.scan(now_).none_since), 40h) << "the last change of the directory";
  write("etcd.db.gz", "compressed", 300h);
  write("older.db.gz", "compressed", 310h);
  set_age(".", 0h);
  const auto none = scan();
  EXPECT_EQ(age_of(none.none_since), 300h) << "the newest compressed snapshot, not a deletion";
  EXPECT_THAT(none.trouble, HasSubstr("contains no snapshot; compressed ones cannot be verified"));
  write("day/bad.db", "bad", 90h);
  SnapshotDirectory again(dir_.path());
  EXPECT_EQ(age_of(again.scan(now_).none_since), 90h) << "the oldest damaged snapshot";
  SnapshotDirectory missing(dir_.file("missing"));
  EXPECT_THAT(missing.scan(now_).trouble, HasSubstr("No such file or directory"));
}

TEST_F(SnapshotDirectoryTest, ANewProcessKnowsSinceWhenThereIsNone) {
  write("etcd.db", snapshot(), 50h);
  EXPECT_EQ(age_of(scan().last), 50h);
  std::filesystem::remove(dir_.file("etcd.db"));
  EXPECT_EQ(age_of(scan().none_since), 50h);
  for (const auto* folder : {".", "missing"}) {
    SnapshotDirectory next(dir_.file(folder));
    next.restore_last_valid(directory_.last_valid().value());
    EXPECT_EQ(age_of(next.scan(now_).none_since), 50h) << folder;
  }
}

}  // namespace
}  // namespace etcdmon::backup
