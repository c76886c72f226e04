// state.db: records, queue, concurrent use, damage and full disks.
#include "store/state_store.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "integration/outbox_fixture.hpp"
#include "kit/command.hpp"
#include "kit/manual_clock.hpp"
#include "kit/temp_dir.hpp"
#include "store/fleet/state_copy.hpp"
#include "store/state_file.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::test {

GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(OutboxContract);

namespace {

using store::Change;
using store::StateStore;
using testing::HasSubstr;
using RecordKind = store::Kind;

class SqliteBackend final : public OutboxBackend {
 public:
  explicit SqliteBackend(std::string path) {
    auto opened = StateStore::open({.path = std::move(path), .clock = clock_});
    if (!opened) throw std::runtime_error(opened.error().message);
    store_ = *std::move(opened);
  }
  store::Outbox& outbox() override { return store_->outbox(); }
  void pass(std::chrono::milliseconds time) override { clock_->advance(time); }

 private:
  std::shared_ptr<kit::ManualClock> clock_ = std::make_shared<kit::ManualClock>();
  std::unique_ptr<StateStore> store_;
};

INSTANTIATE_TEST_SUITE_P(
    Sqlite, OutboxContract,
    testing::Values(NamedBackend{
        "InMemory", [](Loop& /*loop*/) { return std::make_unique<SqliteBackend>(":memory:"); }}),
    [](const auto& tested) { return tested.param.name; });

class StateStoreTest : public kit::LoopTest {
 protected:
  std::string path() const { return dir_.file("state.db"); }
  std::unique_ptr<StateStore> open() {
    auto opened = StateStore::open({.path = path()});
    EXPECT_TRUE(opened) << (opened ? "" : opened.error().message);
    return opened ? *std::move(opened) : nullptr;
  }
  Error refusal() {
    const auto opened = StateStore::open({.path = path()});
    return opened ? Error{ErrorCode::kOk, "it was opened"} : opened.error();
  }
  void close(std::unique_ptr<StateStore>& store) {
    EXPECT_TRUE(run(store->close(std::chrono::steady_clock::now() + 5s)));
    store.reset();
  }

  kit::TempDir dir_;
};

TEST_F(StateStoreTest, CommittedDataSurvivesARestart) {
  auto store = open();
  Change change;
  change.put = {{RecordKind::kAlert, "a1", "{}"},
                {RecordKind::kAlert, "a2", "{}"},
                {RecordKind::kSilence, "s", "1"}};
  change.notifications = {note("slack", "a1"), note("slack", "a2")};
  auto& event = change.history.emplace_back();
  event.alert.id = "a1";
  event.alert.cluster = "prod";
  ASSERT_TRUE(run(store->commit(change)));
  change = {};
  change.remove = {{RecordKind::kAlert, "a2"}, {RecordKind::kAlert, "never there"}};
  change.put = {{RecordKind::kSilence, "s", "2"}};
  ASSERT_TRUE(run(store->commit(change)));
  const auto first = run(store->outbox().claim("slack", 1, 60s));
  ASSERT_TRUE(first);
  ASSERT_TRUE(run(store->outbox().settle(first->leases.at(0).id,
                                         {.kind = Settlement::Kind::kRetry, .backoff = 60min})));
  close(store);

  store = open();
  const auto alerts = run(store->records(RecordKind::kAlert));
  ASSERT_TRUE(alerts);
  EXPECT_THAT(*alerts, testing::ElementsAre(store::Record{RecordKind::kAlert, "a1", "{}"}));
  const auto silences = run(store->records(RecordKind::kSilence));
  EXPECT_EQ(silences->at(0).body, "2");
  // A restart ends all backoffs, since it may have solved the problem.
  const auto claimed = run(store->outbox().claim("slack", 10, 60s));
  ASSERT_EQ(claimed->leases.size(), 2U);
  EXPECT_EQ(claimed->leases[0].attempt, 2);
  EXPECT_EQ(claimed->leases[1].attempt, 1);
  const auto history = run(store->history({.alert_id = "a1", .limit = 1}));
  ASSERT_EQ(history->events.size(), 1U);
  EXPECT_EQ(history->events[0].alert.cluster, "prod");
  EXPECT_TRUE(run(store->history({.alert_id = "a1", .before = history->last}))->events.empty());
  EXPECT_TRUE(run(store->history({.cluster = "other"}))->events.empty());
}

TEST_F(StateStoreTest, AFullQueueAffectsNeitherAlertsNorOtherChannels) {
  auto opened = StateStore::open({.path = path(), .max_waiting = 1});
  ASSERT_TRUE(opened);
  auto& store = **opened;
  Change change;
  change.put = {{RecordKind::kAlert, "a1", "{}"}};
  change.notifications = {note("slack", "a1"), note("slack", "a2"), note("mail", "a2")};
  EXPECT_TRUE(run(store.commit(change)));
  EXPECT_EQ(run(store.records(RecordKind::kAlert))->size(), 1U);
  EXPECT_EQ(run(store.outbox().claim("slack", 10, 1s))->leases.size(), 1U);
  EXPECT_EQ(run(store.outbox().claim("mail", 10, 1s))->leases.size(), 1U);
  const auto dead = run(store.outbox().dead_letters(10));
  ASSERT_EQ(dead->size(), 1U);
  EXPECT_EQ(dead->front().notification.dedup_key, "a2");
  EXPECT_THAT(dead->front().why, HasSubstr("already queued"));
  EXPECT_TRUE(run((*opened)->close(std::chrono::steady_clock::now() + 5s)));
}

TEST_F(StateStoreTest, AttemptsAreKeptUntilTheyArePruned) {
  auto store = open();
  ASSERT_TRUE(run(store->outbox().push({note("slack", "a")})));
  const auto claimed = run(store->outbox().claim("slack", 1, 60s));
  Settlement settlement{.kind = Settlement::Kind::kRetry};
  settlement.attempt = store::Attempt{.channel = "slack",
                                      .message_id = "a-new-0",
                                      .dedup_key = "a",
                                      .number = 1,
                                      .at = WallTime(5s),
                                      .took = 12ms,
                                      .outcome = "retry",
                                      .status = 503,
                                      .why = "HTTP 503"};
  settlement.attempt->alerts = {"0a", "0b"};
  ASSERT_TRUE(run(store->outbox().settle(claimed->leases.at(0).id, settlement)));
  Change elsewhere;
  elsewhere.attempts = {store::Attempt{.dedup_key = "b", .at = WallTime(5s), .alerts = {"0b"}}};
  ASSERT_TRUE(run(store->commit(elsewhere)));
  EXPECT_EQ(run(store->attempts({.about = "0b"}))->size(), 2U);
  EXPECT_EQ(run(store->attempts({.about = "0a"}))->size(), 1U);
  EXPECT_TRUE(run(store->attempts({.about = "0c"}))->empty());
  const auto attempts = run(store->attempts({.about = "a"}));
  ASSERT_EQ(attempts->size(), 1U);
  EXPECT_THAT(attempts->at(0).alerts, testing::ElementsAre("0a", "0b"));
  EXPECT_EQ(attempts->at(0).status, 503);
  EXPECT_EQ(attempts->at(0).took, 12ms);
  ASSERT_TRUE(run(store->prune(WallTime(6s), WallTime(0s))));
  EXPECT_TRUE(run(store->attempts({}))->empty());
  close(store);
}

TEST_F(StateStoreTest, ASecondMonitorIsRefused) {
  auto store = open();
  const auto error = refusal();
  EXPECT_EQ(error.code, ErrorCode::kFailedPrecondition);
  EXPECT_THAT(error.message, HasSubstr("in use by another process"));
  close(store);
}

TEST_F(StateStoreTest, ACommandChangesRecordsOfARunningMonitor) {
  auto monitor = open();
  EXPECT_TRUE(*run(monitor->changed_by_other_process())) << "before the first read";
  ASSERT_TRUE(run(monitor->commit({.put = {{RecordKind::kMonitor, "name", "a"}}})));
  EXPECT_FALSE(*run(monitor->changed_by_other_process())) << "its own commits do not count";
  {
    const auto command = StateStore::open({.path = path(), .monitor_may_run = true});
    ASSERT_TRUE(command) << command.error().message;
    EXPECT_TRUE((*command)->is_monitor_running());
    ASSERT_TRUE((*command)->save({.put = {{RecordKind::kUser, "ann", "{}"}}}));
  }
  EXPECT_TRUE(*run(monitor->changed_by_other_process()));
  EXPECT_EQ(run(monitor->records(RecordKind::kUser))->size(), 1U);
  close(monitor);
  const auto alone = StateStore::open({.path = path(), .monitor_may_run = true});
  ASSERT_TRUE(alone);
  EXPECT_FALSE((*alone)->is_monitor_running());
}

TEST_F(StateStoreTest, ACommandDoesNotCreateTheFileOfAMonitorThatIsStarting) {
  const auto starting = store::StateCopy::open(path());
  ASSERT_TRUE(starting);
  const auto command = StateStore::open({.path = path(), .monitor_may_run = true});
  ASSERT_FALSE(command);
  EXPECT_EQ(command.error().code, ErrorCode::kAborted) << command.error().message;
  EXPECT_FALSE(std::filesystem::exists(path()));
}

TEST_F(StateStoreTest, TheAuditLogIsReadNewestFirst) {
  auto store = open();
  store::Change change;
  for (int i = 1; i <= 5; ++i)
    change.audit.push_back(
        {.at = WallTime(i * 1s), .who = i % 2 == 0 ? "ann" : "bob", .what = "POST", .status = 200});
  ASSERT_TRUE(run(store->commit(change)));
  const auto ids = [&](store::AuditQuery query) {
    std::vector<std::uint64_t> found;
    const auto entries = run(store->audit(std::move(query)));
    for (const auto& entry : *entries) found.push_back(entry.id);
    return found;
  };
  using testing::ElementsAre;
  EXPECT_THAT(ids({}), ElementsAre(5, 4, 3, 2, 1));
  EXPECT_THAT(ids({.limit = 2}), ElementsAre(5, 4));
  EXPECT_THAT(ids({.before_id = 4, .limit = 2}), ElementsAre(3, 2));
  EXPECT_THAT(ids({.who = "ann"}), ElementsAre(4, 2));
  EXPECT_THAT(ids({.from = WallTime(2s), .to = WallTime(4s)}), ElementsAre(3, 2));
  store::Change late;
  late.audit.push_back({.at = WallTime(2500ms), .who = "ann", .what = "login", .status = 200});
  ASSERT_TRUE(run(store->commit(late)));
  EXPECT_THAT(ids({.limit = 2}), ElementsAre(6, 5));
  EXPECT_THAT(ids({.by_time = true}), ElementsAre(5, 4, 3, 6, 2, 1));
  EXPECT_THAT(ids({.logins = true}), ElementsAre(6));
  EXPECT_THAT(ids({.logins = false, .limit = 1}), ElementsAre(5));
  ASSERT_TRUE(run(store->prune(WallTime(0s), WallTime(4s))));
  EXPECT_THAT(ids({}), ElementsAre(5, 4));
  close(store);
}

Task<> query(StateStore& store, int& answered) {
  const store::AlertHistoryQuery everything;
  const auto page = co_await store.history(everything);
  EXPECT_TRUE(page);
  ++answered;
}

Task<> save_among(StateStore& store, const int& answered, int& before) {
  Change change;
  change.put.push_back({RecordKind::kAlert, "a", "{}"});
  const auto saved = co_await store.commit(std::move(change));
  EXPECT_TRUE(saved);
  before = answered;
}

TEST_F(StateStoreTest, ACommitWaitsForOneQueryAtMost) {
  auto store = open();
  int answered = 0;
  int before = -1;
  std::vector<Task<>> all;
  for (int i = 0; i < 50; ++i) all.push_back(query(*store, answered));
  all.push_back(save_among(*store, answered, before));
  const auto together = [](std::vector<Task<>> tasks) -> Task<bool> {
    co_await async::when_all(std::move(tasks));
    co_return true;
  };
  run(together(std::move(all)));
  EXPECT_EQ(answered, 50);
  EXPECT_LE(before, 1);
  close(store);
}

TEST_F(StateStoreTest, ADamagedFileIsRefusedAndNotChanged) {
  auto store = open();
  Change change;
  for (int i = 0; i < 200; ++i)
    change.put.push_back({RecordKind::kAlert, std::to_string(i), std::string(500, 'x')});
  ASSERT_TRUE(run(store->commit(change)));
  close(store);
  const auto good = dir_.read("state.db");
  for (const auto& [what, bytes] : {
           std::pair<std::string, std::string>{"no database", "this is a letter, not a database"},
           {"its middle overwritten", std::string(good).replace(8'192, 20'000, 20'000, '\x5a')},
           {"its end cut off", good.substr(0, good.size() / 2)},
       }) {
    SCOPED_TRACE(what);
    dir_.write("state.db", bytes);
    const auto error = refusal();
    EXPECT_EQ(error.code, ErrorCode::kDataLoss) << error.message;
    EXPECT_THAT(error.message, HasSubstr("etcd-monitor state repair"));
    EXPECT_EQ(dir_.read("state.db"), bytes);
  }
}

TEST_F(StateStoreTest, ARepairSavesTheReadableRecords) {
  auto store = open();
  Change change;
  for (int i = 0; i < 2'000; ++i)
    change.put.push_back({RecordKind::kAlert, fmt::format("{:04}", i), std::string(100, 'x')});
  ASSERT_TRUE(run(store->commit(change)));
  EXPECT_TRUE(store::check_state(path())) << "also while a monitor runs";
  ASSERT_TRUE(store::copy_state(path(), dir_.file("copy.db"), store::IfExists::kRefuse));
  EXPECT_EQ(store::repair_state(path(), {}).error().code, ErrorCode::kUnavailable);
  close(store);
  EXPECT_EQ(store::repair_state(path(), {})->aside, "") << "there is nothing to repair";

  // In the middle of the records.
  auto bytes = dir_.read("state.db");
  bytes.replace(bytes.size() / 2, 4'096, std::string(4'096, '\x5a'));
  dir_.write("state.db", bytes);
  const auto checked = store::check_state(path());
  ASSERT_FALSE(checked);
  EXPECT_EQ(checked.error().code, ErrorCode::kDataLoss);
  dir_.write("state.db.repaired", "what an interrupted repair left");
  const auto saved = store::repair_state(path(), {});
  ASSERT_TRUE(saved) << saved.error().message;
  EXPECT_FALSE(std::filesystem::exists(path() + ".repaired"));
  EXPECT_TRUE(std::filesystem::exists(saved->aside));
  store = open();
  const auto left = run(store->records(RecordKind::kAlert));
  EXPECT_GT(left->size(), 1'800U);
  EXPECT_LT(left->size(), 2'000U);
  close(store);
  const auto copied = store::check_state(dir_.file("copy.db"));
  ASSERT_TRUE(copied) << copied.error().message;
}

// Stops the writer afterwards.
Task<bool> wait_for_copy(store::StateWriter& writer, std::string path) {
  const auto end = std::chrono::steady_clock::now() + 10s;
  while (!store::check_state(path) && std::chrono::steady_clock::now() < end)
    co_await async::sleep_for(20ms);
  co_await writer.stop(end);
  co_return true;
}

TEST_F(StateStoreTest, ANewFileDoesNotReplaceTheCopyOfALostOne) {
  const std::string lost = "the copy of a lost file";
  auto store = open();
  dir_.write("state.db.backup", lost);
  {
    store::StateWriter writer(executor(), *store, {.backup_path = path() + ".backup"}, Logger{});
    writer.start([] {});
    run(wait_for_copy(writer, path() + ".backup"));
  }
  close(store);
  EXPECT_TRUE(store::check_state(path() + ".backup"));
  std::vector<std::string> kept;
  for (const auto& file : std::filesystem::directory_iterator(dir_.path())) {
    const auto name = file.path().filename().string();
    if (name.starts_with("state.db.backup.earlier-")) kept.push_back(dir_.read(name));
  }
  EXPECT_THAT(kept, testing::ElementsAre(lost));
}

TEST_F(StateStoreTest, ARestoredCopyReplacesTheFileAndItsLog) {
  const auto keys = [this](std::unique_ptr<StateStore>& store) {
    std::vector<std::string> found;
    const auto records = run(store->records(RecordKind::kAlert));
    for (const auto& record : *records) found.push_back(record.key);
    return found;
  };
  const auto copy = dir_.file("copy.db");
  auto store = open();
  ASSERT_TRUE(run(store->commit({.put = {{RecordKind::kAlert, "copied", "{}"}}})));
  ASSERT_TRUE(run(store->backup(copy, 0h)));
  Change later;
  for (int i = 0; i < 300; ++i)
    later.put.push_back({RecordKind::kAlert, fmt::format("later{}", i), std::string(1'000, 'x')});
  ASSERT_TRUE(run(store->commit(later)));
  // Files of a monitor that did not stop properly: the newest changes are in the log.
  for (const auto* suffix : {"", "-wal"})
    std::filesystem::copy_file(path() + suffix, dir_.file("crashed.db") + suffix);
  EXPECT_EQ(store::restore_state(path(), copy, {}).error().code, ErrorCode::kUnavailable);
  close(store);
  const auto crash = [this] {
    for (const auto* suffix : {"", "-wal"})
      std::filesystem::copy_file(dir_.file("crashed.db") + suffix, path() + suffix,
                                 std::filesystem::copy_options::overwrite_existing);
  };

  crash();
  EXPECT_EQ(store::restore_state(path(), dir_.file("none"), {}).error().code, ErrorCode::kNotFound);
  const auto restored = store::restore_state(path(), copy, {});
  ASSERT_TRUE(restored) << restored.error().message;
  EXPECT_TRUE(std::filesystem::exists(restored->aside));
  EXPECT_TRUE(std::filesystem::exists(copy));
  store = open();
  EXPECT_THAT(keys(store), testing::ElementsAre("copied"));
  close(store);
  // What was replaced is complete, with its log.
  const auto back = store::restore_state(path(), restored->aside, WallTime(1h));
  ASSERT_TRUE(back) << back.error().message;
  store = open();
  EXPECT_EQ(keys(store).size(), 301U);
  close(store);

  // The same copy, put there by hand while the old log is still beside it.
  crash();
  std::filesystem::copy_file(copy, path(), std::filesystem::copy_options::overwrite_existing);
  ASSERT_TRUE(store::check_state(path()));
  crash();
  std::filesystem::copy_file(copy, path(), std::filesystem::copy_options::overwrite_existing);
  store = open();
  EXPECT_THAT(keys(store), testing::ElementsAre("copied"));
  close(store);
}

TEST_F(StateStoreTest, AFileOfANewerVersionIsRefused) {
  auto store = open();
  close(store);
  kit::run_checked({"sqlite3", path(), "PRAGMA user_version=99"});
  const auto error = refusal();
  EXPECT_EQ(error.code, ErrorCode::kFailedPrecondition);
  EXPECT_THAT(error.message, HasSubstr("newer etcd-monitor"));
}

TEST_F(StateStoreTest, AMissingDirectoryIsReported) {
  const auto opened = StateStore::open({.path = dir_.file("no/such/state.db")});
  ASSERT_FALSE(opened);
  EXPECT_THAT(opened.error().message, HasSubstr("storage.directory"));
}

}  // namespace
}  // namespace etcdmon::test
