#include "top/lists.hpp"

#include <algorithm>
#include <functional>

#include <fmt/format.h>

#include "ctl/text/table.hpp"
#include "top/selection.hpp"
#include "top/values.hpp"
#include "top/verdict_rows.hpp"

namespace etcdmon::top {

namespace {

constexpr std::size_t kLongestPeerName = 12;

std::size_t width_of_times(const ClusterData& cluster, std::size_t shown) {
  std::size_t width = 8;
  for (std::size_t i = 0; i < std::min(shown, cluster.events.size()); ++i)
    width = std::max(width, moment_text(cluster.events[i].at, cluster.at).size());
  return width;
}

void put_event(Row& row, std::size_t at, const EventRow& event, const ClusterData& cluster,
               std::size_t time_width) {
  row.put(at, moment_text(event.at, cluster.at), Style::kLabel);
  at += time_width + 1;
  row.put(at, sign_of(event.tone), style_of(event.tone));
  row.put(at + 2, shorten(event.text, row.width() > at + 2 ? row.width() - at - 2 : 0));
}

std::string since_alert(const AlertRow& alert, WallTime now, AgeForm form) {
  if (!alert.since) return {};
  return age_text(std::chrono::duration<double>(now - *alert.since).count(), form);
}

constexpr std::size_t kLongestRule = 24;

std::size_t width_of_rules(const std::vector<AlertRow>& alerts) {
  std::size_t width = 0;
  for (const auto& alert : alerts) width = std::max(width, ctl::display_width(alert.rule));
  return std::min(width, kLongestRule);
}

// "✗ QuorumAtRisk       s3 of shop is down. …  12 min"
void put_alert(Row& row, std::size_t at, const AlertRow& alert, const ClusterData& cluster) {
  const auto now = cluster.at;
  const auto since = since_alert(alert, now, AgeForm::kFull);
  const auto end = row.width() - 1;
  row.put(at, sign_of(alert.tone), style_of(alert.tone));
  row.put(at + 2, shorten(alert.rule, kLongestRule), Style::kStrong);
  at += width_of_rules(cluster.alerts) + 4;
  const auto text = alert.is_planned ? "maintenance: " + alert.summary
                    : alert.pending  ? "pending: " + alert.summary
                                     : alert.summary;
  if (end > at + since.size() + 2) row.put(at, shorten(text, end - at - since.size() - 2));
  row.put_right(end, since, Style::kLabel);
}

std::string handling_text(const std::vector<AlertRow>& alerts) {
  const auto firing = std::ranges::find_if(
      alerts, [](const AlertRow& alert) { return !alert.pending && !alert.is_planned; });
  if (firing == alerts.end()) return {};
  return firing->acknowledged_by.empty() ? "not acknowledged"
                                         : "acknowledged by " + firing->acknowledged_by;
}

// The selected row is visible, and marked.
std::vector<Row> list_rows(std::size_t count, std::size_t selected, const Size& size,
                           std::size_t height, const std::function<void(Row&, std::size_t)>& put) {
  std::vector<Row> rows;
  const auto window = window_of(count, selected, height);
  for (std::size_t i = window.first; i < window.first + window.count; ++i) {
    auto& row = rows.emplace_back(size.width);
    put(row, i);
    if (i == selected) row.put(0, ">", Style::kStrong);
  }
  if (window.hidden > 0)
    rows.emplace_back(size.width).put(3, fmt::format("{} more", window.hidden), Style::kLabel);
  return rows;
}

std::vector<Row> with_heading(std::string_view heading, const Size& size, std::vector<Row> rows) {
  Row first(size.width);
  first.put(1, heading, Style::kLabel);
  rows.insert(rows.begin(), std::move(first));
  return rows;
}

std::size_t index_of_selected(const Scene& scene, const State& state) {
  return selected_row(state, row_ids(scene, state));
}

// What the selected alert means, and what to do about it.
void add_alert_details(std::vector<Row>& rows, const AlertRow& alert, const Size& size) {
  const auto add = [&](std::string_view text, Style style) {
    for (const auto& line : wrap(text, size.width - 6))
      rows.emplace_back(size.width).put(5, line, style);
  };
  if (!alert.summary.empty()) add(alert.summary, Style::kPlain);
  if (!alert.detail.empty()) add(alert.detail, Style::kLabel);
  if (!alert.next.text.empty())
    add((alert.next.host.empty() ? "Next step: "
                                 : fmt::format("Next step, on {}: ", alert.next.host)) +
            alert.next.text,
        Style::kPlain);
  if (!alert.next.command.empty()) {
    auto command = alert.next.command;
    std::ranges::replace(command, '\n', ' ');
    add(command, Style::kGood);
  }
  if (!alert.not_notified.empty()) add(alert.not_notified, Style::kPlain);
  add(alert.acknowledged_by.empty() ? "not acknowledged"
                                    : "acknowledged by " + alert.acknowledged_by,
      Style::kLabel);
}

}  // namespace

Block peer_block(const std::vector<PeerRow>& peers, std::size_t width) {
  std::size_t name_width = 9;
  std::size_t cell_width = 6;
  for (const auto& row : peers) {
    const auto length = std::min(ctl::display_width(row.name), kLongestPeerName);
    name_width = std::max(name_width, length);
    cell_width = std::max(cell_width, length);
  }
  const auto start = 1 + name_width;
  const auto total = start + peers.size() * (cell_width + 2);
  if (peers.size() < 2 || total > width) return {};
  Block out;
  auto& heading = out.emplace_back(total);
  heading.put(1, "FROM \\ TO", Style::kLabel);
  for (std::size_t i = 0; i < peers.size(); ++i)
    heading.put_right(start + (i + 1) * (cell_width + 2), shorten(peers[i].name, cell_width),
                      Style::kLabel);
  for (const auto& from : peers) {
    auto& row = out.emplace_back(total);
    row.put(1, shorten(from.name, name_width));
    for (std::size_t i = 0; i < from.cells.size(); ++i)
      row.put_right(start + (i + 1) * (cell_width + 2), from.cells[i].text,
                    style_of(from.cells[i].tone));
  }
  return out;
}

Block event_block(const ClusterData& cluster, std::size_t width, std::size_t height) {
  Block out;
  out.emplace_back(width).put(0, "EVENTS", Style::kLabel);
  const auto shown = std::min(height, cluster.events.size());
  const auto time_width = width_of_times(cluster, shown);
  for (std::size_t i = 0; i < shown; ++i)
    put_event(out.emplace_back(width), 0, cluster.events[i], cluster, time_width);
  if (shown == 0 && height > 0) {
    const auto& since = cluster.history.in_memory_since;
    const bool is_short = since > cluster.at - std::chrono::hours(24);
    out.emplace_back(width).put(
        0, is_short ? "none since " + hour_minute_text(*since) : "none in 24 h");
  }
  return out;
}

Block alert_block(const ClusterData& cluster, std::size_t width, std::size_t height) {
  Block out;
  out.emplace_back(width).put(0, "ALERTS", Style::kLabel);
  auto alerts = cluster.alerts;
  std::erase_if(alerts, [](const AlertRow& alert) { return alert.is_folded; });
  if (height == 0) return out;
  if (alerts.empty()) {
    out.emplace_back(width).put(0, "none");
    return out;
  }
  const auto window = window_of(alerts.size(), 0, height);
  for (std::size_t i = 0; i < window.count; ++i)
    put_alert(out.emplace_back(width), 0, alerts[i], cluster);
  if (window.hidden > 0) {
    out.emplace_back(width).put(0, fmt::format("{} more", window.hidden), Style::kLabel);
  } else if (window.count < height) {
    out.emplace_back(width).put(0, handling_text(alerts), Style::kLabel);
  }
  return out;
}

std::vector<Row> alert_list(const Scene& scene, const State& state, const Size& size,
                            std::size_t height) {
  const auto alerts = shown_alerts(scene, state);
  if (alerts.empty()) {
    auto none = with_heading("ALERTS", size, {});
    none.emplace_back(size.width).put(1, "No alerts are pending or firing.");
    return none;
  }
  const auto selected = index_of_selected(scene, state);
  std::vector<Row> details;
  if (selected < alerts.size()) add_alert_details(details, *alerts[selected], size);
  if (details.size() + 3 > height) details.resize(height > 3 ? height - 3 : 0, Row(size.width));
  auto rows = list_rows(
      alerts.size(), selected, size, height - details.size(), [&](Row& row, std::size_t i) {
        // The consequences of an alert are indented.
        const auto& incident = alerts[i]->incident;
        const bool follows = i > 0 && !incident.empty() && alerts[i - 1]->incident == incident;
        put_alert(row, follows ? 3 : 1, *alerts[i], scene.cluster);
      });
  rows.insert(rows.end(), details.begin(), details.end());
  return with_heading("ALERTS", size, std::move(rows));
}

std::vector<Row> event_list(const Scene& scene, const State& state, const Size& size,
                            std::size_t height) {
  const auto events = shown_events(scene, state);
  const auto time_width = width_of_times(scene.cluster, scene.cluster.events.size());
  return with_heading("EVENTS", size,
                      list_rows(events.size(), index_of_selected(scene, state), size, height,
                                [&](Row& row, std::size_t i) {
                                  put_event(row, 1, *events[i], scene.cluster, time_width);
                                }));
}

std::vector<Row> cluster_list(const Scene& scene, const State& state, const Size& size,
                              std::size_t height) {
  const auto clusters = shown_clusters(scene, state);
  std::size_t name_width = 7;
  for (const auto* cluster : clusters)
    name_width = std::max(name_width, ctl::display_width(cluster->name));
  name_width = std::min(name_width, size.width / 3);
  const auto put_cluster = [&](Row& row, std::size_t i) {
    const auto& cluster = *clusters[i];
    row.put(1, sign_of(cluster.tone), style_of(cluster.tone));
    row.put(3, quorum_bar(cluster.quorum), style_of(cluster.tone));
    row.put(14, shorten(cluster.name, name_width), Style::kStrong);
    row.put(16 + name_width, shorten(cluster.version, 8), Style::kLabel);
    const auto text = 26 + name_width;
    row.put(text, shorten(cluster.text, size.width > text + 1 ? size.width - text - 1 : 0));
  };
  return with_heading(
      fmt::format("{:<13}{:<{}}  {:<10}STATE", "  QUORUM", "CLUSTER", name_width, "VERSION"), size,
      list_rows(clusters.size(), index_of_selected(scene, state), size, height, put_cluster));
}

}  // namespace etcdmon::top
