#include "prefixes/usage.hpp"

#include <algorithm>
#include <utility>

#include "base/key_prefix.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::prefixes {

namespace {

// More prefixes below one segment are rarely a structure that an operator knows.
constexpr std::size_t kMaxSiblings = 32;
// Further prefixes count only in the total.
constexpr std::size_t kMaxGroups = 5'000;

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

Usage* UsageCounter::group_of(std::string_view key) {
  auto prefix = kubernetes_prefix(key);
  if (prefix.empty()) {
    prefix = path_prefix(key, "", 1);
    if (!counts_.merged.contains(prefix)) prefix = path_prefix(key, "", 2);
  }
  auto group = counts_.groups.find(prefix);
  if (group == counts_.groups.end()) group = add_group(prefix);
  return group == counts_.groups.end() ? nullptr : &group->second;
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
  if (auto* const group = group_of(key)) *group += usage;
}

Measurement UsageCounter::take(WallTime at) {
  std::erase_if(counts_.merged,
                [this](const std::string& each) { return !counts_.groups.contains(each); });
  Measurement out{.at = at, .total = counts_.total, .merged = std::move(counts_.merged)};
  // Prefixes are stored as JSON and shown in alerts.
  for (auto& [prefix, usage] : counts_.groups)
    out.prefixes.push_back({printable_line(prefix), usage});
  std::ranges::stable_sort(out.prefixes, std::greater{},
                           [](const PrefixUsage& each) { return each.usage.bytes; });
  if (out.prefixes.size() > kMaxPrefixes) out.prefixes.resize(kMaxPrefixes);
  return out;
}

std::int64_t writes_since(const KeyVersion& key, std::int64_t since, const KeyVersion* before) {
  if (key.modified <= since) return 0;
  if (key.created > since) return key.version;
  if (before == nullptr || before->created != key.created) return 1;
  return std::max<std::int64_t>(1, key.version - before->version);
}

}  // namespace etcdmon::prefixes
