#include "backup/jobs/encrypt_earlier.hpp"

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/subprocess.hpp"
#include "backup/encryption.hpp"
#include "backup/files/directory_files.hpp"
#include "backup/testing/fake_bucket.hpp"
#include "backup/testing/records.hpp"
#include "base/digest.hpp"
#include "os/process.hpp"

namespace etcdmon::backup {
namespace {

using testing::HasSubstr;

constexpr std::string_view kPlainBackup = "the secret of a backup";
constexpr std::string_view kPlainSegment = "the secret of a segment";

// What a process that is killed at one of its writes leaves behind, and a storage that lies.
struct WriteFaults {
  int writes_left = INT_MAX;
  bool last_one_lands = false;
  bool garbles = false;
  std::string archived{};  ///< the file whose content is refused
};

class FaultyFiles : public FileStore {
 public:
  FaultyFiles(std::unique_ptr<FileStore> files, WriteFaults& faults)
      : files_(std::move(files)), faults_(faults) {}

  std::string location() const override { return files_->location(); }
  Task<Result<std::vector<StoredFile>>> list(std::string prefix) override {
    return files_->list(std::move(prefix));
  }
  Task<Result<std::vector<std::string>>> list_folders() override { return files_->list_folders(); }
  Task<Result<std::string>> get(std::string name) override { return files_->get(std::move(name)); }
  Task<Result<std::string>> get_file(StoredFile file, std::string directory) override {
    if (file.name == faults_.archived) co_return Error{ErrorCode::kPermissionDenied, "archived"};
    co_return co_await files_->get_file(std::move(file), std::move(directory));
  }
  Task<Result<void>> put(std::string name, std::string bytes) override {
    if (faults_.garbles && name.ends_with(".age")) bytes.front() = '?';
    return write(files_->put(std::move(name), std::move(bytes)));
  }
  Task<Result<void>> remove(std::vector<std::string> names) override {
    return write(files_->remove(std::move(names)));
  }
  Task<Result<void>> put_file(StoredFile file, std::string path) override {
    if (faults_.garbles) std::fstream(path) << '?';
    return write(files_->put_file(std::move(file), std::move(path)));
  }

 private:
  Task<Result<void>> write(Task<Result<void>> call) {
    const int left = faults_.writes_left--;
    if (left > 0) co_return co_await std::move(call);
    if (left == 0 && faults_.last_one_lands) static_cast<void>(co_await std::move(call));
    co_return Error{ErrorCode::kUnavailable, "killed"};
  }

  std::unique_ptr<FileStore> files_;
  WriteFaults& faults_;
};

// The parameter: whether the files are in a bucket.
class EarlierFiles : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(root_);
    Job job({});
    const auto made = job.wait(async::capture({.argv = {"age-keygen"}}, {}, Deadline::max()));
    if (!made) GTEST_SKIP() << "age is not installed";
    std::ofstream(key_) << made->out;
    recipient_ = made->out.substr(made->out.find("age1"), 62);
    reset();
  }
  void TearDown() override { std::filesystem::remove_all(root_); }

  // A plain backup and segment, and an encrypted backup that was decrypted.
  void reset() {
    archive_.reset();
    faults_ = {};
    bucket_.objects.clear();
    std::filesystem::remove_all(root_ / "backups");
    BackupSettings settings{.directory = (root_ / "backups").string(),
                            .scratch_directory = (root_ / "scratch").string()};
    settings.min_free_space = {1};
    settings.encryption = {.enabled = true, .recipients = {recipient_}};
    if (GetParam()) settings.s3.bucket = "b";
    job_.emplace(Job::Options{.settings = settings, .cluster = "prod"});
    std::unique_ptr<FileStore> files = std::make_unique<DirectoryFiles>(settings.directory, "prod");
    if (GetParam())
      files = std::make_unique<BucketFiles>(job_->loop().get_executor(), bucket_.options("prod"));
    files_ = files.get();
    archive_.emplace(*job_, std::make_unique<FaultyFiles>(std::move(files), faults_));
    auto plain = test::record(2, Verification::State::kRestored);
    plain.bytes = kPlainBackup.size();
    plain.sha256 = sha256_hex(kPlainBackup);
    store("2h.db", kPlainBackup);
    store("2h.db.json", to_json_text(plain));
    store("changes/" + to_string(segment_), kPlainSegment);
    store_tested({.recipients = {recipient_}, .decrypted_at = test::kNow});
  }

  void store(const std::string& name, std::string_view bytes) {
    ASSERT_TRUE(job_->wait(files_->put(name, std::string(bytes))));
  }
  void store_tested(const Encryption& encryption) {
    auto record = test::record(1, Verification::State::kRestored);
    record.encryption = encryption;
    store("1h.db.age", "");
    store("1h.db.json", to_json_text(record));
  }

  std::string read(const std::string& name) {
    auto bytes = job_->wait(files_->get(name)).value_or("missing");
    if (!name.ends_with(".age")) return bytes;
    return job_->wait(decrypt_bytes({.file = key_}, bytes)).value_or("unreadable");
  }
  // Those of the plain backup and of the segment.
  std::string names() {
    std::string text;
    for (const auto* const prefix : {"2h", "changes/"}) {
      const auto files = job_->wait(files_->list(prefix)).value();
      for (const auto& file : files) text += file.name.substr(file.name.rfind('.')) + " ";
    }
    return text;
  }
  BackupRecord earlier() { return archive_->list_backups().value().at(1); }
  PlainFiles run(Deadline until = Deadline::max()) {
    return encrypt_earlier_files(*archive_, until).value();
  }

  void expect_restorable() {
    EXPECT_TRUE(earlier().is_good());
    EXPECT_EQ(read(earlier().file_name()), kPlainBackup);
    const auto segments = archive_->list_segments().value();
    EXPECT_FALSE(segments.empty());
    for (const auto& each : segments)
      EXPECT_EQ(read("changes/" + to_string(each.name)), kPlainSegment);
  }

  // Calls `then` after each way to interrupt a run.
  void interrupt_each_write(const std::function<void()>& then) {
    ASSERT_TRUE(run().empty());
    const int writes = INT_MAX - faults_.writes_left;
    ASSERT_GT(writes, 0);
    for (int i = 0; i < 2 * writes; ++i) {
      SCOPED_TRACE(i);
      reset();
      faults_ = {.writes_left = i / 2, .last_one_lands = i % 2 == 1};
      const auto left = run();
      EXPECT_EQ(left.why, left.empty() ? "" : "killed");
      faults_ = {};
      then();
    }
  }

  const std::filesystem::path root_ =
      std::filesystem::path(testing::TempDir()) / ("earlier-" + std::to_string(os::process_id()));
  const std::string key_ = (root_ / "key").string();
  const SegmentName segment_{{1, test::kNow, ClusterId{1}}, 2, 3, test::kNow, "ab"};
  std::string recipient_;
  test::FakeBucket bucket_;
  WriteFaults faults_;
  std::optional<Job> job_;
  FileStore* files_ = nullptr;
  std::optional<Archive> archive_;
};

TEST_P(EarlierFiles, StayUntilAConfiguredKeyHasDecryptedABackup) {
  const Encryption table[] = {{.recipients = {recipient_}},
                              {.recipients = {"age1old"}, .decrypted_at = test::kNow},
                              {.recipients = {recipient_, "age1old"}, .decrypted_at = test::kNow}};
  for (const auto& row : table) {
    store_tested(row);
    const PlainFiles expected{{"2h.db"}, 1, PlainFiles::State::kUntestedKey};
    EXPECT_EQ(parse_plain_files(to_json_text(run())).value(), expected);
    EXPECT_EQ(names(), ".db .json .gz ");
  }
}

TEST_P(EarlierFiles, CanBeRestoredAfterEachInterruptionAndTheNextRunFinishes) {
  interrupt_each_write([this] {
    expect_restorable();
    EXPECT_TRUE(run().empty());
    expect_restorable();
    EXPECT_EQ(names(), ".age .json .age ");
  });
}

TEST_P(EarlierFiles, LeaveNothingIfTheyExpireAfterAnInterruption) {
  interrupt_each_write([this] {
    EXPECT_TRUE(archive_->remove(earlier()));
    EXPECT_THAT(job_->wait(files_->list("2h")).value(), testing::IsEmpty());
  });
}

TEST_P(EarlierFiles, StayIfTheirReplacementIsStoredWrongly) {
  faults_.garbles = true;
  EXPECT_THAT(run().why, HasSubstr("2h.db.age in"));
  expect_restorable();
  ASSERT_TRUE(archive_->remove(earlier()));
  EXPECT_THAT(run().why, HasSubstr("differs from what was written"));
  EXPECT_EQ(read("changes/" + to_string(segment_)), kPlainSegment);
}

TEST_P(EarlierFiles, AreReplacedInSeveralRunsIfTimeIsShort) {
  EXPECT_EQ(run(Deadline::min()), (PlainFiles{{}, 1, PlainFiles::State::kInProgress}));
  EXPECT_TRUE(run(Deadline::min()).empty());
}

TEST_P(EarlierFiles, DoNotIncludeThoseOfOtherPrograms) {
  store("2h.db.age", "the user's own copy");
  EXPECT_THAT(run().why, HasSubstr("2h.db.age exists already"));
  EXPECT_EQ(names(), ".db .age .json .age ") << "the segment is encrypted anyway";
  reset();
  ASSERT_TRUE(run().empty());
  store("2h.db", kPlainBackup);
  EXPECT_TRUE(run().empty());
  EXPECT_EQ(read("2h.db"), kPlainBackup) << "the user has decrypted it for a restore";
}

TEST_P(EarlierFiles, AreEncryptedAlthoughOneCannotBeRead) {
  faults_.archived = "2h.db";
  EXPECT_EQ(run(), (PlainFiles{{"2h.db"}, 0, PlainFiles::State::kFailed, "2h.db: archived"}));
  faults_ = {};
  EXPECT_TRUE(run().empty());
  expect_restorable();
}

TEST_P(EarlierFiles, IncludeThoseWithAnUnusableRecord) {
  const auto name = backup_name("prod", test::kNow, 7);
  const struct {
    std::string suffix, record, encrypted;
    bool garbles, is_replaced;
  } table[] = {
      {"", "", "", false, true},
      {".gz", R"({"format": 2, "comp)", "", false, true},
      {"", "", "", true, false},
      {"", R"({"format": 99})", "", false, false},
      {"", "", "the user's own copy", false, false},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(&row - table);
    reset();
    ASSERT_TRUE(run().empty());
    const auto file = name + row.suffix;
    store(file, kPlainBackup);
    store(name + ".json", row.record);
    if (!row.encrypted.empty()) store(file + ".age", row.encrypted);
    faults_.garbles = row.garbles;
    const auto left = run();
    EXPECT_EQ(left.backups, row.is_replaced ? std::vector<std::string>() : std::vector{name});
    EXPECT_EQ(left.state == PlainFiles::State::kFailed, !row.is_replaced);
    EXPECT_EQ(read(file), row.is_replaced ? "missing" : kPlainBackup);
    EXPECT_EQ(read(file + ".age") == kPlainBackup, row.is_replaced);
  }
}

TEST_P(EarlierFiles, KeepTheirDamageVisible) {
  store("2h.db", std::string(kPlainBackup.size(), 'x'));
  EXPECT_TRUE(run().empty());
  EXPECT_TRUE(earlier().is_damaged());
}

INSTANTIATE_TEST_SUITE_P(InADirectoryAndABucket, EarlierFiles, testing::Bool());

}  // namespace
}  // namespace etcdmon::backup
