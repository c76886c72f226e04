#include "collect/scrape/member_metrics.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "collect/scrape/digest.hpp"
#include "model/durations.hpp"
#include "model/periods.hpp"
#include "series/member_series.hpp"
#include "series/windows.hpp"

namespace etcdmon::collect {

using model::MetricValues;
using model::Timed;

namespace {

// What the histograms of a member counted between two pages.

// What one histogram counted.
struct Increase {
  std::vector<double> bounds;
  std::vector<double> counts;
  std::optional<double> p99;  // nullopt: it counted nothing
};

std::optional<Timed> timed_by(const HistogramColumns& histogram) {
  switch (histogram.family) {
    case Family::kWalFsync:
      return Timed::kWalFsync;
    case Family::kBackendCommit:
      return Timed::kBackendCommit;
    case Family::kApply:
      return Timed::kApply;
    case Family::kPeerRtt:
      return Timed::kPeerRtt;
    case Family::kRequest:
    case Family::kGrpcHandling:
      return histogram.group == Group::kRead ? Timed::kServerRead : Timed::kServerWrite;
    default:
      return std::nullopt;
  }
}

// Appends the buckets that are not empty, and the one below them.
void append(Timed timed, const Increase& increase, model::Durations& out) {
  const auto counted = [](double count) { return count >= 1; };
  const auto& counts = increase.counts;
  const auto first = std::ranges::find_if(counts, counted);
  const auto last = std::find_if(counts.rbegin(), counts.rend(), counted).base();
  constexpr double kMost = std::numeric_limits<std::uint32_t>::max();
  for (auto at = first == counts.begin() ? first : first - 1; at < last; ++at) {
    out.push_back(
        {timed, static_cast<float>(increase.bounds[static_cast<std::size_t>(at - counts.begin())]),
         static_cast<std::uint32_t>(std::min(*at, kMost))});
  }
}

// Between the pages at `from` and `to`. Empty if nothing was counted.
model::Durations count_durations(const Digest& digest, const series::MemberSeries& series,
                                 SteadyTime from, SteadyTime to) {
  // Series store microseconds, and the window must include the page at `from`.
  const series::SeriesWindow window(series, std::chrono::floor<std::chrono::microseconds>(from),
                                    to);
  std::array<Increase, model::kTimedCount> increases;
  for (const auto& histogram : digest.histograms()) {
    const auto timed = timed_by(histogram);
    if (!timed) continue;
    Increase next;
    for (const auto bucket : histogram.buckets) {
      next.bounds.push_back(digest.bound_of(bucket));
      next.counts.push_back(std::max(0.0, window.counter(bucket).increase().value_or(0)));
    }
    next.p99 = series::histogram_quantile(0.99, next.bounds, next.counts);
    // Of several peers the slowest one; of several families the first that counted anything.
    auto& known = increases[static_cast<std::size_t>(*timed)];
    if (!known.p99 || (*timed == Timed::kPeerRtt && next.p99 > known.p99)) known = std::move(next);
  }
  model::Durations out;
  for (std::size_t i = 0; i < increases.size(); ++i) {
    if (increases[i].p99) append(static_cast<Timed>(i), increases[i], out);
  }
  return out;
}

using enum model::Metric;

// Of the periods in which durations are counted.
constexpr std::chrono::seconds kShortestPeriod{30};
constexpr std::chrono::seconds kLongestPeriod{90};

// A block holds the pages of one rate window at the default interval, so two blocks are enough.
constexpr std::size_t kBlockRows = 32;
constexpr std::size_t kTailRows = 8;

std::shared_ptr<LinePool> or_own(std::shared_ptr<LinePool> pool) {
  return pool ? std::move(pool) : std::make_shared<LinePool>();
}

void overlay(const MetricValues& known, MetricValues& onto) {
  for (std::size_t i = 0; i < model::kMetricCount; ++i) {
    const auto metric = static_cast<model::Metric>(i);
    if (const auto value = known.get(metric)) onto.set(metric, *value);
  }
}

double unix_seconds(WallTime wall) {
  return std::chrono::duration<double>(wall.time_since_epoch()).count();
}

void add_size_trend(SizeTrend& trend, SteadyTime at, MetricValues& values) {
  if (const auto size = values.get(kDbSize)) {
    trend.add(at, *size);
    if (const auto growth = trend.growth()) values.set(kDbGrowthRate, *growth);
  }
  if (const auto later = trend.after(kTrendWindow)) values.set(kDbSizeIn4h, *later);
}

}  // namespace

MemberMetrics::MemberMetrics(MemberMetricsOptions options)
    : options_(std::move(options)),
      reader_(or_own(options_.pool)),
      series_(
          {.retention = options_.rate_window, .block_rows = kBlockRows, .tail_rows = kTailRows}),
      node_(options_.data_dir),
      periods_(options_.scrape_interval, options_.probe_window, options_.page_stale_after) {
  probes_.fill(ProbeWindow(std::max(ProbeWindow::kWindow, options_.probe_window)));
}

void MemberMetrics::set_options(MemberMetricsOptions options) {
  options_ = std::move(options);
  periods_.set_intervals(options_.scrape_interval, options_.probe_window,
                         options_.page_stale_after);
}

// The start time is computed from the host's wall clock, which may be set without a restart. So a
// second sign is needed: less CPU time than before, or a start after the previous page.
bool MemberMetrics::is_restart(std::span<const double> row, WallTime wall) const {
  constexpr double kJitter = 0.5;
  constexpr double kClockSkew = 5;
  const auto start = digest_.column(Family::kStartTime);
  if (!start || !page_.at) return false;
  const double before = series_.last(*start);
  const double now = row[*start];
  if (!(std::abs(now - before) > kJitter)) return false;
  const auto cpu = digest_.column(Family::kCpuSeconds);
  if (cpu && row[*cpu] < series_.last(*cpu)) return true;
  return now > before && now + kClockSkew > unix_seconds(page_.wall) &&
         unix_seconds(page_.wall) < unix_seconds(wall);
}

void MemberMetrics::on_restart() {
  clients_.connections = {};
  clients_.leases = {};
  clients_.failures = {};
  clients_.own_requests->rejections().on_restart();
  series_.note_restart();
  reader_.forget();
  earlier_.last_sync = {};
  earlier_.baseline.on_restart();
  periods_.on_restart();
}

void MemberMetrics::Clients::describe(const Digest& digest, std::span<const double> row,
                                      PageView& view) {
  view.values.assign(kLeases, leases.add(digest, row));
  const auto count = connections.add(digest, row);
  view.values.assign(kClientConnections, count);
  if (count) view.connections_source = connections.source();
}

bool MemberMetrics::on_page(std::string_view body, SteadyTime at, WallTime wall, Duration took,
                            MemberId owner) {
  other_member_ = {};
  const auto outcome = reader_.read(body);
  counts_.malformed += outcome.malformed;
  if (outcome.relearned && reader_.slots() != 0) digest_.bind(reader_, series_, at);
  if (reader_.slots() == 0) return false;
  const auto server = digest_.server_id();
  if (!owner.none() && !server.none() && server != owner) {
    other_member_ = server;
    return false;
  }
  std::vector<double> row;
  digest_.fill(outcome.values, row);
  const bool restarted = is_restart(row, wall);
  const double failures = count_failures(digest_, row);
  clients_.own_requests->remove_from(digest_, row, restarted || !page_.at);
  if (restarted) on_restart();
  clients_.failures.add(reader_, outcome.values, {at, failures, count_failures(digest_, row)});
  auto& rejections = clients_.own_requests->rejections();
  rejections.count(reader_, outcome.values, digest_, row);
  // After failed scrapes, the counts since the last page are still needed.
  const auto longest = std::max(options_.rate_window, options_.probe_window);
  series_.set_retention(longest + (at - page_.at.value_or(at)));
  if (page_.at < at)
    counts_.totals.on_page(digest_, series_, row, restarted, at + options_.page_stale_after);
  if (!series_.append(at, row)) return true;
  ++counts_.scrapes;
  page_times_.add(took, at);
  const auto previous = page_.at;
  if (!durations_.first_page) durations_.first_page = at;
  const auto next_wall = wall + (wall - page_.wall);
  page_.at = at;
  page_.wall = wall;
  auto& facts = page_.facts.emplace(digest_.facts(at, row));
  page_.view = derive_page(digest_, series_, at, options_.rate_window);
  clients_.describe(digest_, row, page_.view);
  facts.leases = page_.view.values.get(kLeases);
  facts.client_connections = page_.view.values.get(kClientConnections);
  facts.rejections =
      rejections.describe(digest_, row, at, model::now_windows(options_.scrape_interval).rates);
  periods_.on_page(digest_, series_, at);
  auto& recent = page_.view.recent;
  recent = derive_recent(digest_, series_, previous, at, earlier_.baseline);
  recent.since_last_sync = earlier_.last_sync.add(at, LastSync::totals_of(digest_, row));
  recent.failing_method = clients_.failures.name();
  if (recent.reads) page_.view.values.set(kServerReadP50, recent.reads->p50);
  if (recent.writes) page_.view.values.set(kServerWriteP50, recent.writes->p50);
  add_size_trend(size_trend_, at, page_.view.values);
  page_.view.values.set(kScrapeDuration, std::chrono::duration<double>(took).count());
  page_.view.values.set(kScrapeBytes, static_cast<double>(body.size()));
  // A period ends with the last page of a minute, so that its counts belong to that minute.
  const auto minute_of = [](WallTime time) {
    return std::chrono::floor<std::chrono::minutes>(time);
  };
  if (minute_of(next_wall) != minute_of(wall) && at - durations_.period_start >= kShortestPeriod)
    end_period(at);
  return true;
}

void MemberMetrics::end_period(SteadyTime now) {
  model::Durations counted;
  // After failed scrapes, the next page also has their counts.
  if (page_.at)
    counted =
        count_durations(digest_, series_, durations_.first_page.value_or(*page_.at), *page_.at);
  durations_.first_page = page_.at;
  auto timed = model::Timed::kProbeRead;
  for (const auto& probe : probes_) {
    probe.count(durations_.period_start, now, timed, counted);
    timed = static_cast<model::Timed>(static_cast<int>(timed) + 1);
  }
  durations_.period_start = now;
  if (!counted.empty())
    durations_.last = std::make_shared<const model::Durations>(std::move(counted));
}

void MemberMetrics::on_node_page(std::string_view body, SteadyTime at) {
  counts_.malformed += node_.on_page(body, at);
  counts_.totals.on_node_page(node_, at + options_.page_stale_after);
  periods_.on_node_page();
}

void MemberMetrics::on_probe(ProbeKind kind, Duration took, SteadyTime ended) {
  if (kind == ProbeKind::kLinearizableRead) {
    regular_.reads.add(took, ended);
    if (took > ProbeWindow::kSlow) regular_.slow_read_at = ended;
  }
  if (kind == ProbeKind::kWrite) regular_.writes.add(took, ended);
  on_sample(kind, took, ended);
}

void MemberMetrics::on_sample(ProbeKind kind, Duration took, SteadyTime ended) {
  probes_.at(static_cast<std::size_t>(kind)).add(took, ended);
  periods_.on_probe(kind, true);
  if (kind == ProbeKind::kLinearizableRead)
    counts_.totals.on_probe(model::TimedOperation::kProbeRead, took);
  if (kind == ProbeKind::kWrite) counts_.totals.on_probe(model::TimedOperation::kProbeWrite, took);
  // Without pages, probes end the period.
  if (ended - durations_.period_start >=
      std::max<Duration>(kLongestPeriod, options_.page_stale_after))
    end_period(ended);
}

bool MemberMetrics::needs_another_read(SteadyTime last_read, SteadyTime now) const {
  constexpr std::chrono::seconds kPause{3};
  return regular_.slow_read_at && now - *regular_.slow_read_at < ProbeWindow::kShortWindow &&
         now - last_read >= kPause;
}

bool MemberMetrics::needs_samples(SteadyTime now) const {
  constexpr double kRequestsOfUsedMember = 1;  // per second
  const auto& reads = probes_.at(static_cast<std::size_t>(ProbeKind::kLinearizableRead));
  const auto& writes = probes_.at(static_cast<std::size_t>(ProbeKind::kWrite));
  const auto lately = now - ProbeWindow::kShortWindow;
  return page_.view.recent.requests >= kRequestsOfUsedMember || !reads.window_of_p99(now) ||
         reads.has_slow(lately, now) || writes.has_slow(lately, now);
}

bool MemberMetrics::is_page_fresh(SteadyTime now) const {
  return page_.at && now - *page_.at <= options_.page_stale_after;
}

const ProbeWindow& MemberMetrics::probes_for_rules(ProbeKind kind) const {
  if (kind == ProbeKind::kLinearizableRead) return regular_.reads;
  if (kind == ProbeKind::kWrite) return regular_.writes;
  return probes_.at(static_cast<std::size_t>(kind));
}

void MemberMetrics::add_probes(SteadyTime now, model::MemberView& view) const {
  for (std::size_t i = 0; i < kProbeKinds; ++i) {
    const auto& kind = probe_metrics()[i];
    const auto& probes = probes_for_rules(static_cast<ProbeKind>(i));
    kind.assign(probes.quantiles(now), view.values);
    const auto median = probes.short_quantile(now, 0.5);
    if (!median) continue;
    view.values.set(kind.p50, *median);
    if (kind.p50 == kProbeReadP50) view.read_probe_median_1m_ms = *median * 1e3;
  }
  view.metrics_time_1m = page_times_.short_quantile(now, 0.75);
}

model::MemberView MemberMetrics::view(Now now,
                                      const std::optional<model::StatusSample>& status) const {
  model::MemberView view;
  view.scrapes = counts_.scrapes;
  view.scrape_failures = counts_.failures;
  view.malformed_lines = counts_.malformed;
  view.counters = counts_.totals.counters();
  view.durations = durations_.last;
  view.trends = earlier_.baseline.trends();

  const bool status_fresh = status && now.steady - status->received <= options_.status_stale_after;
  if (is_page_fresh(now.steady)) {
    view.read_latency_source = page_.view.read_source;
    view.write_latency_source = page_.view.write_source;
    view.client_connections_source = page_.view.connections_source;
    view.values = page_.view.values;
    view.recent = page_.view.recent;
  }
  if (status_fresh) {
    apply_status(*status, view.values);
    if (is_page_fresh(now.steady) && *page_.at > status->received)
      overlay(page_.view.values, view.values);
  }
  const auto node_at = node_.last_at();
  if (node_at && now.steady - *node_at <= options_.page_stale_after) apply_node(node_, view.values);
  add_probes(now.steady, view);
  periods_.describe(now.steady, probes_, node_, view);
  return view;
}

// etcd accepts no connections some time before it reaches its limit.
bool MemberMetrics::may_lack_descriptors(SteadyTime now) const {
  const auto open = page_.view.values.get(model::Metric::kOpenFds);
  const auto most = page_.view.values.get(model::Metric::kMaxFds);
  return is_page_fresh(now) && open && most && 2 * *open > *most;
}

std::size_t MemberMetrics::memory_bytes() const {
  std::size_t bytes = sizeof(MemberMetrics) - sizeof(PageReader) - sizeof(Digest) -
                      sizeof(series::MemberSeries) + reader_.memory_bytes() +
                      digest_.memory_bytes() + series_.memory_bytes() + size_trend_.memory_bytes() +
                      page_times_.memory_bytes() - sizeof(ProbeWindow);
  for (const auto& probe : probes_) bytes += probe.memory_bytes() - sizeof(ProbeWindow);
  bytes += regular_.reads.memory_bytes() + regular_.writes.memory_bytes() - 2 * sizeof(ProbeWindow);
  bytes += sizeof(OwnRequests) + periods_.memory_bytes() + sizeof(model::MemberCounters);
  if (durations_.last) bytes += durations_.last->capacity() * sizeof(model::DurationBucket);
  if (page_.facts) bytes += page_.facts->peers.size() * sizeof(model::MetricsFacts::Peer);
  return bytes;
}

}  // namespace etcdmon::collect
