#include "prefixes/writes/tally.hpp"

#include <algorithm>
#include <vector>

#include "base/key_prefix.hpp"
#include "base/printable_text.hpp"
#include "prefixes/key_segments.hpp"

namespace etcdmon::prefixes {

namespace {

constexpr double kShareWithParts = 0.05;

template <class Map>
typename Map::mapped_type& entry_named(Map& map, std::string_view name) {
  const auto found = map.lower_bound(name);
  if (found != map.end() && found->first == name) return found->second;
  return map.emplace_hint(found, std::string(name), typename Map::mapped_type())->second;
}

void count_in(WriteRow& row, const WriteLoad& load, std::string_view writer) {
  row.load.add(load);
  if (!writer.empty()) entry_named(row.writers, writer).add(load);
}

void add_rows(WriteRows& rows, const WriteRows& more, double factor) {
  for (const auto& [name, row] : more) entry_named(rows, name).add(row, factor);
}

std::string stored_name(std::string_view name) {
  auto text = printable_line(name.substr(0, WriteTally::kMaxNameBytes));
  if (text.size() <= WriteTally::kMaxNameBytes) return text;
  // Replacement characters are longer than the bytes that they replace.
  auto end = WriteTally::kMaxNameBytes;
  while ((static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;
  text.resize(end);
  return text;
}

template <class Value>
struct Ranked {
  const WriteLoad* load = nullptr;
  std::string_view name{};
  const Value* value = nullptr;
  std::string_view group{};
};

// Keeps the `limit` largest by writes, and the `limit` largest by bytes.
template <class Value>
void keep_largest(std::vector<Ranked<Value>>& all, std::size_t limit) {
  if (all.size() <= limit) return;
  const auto top = [&all, limit](WriteMeasure measure) {
    const auto end = all.begin() + static_cast<std::ptrdiff_t>(limit);
    std::partial_sort(all.begin(), end, all.end(), [measure](const auto& a, const auto& b) {
      const double first = a.load->*measure;
      const double second = b.load->*measure;
      return first != second ? first > second : a.name < b.name;
    });
    return std::vector(all.begin(), end);
  };
  auto kept = top(&WriteLoad::writes);
  for (const auto& each : top(&WriteLoad::bytes)) {
    if (std::ranges::find(kept, each.value, &Ranked<Value>::value) == kept.end())
      kept.push_back(each);
  }
  all = std::move(kept);
}

template <class Map>
auto largest_rows(const Map& rows, std::size_t limit) {
  std::vector<Ranked<typename Map::mapped_type>> all;
  all.reserve(rows.size());
  for (const auto& [name, row] : rows) all.push_back({&row.load, name, &row});
  keep_largest(all, limit);
  return all;
}

// A part includes those below it, so it competes only with the others at its depth.
std::vector<Ranked<WriteRow>> largest_parts(const WriteRows& parts, std::size_t limit) {
  std::vector<std::vector<Ranked<WriteRow>>> by_depth;
  std::vector<std::string_view> above;
  for (const auto& [name, row] : parts) {
    while (!above.empty() && !name.starts_with(above.back())) above.pop_back();
    if (by_depth.size() == above.size()) by_depth.emplace_back();
    by_depth[above.size()].push_back({&row.load, name, &row});
    above.emplace_back(name);
  }
  std::vector<Ranked<WriteRow>> kept;
  for (auto& rows : by_depth) {
    keep_largest(rows, limit);
    kept.insert(kept.end(), rows.begin(), rows.end());
  }
  return kept;
}

std::vector<std::string_view> prefixes_of(const WriteTally::Write& write) {
  if (kubernetes_prefix(write.key).empty()) return visible_prefixes(write.key, write.shared);
  return {path_prefix(write.key, write.group, 1)};
}

void copy_row(WriteRow& to, const WriteRow& from, std::size_t max_writers) {
  to.load.add(from.load);
  std::vector<Ranked<WriteLoad>> writers;
  for (const auto& [name, load] : from.writers) writers.push_back({&load, name, &load});
  keep_largest(writers, max_writers);
  for (const auto& each : writers) entry_named(to.writers, stored_name(each.name)).add(*each.load);
}

}  // namespace

void WriteLoad::add(const WriteLoad& other, double factor) {
  writes += factor * other.writes;
  deletes += factor * other.deletes;
  bytes += factor * other.bytes;
}

void WriteRow::add(const WriteRow& other, double factor) {
  load.add(other.load, factor);
  for (const auto& [name, written] : other.writers) entry_named(writers, name).add(written, factor);
}

std::string_view WriteRow::writer(WriteMeasure measure) const {
  for (const auto& [name, written] : writers) {
    if (2 * (written.*measure) > load.*measure) return name;
  }
  return {};
}

std::string_view write_group_of(std::string_view key, std::size_t shared) {
  if (const auto resource = kubernetes_prefix(key); !resource.empty()) return resource;
  const auto visible = visible_prefixes(key, shared);
  return visible.empty() ? path_prefix(key, "", 1) : visible.front();
}

void WriteTally::count(const Write& write, double weight) {
  const WriteLoad load{.writes = weight,
                       .deletes = write.is_delete ? weight : 0,
                       .bytes = weight * static_cast<double>(write.key.size() + write.value_size)};
  total.add(load);
  if (groups.size() >= kMaxCounted && !groups.contains(write.group)) return;
  auto& group = entry_named(groups, write.group);
  count_in(group, load, write.writer);
  const auto key = write.key.substr(write.group.size());
  if (counted_keys >= kMaxCounted && !group.keys.contains(key)) return;
  auto& row = entry_named(group.keys, key);
  if (row.load.writes == 0) ++counted_keys;
  count_in(row, load, write.writer);
  for (const auto prefix : prefixes_of(write)) {
    if (prefix.size() > write.group.size())
      count_in(entry_named(group.parts, prefix.substr(write.group.size())), load, write.writer);
  }
}

void WriteTally::add(const WriteTally& other, double factor) {
  total.add(other.total, factor);
  for (const auto& [prefix, more] : other.groups) {
    auto& group = entry_named(groups, prefix);
    group.add(more, factor);
    add_rows(group.parts, more.parts, factor);
    add_rows(group.keys, more.keys, factor);
  }
}

WriteLoad WriteTally::others() const {
  auto rest = total;
  for (const auto& [prefix, group] : groups) rest.add(group.load, -1);
  // Stored numbers are rounded.
  if (rest.writes < 0.5) return {};
  return {rest.writes, std::max(0.0, rest.deletes), std::max(0.0, rest.bytes)};
}

WriteTally WriteTally::largest(const Limits& limits) const {
  WriteTally out{.total = total};
  std::vector<Ranked<WriteRow>> keys;
  for (const auto& each : largest_rows(groups, limits.groups)) {
    auto& group = entry_named(out.groups, stored_name(each.name));
    copy_row(group, *each.value, limits.writers);
    for (const auto& [name, row] : each.value->keys)
      keys.push_back({&row.load, name, &row, each.name});
    if (each.load->writes < kShareWithParts * total.writes &&
        each.load->bytes < kShareWithParts * total.bytes)
      continue;
    for (const auto& part : largest_parts(each.value->parts, limits.parts))
      copy_row(entry_named(group.parts, stored_name(part.name)), *part.value, limits.writers);
  }
  keep_largest(keys, limits.keys);
  for (const auto& key : keys) {
    auto& group = entry_named(out.groups, stored_name(key.group));
    copy_row(entry_named(group.keys, stored_name(key.name)), *key.value, limits.writers);
  }
  return out;
}

}  // namespace etcdmon::prefixes
