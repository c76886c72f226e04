#include "top/last_hour.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/format.h>

#include "ctl/text/table.hpp"
#include "model/state_code.hpp"
#include "top/values.hpp"
#include "top/verdict_rows.hpp"

namespace etcdmon::top {

namespace {

using Values = std::vector<std::optional<double>>;

/// Where the charts are on the screen, and which time they cover.
struct Axis {
  WallTime from;
  WallTime to;
  std::size_t start;    ///< first column
  std::size_t columns;  ///< of the charts
  Duration hold;        ///< for so long, a value is valid without a new one
  std::optional<WallTime> in_memory_since;

  Values values_of(const Series& series) const { return averages(series, from, to, columns, hold); }
  std::size_t end() const { return start + columns; }
};

struct ChartMark {
  std::size_t column;  ///< on the screen
  const EventRow* event;
};

Axis axis_of(const ClusterData& cluster, const ChartRange& range, const Size& size) {
  const std::size_t start = size.is_wide() ? 21 : 17;
  // Members are scraped every 10 s by default.
  const Duration hold = std::max<Duration>(cluster.history.step * 5 / 2, std::chrono::seconds(35));
  return {.from = cluster.at - range.length,
          .to = cluster.at,
          .start = start,
          .columns = size.width > start + 1 ? size.width - start - 1 : 0,
          .hold = hold,
          .in_memory_since = cluster.history.in_memory_since};
}

// The newest first; one for each column.
std::vector<ChartMark> marks_of(const ClusterData& cluster, const Axis& axis) {
  std::vector<ChartMark> out;
  const double length = static_cast<double>((axis.to - axis.from).count());
  for (const auto& event : cluster.events) {
    if (event.mark.empty() || event.at < axis.from || event.at >= axis.to) continue;
    const double share = static_cast<double>((event.at - axis.from).count()) / length;
    const auto column =
        axis.start + static_cast<std::size_t>(share * static_cast<double>(axis.columns));
    if (std::ranges::find(out, column, &ChartMark::column) == out.end())
      out.push_back({column, &event});
  }
  return out;
}

Style style_of_mark(const ChartMark& mark) {
  const auto tone = mark.event->tone;
  return tone == Tone::kNone ? Style::kLabel : style_of(tone);
}

void put_heading(Row& row, const ChartRange& range, const Axis& axis,
                 const std::vector<ChartMark>& marks) {
  row.put(1, range.name, Style::kLabel);
  auto from = hour_minute_text(axis.from);
  if (axis.in_memory_since > axis.from)
    from += fmt::format(" (in memory since {})", hour_minute_text(*axis.in_memory_since));
  const auto to = hour_minute_text(axis.to);
  row.put(axis.start, from, Style::kLabel);
  std::size_t free_from = axis.start + from.size() + 1;
  if (!marks.empty()) {
    const auto& mark = marks.front();
    const auto text = fmt::format("{} {}", mark.event->mark, hour_minute_text(mark.event->at));
    const auto width = ctl::display_width(text) + 1;
    const auto style = style_of_mark(mark);
    if (mark.column >= free_from + width) {
      row.put_right(mark.column + 1, text + " ▼", style);
      free_from = mark.column + 2;
    } else if (mark.column + 1 + width < axis.end()) {
      free_from = row.put(mark.column, "▼ " + text, style) + 1;
    }
  }
  if (free_from + to.size() <= axis.end()) row.put_right(axis.end(), to, Style::kLabel);
}

struct Stroke {
  std::string_view text;
  Style style;
};

// The values are averages. `up` says whether the monitor reached the member; only the state, which
// older history does not have, shows that it was down.
Stroke stroke_of(std::optional<double> up, std::optional<double> state, std::optional<double> leads,
                 std::size_t column) {
  if (!up) return {" ", Style::kLabel};
  if (*up >= 0.5)
    return leads.value_or(0) >= 0.5 ? Stroke{"━", Style::kStrong} : Stroke{"─", Style::kLabel};
  if (state <= model::code_of(model::State::kOutOfReach)) return {"┄", Style::kWarning};
  return {column % 2 == 0 ? "╴" : " ", Style::kCritical};
}

// What a mark makes of a member's line.
std::string_view crossed(std::string_view line, bool up_before, bool up_after) {
  if (!up_before) return "│";
  if (!up_after) return "┤";
  return line == "━" ? "╂" : "┼";
}

void put_member_line(Row& row, const ClusterData& cluster, const MemberRow& member,
                     const Axis& axis, const std::vector<ChartMark>& marks) {
  const auto series = [&](std::string_view metric) {
    const auto& members = cluster.history.of(metric).members;
    const auto found = members.find(member.name);
    return axis.values_of(found == members.end() ? Series{} : found->second);
  };
  const auto up = series("up");
  const auto states = series("state_code");
  const auto leads = series("is_leader");
  const bool leader = member.role == "leader";
  const std::string_view after = leader ? " leader" : "";
  const auto at = row.put(1, shorten(member.name, axis.start - 2 - after.size()));
  row.put(at, after);
  const auto is_up = [&](std::size_t i) { return i < up.size() && up[i].value_or(0) >= 0.5; };
  for (std::size_t i = 0; i < axis.columns; ++i) {
    const auto column = axis.start + i;
    const auto [line, style] = stroke_of(up[i], states[i], leads[i], column);
    const auto mark = std::ranges::find(marks, column, &ChartMark::column);
    if (mark != marks.end()) {
      const bool up_before = is_up(i) || (i > 0 && is_up(i - 1));
      const bool up_after = i + 1 == axis.columns ? is_up(i) : is_up(i + 1);
      row.put(column, crossed(line, up_before, up_after), style_of_mark(*mark));
      continue;
    }
    row.put(column, line, style);
  }
}

struct Strip {
  std::string_view metric;
  CurrentValue CurrentValues::* current;
  std::string_view name;
  double factor;  ///< from the metric's unit to the one shown
};
constexpr std::array<Strip, kStrips> kStripTable = {{
    {"read_requests_per_second", &CurrentValues::reads, "reads/s", 1},
    {"write_requests_per_second", &CurrentValues::writes, "writes/s", 1},
    {"probe_read_p99_seconds", &CurrentValues::read_latency, "read ms", 1e3},
    {"wal_fsync_p99_seconds", &CurrentValues::fsync, "fsync ms", 1e3},
}};

// The usual value is at half height or below, so that steady load looks calm.
double scale_of(const Values& values) {
  std::vector<double> known;
  for (const auto& value : values) {
    if (value) known.push_back(*value);
  }
  if (known.empty()) return 1;
  std::ranges::sort(known);
  const auto scale = std::max(known.back(), 2 * known[known.size() / 2]);
  return scale > 0 ? scale : 1;
}

// `row` of `height`, counted from the top.
std::string_view bar_of(double share, std::size_t row, std::size_t height) {
  constexpr std::array<std::string_view, 9> kBars = {" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  const auto levels = static_cast<int>(8 * height);
  const int level = std::clamp(static_cast<int>(std::ceil(share * levels)), 1, levels);
  const int below = 8 * static_cast<int>(height - 1 - row);
  return kBars[static_cast<std::size_t>(std::clamp(level - below, 0, 8))];
}

std::string current_text(const CurrentValue& current, double factor) {
  if (current.is_failing) return "FAIL";
  if (!current.value) return std::string(kUnknownValue);
  return digits(*current.value * factor, factor == 1 ? 3 : 2);
}

std::vector<Row> strip_rows(const Strip& strip, const ClusterData& cluster, const Axis& axis,
                            const std::vector<ChartMark>& marks, const ChartPlan& plan) {
  const auto& current = cluster.current.*strip.current;
  const auto metric = current.is_median ? "probe_read_p50_seconds" : strip.metric;
  const auto values = axis.values_of(cluster.history.of(metric).cluster);
  const auto scale = scale_of(values);
  const auto height = plan.strip_height;
  std::vector<Row> rows(height, Row(axis.end() + 1));
  rows.front().put(1, current.is_median ? "read p50" : strip.name);
  const auto* const percentile = current.is_median ? "p50 " : "p99 ";
  const auto covered = (strip.factor == 1 ? "" : percentile) + window_text(current.window);
  if (height > 1) rows.back().put(1, current.is_failing ? "attempts" : covered, Style::kLabel);
  rows.front().put_right(axis.start - 1, current_text(current, strip.factor),
                         current.is_failing ? Style::kCritical : Style::kStrong);
  for (std::size_t line = 0; line < height; ++line) {
    for (std::size_t i = 0; i < axis.columns; ++i) {
      if (values[i])
        rows[line].put(axis.start + i, bar_of(*values[i] / scale, line, height), Style::kLabel);
    }
    for (const auto& mark : marks) rows[line].put(mark.column, "│", style_of_mark(mark));
  }
  return rows;
}

}  // namespace

std::vector<Row> last_hour(const ClusterData& cluster, const ChartRange& range, const Size& size,
                           const ChartPlan& plan) {
  const auto axis = axis_of(cluster, range, size);
  const auto marks = marks_of(cluster, axis);
  std::vector<Row> rows;
  put_heading(rows.emplace_back(size.width), range, axis, marks);
  for (std::size_t i = 0; i < std::min(plan.members, cluster.members.size()); ++i)
    put_member_line(rows.emplace_back(size.width), cluster, cluster.members[i], axis, marks);
  for (std::size_t i = 0; i < std::min(plan.strips, kStrips); ++i) {
    for (auto& row : strip_rows(kStripTable[i], cluster, axis, marks, plan))
      rows.push_back(std::move(row));
  }
  return rows;
}

}  // namespace etcdmon::top
