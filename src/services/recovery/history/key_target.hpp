// recovery/history/key_target.hpp: the keys that the argument of `history`, `diff`, `revert`,
// `deletions` or `undelete` stands for. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "recovery/history/key_generations.hpp"
#include "recovery/history/kubernetes_roots.hpp"

namespace etcdmon::recovery {

/// One key, the keys with a prefix, or a namespace or definition together with its objects.
struct KeyTarget {
  enum class Match : std::uint8_t { kKey, kPrefix, kParent };

  std::string word{};  ///< the key, the prefix, or a name such as "namespace/shop"
  Match match = Match::kPrefix;
  std::string parent{};  ///< with kParent, the key of the namespace or definition
  KubernetesRoots roots{};
  bool is_found = false;  ///< false: no key matches where the name was looked up
  std::vector<std::string> notes{};
  std::string ignored_prefix{};  ///< with kPrefix, of keys that do not match; empty: none

  /// Lifetime: refers to this object.
  KeySet keys() const;
  bool is_namespace() const { return roots.path_of(parent).resource() == "namespaces"; }
  /// Whether it has every key that begins with `folder`, which ends with a slash.
  bool has_folder(std::string_view folder) const;
  /// For a printed command, with --prefix or --escaped if they are needed.
  std::string argument() const;
};

}  // namespace etcdmon::recovery
