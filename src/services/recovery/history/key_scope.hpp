// recovery/history/key_scope.hpp: the keys that a command may be about, as far as its arguments
// tell before any history is read.
#pragma once

#include <string>

#include "etcd/kv.hpp"

namespace etcdmon::recovery {

/// It has at least the keys of the KeyTarget that the arguments turn out to name.
struct KeyScope {
  std::string word{};      ///< a key or a prefix
  bool is_prefix = false;  ///< the word cannot stand for one key alone
  /// The Kubernetes objects that the arguments may name instead. No resource: they name none.
  std::string resource{};
  std::string name_space{};
  std::string name{};
  /// If the keys are Kubernetes objects, the command also reads other ones that have not changed.
  bool needs_all_objects = false;

  bool is_all() const { return word.empty() && resource.empty(); }
  bool may_name_namespace() const {
    return !name.empty() &&
           (resource == "namespace" || resource == "namespaces" || resource == "ns");
  }
  /// For a read that only asks for the revision. A user may be allowed to read only the scope.
  std::string any_key() const { return word.empty() || !resource.empty() ? "/" : word; }
  etcd::KeyRange range() const {
    return resource.empty() ? etcd::KeyRange::prefix(word) : etcd::KeyRange::all();
  }
};

}  // namespace etcdmon::recovery
