#include "top/member_table.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "ctl/text/table.hpp"
#include "top/selection.hpp"
#include "top/values.hpp"
#include "top/verdict_rows.hpp"

namespace etcdmon::top {

namespace {

constexpr std::size_t kLongestName = 24;
constexpr std::size_t kBeforeName = 3;  // columns of the sign

struct CellForm {
  AgeForm age;
  SizeUnit db_unit;  ///< of all members, so that they can be compared
};

struct TableColumn {
  std::string_view heading;
  std::size_t width;  ///< at least
  std::size_t gap;    ///< columns after it
  bool right;         ///< aligned to the right
  int rank;           ///< of the columns that do not fit, those with the highest rank are left out
  std::string (*text)(const MemberRow&, const CellForm&);
  std::string_view metric{};  ///< whose limits apply
};

std::string number_text(std::optional<double> value, std::string_view format) {
  return value ? fmt::format(fmt::runtime(format), *value) : std::string(kUnknownValue);
}

std::string state_text(const MemberRow& row, const CellForm& form) {
  return row.state_since ? row.state + " " + age_text(*row.state_since, form.age) : row.state;
}

std::string db_text(const MemberRow& row, const CellForm& form) {
  const auto size = row.values.db_size;
  return size ? digits(*size / form.db_unit.bytes) : std::string(kUnknownValue);
}

constexpr std::string_view kDatabase = "DB";

constexpr std::array kTableColumns = std::to_array<TableColumn>({
    {"MEMBER", 6, 2, false, 0,
     [](const MemberRow& row, const CellForm&) { return shorten(row.name, kLongestName); }},
    {"ID", 16, 1, false, 13, [](const MemberRow& row, const CellForm&) { return row.id; }},
    {"ROLE", 8, 2, false, 2,
     [](const MemberRow& row, const CellForm&) {
       return row.role == "leader" ? std::string("LEADER") : row.role;
     }},
    {"STATE", 12, 1, false, 1, &state_text},
    {"VERSION", 7, 1, false, 12,
     [](const MemberRow& row, const CellForm&) {
       return row.version.empty() ? std::string(kUnknownValue) : row.version;
     }},
    {kDatabase, 5, 2, true, 3, &db_text, "db_size_bytes"},
    {"USED", 4, 2, true, 11,
     [](const MemberRow& row, const CellForm&) {
       return percent_text(row.values.db_size, row.values.db_quota);
     }},
    {"LAG", 6, 2, true, 6,
     [](const MemberRow& row, const CellForm&) { return number_text(row.values.lag, "{:.0f}"); }, "lag"},
    {"READ", 4, 2, true, 4,
     [](const MemberRow& row, const CellForm&) { return milliseconds_text(row.values.read); },
     // The limit is on the median, and no higher percentile is below that.
     "probe_read_p50_seconds"},
    {"FSYNC", 5, 2, true, 5,
     [](const MemberRow& row, const CellForm&) { return milliseconds_text(row.values.fsync); }, "wal_fsync_p99_seconds"},
    {"COMMIT", 6, 2, true, 7,
     [](const MemberRow& row, const CellForm&) { return milliseconds_text(row.values.commit); }, "backend_commit_p99_seconds"},
    {"PEER", 4, 2, true, 10,
     [](const MemberRow& row, const CellForm&) { return milliseconds_text(row.values.peer); }, "peer_rtt_p99_seconds"},
    {"CPU", 4, 2, true, 8,
     [](const MemberRow& row, const CellForm&) { return number_text(row.values.cpu, "{:.2f}"); }},
    {"MEM", 4, 0, true, 9,
     [](const MemberRow& row, const CellForm&) {
       const auto bytes = row.values.memory;
       return number_text(bytes ? std::optional(*bytes / 1e9) : std::nullopt, "{:.2f}");
     }},
});

struct PlacedColumn {
  const TableColumn* column;
  std::string heading;
  std::vector<std::string> cells;
  std::size_t width;

  std::size_t total() const { return width + column->gap; }
};

std::size_t total_width(const std::vector<PlacedColumn>& columns) {
  std::size_t width = kBeforeName;
  for (const auto& column : columns) width += column.total();
  // Nothing follows the last column.
  return columns.empty() ? width : width - columns.back().column->gap;
}

std::vector<PlacedColumn> place_columns(const std::vector<const MemberRow*>& members,
                                        const Size& size) {
  double largest = 0;
  for (const auto* member : members)
    largest = std::max(largest, member->values.db_size.value_or(0));
  const CellForm form{size.is_wide() ? AgeForm::kFull : AgeForm::kBrief, unit_of_size(largest)};
  std::vector<PlacedColumn> out;
  for (const auto& column : kTableColumns) {
    PlacedColumn placed{&column, std::string(column.heading), {}, column.width};
    if (column.heading == kDatabase) placed.heading += fmt::format(" {}", form.db_unit.name);
    for (const auto* member : members) {
      const std::string mark = member->above_limit.contains(column.metric) ? "▲" : "";
      placed.cells.push_back(mark + column.text(*member, form));
      placed.width = std::max(placed.width, ctl::display_width(placed.cells.back()));
    }
    out.push_back(std::move(placed));
  }
  while (total_width(out) > size.width) {
    const auto least = std::ranges::max_element(
        out, {}, [](const PlacedColumn& placed) { return placed.column->rank; });
    if (least->column->rank == 0) break;
    out.erase(least);
  }
  return out;
}

std::string_view sorted_heading(Sort sort) {
  constexpr std::array<std::string_view, 4> kHeadings = {"", "STATE", kDatabase, "READ"};
  return kHeadings[static_cast<std::size_t>(sort)];
}

Style style_of_cell(const MemberRow& member, const TableColumn& column) {
  if (column.heading == "MEMBER") return Style::kStrong;
  if (column.heading == "ID") return Style::kLabel;
  if (const auto above = member.above_limit.find(column.metric); above != member.above_limit.end())
    return above->second == Tone::kNone ? Style::kStrong : style_of(above->second);
  const bool fault = member.tone == Tone::kCritical || member.tone == Tone::kWarning;
  return column.heading == "STATE" && fault ? style_of(member.tone) : Style::kPlain;
}

void put_member(Row& row, const MemberRow& member, const std::vector<PlacedColumn>& columns,
                std::size_t index) {
  row.put(1, sign_of(member.tone), style_of(member.tone));
  std::size_t at = kBeforeName;
  for (const auto& [column, heading, cells, width] : columns) {
    const auto style = style_of_cell(member, *column);
    if (column->right)
      row.put_right(at + width, cells[index], style);
    else
      row.put(at, cells[index], style);
    at += width + column->gap;
  }
}

}  // namespace

std::vector<Row> member_table(const std::vector<const MemberRow*>& members, const State& state,
                              const Size& size, std::size_t height) {
  const auto columns = place_columns(members, size);
  std::vector<Row> rows;
  auto& heading = rows.emplace_back(size.width);
  std::size_t at = kBeforeName;
  for (const auto& placed : columns) {
    const auto sorted = placed.column->heading == sorted_heading(state.sort);
    const auto style = sorted ? Style::kStrong : Style::kLabel;
    if (placed.column->right)
      heading.put_right(at + placed.width, placed.heading, style);
    else
      heading.put(at, placed.heading, style);
    at += placed.total();
  }
  const auto selected = static_cast<std::size_t>(
      std::ranges::find(members, state.selected, [](const MemberRow* row) { return row->id; }) -
      members.begin());
  const auto window = window_of(members.size(), selected, height);
  for (std::size_t i = window.first; i < window.first + window.count; ++i) {
    auto& row = rows.emplace_back(size.width);
    put_member(row, *members[i], columns, i);
    if (i == selected) row.put(0, ">", Style::kStrong);
  }
  if (window.hidden > 0)
    rows.emplace_back(size.width)
        .put(kBeforeName, fmt::format("{} more members", window.hidden), Style::kLabel);
  return rows;
}

}  // namespace etcdmon::top
