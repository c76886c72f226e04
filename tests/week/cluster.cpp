#include "week/cluster.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::week {

namespace {

using collect::test::Mode;
using collect::test::SimMember;
using enum model::Metric;

// TestCluster judges this long after each pulse, the first of which follows kBegin.
constexpr auto kJudgedAfter = 910ms;

std::vector<std::string> voters_of(const std::string& cluster) {
  std::vector<std::string> names;
  for (const auto* number : {"1", "2", "3"}) names.push_back(cluster.substr(0, 1) + number);
  return names;
}

// Of writes to the disk and reads: all take between 1 and 2 s, or between 2 and 4 ms.
std::shared_ptr<const model::Durations> last_minute(bool is_slow) {
  const float unit = is_slow ? 1 : 0.002F;
  auto durations = std::make_shared<model::Durations>();
  for (const auto timed :
       {model::Timed::kWalFsync, model::Timed::kBackendCommit, model::Timed::kProbeRead}) {
    durations->push_back({timed, unit, 0});
    durations->push_back({timed, 2 * unit, 1'000});
  }
  return durations;
}

}  // namespace

Cluster::Cluster(const std::string& name)
    : sim_(name, voters_of(name)),
      evaluator_{.state = evaluation::State(name)},
      leader_(voters_of(name).front()),
      observed_at_(kBegin.steady + kJudgedAfter),
      changed_at_(observed_at_) {
  sim_.stop_judging();
  // Its wall clock begins 500,000 hours after 1970.
  const WallTime usual(std::chrono::hours(500'000) + kBegin.steady.time_since_epoch());
  sim_.step_wall_clock(std::chrono::duration_cast<std::chrono::seconds>(kMonday - usual));
  // In the recordings of real cuts, etcd_network_active_peers does not change.
  sim_.counts_cut_peers_active = true;
  sim_.options.hash_check_interval = kHashInterval;
  for (const auto& member : voters_of(name)) {
    sim_[member].version = "3.5.30";
    // Files of the same content differ a little.
    hosts_[member].file_size *= 1 + 0.002 * static_cast<double>(hosts_.size());
  }
}

std::vector<std::string> Cluster::running() {
  std::vector<std::string> names;
  for (const auto& [member, host] : hosts_) {
    if (sim_[member].mode == Mode::kUp) names.push_back(member);
  }
  return names;
}

// A member that is defragmented still writes its log.
bool Cluster::takes_part(const std::string& member) {
  const auto mode = mode_of(member);
  return mode == Mode::kUp || mode == Mode::kBusy;
}

bool Cluster::can_lead(const std::string& member) {
  if (!hosts_.contains(member) || !takes_part(member)) return false;
  const auto votes = std::ranges::count_if(hosts_, [&](const auto& other) {
    return takes_part(other.first) && is_linked(member, other.first);
  });
  return static_cast<std::size_t>(votes) > hosts_.size() / 2;
}

bool Cluster::serves(const std::string& member) {
  return has_quorum() && is_linked(leader_, member) && is_running(member);
}

std::vector<std::string> Cluster::members() const {
  std::vector<std::string> names;
  for (const auto& [member, host] : hosts_) names.push_back(member);
  return names;
}

void Cluster::elect(const std::string& leader) {
  note_change();
  leader_ = leader;
  ++term_;
  announce_leader();
}

// As recorded: a member that does not hear the leader names none, and keeps its term (pre-vote).
void Cluster::announce_leader() {
  for (const auto& member : running()) {
    if (is_linked(leader_, member))
      sim_.follow({member}, leader_, term_);
    else
      sim_.follow({member}, {}, sim_[member].term);
  }
}

void Cluster::settle_leader(const std::string& candidate) {
  note_change();
  if (can_lead(leader_)) return announce_leader();
  if (can_lead(candidate)) return elect(candidate);
  for (const auto& member : running()) {
    if (can_lead(member)) return elect(member);
  }
  if (has_quorum()) return elect({});
  announce_leader();
}

void Cluster::leave(const std::string& member, Mode mode) {
  sim_[member].mode = mode;
  settle_leader();
}

void Cluster::stop(const std::string& member) {
  leave(member, Mode::kDead);
}

void Cluster::hang(const std::string& member) {
  leave(member, Mode::kStopped);
}

void Cluster::start(const std::string& member) {
  if (mode_of(member) == Mode::kStopped) {
    sim_[member].mode = Mode::kUp;
  } else {
    sim_.start(member);
    auto& host = hosts_.at(member);
    host.slowed_at = observed_at_;
    host.repaired_at = {};
    host.starts.push_back(observed_at_);
    // The truth knows one expiry for the cluster, so a new member must present it too.
    if (certificate_expires_at_ != WallTime::max()) use_certificate(certificate_expires_at_);
  }
  // Its old requests are no longer measured.
  sim_[member].values.set(kErrorRatio, 0);
  sim_[member].recent.error_ratio = 0;
  settle_leader(member);
}

void Cluster::remove(const std::string& member) {
  note_change();
  hosts_.erase(member);
  sim_.remove(member);
  std::erase_if(cuts_,
                [&](const auto& link) { return link.first == member || link.second == member; });
}

void Cluster::add(const std::string& member) {
  note_change();
  sim_.add(member, false, false);
  sim_[member].version = "3.5.30";
  hosts_[member].file_size = hosts_.begin()->second.file_size;
  hosts_[member].requests = hosts_.begin()->second.requests;
}

void Cluster::replace(const std::string& member, const std::string& by) {
  remove(member);
  add(by);
}

void Cluster::cut(const std::string& one, const std::string& other) {
  cuts_.emplace(one, other);
  cuts_.emplace(other, one);
  sim_.cut(one, other);
  settle_leader();
}

void Cluster::heal_network() {
  if (cuts_.empty()) return;
  cuts_.clear();
  sim_.heal();
  settle_leader();
}

void Cluster::corrupt(const std::string& member) {
  note_change();
  hosts_.at(member).is_corrupt = true;
  // Equal hashes change nothing, so the comparisons begin only now.
  next_hashes_ = std::min(next_hashes_, observed_at_ + kHashInterval);
}

bool Cluster::has_alarm(std::string_view type) const {
  return std::ranges::any_of(
      alarms_, [type](const std::string& alarm) { return alarm.find(type) != std::string::npos; });
}

void Cluster::raise_alarm(const std::string& member, std::string_view type) {
  if (has_alarm(type) || !serves(member)) return;
  alarms_.push_back(fmt::format("memberID:{} alarm:{} ", sim_[member].entry.id.value, type));
}

void Cluster::raise_corrupt_alarm(const std::string& member) {
  note_change();
  raise_alarm(member, "CORRUPT");
}

// As collect::HashCheck: only while all members are healthy and name no alarm.
void Cluster::compare_hashes(SteadyTime at) {
  constexpr std::size_t kKept = 2;
  if (at < next_hashes_) return;
  next_hashes_ = at + kHashInterval;
  const auto names = members();
  if (!alarms_.empty() ||
      !std::ranges::all_of(names, [this](const std::string& one) { return serves(one); }))
    return;
  for (const auto& member : names) {
    auto& facts = *std::ranges::find(sim_.observation.members, sim_[member].entry.id,
                                     [](const auto& one) { return one.entry.id; });
    std::vector hashes(facts.hash_history.begin(), facts.hash_history.end());
    if (hashes.size() == kKept) hashes.erase(hashes.begin());
    hashes.push_back({.at = at,
                      .revision = std::llround(revision_),
                      .hash = has_wrong_data(member) ? 2U : 1U,
                      .version = sim_[member].version});
    facts.hash_history = std::move(hashes);
  }
  if (std::ranges::none_of(names, [this](const std::string& one) { return has_wrong_data(one); }))
    next_hashes_ = SteadyTime::max();
}

void Cluster::slow_disk(const std::string& member) {
  note_change();
  auto& host = hosts_.at(member);
  if (!std::exchange(host.slow, true)) host.slowed_at = observed_at_;
}

void Cluster::repair_disk(const std::string& member) {
  note_change();
  auto& host = hosts_.at(member);
  host.slow = false;
  // Shorter times are less than a hundredth of five minutes.
  if (observed_at_ - host.slowed_at > 3s) host.repaired_at = observed_at_;
}

void Cluster::compact(double in_use) {
  note_change();
  database.in_use = in_use;
}

void Cluster::defragment(const std::string& member) {
  note_change();
  sim_[member].mode = Mode::kBusy;
  sim_[member].defragmenting = true;
}

void Cluster::finish_defragmentation(const std::string& member) {
  note_change();
  sim_[member].mode = Mode::kUp;
  sim_[member].defragmenting = false;
  hosts_.at(member).file_size = database.in_use;
  sim_[member].values.set(kDbSize, std::floor(database.in_use));
}

void Cluster::disarm() {
  note_change();
  alarms_.clear();
}

int Cluster::recent_starts(const std::string& member, Duration within) const {
  return static_cast<int>(std::ranges::count_if(
      hosts_.at(member).starts, [&](SteadyTime at) { return observed_at_ - at <= within; }));
}

double Cluster::share_in_use() {
  double largest = 0;
  for (const auto& [member, host] : hosts_) {
    if (takes_part(member)) largest = std::max(largest, host.file_size);
  }
  return largest / kQuota;
}

void Cluster::use_certificate(WallTime expires_at) {
  note_change();
  certificate_expires_at_ = expires_at;
  for (auto& facts : sim_.observation.members)
    facts.certificates = {{"client url", "CN=etcd", "CN=ca", expires_at - 24h * 365, expires_at}};
}

void Cluster::write(Duration interval) {
  if (!has_quorum()) return;
  if (accepts_writes()) {
    const double seconds = std::chrono::duration<double>(interval).count();
    revision_ += database.revisions * seconds;
    database.in_use += database.growth * seconds;
  }
  for (const auto& [member, host] : hosts_) {
    if (!serves(member)) continue;
    auto& sim = sim_[member];
    sim.revision = std::llround(revision_);
    sim.applied = static_cast<std::uint64_t>(sim.revision);
  }
}

double Cluster::share_failing() const {
  if (!has_quorum()) return 1;
  return accepts_writes() ? requests.failing : 0.5;
}

double Cluster::share_failing(const std::string& member) {
  return is_running(member) && !serves(member) ? 1 : share_failing();
}

void Cluster::count_requests(const std::string& member, SteadyTime at, Duration interval) {
  const double failing = share_failing(member);
  const double sent = requests.rate * std::chrono::duration<double>(interval).count();
  auto& counted = hosts_.at(member).requests;
  counted.push_back({.at = at,
                     .all = counted.back().all + sent,
                     .failed = counted.back().failed + sent * failing});
  const auto since = at - 5min;
  while (counted.size() > 2 && counted[1].at <= since) counted.pop_front();
  auto& first = counted.front();
  if (first.at >= since) return;
  const auto& next = counted[1];
  const double passed = std::chrono::duration<double>(since - first.at) / (next.at - first.at);
  first = {.at = since,
           .all = std::lerp(first.all, next.all, passed),
           .failed = std::lerp(first.failed, next.failed, passed)};
}

// Quantiles cover the last five minutes, those of the monitor's own probes ten.
void Cluster::measure(const std::string& member, Host& host, SteadyTime at) {
  auto& sim = sim_[member];
  if (sim.mode != Mode::kUp) return;
  const double size = database.in_use * (1 + 0.001 * static_cast<double>(sim.entry.id.value));
  if (serves(member) || cuts_.empty()) host.file_size = std::max(host.file_size, size);
  host.trend.add(at, host.file_size);
  host.last_hour.emplace_back(at, host.file_size);
  host.past.add({.at = sim_.observation.at.wall, .value = host.file_size});
  while (at - host.last_hour.front().first > 1h) host.last_hour.pop_front();
  const auto& [since, earlier] = host.last_hour.front();
  const double seconds = std::chrono::duration<double>(at - since).count();
  const auto set = [&sim](model::Metric metric, double value) { sim.values.set(metric, value); };
  set(kDbSize, std::floor(host.file_size));
  set(kDbSizeInUse, std::floor(std::min(database.in_use, host.file_size)));
  set(kDbQuota, kQuota);
  set(kDbGrowthRate, seconds < 300 ? 0 : (host.file_size - earlier) / seconds);
  set(kDbSizeIn4h, host.trend.after(collect::kTrendWindow).value_or(host.file_size));
  const auto& first = host.requests.front();
  const auto& last = host.requests.back();
  const double sent = last.all - first.all;
  set(kRequestRate, sent / std::max(1.0, std::chrono::duration<double>(at - first.at).count()));
  set(kErrorRatio, sent > 0 ? (last.failed - first.failed) / sent : 0);
  auto minute_ago = std::prev(host.requests.end());
  while (minute_ago != host.requests.begin() && at - minute_ago->at < 1min) --minute_ago;
  const double sent_recently = last.all - minute_ago->all;
  sim.recent.error_ratio =
      sent_recently > 0 ? (last.failed - minute_ago->failed) / sent_recently : 0;
  if (host.file_size >= kQuota) raise_alarm(member, "NOSPACE");
  if (database.is_compacted) set(kCompactRevision, std::floor(revision_ / 6'000) * 6'000);
  // A slow disk looks fast while it writes nothing, and to reads while applications write nothing.
  const bool writes = accepts_writes() && serves(member);
  const auto is_slow = [&](Duration window) {
    return (host.slow && writes) ||
           (host.repaired_at != SteadyTime{} && at - host.repaired_at < window);
  };
  set(kWalFsyncP99, is_slow(5min) ? kSlowFsync : 0.003);
  set(kBackendCommitP99, is_slow(5min) ? kSlowCommit : 0.008);
  set(kProbeReadP99, is_slow(10min) ? kSlowRequest : 0.005);
  set(kHeartbeatFailureRate, is_slow(5min) && leader_ == member ? kLateHeartbeats : 0);
  sim.recent.failed_heartbeats = is_slow(1min) && leader_ == member ? kLateHeartbeats : 0;
  sim.read_median_ms = is_slow(30s) && requests.rate > 0 ? 1e3 * kSlowMedianRead : 2;
  sim.read_time = std::chrono::milliseconds(std::lround(sim.read_median_ms));
  sim.durations = last_minute(is_slow(1min));
  const double sync = is_slow(1min) ? kSlowFsync : 0.003;
  sim.recent.syncs = {.count = 60, .p50 = sync, .p90 = sync, .p95 = sync, .p99 = sync};
}

model::Forecasts Cluster::forecast() const {
  const auto& host = hosts_.begin()->second;
  // Only alerts about a full database use it.
  if (host.file_size < kQuota / 2) return {};
  const auto time = host.past.time_to(kQuota, series::forecast::Drops::kAlwaysReset);
  if (!time) return {};
  const auto date = [this](std::optional<Duration> after) {
    return after ? std::optional(sim_.observation.at.wall + *after) : std::nullopt;
  };
  return {.db_full = model::LimitForecast{.earliest = date(time->earliest),
                                          .expected = date(time->expected),
                                          .latest = date(time->latest),
                                          .horizon = time->horizon,
                                          .based_on = time->based_on}};
}

evaluation::Input Cluster::observe(SteadyTime at) {
  const auto interval =
      std::chrono::duration_cast<std::chrono::milliseconds>(at - std::exchange(observed_at_, at));
  if (std::exchange(is_changed_, false)) changed_at_ = at;
  write(interval);
  for (const auto& [member, host] : hosts_) count_requests(member, at, interval);
  for (auto& [member, host] : hosts_) measure(member, host, at);
  // Alarms are entries of the raft log, which a member that is cut off does not receive.
  for (const auto& [member, host] : hosts_) {
    if (is_linked(leader_, member) && (has_quorum() || cuts_.empty()))
      sim_[member].errors = alarms_;
  }
  compare_hashes(at);
  sim_.advance(interval);
  evaluation::Input input{.monitoring = sim_.options,
                          .seen = sim_.observation,
                          .views = sim_.member_views(),
                          .reports = std::make_shared<const evaluation::Reports>(
                              evaluation::Reports{.forecasts = forecast()})};
  input.monitoring.pulse_interval = std::max(input.monitoring.pulse_interval, interval);
  return input;
}

std::vector<model::AlertEvent> Cluster::evaluate(evaluation::Input input,
                                                 notify::AlertNotifier& notifier) {
  evaluator_.notifier = &notifier;
  auto output = evaluator_.step(std::move(input));
  sim_.set_judgement(output.view->assessment, output.wants.metrics_soon);
  return std::move(output.events.alerts);
}

SteadyTime Cluster::next_observation() const {
  if (is_changed_) return observed_at_;
  // The monitor finds cut links only in pages of metrics that are seconds apart.
  const auto longest = cuts_.empty() ? Duration::max() : Duration(1min);
  const auto quiet = std::min<Duration>(observed_at_ - changed_at_, longest);
  const Duration interval = quiet < 30s     ? Duration(1s)
                            : quiet < 5min  ? Duration(10s)
                            : quiet < 30min ? Duration(30s)
                                            : Duration(5min);
  auto due = std::min(next_hashes_, evaluator_.state.engine.next_due().value_or(SteadyTime::max()));
  const auto left = certificate_expires_at_ - sim_.observation.at.wall;
  if (certificate_expires_at_ != WallTime::max() && left > Duration(0))
    due = std::min(due, observed_at_ + left);
  return std::min(observed_at_ + interval, std::max(due, observed_at_ + 1s));
}

void Cluster::restore(alert::RestoredAlerts alerts, Now now) {
  evaluator_ = {.state = evaluation::State(name())};
  evaluator_.state.started = now.steady;
  evaluator_.state.restore_alerts(std::move(alerts), now);
  collect::restore_leader_changes(*evaluator_.state.judged, sim_.assessment.leader.history, now);
  for (auto& facts : sim_.observation.members)
    facts.hash_history = std::vector<model::HashSample>();
  note_change();
}

}  // namespace etcdmon::week
