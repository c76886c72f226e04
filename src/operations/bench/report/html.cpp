#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/html_text.hpp"
#include "base/units.hpp"
#include "bench/report/formats.hpp"

namespace etcdmon::bench::report {

namespace {

// The colours and sizes of the dashboard: ui/src/styles/tokens.css.
constexpr std::string_view kStyle = R"css(
:root { color-scheme:light dark; --bg:#ffffff; --bg2:#f4f5f6; --line:#dde1e5; --ink:#14181c; --ink2:#4b555e; --ink3:#626c76;
  --crit:#b4200e; --band-warn:#ffcf4a; --on-warn:#2a1d00; --m1:#2563c9; --m2:#0b7670; --m3:#8b41c4; --m4:#b03a77; }
@media (prefers-color-scheme:dark) { :root { --bg:#0f1317; --bg2:#181d22; --line:#2a3138; --ink:#e9ecef; --ink2:#b0b9c2; --ink3:#8f99a3;
  --crit:#ff8a7c; --band-warn:#4f3800; --on-warn:#ffe3a3; --m1:#6ea8fb; --m2:#3fc4b6; --m3:#c595f2; --m4:#f08fbc; } }
body { background:var(--bg); color:var(--ink); font:.8125rem/20px system-ui,-apple-system,"Segoe UI",Roboto,sans-serif;
  font-variant-numeric:tabular-nums; margin:24px auto; max-width:56rem; padding:0 16px; }
h1 { font-size:1.25rem; line-height:28px; font-weight:650; margin:0; } h2 { font-size:.8125rem; font-weight:650; margin:32px 0 4px; }
p { margin:4px 0 0; } .sub { color:var(--ink2); } .warn { background:var(--band-warn); color:var(--on-warn); padding:8px 12px; margin-top:12px; }
.facts { display:flex; flex-wrap:wrap; gap:12px 32px; border:solid var(--line); border-width:1px 0; padding:12px 0; margin-top:16px;
  font-size:.75rem; color:var(--ink3); } .facts b { display:block; font-size:1rem; font-weight:500; color:var(--ink); }
table { border-collapse:collapse; width:100%; }
th { font-size:.75rem; font-weight:400; color:var(--ink3); } th, td { text-align:right; padding:6px 8px; } td { border-top:1px solid var(--line); }
th:first-child, td:first-child, td.text { text-align:left; } th:first-child, td:first-child { padding-left:0; }
td.text { overflow-wrap:anywhere; } .wide { overflow-x:auto; }
svg { display:block; width:100%; min-width:40rem; height:auto; margin-top:24px; } svg text { font:11px system-ui,sans-serif; fill:var(--ink); }
svg .title { font-weight:650; font-size:13px; } svg .tick { fill:var(--ink3); }
.grid { stroke:var(--line); } .event { stroke:var(--ink2); stroke-dasharray:2 2; } .line { fill:none; stroke-width:1.5; }
pre { background:var(--bg2); padding:12px; margin:0; overflow-x:auto; font:.75rem/18px ui-monospace,Menlo,Consolas,monospace; }
)css";

// The percentiles of the latency chart. Its x axis is logarithmic in 1 - share.
constexpr std::array kShares{0.0,   0.1,   0.2,    0.3,    0.4,     0.5,     0.6,     0.7,   0.8,
                             0.9,   0.93,  0.95,   0.97,   0.98,    0.99,    0.993,   0.995, 0.997,
                             0.998, 0.999, 0.9995, 0.9999, 0.99995, 0.99999, 0.999999};

struct Line {
  std::string name;
  std::vector<std::pair<double, double>> points;  // ordered by x; y is NaN if it is unknown
};

// A labelled position on an axis.
struct Tick {
  double at = 0;
  std::string label;
};

struct Chart {
  std::string title;
  std::string unit;  // of y: "ms"
  std::vector<Line> lines;
  std::vector<Tick> ticks;   // of x; empty: round numbers
  std::vector<Tick> events;  // shown as vertical lines
  std::string x_unit;        // "s"
  bool logarithmic = false;  // y
};

constexpr double kWidth = 860;
constexpr double kHeight = 260;
constexpr double kLeft = 64;
constexpr double kRight = 28;
constexpr double kTop = 34;
constexpr double kBottom = 30;
constexpr int kColours = 4;

// Converts values to positions in the chart.
class Scale {
 public:
  explicit Scale(const Chart& chart) : logarithmic_(chart.logarithmic) {
    for (const auto& line : chart.lines) {
      for (const auto& [x, y] : line.points) {
        left_ = std::min(left_, x);
        right_ = std::max(right_, x);
        if (!std::isfinite(y) || (logarithmic_ && y <= 0)) continue;
        low_ = std::min(low_, y);
        high_ = std::max(high_, y);
      }
    }
    if (left_ > right_) left_ = 0, right_ = 1;
    if (left_ == right_) right_ = left_ + 1;
    if (low_ > high_) low_ = 0.1, high_ = 1;
    if (logarithmic_) {
      low_ = std::pow(10, std::floor(std::log10(low_)));
      high_ = std::pow(10, std::ceil(std::log10(high_ * 1.0001)));
    } else {
      low_ = 0;
      high_ = high_ <= 0 ? 1 : high_ * 1.05;
    }
  }

  double x(double value) const {
    return kLeft + (value - left_) / (right_ - left_) * (kWidth - kLeft - kRight);
  }
  double y(double value) const {
    const double share = logarithmic_
                             ? std::log10(std::max(value, low_) / low_) / std::log10(high_ / low_)
                             : (value - low_) / (high_ - low_);
    return kHeight - kBottom - share * (kHeight - kTop - kBottom);
  }

  // The positions of grid lines.
  std::vector<double> heights() const {
    std::vector<double> marks;
    if (logarithmic_) {
      for (double mark = low_; mark <= high_ * 1.0001; mark *= 10) marks.push_back(mark);
    } else {
      for (double mark = 0; mark <= high_; mark += step(high_)) marks.push_back(mark);
    }
    return marks;
  }
  std::vector<double> widths() const {
    std::vector<double> marks;
    const double wide = step(right_ - left_);
    for (double mark = std::ceil(left_ / wide) * wide; mark <= right_; mark += wide)
      marks.push_back(mark);
    return marks;
  }

 private:
  static double step(double range) {
    const double raw = range / 5;
    const double power = std::pow(10, std::floor(std::log10(raw)));
    for (const double nice : {1.0, 2.0, 5.0}) {
      if (nice * power >= raw) return nice * power;
    }
    return 10 * power;
  }

  bool logarithmic_;
  double left_ = std::numeric_limits<double>::max();
  double right_ = std::numeric_limits<double>::lowest();
  double low_ = std::numeric_limits<double>::max();
  double high_ = std::numeric_limits<double>::lowest();
};

std::string number(double value) {
  if (value >= 1e6) return fmt::format("{:g}M", value / 1e6);
  if (value >= 1e4) return fmt::format("{:g}k", value / 1e3);
  return fmt::format("{:g}", value);
}

void append_axes(std::string& out, const Chart& chart, const Scale& scale) {
  for (const double mark : scale.heights()) {
    const double y = scale.y(mark);
    out += fmt::format(
        "<line class=\"grid\" x1=\"{}\" x2=\"{}\" y1=\"{:.1f}\" y2=\"{:.1f}\"/>"
        "<text class=\"tick\" x=\"{}\" y=\"{:.1f}\" text-anchor=\"end\">{}</text>\n",
        kLeft, kWidth - kRight, y, y, kLeft - 6, y + 4, number(mark));
  }
  auto ticks = chart.ticks;
  if (ticks.empty()) {
    for (const double mark : scale.widths()) ticks.push_back({mark, number(mark) + chart.x_unit});
  }
  for (const auto& tick : ticks) {
    out +=
        fmt::format("<text class=\"tick\" x=\"{:.1f}\" y=\"{}\" text-anchor=\"middle\">{}</text>\n",
                    scale.x(tick.at), kHeight - kBottom + 18, html_escaped(tick.label));
  }
  for (const auto& event : chart.events) {
    const double x = scale.x(event.at);
    out += fmt::format(
        "<line class=\"event\" x1=\"{:.1f}\" x2=\"{:.1f}\" y1=\"{}\" y2=\"{}\"><title>{}</title>"
        "</line>\n",
        x, x, kTop, kHeight - kBottom, html_escaped(event.label));
  }
}

void append_line(std::string& out, const Line& line, const Scale& scale, std::size_t index) {
  std::string path;
  bool drawing = false;
  for (const auto& [x, y] : line.points) {
    if (!std::isfinite(y)) {
      drawing = false;
      continue;
    }
    path += fmt::format("{}{:.1f} {:.1f}", drawing ? "L" : "M", scale.x(x), scale.y(y));
    drawing = true;
  }
  const auto colour = index % kColours + 1;
  out += fmt::format(
      "<path class=\"line\" style=\"stroke:var(--m{})\" d=\"{}\"><title>{}"
      "</title></path>\n",
      colour, path, html_escaped(line.name));
  const double x = kLeft + static_cast<double>(index) * 130;
  out += fmt::format(
      "<rect x=\"{:.0f}\" y=\"20\" width=\"14\" height=\"4\" style=\"fill:var(--m{})\"/>"
      "<text class=\"name\" x=\"{:.0f}\" y=\"26\">{}</text>\n",
      x, colour, x + 20, html_escaped(line.name));
}

// An <svg> element that scales with its container. The page's CSS defines the classes, and the
// colours of the lines: --m1 to --m4.
std::string svg(const Chart& chart) {
  const Scale scale(chart);
  std::string out = fmt::format(
      "<svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"{}\">\n"
      "<text class=\"title\" x=\"{}\" y=\"12\">{}{}</text>\n",
      kWidth, kHeight, html_escaped(chart.title), kLeft, html_escaped(chart.title),
      chart.unit.empty() ? "" : ", " + html_escaped(chart.unit));
  append_axes(out, chart, scale);
  for (std::size_t i = 0; i < chart.lines.size(); ++i) append_line(out, chart.lines[i], scale, i);
  return out + "</svg>\n";
}

double nines(double share) {
  return -std::log10(1 - share);
}

Chart latency_curve(const RunResult& result) {
  Chart chart{.title = "Latency by percentile", .unit = "ms", .logarithmic = true};
  for (const auto& operation : result.operations) {
    const auto& latency = operation.latency;
    if (latency.count() == 0) continue;
    Line line{.name = operation.name, .points = {}};
    for (const double share : kShares) {
      // No operation is beyond this percentile.
      if (static_cast<double>(latency.count()) * (1 - share) < 1) break;
      line.points.emplace_back(nines(share), ms(latency.quantile(share).value_or(0)));
    }
    chart.lines.push_back(std::move(line));
  }
  double most = 0;
  for (const auto& line : chart.lines) most = std::max(most, line.points.back().first);
  const std::array<std::pair<double, const char*>, 7> marks{{{0.0, "min"},
                                                             {0.5, "50 %"},
                                                             {0.9, "90 %"},
                                                             {0.99, "99 %"},
                                                             {0.999, "99.9 %"},
                                                             {0.9999, "99.99 %"},
                                                             {0.99999, "99.999 %"}}};
  for (const auto& [share, label] : marks) {
    if (nines(share) <= most + 1e-9) chart.ticks.push_back({nines(share), label});
  }
  return chart;
}

std::vector<Tick> events_of(const RunResult& result) {
  std::vector<Tick> events;
  for (const auto& change : result.leader_changes)
    events.push_back(
        {seconds(change.at), fmt::format("leader changed, term {}", change.term_after)});
  return events;
}

Chart rate_timeline(const RunResult& result) {
  Chart chart{.title = "Throughput over time", .unit = "operations per second"};
  chart.x_unit = "s";
  chart.events = events_of(result);
  Line done{.name = "successful", .points = {}};
  Line failed{.name = "failed", .points = {}};
  Line due{.name = "due", .points = {}};
  bool open = false;
  for (const auto& second : seconds_with_rate(result)) {
    const double at = seconds(second.at);
    const double length = std::max(seconds(second.length), 1e-9);
    done.points.emplace_back(at, static_cast<double>(second.succeeded) / length);
    failed.points.emplace_back(at, static_cast<double>(second.failed) / length);
    due.points.emplace_back(at, second.offered / length);
    open = open || second.offered > 0;
  }
  chart.lines.push_back(std::move(done));
  if (result.failed > 0) chart.lines.push_back(std::move(failed));
  if (open) chart.lines.push_back(std::move(due));
  return chart;
}

Chart latency_timeline(const RunResult& result) {
  Chart chart{.title = "Latency over time", .unit = "ms", .logarithmic = true};
  chart.x_unit = "s";
  chart.events = events_of(result);
  Line p50{.name = "P50", .points = {}};
  Line p99{.name = "P99", .points = {}};
  Line most{.name = "max", .points = {}};
  const auto value = [](const SecondStats& second, std::uint64_t nanoseconds) {
    return second.succeeded > 0 ? ms(nanoseconds) : std::numeric_limits<double>::quiet_NaN();
  };
  for (const auto& second : seconds_with_rate(result)) {
    const double at = seconds(second.at);
    p50.points.emplace_back(at, value(second, second.p50));
    p99.points.emplace_back(at, value(second, second.p99));
    most.points.emplace_back(at, value(second, second.max));
  }
  chart.lines = {std::move(p50), std::move(p99), std::move(most)};
  return chart;
}

void append_facts(std::string& out, const RunResult& result) {
  const auto quantile = [&result](double share) {
    const auto value = result.latency.quantile(share);
    return value ? format_milliseconds(std::chrono::duration<double, std::nano>(*value))
                 : std::string("-");
  };
  const std::array<std::pair<const char*, std::string>, 5> facts{
      {{"operations per second", fmt::format("{:.2f}", result.throughput())},
       {"P50", quantile(0.5)},
       {"P99", quantile(0.99)},
       {"P99.9", quantile(0.999)},
       {"failed", fmt::format("{}", result.failed)}}};
  out += "<div class=\"facts\">";
  for (const auto& [name, value] : facts) out += fmt::format("<div><b>{}</b>{}</div>", value, name);
  out += "</div>\n";
  if (!result.client.limited.empty()) {
    out += fmt::format(
        "<p class=\"warn\">The load generator was the bottleneck, not the cluster: {}</p>\n",
        html_escaped(result.client.limited));
  }
  if (const auto end = end_reason(result); !end.empty())
    out += fmt::format("<p class=\"warn\">{}</p>\n", html_escaped(end));
}

void append_targets(std::string& out, const BenchmarkRecord& record) {
  if (record.targets.empty()) return;
  out +=
      "<h2>Targets</h2>\n<table><tr><th>name</th><th>target</th><th>measured</th><th></th></tr>\n";
  for (const auto& target : record.targets) {
    out += fmt::format("<tr><td>{}</td><td>{}</td><td>{}</td><td>{}{}</td></tr>\n",
                       html_escaped(target.name), html_escaped(target.target),
                       html_escaped(target.measured), name_of(target.outcome),
                       target.why.empty() ? "" : ": " + html_escaped(target.why));
  }
  out += "</table>\n";
}

void append_settings(std::string& out, const BenchmarkRecord& record) {
  const auto& environment = record.environment;
  out += "<h2>Settings</h2>\n<table>\n";
  const auto row = [&out](std::string_view name, std::string_view value) {
    if (value.empty()) return;
    out += fmt::format("<tr><td>{}</td><td class=\"text\">{}</td></tr>\n", html_escaped(name),
                       html_escaped(value));
  };
  row("tool", environment.tool);
  row("load from", fmt::format("{} ({} cores)", environment.host, environment.cores));
  row("cluster", fmt::format("{} {}", environment.cluster, environment.cluster_id));
  row("etcd", fmt::format("{}", fmt::join(environment.versions, ", ")));
  row("endpoints", fmt::format("{}", fmt::join(record.result.endpoints, ", ")));
  for (const auto& [name, value] : record.settings) row("--" + name, value);
  out += "</table>\n";
}

}  // namespace

std::string html(const BenchmarkRecord& record) {
  const auto& result = record.result;
  std::string out = fmt::format(
      "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
      "<title>etcd benchmark: {}</title>\n<style>{}</style></head><body>\n",
      html_escaped(result.workload), kStyle);
  out += fmt::format(
      "<h1>etcd benchmark: {}</h1>\n<p class=\"sub\">{}, {} measured, {}</p>\n",
      html_escaped(result.workload), to_rfc3339(result.began), short_duration(result.measured),
      record.open_loop ? "open loop: latency is measured from when an operation was due"
                       : "closed loop");
  append_facts(out, result);
  out += "<div class=\"wide\">\n";
  auto curve = latency_curve(result);
  if (!curve.lines.empty()) out += svg(curve);
  if (seconds_with_rate(result).size() > 1)
    out += svg(rate_timeline(result)) + svg(latency_timeline(result));
  out += "</div>\n";
  append_targets(out, record);
  out += fmt::format("<h2>Report</h2>\n<pre>{}</pre>\n", html_escaped(text(record)));
  append_settings(out, record);
  return out + "</body></html>\n";
}

}  // namespace etcdmon::bench::report
