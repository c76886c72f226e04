#include "prefixes/rapid_growth.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "base/key_prefix.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

constexpr auto kGrowthWindow = 10min;
constexpr auto kKeptFor = 2 * kGrowthWindow;
constexpr auto kBetweenSizes = 10s;
// The growth has ended if this time had less than a small part of it. Steady growth has 30 %.
constexpr auto kEndedAfter = 3min;
constexpr double kSmallPart = 0.15;
constexpr double kQuietPart = 0.01;

// "default" for "/registry/pods/default/web" and its resource; empty: the object has no namespace.
std::string_view namespace_of(std::string_view key, std::string_view resource) {
  auto part = path_prefix(key, resource, 1).substr(resource.size());
  if (part.ends_with('/')) part.remove_suffix(1);
  return resource.size() + part.size() < key.size() ? part : std::string_view();
}

void add_bytes(std::map<std::string, std::int64_t, std::less<>>& bytes_by_name,
               std::string_view name, std::int64_t bytes) {
  auto found = bytes_by_name.find(name);
  if (found == bytes_by_name.end()) found = bytes_by_name.emplace(std::string(name), 0).first;
  found->second += bytes;
}

// Empty: no name has more than half of the bytes.
std::string name_of_most(const std::map<std::string, std::int64_t, std::less<>>& bytes_by_name,
                         std::int64_t all) {
  for (const auto& [name, bytes] : bytes_by_name) {
    if (2 * bytes > all) return name;
  }
  return {};
}

}  // namespace

void DatabaseSizes::add(SteadyTime at, double bytes) {
  last_ = {at, bytes};
  if (!sizes_.empty() && at - sizes_.back().at < kBetweenSizes) return;
  sizes_.push_back(last_);
  while (at - sizes_.front().at > kKeptFor) sizes_.pop_front();
}

DatabaseSizes::Growth DatabaseSizes::growth() const {
  auto smallest = last_;
  std::optional<double> before;
  for (const auto& size : sizes_) {
    if (last_.at - size.at > kGrowthWindow) {
      before = std::max(before.value_or(0), size.bytes);
    } else if (size.bytes < smallest.bytes) {
      smallest = size;
    }
  }
  const double bytes = last_.bytes - std::max(smallest.bytes, before.value_or(0));
  // A compaction may have undone the rise.
  double rise = 0;
  double highest = last_.bytes;
  for (const auto& size : sizes_ | std::views::reverse) {
    if (last_.at - size.at > kEndedAfter) break;
    highest = std::max(highest, size.bytes);
    rise = std::max(rise, highest - size.bytes);
  }
  Growth growth{rise < kSmallPart * bytes ? 0 : std::max(0.0, bytes), last_.at - smallest.at};
  if (growth.bytes == 0) return growth;
  // A quiet time before the growth must not dilute it.
  for (const auto& size : sizes_) {
    const auto within = last_.at - size.at;
    if (size.at < smallest.at || within < kBetweenSizes) continue;
    if (size.bytes - smallest.bytes <= kQuietPart * growth.bytes) growth.within = within;
    growth.bytes_per_second =
        std::max(growth.bytes_per_second,
                 (last_.bytes - size.bytes) / std::chrono::duration<double>(within).count());
  }
  return growth;
}

void WriteSample::add(std::string_view key, std::int64_t bytes, std::string_view writer) {
  const auto resource = kubernetes_prefix(key);
  const auto prefix = resource.empty() ? path_prefix(key, "", 1) : resource;
  auto found = groups_.find(prefix);
  if (found == groups_.end()) found = groups_.emplace(std::string(prefix), Group{}).first;
  auto& group = found->second;
  bytes_ += bytes;
  group.bytes += bytes;
  add_bytes(group.writers, writer, bytes);
  add_bytes(group.parts, resource.empty() ? path_prefix(key, "", 2) : namespace_of(key, resource),
            bytes);
}

std::optional<alert::RapidGrowth> WriteSample::largest() const {
  const auto found =
      std::ranges::max_element(groups_, {}, [](const auto& each) { return each.second.bytes; });
  if (found == groups_.end() || found->second.bytes == 0) return std::nullopt;
  const auto& [prefix, group] = *found;
  alert::RapidGrowth growth{
      .prefix = prefix,
      .writer = name_of_most(group.writers, group.bytes),
      .share = static_cast<double>(group.bytes) / static_cast<double>(bytes_)};
  auto part = name_of_most(group.parts, group.bytes);
  if (!kubernetes_prefix(prefix).empty()) {
    growth.name_space = std::move(part);
  } else if (!part.empty()) {
    growth.prefix = std::move(part);
  }
  return growth;
}

}  // namespace etcdmon::prefixes
