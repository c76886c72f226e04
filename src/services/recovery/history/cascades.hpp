// recovery/history/cascades.hpp: deletions whose beginning Kubernetes or Helm records in one
// object.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "recovery/history/key_target.hpp"

namespace etcdmon::recovery {

/// The deletion of a namespace, a definition or a Helm release, which deletes other objects too.
struct Cascade {
  std::string_view key{};
  std::string name{};  ///< "namespace/shop", "crd/widgets.example.com", "Helm release shop/web"
  bool is_release = false;
  std::int64_t began = 0;
  std::int64_t ended_by = 0;      ///< at the latest
  std::int64_t recreated_at = 0;  ///< 0: it was not
  std::optional<WallTime> time{};
};

/// Lifetime: the history and the target must outlive it.
class Cascades {
 public:
  /// Also those outside the target, since they may have deleted its keys.
  static Result<Cascades> find(const KeyHistory& history, const KeyTarget& target);

  /// The cascade that deleted a key, or is going to; nullptr: none.
  const Cascade* of(const KeyGeneration& generation) const;
  /// Why the state before the last deletion of the target's parent is unknown.
  const std::optional<Error>& obstacle() const { return obstacle_; }

 private:
  Cascades(const KeyHistory& history, const KeyTarget& target)
      : history_(&history), target_(&target) {}

  /// What the keys in a namespace reveal without their values; by revision.
  struct Traces {
    std::set<std::int64_t> creations{};
    std::set<std::int64_t> deleted_defaults{};  ///< of the objects that every namespace has
  };

  void add_parent(const KeyGeneration& generation, const KeyGeneration* next);
  std::int64_t start_of_encrypted(const KeyGeneration& name_space);
  void add_release(const KeyGeneration& record, bool is_newest);

  const KeyHistory* history_;
  const KeyTarget* target_;
  /// By root and name. A release is also listed under the name of its namespace.
  std::multimap<std::pair<std::string_view, std::string>, Cascade> by_name_;
  std::optional<Error> obstacle_;
  /// By root and namespace. Collected for the first encrypted namespace.
  std::optional<std::map<std::pair<std::string_view, std::string_view>, Traces>> traces_;
};

}  // namespace etcdmon::recovery
