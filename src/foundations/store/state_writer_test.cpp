#include "store/state_writer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::SizeIs;

class StateWriterTest : public testing::Test {
 protected:
  static Deadline deadline() { return std::chrono::steady_clock::now() + 10s; }
  static Change put(const std::string& key, const std::string& body) {
    return {.put = {{Kind::kIncident, key, body}}};
  }
  /// Runs `steps` with a writer, until all is saved.
  void run(Task<> (*steps)(StateWriter&)) { async::test::run(loop_, run_until_saved(steps)); }
  Task<bool> run_until_saved(Task<> (*steps)(StateWriter&)) {
    StateWriter writer(loop_.get_executor(), *store_, {}, Logger{});
    writer.start([this] { ++transactions_; });
    co_await steps(writer);
    const bool all_saved = co_await writer.flush(deadline());
    EXPECT_TRUE(all_saved);
    co_await writer.stop(deadline());
    co_return all_saved;
  }
  std::vector<std::string> bodies() {
    std::vector<std::string> bodies;
    const auto records = store_->load(Kind::kIncident).value();
    for (const auto& record : records) bodies.push_back(record.body);
    return bodies;
  }

  Loop loop_;
  std::unique_ptr<StateStore> store_ = StateStore::open({.path = ":memory:"}).value();
  int transactions_ = 0;
};

// Each transaction waits for the disk, and the next alert waits for all before it.
TEST_F(StateWriterTest, ChangesThatWaitAreSavedTogether) {
  run([](StateWriter& writer) -> Task<> {
    for (int i = 0; i < 500; ++i) writer.add(put(std::to_string(i), "{}"));
    co_return;
  });
  EXPECT_THAT(bodies(), SizeIs(500));
  EXPECT_LE(transactions_, 2);
}

TEST_F(StateWriterTest, ChangesAreSavedInTheirOrder) {
  run([](StateWriter& writer) -> Task<> {
    writer.add(put("a", "1"));
    writer.add(Change{.remove = {{Kind::kIncident, "a"}}});
    writer.add(Change{.render = {[] { return Record{Kind::kIncident, "a", "2"}; }}});
    writer.add(put("b", "3"));
    writer.add(Change{.remove = {{Kind::kIncident, "b"}}});
    co_return;
  });
  EXPECT_THAT(bodies(), ElementsAre("2"));
}

TEST_F(StateWriterTest, AuditEntriesThatComeDuringATransactionAreKept) {
  run([](StateWriter& writer) -> Task<> {
    for (int i = 0; i < 100; ++i) {
      writer.add(AuditEntry{.who = "a"});
      if (i % 10 == 0) writer.add(put("a", "1"));
      co_await async::yield();
    }
  });
  const auto entries = async::test::run(loop_, store_->audit({.limit = 1'000}));
  EXPECT_THAT(entries.value(), SizeIs(100));
}

}  // namespace
}  // namespace etcdmon::store
