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
#include "kit/command.hpp"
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
  // Runs a command in a directory with the snapshot `s` and the text file `t`.
  static std::string output_of(const std::string& command) {
    const kit::TempDir work;
    work.write("s", snapshot());
    work.write("t", std::string(5'000, 't'));
    kit::run_checked({"sh", "-ec", "cd \"$0\"; (" + command + ") >out", work.file(".")});
    return work.read("out");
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

TEST_F(SnapshotDirectoryTest, UsesOrNamesEveryNewerBackup) {
  const struct {
    const char* command;
    bool is_used;
    const char* trouble = nullptr;
    const char* name = "new";
  } table[] = {
      {"cat s", true, nullptr, "new.gz"},
      {"gzip <s", true},
      {"head -c 100 s | gzip; tail -c +101 s | gzip", true},
      {"zstd <s", true},
      {"pzstd <s", true},
      {"xz <s", true},
      {"zip -q - s | cat", true},
      {"mkdir d; mv s d/é; zip -qr0 a.zip t d; cat a.zip", true},
      {"tar -c t s", true},
      {"tar -cz s t", true},
      {"gzip <t", false, nullptr, "new.log.gz"},
      {"tar -cz t", false, nullptr, "new.tar.gz"},
      {"zip -q - t", false, nullptr, "new.zip"},
      {"gzip <t", false, "not an etcd database", "new.db.gz"},
      {"true", false, "empty", "new.zip"},
      {"head -c 4096 s", false, "no valid meta page"},
      {"head -c -1 s | xz", false, "SHA-256"},
      {"gzip <s | head -c -8; printf 12345678", false, "CRC"},
      {"tar -czb 1024 s | head -c -8; printf 12345678", false, "CRC"},
      {"gzip <s | head -c -1", false, "truncated"},
      {"zstd <s | head -c -1", false, "truncated"},
      {"xz <s | head -c -1", false, "truncated"},
      {"zip -q - s | head -c 90", false, "truncated"},
      {"cat s | zstd --long=31", false, "unpack it first, with `zstd -d --long=31`"},
      {"cp s r; zip -q - r s", false, "several databases, r and s"},
      {"zip -qP secret - s", false, "password"},
      {"gzip s; tar -c s.gz", false, "s.gz: it is packed with gzip"},
      {"bzip2 <s", false, "bzip2"},
      {"echo age-encryption.org/v1", false, "encrypted with age"},
      {"cat t", false, "encrypted", "new.gpg"},
  };
  write("old", snapshot(), 60h);
  for (const auto& [command, is_used, trouble, name] : table) {
    SCOPED_TRACE(command);
    write(name, output_of(command), 1h);
    const auto found = SnapshotDirectory(dir_.path()).scan(now_);
    EXPECT_EQ(found.source, dir_.file(is_used ? name : "old"));
    if (trouble == nullptr) {
      EXPECT_THAT(found.trouble, IsEmpty());
    } else {
      EXPECT_THAT(found.trouble, testing::AllOf(HasSubstr(dir_.file(name)), HasSubstr(trouble)));
    }
    std::filesystem::remove(dir_.file(name));
  }
}

TEST_F(SnapshotDirectoryTest, UnpackingStopsAtTheLimitAndLeavesNoFile) {
  const kit::TempDir scratch;
  const std::atomic<bool> stopped = true;
  const struct {
    const char* command;
    std::uint64_t bytes;
  } table[] = {
      {"gzip <s", 8'224}, {"zstd <s", 8'224}, {"zip -q - t s", 13'224}, {"tar -cJ s", 10'240}};
  for (const auto& [command, bytes] : table) {
    SCOPED_TRACE(command);
    const auto path = dir_.write("packed", output_of(command));
    const auto fits = snapshot::map_database(path, {scratch.file("."), nullptr, bytes});
    ASSERT_TRUE(fits) << fits.error().message;
    EXPECT_EQ(fits->mapping.bytes(), snapshot());
    EXPECT_TRUE(std::filesystem::is_empty(scratch.path()));
    const auto error_with = [&path](const snapshot::UnpackOptions& options) {
      const auto file = snapshot::map_database(path, options);
      return file ? std::string() : file.error().message;
    };
    EXPECT_THAT(error_with({scratch.file("."), nullptr, bytes - 1}), HasSubstr("the limit"));
    EXPECT_THAT(error_with({scratch.file("."), &stopped}), HasSubstr("interrupted"));
    EXPECT_THAT(error_with({scratch.file("none")}), HasSubstr("cannot write a temporary copy"));
  }
}

TEST_F(SnapshotDirectoryTest, ContinuesAfterManyDamagedSnapshots) {
  write("good.db", snapshot(), 60h);
  for (int i = 1; i <= 15; ++i) write(fmt::format("{}.db", i), "bad", std::chrono::hours(i));
  EXPECT_EQ(scan(), model::BackupFacts{}) << "not known yet";
  EXPECT_EQ(scan().source, dir_.file("good.db"));
}

TEST_F(SnapshotDirectoryTest, SaysWhatItHasNotRead) {
  const struct {
    const char* name;
    std::string content;
    std::chrono::hours age;
    bool is_unread;
  } table[] = {{"just-written.db", snapshot(), 0h, true},
               {"etcd.db.age", "age-encryption.org/v1", 1h, true},
               {"damaged.db", "bad", 1h, false},
               {"cron.log", "started", 0h, false}};
  for (const auto& row : table) {
    write(row.name, row.content, row.age);
    const auto found = scan();
    EXPECT_EQ(found.unread.find(row.name) != std::string::npos, row.is_unread) << found.unread;
    EXPECT_EQ(found.trouble == found.unread, row.is_unread) << found.trouble;
    std::filesystem::remove(dir_.file(row.name));
  }
  EXPECT_THAT(SnapshotDirectory(dir_.file("missing")).scan(now_).unread, IsEmpty());
}

TEST_F(SnapshotDirectoryTest, SaysSinceWhenThereIsNone) {
  set_age(".", 40h);
  SnapshotDirectory empty(dir_.path());
  EXPECT_EQ(age_of(empty.scan(now_).none_since), 40h) << "the last change of the directory";
  write("etcd.db.bz2", "BZh9", 300h);
  write("older.db.bz2", "BZh9", 310h);
  set_age(".", 0h);
  const auto none = scan();
  EXPECT_EQ(age_of(none.none_since), 300h) << "the newest unchecked file, not a deletion";
  EXPECT_THAT(none.trouble, HasSubstr("etcd.db.bz2: it is packed with bzip2"));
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
