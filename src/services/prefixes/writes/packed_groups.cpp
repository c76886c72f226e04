#include "prefixes/writes/packed_groups.hpp"

#include <utility>

namespace etcdmon::prefixes {

namespace {

// What fits into the fields of a row.
constexpr std::uint32_t kLastNamePosition = (1U << 22U) - 1;
constexpr std::uint32_t kLongestPackedName = 255;
static_assert(WriteTally::kMaxNameBytes <= kLongestPackedName);

}  // namespace

PackedGroups::PackedGroups(const WriteTally& tally, std::shared_ptr<std::string> names,
                           std::size_t max_bytes)
    : names_(std::move(names)) {
  const auto names_before = names_->size();
  for (const auto& limits : kEverSmallerLimits) {
    rows_.clear();
    names_->resize(names_before);
    const auto largest = tally.largest(limits);
    for (const auto& [prefix, group] : largest.groups) {
      append(Kind::kGroup, prefix, group);
      for (const auto& [name, part] : group.parts) append(Kind::kPart, name, part);
      for (const auto& [name, key] : group.keys) append(Kind::kKey, name, key);
    }
    const auto bytes = rows_.size() * sizeof(Row) + names_->size() - names_before;
    if (bytes <= max_bytes && names_->size() <= kLastNamePosition) break;
  }
  rows_.shrink_to_fit();
}

void PackedGroups::append(Kind kind, const std::string& name, const WriteLoad& load) {
  auto at = names_->find(name);
  if (at == std::string::npos) {
    at = names_->size();
    *names_ += name;
  }
  rows_.push_back({.name_at = static_cast<std::uint32_t>(at) & kLastNamePosition,
                   .name_size = static_cast<std::uint32_t>(name.size()) & kLongestPackedName,
                   .kind = static_cast<std::uint32_t>(kind) & 3U,
                   .writes = static_cast<float>(load.writes),
                   .deletes = static_cast<float>(load.deletes),
                   .bytes = static_cast<float>(load.bytes)});
}

void PackedGroups::append(Kind kind, const std::string& name, const WriteRow& row) {
  append(kind, name, row.load);
  for (const auto& [writer, load] : row.writers) append(Kind::kWriter, writer, load);
}

void PackedGroups::add_to(WriteTally& tally) const {
  auto next = rows_.begin();
  const auto is_at = [&](Kind kind) {
    return next != rows_.end() && static_cast<Kind>(next->kind) == kind;
  };
  const auto name = [&] { return names_->substr(next->name_at, next->name_size); };
  const auto read_load = [&](WriteLoad& load) {
    load.add({.writes = next->writes, .deletes = next->deletes, .bytes = next->bytes});
    ++next;
  };
  const auto read_row = [&](WriteRow& row) {
    read_load(row.load);
    while (is_at(Kind::kWriter)) read_load(row.writers[name()]);
  };
  while (is_at(Kind::kGroup)) {
    auto& group = tally.groups[name()];
    read_row(group);
    while (is_at(Kind::kPart)) read_row(group.parts[name()]);
    while (is_at(Kind::kKey)) read_row(group.keys[name()]);
  }
}

}  // namespace etcdmon::prefixes
