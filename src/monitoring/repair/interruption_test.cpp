#include "repair/interruption.hpp"

#include <gtest/gtest.h>

#include "repair/decision.hpp"
#include "repair/testing/plans.hpp"

namespace etcdmon::repair {
namespace {

using test::all_repairs;
using What = Decision::What;

// Saved by release 0.2.0, which took an interrupted defragmentation for a completed one.
TEST(Interruption, ContinuesRepairsOfOlderReleases) {
  const auto memory = parse_memory(R"({"version": 9, "current": {
    "id": "5f", "cluster": "prod", "kind": "recover_space", "state": "running", "reason": "It is full.",
    "member_ids_hex": ["1", "2", "3"], "created_at": "2026-03-02T03:00:00Z",
    "started_at": "2026-03-02T03:00:00Z", "approved_by": null, "steps": [
      {"action": "compact", "text": "", "member_id_hex": null, "member": null, "revision": 500,
       "started_at": "2026-03-02T03:00:00Z", "ended_at": "2026-03-02T03:00:01Z", "error": null},
      {"action": "defragment", "text": "", "member_id_hex": "2", "member": "m2", "revision": null,
       "started_at": "2026-03-02T03:00:02Z", "ended_at": null, "error": null}],
    "ended_at": null, "result": null, "rejected_by": null, "rejection_reason": null,
    "requested": false, "silence": null}, "ended": []})");
  ASSERT_TRUE(memory) << memory.error().message;
  ClusterFacts facts{.state = test::full()};
  auto decision = decide(all_repairs(), *memory, facts, test::now());
  ASSERT_EQ(decision.what, What::kOutcome);
  decision = decide(all_repairs(), {.current = decision.plan}, facts, test::now());
  ASSERT_EQ(decision.what, What::kStep) << decision.why;
  EXPECT_EQ(to_text(decision.step), "defragment m2");
}

}  // namespace
}  // namespace etcdmon::repair
