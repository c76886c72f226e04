#include "alert/cause/cause_events.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::CauseKind;

TEST(CauseEvents, RecordEachLastingCauseOnce) {
  const model::Diagnosis disk{.kind = CauseKind::kDisk,
                              .text = "The disk of m1 is slow.",
                              .certainty = model::Certainty::kLikely,
                              .evidence = {{.text = "The p90 fsync latency is 0.4 s on m1"}},
                              .member = "m1"};
  auto possible = disk;
  possible.certainty = model::Certainty::kPossible;
  struct Step {
    Duration at;
    model::Diagnosis cause;
    bool is_recorded;
  };
  CauseEvents events;
  for (const auto& [at, cause, is_recorded] : std::vector<Step>{{0s, possible, false},
                                                                {20s, possible, false},
                                                                {21s, disk, false},
                                                                {31s, disk, true},
                                                                {40s, disk, false},
                                                                {50s, {}, false},
                                                                {60s, disk, false},
                                                                {80s, disk, false},
                                                                {90s, {}, false},
                                                                {600s, disk, false},
                                                                {610s, disk, true}}) {
    const auto event = events.note("prod", cause, {.steady = SteadyTime{} + at, .wall = {}});
    ASSERT_EQ(event.has_value(), is_recorded) << at.count();
    if (!event) continue;
    EXPECT_EQ(event->subject, "disk");
    EXPECT_EQ(event->caused_by, "m1");
    EXPECT_EQ(event->text, "The disk of m1 is slow. The p90 fsync latency is 0.4 s on m1.");
  }
}

}  // namespace
}  // namespace etcdmon::alert
