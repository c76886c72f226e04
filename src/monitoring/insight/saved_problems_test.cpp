#include "insight/saved_problems.hpp"

#include <gtest/gtest.h>

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;

TEST(SavedProblems, SayTheSameAfterARestart) {
  auto record = alert::problem_of("MemberUnreachable", "m1", model::Severity::kCritical,
                                  WallTime(1'760'000'000s));
  record.alert_id = "0a";
  record.fires = false;
  record.is_start_unobserved = true;
  auto ended = record;
  ended.until = *record.since + 20s;
  alert::add_past_state(model::State::kUnknown, ended);
  const auto store = store::StateStore::open({.path = ":memory:"}).value();
  ASSERT_TRUE(store->save(save_problems("prod", {.open = {record}, .logged = {ended}})));
  ASSERT_TRUE(store->save({.put = {{store::Kind::kMonitor, "problems/damaged", "{"}}}));

  const auto loaded = load_problems(*store).value();
  ASSERT_EQ(loaded.size(), 1U);
  const auto& open = loaded.at("prod").open.at(0);
  EXPECT_EQ(alert::describe(open), alert::describe(record));
  EXPECT_EQ(open.alert_id, "0a");
  EXPECT_FALSE(open.fires);
  EXPECT_EQ(alert::describe_past(loaded.at("prod").logged.at(0)),
            "The state of m1 was unknown for at least 20 s.");

  ASSERT_TRUE(store->save(save_problems("prod", {})));
  EXPECT_TRUE(load_problems(*store).value().empty());
}

}  // namespace
}  // namespace etcdmon::insight
