#include "repair/stop_switch.hpp"

#include <utility>

#include <gtest/gtest.h>

#include "async/testing/run.hpp"
#include "repair/testing/simulated_monitor.hpp"

namespace etcdmon::repair {
namespace {

/// The lock of one monitor in a shared Redis.
class SwitchLock final : public SharedLock {
 public:
  SwitchLock(std::string name, test::SimulatedRedis& redis)
      : name_(std::move(name)), redis_(redis) {}

  bool has_redis = true;

  Task<Result<store::LockState>> take() override {
    if (!has_redis) co_return Error{ErrorCode::kUnavailable, "connection refused"};
    if (redis_.holder.empty()) redis_.holder = name_;
    co_return state();
  }
  Task<Result<store::LockState>> write(std::string record) override {
    if (redis_.holder == name_) redis_.record = std::move(record);
    co_return state();
  }
  Task<Result<store::LockState>> ask(std::string /*request*/) override { co_return state(); }
  Task<Result<void>> release() override {
    if (redis_.holder == name_) redis_.holder.clear();
    co_return Result<void>{};
  }

 private:
  store::LockState state() const {
    return {.is_held = redis_.holder == name_, .holder = redis_.holder, .record = redis_.record};
  }

  std::string name_;
  test::SimulatedRedis& redis_;
};

struct SwitchOfMonitor {
  SwitchOfMonitor(const char* name, const Clock& clock, test::SimulatedRedis& redis)
      : lock(name, redis), stop(clock, &lock, [this](const StopState&) { ++changes; }) {}

  void synchronize() {
    Loop loop;
    async::test::run(loop, stop.synchronize());
  }

  SwitchLock lock;
  int changes = 0;
  StopSwitch stop;
};

class StopSwitches : public testing::Test {
 protected:
  test::ManualClock clock_;
  test::SimulatedRedis redis_{};
  SwitchOfMonitor a_{"a", clock_, redis_};
  SwitchOfMonitor b_{"b", clock_, redis_};
};

TEST_F(StopSwitches, ReachTheOtherMonitors) {
  EXPECT_TRUE(a_.stop.set(true, "ann", "maintenance"));
  EXPECT_FALSE(a_.stop.set(true, "bob", ""));
  a_.synchronize();
  b_.synchronize();
  EXPECT_EQ(b_.stop.state().obstacle(), "ann has stopped all repairs: maintenance");
  EXPECT_TRUE(b_.stop.set(false, "bob", ""));
  b_.synchronize();
  a_.synchronize();
  EXPECT_EQ(a_.stop.state().obstacle(), "");
  a_.synchronize();
  EXPECT_EQ(a_.changes, 2);
}

TEST_F(StopSwitches, AreSentWhenRedisIsAvailableAgain) {
  a_.lock.has_redis = false;
  a_.stop.set(true, "ann", "");
  a_.synchronize();
  b_.synchronize();
  EXPECT_FALSE(b_.stop.state().is_stopped);
  a_.lock.has_redis = true;
  a_.synchronize();
  b_.synchronize();
  EXPECT_TRUE(b_.stop.state().is_stopped);
}

TEST_F(StopSwitches, StopIfTwoMonitorsChangeThemAtOnce) {
  a_.stop.set(true, "ann", "");
  a_.synchronize();
  b_.synchronize();
  a_.stop.set(false, "ann", "");
  a_.stop.set(true, "ann", "");
  b_.stop.set(false, "bob", "");
  b_.stop.set(true, "bob", "");
  b_.stop.set(false, "bob", "");
  a_.stop.set(false, "ann", "");
  a_.stop.set(true, "ann", "again");
  for (int round = 0; round < 2; ++round) a_.synchronize(), b_.synchronize();
  EXPECT_EQ(a_.stop.state(), b_.stop.state());
  EXPECT_TRUE(a_.stop.state().is_stopped);
}

TEST_F(StopSwitches, SurviveARestart) {
  a_.stop.set(true, "ann", "maintenance");
  b_.stop.restore(to_json(a_.stop.state()));
  EXPECT_EQ(b_.stop.state(), a_.stop.state());
  b_.stop.restore("damaged");
  EXPECT_TRUE(b_.stop.state().is_stopped) << "an operator may have stopped them";
}

}  // namespace
}  // namespace etcdmon::repair
