#include "store/detail/report_tables.hpp"

#include <algorithm>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/alert_json.hpp"

namespace etcdmon::store::detail {
namespace {

using std::chrono::seconds;

std::int64_t count_of(WallTime at) {
  return at.time_since_epoch().count();
}

// The strings of a change are only valid during the visit.
std::string text_of(const AlertChange& change) {
  return fmt::format("{} {} {} {} {} {} {} {}", count_of(change.at), name_of(change.what),
                     change.cluster, change.alert_id, change.rule, name_of(change.severity),
                     count_of(change.pending_since),
                     change.firing_since ? count_of(*change.firing_since) : -1);
}

struct Changes final : AlertChangeVisitor {
  void visit(const AlertChange& change) override { texts.push_back(text_of(change)); }
  std::vector<std::string> texts;
};

model::AlertEvent random_event(std::mt19937& random) {
  model::AlertEvent event;
  event.what = static_cast<model::AlertEvent::What>(random() % 4);
  // Many at the same time.
  event.at = WallTime(seconds(1'700'000'000 + random() % 50));
  event.alert.id = fmt::format("{:016x}", random() % 20);
  event.alert.cluster = fmt::format("c{}", random() % 3);
  event.alert.rule = random() % 9 == 0 ? "My \"rule\" ü" : "QuorumLost";
  event.alert.severity = static_cast<model::Severity>(random() % 3);
  event.alert.summary = "'; DROP TABLE history";
  event.alert.pending_since = event.at - seconds(30);
  if (random() % 2 == 0) event.alert.firing_since = event.at;
  return event;
}

class ReportTables : public testing::Test {
 protected:
  ReportTables() {
    EXPECT_TRUE(migrate(database_, state_steps()));
    std::mt19937 random(1);
    for (int i = 1; i <= 500; ++i) put(random_event(random));
    std::ranges::stable_sort(expected_, {}, &std::pair<WallTime, std::string>::first);
  }
  // As an older program does, which does not know the indexes.
  void put(const model::AlertEvent& event) {
    auto insert =
        database_.query("INSERT INTO history(at, cluster, alert_id, body) VALUES(?1, ?2, ?3, ?4)");
    insert.bind_all(count_of(event.at), event.alert.cluster, event.alert.id, to_json(event));
    EXPECT_TRUE(insert.run());
    const auto& alert = event.alert;
    expected_.emplace_back(event.at, text_of({.at = event.at,
                                              .what = event.what,
                                              .cluster = alert.cluster,
                                              .alert_id = alert.id,
                                              .rule = alert.rule,
                                              .severity = alert.severity,
                                              .pending_since = alert.pending_since,
                                              .firing_since = alert.firing_since}));
  }
  std::vector<std::string> expected(WallTime from, WallTime to) const {
    std::vector<std::string> texts;
    for (const auto& [at, text] : expected_)
      if (at >= from && at < to) texts.push_back(text);
    return texts;
  }
  std::vector<std::string> visited(WallTime from, WallTime to, std::size_t most) {
    Changes changes;
    for (std::optional<WallTime> next = from; next;) {
      const auto done = visit_alert_changes(database_, *next, to, most, changes);
      EXPECT_TRUE(done) << done.error().message;
      next = done ? *done : std::nullopt;
    }
    return changes.texts;
  }

  Database database_ = *Database::open(":memory:");
  std::vector<std::pair<WallTime, std::string>> expected_;
};

TEST_F(ReportTables, HaveEveryChangeOnceWithAndWithoutIndexes) {
  const WallTime begin(seconds(1'700'000'000));
  for (const bool has_indexes : {false, true, true}) {
    if (has_indexes) {
      EXPECT_TRUE(create_report_indexes(database_));
    }
    for (const std::size_t most : {1U, 7U, 10'000U}) {
      SCOPED_TRACE(fmt::format("indexes {}, {} at once", has_indexes, most));
      EXPECT_THAT(visited({}, begin + seconds(100), most),
                  testing::UnorderedElementsAreArray(expected({}, begin + seconds(100))));
      EXPECT_THAT(
          visited(begin + seconds(10), begin + seconds(20), most),
          testing::UnorderedElementsAreArray(expected(begin + seconds(10), begin + seconds(20))));
    }
  }
}

TEST_F(ReportTables, ReadOnlyTheIndex) {
  const auto parses_bodies = [this] {
    const auto explain = "EXPLAIN " + alert_changes_sql();
    auto step = database_.query(explain.c_str());
    while (*step.step())
      if (step.text(1) == "Function") return true;
    return false;
  };
  ASSERT_TRUE(database_.run(  // as an earlier release does
      "CREATE INDEX history_for_reports ON history(at, cluster, json_extract(body, '$.what'))"));
  EXPECT_TRUE(parses_bodies());
  ASSERT_TRUE(create_report_indexes(database_));
  EXPECT_FALSE(parses_bodies());
}

}  // namespace
}  // namespace etcdmon::store::detail
