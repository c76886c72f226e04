// Three monitors and a database that loses writes, by a failover or a restore. Monitors are killed,
// suspended, cut off and replaced by empty ones, and messages are lost or late. People change
// accounts and silences on each monitor that watches, also without the lease.
//
// Every decision is the product's: OwnerWatch, HeldLease, Ledger and record_versions.hpp. Monitor
// calls them in the order of Standby and Ownership, with maps instead of SQLite and PostgreSQL.
#include "store/fleet/lease.hpp"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/testing/lossy_database.hpp"
#include "store/testing/people.hpp"
#include "store/testing/simulated_monitor.hpp"

namespace etcdmon::store::simulation {
namespace {

// Seconds.
constexpr double kTick = 0.25;
constexpr double kLength = 900;
constexpr double kLostWrites = 1.5;  // by a failover, at most
// At most, while a monitor works and reaches the database: the next owner may fail at once, too.
constexpr double kUnwatched = 20;
constexpr double kLate = 8;  // a page, at most, besides the time without watching
// From the connection of the monitor that has a removal until all others apply it. It includes a
// take-over, a restart and lost messages.
constexpr double kApplied = 30;

/// A fault, and how often it may repeat a page.
struct Harm {
  double begin;
  double end;
  int repeats;
};

class Day {
 public:
  explicit Day(unsigned seed) : world_(seed) {
    for (const char name : {'a', 'b', 'c'})
      monitors_.push_back(std::make_unique<Monitor>(world_, name));
  }

  /// Returns what went wrong.
  std::vector<std::string> run();
  const People& people() const { return people_; }

 private:
  double harm(double now);
  void lose_data(double now, const std::function<void()>& lose);
  void change_something(double now);
  void execute_requests(double now);
  void check_watching(double now);
  void check_removals(double now);
  void check_alerts();
  void check_end();

  World world_;
  LossyDatabase database_{world_.faults};
  People people_;
  std::vector<std::unique_ptr<Monitor>> monitors_;
  std::vector<Harm> harms_;
  std::vector<double> watched_{0};  ///< seconds until each tick
  double dark_since_ = 0;
};

// In one of four cases, the next fault comes before this one is over.
double Day::harm(double now) {
  auto* hit = monitors_[world_.one_of({0U, 1U, 2U})].get();
  for (const auto& monitor : monitors_)
    if (monitor->is_active() && monitor->runs(now) && world_.chance(0.7)) hit = monitor.get();
  const double duration = world_.one_of({3.0, 12.0, 45.0, 90.0});
  const auto restore = [&](double lag, double outage) {
    lose_data(now, [&] { database_.fail_over(now, lag, outage); });
  };
  const int kind = world_.one_of({0, 0, 1, 2, 2, 3, 3, 4, 4, 5, 6, 7});
  if (kind == 0 || kind == 6) hit->kill(now + duration);
  if (kind == 6) lose_data(now, [&] { hit->lose_disk(now + duration); });
  if (kind == 1) hit->suspended_until = now + duration;
  if (kind == 2) hit->cut_until = now + duration;
  if (kind == 3) {
    const double lag = world_.between(0, kLostWrites);
    restore(lag, world_.one_of({1.0, 5.0, 20.0}));
  }
  // A dump that is older than the last take-overs, or than the fleet.
  if (kind == 4 || kind == 7) restore(world_.between(60, 600), 20);
  // All monitors are stopped for the restore, and start in any order.
  if (kind == 7)
    for (const auto& monitor : monitors_) monitor->kill(now + world_.between(20, 90));
  if (kind == 5) database_.down_until = now + world_.one_of({30.0, 200.0});
  // Without the database, each monitor sends. A dump may have the page in its queue.
  const int repeats = kind == 5 || kind == 4 || kind == 7 ? 3 : kind == 2 ? 2 : 1;
  harms_.push_back(
      {now, std::max(now + (kind == 7 ? 90 : duration), database_.down_until), repeats});
  return world_.chance(0.25) ? now + world_.between(2, 30)
                             : harms_.back().end + world_.between(15, 60);
}

// The promise ends for a change when the last disk or database that has it is lost.
void Day::lose_data(double now, const std::function<void()>& lose) {
  const auto is_stored = [this](const std::string& subject, const LedgerEntry& entry) {
    return has_entry(database_.ledger(), subject, entry) ||
           std::ranges::any_of(monitors_,
                               [&](const auto& monitor) { return monitor->has(subject, entry); });
  };
  for (const auto& change : people_.give_up(is_stored))
    world_.faults.push_back(fmt::format("{}: no monitor has kept {}", now, change));
  lose();
  people_.give_up(is_stored);
}

void Day::change_something(double now) {
  auto& monitor = *monitors_[world_.one_of({0U, 1U, 2U})];
  // `user` and `token` also work while the monitor is stopped.
  const bool is_command = now < monitor.dead_until && monitor.has_state();
  if (!is_command && !monitor.watches(now)) return;
  auto records = monitor.records();
  people_.change(records, {.at = now,
                           .wall = monitor.wall(now),
                           .monitor = monitor.name(),
                           .is_command = is_command,
                           .dice = static_cast<unsigned>(world_.random())});
}

void Day::execute_requests(double now) {
  std::erase_if(world_.requests, [&](const auto& sent) {
    auto& [monitor, request] = sent;
    if (now < request->runs_at) return now - request->asked > 10;
    if (now < database_.down_until || now < monitor->cut_until) return true;
    database_.run(now, *request);
    if (!request->reply_is_lost) request->arrives_at = now + world_.between(0, 0.3);
    return true;
  });
}

std::vector<std::string> Day::run() {
  double next_harm = 30;
  double next_alert = 5;
  for (int tick = 1; tick * kTick < kLength; ++tick) {
    const double now = tick * kTick;
    if (now >= next_harm && now < kLength - 250) next_harm = harm(now);
    if (now >= next_alert && now < kLength - 200) {
      const double end = now + world_.between(60, 200);
      world_.alerts.push_back({now, end, world_.one_of({0.0, 20.0})});
      next_alert = now + world_.between(5, 40);
    }
    if (now < kLength - 100 && world_.chance(0.03)) change_something(now);
    execute_requests(now);
    for (const auto& monitor : monitors_)
      if (monitor->runs(now)) monitor->tick(now);
    check_watching(now);
    if (tick % 20 == 0) check_removals(now);
  }
  check_alerts();
  check_end();
  return world_.faults;
}

// The limit counts while one and the same monitor works and reaches the database.
void Day::check_watching(double now) {
  bool is_watched = false;
  double able = now;
  for (const auto& monitor : monitors_) {
    if (!monitor->runs(now) || now < monitor->cut_until || now < database_.down_until)
      monitor->connected_since = now;
    able = std::min(able, monitor->connected_since);
    is_watched = is_watched || monitor->watches(now);
  }
  watched_.push_back(watched_.back() + (is_watched ? kTick : 0));
  if (is_watched) dark_since_ = now;
  if (now - std::max(dark_since_, able) == kUnwatched + kTick)
    world_.faults.push_back(fmt::format("{}: no monitor watches for {} s", now, kUnwatched));
}

// A removal applies as soon as the monitor connects on which it was made.
void Day::check_removals(double now) {
  const auto is_connected = [now](const auto& monitor) {
    return now - monitor->connected_since >= kApplied;
  };
  for (const auto& active : monitors_) {
    if (!active->watches(now) || !is_connected(active)) continue;
    auto records = active->records();
    for (const auto& source : monitors_) {
      if (!is_connected(source)) continue;
      for (const auto& change :
           people_.undone_removals(records, source->name(), source->disk_since, now - kApplied))
        world_.faults.push_back(fmt::format("{}: {} ignores {}", now, active->name(), change));
    }
  }
}

void Day::check_alerts() {
  const auto watched_at = [&](double at) { return watched_[static_cast<std::size_t>(at / kTick)]; };
  for (int i = 0; std::cmp_less(i, world_.alerts.size()); ++i) {
    const auto& [begin, end, wait] = world_.alerts[static_cast<std::size_t>(i)];
    const auto& sent = world_.pages[i];
    const double last = std::max(end, sent.empty() ? 0 : sent.back()) + 5;
    // With those before it that were not over: an outage may hide which monitor is the owner.
    std::ptrdiff_t causes = 0;
    double since = begin;
    for (auto harm = harms_.rbegin(); harm != harms_.rend(); ++harm) {
      if (harm->begin > last || harm->end < since - 15) continue;
      causes += harm->repeats;
      since = std::min(since, harm->begin);
    }
    // Lost messages may cause a take-over, too.
    causes = std::max(causes, std::ranges::count_if(world_.starts, [&](double at) {
                        return at >= begin - 5 && at <= last;
                      }));
    if (std::cmp_greater(sent.size(), 1 + causes))
      world_.faults.push_back(fmt::format("alert {} has {} pages, not {}", i, sent.size(), causes));
    // Its `for` begins again only if the state with which it began is replaced.
    const double limit = wait * static_cast<double>(std::max<std::ptrdiff_t>(causes, 1)) + kLate;
    const double paged = sent.empty() ? end : sent.front();
    if (watched_at(std::min(paged, end) - kTick) - watched_at(begin) > limit)
      world_.faults.push_back(fmt::format("alert {} ({}, for {}) is late", i, begin, wait));
  }
}

void Day::check_end() {
  for (const auto& monitor : monitors_) {
    auto records = monitor->is_active() ? monitor->records() : monitor->records_at_start(kLength);
    for (const auto& change : people_.missing_changes(records))
      world_.faults.push_back(fmt::format("{} has lost {}", monitor->name(), change));
  }
  const auto active = std::ranges::count_if(monitors_, &Monitor::is_active);
  if (active != 1 && world_.starts.back() < kLength - 15)
    world_.faults.push_back(fmt::format("{} monitors are active at the end", active));
}

// `make nightly` sets ETCDMON_SEEDS. Each test plays a tenth of the seeds.
unsigned seeds_per_test() {
  const char* const given = std::getenv("ETCDMON_SEEDS");
  return given == nullptr ? 10 : static_cast<unsigned>(std::stoul(given)) * 10;
}

class Lease : public testing::TestWithParam<unsigned> {};

TEST_P(Lease, HoldsInBadDays) {
  const auto seeds = seeds_per_test();
  People::Counts counts;
  for (unsigned seed = GetParam() * seeds; seed < (GetParam() + 1) * seeds; ++seed) {
    Day day(seed);
    EXPECT_THAT(day.run(), testing::IsEmpty()) << "seed " << seed;
    day.people().count(counts);
  }
  // The promise must cover nearly everything, or the days would prove little.
  EXPECT_GT(counts.removals, 3 * seeds);
  EXPECT_LT(counts.uncovered, counts.changes / 20);
  RecordProperty("changes", fmt::format("{}, of which {} removals, {} not covered", counts.changes,
                                        counts.removals, counts.uncovered));
}

INSTANTIATE_TEST_SUITE_P(Seeds, Lease, testing::Range(0U, 10U));

}  // namespace
}  // namespace etcdmon::store::simulation
