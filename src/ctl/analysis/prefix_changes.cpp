#include "ctl/analysis/prefix_changes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "ctl/text/table.hpp"
#include "snapshot/kubernetes.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {

namespace {

void count_change(PrefixChanges& row, const wire::Event& event) {
  ++row.changes;
  row.deletes += event.type() == wire::Event::DELETE ? 1 : 0;
  row.bytes += static_cast<std::int64_t>(event.kv().key().size() + event.kv().value().size());
}

void append_change_fields(GoJsonWriter& json, const PrefixChanges& row) {
  json.field("changes", row.changes).field("deletes", row.deletes).field("bytes", row.bytes);
}

std::string rate_text(std::int64_t bytes, double seconds) {
  const auto rate = static_cast<std::uint64_t>(static_cast<double>(bytes) / seconds);
  return fmt::format("{}/s", human_bytes(rate));
}

std::vector<std::string> change_cells(const PrefixChanges& row, const std::string& title,
                                      double seconds) {
  return {title, fmt::format("{}", row.changes), fmt::format("{}", row.deletes),
          fmt::format("{:.1f}", static_cast<double>(row.changes) / seconds),
          rate_text(row.bytes, seconds)};
}

std::string change_table(const ChangeReport& report, std::size_t top, double seconds) {
  Table prefixes{{"resource or prefix", "changes", "deletes", "changes/s", "data"}, {}};
  for (const auto& row : report.rows(top))
    prefixes.rows.push_back(change_cells(row, title_of(row.prefix), seconds));
  prefixes.rows.push_back(change_cells(report.total(), "all", seconds));
  auto text = to_text(std::move(prefixes), Table::Frame::kAscii);
  Table keys{{"key", "changes", "changes/s", "data", "written by"}, {}};
  for (const auto& row : report.keys(top))
    keys.rows.push_back({go_quoted(row.key), fmt::format("{}", row.changes),
                         fmt::format("{:.1f}", static_cast<double>(row.changes) / seconds),
                         rate_text(row.bytes, seconds), printable_line(row.writer)});
  if (!keys.rows.empty()) text += to_text(std::move(keys), Table::Frame::kAscii);
  text.pop_back();
  return text;
}

}  // namespace

void ChangeReport::add(const wire::WatchResponse& response) {
  for (const auto& event : response.events()) {
    const auto& kv = event.kv();
    count_change(total_, event);
    count_change(groups_.at(kv.key()), event);
    auto found = keys_.find(kv.key());
    if (found == keys_.end()) {
      if (keys_.size() >= kMaxKeys) continue;
      found = keys_.try_emplace(kv.key(), KeyChanges{.key = kv.key()}).first;
    }
    auto& key = found->second;
    ++key.changes;
    key.bytes += static_cast<std::int64_t>(kv.key().size() + kv.value().size());
    if (auto writer = snapshot::writer_of(kv.value()); !writer.empty())
      key.writer = std::move(writer);
  }
}

std::vector<KeyChanges> ChangeReport::keys(std::size_t top) const {
  std::vector<KeyChanges> rows;
  for (const auto& [key, row] : keys_) {
    if (row.changes > 1) rows.push_back(row);
  }
  std::ranges::stable_sort(rows, std::greater{}, &KeyChanges::changes);
  if (top > 0 && rows.size() > top) rows.resize(top);
  return rows;
}

std::string to_text(const ChangeReport& report, std::size_t top, std::chrono::nanoseconds watched,
                    Format format) {
  const double seconds = std::max(0.001, std::chrono::duration<double>(watched).count());
  if (format != Format::kJson) return change_table(report, top, seconds);
  std::string out;
  GoJsonWriter json(out);
  json.open('{').field("watched_ms", static_cast<std::int64_t>(seconds * 1'000));
  append_change_fields(json, report.total());
  json.key("prefixes").open('[');
  for (const auto& row : report.rows(top)) {
    json.open('{').field("prefix", row.prefix).some("resource", json_resource(row.prefix));
    append_change_fields(json, row);
    json.close('}');
  }
  json.close(']').key("keys").open('[');
  for (const auto& row : report.keys(top)) {
    json.open('{').field("key", row.key).field("changes", row.changes).field("bytes", row.bytes);
    json.some("writer", row.writer).close('}');
  }
  json.close(']').close('}');
  return out;
}

}  // namespace etcdmon::ctl
