#include "prefixes/usage.hpp"

#include <algorithm>

#include "base/key_grouping.hpp"
#include "base/key_prefix.hpp"
#include "base/printable_text.hpp"
#include "prefixes/key_segments.hpp"

namespace etcdmon::prefixes {

namespace {

// More prefixes below one segment are rarely a structure that an operator knows.
constexpr std::size_t kMaxSiblings = 32;
// Further prefixes count only in the total.
constexpr std::size_t kMaxGroups = 5'000;
// At this number, the smaller half is dropped.
constexpr std::size_t kMaxCountedParts = 1'000;
constexpr std::size_t kListedParts = 5;
// Of all bytes.
constexpr std::int64_t kLeastPartPercent = 1;

void keep_largest_prefixes(std::vector<PrefixUsage>& all, std::size_t limit) {
  std::ranges::stable_sort(all, std::greater{},
                           [](const PrefixUsage& each) { return each.usage.bytes; });
  if (all.size() > limit) all.resize(limit);
}

}  // namespace

Usage& Usage::operator+=(const Usage& other) {
  keys += other.keys;
  bytes += other.bytes;
  writes_per_second += other.writes_per_second;
  return *this;
}

UsageCounter UsageCounter::restore(Counts counts) {
  UsageCounter counter({});
  counter.counts_ = std::move(counts);
  return counter;
}

std::string_view UsageCounter::prefix_of(std::string_view key) const {
  const bool is_merged = counts_.merged.contains(path_prefix(key, "", 1));
  return KeyGrouping{.depth = is_merged ? 1U : 2U, .by_resource = true}.group_of(key);
}

UsageCounter::Groups::iterator UsageCounter::add_group(std::string_view prefix) {
  const auto parent = path_prefix(prefix, "", 1);
  const auto first = counts_.groups.lower_bound(parent);
  auto end = first;
  std::size_t siblings = 0;
  for (; end != counts_.groups.end() && end->first.starts_with(parent); ++end) ++siblings;
  const bool is_structure =
      parent.empty() || prefix == parent || !kubernetes_prefix(prefix).empty();
  if (!is_structure && siblings >= kMaxSiblings) {
    Usage sum;
    for (auto each = first; each != end; ++each) sum += each->second;
    counts_.groups.erase(first, end);
    counts_.merged.emplace(parent);
    return counts_.groups.emplace(std::string(parent), sum).first;
  }
  if (counts_.groups.size() >= kMaxGroups) return counts_.groups.end();
  return counts_.groups.emplace(std::string(prefix), Usage{}).first;
}

void UsageCounter::add(std::string_view key, const Usage& usage) {
  counts_.total += usage;
  const auto prefix = prefix_of(key);
  auto group = counts_.groups.find(prefix);
  if (group == counts_.groups.end()) group = add_group(prefix);
  if (group != counts_.groups.end()) group->second += usage;
  if (kubernetes_prefix(key).empty()) add_to_parts(key, usage);
}

void UsageCounter::add_to_parts(std::string_view key, const Usage& usage) {
  auto& parts = counts_.parts;
  const auto group = prefix_of(key);
  // Whether a part has several keys is known only at the end.
  for (const auto prefix : visible_prefixes(key, key.size())) {
    if (prefix.size() > group.size()) parts[std::string(prefix)] += usage;
  }
  if (parts.size() < kMaxCountedParts) return;
  std::vector<PrefixUsage> kept;
  // Keys arrive in order, so only the parts of this key can still grow.
  for (auto each = parts.begin(); each != parts.end();) {
    if (key.starts_with(each->first)) {
      ++each;
    } else {
      kept.push_back({each->first, each->second});
      each = parts.erase(each);
    }
  }
  keep_largest_prefixes(kept, kMaxCountedParts / 2);
  for (auto& part : kept) parts.emplace(std::move(part.prefix), part.usage);
}

std::vector<PrefixUsage> UsageCounter::parts_of(std::string_view prefix) const {
  std::vector<MeasuredPrefix> all;
  for (auto each = counts_.parts.upper_bound(prefix);
       each != counts_.parts.end() && each->first.starts_with(prefix); ++each) {
    const auto& [name, usage] = *each;
    const auto bytes = static_cast<double>(usage.bytes);
    if (usage.keys > 1 && 100 * usage.bytes >= kLeastPartPercent * counts_.total.bytes &&
        prefix_of(name) == prefix)
      all.push_back({name, {bytes, bytes}});
  }
  std::vector<PrefixUsage> parts;
  for (const auto name : most_specific(all))
    parts.push_back({printable_line(name), counts_.parts.find(name)->second});
  keep_largest_prefixes(parts, kListedParts);
  return parts;
}

Measurement UsageCounter::take(WallTime at) {
  std::erase_if(counts_.merged,
                [this](const std::string& each) { return !counts_.groups.contains(each); });
  Measurement out{.at = at, .total = counts_.total, .merged = counts_.merged};
  // Prefixes are stored as JSON and shown in alerts.
  for (const auto& [prefix, usage] : counts_.groups) {
    out.prefixes.push_back({printable_line(prefix), usage});
    if (auto parts = parts_of(prefix); !parts.empty())
      out.parts.emplace(printable_line(prefix), std::move(parts));
  }
  keep_largest_prefixes(out.prefixes, kMaxPrefixes);
  return out;
}

std::int64_t writes_since(const KeyVersion& key, std::int64_t since, const KeyVersion* before) {
  if (key.modified <= since) return 0;
  if (key.created > since) return key.version;
  if (before == nullptr || before->created != key.created) return 1;
  return std::max<std::int64_t>(1, key.version - before->version);
}

}  // namespace etcdmon::prefixes
