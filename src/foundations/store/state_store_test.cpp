#include "store/state_store.hpp"

#include <future>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;

// Parts of the monitor load their records while earlier parts already write.
TEST(StateStore, ABlockingCallWaitsForARunningTransaction) {
  Loop loop;
  const auto store = StateStore::open({.path = ":memory:"}).value();
  std::promise<void> half_done;
  std::promise<void> loaded;
  Change change{.put = {{Kind::kMonitor, "first", "{}"}}};
  change.render.emplace_back([&] {
    half_done.set_value();
    loaded.get_future().wait_for(20ms);
    return Record{Kind::kMonitor, "second", "{}"};
  });
  auto records = std::async(std::launch::async, [&] {
    half_done.get_future().wait();
    auto found = store->load(Kind::kMonitor).value();
    loaded.set_value();
    return found;
  });
  EXPECT_TRUE(async::test::run(loop, store->commit(std::move(change))));
  EXPECT_THAT(records.get(), testing::SizeIs(2));
}

}  // namespace
}  // namespace etcdmon::store
