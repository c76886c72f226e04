#include "bench/run.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/clock.hpp"
#include "base/units.hpp"
#include "bench/cluster/cluster_client.hpp"
#include "bench/cluster/prefix_claim.hpp"
#include "bench/load/load_generator.hpp"
#include "bench/load/rate_search.hpp"
#include "bench/result.hpp"

namespace etcdmon::bench {

namespace {

// For each member, when the user has stopped the run.
constexpr Milliseconds kReachabilityTimeout{250};
// Attempts to write all keys, since members may fail during the preparation.
constexpr int kPreparationAttempts = 3;

double share_of(Duration part, Duration whole) {
  return whole.count() == 0
             ? 0
             : static_cast<double>(part.count()) / static_cast<double>(whole.count());
}

constexpr std::chrono::milliseconds kMembersCheckInterval{1'000};
constexpr Milliseconds kMemberTimeout{250};
constexpr int kMaxSlowSeconds = 3;

std::uint64_t largest_db_size(const std::vector<MemberStatus>& members) {
  std::uint64_t size = 0;
  for (const auto& member : members) size = std::max(size, member.status.db_size);
  return size;
}

void set_reason(std::string& reason, std::string text) {
  if (reason.empty()) reason = std::move(text);
}

// Watches the cluster and the load during a run, and decides when the run must be aborted.
// Threads: one.
class RunMonitor {
 public:
  // `members`: their status before the run.
  RunMonitor(const RunSpec& spec, ClusterClient& cluster, LoadGenerator& load,
             const std::vector<MemberStatus>& members)
      : spec_(spec), cluster_(cluster), load_(load) {
    update_budget(members);
  }

  // To be called every 100 ms. `at` is the time since the start of the measurement. Returns the
  // abort limit that was exceeded; empty: the run may continue.
  std::string check(const LoadGenerator::Status& status, Duration at) {
    std::string reason;
    const auto now = std::chrono::steady_clock::now();
    if (now >= next_members_check_) {
      next_members_check_ = now + kMembersCheckInterval;
      check_members(at);
    }
    if (load_.budget().is_exhausted()) reason = describe_size_limit();
    check_latency(status, reason);
    if (spec_.abort.no_space && load_.no_space())
      set_reason(reason, "the database is full (NOSPACE)");
    const auto term = std::max(load_.raft_term(), raft_term_);
    if (first_term_ == 0) first_term_ = term;
    if (spec_.abort.leader_change && term != first_term_) set_reason(reason, "the leader changed");
    return reason;
  }

  // The changes that the status of the members has shown. Responses to the load may show more.
  const std::vector<LeaderChange>& leader_changes() const { return leader_changes_; }

 private:
  std::string describe_size_limit() const {
    const auto sizes = fmt::format("uses {}, and the next writes could exceed {}",
                                   human_bytes(db_size_), human_bytes(spec_.abort.db_size));
    if (spec_.abort.is_quota_known) return "the database is close to its quota: it " + sizes;
    return fmt::format("the quota is unknown: the database {}; {}", sizes, kHowToLiftTheLimit);
  }

  // The cleanup adds a tombstone for each key, for which there must be room too.
  std::uint64_t room_for_cleanup() const {
    constexpr std::uint64_t kTombstoneOverhead = 56;
    const bool has_key_space = spec_.workload != "scale" && spec_.workload != "kubernetes";
    const auto writes = load_.budget().writes();
    const auto keys = has_key_space ? std::min(writes, spec_.keys.space) : writes;
    return keys * (spec_.prefix.size() + spec_.keys.size + kTombstoneOverhead);
  }

  void update_budget(const std::vector<MemberStatus>& members) {
    // The member with the largest database may be missing in one check, so keep the maximum.
    db_size_ = std::max(db_size_, largest_db_size(members));
    const auto limit = spec_.abort.db_size;
    if (limit > 0) load_.budget().set_room(limit - std::min(limit, db_size_ + room_for_cleanup()));
  }

  // Without a leader, no operation gets a response, so only the members' status shows the change.
  void check_members(Duration at) {
    const auto members = cluster_.members(kMemberTimeout);
    if (!members) return;
    update_budget(*members);
    std::uint64_t term = 0;
    for (const auto& member : *members) {
      // A member without a leader increases its term with each election that it starts.
      if (member.status.leader != MemberId{}) term = std::max(term, member.status.raft_term);
    }
    if (raft_term_ != 0 && term > raft_term_)
      leader_changes_.push_back({.at = at, .term_before = raft_term_, .term_after = term});
    raft_term_ = std::max(raft_term_, term);
  }

  void check_latency(const LoadGenerator::Status& status, std::string& reason) {
    const auto current = status.totals.current();
    if (spec_.abort.p99 && current.seconds > seconds_) {
      // A second without responses has no P99: use the age of the oldest open operation instead.
      const auto p99 =
          current.p99 > 0 ? Duration(static_cast<std::int64_t>(current.p99)) : load_.longest_wait();
      slow_seconds_ = p99 > *spec_.abort.p99 ? slow_seconds_ + 1 : 0;
      if (slow_seconds_ >= kMaxSlowSeconds) {
        set_reason(reason, fmt::format("P99 was above {} for three seconds",
                                       format_duration(*spec_.abort.p99)));
      }
    }
    seconds_ = current.seconds;
  }

  const RunSpec& spec_;
  ClusterClient& cluster_;
  LoadGenerator& load_;
  SteadyTime next_members_check_{};
  std::uint64_t db_size_ = 0;     // the largest so far
  std::uint64_t raft_term_ = 0;   // the latest from the status of the members
  std::uint64_t first_term_ = 0;  // 0: not known yet
  std::size_t seconds_ = 0;       // complete ones, at the last check
  int slow_seconds_ = 0;          // in a row
  std::vector<LeaderChange> leader_changes_;
};

// Samples latency and server size while the workload `scale` writes its keys.
// Threads: one.
class GrowthSampler {
 public:
  GrowthSampler(const RunSpec& spec, ClusterClient& cluster) : spec_(spec), cluster_(cluster) {}

  // To be called every 100 ms. Takes a sample at the first whole second after each step, and at
  // the end of the pass.
  void update(const LoadGenerator::Status& status) {
    const auto seconds = status.totals.current().seconds;
    const auto next = spec_.ops * (steps_ + 1) / spec_.workload_options.steps;
    if (!status.is_finished && (status.ended_operations < next || seconds == last_second_)) return;
    last_second_ = seconds;
    steps_ = status.ended_operations * spec_.workload_options.steps / spec_.ops;
    const auto latency = status.totals.sample();
    ServerSample sample{.at = status.elapsed - spec_.warm_up,
                        .keys = latency.succeeded,
                        .p50 = latency.p50,
                        .p99 = latency.p99};
    if (const auto members = cluster_.members()) {
      for (const auto& member : *members) {
        sample.db_size = std::max(sample.db_size, member.status.db_size);
        sample.db_size_in_use =
            std::max(sample.db_size_in_use, member.status.db_size_in_use.value_or(0));
      }
    }
    sample.resident = cluster_.resident_memory();
    samples_.push_back(sample);
  }

  std::vector<ServerSample> take_samples() { return std::move(samples_); }

 private:
  const RunSpec& spec_;
  ClusterClient& cluster_;
  std::uint64_t steps_ = 0;
  std::size_t last_second_ = 0;
  std::vector<ServerSample> samples_;
};

/// One run. Each function is one of its phases.
class Run {
 public:
  Run(const RunSpec& spec, const RunHooks& hooks)
      : spec_(spec), hooks_(hooks), type_(*find_workload(spec.workload)) {
    result_.workload = spec.workload;
  }

  Result<RunResult> operator()() {
    if (auto connected = connect(); !connected) return std::move(connected).error();
    if (!is_stopped()) {
      if (auto prepared = prepare(); !prepared) {
        clean_up();
        return std::move(prepared).error();
      }
    }
    settle();
    measure();
    add_stats();
    clean_up();
    if (growth_) result_.samples = growth_->take_samples();
    return std::move(result_);
  }

 private:
  bool is_stopped() const { return hooks_.stop != nullptr && *hooks_.stop; }

  void report(const Progress& progress) const {
    if (hooks_.on_progress) hooks_.on_progress(progress);
  }

  void report(Progress::Phase phase, const LoadGenerator::Status& status, double done) const {
    const auto current = status.totals.current();
    report({.phase = phase,
            .done = std::min(done, 1.0),
            .elapsed = status.elapsed,
            .succeeded = current.succeeded,
            .failed = current.failed,
            .rate = current.rate,
            .p99 = current.p99,
            .offered = current.offered,
            .raft_term = load_->raft_term()});
  }

  Result<void> connect() {
    report({.phase = Progress::Phase::kConnecting});
    ETCDMON_TRY(cluster_, ClusterClient::make(spec_, spec_.dial_timeout));
    ETCDMON_TRY(auto token, cluster_->log_in());
    token_.set(std::move(token));
    ETCDMON_TRY(members_, cluster_->members());
    if (auto list = cluster_->member_list()) member_list_ = std::move(list->members);
    ETCDMON_TRY(const auto endpoints, load_endpoints());
    for (const auto& endpoint : endpoints) result_.endpoints.push_back(endpoint.url());
    ETCDMON_TRY(load_, LoadGenerator::make(spec_, type_, endpoints, &token_, hooks_.stop));
    monitor_.emplace(spec_, *cluster_, *load_, members_);
    if (spec_.workload == "scale") growth_.emplace(spec_, *cluster_);
    return load_->connect();
  }

  Result<std::vector<net::Endpoint>> load_endpoints() {
    if (spec_.target == LoadTarget::kAll) return spec_.endpoints;
    std::vector<net::Endpoint> selected;
    for (const auto& member : members_) {
      const bool is_leader = member.status.member_id == member.status.leader;
      if (is_leader == (spec_.target == LoadTarget::kLeader)) selected.push_back(member.endpoint);
    }
    if (!selected.empty()) return selected;
    return Error{
        ErrorCode::kFailedPrecondition,
        fmt::format("none of the {} responding endpoints is {}: specify the endpoints of all "
                    "members",
                    members_.size(),
                    spec_.target == LoadTarget::kLeader ? "the leader" : "a follower")};
  }

  // Writes all keys again if some puts failed, since the measured reads need each of them.
  Result<void> prepare() {
    if (type_.puts_to_prepare == nullptr) return {};
    wrote_keys_ = true;
    for (int attempt = 1;; ++attempt) {
      const auto written = write_keys(type_.puts_to_prepare(spec_));
      result_.keys_prepared = written.succeeded;
      if (!result_.abort_reason.empty())
        return Error{ErrorCode::kAborted, "preparing keys: " + result_.abort_reason};
      if (written.failed == 0 || is_stopped()) return {};
      const auto& [code, error] = *written.errors.begin();
      const bool may_succeed_later =
          code == ErrorCode::kUnavailable || code == ErrorCode::kDeadlineExceeded;
      if (attempt < kPreparationAttempts && may_succeed_later && !load_->is_disconnected())
        continue;
      return Error{code, fmt::format("preparing keys: {} of {} puts failed: {}", written.failed,
                                     written.total(), error.example)};
    }
  }

  RunResult write_keys(std::uint64_t count) {
    RunResult written;
    load_->run(
        {.make = type_.make_preparation,
         .ops = count,
         .rate = spec_.setup_rate,
         .is_throttled = true},
        [&](const LoadGenerator::Status& status) {
          report(Progress::Phase::kPreparing, status,
                 static_cast<double>(status.ended_operations) / static_cast<double>(count));
          check_abort_limits(status, Duration(0));
        },
        written);
    return written;
  }

  // After a burst of writes, etcd 3.4 copies its buffer of recent writes for each read, until two
  // commits without a write have passed.
  void settle() {
    const bool is_affected = std::ranges::any_of(members_, [](const MemberStatus& member) {
      return member.status.version.starts_with("3.4.");
    });
    if (!wrote_keys_ || !is_affected || is_stopped()) return;
    if (!spec_.settle) {
      result_.notes.push_back(
          "did not wait after preparing the keys: reads cost an etcd 3.4 server twice as much "
          "until "
          "two commits without a write have passed");
      return;
    }
    report({.phase = Progress::Phase::kSettling});
    const auto settled = cluster_->settle();
    result_.notes.push_back(
        settled
            ? "waited 0.9 s after preparing the keys, until etcd 3.4 had released its buffer of "
              "recent writes, which makes reads twice as expensive"
            : "could not wait for etcd 3.4 to release its buffer of recent writes: " +
                  settled.error().message);
  }

  void measure() {
    result_.began = SystemClock().now().wall;
    if (is_stopped()) {
      result_.end = RunResult::End::kStopped;
      return;
    }
    wrote_keys_ = wrote_keys_ || type_.entry.writes;
    if (spec_.search) {
      search();
    } else {
      const LoadPass pass{.make = type_.make,
                          .ops = spec_.ops,
                          .warm_up = spec_.warm_up,
                          .duration = spec_.duration,
                          .rate = spec_.load.rate,
                          .ramp_to = spec_.load.ramp_to,
                          .uses_watchers = type_.watchers != nullptr};
      load_->run(pass, [this](const auto& status) { on_status(status); }, result_);
    }
    if (is_stopped()) result_.end = RunResult::End::kStopped;
    if (!result_.abort_reason.empty()) result_.end = RunResult::End::kAborted;
    if (load_->is_disconnected()) {
      result_.end = RunResult::End::kAborted;
      result_.abort_reason = "all endpoints became unreachable";
    }
  }

  // The result is the measurement of the highest sustained rate.
  void search() {
    RateSearch rates(*spec_.search);
    while (const auto rate = rates.next()) {
      RunResult measured;
      measured.workload = result_.workload;
      measured.began = result_.began;
      measured.endpoints = result_.endpoints;
      load_->run(
          {.make = type_.make,
           .warm_up = spec_.warm_up,
           .duration = spec_.search->step,
           .rate = *rate,
           .uses_watchers = type_.watchers != nullptr},
          [this](const auto& status) { on_status(status); }, measured);
      if (!is_stopped()) revoke_leases();  // the next step grants the same lease ids
      if (is_stopped() || !result_.abort_reason.empty() || load_->is_disconnected()) {
        // An incomplete step is better than no result.
        if (result_.steps.empty()) use_measurement(std::move(measured));
        break;
      }
      const auto step = check_step(measured, *rate, *spec_.search);
      rates.report(step.sustained);
      result_.steps.push_back(step);
      if (step.sustained || !rates.best()) use_measurement(std::move(measured));
    }
    result_.best_rate = rates.best();
    // If the client was the limit at the lowest rate that failed, the cluster may do more.
    const auto limit = std::ranges::min_element(result_.steps, {}, [](const SearchStep& step) {
      return step.sustained ? std::numeric_limits<double>::infinity() : step.offered;
    });
    if (limit != result_.steps.end() && limit->clients_limit)
      result_.client.limited = limit->why_not;
  }

  void use_measurement(RunResult measured) {
    measured.steps = std::move(result_.steps);
    measured.notes = std::move(result_.notes);
    measured.abort_reason = std::move(result_.abort_reason);
    measured.keys_prepared = result_.keys_prepared;
    result_ = std::move(measured);
  }

  void on_status(const LoadGenerator::Status& status) {
    const auto measured = status.elapsed - spec_.warm_up;
    if (status.elapsed < spec_.warm_up) {
      report(Progress::Phase::kWarmUp, status, share_of(status.elapsed, spec_.warm_up));
    } else {
      const auto current = status.totals.current();
      double done = 0;
      if (spec_.ops > 0) {
        done = static_cast<double>(current.succeeded + current.failed) /
               static_cast<double>(spec_.ops);
      }
      report(Progress::Phase::kMeasuring, status,
             std::max(done, share_of(measured, spec_.duration)));
    }
    check_abort_limits(status, measured);
    if (growth_) growth_->update(status);
    if (token_.new_requested()) {
      // If the login fails, the next call of this function repeats it.
      if (auto token = cluster_->log_in()) token_.set(*std::move(token));
    }
  }

  void check_abort_limits(const LoadGenerator::Status& status, Duration at) {
    auto reason = monitor_->check(status, at);
    if (reason.empty()) return;
    if (result_.abort_reason.empty()) result_.abort_reason = std::move(reason);
    load_->halt();
  }

  // The member that advertises the endpoint. Another address may lead to several members.
  std::string name_at(const net::Endpoint& endpoint) const {
    std::vector<std::string> names;
    for (const auto& member : member_list_) {
      const bool advertises = std::ranges::any_of(member.client_urls, [&](const std::string& url) {
        const auto advertised = net::parse_endpoint(url);
        return advertised && advertised->authority() == endpoint.authority();
      });
      if (advertises) names.push_back(member.name);
    }
    return names.size() == 1 ? names.front() : endpoint.url();
  }

  void add_stats() {
    result_.leader_changes = monitor_->leader_changes();
    auto& client = result_.client;
    for (const auto& stats : load_->stats()) {
      const auto& connections = stats.connections;
      result_.revision_after = std::max(result_.revision_after, stats.revision);
      if (wrote_keys_) result_.unanswered += stats.unanswered;
      client.reconnects += connections.reconnects;
      client.bytes_sent += connections.bytes_sent;
      client.bytes_received += connections.bytes_received;
      client.stream_limited += connections.transport.stream_limited;
      client.window_limited += connections.transport.window_limited;
      for (const auto& change : stats.leader_changes) {
        const auto same = [&](const LeaderChange& c) { return c.term_after == change.term_after; };
        if (std::ranges::none_of(result_.leader_changes, same))
          result_.leader_changes.push_back(change);
      }
      for (const auto& [endpoint, message] : connections.errors) {
        auto note = fmt::format("a connection to {} failed: {}", name_at(endpoint), message);
        if (std::ranges::find(result_.notes, note) == result_.notes.end())
          result_.notes.push_back(std::move(note));
      }
    }
    std::ranges::sort(result_.leader_changes, {}, &LeaderChange::at);
    add_client_notes();
  }

  void add_client_notes() {
    auto& client = result_.client;
    // search() has already set it from the step that failed.
    if (result_.steps.empty()) client.limited = bottleneck_reason(result_);
    if (client.stream_limited > 0) {
      result_.notes.push_back(
          fmt::format("{} calls waited because of the member's --max-concurrent-streams: more "
                      "--connections may increase the throughput",
                      client.stream_limited));
    }
    if (client.window_limited > result_.total() / 20) {
      result_.notes.push_back(
          fmt::format("{} requests waited because of the member's flow control: more --connections "
                      "may increase the throughput",
                      client.window_limited));
    }
    if (client.dropped > 0) {
      result_.notes.push_back(
          fmt::format("{} operations were dropped: no client was free within {} (--patience)",
                      client.dropped, format_duration(spec_.load.patience)));
    }
  }

  CleanupPace cleanup_pace() const {
    return {.rate = spec_.setup_rate, .stop = hooks_.stop, .give_up = hooks_.skip_cleanup};
  }

  void clean_up() {
    const bool has_leases = std::ranges::any_of(load_->leases(), &LeaseRange::count);
    if (!spec_.clean_up || !(wrote_keys_ || has_leases)) return;
    // After a stop the user is waiting, and each member that hangs would cost a whole timeout.
    if (is_stopped() && !cluster_->any_responds(kReachabilityTimeout)) {
      result_.notes.push_back("nothing was deleted: no member is responding");
      return;
    }
    report({.phase = Progress::Phase::kCleaning});
    revoke_leases();
    if (!wrote_keys_) return;
    auto deleted = delete_keys(*cluster_, spec_.prefix, cleanup_pace());
    if (deleted) {
      result_.keys_removed = *deleted;
    } else {
      result_.notes.push_back(fmt::format("the keys under {} could not be deleted: {}",
                                          spec_.prefix, deleted.error().message));
    }
  }

  void revoke_leases() {
    const auto leases = load_->leases();
    std::uint64_t count = 0;
    for (const auto& range : leases) count += range.count;
    if (count == 0) return;
    const auto pace = cleanup_pace();
    RunResult revoked;
    load_->run(
        {.make = [&leases](const RunSpec&,
                           WorkerShare share) { return make_revoke(leases[share.worker]); },
         .rate = pace.rate_for(count),
         .ignores_stop = true,
         .is_throttled = true},
        [this, &pace](const LoadGenerator::Status&) {
          if (pace.has_given_up()) load_->halt();
        },
        revoked);
    const auto expired = revoked.errors.find(ErrorCode::kNotFound);
    const auto left =
        revoked.failed - (expired == revoked.errors.end() ? 0 : expired->second.count);
    if (left > 0)
      result_.notes.push_back(
          fmt::format("{} leases could not be revoked: they will expire", left));
  }

  const RunSpec& spec_;
  const RunHooks& hooks_;
  const WorkloadType& type_;
  std::unique_ptr<ClusterClient> cluster_;
  SharedToken token_;
  std::vector<MemberStatus> members_;            // before the run
  std::vector<model::MemberEntry> member_list_;  // empty: it could not be read
  std::unique_ptr<LoadGenerator> load_;
  std::optional<RunMonitor> monitor_;
  std::optional<GrowthSampler> growth_;
  RunResult result_;
  bool wrote_keys_ = false;
};

}  // namespace

Result<RunResult> run(const RunSpec& spec, const RunHooks& hooks) {
  if (const auto errors = validation_errors(spec); !errors.empty()) {
    return Error{ErrorCode::kInvalidArgument, fmt::format("{}", fmt::join(errors, "; "))};
  }
  return Run(spec, hooks)();
}

}  // namespace etcdmon::bench
