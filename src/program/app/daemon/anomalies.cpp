#include "app/daemon/anomalies.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/reported.hpp"
#include "app/daemon/cluster_access.hpp"
#include "app/daemon/event_publisher.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/notifications.hpp"
#include "collect/schedule.hpp"
#include "insight/anomalies/cluster_anomalies.hpp"
#include "store/history/history_recorder.hpp"

namespace etcdmon::app {

namespace {

using insight::Anomaly;
using insight::ClusterAnomalies;
using insight::WatchedMetric;

constexpr std::chrono::hours kSaveSeriesEvery{1};
constexpr std::chrono::days kLearnFrom{30};
// Rates and quantiles near such an event are no usual values.
constexpr std::chrono::minutes kNearDisturbance{10};

// The daily cycle of a month, in as many queries as the limit of points requires.
constexpr Duration kQuerySpan =
    ClusterAnomalies::kInterval * static_cast<int>(store::kMaxMetricsPoints - 1);

bool is_near(const std::vector<WallTime>& times, WallTime at) {
  return std::ranges::any_of(times, [&](WallTime time) {
    return at > time - kNearDisturbance && at < time + kNearDisturbance;
  });
}

}  // namespace

Anomalies::Anomalies(const Insight::Parts& parts) : parts_(parts) {}

Result<void> Anomalies::reload() {
  std::vector<store::Record> records;
  if (clusters_.size() < parts_.settings.clusters.size()) {
    ETCDMON_TRY(records, parts_.state.store().load(store::Kind::kMonitor));
    std::ranges::sort(records, {}, &store::Record::key);
  }
  for (auto& [name, cluster] : clusters_) cluster.anomalies.set_settings(parts_.settings.anomalies);
  for (const auto& configured : parts_.settings.clusters) {
    if (!clusters_.contains(configured.name)) add_cluster(configured.name, records);
  }
  for (auto& [name, cluster] : clusters_)
    cluster.scope->spawn("history of " + name, learn_from_history(cluster));
  return {};
}

void Anomalies::add_cluster(const std::string& name, const std::vector<store::Record>& records) {
  auto& cluster =
      clusters_.emplace(name, Cluster{ClusterAnomalies(name, parts_.settings.anomalies)})
          .first->second;
  const auto folder = cluster.anomalies.folder();
  auto record = std::ranges::lower_bound(records, folder, {}, &store::Record::key);
  for (; record != records.end() && record->key.starts_with(folder); ++record) {
    if (const auto restored = cluster.anomalies.restore(*record); !restored)
      parts_.logger.warn("ignoring the saved anomaly baseline; it will be learned again",
                         {{"record", record->key}, {"why", restored.error().message}});
  }
  for (const auto& series : cluster.anomalies.series_records()) cluster.saved.insert(series.key);
  // The records of thousands of clusters would otherwise be in memory at the same time.
  cluster.save_at = std::chrono::steady_clock::now() + collect::phase_of(name, kSaveSeriesEvery);
  cluster.scope = std::make_unique<async::TaskScope>(parts_.executor, parts_.logger);
  update_alerts(cluster);
}

Task<> Anomalies::remove(std::string name) {
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) co_return;
  co_await found->second.scope->close();
  save_series(found->second);
  clusters_.erase(found);
}

Task<> Anomalies::stop() {
  for (auto& [name, cluster] : clusters_) cluster.scope->cancel();
  while (!clusters_.empty()) co_await remove(clusters_.begin()->first);
}

Task<> Anomalies::learn_from_history(Cluster& cluster) {
  // The detector has already seen all values of this run.
  if (!parts_.history.is_persistent()) co_return;
  const auto metrics = cluster.anomalies.metrics();
  for (const auto* const metric : metrics) co_await learn_from_history(cluster, *metric);
}

Task<> Anomalies::learn_from_history(Cluster& cluster, const WatchedMetric& metric) {
  const auto now = clock_.now().wall;
  auto from = now - kLearnFrom;
  bool is_known = false;
  auto oldest = now;
  for (const auto& [key, series] : cluster.anomalies.series()) {
    if (key.first != &metric || !series.last_at()) continue;
    oldest = std::min(oldest, *series.last_at());
    is_known = true;
  }
  if (is_known) from = std::max(from, oldest);
  const auto name = cluster.anomalies.cluster();
  const auto disturbed = co_await disturbances(name, from);
  const bool is_of_cluster = metric.extent == WatchedMetric::Extent::kCluster;
  for (; from < now; from += kQuerySpan) {
    store::MetricsQuery range{.cluster = name,
                              .metric = metric.metric,
                              .from = from,
                              .to = std::min(now, from + kQuerySpan),
                              .step = ClusterAnomalies::kInterval};
    auto found = co_await parts_.history.log().query(std::move(range));
    // Without a history, the detector needs two days.
    if (!found) co_return;
    for (const auto& series : found->series) {
      if (series.member.none() != is_of_cluster) continue;
      for (const auto& point : series.points) {
        const auto at = point.at + found->step;
        if (at < now && !is_near(disturbed, at))
          cluster.anomalies.learn(metric, series.member, is_of_cluster ? "" : series.member_name,
                                  at, point.last);
      }
      co_await async::yield();
    }
  }
}

Task<std::vector<WallTime>> Anomalies::disturbances(std::string cluster, WallTime from) {
  constexpr std::size_t kMostEvents = 1000;
  store::EventQuery query{
      .clusters = {std::move(cluster)},
      .types = {"member_restarted", "member_down", "member_up", "defrag_started", "defrag_ended",
                std::string(store::kBenchmarkEnded)},
      .from = from,
      .limit = kMostEvents};
  const auto page = co_await parts_.history.log().events(std::move(query));
  std::vector<WallTime> times;
  for (const auto& event : page.events) times.push_back(event.at);
  co_return times;
}

void Anomalies::add(const model::ClusterView& view) {
  const auto found = clusters_.find(view.cluster);
  if (found == clusters_.end()) return;
  auto& cluster = found->second;
  const auto changes = cluster.anomalies.add(view, parts_.access.is_benchmarked(view.cluster));
  if (!changes.empty()) {
    save(cluster, changes);
    update_alerts(cluster);
  }
  for (const auto& anomaly : changes.alerts) {
    const auto& first = anomaly.series.front();
    parts_.events.publish({.kind = model::EventKind::kAnomalyFound,
                           .cluster = view.cluster,
                           .member = first.member_id,
                           .subject = first.member_id.none() ? view.cluster : first.member,
                           .text = summary(anomaly),
                           .at = view.observation.at.wall});
  }
  // Without a file, the records would only be a second copy in memory.
  const bool is_kept = parts_.state.has_file() || parts_.state.fleet() != nullptr;
  if (is_kept && view.observation.at.steady >= cluster.save_at) save_series(cluster);
}

void Anomalies::save(const Cluster& cluster, const insight::AnomalyChanges& changes) {
  store::Change change;
  for (const auto& anomaly : changes.changed)
    change.put.push_back(cluster.anomalies.record_of(anomaly));
  for (const auto& id : changes.removed) change.remove.push_back(cluster.anomalies.key_of(id));
  parts_.state.writer().add(std::move(change));
}

void Anomalies::save_series(Cluster& cluster) {
  cluster.save_at = std::chrono::steady_clock::now() + kSaveSeriesEvery;
  store::Change change{.put = cluster.anomalies.series_records()};
  auto old = std::exchange(cluster.saved, {});
  for (const auto& record : change.put) {
    old.erase(record.key);
    cluster.saved.insert(record.key);
  }
  for (const auto& key : old) change.remove.push_back({.kind = store::Kind::kMonitor, .key = key});
  if (!change.empty()) parts_.state.writer().add(std::move(change));
}

void Anomalies::update_alerts(const Cluster& cluster) const {
  const auto now = clock_.now();
  std::vector<alert::Finding> findings;
  for (const auto& anomaly : cluster.anomalies.anomalies()) {
    if (!anomaly.is_alert || anomaly.ended) continue;
    auto& finding = findings.emplace_back(finding_of(anomaly));
    finding.since = now.steady - std::max(Duration(0), Duration(now.wall - anomaly.began()));
  }
  auto* const context = parts_.clusters.find(cluster.anomalies.cluster());
  if (context != nullptr) context->set_findings(alert::kAnomaly, std::move(findings));
}

std::string Anomalies::page(const std::string& cluster, std::optional<WallTime> from,
                            std::optional<WallTime> to) const {
  return make_page(clusters_.at(cluster).anomalies, from, to, clock_.now().wall);
}

Result<void> Anomalies::mute(const Series& series, std::optional<WallTime> until) {
  const auto* const metric = insight::find_watched_metric(series.metric);
  if (metric == nullptr) return insight::unknown_metric(series.metric);
  const auto view = parts_.clusters.view(series.cluster);
  if (!series.member.empty() && !view)
    return Error{ErrorCode::kUnavailable,
                 fmt::format("the members of {} are not known yet", series.cluster)};
  if (!series.member.empty() &&
      std::ranges::none_of(view->observation.members, [&](const model::MemberFacts& facts) {
        return alert::subject_of(facts) == series.member;
      }))
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("member: {} has no member \"{}\"", series.cluster, series.member)};
  auto& anomalies = clusters_.at(series.cluster).anomalies;
  anomalies.mute({.metric = metric, .member = series.member, .until = until});
  parts_.state.writer().add(store::Change{.put = {anomalies.mutes_record()}});
  return {};
}

Result<void> Anomalies::unmute(const Series& series) {
  auto& anomalies = clusters_.at(series.cluster).anomalies;
  const auto* const metric = insight::find_watched_metric(series.metric);
  if (metric == nullptr || !anomalies.unmute(*metric, series.member))
    return Error{ErrorCode::kNotFound,
                 fmt::format("{}{}{} is not muted", series.metric,
                             series.member.empty() ? "" : " of ", series.member)};
  parts_.state.writer().add(store::Change{.put = {anomalies.mutes_record()}});
  return {};
}

}  // namespace etcdmon::app
