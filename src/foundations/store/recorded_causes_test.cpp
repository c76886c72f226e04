#include "store/recorded_causes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;
using model::RecordedCause;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr WallTime kCauseBegan{1'760'000'000s};

RecordedCause slow_disk(std::optional<Duration> lasted = {}) {
  return {.diagnosis = {.kind = model::CauseKind::kDisk,
                        .text = "The disk of m1 is slow.",
                        .certainty = model::Certainty::kLikely,
                        .evidence = {{.text = "It is full", .metric = "up", .at = kCauseBegan}},
                        .member = "m1",
                        .members = {"m1"},
                        .culprit = "stall"},
          .since = kCauseBegan,
          .until = lasted ? std::optional(kCauseBegan + *lasted) : std::nullopt,
          .alerts = {"0a"},
          .severity = model::Severity::kCritical};
}

EventLogEntry logged(const RecordedCause& cause) {
  return {.at = cause.until.value_or(cause.since),
          .type = cause.until ? "cause_ended" : "cause_found",
          .detail = to_event_detail(cause)};
}

std::vector<RecordedCause> first_hour(const std::vector<EventLogEntry>& events,
                                      const std::vector<RecordedCause>& current = {}) {
  return causes_in(events, current, kCauseBegan, kCauseBegan + 1h);
}

TEST(RecordedCauses, JoinStartAndEnd) {
  const auto ended = slow_disk(5min);
  EXPECT_THAT(first_hour({logged(slow_disk()), logged(ended)}), ElementsAre(ended));
  EXPECT_THAT(first_hour({logged(ended)}), ElementsAre(ended));
  EXPECT_THAT(first_hour({logged(slow_disk())}, {slow_disk()}), ElementsAre(slow_disk()));
  EXPECT_THAT(causes_in(std::vector{logged(ended)}, {}, kCauseBegan + 6min, kCauseBegan + 1h),
              IsEmpty());
}

TEST(RecordedCauses, KeepRisesOfReadsAndOfWritesApart) {
  const RecordedCause writes{
      .diagnosis = {.text = "Writes rose."}, .since = kCauseBegan, .until = kCauseBegan + 1min};
  auto reads = writes;
  reads.load = model::RisenLoad::kSentBytes;
  EXPECT_THAT(first_hour({logged(writes), logged(reads)}), ElementsAre(writes, reads));
}

TEST(RecordedCauses, AreNotCurrentOnlyBecauseTheirEndIsMissing) {
  const auto found = first_hour({logged(slow_disk())});
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].until, kCauseBegan);
  EXPECT_FALSE(found[0].is_end_known);
}

TEST(RecordedCauses, IncludeThoseOfRelease050) {
  for (const auto* const detail : {R"({"member":"m1"})", "", R"({"since":3,"member":[]})"}) {
    const auto found = first_hour({{.at = kCauseBegan + 1min,
                                    .type = "cause_found",
                                    .subject = "cpu",
                                    .text = "m1 is not getting enough CPU. It is slow.",
                                    .detail = detail}});
    ASSERT_EQ(found.size(), 1U) << detail;
    EXPECT_EQ(found[0].diagnosis.kind, model::CauseKind::kCpu);
    EXPECT_EQ(found[0].diagnosis.statement(), "m1 is not getting enough CPU.");
    EXPECT_THAT(found[0].diagnosis.members, ElementsAre("m1"));
    EXPECT_FALSE(found[0].is_end_known);
  }
}

TEST(RecordedCauses, OfRelease070GetAKey) {
  const auto cause = cause_of_event(
      {.detail = R"({"kind": "disk", "text": "The disks of m1 and m2 are slow.", "member": "m1",
                     "evidence": [], "since": "2027-01-01T00:00:00Z"})"});
  EXPECT_THAT(cause.value().diagnosis.members, ElementsAre("m1", "m2"));
}

TEST(RecordedCauses, AreSavedUntilTheyHaveEnded) {
  auto opened = StateStore::open({.path = ":memory:"});
  ASSERT_TRUE(opened);
  auto& store = **opened;
  const std::vector open{slow_disk(1min)};
  ASSERT_TRUE(store.save(save_open_causes("prod", open)));
  ASSERT_TRUE(store.save({.put = {{Kind::kMonitor, "open_causes/damaged", "[{"}}}));
  EXPECT_THAT(load_open_causes(store).value(), ElementsAre(testing::Pair("prod", open)));
  ASSERT_TRUE(store.save(save_open_causes("prod", {})));
  EXPECT_THAT(load_open_causes(store).value(), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::store
