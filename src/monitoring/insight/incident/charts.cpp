#include "insight/incident/charts.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "alert/problem/problem.hpp"
#include "alert/rules/rule.hpp"
#include "insight/incident/timeline.hpp"
#include "insight/incident/times.hpp"

namespace etcdmon::insight {

namespace {

using model::CauseKind;
using model::Metric;
using std::chrono::minutes;

// Traffic is added only up to the first number.
constexpr std::size_t kUsualCharts = 4;
constexpr std::size_t kMostCharts = 6;
// The margin grows in steps, so that the period of an open incident rarely changes.
constexpr std::array kChartMargins{minutes(2), minutes(5), minutes(15), kShownBefore};
// Space runs out after the writes that used it, and then all writes fail.
constexpr minutes kFillingTime{5};
// A rise of the load is noticed this much later at most.
constexpr minutes kNoticingTime{1};

template <Metric... Metrics>
constexpr std::array<Metric, sizeof...(Metrics)> kMetricList{Metrics...};

// Of the other metrics, the sum over the cluster matters.
bool differs_by_member(Metric metric) {
  using enum Metric;
  return model::metric_definitions()[static_cast<std::size_t>(metric)].total ==
             model::MetricTotal::kLargest ||
         metric == kCpuCores || metric == kClientSendRate || metric == kSlowWatchers ||
         metric == kPeerReceiveRate || metric == kHeartbeatFailureRate;
}

bool measures_space(const IncidentChart& chart) {
  using enum Metric;
  return chart.metric == kDbSize || chart.metric == kDbSizeIn4h || chart.metric == kDiskFree;
}

void add_chart(std::vector<IncidentChart>& charts, Metric metric, std::string member = {}) {
  // Which members were up is shown above all charts.
  if (metric == Metric::kUp || charts.size() == kMostCharts ||
      std::ranges::find(charts, metric, &IncidentChart::metric) != charts.end())
    return;
  const bool by_member = member.empty() && differs_by_member(metric);
  charts.push_back({.metric = metric, .member = std::move(member), .by_member = by_member});
}

void add_cause_charts(std::vector<IncidentChart>& charts, const model::Diagnosis& cause) {
  for (const auto metric : metrics_behind(cause.kind)) add_chart(charts, metric);
  for (const auto& evidence : cause.evidence) {
    if (const auto metric = model::parse_metric(evidence.metric))
      add_chart(charts, *metric, evidence.member);
  }
}

void add_effect_charts(std::vector<IncidentChart>& charts, const model::Incident& incident) {
  const auto& effect = incident.effect;
  if (const auto chart = alert::chart_of(effect.rule)) {
    const auto subject = alert::member_in(effect.subject);
    const bool shows_all = subject == incident.cluster || differs_by_member(chart->metric);
    add_chart(charts, chart->metric, shows_all ? std::string() : subject);
  }
  if (effect.level == model::Impact::kSlow) add_chart(charts, Metric::kProbeReadP50);
  if (effect.level == model::Impact::kSomeFail || effect.level == model::Impact::kWritesFail)
    add_chart(charts, Metric::kErrorRatio);
  if (incident.expired_leases > 0) add_chart(charts, Metric::kLeases);
}

minutes margin_for(Duration length) {
  const auto* const enough =
      std::ranges::find_if(kChartMargins, [length](minutes each) { return 4 * each >= length; });
  return enough == kChartMargins.end() ? kChartMargins.back() : *enough;
}

}  // namespace

std::span<const Metric> metrics_behind(CauseKind kind) {
  using enum Metric;
  switch (kind) {
    case CauseKind::kDisk:
      return kMetricList<kWalFsyncP99, kBackendCommitP99>;
    case CauseKind::kDiskFull:
      return kMetricList<kDiskFree, kDbSize>;
    case CauseKind::kDatabase:
    case CauseKind::kQuota:
      return kMetricList<kDbSize, kDbSizeInUse, kClientReceiveRate, kKeys>;
    case CauseKind::kCompaction:
      return kMetricList<kBackendCommitP99, kDbSizeInUse>;
    case CauseKind::kDefragmentation:
      return kMetricList<kDbSize, kBackendCommitP99>;
    case CauseKind::kLargeReads:
      return kMetricList<kClientSendRate, kReadRequestRate, kCpuCores>;
    case CauseKind::kLoad:
    case CauseKind::kBenchmark:
      return kMetricList<kRequestRate, kClientReceiveRate, kCpuCores, kWalFsyncP99>;
    case CauseKind::kBackup:
      return kMetricList<kClientSendRate, kBackendCommitP99>;
    case CauseKind::kSnapshot:
      return kMetricList<kPeerReceiveRate, kApplyLag>;
    case CauseKind::kWatcher:
      return kMetricList<kSlowWatchers, kPendingEvents, kEventRate>;
    case CauseKind::kCpu:
      return kMetricList<kCpuCores, kScrapeDuration>;
    case CauseKind::kMemory:
      return kMetricList<kResidentMemory>;
    case CauseKind::kNetwork:
      return kMetricList<kPeerRttP99, kPeerReceiveRate>;
    case CauseKind::kLeader:
      return kMetricList<kLeaderChangesSeen, kHeartbeatFailureRate>;
    case CauseKind::kData:
      return kMetricList<kRevision, kKeys>;
    case CauseKind::kErrors:
      return kMetricList<kErrorRatio>;
    case CauseKind::kLatency:
      return kMetricList<kProbeReadP50>;
    case CauseKind::kUnknown:
    case CauseKind::kCertificate:
    case CauseKind::kChange:
    case CauseKind::kClock:
    case CauseKind::kMonitor:
    case CauseKind::kMember:
    case CauseKind::kMemberDown:
    case CauseKind::kAlert:
    case CauseKind::kAnomaly:
    case CauseKind::kOther:
      break;
  }
  return {};
}

IncidentCharts charts_of(const model::Incident& incident, WallTime now,
                         std::optional<WallTime> last_end) {
  IncidentCharts shown;
  const auto& analysis = incident.analysis;
  if (analysis) add_cause_charts(shown.charts, analysis->cause);
  add_effect_charts(shown.charts, incident);
  shown.is_about_space = std::ranges::any_of(shown.charts, measures_space);
  for (const auto metric : {Metric::kWriteRequestRate, Metric::kReadRequestRate}) {
    if (shown.charts.size() < kUsualCharts) add_chart(shown.charts, metric);
  }
  auto start = times_of(incident, now).began;
  if (analysis && analysis->cause_since)
    start = std::clamp<WallTime>(*analysis->cause_since, start - kShownBefore, start);
  const auto margin = margin_for(incident.ended_at.value_or(now) - start);
  shown.writes_from =
      std::chrono::floor<minutes>(start) - (shown.is_about_space ? kFillingTime : kNoticingTime);
  if (last_end) {
    shown.writes_from = std::clamp<WallTime>(std::chrono::ceil<minutes>(*last_end),
                                             shown.writes_from, std::chrono::floor<minutes>(start));
  }
  shown.from = std::min<WallTime>(std::chrono::floor<minutes>(start) - margin, shown.writes_from);
  if (incident.ended_at) {
    shown.to = *incident.ended_at + margin / 2;
    shown.writes_to = std::max(start, incident.effect.until.value_or(*incident.ended_at));
    // A full database accepts no writes, and those after its repair have not filled it.
    if (const auto& outages = incident.outages;
        shown.is_about_space && outages && !outages->ended.empty())
      shown.writes_to = std::max(start, outages->ended.back().since);
  }
  return shown;
}

}  // namespace etcdmon::insight
