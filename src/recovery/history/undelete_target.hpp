// recovery/history/undelete_target.hpp: which keys the argument of `undelete` or `deletions` names.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "recovery/history/key_generations.hpp"
#include "recovery/history/kubernetes_roots.hpp"

namespace etcdmon::recovery {

struct UndeleteTarget {
  enum class Match : std::uint8_t {
    kAny,  ///< the first that exists: "namespace/NAME", a key, a prefix, "RESOURCE/NAME"
    kKey,
    kPrefix,
  };

  std::string word{};
  Match match = Match::kAny;
  /// The key of a namespace or definition, which stands for its objects too; empty: none.
  std::string parent{};
  KubernetesRoots roots{};
  std::vector<std::string> notes{};

  /// The result has kAny only with a `parent`.
  /// Errors: kFailedPrecondition: the name is ambiguous.
  static Result<UndeleteTarget> find(const KeyHistory& history, std::string word, Match match);

  /// Lifetime: refers to this object.
  KeySet keys() const;
  bool is_namespace() const { return roots.path_of(parent).resource() == "namespaces"; }
};

}  // namespace etcdmon::recovery
