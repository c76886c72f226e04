#include "base/key_grouping.hpp"

#include "base/key_prefix.hpp"

namespace etcdmon {

std::string_view KeyGrouping::group_of(std::string_view key) const {
  if (by_resource) {
    const auto resource = resource_of(key);
    if (resource.size() > prefix.size()) return resource;
  }
  const auto path = path_prefix(key, prefix, depth);
  const bool is_separate =
      separates_short_keys && depth > 0 && path == path_prefix(key, prefix, depth - 1);
  return is_separate ? key : path;
}

std::string_view KeyGrouping::resource_of(std::string_view key) const {
  if (kubernetes_root.empty() || !key.starts_with(kubernetes_root)) return kubernetes_prefix(key);
  constexpr std::string_view kUsualRoot = "/registry/";
  const auto moved = std::string(kUsualRoot).append(key.substr(kubernetes_root.size()));
  return key.substr(0,
                    kubernetes_prefix(moved).size() - kUsualRoot.size() + kubernetes_root.size());
}

}  // namespace etcdmon
