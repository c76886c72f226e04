#include "store/run_marks.hpp"

#include <gtest/gtest.h>

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;

TEST(RunMarksTest, AreReadByTheNextProcess) {
  const auto store = StateStore::open({.path = ":memory:"}).value();
  auto marks = load_run_marks(*store).value();
  EXPECT_FALSE(marks.running_until);
  EXPECT_FALSE(marks.retention_time) << "there is no data yet";

  // What release 0.1.0 saved.
  Change change;
  change.audit = {{.at = WallTime(5h)}, {.at = WallTime(7h)}};
  change.attempts = {{.at = WallTime(6h)}};
  ASSERT_TRUE(store->save(change));
  marks = load_run_marks(*store).value();
  EXPECT_FALSE(marks.running_until);
  EXPECT_EQ(marks.retention_time, WallTime(7h));

  ASSERT_TRUE(
      store->save(to_change({.running_until = WallTime(9h), .retention_time = WallTime(8h)})));
  marks = load_run_marks(*store).value();
  EXPECT_EQ(marks.running_until, WallTime(9h));
  EXPECT_EQ(marks.retention_time, WallTime(8h));
}

}  // namespace
}  // namespace etcdmon::store
