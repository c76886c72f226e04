#include "ctl/analysis/prefix_usage.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "ctl/text/table.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

void count_key(PrefixUsage& usage, std::int64_t bytes, std::int64_t writes) {
  ++usage.keys;
  usage.bytes += bytes;
  usage.largest = std::max(usage.largest, bytes);
  usage.writes += writes;
}

// Keys of one size are sorted by name, since a file has them in any order.
bool is_larger_key(const KeySize& a, const KeySize& b) {
  return a.bytes != b.bytes ? a.bytes > b.bytes : a.key < b.key;
}

void append_usage_fields(GoJsonWriter& json, const PrefixUsage& usage, const UsageReport& report) {
  json.field("keys", usage.keys)
      .field("size_bytes", usage.bytes)
      .field("largest_bytes", usage.largest)
      .field("writes", usage.writes);
  if (report.shows_old_revisions()) json.field("old_revisions_bytes", usage.old_bytes);
}

std::string percent(std::int64_t part, std::int64_t whole) {
  return whole == 0 ? ""
                    : fmt::format("{:.1f}%",
                                  100.0 * static_cast<double>(part) / static_cast<double>(whole));
}

std::vector<std::string> usage_cells(const PrefixUsage& usage, const UsageReport& report) {
  const auto size = [](std::int64_t bytes) {
    return human_bytes(static_cast<std::uint64_t>(bytes));
  };
  std::vector<std::string> cells{title_of(usage.prefix), fmt::format("{}", usage.keys),
                                 size(usage.bytes),      percent(usage.bytes, report.total().bytes),
                                 size(usage.largest),    fmt::format("{}", usage.writes)};
  if (report.shows_old_revisions()) cells.push_back(size(usage.old_bytes));
  return cells;
}

}  // namespace

void UsageReport::add(const wire::KeyValue& kv) {
  add(kv.key(), kv.value().size(), kv.version());
}

void UsageReport::add(std::string_view key, std::size_t value_bytes, std::int64_t version) {
  const auto bytes = static_cast<std::int64_t>(key.size() + value_bytes);
  count_key(total_, bytes, version);
  count_key(groups_.at(key), bytes, version);
  if (largest_.size() == kMaxKeys) {
    const auto& last = largest_.front();
    if (bytes < last.bytes || (bytes == last.bytes && key >= last.key)) return;
    std::ranges::pop_heap(largest_, &is_larger_key);
    largest_.pop_back();
  }
  largest_.push_back({.key = std::string(key), .bytes = bytes, .writes = version});
  std::ranges::push_heap(largest_, &is_larger_key);
}

void UsageReport::add_old(std::string_view key, std::size_t value_bytes) {
  const auto bytes = static_cast<std::int64_t>(key.size() + value_bytes);
  total_.old_bytes += bytes;
  groups_.at(key).old_bytes += bytes;
}

std::vector<PrefixUsage> UsageReport::rows(std::size_t top) const {
  return groups_.rows([](const PrefixUsage& row) { return row.bytes + row.old_bytes; }, top);
}

std::vector<KeySize> UsageReport::keys(std::size_t top) const {
  auto rows = largest_;
  std::ranges::sort(rows, &is_larger_key);
  if (top > 0 && rows.size() > top) rows.resize(top);
  return rows;
}

std::string to_text(const UsageReport& report, std::size_t top, Format format) {
  const auto rows = report.rows(top);
  const auto keys = report.keys(top);
  if (format == Format::kJson) {
    std::string out;
    GoJsonWriter json(out);
    json.open('{');
    append_usage_fields(json, report.total(), report);
    json.key("prefixes").open('[');
    for (const auto& row : rows) {
      json.open('{').field("prefix", row.prefix).some("resource", kubernetes_resource(row.prefix));
      append_usage_fields(json, row, report);
      json.close('}');
    }
    json.close(']').key("largest_keys").open('[');
    for (const auto& row : keys) {
      json.open('{').field("key", row.key).field("size_bytes", row.bytes);
      json.field("writes", row.writes).close('}');
    }
    json.close(']').close('}');
    return out;
  }
  Table table{{"resource or prefix", "keys", "size", "share", "largest", "writes"}, {}};
  if (report.shows_old_revisions()) table.header.emplace_back("old revisions");
  for (const auto& row : rows) table.rows.push_back(usage_cells(row, report));
  auto all = usage_cells(report.total(), report);
  all.front() = "all";
  table.rows.push_back(std::move(all));
  auto text = to_text(std::move(table), Table::Frame::kAscii);
  Table largest{{"largest keys", "size", "writes"}, {}};
  for (const auto& row : keys)
    largest.rows.push_back({go_quoted(row.key), human_bytes(static_cast<std::uint64_t>(row.bytes)),
                            fmt::format("{}", row.writes)});
  if (!largest.rows.empty()) text += to_text(std::move(largest), Table::Frame::kAscii);
  text.pop_back();
  return text;
}

}  // namespace etcdmon::ctl
