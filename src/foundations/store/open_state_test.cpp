#include "store/open_state.hpp"

#include <filesystem>
#include <fstream>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "os/temporary_file.hpp"
#include "store/detail/sqlite.hpp"
#include "store/state_file.hpp"

namespace etcdmon::store {
namespace {

class StateOrMemory : public testing::Test {
 protected:
  using Fault = UnusableState::Fault;

  void SetUp() override {
    ASSERT_TRUE(StateStore::open({.path = path_}).value()->save({.put = {silence_}}));
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  std::string bytes() const {
    std::ostringstream all;
    all << std::ifstream(path_, std::ios::binary).rdbuf();
    return all.str();
  }
  void expect_memory(const std::optional<Error>& known, Fault fault, bool is_lost) {
    const auto before = bytes();
    const auto opened = open_state_or_memory(path_, known).value();
    ASSERT_TRUE(opened.unusable);
    EXPECT_EQ(opened.unusable->fault, fault) << opened.unusable->why;
    EXPECT_EQ(opened.unusable->is_lost, is_lost);
    EXPECT_EQ(opened.store->load(Kind::kSilence).value().size(), is_lost ? 0U : 1U);
    EXPECT_TRUE(opened.store->save({.put = {{Kind::kAlert, "new", "{}"}}}));
    EXPECT_EQ(bytes(), before);
    EXPECT_FALSE(open_state_or_memory(path_, unwritable_)) << "a second monitor";
  }

  const Error unwritable_{ErrorCode::kUnavailable, "read-only"};
  const Record silence_{Kind::kSilence, "id", "{}"};
  // The characters that end the path in a URI.
  const std::filesystem::path folder_ =
      os::create_unique_directory(testing::TempDir() + "state #%41").value();
  const std::string path_ = (folder_ / "state.db").string();
};

TEST_F(StateOrMemory, UsesAnIntactFile) {
  EXPECT_EQ(set_aside_damaged_state(path_, {}).value(), "");
  const auto opened = open_state_or_memory(path_).value();
  EXPECT_FALSE(opened.unusable);
  EXPECT_THAT(opened.store->load(Kind::kSilence).value(), testing::ElementsAre(silence_));
}

TEST_F(StateOrMemory, ReadsAFileThatCannotBeWritten) {
  expect_memory(unwritable_, Fault::kUnwritable, false);
}

TEST_F(StateOrMemory, ReadsTheLogOfAFileThatCannotBeWritten) {
  auto database = detail::Database::open(path_, detail::Sharing::kShared).value();
  ASSERT_TRUE(database.run("DELETE FROM record"));
  const auto opened = open_state_or_memory(path_, unwritable_).value();
  EXPECT_FALSE(opened.unusable->is_lost);
  EXPECT_THAT(opened.store->load(Kind::kSilence).value(), testing::IsEmpty());
}

TEST_F(StateOrMemory, TakesNothingFromADamagedFile) {
  expect_memory(Error{ErrorCode::kDataLoss, "a stored alert"}, Fault::kDamagedRecord, true);
  std::filesystem::resize_file(path_, bytes().size() / 2);
  expect_memory({}, Fault::kDamaged, true);
  expect_memory(unwritable_, Fault::kDamaged, true);
  EXPECT_TRUE(std::filesystem::exists(set_aside_damaged_state(path_, {}).value()));
  EXPECT_FALSE(std::filesystem::exists(path_));
}

TEST_F(StateOrMemory, DoesNotTakeAnEmptyOrMissingFileForAFirstStart) {
  std::filesystem::copy_file(path_, path_ + ".backup");
  std::filesystem::resize_file(path_, 0);
  expect_memory({}, Fault::kGone, true);
  EXPECT_FALSE(StateStore::open({.path = path_, .monitor_may_run = true})) << "`token list`";
  std::filesystem::remove(path_);
  expect_memory({}, Fault::kGone, true);
  EXPECT_FALSE(std::filesystem::exists(path_));
  // A fleet has the state in PostgreSQL.
  EXPECT_EQ(set_aside_damaged_state(path_, {}).value(), "");
  EXPECT_FALSE(open_state_or_memory(path_).value().unusable);
}

TEST_F(StateOrMemory, AnEmptyFileWithoutACopyIsLostIfThereIsAHistory) {
  const auto history = folder_ / "history.db";
  std::filesystem::copy_file(path_, history);
  std::filesystem::resize_file(path_, 0);
  expect_memory({}, Fault::kDamaged, true);
  std::filesystem::resize_file(history, 0);
  EXPECT_FALSE(open_state_or_memory(path_).value().unusable) << "the first start had no space";
}

TEST_F(StateOrMemory, DoesNotWaitForTheStoreInWhichARecordWasDamaged) {
  const auto still_open = open_state_or_memory(path_).value();
  const auto opened = open_state_or_memory(path_, Error{ErrorCode::kDataLoss, "a stored alert"});
  ASSERT_TRUE(opened);
  EXPECT_EQ(opened->unusable->fault, Fault::kDamagedRecord);
}

TEST_F(StateOrMemory, LeavesANewerFileAlone) {
  ASSERT_TRUE(detail::Database::open(path_).value().run("PRAGMA user_version=99"));
  expect_memory({}, Fault::kNewer, true);
  EXPECT_EQ(set_aside_damaged_state(path_, {}).value(), "");
}

TEST_F(StateOrMemory, IsNotReplacedByAnotherDatabase) {
  const auto before = bytes();
  const auto other = path_ + ".other";
  for (const auto* const schema :
       {"CREATE TABLE dashboard(title)", "CREATE TABLE t(a); DROP TABLE t",
        "CREATE TABLE record(kind, key, body); PRAGMA user_version=3"}) {
    SCOPED_TRACE(schema);
    std::filesystem::remove(other);
    ASSERT_TRUE(detail::Database::open(other).value().run(schema));
    const auto restored = restore_state(path_, other, {});
    ASSERT_FALSE(restored);
    EXPECT_EQ(restored.error().code, ErrorCode::kFailedPrecondition);
    EXPECT_EQ(bytes(), before);
    EXPECT_FALSE(check_state(other));
    EXPECT_FALSE(repair_state(other, {}));
  }
}

TEST_F(StateOrMemory, ARestoredCopyHasNoSessions) {
  const Record other{Kind::kMonitor, "other", "{}"};
  const auto copy = path_ + ".copy";
  ASSERT_TRUE(StateStore::open({.path = copy})
                  .value()
                  ->save({.put = {other, {Kind::kMonitor, "sessions/1f", "{}"}}}));
  ASSERT_TRUE(restore_state(path_, copy, {}));
  EXPECT_THAT(open_state_or_memory(path_).value().store->load(Kind::kMonitor).value(),
              testing::ElementsAre(other));
}

}  // namespace
}  // namespace etcdmon::store
