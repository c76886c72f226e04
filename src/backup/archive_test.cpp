#include "backup/archive.hpp"

#include <fstream>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/jobs/upkeep.hpp"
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
