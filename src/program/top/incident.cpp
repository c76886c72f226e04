#include "top/incident.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "top/paragraphs.hpp"
#include "top/values.hpp"

namespace etcdmon::top {

std::vector<Row> incident_page(const ClusterData& cluster, const Size& size) {
  const auto& incident = cluster.incident;
  std::vector<Row> rows;
  rows.emplace_back(size.width);
  if (!incident.is_known) {
    add_lines(rows, size, 1, "Incidents are unavailable: the monitor did not return them.",
              Style::kPlain);
    return rows;
  }
  if (incident.id.empty()) {
    add_lines(rows, size, 1, "No open incidents.", Style::kPlain);
    return rows;
  }
  add_lines(rows, size, 1, incident.headline, Style::kStrong);
  add_lines(rows, size, 1, fmt::format("Incident {}. {}", incident.id, incident.handling),
            Style::kLabel);
  if (!incident.next.text.empty()) {
    rows.emplace_back(size.width);
    add_step(rows, size, incident.next);
  }
  rows.emplace_back(size.width);
  rows.emplace_back(size.width).put(1, "CAUSE", Style::kLabel);
  add_lines(rows, size, 1, incident.cause.empty() ? "Not known yet." : incident.cause,
            Style::kPlain);
  rows.emplace_back(size.width);
  rows.emplace_back(size.width).put(1, "TIMELINE", Style::kLabel);
  std::size_t text_column = 11;
  for (const auto& entry : incident.timeline)
    text_column = std::max(text_column, moment_text(entry.at, cluster.at).size() + 2);
  for (const auto& entry : incident.timeline) {
    const auto first = rows.size();
    add_lines(rows, size, text_column, entry.text, Style::kPlain);
    if (rows.size() > first) rows[first].put(1, moment_text(entry.at, cluster.at), Style::kLabel);
  }
  return rows;
}

}  // namespace etcdmon::top
