#include "backup/mass_deletion.hpp"

#include <algorithm>

#include "base/key_prefix.hpp"

namespace etcdmon::backup {

bool is_transient_object(std::string_view key) {
  const auto prefix = kubernetes_prefix(key);
  if (prefix.empty()) return false;
  const auto resource = prefix.substr(path_prefix(key, "", 1).size());
  return std::ranges::count(kTransientResources, resource) > 0;
}

double deleted_percent(const FallCounts& fall) {
  constexpr double kNearlyAllPercent = 75;
  const auto missing = std::min(fall.deleted, fall.baseline - fall.left);
  const auto lasting = std::min(fall.lasting, fall.baseline);
  if (missing < kFewestOfAllKeys) return 0;
  const double share =
      missing >= lasting ? 100 : 100 * static_cast<double>(missing) / static_cast<double>(lasting);
  return missing >= kFewestDeletedKeys || share >= kNearlyAllPercent ? share : 0;
}

std::string_view queue_of(std::string_view key) {
  const auto resource = kubernetes_prefix(key);
  return kubernetes_resource(resource).empty() ? path_prefix(key, "", 1) : resource;
}

bool repeats(const Drain& drain, const Drain& other) {
  // Covers two earlier runs of a weekly job.
  constexpr std::chrono::days kDrainsComparedFor{15};
  return drain.at - other.at < kDrainsComparedFor && drain.prefix == other.prefix &&
         other.keys_left - drain.keys_left < std::max(kFewestDeletedKeys, other.keys_left / 10);
}

bool is_regular(const Drain& drain, std::span<const Drain> earlier) {
  const auto is_repeated = [&drain](const Drain& other) { return repeats(drain, other); };
  return std::ranges::count_if(earlier, is_repeated) >= 2;
}

}  // namespace etcdmon::backup
