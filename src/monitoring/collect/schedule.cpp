#include "collect/schedule.hpp"

#include <algorithm>

#include <boost/asio/this_coro.hpp>

#include "base/stable_hash.hpp"

namespace etcdmon::collect {

namespace {

constexpr std::chrono::seconds kCountingPeriod{30};
constexpr std::uint64_t kHandshakesInPeriod = 100;
constexpr std::uint64_t kMostChecksPerTurn = 10;

std::uint64_t checks_per_turn(std::uint64_t requests) {
  return std::clamp<std::uint64_t>(requests / kHandshakesInPeriod, 1, kMostChecksPerTurn);
}

// Only a handshake shows whether a certificate was renewed in time.
bool needs_every_handshake(const model::MemberFacts& member, WallTime now) {
  const auto is_doubtful = [now](const model::CertificateFacts& each) {
    return now < each.not_before || each.not_after <= now + HandshakeTurns::kLongestPause;
  };
  const bool scrape_timed_out =
      member.scrape && member.scrape->error && member.scrape->error->cause == Cause::kTimeout;
  return scrape_timed_out || (member.new_connection && !member.new_connection->ok()) ||
         std::ranges::any_of(member.certificates, is_doubtful);
}

}  // namespace

SteadyTime last_new_connection(const model::MemberFacts& member) {
  return member.new_connection ? member.new_connection->sent : member.connection.since;
}

bool HandshakeTurns::is_turn_of(const model::MemberFacts& member, Duration interval, Now now) {
  if (now.steady - period_began_ >= kCountingPeriod) {
    checks_per_turn_ = checks_per_turn(requests_);
    period_began_ = now.steady;
    requests_ = 0;
  }
  // The first period has no count to go by.
  checks_per_turn_ = std::max(checks_per_turn_, checks_per_turn(++requests_));
  const auto check = static_cast<std::uint64_t>(now.steady.time_since_epoch() / interval);
  return (check + member.entry.id.value) % checks_per_turn_ == 0 ||
         now.steady - last_new_connection(member) >= kLongestPause ||
         needs_every_handshake(member, now.wall);
}

SteadyTime Timeline::to_slot(SteadyTime when) {
  const auto since_epoch = std::chrono::ceil<std::chrono::milliseconds>(when.time_since_epoch());
  const auto slots = (since_epoch + kSlot - std::chrono::milliseconds(1)) / kSlot;
  return SteadyTime(slots * kSlot);
}

int Timeline::factor_of(const Job& job) const {
  if (job.paced == Paced::kNever) return 1;
  return job.paced == Paced::kAsPulse ? slowdown_.pulse : slowdown_.others;
}

SteadyTime Timeline::next_tick(JobId id, const Job& job, SteadyTime after) const {
  const auto since_phase = after.time_since_epoch() - job.phase;
  auto ticks =
      since_phase / job.interval + (since_phase % job.interval == Duration::zero() ? 0 : 1);
  // The ids of one kind of job have a regular pattern, so their turns come from a hash.
  const auto turn = static_cast<std::int64_t>((id * 0x9E3779B97F4A7C15U) >> 40U);
  const int factor = factor_of(job);
  while ((ticks + turn) % factor != 0) ++ticks;
  return SteadyTime(job.phase + ticks * job.interval);
}

void Timeline::enqueue(JobId id, Job& job, SteadyTime when) {
  job.next = when;
  job.position = queue_.emplace(to_slot(when), id);
}

Timeline::JobId Timeline::add(Duration interval, Duration phase, SteadyTime now, Paced paced) {
  const JobId id = ++last_id_;
  auto& job = jobs_.emplace(id, Job{interval, phase, paced, {}, {}}).first->second;
  enqueue(id, job, next_tick(id, job, now));
  return id;
}

void Timeline::remove(JobId id) {
  const auto job = jobs_.find(id);
  if (job == jobs_.end()) return;
  queue_.erase(job->second.position);
  jobs_.erase(job);
}

void Timeline::slow_down(Slowdown slowdown, SteadyTime now) {
  slowdown_ = slowdown;
  for (const auto& [id, job] : jobs_) bring_forward(id, next_tick(id, job, now));
}

void Timeline::bring_forward(JobId id, SteadyTime when) {
  const auto job = jobs_.find(id);
  if (job == jobs_.end() || job->second.next <= when) return;
  queue_.erase(job->second.position);
  enqueue(id, job->second, when);
}

void Timeline::run_soon(JobId id, SteadyTime now) {
  constexpr std::chrono::milliseconds kBetweenStarts{2};
  last_start_ = std::max(now, last_start_ + kBetweenStarts);
  bring_forward(id, last_start_);
}

std::vector<Timeline::Due> Timeline::pop_due(SteadyTime now) {
  std::vector<Due> due;
  while (!queue_.empty() && queue_.begin()->first <= now) {
    const JobId id = queue_.begin()->second;
    queue_.erase(queue_.begin());
    auto& job = jobs_.at(id);
    const auto scheduled = job.next;
    const auto late = static_cast<std::uint64_t>((now - scheduled) / job.interval / factor_of(job));
    due.push_back(Due{id, scheduled, late});
    enqueue(id, job, next_tick(id, job, now + Duration(1)));
  }
  return due;
}

SteadyTime Timeline::next() const {
  return queue_.empty() ? SteadyTime::max() : queue_.begin()->first;
}

Duration phase_of(std::string_view name, Duration interval) {
  const auto hash = fnv1a(name);
  return Duration(static_cast<std::int64_t>(hash % static_cast<std::uint64_t>(interval.count())));
}

Timeline::JobId Schedule::every(Duration interval, Duration phase, Paced paced, Job job) {
  const auto id = timeline_.add(interval, phase, std::chrono::steady_clock::now(), paced);
  jobs_.emplace(id, std::make_shared<Job>(std::move(job)));
  plan_wake_up();
  return id;
}

void Schedule::cancel(Timeline::JobId id) {
  timeline_.remove(id);
  jobs_.erase(id);
}

void Schedule::bring_forward(Timeline::JobId id, SteadyTime when) {
  timeline_.bring_forward(id, when);
  plan_wake_up();
}

void Schedule::run_soon(Timeline::JobId id) {
  timeline_.run_soon(id, std::chrono::steady_clock::now());
  plan_wake_up();
}

Stopwatch Schedule::time_request(Duration timeout) {
  const auto now = std::chrono::steady_clock::now();
  if (own_delay_->start(now)) plan_wake_up();
  return {own_delay_, now, timeout, pace_.slack()};
}

bool Schedule::take_hash_turn(SteadyTime now) {
  if (now < next_hash_turn_) return false;
  next_hash_turn_ = now + std::chrono::seconds(2);
  return true;
}

void Schedule::rest_if_idle() {
  const auto beat = own_delay_->next_beat();
  // A job that is due in the same slot wakes the loop anyway.
  if (own_delay_.use_count() > 1 || beat == SteadyTime::max() ||
      timeline_.next() <= beat + Timeline::kSlot)
    return;
  own_delay_->beat(std::chrono::steady_clock::now(), false);
  timer_.cancel();
}

void Schedule::plan_wake_up() {
  if (std::min(timeline_.next(), own_delay_->next_beat()) < timer_.expiry()) timer_.cancel();
}

void Schedule::follow_pace(const std::vector<Timeline::Due>& due, SteadyTime now) {
  const auto before = std::pair(pace_.requests(), pace_.is_overloaded());
  if (due.empty() || !pace_.on_wake_up(due.size(), now - due.front().scheduled, now)) return;
  if (pace_.requests() != before.first) timeline_.slow_down(pace_.requests(), now);
  if (on_pace_ && std::pair(pace_.requests(), pace_.is_overloaded()) != before) on_pace_(pace_);
}

Task<> Schedule::run() {
  while (!stopped_) {
    timer_.expires_at(std::min(timeline_.next(), own_delay_->next_beat()));
    co_await timer_.async_wait(as_result);
    const asio::cancellation_state state = co_await asio::this_coro::cancellation_state;
    if (state.cancelled() != asio::cancellation_type::none) co_return;
    const auto now = std::chrono::steady_clock::now();
    if (now >= own_delay_->next_beat()) own_delay_->beat(now, own_delay_.use_count() > 1);
    const auto due = timeline_.pop_due(now);
    follow_pace(due, now);
    auto slice_end = std::chrono::steady_clock::now() + std::chrono::milliseconds(2);
    for (const auto& tick : due) {
      const auto job = jobs_.find(tick.id);
      if (job == jobs_.end()) continue;
      const auto keep = job->second;  // the job may cancel itself
      (*keep)(tick);
      if (std::chrono::steady_clock::now() > slice_end) {
        co_await async::yield();
        slice_end = std::chrono::steady_clock::now() + std::chrono::milliseconds(2);
      }
    }
  }
}

void Schedule::stop() {
  stopped_ = true;
  timer_.cancel();
}

}  // namespace etcdmon::collect
