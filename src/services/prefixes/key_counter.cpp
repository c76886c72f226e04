#include "prefixes/key_counter.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/prefix_growth.hpp"
#include "async/event.hpp"
#include "base/units.hpp"
#include "etcd/member_connections.hpp"
#include "model/member_position.hpp"
#include "prefixes/count_schedule.hpp"
#include "prefixes/growth.hpp"

namespace etcdmon::prefixes {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

namespace {

constexpr auto kRetryAfter = 10min;
constexpr auto kCheckEvery = 1min;
// For a count that has not begun. Each attempt to continue a paused one saves it.
constexpr auto kCheckObstacleEvery = 10s;
// An unfinished count is continued until then. Its first keys may have changed since.
constexpr auto kMaxCountAge = 12h;
constexpr auto kSaveCountEvery = 1min;
constexpr auto kLogCountEvery = 5min;
// Several values of the largest size that etcd accepts by default.
constexpr std::size_t kMaxUsagePage = 64U << 20U;
// An older count says nothing about the present growth.
constexpr auto kOldCount = 4 * 24h;

std::string usage_key(const std::string& cluster) {
  return "key_usage/" + cluster;
}

std::string count_key(const std::string& cluster) {
  return "key_count/" + cluster;
}

// nullopt: nothing was saved, or it is damaged.
template <class Value>
std::optional<Value> parse_saved(const std::vector<store::Record>& records, const std::string& key,
                                 const Logger& logger) {
  const auto saved = std::ranges::find(records, key, &store::Record::key);
  if (saved == records.end()) return std::nullopt;
  auto value = Value::parse(saved->body);
  if (value) return *std::move(value);
  logger.error("saved key usage cannot be read: starting over",
               {{"record", key}, {"why", value.error().message}});
  return std::nullopt;
}

Task<> close(std::unique_ptr<etcd::ClusterConnections>& connections) {
  if (!connections) co_return;
  co_await connections->close();
  connections.reset();
}

std::string explain(const Error& error) {
  if (error.code == ErrorCode::kPermissionDenied)
    return "the monitor's user is not allowed to read all keys: grant it permission to read the "
           "prefix "
           "\"\", or set key_usage.interval to 0";
  return error.message;
}

}  // namespace

struct KeyCounter::Cluster {
  std::string name;
  UsageHistory history{};
  RecentRevisions revisions{};
  CountSchedule schedule{};
  async::Event rescheduled{};
  std::string problem{};            ///< why no keys are read although a count is due
  bool is_obstructed = false;       ///< `problem` is an obstacle, which may end before the retry
  std::optional<KeyCount> count{};  ///< unfinished
  SteadyTime count_saved{};
  SteadyTime count_logged{};
  bool is_judged = false;  ///< since the start
  /// While its keys are read.
  std::unique_ptr<etcd::ClusterConnections> connections{};
  std::unique_ptr<async::TaskScope> scope{};
};

KeyCounter::KeyCounter(Parts parts) : parts_(std::move(parts)) {}
KeyCounter::~KeyCounter() = default;

Result<void> KeyCounter::reload() {
  std::vector<store::Record> records;
  if (clusters_.size() < parts_.views.clusters().size()) {
    ETCDMON_TRY(records, parts_.store.load(store::Kind::kMonitor));
  }
  for (const auto& [name, cluster] : clusters_) cluster->rescheduled.set();
  for (const auto& name : parts_.views.clusters()) {
    if (clusters_.contains(name)) continue;
    auto& cluster = *(clusters_[name] = std::make_unique<Cluster>());
    cluster.name = name;
    cluster.history = parse_saved<UsageHistory>(records, usage_key(cluster.name), parts_.logger)
                          .value_or(UsageHistory());
    cluster.schedule = CountSchedule(cluster.history, steady_clock::now());
    cluster.count = parse_saved<KeyCount>(records, count_key(cluster.name), parts_.logger);
    cluster.scope = std::make_unique<async::TaskScope>(parts_.executor, parts_.logger);
    cluster.scope->spawn("key usage of " + cluster.name, run(cluster));
  }
  return {};
}

Task<> KeyCounter::remove(std::string name) {
  auto* const cluster = find(name);
  if (cluster == nullptr) co_return;
  co_await cluster->scope->close();
  co_await close(cluster->connections);
  save_count(*cluster);
  clusters_.erase(name);
}

Task<> KeyCounter::stop() {
  for (const auto& [name, cluster] : clusters_) cluster->scope->cancel();
  while (!clusters_.empty()) co_await remove(clusters_.begin()->first);
}

void KeyCounter::add(const model::ClusterView& view) {
  auto* const cluster = find(view.cluster);
  if (cluster == nullptr) return;
  std::int64_t revision = 0;
  for (const auto& member : view.observation.members)
    if (const auto position = model::position_of(member))
      revision = std::max(revision, position->revision);
  if (revision > 0) cluster->revisions.add({view.observation.at.steady, revision});
  if (cluster->schedule.follow(view)) cluster->rescheduled.set();
  // The findings of the time before a restart.
  if (!cluster->is_judged && view.metrics.db_quota) {
    cluster->is_judged = true;
    judge(*cluster);
  }
}

KeyCounter::Cluster* KeyCounter::find(std::string_view name) const {
  const auto found = clusters_.find(name);
  return found == clusters_.end() ? nullptr : found->second.get();
}

bool KeyCounter::is_counting(std::string_view cluster) const {
  const auto* const found = find(cluster);
  return found != nullptr && found->connections;
}

std::optional<WallTime> KeyCounter::next_at(const Cluster& cluster) const {
  return cluster.schedule.next_at(SystemClock{}.now(), parts_.settings.interval);
}

CountedMember KeyCounter::choose_member(const Cluster& cluster, MemberId current) const {
  if (parts_.settings.interval == 0s) return {.obstacle = "key_usage.interval is 0"};
  if (auto work = parts_.work_in_progress(cluster.name); !work.empty())
    return {.obstacle = std::move(work)};
  const auto view = parts_.views.view(cluster.name);
  if (!view) return {.obstacle = "the cluster has not been checked yet"};
  return choose_counted_member(*view, steady_clock::now(), current);
}

Task<> KeyCounter::run(Cluster& cluster) {
  while (true) {
    cluster.rescheduled.reset();
    const auto next = next_at(cluster);
    const auto now = SystemClock{}.now().wall;
    if (next && *next <= now) {
      co_await measure(cluster);
      continue;
    }
    // The size may have returned to that of the last count.
    if (!cluster.count && !cluster.schedule.is_retrying(steady_clock::now()))
      cluster.problem.clear();
    // The last count may have become too old, or counts are off now.
    if (cluster.is_judged) judge(cluster);
    // The wall clock may change.
    const auto wait = next ? std::min<Duration>(*next - now, kCheckEvery) : kCheckEvery;
    co_await cluster.rescheduled.wait_until(steady_clock::now() + wait);
  }
}

Task<> KeyCounter::measure(Cluster& cluster) {
  cluster.is_obstructed = false;
  if (places_.available() == 0) cluster.problem = "waiting for the key count of another cluster";
  const auto place = co_await places_.acquire(Deadline::max());
  const auto member = choose_member(cluster);
  if (!member.obstacle.empty()) {
    postpone(cluster, {ErrorCode::kFailedPrecondition, member.obstacle});
    co_return;
  }
  cluster.problem.clear();
  const auto read = co_await read_keys(cluster, member);
  co_await close(cluster.connections);
  if (!read) {
    postpone(cluster, read.error());
    co_return;
  }
  auto measurement = cluster.count->counter.take(cluster.count->begun);
  measurement.database = cluster.count->database;
  cluster.history.add(measurement);
  cluster.schedule.counted(cluster.history, steady_clock::now());
  cluster.count.reset();
  parts_.writer.add(store::Change{
      .put = {{store::Kind::kMonitor, usage_key(cluster.name), cluster.history.to_json()}},
      .remove = {{store::Kind::kMonitor, count_key(cluster.name)}}});
  judge(cluster);
}

void KeyCounter::postpone(Cluster& cluster, const Error& why) const {
  const bool is_obstacle = why.code == ErrorCode::kFailedPrecondition;
  const Duration pause = cluster.count ? Duration(kCheckEvery) : kCheckObstacleEvery;
  cluster.schedule.retry_at(steady_clock::now() + (is_obstacle ? pause : kRetryAfter));
  auto problem = explain(why);
  if (problem != cluster.problem)
    parts_.logger.info(cluster.count ? "the key count is paused" : "the keys cannot be counted now",
                       {{"cluster", cluster.name}, {"why", problem}});
  cluster.problem = std::move(problem);
  cluster.is_obstructed = is_obstacle;
  save_count(cluster);
}

void KeyCounter::save_count(Cluster& cluster) const {
  if (!cluster.count) return;
  cluster.count_saved = steady_clock::now();
  parts_.writer.add(store::Change{
      .put = {{store::Kind::kMonitor, count_key(cluster.name), cluster.count->to_json()}}});
}

void KeyCounter::begin_count(Cluster& cluster) const {
  const auto now = SystemClock{}.now().wall;
  const bool is_recent =
      cluster.count && cluster.count->begun <= now && now - cluster.count->begun < kMaxCountAge;
  if (!is_recent)
    cluster.count = KeyCount{.begun = now,
                             .counter = UsageCounter(cluster.history.merged()),
                             .database = cluster.schedule.size()};
}

Task<Result<void>> KeyCounter::read_keys(Cluster& cluster, CountedMember member) {
  auto options = parts_.connections.connection_options(cluster.name);
  if (!options) co_return std::move(options).error();
  options->max_message = kMaxUsagePage;
  cluster.connections = std::make_unique<etcd::ClusterConnections>(
      parts_.executor, parts_.resolver,
      etcd::ClusterConnections::Options{.connection = *std::move(options)}, parts_.logger);
  const auto connection = cluster.connections->connect_to_member(member.endpoint);
  if (!connection) co_return connection.error();
  begin_count(cluster);
  const auto begun = steady_clock::now();
  cluster.count_logged = cluster.count_saved = begun;
  parts_.logger.info("counting the keys",
                     {{"cluster", cluster.name},
                      {"member", member.endpoint},
                      {"counted_before", cluster.count->counter.counts().total.keys}});
  PrefixReader reader(**connection, cluster.revisions, *cluster.count,
                      {.bytes_per_second = parts_.settings.bytes_per_second.value,
                       .obstacle =
                           [this, &cluster, id = member.id] {
                             report_progress(cluster);
                             return choose_member(cluster, id).obstacle;
                           },
                       .is_gentle = member.is_needed_for_writes});
  auto read = co_await reader.read();
  const auto& cost = reader.cost();
  if (read)
    parts_.logger.info("keys counted",
                       {{"cluster", cluster.name},
                        {"member", member.endpoint},
                        {"keys", cluster.count->counter.counts().total.keys},
                        {"requests", cost.requests},
                        {"read", human_bytes(static_cast<std::uint64_t>(cost.bytes))},
                        {"took", human_duration(steady_clock::now() - begun)},
                        {"member_busy", human_duration(cost.busy)}});
  co_return read;
}

void KeyCounter::report_progress(Cluster& cluster) const {
  const auto now = steady_clock::now();
  if (now - cluster.count_saved >= kSaveCountEvery) save_count(cluster);
  if (now - cluster.count_logged < kLogCountEvery) return;
  cluster.count_logged = now;
  parts_.logger.info("counting the keys", {{"cluster", cluster.name},
                                           {"counted", cluster.count->counter.counts().total.keys},
                                           {"of", cluster.count->expected}});
}

void KeyCounter::judge(const Cluster& cluster) const {
  const auto view = parts_.views.view(cluster.name);
  if (!view || !view->metrics.db_quota) return;
  std::vector<alert::Finding> findings;
  const auto quota = static_cast<double>(*view->metrics.db_quota);
  const bool is_current = next_at(cluster) && !cluster.history.empty() &&
                          SystemClock{}.now().wall - cluster.history.times().back() < kOldCount;
  if (is_current) {
    for (const auto& growth : find_unusual_growth(cluster.history, quota))
      findings.push_back(alert::describe_growth(growth, cluster.name));
  }
  parts_.on_findings(cluster.name, std::move(findings));
}

Result<void> KeyCounter::request_count(std::string_view name) {
  auto* const cluster = find(name);
  if (cluster == nullptr) return Error{ErrorCode::kFailedPrecondition, "the cluster was removed"};
  if (const auto member = choose_member(*cluster); !member.obstacle.empty())
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("the keys cannot be counted now: {}", member.obstacle)};
  cluster->schedule.request(steady_clock::now());
  cluster->rescheduled.set();
  return {};
}

KeyUsage KeyCounter::key_usage(std::string_view name) const {
  const auto& cluster = *find(name);
  const auto next = next_at(cluster);
  KeyUsage usage{.history = cluster.history,
                 .next_at = cluster.connections ? std::nullopt : next,
                 .problem = next ? cluster.problem : "disabled: key_usage.interval is 0",
                 .outdated = cluster.schedule.why_outdated(SystemClock{}.now().wall,
                                                           parts_.settings.interval)};
  if (next && cluster.is_obstructed && !cluster.problem.empty())
    usage.problem = choose_member(cluster).obstacle;
  if (next && cluster.count)
    usage.progress = CountProgress{.begun = cluster.count->begun,
                                   .keys = cluster.count->counter.counts().total.keys,
                                   .expected = cluster.count->expected};
  return usage;
}

}  // namespace etcdmon::prefixes
