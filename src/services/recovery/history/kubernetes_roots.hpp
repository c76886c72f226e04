// recovery/history/kubernetes_roots.hpp: where API servers store their objects, with any
// --etcd-prefix.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "recovery/history/key_history.hpp"

namespace etcdmon::recovery {

/// Below a root.
inline constexpr std::string_view kDefinitionsFolder =
    "apiextensions.k8s.io/customresourcedefinitions/";

/// The parts of a key. Lifetime: has views of the key.
struct ObjectPath {
  /// "/tenant/". Empty for the usual roots, which count as one: OpenShift uses two of them.
  std::string_view root{};
  std::string_view prefix{};      ///< "/tenant/pods/"; empty: not the key of a resource
  std::string_view name_space{};  ///< empty: none
  bool has_api_server = false;    ///< false: another application may use the same root

  /// As in kubectl: "pods".
  std::string resource() const;
  /// Of a namespace or a custom resource definition.
  bool is_parent() const;
};

class KubernetesRoots {
 public:
  static Result<KubernetesRoots> in(const KeyHistory& history);

  /// Finds a root by the namespace "default", which every API server has and none can delete.
  /// Returns whether `key` is that one.
  bool learn(std::string_view key, std::string_view value);

  ObjectPath path_of(std::string_view key) const;
  /// Whether a key that begins with `prefix` may be that of an object.
  bool may_have_objects_under(std::string_view prefix) const;
  /// The root that the names of objects refer to, as in ObjectPath: a usual one, else the only one.
  /// Errors: kFailedPrecondition: there are several others.
  Result<std::string> root_of_names() const;

 private:
  std::set<std::string, std::greater<>> roots_;  ///< a root comes before those that contain it
};

/// resource_prefixes() for a root as in ObjectPath.
std::vector<std::string> resource_prefixes_below(std::string_view root, std::string_view resource);

/// The prefix under which there are objects of a resource, also deleted ones. Empty: none.
Result<std::string> resource_prefix_in(const KeyHistory& history, std::string_view root,
                                       std::string_view resource);

}  // namespace etcdmon::recovery
