#include "prefixes/writes/cluster_sampler.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "etcd/errors.hpp"
#include "model/periods.hpp"
#include "prefixes/filling.hpp"
#include "prefixes/writes/sampled_member.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

// Includes connecting and logging in.
constexpr auto kSampleTimeout = 4s;
constexpr auto kSlowSample = 1s;
constexpr auto kPauseAfterSlowSample = 1min;
// Until the next scrape shows how large the revisions are, or another member is chosen.
constexpr auto kPauseAfterError = 15s;
// Each attempt costs etcd a login.
constexpr auto kPauseAfterDenial = 10min;
constexpr auto kUnusedAfter = 3min;

constexpr auto kMaintainEvery = 10s;
constexpr auto kSaveIdleEvery = 30min;
// An election is over sooner. After a longer time, it is unknown when the revisions were written.
constexpr auto kLongestObstacle = 10s;
// Without a pulse, only health checks bring a revision.
constexpr auto kLongestUnsampled = 3min;
// etcd would have to send all revisions since an older one.
constexpr auto kFreshStatus = 500ms;

std::optional<OtherRequests> other_requests_of(const model::ClusterView& view, double seconds) {
  using enum model::Metric;
  const auto rate = [&view](model::Metric metric) {
    return model::total_in(model::Period::kLastInterval, view.members, metric);
  };
  const auto reads = rate(kReadRequestRate);
  const auto requests = rate(kWriteRequestRate);
  const auto puts = rate(kPutRate);
  if (!reads || !requests || !puts) return std::nullopt;
  // May be negative: the members are scraped at different times, which evens out.
  const double failed = *requests - *puts - rate(kDeleteRate).value_or(0);
  return OtherRequests{seconds, seconds * *reads, seconds * failed};
}

}  // namespace

SampleReader::SampleReader(std::string cluster, const SamplerParts& parts)
    : cluster_(std::move(cluster)), parts_(parts) {}

Result<void> SampleReader::connect(MemberId member, const std::string& endpoint) {
  ETCDMON_TRY(auto options, parts_.connections.connection_options(cluster_));
  ETCDMON_TRY(auto address, net::parse_endpoint(endpoint));
  if (!address.scheme_given) address.tls = options.endpoints.front().tls;
  if (address.tls && !options.tls)
    return Error{ErrorCode::kInvalidArgument,
                 endpoint + " uses TLS, but no configured endpoint does"};
  observer_ = parts_.observer(cluster_, member);
  options.endpoints = {std::move(address)};
  options.max_message = kMaxSampleMessage;
  options.observer = observer_;
  connection_ = std::make_unique<etcd::ClusterConnection>(parts_.executor, parts_.resolver, options,
                                                          parts_.logger);
  member_ = member;
  endpoint_ = endpoint;
  return {};
}

Task<std::optional<WriteEstimate>> SampleReader::read(ReadPlan plan, MemberId member,
                                                      std::string endpoint) {
  const auto events = co_await read_events(plan, member, std::move(endpoint));
  if (!events) co_return std::nullopt;
  co_return estimate_writes(plan, *events, writers_);
}

Task<std::shared_ptr<const wire::WatchResponse>> SampleReader::read_events(ReadPlan plan,
                                                                           MemberId member,
                                                                           std::string endpoint) {
  used_at_ = steady_clock::now();
  if (member != member_ || endpoint != endpoint_) {
    co_await close();
    if (const auto connected = connect(member, endpoint); !connected) {
      on_failure(connected.error());
      co_return nullptr;
    }
  }
  const auto read =
      co_await read_revisions(*connection_, plan, observer_.get(), used_at_ + kSampleTimeout);
  if (!read) {
    on_failure(read.error());
    co_return nullptr;
  }
  if (read->took >= kSlowSample) {
    pause(kPauseAfterSlowSample,
          "the last sample took over a second, so sampling pauses for a minute");
  } else if (!std::exchange(problem_, {}).empty()) {
    parts_.logger.info("writes are being sampled again", {{"cluster", cluster_}});
  }
  co_return read->events;
}

void SampleReader::on_failure(const Error& error) {
  if (error.code == ErrorCode::kOutOfRange) return;
  // The files of the certificates may have changed.
  endpoint_.clear();
  if (etcd::is_not_authorised(error)) {
    pause(kPauseAfterDenial,
          "the monitor is not allowed to read all keys: grant its etcd user permission to read the "
          "prefix \"\", or set key_usage.writes to false");
  } else {
    const bool is_slow = error.code == ErrorCode::kDeadlineExceeded;
    pause(is_slow ? Duration(kPauseAfterSlowSample) : kPauseAfterError,
          "the last sample failed: " + error.message);
  }
}

void SampleReader::pause(Duration duration, std::string problem) {
  paused_until_ = steady_clock::now() + duration;
  if (problem == problem_) return;
  parts_.logger.info("writes are not being sampled", {{"cluster", cluster_}, {"why", problem}});
  problem_ = std::move(problem);
}

Task<> SampleReader::close() {
  endpoint_.clear();
  if (!connection_) co_return;
  co_await connection_->close();
  connection_.reset();
}

void SampleReader::reload() {
  endpoint_.clear();
  paused_until_ = {};
}

bool SampleReader::is_unused(SteadyTime now) const {
  return connection_ && now - used_at_ >= kUnusedAfter;
}

ClusterSampler::ClusterSampler(const std::string& cluster, const SamplerParts& parts,
                               ReadBudget& budget, const MemoryBudget& memory)
    : cluster_(cluster),
      parts_(parts),
      budget_(budget),
      scope_(parts.executor, parts.logger),
      log_(cluster, parts.store, parts.writer, memory, parts.logger),
      evidence_(cluster, parts, log_, scope_),
      reader_(cluster, parts),
      // The clusters do not all save at the same moment.
      saved_at_(steady_clock::now() -
                budget.save_interval() * static_cast<int>(std::hash<std::string>{}(cluster) % 100) /
                    100) {
  scope_.spawn("history of writes of " + cluster_, restore());
}

Task<> ClusterSampler::restore() {
  while (true) {
    const auto restored = co_await log_.restore(SystemClock{}.now().wall);
    if (restored) co_return;
    parts_.logger.warn("the history of writes cannot be loaded: trying again in a minute",
                       {{"cluster", cluster_}, {"why", restored.error().message}});
    co_await async::sleep_for(1min);
  }
}

void ClusterSampler::reload() {
  reader_.reload();
  if (parts_.settings.samples_writes()) return;
  schedule_ = {};
  evidence_.clear();
}

Task<> ClusterSampler::stop() {
  co_await scope_.close();
  log_.save(SystemClock{}.now().wall);
  co_await reader_.close();
}

std::string ClusterSampler::problem() const {
  if (!parts_.settings.writes) return "disabled: key_usage.writes is false";
  if (!parts_.settings.samples_writes()) return "disabled: key_usage.interval is 0";
  return source_.obstacle.empty() ? reader_.problem() : std::string(source_.obstacle);
}

void ClusterSampler::add(const model::ClusterView& view) {
  const auto now = view.observation.at;
  if (now.steady - maintained_at_ >= kMaintainEvery) maintain(view);
  follow_leases(view);
  if (auto& missing = clients_.missing; missing.add(view, log_.recent()))
    parts_.on_missing_clients(cluster_, missing.finding());
  if (!parts_.settings.samples_writes()) return;
  evidence_.add(view);
  const auto [member, obstacle] = choose_sampled_member(view, source_.member);
  if (member == nullptr) {
    source_.obstacle = obstacle;
    return;
  }
  if (std::exchange(source_.member, member->entry.id) != member->entry.id) check_ = {};
  if (!follow(*member->status, now)) return;
  follow_page(*member, now);
  sample_if_due(view, *member);
}

void ClusterSampler::follow_leases(const model::ClusterView& view) {
  auto& leases = clients_.leases;
  auto& keys = clients_.expired_keys;
  leases.add(view.observation, view.assessment);
  if (is_busy_) return;
  if (const auto expiry = leases.take_ended()) {
    clients_.missing.note_expired_keys(keys.describe(expiry->expired));
    parts_.on_lease_expiry(cluster_, *expiry,
                           describe_expiry(*expiry, std::exchange(keys, {}), cluster_));
  }
  const auto revisions = leases.take_revisions();
  if (!revisions || !parts_.settings.samples_writes()) return;
  const auto* const member = choose_sampled_member(view, source_.member).facts;
  auto permit = member != nullptr && is_cheap_to_read(*revisions)
                    ? budget_.try_start(view.observation.at.steady)
                    : nullptr;
  if (!permit) {
    keys.add_gap();
    return;
  }
  is_busy_ = true;
  scope_.spawn("keys of expired leases", read_expired_keys(*revisions, member->entry.id,
                                                           member->endpoint, std::move(permit)));
}

Task<> ClusterSampler::read_expired_keys(ExpiryRevisions revisions, MemberId member,
                                         std::string endpoint, ReadBudget::Permit permit) {
  ReadPlan plan{.first = revisions.first, .last = revisions.last};
  const auto events = co_await reader_.read_events(std::move(plan), member, std::move(endpoint));
  permit.reset();
  is_busy_ = false;
  if (events)
    clients_.expired_keys.add(revisions, *events);
  else
    clients_.expired_keys.add_gap();
}

bool ClusterSampler::follow(const model::StatusSample& status, Now now) {
  const auto& last = schedule_.last_pulse();
  const bool had_obstacle = !std::exchange(source_.obstacle, {}).empty();
  if (last) {
    if (status.received <= last->at.steady) return false;
    const auto silence = status.received - last->at.steady;
    const bool is_behind = status.revision < last->revision;
    // Another member may be a moment behind the previous one. A restored cluster stays behind.
    if (is_behind && silence < kLongestObstacle) return false;
    if (is_behind || status.cluster_id != source_.cluster ||
        (had_obstacle && silence > kLongestObstacle))
      schedule_ = {};
  }
  source_.cluster = status.cluster_id;
  schedule_.add({.at = {status.received, now.wall - (now.steady - status.received)},
                 .revision = status.revision,
                 .in_use = static_cast<double>(status.db_size_in_use.value_or(0))});
  return true;
}

void ClusterSampler::follow_page(const model::MemberFacts& member, Now now) {
  const auto& page = member.metrics;
  if (!page || std::exchange(source_.page_at, page->at) == page->at) return;
  if (!page->revision || !page->put_bytes) return;
  check_.add({.at = now.wall - (now.steady - page->at),
              .revision = static_cast<std::int64_t>(*page->revision),
              .put_bytes = *page->put_bytes});
  while (const auto difference = check_.take())
    log_.add_missed_bytes(difference->at, difference->missed_bytes);
}

void ClusterSampler::sample_if_due(const model::ClusterView& view,
                                   const model::MemberFacts& member) {
  const auto now = view.observation.at.steady;
  if (reader_.is_paused(now) || schedule_.pending_for() > kLongestUnsampled) {
    schedule_.skip();
    return;
  }
  if (is_busy_ || !schedule_.is_due(budget_.interval())) return;
  if (!schedule_.has_pending()) {
    const auto idle = schedule_.take(0, 0);
    log_.add(idle, {}, false);
    evidence_.add(idle);
    return;
  }
  if (now - member.status->received > kFreshStatus) return;
  auto permit = budget_.try_start(now);
  if (!permit) return;
  auto plan = schedule_.take(check_.revision_size(), compacted_revision(view.observation));
  if (plan.first > plan.last) return;
  is_busy_ = true;
  scope_.spawn("sample of the writes",
               sample(std::move(plan), member.entry.id, member.endpoint, std::move(permit)));
}

Task<> ClusterSampler::sample(ReadPlan plan, MemberId member, std::string endpoint,
                              ReadBudget::Permit permit) {
  const auto estimate = co_await reader_.read(plan, member, std::move(endpoint));
  permit.reset();
  is_busy_ = false;
  if (!estimate || !parts_.settings.samples_writes()) co_return;
  log_.add(plan, *estimate, parts_.keeps_keys);
  evidence_.add(plan);
  check_.add_sample(plan.last - plan.pending, plan.last, estimate->put_bytes);
  while (const auto difference = check_.take())
    log_.add_missed_bytes(difference->at, difference->missed_bytes);
  if (const auto view = parts_.views.view(cluster_)) evidence_.update(*view, SystemClock{}.now());
}

Task<> ClusterSampler::disconnect() {
  co_await reader_.close();
  is_busy_ = false;
}

void ClusterSampler::maintain(const model::ClusterView& view) {
  const auto now = view.observation.at;
  const std::chrono::duration<double> elapsed = now.steady - maintained_at_;
  maintained_at_ = now.steady;
  if (!is_busy_ && reader_.is_unused(now.steady)) {
    is_busy_ = true;
    scope_.spawn("end of sampling", disconnect());
  }
  if (now.steady - saved_at_ >=
      (log_.has_unsaved_writes() ? budget_.save_interval() : Duration(kSaveIdleEvery))) {
    saved_at_ = now.steady;
    log_.save(now.wall);
  }
  clients_.reads.add(view,
                     !parts_.work_in_progress(cluster_).empty() || parts_.counts_keys(cluster_));
  parts_.on_risen_reads(cluster_, clients_.reads.found());
  if (!parts_.settings.samples_writes()) return;
  if (const auto requests =
          elapsed < kLongestUnsampled ? other_requests_of(view, elapsed.count()) : std::nullopt)
    log_.add(now.wall, *requests);
  evidence_.review(view, now, schedule_.pending_for() >= 2 * budget_.interval());
}

}  // namespace etcdmon::prefixes
