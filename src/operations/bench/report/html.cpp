#include <array>
#include <cmath>
#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/html_text.hpp"
#include "base/units.hpp"
#include "bench/report/chart.hpp"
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
