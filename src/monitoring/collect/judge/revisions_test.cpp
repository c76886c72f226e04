#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using model::Check;
using namespace std::chrono_literals;

// Clients write all the time, so the applied index never stands still.
struct BusyCluster {
  explicit BusyCluster(std::vector<std::int64_t> missing_revisions)
      : missing(std::move(missing_revisions)), cluster(static_cast<int>(missing.size())) {}

  static std::string name(std::size_t i) { return {static_cast<char>('a' + i)}; }

  void write(std::int64_t writes) {
    revision += writes;
    for (std::size_t i = 0; i < missing.size(); ++i) {
      cluster[name(i)].applied += static_cast<std::uint64_t>(writes);
      cluster[name(i)].revision = revision - missing[i];
    }
  }
  // As OrderedReads::run().
  void read_in_order() {
    auto& members = cluster.observation.members;
    auto at = cluster.observation.at.steady - 500ms;
    for (std::size_t step = 0; step < members.size(); ++step) {
      auto& facts = members[is_reversed ? members.size() - 1 - step : step];
      if (!facts.pulse->ok()) continue;
      if (step > 0) facts.linearizable_read = {at, at + 1ms, read_error};
      revision += writes_between_reads;
      facts.status->sent = at + 1ms;
      facts.status->received = at += 2ms;
      facts.status->revision = revision - missing[facts.entry.id.value - 1];
    }
    is_reversed = !is_reversed;
    cluster.judge_again();
  }
  void run(int seconds) {
    for (int second = 1; second <= seconds; ++second) {
      write(100);
      cluster.run(1);
      if (second % 10 == 0) read_in_order();
    }
  }

  std::vector<std::int64_t> missing;
  test::TestCluster cluster;
  std::int64_t revision = 1'000;
  std::int64_t writes_between_reads = 3;
  std::optional<Error> read_error;
  bool is_reversed = false;
};

// Capitals: the verdict says that this member is wrong.
std::string reported_members(const test::TestCluster& cluster) {
  std::string names;
  for (const auto& verdict : cluster.assessment.verdicts) {
    if (verdict.check != Check::kRevisionDivergence) continue;
    const bool is_named = verdict.summary.starts_with(verdict.subject);
    names += static_cast<char>(verdict.subject.front() + (is_named ? 'A' - 'a' : 0));
  }
  return names;
}

TEST(BusyRevisions, NameTheMembersThatDiffer) {
  const struct {
    std::vector<std::int64_t> missing;
    const char* reported;
  } table[] = {
      {{0, 0, 0}, ""},
      {{0, 20, 0}, "B"},
      {{20, 20, 0}, "C"},
      {{40, 20, 0}, "abc"},
      {{0, 20}, "ab"},
      {{0, 0, 20, 0, 20}, "CE"},
      // Only neighbours in the order of the reads show so small a difference.
      {{0, 0, 4}, "bc"},
      {{0, 0, 0, 0, 4}, "de"},
      {{0, 0, 2}, ""},
  };
  for (const auto& [missing, reported] : table) {
    BusyCluster busy(missing);
    busy.run(40);
    EXPECT_EQ(reported_members(busy.cluster), "") << testing::PrintToString(missing);
    busy.run(20);
    EXPECT_EQ(reported_members(busy.cluster), reported) << testing::PrintToString(missing);
    EXPECT_EQ(busy.cluster.broken_invariants, "");
  }
}

TEST(BusyRevisions, StaleReadsAreNotReported) {
  const struct {
    const char* name;
    int pause;  ///< seconds between two stale reads
    bool has_election;
  } table[] = {{"rare", 320, false}, {"each with a leader change", 20, true}};
  for (const auto& [name, pause, has_election] : table) {
    BusyCluster busy({0, 0, 0});
    for (std::uint64_t term = 6; term < 11; ++term) {
      busy.missing[1] = 20;
      busy.run(20);
      busy.missing[1] = 0;
      if (has_election) busy.cluster.follow({"a", "b", "c"}, "a", term);
      busy.run(pause);
      ASSERT_EQ(reported_members(busy.cluster), "") << name;
    }
  }
}

TEST(BusyRevisions, AFailedReadOrdersNothing) {
  BusyCluster busy({0, 20, 0});
  busy.read_error = Error{ErrorCode::kDeadlineExceeded, "timeout", Cause::kTimeout};
  busy.run(120);
  EXPECT_EQ(reported_members(busy.cluster), "");
}

void hash_at(BusyCluster& busy, std::int64_t revision) {
  for (auto& member : busy.cluster.observation.members)
    member.hash = {.at = busy.cluster.observation.at.steady, .revision = revision, .hash = 1};
}

TEST(BusyRevisions, TheVerdictEndsOnlyWithAnAgreement) {
  const struct {
    const char* name;
    void (*change)(BusyCluster&);
    const char* reported;
  } table[] = {
      {"more writes hide the difference", [](BusyCluster& b) { b.writes_between_reads = 50; }, "C"},
      {"it is down", [](BusyCluster& b) { b.cluster.kill("c"); }, "C"},
      {"another member is down", [](BusyCluster& b) { b.cluster.kill("a"); }, "C"},
      {"repaired, but not compared", [](BusyCluster& b) { b.missing[2] = 0; }, "C"},
      {"equal hashes of the time before",
       [](BusyCluster& b) { b.writes_between_reads = 50, b.run(10), hash_at(b, 900); }, "C"},
      {"equal hashes of later writes",
       [](BusyCluster& b) { b.missing[2] = 0, b.run(10), hash_at(b, b.revision); }, ""},
      {"equal revisions in both orders",
       [](BusyCluster& b) { b.missing[2] = b.writes_between_reads = 0; }, ""},
      {"equal revisions while idle",
       [](BusyCluster& b) { b.missing[2] = 0, b.write(1), b.cluster.run(3); }, ""},
      {"it was removed", [](BusyCluster& b) { b.cluster.remove("c"), b.missing.pop_back(); }, ""},
  };
  for (const bool is_restarted : {false, true}) {
    for (const auto& [name, change, reported] : table) {
      BusyCluster busy({0, 0, 20});
      busy.run(60);
      if (is_restarted) {
        model::Alert alert;
        alert.rule = "RevisionDivergence";
        alert.labels = std::map<std::string, std::string>{{"member_id", "3"}};
        busy.cluster.restore(make_judge_state({alert}, busy.cluster.observation.at));
        busy.run(20);
      }
      ASSERT_EQ(reported_members(busy.cluster), "C");
      change(busy);
      busy.run(60);
      EXPECT_EQ(reported_members(busy.cluster), reported) << name << " " << is_restarted;
    }
  }
}

}  // namespace
}  // namespace etcdmon::collect
