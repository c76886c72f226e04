#include "async/with_cleanup.hpp"

#include <string>

#include <gtest/gtest.h>

#include "async/event.hpp"
#include "async/task_scope.hpp"

namespace etcdmon::async {
namespace {

Task<> note_after(Event& event, std::string& steps, const char* step) {
  co_await event.wait();
  steps += step;
}

Task<> work_and_clean_up(Event& worked, Event& cleaned, std::string& steps) {
  co_await with_cleanup(note_after(worked, steps, "work "), note_after(cleaned, steps, "cleanup"));
  co_await note_after(cleaned, steps, " next");
}

TEST(WithCleanup, CleansUpWheneverTheCallerIsCancelled) {
  for (const auto& [cancelled_in, expected] :
       {std::pair(0, "cleanup"), {1, "work cleanup"}, {2, "work cleanup next"}}) {
    Loop loop;
    TaskScope scope(loop.get_executor(), Logger{});
    Event worked;
    Event cleaned;
    std::string steps;
    scope.spawn("work", work_and_clean_up(worked, cleaned, steps));
    const auto settle = [&loop] {
      loop.poll();
      loop.restart();
    };
    int phase = 0;
    for (auto* const event : {&worked, &cleaned}) {
      settle();
      if (phase++ == cancelled_in) scope.cancel();
      settle();
      event->set();
    }
    settle();
    EXPECT_EQ(steps, expected);
  }
}

}  // namespace
}  // namespace etcdmon::async
