// The lease with three monitors and a database that loses writes, by a failover or a restore:
// monitors are killed, suspended and cut off, and messages are lost or late.
#include "store/fleet/lease.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/testing/lossy_database.hpp"

namespace etcdmon::store::simulation {
namespace {

using Finding = OwnerWatch::Finding;
using Refusal = HeldLease::Refusal;

// Seconds.
constexpr double kTick = 0.25;
constexpr double kLength = 900;
constexpr double kStart = 1;         // of a monitor, until it watches
constexpr double kLostWrites = 1.5;  // by a failover, at most
constexpr double kLongestStep = 25;  // of a repair
// At most, while a monitor works and reaches the database: the next owner may fail at once, too.
constexpr double kUnwatched = 20;
constexpr double kLate = 8;  // a page, at most, besides the time without watching

SteadyTime steady(double seconds) {
  return SteadyTime(std::chrono::milliseconds(std::llround((1'000 + seconds) * 1'000)));
}

struct World;

class Monitor {
 public:
  Monitor(World& world, char name) : world_(world), name_(1, name) { start(0); }

  double suspended_until = 0;
  double cut_until = 0;
  double dead_until = 0;
  double stopped_at = 0;

  bool runs(double now) const { return now >= suspended_until && now >= dead_until; }
  bool watches(double now) const {
    return runs(now) && process_.lease && now >= process_.watches_from;
  }
  bool is_owner() const { return process_.lease.has_value(); }
  const State& state() const { return disk_; }
  const std::string& name() const { return name_; }

  // A new process: only the disk is left.
  void start(double now) {
    process_ = {.holder = new_name(), .started = now, .next = now};
    process_.watch.emplace(process_.holder,
                           OwnerWatch::LocalState{.holders = holders_, .beat = changed_});
  }
  void tick(double now);

 private:
  std::string new_name() { return fmt::format("{}{}", name_, ++runs_); }
  void ask(double now, Request request);
  void on_answer(double now, const Request& answer);
  void on_read(double now, const Request& answer);
  void on_copy(double now, const Request& answer);
  void on_written(double now, const Request& answer);
  void own(double now, const OwnerRow& row, double asked);
  void take(double now, const OwnerRow& row, bool with_own_state);
  void take_with_copy(double now, const OwnerRow& row, double asked);
  void work(double now);
  void watch_alerts(double now);
  void send_pages(double now);
  void put(const Key& key, std::optional<Value> value) {
    if (value)
      disk_[key] = *value;
    else
      disk_.erase(key);
    process_.dirty.insert(key);
  }

  struct Process {
    std::string holder{};
    std::optional<OwnerWatch> watch{};
    std::optional<HeldLease> lease{};
    std::shared_ptr<Request> request{};
    std::set<Key> dirty{};
    std::map<int, double> sending{};
    double started = 0;
    double next = 0;
    double watches_from = 0;
    double repairs_from = 0;
    std::int64_t copied = 0;
    int generation = 0;
    bool takes = false;  ///< once the copy is complete
    bool copies_all = false;
  };

  World& world_;
  std::string name_;
  int runs_ = 0;
  State disk_;
  std::vector<std::string> holders_;  ///< on disk, too
  std::int64_t changed_ = 0;          ///< on disk, too
  Process process_;
};

struct Alert {
  double begin;
  double end;
  double wait;  // its `for`
};

struct World {
  explicit World(unsigned seed) : random(seed) {
    for (const char name : {'a', 'b', 'c'})
      monitors.push_back(std::make_unique<Monitor>(*this, name));
  }

  double between(double low, double high) {
    return std::uniform_real_distribution(low, high)(random);
  }
  bool chance(double share) { return between(0, 1) < share; }
  // With std::uniform_int_distribution, a seed would mean different days in libstdc++ and libc++.
  template <class T>
  T one_of(std::initializer_list<T> all) {
    return *(all.begin() + ((std::uint64_t{random()} * all.size()) >> 32U));
  }

  void run();
  void begin_step(double now, const std::string& monitor);
  double harm(double now);
  void execute_requests(double now);
  void check_watching(double now);
  void check_alerts();
  void check_end();

  std::mt19937 random;
  std::vector<std::string> faults;
  LossyDatabase database{faults};
  std::deque<std::pair<Monitor*, std::shared_ptr<Request>>> requests;
  std::vector<std::unique_ptr<Monitor>> monitors;
  std::vector<Alert> alerts;
  std::map<int, std::vector<double>> pages;
  std::map<Key, double> silences;                // confirmed to the user
  std::vector<std::pair<double, double>> harms;  // from, to
  std::vector<double> takes;
  std::vector<std::pair<double, std::string>> steps;  // end of a repair step, and who runs it
  std::vector<double> watched{0};                     // seconds until each tick
  std::map<std::string, double> able_since;
  double dark_since = 0;
};

void Monitor::ask(double now, Request request) {
  auto& world = world_;
  request.asked = now;
  request.runs_at = world.chance(0.01) ? 1e9 : now + world.between(0, world.chance(0.01) ? 3 : 0.3);
  request.reply_is_lost = world.chance(0.01);
  process_.request = std::make_shared<Request>(std::move(request));
  world.requests.emplace_back(this, process_.request);
}

void Monitor::tick(double now) {
  constexpr double kTimeout = LeaseTimes::kAnswerWithin.count();
  if (process_.request && process_.request->arrives_at > 0 && now >= process_.request->arrives_at) {
    on_answer(now, *std::exchange(process_.request, nullptr));
  } else if (process_.request && now - process_.request->asked > kTimeout) {
    if (process_.lease) process_.lease->on_failed(steady(process_.request->asked), steady(now));
    process_.request.reset();
  }
  if (process_.lease) return work(now);
  const bool was_owner = !holders_.empty() && process_.started - stopped_at < 60;
  if (was_owner && !process_.watch->seen() && now - process_.started > 10) {
    process_.holder = holders_.back();
    own(now, {.holder = process_.holder}, -900);
    process_.lease->on_failed(steady(process_.started), steady(now));
    process_.copies_all = true;
    return;
  }
  if (process_.request || now < process_.next) return;
  process_.next = now + 1;
  ask(now, {.kind = Request::Kind::kRead});
}

void Monitor::on_answer(double now, const Request& answer) {
  if (answer.kind == Request::Kind::kRead) on_read(now, answer);
  if (answer.kind == Request::Kind::kCopy) on_copy(now, answer);
  if (answer.kind == Request::Kind::kWrite) on_written(now, answer);
  if (answer.kind != Request::Kind::kTake || !answer.accepted) return;
  if (answer.keeps_state) return own(now, answer.row, answer.asked);
  holders_ = {process_.holder};
  own(now, answer.row, answer.asked);
}

void Monitor::on_read(double now, const Request& answer) {
  const auto finding = process_.watch->add(answer.row, steady(answer.asked));
  if (finding == Finding::kIsNewest) return take(now, answer.row, true);
  if (answer.row.beat == 0 || finding == Finding::kIsBehind) return;
  process_.takes = finding == Finding::kFailed || finding == Finding::kIsOwner;
  if (process_.watch->is_copied()) {
    if (process_.takes) take_with_copy(now, answer.row, answer.asked);
    return;
  }
  ask(now, {.kind = Request::Kind::kCopy,
            .row = answer.row,
            .after = process_.generation == process_.watch->generation() ? process_.copied : 0});
}

void Monitor::on_copy(double now, const Request& answer) {
  // The connection over which the lease was read does not survive a failover.
  if (answer.row.beat < process_.watch->seen()->beat) return;
  if (process_.generation != process_.watch->generation()) disk_.clear();
  process_.generation = process_.watch->generation();
  for (const auto& [key, value] : answer.rows) {
    if (value)
      disk_[key] = *value;
    else
      disk_.erase(key);
  }
  // The rows may be newer than the lease that was read before them, but not older.
  process_.copied = std::max(process_.copied, process_.watch->seen()->beat);
  if (answer.after == 0) process_.copied = process_.watch->seen()->beat;
  changed_ = answer.changed;
  process_.watch->set_copied(changed_);
  holders_.clear();
  if (process_.takes) take_with_copy(now, *process_.watch->seen(), answer.asked);
}

void Monitor::take_with_copy(double now, const OwnerRow& row, double asked) {
  if (row.holder != process_.holder) return take(now, row, false);
  holders_ = {process_.holder};
  own(now, row, asked);
}

void Monitor::take(double now, const OwnerRow& row, bool with_own_state) {
  if (with_own_state) {
    process_.watch->claim();
    holders_ = process_.watch->local().holders;
  }
  ask(now, {.kind = Request::Kind::kTake,
            .row = row,
            .holder = process_.holder,
            .keeps_state = with_own_state,
            .changed = with_own_state ? changed_ : 0});
}

void Monitor::own(double now, const OwnerRow& row, double asked) {
  process_.lease.emplace(row, holders_, steady(asked), row.beat == 0 ? changed_ : 0);
  changed_ = process_.lease->changed();
  process_.copies_all = true;
  process_.watches_from = now + kStart;
  process_.repairs_from = now + LeaseTimes::kRepairPause.count();
  process_.next = now;
  world_.takes.push_back(now);
}

void Monitor::on_written(double now, const Request& answer) {
  if (answer.accepted) {
    process_.lease->on_accepted(answer.row, steady(answer.asked), !answer.rows.empty());
    changed_ = process_.lease->changed();
    if (answer.has_all) process_.copies_all = false;
    if (answer.is_step && process_.lease->is_confirmed(steady(now), LeaseTimes::kRepairAge))
      world_.begin_step(now, name_);
    for (const auto& [key, value] : answer.rows) {
      const auto current = disk_.find(key);
      if (current == disk_.end() ? !value : current->second == value) process_.dirty.erase(key);
      if (key.first == Table::kSilence) world_.silences[key] = now;
    }
    return;
  }
  const auto refusal = process_.lease->on_refused(answer.row);
  if (refusal == Refusal::kReplaced) {
    stopped_at = now;
    return start(now);
  }
  if (refusal == Refusal::kReplyLost) return;
  process_.holder = new_name();
  process_.lease->add_holder(process_.holder);
  holders_ = process_.lease->holders();
  ask(now, {.kind = Request::Kind::kTake,
            .row = answer.row,
            .holder = process_.holder,
            .keeps_state = true,
            .changed = process_.lease->changed()});
}

void Monitor::work(double now) {
  if (now >= process_.watches_from) {
    watch_alerts(now);
    send_pages(now);
    if (world_.chance(0.004)) put({Table::kSilence, static_cast<int>(now * 4)}, Value{now});
  }
  const bool is_step = now >= process_.repairs_from && world_.chance(0.01);
  if (process_.request ||
      (process_.dirty.empty() && !process_.copies_all && !is_step && now < process_.next))
    return;
  process_.next = now + 1;
  Request write{.kind = Request::Kind::kWrite, .row = process_.lease->row()};
  write.has_all = process_.copies_all;
  write.is_step = is_step;
  if (process_.copies_all)
    for (const auto& [key, value] : disk_) write.rows[key] = value;
  for (const auto& key : process_.dirty) {
    const auto current = disk_.find(key);
    write.rows[key] = current == disk_.end() ? std::nullopt : std::optional(current->second);
  }
  ask(now, std::move(write));
}

void Monitor::watch_alerts(double now) {
  for (int i = 0; std::cmp_less(i, world_.alerts.size()); ++i) {
    const auto& alert = world_.alerts[static_cast<std::size_t>(i)];
    const Key key{Table::kAlert, i};
    const auto known = disk_.find(key);
    if (now < alert.begin || now >= alert.end) {
      if (known != disk_.end()) put(key, {});
      continue;
    }
    if (known == disk_.end()) put(key, Value{now});
    const auto current = disk_.at(key);
    if (current.sent || now - current.since < alert.wait) continue;
    put(key, Value{current.since, true});
    put({Table::kOutbox, i}, Value{now});
  }
}

void Monitor::send_pages(double now) {
  const bool may_send = process_.lease->is_confirmed(steady(now), LeaseTimes::kMessageAge) ||
                        process_.lease->is_unavailable(steady(now));
  std::vector<int> delivered;
  for (auto at = disk_.begin(); at != disk_.end() && at->first.first == Table::kOutbox; ++at) {
    const int alert = at->first.second;
    if (const auto sending = process_.sending.find(alert); sending != process_.sending.end()) {
      if (now >= sending->second) delivered.push_back(alert);
    } else if (may_send) {
      world_.pages[alert].push_back(now);
      process_.sending[alert] = now + world_.between(0, 1);
    }
  }
  for (const int alert : delivered) {
    process_.sending.erase(alert);
    put({Table::kOutbox, alert}, {});
  }
}

void World::begin_step(double now, const std::string& monitor) {
  const bool overlaps = std::ranges::any_of(
      steps, [&](const auto& step) { return step.first > now && step.second != monitor; });
  if (overlaps) faults.push_back(fmt::format("{}: two monitors repair", now));
  steps.emplace_back(now + between(1, kLongestStep), monitor);
}

// In one of four cases, the next fault comes before this one is over.
double World::harm(double now) {
  auto* hit = monitors[static_cast<std::size_t>(between(0, 2.99))].get();
  for (const auto& monitor : monitors)
    if (monitor->is_owner() && monitor->runs(now) && chance(0.7)) hit = monitor.get();
  const double duration = one_of({3.0, 12.0, 30.0, 45.0});
  switch (one_of({0, 0, 1, 2, 3, 3, 4, 5})) {
    case 0:
      hit->dead_until = now + duration;
      hit->stopped_at = now;
      hit->start(now + duration);
      break;
    case 1:
      hit->suspended_until = now + duration;
      break;
    case 2:
      hit->cut_until = now + duration;
      break;
    case 3:
      database.fail_over(now, between(0, kLostWrites), one_of({1.0, 5.0, 20.0}));
      break;
    case 4:
      // A dump that is older than the last take-overs.
      database.fail_over(now, between(60, 600), 20);
      break;
    default:
      database.down_until = now + one_of({30.0, 200.0});
  }
  harms.emplace_back(now, std::max(now + duration, database.down_until));
  return chance(0.25) ? now + between(2, 30) : harms.back().second + between(15, 60);
}

void World::execute_requests(double now) {
  std::erase_if(requests, [&](const auto& sent) {
    auto& [monitor, request] = sent;
    if (now < request->runs_at) return now - request->asked > 10;
    if (now < database.down_until || now < monitor->cut_until) return true;
    database.run(now, *request);
    if (!request->reply_is_lost) request->arrives_at = now + between(0, 0.3);
    return true;
  });
}

void World::run() {
  double next_harm = 30;
  double next_alert = 5;
  for (double now = kTick; now < kLength; now += kTick) {
    if (now >= next_harm && now < kLength - 250) next_harm = harm(now);
    if (now >= next_alert && now < kLength - 200) {
      alerts.push_back({now, now + between(60, 200), one_of({0.0, 20.0})});
      next_alert = now + between(5, 40);
    }
    execute_requests(now);
    for (const auto& monitor : monitors)
      if (monitor->runs(now)) monitor->tick(now);
    check_watching(now);
  }
  check_alerts();
  check_end();
}

// The limit counts while one and the same monitor works and reaches the database.
void World::check_watching(double now) {
  bool is_watched = false;
  double able = now;
  for (const auto& monitor : monitors) {
    auto& since = able_since[monitor->name()];
    if (!monitor->runs(now) || now < monitor->cut_until || now < database.down_until) since = now;
    able = std::min(able, since);
    is_watched = is_watched || monitor->watches(now);
  }
  watched.push_back(watched.back() + (is_watched ? kTick : 0));
  if (is_watched) dark_since = now;
  if (now - std::max(dark_since, able) == kUnwatched + kTick)
    faults.push_back(fmt::format("{}: no monitor watches for {} s", now, kUnwatched));
}

void World::check_alerts() {
  const auto watched_at = [&](double at) { return watched[static_cast<std::size_t>(at / kTick)]; };
  for (int i = 0; std::cmp_less(i, alerts.size()); ++i) {
    const auto& [begin, end, wait] = alerts[static_cast<std::size_t>(i)];
    // With those before it that were not over: an outage may hide which monitor is the owner.
    std::ptrdiff_t causes = 0;
    double since = begin;
    for (auto harm = harms.rbegin(); harm != harms.rend(); ++harm) {
      if (harm->first > end + 5 || harm->second < since - 15) continue;
      ++causes;
      since = std::min(since, harm->first);
    }
    // Lost messages may cause a take-over, too.
    causes = std::max(causes, std::ranges::count_if(takes, [&](double at) {
                        return at >= begin - 5 && at <= end + 5;
                      }));
    const auto& sent = pages[i];
    if (std::cmp_greater(sent.size(), 1 + causes))
      faults.push_back(fmt::format("alert {} has {} pages, {} faults", i, sent.size(), causes));
    // Its `for` begins again only if the owner dies during another fault.
    const double limit = wait * static_cast<double>(std::max<std::ptrdiff_t>(causes, 1)) + kLate;
    const double paged = sent.empty() ? end : sent.front();
    if (watched_at(std::min(paged, end) - kTick) - watched_at(begin) > limit)
      faults.push_back(fmt::format("alert {} ({}, for {}) is late: {}", i, begin, wait, paged));
  }
}

void World::check_end() {
  if (kLength < database.down_until + 15) return;
  std::vector<const Monitor*> owners;
  for (const auto& monitor : monitors)
    if (monitor->runs(kLength) && monitor->is_owner()) owners.push_back(monitor.get());
  if (owners.size() != 1) {
    faults.push_back(fmt::format("{} owners at the end", owners.size()));
    return;
  }
  // A failover loses a new silence if the owner fails before it has stored it again.
  const auto may_be_lost = [&](double at) {
    const auto failover = std::ranges::find_if(harms, [&](const auto& harm) {
      return harm.first >= at && harm.first <= at + kLostWrites;
    });
    return failover != harms.end() && failover + 1 != harms.end() &&
           (failover + 1)->first < failover->second + 15;
  };
  for (const auto& [silence, at] : silences)
    if (at < kLength - 5 && !may_be_lost(at) && !owners.front()->state().contains(silence))
      faults.push_back(fmt::format("the silence of {} is lost", at));
}

class Lease : public testing::TestWithParam<unsigned> {};

TEST_P(Lease, HoldsInBadDays) {
  constexpr unsigned kSeeds = 20;
  for (unsigned seed = GetParam() * kSeeds; seed < (GetParam() + 1) * kSeeds; ++seed) {
    World world(seed);
    world.run();
    EXPECT_THAT(world.faults, testing::IsEmpty()) << "seed " << seed;
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, Lease, testing::Range(0U, 10U));

}  // namespace
}  // namespace etcdmon::store::simulation
