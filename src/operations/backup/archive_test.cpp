#include "backup/archive.hpp"

#include <fstream>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/jobs/upkeep.hpp"
#include "backup/restore_needs.hpp"
#include "backup/testing/fake_bucket.hpp"
#include "backup/testing/records.hpp"
#include "os/process.hpp"

namespace etcdmon::backup {
namespace {

using State = Verification::State;
using namespace std::chrono_literals;
namespace fs = std::filesystem;

// For example if an operator has replaced it by one of equal size.
TEST(Archive, AFileThatChangedAfterItWasRestoredIsNotGood) {
  const auto root = fs::path(testing::TempDir()) / ("backups-" + std::to_string(os::process_id()));
  fs::create_directories(root / "prod");
  const auto now = SystemClock{}.now().wall;
  auto record = test::record(1, State::kRestored);
  record.bytes = 4;
  record.verification.at = now - 1h;
  const auto snapshot = root / "prod" / record.name;
  std::ofstream(snapshot) << "data";
  std::ofstream(snapshot.string() + ".json") << to_json_text(record);
  Job job({.settings = {.directory = root.string()}, .cluster = "prod"});
  auto archive = Archive::open(job).value();
  const auto state_if_changed = [&](Duration ago) {
    fs::last_write_time(snapshot, fs::file_time_type::clock::now() - ago);
    const auto records = archive.list_backups();
    return records && records->size() == 1 ? records->front().verification.state : State::kFailed;
  };
  EXPECT_EQ(state_if_changed(2h), State::kRestored);
  EXPECT_EQ(state_if_changed(30min), State::kPending);
  EXPECT_EQ(state_if_changed(-2h), State::kRestored) << "the clock was set back";
  record.encryption = Encryption{.recipients = {"age1"}, .bytes = 9};
  std::ofstream(snapshot.string() + ".age") << "encrypted";
  std::ofstream(snapshot.string() + ".json") << to_json_text(record);
  EXPECT_EQ(state_if_changed(30min), State::kRestored) << "it was verified before";
  fs::remove_all(root);
}

TEST(Archive, KnowsTheLargestDatabaseOfAllClustersInItsDirectory) {
  const auto root = fs::path(testing::TempDir()) / ("largest-" + std::to_string(os::process_id()));
  for (const auto& [file, bytes] :
       {std::pair{"prod/1.db.json", 10}, {"large/1.db.json", 900}, {"large/2.db.json", 700}}) {
    fs::create_directories((root / file).parent_path());
    auto record = test::record(1, State::kRestored);
    record.bytes = static_cast<std::uint64_t>(bytes);
    std::ofstream(root / file) << to_json_text(record);
  }
  Job job({.settings = {.directory = root.string()}, .cluster = "prod"});
  const auto volume = Archive::open(job).value().volume(10);
  ASSERT_TRUE(volume);
  EXPECT_EQ(volume->request(0, job.settings()).database_bytes, 700U);
  fs::remove_all(root);
}

TEST(Archive, MeasuresItsDiskUnlessABackupOrAVerificationIsRunning) {
  const auto root = fs::path(testing::TempDir()) / ("measured-" + std::to_string(os::process_id()));
  Job job({.settings = {.directory = root.string()}, .cluster = "prod"});
  const auto archive = Archive::open(job).value();
  const struct {
    const char* file;
    bool is_measured;
  } table[] = {{"etcdmon-abcdef/left-by-an-earlier-release.db", true},
               {"snapshot.db.part.1", false},
               {"etcdmon-scratch/abcdef/db", false}};
  for (const auto& row : table) {
    const auto file = fs::path(archive.work_directory()) / row.file;
    fs::create_directories(file.parent_path());
    std::ofstream(file) << "data";
    EXPECT_EQ(archive.disk_space().has_value(), row.is_measured) << row.file;
    fs::remove_all(root);
  }
}

TEST(Archive, RemovesOnlyItsOwnCopies) {
  const auto root = fs::path(testing::TempDir()) / ("copies-" + std::to_string(os::process_id()));
  const Job job({.settings = {.scratch_directory = root.string()}, .cluster = "prod"});
  const auto copies = fs::path(job.local_work_directory()) / "copies";
  fs::create_directories(copies);
  const auto own = copies / std::string(64, 'a');
  for (const auto& file : {own, copies / "prod.db"}) std::ofstream(file) << "data";
  Archive::remove_copies(job);
  EXPECT_FALSE(fs::exists(own));
  EXPECT_TRUE(fs::exists(copies / "prod.db"));
  fs::remove_all(root);
}

TEST(Archive, OneRefusedRecordDoesNotHideTheOthers) {
  test::FakeBucket bucket;
  for (const int hours : {1, 2}) {
    auto record = test::record(hours, State::kRestored);
    record.name = backup_name("prod", record.taken_at, hours);
    bucket.objects["etcd/prod/" + record.name] = "";
    bucket.objects["etcd/prod/" + record.name + ".json"] = to_json_text(record);
  }
  std::string refused = "r1.db.json";
  bucket.refuse = [&refused](const net::HttpRequest& request) {
    return request.url.reveal().ends_with(refused) ? 403 : 0;
  };
  const auto options = bucket.options("prod");
  Job job({.settings = {.s3 = options.client.bucket}, .cluster = "prod"});
  bucket.page_size = 10;
  Archive archive(job, std::make_unique<BucketFiles>(job.loop().get_executor(), options));
  EXPECT_EQ(archive.list_backups().value().size(), 1U);
  EXPECT_THAT(archive.describe_unreadable_records(), testing::HasSubstr(refused));
  refused = ".json";
  EXPECT_EQ(archive.list_backups().error().code, ErrorCode::kPermissionDenied);
}

TEST(RestoreNeeds, NameWhatNoSnapshotContains) {
  using testing::HasSubstr;
  const std::pair<const char*, const char*> table[] = {
      {"openshift", "static_kuberesources"}, {"k3s", "token"}, {"kubeadm", "certificates"}};
  for (const auto& [distribution, text] : table) {
    const BackupRecord record{
        .has_kubernetes_keys = true, .distribution = distribution, .has_encrypted_values = true};
    EXPECT_THAT(restore_needs(parse_record(to_json_text(record)).value()),
                testing::ElementsAre(HasSubstr(text), HasSubstr("--encryption-provider-config")));
  }
  EXPECT_TRUE(restore_needs({}).empty());
}

TEST(UnreadableRecord, KeepsTheChangesAfterItsBackupAndWarns) {
  const auto root = fs::path(testing::TempDir()) / ("records-" + std::to_string(os::process_id()));
  fs::create_directories(root / "prod");
  BackupSettings settings;
  settings.directory = root.string();
  Job job({.settings = settings, .cluster = "prod"});
  auto archive = Archive::open(job).value();
  const Chain chain{.number = 1, .began = test::kNow - 3h, .cluster = ClusterId{7}};
  for (const int hours : {2, 1, 0}) {
    const SegmentName name{chain, 21 - 10 * hours, 30 - 10 * hours, test::kNow - hours * 1h,
                           "ab12"};
    ASSERT_TRUE(archive.add(name, "changes"));
  }
  auto newest = test::record(0, Verification::State::kNotVerified);
  newest.revision = 25;
  newest.cluster_id = chain.cluster;
  std::ofstream(root / "prod" / newest.name).flush();
  std::ofstream(root / "prod" / (newest.name + ".json")) << to_json_text(newest);
  std::ofstream(root / "prod" / "notes.json") << "of another program";
  const auto damaged = backup_name("prod", chain.began, 1) + ".json";
  std::ofstream(root / "prod" / damaged) << "{";
  const auto clean_up = [&] { return delete_expired(archive, test::kNow, {}).value().warning; };

  EXPECT_THAT(clean_up(), testing::HasSubstr("cannot read the record " + damaged + " in "));
  EXPECT_EQ(archive.list_segments().value().size(), 3U);

  fs::remove(root / "prod" / damaged);
  EXPECT_EQ(clean_up(), "");
  EXPECT_EQ(archive.list_segments().value().size(), 1U);
  fs::remove_all(root);
}

}  // namespace
}  // namespace etcdmon::backup
