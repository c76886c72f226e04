#include "recovery/notices/deletion.hpp"

#include <functional>

#include <gtest/gtest.h>

#include "model/counters.hpp"

namespace etcdmon::recovery {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kEvening{490'000h};

// One scrape a minute. `change` applies to the last one. Returns the percentage of its fall.
double last_fall(const std::vector<double>& keys,
                 const std::function<void(model::MemberFacts&)>& change) {
  model::Observation seen;
  seen.at.wall = kEvening;
  auto& member = seen.members.emplace_back();
  member.entry.id = MemberId{1};
  member.status = model::StatusSample{.member_id = MemberId{1}, .leader = MemberId{1}};
  member.metrics = model::MetricsFacts{.process_start_time = 1};
  std::vector<model::MemberView> views(1);
  KeyCounts counts;
  for (const auto& count : keys) {
    member.metrics->at = seen.at.steady += 1min;
    seen.at.wall += 1min;
    member.status->revision += 100;
    views[0].values.set(model::Metric::kKeys, count);
    if (&count == &keys.back() && change) change(member);
    counts.add(seen, views);
  }
  const auto fall = counts.fall();
  return fall ? fall->percent(fall->keys()) : 0;
}

TEST(KeyCounts, UseTheLeasesSinceTheStartIfTheyCannotBeListed) {
  model::Observation seen;
  seen.at.wall = kEvening;
  auto& member = seen.members.emplace_back();
  member.entry.id = MemberId{1};
  member.status = model::StatusSample{.member_id = MemberId{1}, .leader = MemberId{1}};
  member.metrics = model::MetricsFacts{.process_start_time = 1};
  std::vector<model::MemberView> views(1);
  const auto counters = std::make_shared<model::MemberCounters>();
  views[0].counters = counters;
  KeyCounts counts;
  for (const double keys : {1000, 0}) {
    member.metrics->at = seen.at.steady += 1min;
    views[0].values.set(model::Metric::kKeys, keys);
    counters->least_leases = 500;
    if (keys == 0) views[0].values.set(model::Metric::kLeases, 7);
    counts.add(seen, views);
  }
  ASSERT_TRUE(counts.fall());
  EXPECT_EQ(counts.fall()->from.leases, 500);
  EXPECT_EQ(counts.fall()->to.leases, 7);
}

TEST(KeyCounts, FindOnlySuddenFallsOfLastingKeys) {
  const struct {
    const char* name;
    std::vector<double> keys;
    double percent;
    std::function<void(model::MemberFacts&)> change{};
  } table[] = {
      {"all at once", {1000, 1000, 0}, 100},
      {"over two scrapes", {1000, 850, 700}, 30},
      {"slowly", {1200, 1150, 1100, 1050, 1000, 950, 900}, 10},
      {"a few keys", {19, 19, 0}, 0},
      {"a queue", {100, 5000, 9000, 100}, 0},
      {"a queue and all others", {100, 5000, 9000, 0}, 100},
      {"loaded six minutes before", {0, 500, 500, 500, 500, 500, 500, 0}, 100},
      {"restored", {1000, 1000, 10}, 0, [](auto& m) { m.status->revision = 5; }},
      {"restored with a bump", {1000, 10}, 0, [](auto& m) { m.metrics->process_start_time = 2; }},
      {"with a new leader", {1000, 500}, 50, [](auto& m) { m.entry.id = MemberId{2}; }},
      {"restored with a new leader",
       {1000, 500},
       0,
       [](auto& m) {
         m.entry.id = MemberId{2};
         m.metrics->process_start_time = 490'000 * 3600.0 + 90;
       }},
      {"during a snapshot",
       {1000, 10},
       0,
       [](auto& m) { m.metrics->snapshot_apply_inflight = true; }},
  };
  for (const auto& row : table) EXPECT_EQ(last_fall(row.keys, row.change), row.percent) << row.name;
}

TEST(NoticedDeletion, LeavesOutWhatIsMeantToDisappear) {
  const struct {
    const char* name;
    std::optional<Losses> losses;
    double leases_left;  // of 100
    std::int64_t keys;
  } table[] = {
      {"unreadable", {}, 99, 600},
      {"unreadable, and the leases have gone", {}, 40, 0},
      {"events", Losses{.total = 600, .transient = 600}, 100, 0},
      {"events and others", Losses{.total = 600, .transient = 200}, 40, 400},
      {"events expired after the scrape", Losses{.total = 900, .transient = 300}, 100, 600},
  };
  for (const auto& row : table) {
    const Fall fall{.from = {.keys = 1000, .leases = 100},
                    .to = {.keys = 400, .leases = row.leases_left},
                    .baseline = 1000};
    EXPECT_EQ(deletion_of(fall, row.losses).keys, row.keys) << row.name;
  }
}

NoticedDeletion mass_at(Duration time, std::int64_t keys, std::string prefix) {
  return {.from = kEvening + time,
          .until = kEvening + time + 10s,
          .keys = keys,
          .keys_before = 1000,
          .percent = 50,
          .prefixes = {std::move(prefix)}};
}

TEST(DeletionLog, TellsNewDeletionsFromKnownAndRegularOnes) {
  DeletionLog log{.attempts = {{kEvening, true}}};
  const std::pair<NoticedDeletion, bool> steps[] = {
      {mass_at(0s, 100, "/queue/1/"), true},
      {mass_at(10s, 500, "/queue/1/"), false},  // it continues
      {mass_at(24h, 500, "/queue/2/"), true},
      {mass_at(48h, 510, "/queue/3/"), false},
      {mass_at(49h, 500, "/users/"), true},
      {mass_at(72h, 1000, "/queue/4/"), true},  // more than ever
      {mass_at(1000h, 500, "/queue/5/"), true},
      {{.target = "namespace/a", .revision = 5}, true},
      {{.target = "namespace/a", .revision = 5}, false},
      {{.target = "namespace/a", .revision = 9}, true}};
  for (const auto& step : steps) EXPECT_EQ(log.add(step.first), step.second) << &step - steps;
  for (int i = 10; i < 200; ++i) log.add({.target = "namespace/a", .revision = i});
  EXPECT_EQ(log.deletions.size(), 5 + DeletionLog::kMaxDeletions);
  EXPECT_EQ(log.deletions[0].keys, 600);
  EXPECT_EQ(*DeletionLog::parse(log.to_json()), log);
  EXPECT_FALSE(DeletionLog::parse(R"({"deletions": [1]})"));
}

}  // namespace
}  // namespace etcdmon::recovery
