#include "ctl/analysis/prefix_changes.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <vector>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "ctl/text/table.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {

namespace {

struct ChangeRow {
  std::string name{};
  std::int64_t changes = 0;
  std::int64_t deletes = 0;
  std::int64_t bytes = 0;
  std::string writer{};
};

ChangeRow change_row(std::string name, const prefixes::WriteLoad& load,
                     std::string_view writer = {}) {
  return {std::move(name), std::llround(load.writes), std::llround(load.deletes),
          std::llround(load.bytes), std::string(writer)};
}

std::vector<ChangeRow> most_changed(std::vector<ChangeRow> rows, std::size_t top) {
  std::ranges::sort(rows, [](const ChangeRow& a, const ChangeRow& b) {
    return a.changes != b.changes ? a.changes > b.changes : a.name < b.name;
  });
  if (top > 0 && rows.size() > top) rows.resize(top);
  return rows;
}

std::vector<ChangeRow> changed_prefixes(const prefixes::WriteTally& tally, std::size_t top) {
  std::vector<ChangeRow> rows;
  for (const auto& [prefix, group] : tally.groups) rows.push_back(change_row(prefix, group.load));
  if (const auto others = tally.others(); others.writes > 0)
    rows.push_back(change_row("(all others)", others));
  return most_changed(std::move(rows), top);
}

std::vector<ChangeRow> changed_keys(const prefixes::WriteTally& tally, std::size_t top) {
  std::vector<ChangeRow> rows;
  for (const auto& [prefix, group] : tally.groups) {
    for (const auto& [rest, key] : group.keys) {
      if (key.load.writes > 1) rows.push_back(change_row(prefix + rest, key.load, key.writer()));
    }
  }
  return most_changed(std::move(rows), top);
}

void append_change_fields(GoJsonWriter& json, const ChangeRow& row) {
  json.field("changes", row.changes).field("deletes", row.deletes).field("bytes", row.bytes);
}

std::string rate_text(std::int64_t bytes, double seconds) {
  const auto rate = static_cast<std::uint64_t>(static_cast<double>(bytes) / seconds);
  return fmt::format("{}/s", human_bytes(rate));
}

std::vector<std::string> change_cells(const ChangeRow& row, const std::string& title,
                                      double seconds) {
  return {title, fmt::format("{}", row.changes), fmt::format("{}", row.deletes),
          fmt::format("{:.1f}", static_cast<double>(row.changes) / seconds),
          rate_text(row.bytes, seconds)};
}

std::string change_table(const prefixes::WriteTally& tally, std::size_t top, double seconds) {
  Table groups{{"resource or prefix", "changes", "deletes", "changes/s", "data"}, {}};
  for (const auto& row : changed_prefixes(tally, top))
    groups.rows.push_back(change_cells(row, title_of(row.name), seconds));
  groups.rows.push_back(change_cells(change_row({}, tally.total), "all", seconds));
  auto text = to_text(std::move(groups), Table::Frame::kAscii);
  Table keys{{"key", "changes", "changes/s", "data", "written by"}, {}};
  for (const auto& row : changed_keys(tally, top))
    keys.rows.push_back({go_quoted(row.name), fmt::format("{}", row.changes),
                         fmt::format("{:.1f}", static_cast<double>(row.changes) / seconds),
                         rate_text(row.bytes, seconds), printable_line(row.writer)});
  if (!keys.rows.empty()) text += to_text(std::move(keys), Table::Frame::kAscii);
  text.pop_back();
  return text;
}

}  // namespace

void WatchedWrites::add(const wire::WatchResponse& response, WallTime now) {
  for (const auto& event : response.events()) {
    const auto& kv = event.kv();
    const auto writer = writers_.writer_of(kv.value(), now);
    tally_.count({.key = kv.key(),
                  .group = grouping_.group_of(kv.key()),
                  .value_size = kv.value().size(),
                  .is_delete = event.type() == wire::Event::DELETE,
                  .writer = writer});
  }
}

std::string to_text(const prefixes::WriteTally& tally, std::size_t top,
                    std::chrono::nanoseconds watched, Format format) {
  const double seconds = std::max(0.001, std::chrono::duration<double>(watched).count());
  if (format != Format::kJson) return change_table(tally, top, seconds);
  std::string out;
  GoJsonWriter json(out);
  json.open('{').field("watched_ms", static_cast<std::int64_t>(seconds * 1'000));
  append_change_fields(json, change_row({}, tally.total));
  json.key("prefixes").open('[');
  for (const auto& row : changed_prefixes(tally, top)) {
    json.open('{').field("prefix", row.name).some("resource", kubernetes_resource(row.name));
    append_change_fields(json, row);
    json.close('}');
  }
  json.close(']').key("keys").open('[');
  for (const auto& row : changed_keys(tally, top)) {
    json.open('{').field("key", row.name).field("changes", row.changes).field("bytes", row.bytes);
    json.some("writer", row.writer).close('}');
  }
  json.close(']').close('}');
  return out;
}

}  // namespace etcdmon::ctl
