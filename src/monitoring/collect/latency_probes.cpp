#include "collect/latency_probes.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "collect/schedule.hpp"
#include "model/periods.hpp"

namespace etcdmon::collect {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

constexpr milliseconds kLatencyInterval{6'000};
// Per second. With the regular reads, that is more than 100 in ten minutes.
constexpr double kReadsOfQuietMember = 1.0 / 8;
constexpr int kPulsesBetweenWrites = 4;
// Short enough that several pulses remain between two writes.
constexpr milliseconds kProbeJitter{2'000};
constexpr std::string_view kNoVoter = "no responding voter has a leader";
// Entries that a member has yet to apply. etcd refuses writes at 5000.
constexpr std::uint64_t kMostUnapplied = 1'000;
// Share of the quota. The database may grow between the last answer and the write.
constexpr double kNearlyFull = 0.95;
// etcd's, if --quota-backend-bytes is not set.
constexpr std::uint64_t kDefaultQuota = 2ULL << 30U;

std::string label_of(const model::MemberFacts& member) {
  return member.entry.name.empty() ? member.endpoint : member.entry.name;
}

std::string why_probe_failed(const model::ProbeOutcome& probe) {
  return probe.error ? probe.error->message : std::string();
}

bool is_voter_with_leader(const MemberWatch& watch) {
  const auto& facts = watch.facts();
  if (facts.entry.learner || !watch.answering()) return false;
  // Some versions refuse MemberList and Status to users other than root, but answer reads.
  if (facts.entry.id.none() && facts.status) return false;
  return facts.answered_by.none() && (!facts.status || !facts.status->leader.none());
}

WatchPtr next_voter(const std::vector<WatchPtr>& watches, std::size_t& turn) {
  for (std::size_t i = 0; i < watches.size(); ++i) {
    const auto& watch = watches[turn++ % watches.size()];
    if (is_voter_with_leader(*watch)) return watch;
  }
  return nullptr;
}

// Empty: there is no sign that the quorum is missing.
std::string doubt_about_quorum(const WatchPtr& voter) {
  if (!voter) return std::string(kNoVoter);
  const auto& read = voter->facts().linearizable_read;
  if (!read) return "the preceding read has no result";
  // etcd checks the permission after it has found the quorum.
  if (read->ok() || etcd::is_not_authorised(*read->error)) return {};
  return "the preceding read failed: " + read->error->message;
}

bool has_alarm(const model::StatusSample& status, model::AlarmType type) {
  return std::ranges::any_of(etcd::alarms_from_status(status.errors),
                             [type](const auto& alarm) { return alarm.type == type; });
}

// nullopt: there is no limit.
std::optional<std::uint64_t> quota_of(const model::MemberFacts& member) {
  if (member.status->db_size_quota) return member.status->db_size_quota;
  return member.metrics ? member.metrics->quota : kDefaultQuota;
}

}  // namespace

milliseconds latency_probe_interval(const MonitoringOptions& options) {
  const auto status_interval =
      options.pulse_interval.count() > 0 ? options.pulse_interval : options.health_check_interval;
  return std::max(kLatencyInterval, kPulsesBetweenWrites * status_interval);
}

model::NowWindows now_windows_of(const MonitoringOptions& options) {
  auto windows = model::now_windows(options.metrics_interval);
  const bool has_only_puts = options.write_probe && !options.latency_probe;
  windows.probes =
      std::max<Duration>({windows.probes, 3 * latency_probe_interval(options),
                          has_only_puts ? 3 * options.health_check_interval : Duration(0)});
  return windows;
}

model::NowWindows now_windows_of(const MonitoringOptions& options,
                                 std::span<const model::MemberView> members) {
  auto windows = now_windows_of(options);
  for (const auto& member : members) {
    for (const auto& latency : member.latencies) {
      if (latency.source == model::LatencySummary::Source::kProbe)
        windows.probes = std::max(windows.probes, latency.window);
    }
  }
  return windows;
}

std::string reason_against(WriteProbe kind, const std::vector<const model::MemberFacts*>& cluster) {
  for (const auto* member : cluster) {
    // An endpoint without a known member may lead to another cluster.
    if (member->entry.id.none() || !member->status) continue;
    // The alarms of a dead member may have ended.
    if (member->missed != 0) continue;
    const auto& status = *member->status;
    if (has_alarm(status, model::AlarmType::kCorrupt)) return "the CORRUPT alarm is active";
    if (status.raft_index > status.raft_applied_index + kMostUnapplied)
      return fmt::format("{} has {} raft entries to apply", label_of(*member),
                         status.raft_index - status.raft_applied_index);
    if (kind == WriteProbe::kEmpty && !etcd::is_quota_checked_without_put(status.version)) continue;
    if (has_alarm(status, model::AlarmType::kNospace)) return "the NOSPACE alarm is active";
    if (!status.db_size_quota && !member->scrape)
      return fmt::format("the quota of {} is not known yet", label_of(*member));
    const auto quota = quota_of(*member);
    const auto size = static_cast<double>(status.db_size);
    if (quota && size >= kNearlyFull * static_cast<double>(*quota))
      return fmt::format("the database of {} uses {:.0f} % of its quota", label_of(*member),
                         100 * size / static_cast<double>(*quota));
  }
  return {};
}

LatencyProbes::LatencyProbes(const WatchContext& context, const MemberWatches& watches)
    : context_(context),
      watches_(watches),
      budget_(context.schedule.probe_budget()),
      interval_(latency_probe_interval(context.options.monitoring)) {
  if (!context.options.monitoring.latency_probe)
    availability_.write.unavailable = "monitoring.latency_probe is false";
}

void LatencyProbes::claim_budget() {
  if (!context_.options.monitoring.latency_probe) return;
  const auto members = watches_.list().size();
  budget_.resize(std::exchange(additional_.claimed_members, members), members);
  if (budget_.rate() > 0) start_additional(ProbeKind::kLinearizableRead);
}

bool& LatencyProbes::is_sending(ProbeKind kind) {
  return kind == ProbeKind::kWrite ? additional_.is_writing : additional_.is_reading;
}

void LatencyProbes::start_additional(ProbeKind kind) {
  if (std::exchange(is_sending(kind), true)) return;
  context_.scope.spawn("additional probes", send_additional(kind));
}

void LatencyProbes::release_budget() {
  budget_.resize(std::exchange(additional_.claimed_members, 0), 0);
}

// For the whole cluster, in a second.
double LatencyProbes::additional_rate() const {
  if (context_.schedule.pace().is_overloaded()) return 0;
  const auto now = steady_clock::now();
  const bool is_needed =
      additional_.writes.is_open() ||
      std::ranges::any_of(watches_.list(), [now](const WatchPtr& watch) {
        return watch->answers_reads(now) && watch->scraper().metrics().needs_samples(now);
      });
  return (is_needed ? budget_.rate() : std::min(budget_.rate(), kReadsOfQuietMember)) *
         static_cast<double>(additional_.claimed_members);
}

// A probe does not wait for earlier ones. Otherwise a stall would be a single sample, however long
// it lasts.
Task<> LatencyProbes::send_additional(ProbeKind kind) {
  const bool is_write = kind == ProbeKind::kWrite;
  std::size_t turn = 0;
  while (!is_write || additional_.writes.is_open()) {
    const double rate = additional_rate();
    if (rate == 0) break;
    const auto gap = std::chrono::duration_cast<Duration>(std::chrono::duration<double>(1 / rate));
    co_await async::sleep_for(gap / 2 + random_below(gap));
    const auto& watches = watches_.list();
    if (watches.empty() || (is_write && !additional_.writes.take_turn(rate))) continue;
    const auto& watch = watches[turn++ % watches.size()];
    if (!watch->answers_reads(steady_clock::now())) continue;
    context_.scope.spawn("additional probe",
                         is_write ? additional_write(watch) : additional_read(watch));
  }
  is_sending(kind) = false;
}

Task<> LatencyProbes::additional_read(WatchPtr watch) {
  const auto revision = co_await watch->sample_read();
  if (!revision) co_return;
  additional_.writes.on_read(*revision, steady_clock::now());
  if (additional_.writes.is_open()) start_additional(ProbeKind::kWrite);
}

Task<> LatencyProbes::additional_write(WatchPtr watch) {
  const auto& status = watch->facts().status;
  if ((status && status->leader.none()) || !empty_refusal_.allows(steady_clock::now()) ||
      !reason_against(WriteProbe::kEmpty, facts_of(watches_.list())).empty())
    co_return;
  const auto outcome = co_await watch->sample_write();
  if (outcome) note_write(*watch, WriteProbe::kEmpty, *outcome);
}

SteadyTime LatencyProbes::next_run(SteadyTime now) const {
  return now + (runs_ < ProbeWindow::kSamplesForP95 ? interval_ / 2 : interval_);
}

Duration LatencyProbes::random_below(Duration limit) {
  return Duration(std::uniform_int_distribution<Duration::rep>(0, limit.count() - 1)(random_));
}

Task<> LatencyProbes::probe_read(std::vector<WatchPtr> watches) {
  ++runs_;
  co_await async::sleep_until(next_wake_up(steady_clock::now() + random_below(kProbeJitter)));
  const auto voter = next_voter(watches, read_turn_);
  if (!voter) {
    availability_.read.unavailable = fmt::format("not sent: {}", kNoVoter);
    co_return;
  }
  const auto began = steady_clock::now();
  co_await voter->linearizable_read();
  const auto& outcome = voter->facts().linearizable_read;
  // Otherwise another read was running, or the answer was discarded.
  if (outcome && outcome->sent >= began)
    availability_.read.unavailable = why_probe_failed(*outcome);
}

Task<> LatencyProbes::probe_write(std::vector<WatchPtr> watches) {
  if (!context_.options.monitoring.latency_probe) co_return;
  co_await async::sleep_until(next_wake_up(steady_clock::now() + random_below(kProbeJitter)));
  if (writing_ || !empty_refusal_.allows(steady_clock::now())) co_return;
  const auto voter = next_voter(watches, write_turn_);
  auto reason = doubt_about_quorum(voter);
  if (reason.empty()) reason = reason_against(WriteProbe::kEmpty, facts_of(watches));
  if (!reason.empty()) {
    availability_.write.unavailable = "not sent: " + reason;
    co_return;
  }
  writing_ = true;
  co_await write(voter, WriteProbe::kEmpty);
  writing_ = false;
}

Task<> LatencyProbes::read_again(WatchPtr watch) {
  const auto asked = steady_clock::now();
  co_await async::sleep_for(random_below(kProbeJitter / 2));
  const auto& last = watch->facts().linearizable_read;
  if (!last || last->finished < asked) co_await watch->linearizable_read();
}

Task<> LatencyProbes::write_puts(std::vector<WatchPtr> watches) {
  if (!put_refusal_.allows(steady_clock::now())) co_return;
  const auto reason = reason_against(WriteProbe::kPut, facts_of(watches));
  if (reason.empty() != paused_.empty()) {
    context_.logger.info(reason.empty() ? "write probe resumed" : "write probe paused",
                         {{"why", reason}});
  }
  paused_ = reason;
  if (!reason.empty()) co_return;
  std::vector<Task<>> writes;
  for (const auto& watch : watches) {
    if (is_voter_with_leader(*watch)) writes.push_back(write(watch, WriteProbe::kPut));
  }
  co_await async::when_all(std::move(writes));
}

Task<> LatencyProbes::write(WatchPtr watch, WriteProbe kind) {
  const auto outcome = co_await watch->write(kind);
  if (outcome) note_write(*watch, kind, *outcome);
}

void LatencyProbes::note_write(const MemberWatch& watch, WriteProbe kind,
                               const model::ProbeOutcome& outcome) {
  availability_.write.unavailable = why_probe_failed(outcome);
  const bool empty = kind == WriteProbe::kEmpty;
  const auto change = (empty ? empty_refusal_ : put_refusal_).note(outcome);
  const std::string_view what = empty ? "latency probe" : "write probe";
  if (change == Refusal::Change::kBegins) {
    context_.logger.warn(fmt::format("etcd refuses the {}: trying again every hour", what),
                         {{"endpoint", watch.facts().endpoint}, {"why", outcome.error->message}});
  } else if (change == Refusal::Change::kEnds) {
    context_.logger.info(fmt::format("etcd accepts the {} again", what));
  }
}

}  // namespace etcdmon::collect
