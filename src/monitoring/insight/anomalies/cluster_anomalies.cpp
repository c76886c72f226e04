#include "insight/anomalies/cluster_anomalies.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"
#include "insight/anomalies/anomaly_json.hpp"

namespace etcdmon::insight {

using nlohmann::json;
using nlohmann::ordered_json;

namespace {

constexpr std::chrono::minutes kWindow{10};

bool is_being_defragmented(const model::MemberAssessment& member, const model::MemberView& view) {
  return member.reach == model::Reach::kDefragmenting ||
         view.values.get(model::Metric::kDefragInflight).value_or(0) > 0;
}

using Extent = WatchedMetric::Extent;

// Of members that have left.
constexpr std::chrono::days kForgetAfter{30};
constexpr std::string_view kSeriesFolder = "series";
constexpr std::string_view kFoundFolder = "found";
constexpr std::string_view kMuted = "muted";

std::vector<const WatchedMetric*> metrics_of(const AnomalySettings& settings) {
  std::vector<const WatchedMetric*> metrics;
  for (const auto& name : settings.metrics) {
    const auto* const metric = find_watched_metric(name);
    if (metric != nullptr && std::ranges::find(metrics, metric) == metrics.end())
      metrics.push_back(metric);
  }
  return metrics;
}

// On an idle cluster, one failed request is a large share of the last five minutes.
std::optional<double> total_to_watch(const model::MetricValues& totals, model::Metric metric) {
  constexpr double kLeastFailuresPerSecond = 10.0 / 300;
  const auto value = totals.get(metric);
  if (metric != model::Metric::kErrorRatio || !value) return value;
  const auto rate = totals.get(model::Metric::kRequestRate);
  return rate && *value * *rate < kLeastFailuresPerSecond ? 0 : *value;
}

std::string folder_of(const std::string& cluster, std::string_view folder) {
  return fmt::format("anomalies/{}/{}/", cluster, folder);
}

ordered_json time_text(std::optional<WallTime> time) {
  return time ? ordered_json(to_rfc3339(*time)) : ordered_json();
}

ordered_json document_of(const ClusterAnomalies& anomalies, const WatchedMetric& metric,
                         MemberId member, const SeriesWatch& series, WallTime now) {
  const auto* const mute = anomalies.find_mute(metric, series.member(), now);
  const auto missing = SeriesWatch::kFirstValues -
                       std::min<std::uint64_t>(series.values(), SeriesWatch::kFirstValues);
  ordered_json document{{"metric", metric.name()},
                        {"text", metric.text},
                        {"member", nullptr},
                        {"member_id_hex", nullptr},
                        {"state", name_of(series.state(now))},
                        {"muted", mute != nullptr},
                        {"muted_until", mute == nullptr ? ordered_json() : time_text(mute->until)},
                        {"values", series.values()},
                        {"missing_values", missing},
                        {"last_at", time_text(series.last_at())}};
  if (member.none()) return document;
  document["member"] = series.member();
  document["member_id_hex"] = to_hex(member);
  return document;
}

ordered_json mark_of(const Anomaly& anomaly, const ordered_json& series) {
  ordered_json mark{{"anomaly_id", anomaly.id}};
  for (const auto* const name : {"metric", "member", "member_id_hex", "began_at", "last_at",
                                 "value", "expected_min", "expected_max", "score", "why"})
    mark[name] = series.at(name);
  return mark;
}

}  // namespace

void Disturbances::add(const model::ClusterView& view, bool is_benchmarked) {
  const auto now = view.observation.at.steady;
  bool is_disturbed = !until_ || is_benchmarked;
  const auto& judged = view.assessment.members;
  for (std::size_t i = 0; i < std::min(judged.size(), view.members.size()); ++i) {
    if (judged[i].id.none() || judged[i].state.contact == model::Contact::kUntried) continue;
    auto& member = members_[judged[i].id];
    const bool is_up = judged[i].state.responds();
    if (!is_up) member.until = now + kWindow;
    const auto start = view.members[i].values.get(model::Metric::kProcessStartTime);
    // A member that stays down disturbs the others only at first.
    is_disturbed = is_disturbed || is_up != member.is_up ||
                   (start && member.process_start && *start != *member.process_start) ||
                   is_being_defragmented(judged[i], view.members[i]);
    member.is_up = is_up;
    if (start) member.process_start = start;
  }
  if (is_disturbed) until_ = now + kWindow;
}

bool Disturbances::affect(MemberId member, SteadyTime now) const {
  if (!until_ || now < *until_) return true;
  const auto found = members_.find(member);
  return found != members_.end() && now < found->second.until;
}

ClusterAnomalies::ClusterAnomalies(std::string cluster, const AnomalySettings& settings)
    : cluster_(std::move(cluster)),
      metrics_(metrics_of(settings)),
      alert_score_(settings.alert_score),
      anomalies_(cluster_) {}

void ClusterAnomalies::set_settings(const AnomalySettings& settings) {
  metrics_ = metrics_of(settings);
  std::erase_if(series_, [&](const auto& entry) {
    return std::ranges::find(metrics_, entry.first.first) == metrics_.end();
  });
  if (settings.alert_score == alert_score_) return;
  alert_score_ = settings.alert_score;
  for (auto& series : series_ | std::views::values) series.set_alert_score(alert_score_);
}

AnomalyChanges ClusterAnomalies::add(const model::ClusterView& view, bool is_benchmarked) {
  disturbances_.add(view, is_benchmarked);
  const auto& now = view.observation.at;
  const auto interval = now.wall.time_since_epoch() / kInterval;
  const bool is_due = last_interval_ && interval != *last_interval_;
  last_interval_ = interval;
  if (!is_due) return {};
  std::vector<UnusualValue> unusual;
  const auto members = std::min(view.members.size(), view.observation.members.size());
  for (const auto* const metric : metrics_) {
    if (metric->extent == Extent::kCluster) {
      watch(*metric, {}, {}, total_to_watch(view.metrics.totals, metric->metric), now, unusual);
      continue;
    }
    for (std::size_t i = 0; i < members; ++i) {
      const auto& facts = view.observation.members[i];
      if (facts.entry.id.none()) continue;
      watch(*metric, facts.entry.id, alert::subject_of(facts),
            view.members[i].values.get(metric->metric), now, unusual);
    }
  }
  forget_old_series(now.wall);
  return anomalies_.add(now.wall, std::move(unusual), members);
}

void ClusterAnomalies::forget_old_series(WallTime now) {
  // Compared with the newest value: a clock that is ahead makes all values look old.
  WallTime newest{};
  for (const auto& series : series_ | std::views::values) {
    const auto last = series.last_at();
    if (last && *last <= now) newest = std::max(newest, *last);
  }
  std::erase_if(series_, [&](const auto& entry) {
    const auto last = entry.second.last_at();
    return last && newest - *last > kForgetAfter;
  });
}

void ClusterAnomalies::watch(const WatchedMetric& metric, MemberId member, const std::string& name,
                             std::optional<double> value, const Now& now,
                             std::vector<UnusualValue>& unusual) {
  // A metric that this cluster does not have needs no series.
  if (!value || disturbances_.affect(member, now.steady)) return;
  auto& series = series_of(metric, member, name);
  series.set_member(name);
  const auto reading = series.add(now.wall, *value);
  if (reading && find_mute(metric, name, now.wall) == nullptr)
    unusual.push_back({.metric = &metric,
                       .member_id = member,
                       .member = name,
                       .value = *value,
                       .reading = *reading});
}

SeriesWatch& ClusterAnomalies::series_of(const WatchedMetric& metric, MemberId member,
                                         const std::string& name) {
  return series_.try_emplace({&metric, member}, metric, name, alert_score_).first->second;
}

void ClusterAnomalies::learn(const WatchedMetric& metric, MemberId member, const std::string& name,
                             WallTime at, double value) {
  // The settings may have changed while the history was read.
  if (std::ranges::find(metrics_, &metric) == metrics_.end()) return;
  auto& series = series_of(metric, member, name);
  if (!series.last_at() || *series.last_at() < at) static_cast<void>(series.add(at, value));
}

void ClusterAnomalies::mute(Mute mute) {
  unmute(*mute.metric, mute.member);
  mutes_.push_back(std::move(mute));
}

bool ClusterAnomalies::unmute(const WatchedMetric& metric, std::string_view member) {
  return std::erase_if(mutes_, [&](const Mute& mute) {
           return mute.metric == &metric && mute.member == member;
         }) > 0;
}

const ClusterAnomalies::Mute* ClusterAnomalies::find_mute(const WatchedMetric& metric,
                                                          std::string_view member,
                                                          WallTime now) const {
  const auto found = std::ranges::find_if(mutes_, [&](const Mute& mute) {
    return mute.metric == &metric && (mute.member.empty() || mute.member == member) &&
           (!mute.until || now < *mute.until);
  });
  return found == mutes_.end() ? nullptr : &*found;
}

std::vector<store::Record> ClusterAnomalies::series_records() const {
  std::vector<store::Record> records;
  for (const auto& [key, series] : series_) {
    const auto& [metric, member] = key;
    records.push_back({.kind = store::Kind::kMonitor,
                       .key = fmt::format("{}{}/{}", folder_of(cluster_, kSeriesFolder),
                                          metric->name(), to_hex(member)),
                       .body = series.save()});
  }
  return records;
}

std::string ClusterAnomalies::folder() const {
  return fmt::format("anomalies/{}/", cluster_);
}

store::Record ClusterAnomalies::mutes_record() const {
  auto list = json::array();
  for (const auto& [metric, member, until] : mutes_)
    list.push_back({{"metric", metric->name()},
                    {"member", member},
                    {"until", until ? json(to_rfc3339(*until)) : json()}});
  return {.kind = store::Kind::kMonitor,
          .key = folder_of(cluster_, kMuted),
          .body = list.dump(-1, ' ', false, json::error_handler_t::replace)};
}

store::RecordKey ClusterAnomalies::key_of(const std::string& anomaly_id) const {
  return {.kind = store::Kind::kMonitor, .key = folder_of(cluster_, kFoundFolder) + anomaly_id};
}

store::Record ClusterAnomalies::record_of(const Anomaly& anomaly) const {
  return {.kind = store::Kind::kMonitor, .key = key_of(anomaly.id).key, .body = to_json(anomaly)};
}

Result<void> ClusterAnomalies::restore(const store::Record& record) {
  if (record.key.starts_with(folder_of(cluster_, kFoundFolder))) {
    ETCDMON_TRY(auto anomaly, parse_anomaly(record.body));
    anomalies_.restore(std::move(anomaly));
    return {};
  }
  if (record.key == folder_of(cluster_, kMuted)) return restore_mutes(record.body);
  const auto folder = folder_of(cluster_, kSeriesFolder);
  if (!record.key.starts_with(folder)) return {};
  // METRIC/MEMBER_ID
  const auto rest = std::string_view(record.key).substr(folder.size());
  const auto name = rest.substr(0, rest.find('/'));
  const auto* const metric = find_watched_metric(name);
  if (std::ranges::find(metrics_, metric) == metrics_.end()) return {};
  const auto member = parse_hex(rest.substr(std::min(name.size() + 1, rest.size())));
  if (!member) return Error{ErrorCode::kDataLoss, "unexpected key"};
  ETCDMON_TRY(auto series, SeriesWatch::restore(*metric, alert_score_, record.body));
  series_.insert_or_assign({metric, MemberId{*member}}, std::move(series));
  return {};
}

Result<void> ClusterAnomalies::restore_mutes(std::string_view saved) {
  try {
    for (const auto& entry : json::parse(saved)) {
      const auto* const metric = find_watched_metric(entry.at("metric").get<std::string>());
      if (metric == nullptr) continue;
      Mute mute{.metric = metric, .member = entry.at("member")};
      if (const auto& until = entry.at("until"); !until.is_null())
        mute.until = parse_rfc3339(until.get<std::string>()).value();
      mutes_.push_back(std::move(mute));
    }
    return {};
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss, fmt::format("the muted series: {}", error.what())};
  }
}

std::string make_page(const ClusterAnomalies& anomalies, std::optional<WallTime> from,
                      std::optional<WallTime> to, WallTime now) {
  auto findings = ordered_json::array();
  auto marks = ordered_json::array();
  for (const auto& anomaly : anomalies.anomalies() | std::views::reverse) {
    if ((from && anomaly.ended && *anomaly.ended < *from) || (to && anomaly.began() > *to))
      continue;
    auto document = ordered_json::parse(to_json(anomaly));
    for (const auto& series : document["series"]) marks.push_back(mark_of(anomaly, series));
    if (anomaly.is_alert) findings.push_back(std::move(document));
  }
  auto series = ordered_json::array();
  for (const auto& [key, watch] : anomalies.series())
    series.push_back(document_of(anomalies, *key.first, key.second, watch, now));
  const ordered_json page{{"cluster", anomalies.cluster()},
                          {"findings", std::move(findings)},
                          {"marks", std::move(marks)},
                          {"series", std::move(series)}};
  return page.dump(-1, ' ', false, ordered_json::error_handler_t::replace);
}

}  // namespace etcdmon::insight
