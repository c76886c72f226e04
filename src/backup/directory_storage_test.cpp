#include "backup/directory_storage.hpp"

#include <fstream>
#include <string>

#include <gtest/gtest.h>

#include "backup/testing/records.hpp"
#include "os/process.hpp"

namespace etcdmon::backup {
namespace {

using State = Verification::State;
using namespace std::chrono_literals;
namespace fs = std::filesystem;

// For example if an operator has replaced it by one of equal size.
TEST(DirectoryStorage, AFileThatChangedAfterItWasRestoredIsNotGood) {
  const auto root = fs::path(testing::TempDir()) / ("backups-" + std::to_string(os::process_id()));
  fs::create_directories(root / "prod");
  const auto now = SystemClock{}.now().wall;
  auto record = test::record(1, State::kRestored);
  record.bytes = 4;
  record.verification.at = now - 1h;
  const auto snapshot = root / "prod" / record.name;
  std::ofstream(snapshot) << "data";
  std::ofstream(snapshot.string() + ".json") << to_json_text(record);
  DirectoryStorage storage(root, "prod");
  const auto state_if_changed = [&](Duration ago) {
    fs::last_write_time(snapshot, fs::file_time_type::clock::now() - ago);
    const auto records = storage.read_records();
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

}  // namespace
}  // namespace etcdmon::backup
