#include "recovery/notices/deletion.hpp"

#include <functional>

#include <gtest/gtest.h>

#include "model/counters.hpp"

namespace etcdmon::recovery {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kEvening{490'000h};

// A cluster of one member, with one scrape a minute.
struct ScrapedCluster {
  model::Observation seen;
  std::vector<model::MemberView> views{1};
  KeyCounts counts;

  ScrapedCluster() {
    seen.at.wall = kEvening;
    auto& member = seen.members.emplace_back();
    member.entry.id = MemberId{1};
    member.status = model::StatusSample{.member_id = MemberId{1}, .leader = MemberId{1}};
    member.metrics = model::MetricsFacts{.process_start_time = 1};
  }

  std::optional<Fall> scrape(double keys,
                             const std::function<void(model::MemberFacts&)>& change = {}) {
    auto& member = seen.members[0];
    member.metrics->at = seen.at.steady += 1min;
    seen.at.wall += 1min;
    member.status->revision += 100;
    views[0].values.set(model::Metric::kKeys, keys);
    if (change) change(member);
    counts.add(seen, views);
    return counts.fall();
  }
};

// `change` applies to the last scrape. Returns the percentage of its fall.
double last_fall(const std::vector<double>& keys,
                 const std::function<void(model::MemberFacts&)>& change) {
  ScrapedCluster cluster;
  for (std::size_t i = 0; i + 1 < keys.size(); ++i) cluster.scrape(keys[i]);
  const auto fall = cluster.scrape(keys.back(), change);
  return fall ? fall->percent(fall->keys()) : 0;
}

TEST(KeyCounts, UseTheLeasesSinceTheStartIfTheyCannotBeListed) {
  ScrapedCluster cluster;
  const auto counters = std::make_shared<model::MemberCounters>();
  counters->least_leases = 500;
  cluster.views[0].counters = counters;
  cluster.scrape(1000);
  cluster.views[0].values.set(model::Metric::kLeases, 7);
  const auto fall = cluster.scrape(0);
  ASSERT_TRUE(fall);
  EXPECT_EQ(fall->from.leases, 500);
  EXPECT_EQ(fall->to.leases, 7);
}

TEST(KeyCounts, UseTheRevisionOfTheScrapeIfStatusIsDenied) {
  const auto denied_at = [](double revision) {
    return [revision](model::MemberFacts& member) {
      member.pulse.emplace().error = Error{ErrorCode::kPermissionDenied, "permission denied"};
      member.metrics->has_leader = member.metrics->is_leader = true;
      member.metrics->revision = revision;
    };
  };
  ScrapedCluster cluster;
  cluster.scrape(200, denied_at(5'000));
  cluster.scrape(300, denied_at(5'100));
  for (int i = 0; i < 10; ++i) cluster.scrape(300, denied_at(5'101 + i));
  const auto fall = cluster.scrape(200, denied_at(5'111));
  ASSERT_TRUE(fall);
  EXPECT_EQ(fall->from.revision, 5'110);
  EXPECT_EQ(cluster.counts.revision(), 5'111);
  EXPECT_TRUE(cluster.counts.is_of_leader());
}

TEST(KeyCounts, AskForAnInspectionOnlyIfTheLastingKeysMayHaveFallen) {
  constexpr double kLimit = 20;
  ScrapedCluster cluster;
  const auto needs_inspection = [&cluster](double keys) {
    const auto fall = cluster.scrape(keys);
    return fall && fall->may_exceed(kLimit);
  };
  EXPECT_FALSE(needs_inspection(23'000));
  EXPECT_FALSE(needs_inspection(22'990));
  ASSERT_TRUE(needs_inspection(22'550)) << "the number of Events is not known";
  auto fall = *cluster.counts.fall();
  fall.lasting = 3'000;
  cluster.counts.accept(fall, 450, kLimit);
  ASSERT_TRUE(needs_inspection(22'100)) << "15 % twice";
  fall = *cluster.counts.fall();
  cluster.counts.accept(fall, 890, kLimit);
  EXPECT_FALSE(needs_inspection(22'000)) << "it was found before";
  for (int i = 0; i < 5; ++i) cluster.scrape(22'000);
  EXPECT_TRUE(needs_inspection(21'500)) << "a quarter of those that are left";
  for (int i = 0; i < 60; ++i) cluster.scrape(21'500);
  EXPECT_TRUE(needs_inspection(21'450)) << "their number may have changed";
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
      {"all keys of a small cluster", {16, 16, 0}, 100},
      {"nearly all of them", {16, 16, 2}, 87.5},
      {"half of them", {16, 16, 8}, 0},
      {"its two locks", {2, 2, 0}, 0},
      {"its queue", {1, 16, 1}, 0},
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

TEST(KeyCounts, BeginAFallAfterACompactionUnlessLastingKeysWentBeforeIt) {
  const struct {
    const char* name;
    double after_first_deletion;  // of 1,000 lasting keys and 70 new ones
    bool is_compacted;
    std::int64_t keys_before;
  } table[] = {
      {"the new keys, then a compaction", 1000, true, 1000},
      {"the new keys", 1000, false, 1070},
      {"lasting keys too, then a compaction", 950, true, 1070},
  };
  for (const auto& row : table) {
    ScrapedCluster cluster;
    cluster.scrape(1000);
    cluster.scrape(1070);
    cluster.scrape(row.after_first_deletion, [&row](auto& member) {
      if (row.is_compacted)
        member.metrics->compact_revision = static_cast<double>(member.status->revision);
    });
    const auto fall = cluster.scrape(500);
    ASSERT_TRUE(fall) << row.name;
    EXPECT_EQ(fall->from.keys, row.keys_before) << row.name;
    EXPECT_EQ(fall->percent(fall->keys()), 50) << row.name;
  }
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

TEST(NoticedDeletion, IsAShareOfTheLastingKeys) {
  const struct {
    const char* name;
    std::int64_t before;
    Losses losses;
    double percent;
  } table[] = {
      {"all objects, beside Events", 23'000, {.total = 3'000, .transient_before = 20'000}, 100},
      {"some objects", 23'000, {.total = 300, .transient_before = 20'000}, 10},
      {"Events", 23'000, {.total = 9'000, .transient = 9'000, .transient_before = 20'000}, 0},
      {"with their Pods", 4'000, {.total = 1'100, .transient = 600, .transient_before = 3'000}, 50},
      {"Patroni", 16, {.total = 16, .transient = 8, .transient_before = 8}, 100},
      {"Patroni, whose members are back", 16, {.total = 8, .transient_before = 8}, 100},
      {"the leases of Patroni", 16, {.total = 8, .transient = 8, .transient_before = 8}, 0},
      {"beside sessions that end", 1'000, {.total = 950, .transient = 900}, 50},
  };
  for (const auto& row : table) {
    const Fall fall{.from = {.keys = row.before},
                    .to = {.keys = row.before - row.losses.total},
                    .baseline = row.before};
    EXPECT_TRUE(fall.may_exceed(20)) << row.name;
    EXPECT_EQ(deletion_of(fall, row.losses).percent, row.percent) << row.name;
  }
}

TEST(DeletionLog, RecognisesARegularQueueWhateverTheNumberOfEvents) {
  DeletionLog log;
  for (const int day : {0, 1, 2}) {
    const std::int64_t events = 30'000 - std::int64_t{10'000} * day;
    const bool is_new = log.add({.from = kEvening + day * 24h,
                                 .until = kEvening + day * 24h + 10s,
                                 .keys = 500,
                                 .keys_before = 1'000 + events,
                                 .transient_before = events,
                                 .prefixes = {"/registry/argoproj.io/workflows/"}});
    EXPECT_EQ(is_new, day < 2);
  }
  EXPECT_EQ(*DeletionLog::parse(log.to_json()), log);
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
