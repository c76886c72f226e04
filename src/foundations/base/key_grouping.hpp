// base/key_grouping.hpp: decides under which prefix a key is counted.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace etcdmon {

struct KeyGrouping {
  std::string prefix{};      ///< of all keys
  std::size_t depth = 0;     ///< how many path segments below `prefix` are distinguished
  bool by_resource = false;  ///< keys of Kubernetes by their resource instead
  /// A key with fewer segments is a group of its own, so that each group is one range of keys.
  bool separates_short_keys = false;
  std::string kubernetes_root{};  ///< the API server's --etcd-prefix; empty: a usual one

  /// With a depth of 2: "/registry/pods/" for "/registry/pods/default/web". A view into `key`.
  std::string_view group_of(std::string_view key) const;
  /// As kubernetes_prefix(), also below `kubernetes_root`.
  std::string_view resource_of(std::string_view key) const;
};

}  // namespace etcdmon
