#include "api/past/metrics_history.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "base/json_writer.hpp"
#include "base/units.hpp"
#include "config/suggest.hpp"

namespace etcdmon::api {

namespace {

using net::Request;
using net::Response;
using std::chrono::milliseconds;

constexpr std::chrono::hours kDefaultSpan{1};
constexpr std::int64_t kDefaultPoints = 300;
constexpr std::size_t kMaxMetrics = 16;
// The value of `member` for the metrics of the whole cluster.
constexpr std::string_view kWholeCluster = "cluster";

Error invalid_query(std::string message) {
  return Error{ErrorCode::kInvalidArgument, std::move(message)};
}

// Round steps, which are easy to read on a time axis.
milliseconds default_step(WallTime from, WallTime to) {
  using namespace std::chrono_literals;
  constexpr std::array<milliseconds, 14> kSteps = {10s,   15s,   30s, 1min, 2min, 5min, 10min,
                                                   15min, 30min, 1h,  2h,   6h,   12h,  24h};
  const auto least = std::chrono::ceil<milliseconds>((to - from) / kDefaultPoints);
  const auto fits = std::ranges::lower_bound(kSteps, least);
  if (fits != kSteps.end()) return *fits;
  return (least / 24h + 1) * milliseconds(24h);
}

/// The values of one metric.
struct FoundMetric {
  std::string_view name;
  store::MetricsResult values;
};

Result<model::Metric> read_metric(const std::string& name, const std::vector<std::string>& known) {
  if (const auto metric = model::parse_metric(name)) return *metric;
  const auto meant = config::closest(name, known);
  return invalid_query(fmt::format(
      "unknown metric \"{}\"{}; valid metrics: {}", name,
      meant.empty() ? "" : fmt::format("; did you mean \"{}\"?", meant), fmt::join(known, ", ")));
}

// Each once, in the order of the request.
Result<std::vector<model::Metric>> read_metrics(const Request& request) {
  std::vector<std::string> known;
  for (const auto& doc : model::metric_definitions()) known.emplace_back(doc.name);
  if (request.parameter("metric").value_or("").empty())
    return invalid_query(fmt::format("metric missing: use one of {}", fmt::join(known, ", ")));
  ETCDMON_TRY(const auto names, list_parameter(request, "metric"));
  if (names.size() > kMaxMetrics)
    return invalid_query(
        fmt::format("metric: at most {} names are allowed, got {}", kMaxMetrics, names.size()));
  std::vector<model::Metric> metrics;
  for (const auto& name : names) {
    ETCDMON_TRY(const auto metric, read_metric(name, known));
    if (std::ranges::find(metrics, metric) == metrics.end()) metrics.push_back(metric);
  }
  return metrics;
}

std::string shown_name(const store::MetricsSeries& series) {
  return series.member.none() ? std::string(kWholeCluster) : series.member_name;
}

void write_series(JsonWriter& out, const store::MetricsSeries& series) {
  rest::write_id(out, "member_id", series.member);
  out.member("member", shown_name(series)).key("points").begin_array();
  for (const auto& point : series.points) {
    out.begin_array().value(to_rfc3339(point.at)).value(point.average).value(point.min);
    out.value(point.max).value(point.last).value(point.count).end_array();
  }
  out.end_array();
}

// Yields to other tasks after each series, which may have 2 000 points.
Task<std::string> as_json(const store::MetricsQuery& range, const std::vector<FoundMetric>& found,
                          std::optional<store::HistoryInMemory> memory) {
  std::vector<std::string_view> names;
  auto finest = found.front().values.finest;
  auto coarsest = found.front().values.coarsest;
  for (const auto& metric : found) {
    names.push_back(metric.name);
    finest = std::min(finest, metric.values.finest);
    coarsest = std::max(coarsest, metric.values.coarsest);
  }
  JsonWriter out;
  out.begin_object().member("cluster", range.cluster);
  out.member("metric", fmt::format("{}", fmt::join(names, ",")));
  rest::write_time(out, "from", range.from);
  rest::write_time(out, "to", range.to);
  rest::write_time(out, "history_since", memory ? memory->since : std::nullopt);
  // The step follows from the range alone.
  out.member("step_seconds", rest::seconds(found.front().values.step));
  out.member("finest", name_of(finest)).member("coarsest", name_of(coarsest));
  out.key("columns").begin_array();
  for (const auto* column : {"at", "average", "min", "max", "last", "count"}) out.value(column);
  out.end_array().key("series").begin_array();
  for (const auto& metric : found) {
    for (const auto& series : metric.values.series) {
      out.begin_object();
      if (found.size() > 1) out.member("metric", metric.name);
      write_series(out, series);
      out.end_object();
      co_await async::yield();
    }
  }
  out.end_array().end_object();
  co_return out.take() + '\n';
}

Task<std::string> as_csv(const std::vector<FoundMetric>& found) {
  const bool several = found.size() > 1;
  std::string out = several ? "metric," : "";
  out += "at,member_id,member,average,min,max,last,count\r\n";
  for (const auto& metric : found) {
    const auto first = several ? fmt::format("{},", metric.name) : std::string();
    for (const auto& series : metric.values.series) {
      const auto id = series.member.none() ? std::string() : to_hex(series.member);
      const auto name = csv_field(shown_name(series));
      for (const auto& point : series.points) {
        fmt::format_to(std::back_inserter(out), "{}{},{},{},{},{},{},{},{}\r\n", first,
                       to_rfc3339(point.at), id, name, point.average, point.min, point.max,
                       point.last, point.count);
      }
      co_await async::yield();
    }
  }
  co_return out;
}

}  // namespace

void MetricsHistory::add_to(HttpRouter& router) {
  router.add({"GET", "/api/v1/metrics/history", Access::cluster(auth::Action::kRead),
              "metrics over time, as JSON or CSV"},
             this, &MetricsHistory::answer);
  router.add({"GET", "/api/v1/history", Access::monitor(auth::Action::kRead),
              "storage of the metrics history, and its state"},
             this, &MetricsHistory::status);
}

Response MetricsHistory::status() const {
  JsonWriter out;
  out.begin_object().member("kept", log_ != nullptr);
  if (log_ != nullptr) {
    const auto& [form, unavailable_since, why, spooled, spool_dropped, damage_report, memory] =
        log_->status();
    const auto health = log_->health();
    out.member("type", form.type).member("layout", form.layout).member("in", form.where);
    out.member_or_null("version", form.version);
    const auto failing_since = unavailable_since ? unavailable_since : health.failing_since;
    rest::write_time(out, "failing_since", failing_since);
    out.member_or_null("why", unavailable_since ? why : health.last_error);
    out.member("written", health.written).member("waiting", health.waiting);
    out.member("waiting_on_disk", spooled).member("dropped", health.dropped);
    out.member_or_null("begun_anew", damage_report);
    if (memory) {
      rest::write_time(out, "since", memory->since);
      rest::write_time(out, "events_since", memory->events_since);
      out.member("size_bytes", memory->bytes).member("notice", store::kHistoryInMemoryNotice);
    }
  }
  return json_response(200, out.end_object().take());
}

Result<MemberId> MetricsHistory::member(std::string_view text, std::string_view cluster) const {
  if (text == kWholeCluster) return MemberId{};
  const auto view = views_.view(cluster);
  if (view) {
    for (const auto& facts : view->observation.members) {
      if (facts.entry.name == text) return facts.entry.id;
    }
  }
  // The history also has members that were removed.
  if (const auto id = parse_hex(text); id && *id != 0) return MemberId{*id};
  return invalid_query(
      fmt::format("member: \"{}\" is not a member name, a hex id or \"{}\"", text, kWholeCluster));
}

Result<store::MetricsQuery> MetricsHistory::read(const Request& request,
                                                 std::string cluster) const {
  store::MetricsQuery range;
  range.cluster = std::move(cluster);
  const auto now = clock_.now().wall;
  ETCDMON_TRY(range.to, time_parameter(request, "to", now, now));
  ETCDMON_TRY(range.from, time_parameter(request, "from", now, range.to - kDefaultSpan));
  if (range.from >= range.to) return invalid_query("from: must be before \"to\"");
  range.step = default_step(range.from, range.to);
  // With a step below the scrape interval, a third of this window, charts would have gaps.
  if (const auto view = views_.view(range.cluster))
    range.step =
        std::max(range.step, std::chrono::ceil<milliseconds>(view->metrics.windows.rates / 3));
  if (const auto text = request.parameter("step")) {
    const auto step = parse_duration(*text);
    if (!step || *step < milliseconds(1))
      return invalid_query("step: must be a duration such as 1m");
    range.step = std::chrono::ceil<milliseconds>(*step);
  }
  if (const auto text = request.parameter("member")) {
    ETCDMON_TRY(range.member, member(*text, range.cluster));
  }
  return range;
}

Task<Response> MetricsHistory::answer(const Request& request, const Caller& caller) {
  std::string cluster;
  if (auto refused = choose_cluster(request, views_, caller, cluster))
    co_return *std::move(refused);
  const auto csv = csv_parameter(request);
  if (!csv) co_return refusal(request, csv.error());
  const auto metrics = read_metrics(request);
  if (!metrics) co_return refusal(request, metrics.error());
  const auto range = read(request, std::move(cluster));
  if (!range) co_return refusal(request, range.error());
  if (log_ == nullptr) {
    co_return net::problem(404, "No history", std::string(store::kNoHistoryReason), request.path);
  }
  std::vector<FoundMetric> found;
  for (const auto metric : *metrics) {
    auto query = *range;
    query.metric = metric;
    auto values = co_await log_->query(std::move(query));
    if (!values) co_return refusal(request, values.error());
    found.push_back({name_of(metric), *std::move(values)});
  }
  Response response;
  response.headers.push_back({"Cache-Control", "no-cache"});
  if (*csv) {
    response.content_type = "text/csv; charset=utf-8";
    response.body = co_await as_csv(found);
  } else {
    response.body = co_await as_json(*range, found, log_->status().memory);
  }
  co_return response;
}

}  // namespace etcdmon::api
