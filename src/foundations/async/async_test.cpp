#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/first_value.hpp"
#include "async/one_shot.hpp"
#include "async/retry.hpp"
#include "async/semaphore.hpp"
#include "async/shielded.hpp"
#include "async/task_scope.hpp"
#include "async/testing/run.hpp"
#include "async/timeout.hpp"
#include "async/when_all.hpp"

namespace etcdmon::async {
namespace {

using namespace std::chrono_literals;
using test::run;

Task<int> number_after(std::chrono::milliseconds wait, int value) {
  co_await sleep_for(wait);
  co_return value;
}

Task<int> forever(bool& ended) {
  try {
    co_await sleep_for(1h);
  } catch (const boost::system::system_error&) {
    ended = true;
    throw;
  }
  co_return 0;
}

Task<std::optional<int>> value_after(Task<> wait, int value) {
  co_await std::move(wait);
  co_return value;
}

TEST(SleepUntilTick, EndsAtTheNextMultipleOfItsInterval) {
  constexpr auto kInterval = 20ms;
  const auto tick = [&] { return std::chrono::steady_clock::now().time_since_epoch() / kInterval; };
  const auto began = tick();
  std::vector<Task<std::optional<int>>> tasks;
  tasks.push_back(value_after(sleep_until_tick(kInterval), 1));
  const std::chrono::steady_clock::time_point next_tick((tick() + 1) * kInterval);
  tasks.push_back(value_after(sleep_until(next_tick + 1ns), 2));
  Loop loop;
  EXPECT_EQ(run(loop, first_value(std::move(tasks))), 1);
  EXPECT_GT(tick(), began);
}

TEST(WhenAll, KeepsInputOrder) {
  Loop loop;
  std::vector<Task<int>> tasks;
  tasks.push_back(number_after(3ms, 1));
  tasks.push_back(number_after(1ms, 2));
  EXPECT_THAT(run(loop, when_all(std::move(tasks))), testing::ElementsAre(1, 2));
}

TEST(WhenAll, EmptyReturnsAtOnce) {
  Loop loop;
  EXPECT_TRUE(run(loop, when_all(std::vector<Task<int>>{})).empty());
}

Task<std::optional<int>> if_positive(Task<int> task) {
  const int number = co_await std::move(task);
  co_return number > 0 ? std::optional(number) : std::nullopt;
}

TEST(FirstValue, SkipsTasksWithoutAValueAndCancelsTheRest) {
  Loop loop;
  bool ended = false;
  std::vector<Task<std::optional<int>>> tasks;
  tasks.push_back(if_positive(forever(ended)));
  tasks.push_back(if_positive(number_after(0ms, 0)));
  tasks.push_back(if_positive(number_after(1ms, 2)));
  EXPECT_EQ(run(loop, first_value(std::move(tasks))), 2);
  EXPECT_TRUE(ended);
}

TEST(FirstValue, IsNulloptIfNoTaskHasOne) {
  for (const int count : {0, 2}) {
    Loop loop;
    std::vector<Task<std::optional<int>>> tasks;
    for (int i = 0; i < count; ++i) tasks.push_back(if_positive(number_after(0ms, 0)));
    EXPECT_EQ(run(loop, first_value(std::move(tasks))), std::nullopt);
  }
}

TEST(Timeout, CancelsTheTaskAndAwaitsIt) {
  Loop loop;
  bool ended = false;
  EXPECT_EQ(run(loop, with_deadline(forever(ended), std::chrono::steady_clock::now() + 1ms)),
            std::nullopt);
  EXPECT_TRUE(ended);
}

Task<int> value_although_cancelled() {
  try {
    co_await sleep_for(1h);
  } catch (const boost::system::system_error&) {
    co_return 7;
  }
  co_return 0;
}

TEST(Timeout, DropsTheValueOfACancelledTask) {
  Loop loop;
  const auto deadline = std::chrono::steady_clock::now() + 1ms;
  EXPECT_EQ(run(loop, with_deadline(value_although_cancelled(), deadline)), std::nullopt);
}

Task<> wait_forever(int& cancelled) {
  try {
    co_await sleep_for(1h);
  } catch (const boost::system::system_error&) {
    ++cancelled;
    throw;
  }
}

Task<int> open_and_close(Loop& loop, int& cancelled) {
  TaskScope scope(loop.get_executor(), Logger{});
  scope.spawn("one", wait_forever(cancelled));
  scope.spawn("two", wait_forever(cancelled));
  co_await yield();
  co_await scope.close();
  co_return scope.spawn("late", wait_forever(cancelled)) ? 1 : 0;
}

TEST(TaskScope, CloseCancelsAllAndRefusesMore) {
  Loop loop;
  int cancelled = 0;
  EXPECT_EQ(run(loop, open_and_close(loop, cancelled)), 0);
  EXPECT_EQ(cancelled, 2);
}

Task<> race_forever(bool& ended) {
  co_await with_deadline(forever(ended), std::chrono::steady_clock::now() + 1h);
}

Task<std::vector<std::string>> failures_of_a_cancelled_race(Loop& loop) {
  std::vector<std::string> failures;
  bool ended = false;
  TaskScope scope(loop.get_executor(), Logger{},
                  [&failures](std::string_view name) { failures.emplace_back(name); });
  scope.spawn("race", race_forever(ended));
  co_await yield();
  co_await scope.close();
  EXPECT_TRUE(ended);
  co_return failures;
}

// Both tasks of the race then end by an exception.
TEST(TaskScope, CancellingARaceIsNotAFailure) {
  Loop loop;
  EXPECT_THAT(run(loop, failures_of_a_cancelled_race(loop)), testing::IsEmpty());
}

Task<> wait_shot(OneShot<int>& shot, int& got) {
  got = co_await shot.wait();
}

Task<int> cancel_shot(Loop& loop) {
  OneShot<int> shot;
  int got = -1;
  {
    TaskScope scope(loop.get_executor(), Logger{});
    scope.spawn("waiter", wait_shot(shot, got));
    co_await yield();
    EXPECT_TRUE(shot.waiting());
    co_await scope.close();
    EXPECT_FALSE(shot.waiting());
  }
  TaskScope scope(loop.get_executor(), Logger{});
  scope.spawn("waiter", wait_shot(shot, got));
  co_await yield();
  shot.set(7);
  co_await scope.close();
  co_return got;
}

TEST(OneShot, DeliversAndCanBeCancelled) {
  Loop loop;
  EXPECT_EQ(run(loop, cancel_shot(loop)), 7);
}

Task<int> shielded_child(int& value) {
  co_await sleep_for(5ms);
  value = 42;
  co_return value;
}

Task<> caller(int& value) {
  co_await shielded(shielded_child(value));
}

Task<int> cancel_shielded(Loop& loop, int& value) {
  TaskScope scope(loop.get_executor(), Logger{});
  scope.spawn("caller", caller(value));
  co_await yield();
  co_await yield();
  co_await scope.close();
  co_return value;
}

TEST(Shielded, FinishesAfterItsCallerWasCancelled) {
  Loop loop;
  int value = 0;
  EXPECT_EQ(run(loop, cancel_shielded(loop, value)), 42);
}

Task<> set_later(Event& event) {
  co_await yield();
  event.set();
}

Task<bool> wait_event(Loop& loop) {
  Event event;
  TaskScope scope(loop.get_executor(), Logger{});
  scope.spawn("setter", set_later(event));
  const bool set = co_await event.wait_until(std::chrono::steady_clock::now() + 10s);
  event.reset();
  const bool late = co_await event.wait_until(std::chrono::steady_clock::now() + 1ms);
  co_await scope.close();
  co_return set && !late;
}

TEST(Event, WakesAWaiterAndTimesOut) {
  Loop loop;
  EXPECT_TRUE(run(loop, wait_event(loop)));
}

TEST(RetryPolicy, LimitsDelaysAndAttempts) {
  Random random(1);
  const RetryPolicy policy{.base = 100ms, .cap = 1s, .floor = 10ms, .max_attempts = 8};
  for (int attempt = 1; attempt < 8; ++attempt) {
    const auto wait = policy.next(attempt, random);
    ASSERT_TRUE(wait);
    EXPECT_GE(*wait, 10ms);
    EXPECT_LE(*wait, std::min<std::chrono::milliseconds>(1s, 100ms * (1 << (attempt - 1))));
  }
  EXPECT_EQ(policy.next(8, random), std::nullopt);
}

constexpr std::size_t kPermits = 3;

Task<std::vector<Semaphore::Permit>> take_all(Semaphore& semaphore) {
  std::vector<Semaphore::Permit> permits;
  for (std::size_t i = 0; i < kPermits; ++i)
    permits.push_back(co_await semaphore.acquire(SteadyTime::max()));
  co_return permits;
}

Task<> acquire_and_release(Semaphore& semaphore, int name, std::vector<int>& order) {
  const auto permit = co_await semaphore.acquire(SteadyTime::max());
  order.push_back(permit ? name : -name);
}

Task<std::vector<int>> acquire_in_order(Loop& loop) {
  Semaphore semaphore(kPermits);
  auto permits = co_await take_all(semaphore);
  std::vector<int> order;
  TaskScope cancelled(loop.get_executor(), Logger{});
  TaskScope scope(loop.get_executor(), Logger{});
  cancelled.spawn("first", acquire_and_release(semaphore, 1, order));
  scope.spawn("second", acquire_and_release(semaphore, 2, order));
  scope.spawn("third", acquire_and_release(semaphore, 3, order));
  co_await yield();
  EXPECT_TRUE(order.empty());
  // The first waiter is cancelled just after it got the permit: the next one must get it.
  permits.pop_back();
  co_await cancelled.close();
  for (int i = 0; i < 10; ++i) co_await yield();
  permits.clear();
  co_await scope.close();
  EXPECT_EQ(semaphore.available(), kPermits);
  co_return order;
}

TEST(Semaphore, GrantsPermitsInOrder) {
  Loop loop;
  EXPECT_THAT(run(loop, acquire_in_order(loop)), testing::ElementsAre(2, 3));
}

Task<bool> acquire_from_empty() {
  Semaphore semaphore(kPermits);
  const auto permits = co_await take_all(semaphore);
  const auto late = co_await semaphore.acquire(std::chrono::steady_clock::now() + 1ms);
  co_return static_cast<bool>(late);
}

TEST(Semaphore, GivesUpAtTheDeadline) {
  Loop loop;
  EXPECT_FALSE(run(loop, acquire_from_empty()));
}

}  // namespace
}  // namespace etcdmon::async
