#include "top/maintenance.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "ctl/text/table.hpp"
#include "top/paragraphs.hpp"

namespace etcdmon::top {

namespace {

using Rows = std::vector<Row>;

Style style_of_state(const MaintainedRow& member) {
  if (member.state == "next") return Style::kStrong;
  return member.state == "stopped" || member.state == "catching up" ? Style::kWarning
                                                                    : Style::kPlain;
}

void add_members(Rows& rows, const Size& size, const std::vector<MaintainedRow>& members) {
  std::size_t name = 6;
  for (const auto& member : members) name = std::max(name, ctl::display_width(member.name));
  name = std::min(name, size.width / 4);
  // A time with a zone is wider.
  std::size_t time = 10;
  for (const auto& member : members) time = std::max(time, ctl::display_width(member.stopped));
  const auto stopped = name + 27 + time;
  const std::array<std::size_t, 6> ends{name + 3, name + 14,   name + 26,
                                        stopped,  stopped + 9, stopped + 18};
  const auto put = [&](const MaintainedRow& member, Style names, Style states, Style others) {
    auto& row = rows.emplace_back(size.width);
    row.put(1, shorten(member.name, name), names);
    row.put(ends[0], member.role, others);
    row.put(ends[1], member.state, states);
    row.put_right(ends[3], member.stopped, others);
    row.put_right(ends[4], member.down, others);
    row.put_right(ends[5], member.behind, others);
    row.put(ends[5] + 2, member.version, others);
  };
  put({"MEMBER", "ROLE", "STATE", "STOPPED", "DOWN", "LAG", "VERSION"}, Style::kLabel,
      Style::kLabel, Style::kLabel);
  for (const auto& member : members)
    put(member, Style::kStrong, style_of_state(member), Style::kPlain);
}

}  // namespace

Rows maintenance_page(const ClusterData& cluster, const Size& size) {
  const auto& maintenance = cluster.maintenance;
  Rows rows;
  rows.emplace_back(size.width);
  if (!maintenance.is_known) {
    add_lines(rows, size, 1, "Maintenance status is unavailable: the monitor did not return it.",
              Style::kPlain);
    return rows;
  }
  if (maintenance.members.empty()) {
    add_lines(rows, size, 1, "No maintenance is in progress. To start one:", Style::kPlain);
    add_lines(rows, size, 3,
              fmt::format("etcd-monitor maintenance start --cluster={} --for=1h", cluster.name),
              Style::kGood);
    return rows;
  }
  const auto& headline = maintenance.headline;
  add_lines(rows, size, 1, fmt::format("{} {}", headline.text, headline.impact),
            headline.tone == model::Tone::kWarning ? Style::kWarning : Style::kStrong);
  add_lines(rows, size, 1, maintenance.about, Style::kLabel);
  rows.emplace_back(size.width);
  add_members(rows, size, maintenance.members);
  for (const auto& step : maintenance.steps) {
    rows.emplace_back(size.width);
    add_step(rows, size, step);
  }
  if (maintenance.unsent.empty()) return rows;
  rows.emplace_back(size.width);
  rows.emplace_back(size.width).put(1, "SUPPRESSED ALERTS", Style::kLabel);
  for (const auto& text : maintenance.unsent) add_lines(rows, size, 1, text, Style::kPlain);
  return rows;
}

}  // namespace etcdmon::top
