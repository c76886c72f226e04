#include "store/testing/simulated_monitor.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>

#include <fmt/format.h>

#include "store/fleet/record_versions.hpp"
#include "store/testing/people.hpp"

namespace etcdmon::store::simulation {

namespace {

using Finding = OwnerWatch::Finding;
using Refusal = HeldLease::Refusal;
using enum Request::Kind;

// Seconds.
constexpr double kStart = 1;         // of a monitor, until it watches
constexpr double kLongestStep = 25;  // of a repair
constexpr double kTimeout = LeaseTimes::kAnswerWithin.count();

std::int64_t milliseconds_of(double seconds) {
  return std::llround(seconds * 1'000);
}

SteadyTime steady(double seconds) {
  return SteadyTime(std::chrono::milliseconds(milliseconds_of(1'000 + seconds)));
}

bool has_arrived(const std::shared_ptr<Request>& call, double now) {
  return call && call->arrives_at > 0 && now >= call->arrives_at;
}

bool names_account(const std::string& record) {
  return record.starts_with("user ") || record.starts_with("api_token ");
}

bool is_account_row(const Rows::value_type& row) {
  return names_account(row.first.table == Table::kAudit ? row.second->body : row.first.name);
}

// Empty: the row is not a version.
std::string_view subject_in(const Key& key) {
  if (!key.name.starts_with("version ")) return {};
  return std::string_view(key.name).substr(kVersionKind.size() + 1);
}

}  // namespace

Monitor::Monitor(World& world, char name)
    : world_(world), name_(1, name), clock_ahead_(world.one_of({-60.0, 0.0, 0.0, 60.0})) {
  start(0);
}

WallTime Monitor::wall(double now) const {
  return WallTime(std::chrono::milliseconds(milliseconds_of(1e9 + now + clock_ahead_)));
}

MemoryRecords Monitor::records_at_start(double now) const {
  MemoryRecords copy(std::make_shared<State>(*disk_.state));
  auto ledger = disk_.ledger;
  ledger.add(read_ledger(copy));
  apply_ledger(copy, ledger.entries(), wall(now));
  return copy;
}

bool Monitor::has(const std::string& subject, const LedgerEntry& entry) const {
  return has_entry(disk_.ledger.entries(), subject, entry) ||
         parse_ledger_entry(records().find(kVersionKind, subject).value_or("")) >= entry;
}

void Monitor::kill(double until) {
  dead_until = until;
  start(until);
}

void Monitor::lose_disk(double until) {
  disk_ = {};
  disk_since = until;
  start(until);
}

// A new process: only the disk is left.
void Monitor::start(double now) {
  process_ = {.holder = fmt::format("{}{}", name_, ++runs_), .next = now};
  process_.watch.emplace(process_.holder, disk_.origin);
}

void Monitor::read_state() {
  auto table = records();
  disk_.ledger.add(read_ledger(table));
}

Monitor::Call Monitor::ask(double now, Request request) {
  auto& world = world_;
  request.asked = now;
  const double delay = world.between(0, world.chance(0.01) ? 3 : 0.3);
  request.runs_at = world.chance(0.01) ? 1e9 : now + delay;
  request.reply_is_lost = world.chance(0.01);
  return world.requests.emplace_back(this, std::make_shared<Request>(std::move(request))).second;
}

void Monitor::tick(double now) {
  if (!std::exchange(process_.has_read_state, true)) read_state();
  if (has_arrived(process_.call, now))
    on_answer(now, *std::exchange(process_.call, nullptr));
  else if (process_.call && now - process_.call->asked > kTimeout)
    on_failed(now, *std::exchange(process_.call, nullptr));
  exchange(now);
  if (watches(now)) {
    watch_alerts(now);
    send_pages(now);
  }
  if (process_.call) return;
  if (process_.lease) return write(now);
  if (now < process_.next) return;
  process_.next = now + 1;
  process_.call = ask(now, {.kind = kRead});
}

// Unlike in the product, a take-over does not wait for it.
void Monitor::exchange(double now) {
  auto& call = process_.exchange;
  if (has_arrived(call, now)) {
    const auto answer = std::exchange(call, nullptr);
    if (answer->kind == kChecksums) {
      auto buckets = disk_.ledger.differing_buckets(answer->checksums);
      if (!buckets.empty()) call = ask(now, {.kind = kBuckets, .buckets = std::move(buckets)});
    } else if (answer->kind == kBuckets) {
      auto difference = disk_.ledger.merge(answer->buckets, answer->ledger);
      call = ask(now, {.kind = kUpload, .ledger = std::move(difference.missing)});
      auto table = records();
      if (is_active() && is_outdated_by(table, difference.received, wall(now))) start(now);
    }
  }
  if (call && now - call->asked > kTimeout) call.reset();
  if (call || now < process_.next_exchange ||
      (is_active() && !process_.lease->is_confirmed(steady(now), LeaseTimes::kMessageAge)))
    return;
  process_.next_exchange = now + 1;
  call = ask(now, {.kind = kChecksums});
}

void Monitor::on_answer(double now, const Request& answer) {
  if (answer.kind == kRead) on_read(now, answer);
  if (answer.kind == kCopy) on_copy(now, answer);
  if (answer.kind == kWrite) on_written(now, answer);
  if (answer.kind == kTake && answer.accepted) on_taken(now, answer);
}

void Monitor::on_failed(double now, const Request& request) {
  if (process_.lease) return process_.lease->on_failed(steady(request.asked), steady(now));
  if (request.kind != kRead) return;
  auto lease = process_.watch->without_database(false, steady(request.asked), steady(now));
  if (!lease) return;
  if (disk_.origin.holders.empty()) disk_.origin.is_fork = true;
  begin_to_watch(now, *std::move(lease));
}

void Monitor::on_read(double now, const Request& answer) {
  auto& watch = *process_.watch;
  watch.without_database(true, steady(answer.asked), steady(now));
  const auto finding = watch.add(answer.row, steady(answer.asked));
  if (finding == Finding::kResumes) {
    watch.claim();
    disk_.origin = {.holders = watch.local().holders};
    process_.call = ask(
        now, {.kind = kTake, .row = answer.row, .holder = process_.holder, .keeps_state = true});
    return;
  }
  if (answer.row.beat == 0 || finding == Finding::kWentBack) return;
  process_.takes = finding != Finding::kWorks;
  if (!watch.is_copied()) {
    const auto after = process_.generation == watch.generation() ? process_.copied : 0;
    process_.call = ask(now, {.kind = kCopy, .beat = after});
  } else if (process_.takes) {
    take_with_copy(now, answer.row, answer.asked);
  }
}

void Monitor::on_copy(double now, const Request& answer) {
  auto& watch = *process_.watch;
  // The connection over which the lease was read does not survive a failover.
  if (answer.row.beat < watch.seen()->beat) return;
  const bool replaces =
      std::exchange(process_.generation, watch.generation()) != watch.generation();
  if (replaces) {
    read_state();
    *disk_.state = {};
  }
  for (const auto& [key, value] : answer.rows) disk_.state->put(key, value);
  if (auto table = records(); replaces) begin_versions(table);
  if (replaces || std::ranges::any_of(answer.rows, &is_account_row)) read_state();
  // The rows may be newer than the lease that was read before them, but not older.
  process_.copied = watch.seen()->beat;
  watch.set_copied();
  disk_.origin = {};
  if (process_.takes) take_with_copy(now, *watch.seen(), answer.asked);
}

void Monitor::take_with_copy(double now, const OwnerRow& row, double asked) {
  if (row.holder == process_.holder) return on_taken(now, {.asked = asked, .row = row});
  process_.call = ask(now, {.kind = kTake, .row = row, .holder = process_.holder});
}

void Monitor::on_taken(double now, const Request& answer) {
  if (process_.lease) {
    process_.lease->on_accepted(answer.row, steady(answer.asked));
    process_.copies_all = true;
    return;
  }
  if (!answer.keeps_state) disk_.origin = {.holders = {process_.holder}};
  begin_to_watch(now, {answer.row, disk_.origin.holders, steady(answer.asked)});
}

void Monitor::begin_to_watch(double now, HeldLease lease) {
  read_state();
  auto table = records();
  apply_ledger(table, disk_.ledger.entries(), wall(now));
  disk_.state->dirty.clear();
  process_.lease = std::move(lease);
  process_.copies_all = true;
  process_.watches_from = now + kStart;
  process_.repairs_from = now + LeaseTimes::kRepairPause.count();
  process_.next = now;
  world_.starts.push_back(now);
}

// Sometimes the changed rows do not fit into one write. Accounts are always in the first one.
void Monitor::write(double now) {
  auto& [rows, dirty] = *disk_.state;
  const bool is_step = now >= process_.repairs_from && world_.chance(0.01);
  if (dirty.empty() && !is_step && now < process_.next) return;
  process_.next = now + 1;
  Request request{.kind = kWrite, .row = process_.lease->row(), .is_step = is_step};
  const double most = world_.chance(0.3) ? world_.between(1, 40) : 1e9;
  for (const auto& key : dirty) {
    const bool is_first = names_account(key.name) || is_account(subject_in(key));
    if (static_cast<double>(request.rows.size()) >= most && !is_first) continue;
    const auto current = rows.find(key);
    request.rows[key] = current == rows.end() ? std::nullopt : std::optional(current->second);
    if (current == rows.end() || subject_in(key).empty()) continue;
    if (auto entry = parse_ledger_entry(current->second.body))
      request.ledger.emplace(subject_in(key), *std::move(entry));
  }
  if (request.rows.size() == dirty.size()) request.beat = process_.remove_before;
  if (process_.lease->holders().empty()) request.ledger.clear();
  process_.call = ask(now, std::move(request));
}

void Monitor::on_written(double now, const Request& answer) {
  auto& lease = *process_.lease;
  auto& [rows, dirty] = *disk_.state;
  if (answer.accepted) {
    lease.on_accepted(answer.row, steady(answer.asked));
    if (answer.beat > 0) process_.remove_before = 0;
    if (answer.is_step && lease.is_confirmed(steady(now), LeaseTimes::kRepairAge)) begin_step(now);
    for (const auto& [key, value] : answer.rows) {
      const auto current = rows.find(key);
      if (current == rows.end() ? !value : current->second == value) dirty.erase(key);
    }
    if (!std::exchange(process_.copies_all, false)) return;
    for (const auto& [key, value] : rows) dirty.insert(key);
    process_.remove_before = answer.row.beat;
    return;
  }
  const auto refusal = lease.on_refused(answer.row);
  if (refusal == Refusal::kReplaced) return start(now);
  if (refusal == Refusal::kReplyLost) return;
  if (!lease.was_holder(answer.row.holder))
    process_.repairs_from = now + LeaseTimes::kRepairPause.count();
  const auto holder = lease.row().holder + ".1";
  lease.add_holder(holder);
  disk_.origin.holders = lease.holders();
  process_.remove_before = 0;
  process_.call =
      ask(now, {.kind = kTake, .row = answer.row, .holder = holder, .beat = lease.row().beat});
}

void Monitor::watch_alerts(double now) {
  auto& state = *disk_.state;
  const auto has_ended = [&](const auto& row) {
    return now >= world_.alerts[static_cast<std::size_t>(row.first.number)].end;
  };
  for (auto at = state.rows.lower_bound({Table::kAlert});
       at != state.rows.end() && at->first.table == Table::kAlert;) {
    const auto row = at++;
    if (has_ended(*row)) state.put(Key(row->first), std::nullopt);
  }
  for (int i = 0; std::cmp_less(i, world_.alerts.size()); ++i) {
    const auto& alert = world_.alerts[static_cast<std::size_t>(i)];
    if (now >= alert.end) continue;
    const Key key{Table::kAlert, i};
    const auto known = state.rows.find(key);
    if (known != state.rows.end() && known->second.flag) continue;
    const auto since = known == state.rows.end() ? milliseconds_of(now) : known->second.at;
    const bool fires = milliseconds_of(now - alert.wait) >= since;
    if (fires || known == state.rows.end()) state.put(key, Value{since, fires});
    if (fires) state.put({Table::kOutbox, i}, Value{});
  }
}

void Monitor::send_pages(double now) {
  const bool may_send = process_.lease->is_confirmed(steady(now), LeaseTimes::kMessageAge) ||
                        process_.lease->is_unavailable(steady(now));
  std::vector<int> delivered;
  const auto& rows = disk_.state->rows;
  for (auto at = rows.begin(); at != rows.end() && at->first.table == Table::kOutbox; ++at) {
    const int alert = at->first.number;
    if (const auto sending = process_.sending.find(alert); sending != process_.sending.end()) {
      if (now >= sending->second) delivered.push_back(alert);
    } else if (may_send) {
      world_.pages[alert].push_back(now);
      process_.sending[alert] = now + world_.between(0, 1);
    }
  }
  for (const int alert : delivered) {
    process_.sending.erase(alert);
    disk_.state->put({Table::kOutbox, alert}, std::nullopt);
  }
}

void Monitor::begin_step(double now) {
  const bool overlaps = std::ranges::any_of(
      world_.steps, [&](const auto& step) { return step.first > now && step.second != name_; });
  if (overlaps) world_.faults.push_back(fmt::format("{}: two monitors repair", now));
  world_.steps.emplace_back(now + world_.between(1, kLongestStep), name_);
}

}  // namespace etcdmon::store::simulation
