// ctl/changes/deletion_plan.hpp: decides whether a deletion needs a confirmation, and what it says.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ctl/changes/confirmation.hpp"
#include "etcd/kv.hpp"

namespace etcdmon::ctl {

/// The objects that an API server stores below `root`, its --etcd-prefix.
struct KubernetesObjects {
  std::string root{};  ///< "/registry/"
  std::int64_t deleted = 0;
  std::int64_t all = 0;
};

/// What a deletion would remove.
struct DeletionScope {
  std::optional<std::int64_t> keys{};      ///< nullopt: unknown
  std::optional<std::int64_t> all_keys{};  ///< of the cluster; nullopt: unknown
  std::vector<std::string> first_keys{};
  std::optional<KubernetesObjects> kubernetes{};  ///< set if nearly all of them would go
  std::string error{};                            ///< why something is unknown
};

/// At least nine of ten.
bool is_nearly_all(std::int64_t part, std::int64_t whole);

/// True if nearly all keys of the cluster or nearly all objects of a Kubernetes would go. If that
/// is unknown, true unless the keys are few.
bool needs_confirmation(const DeletionScope& scope);
ChangePlan plan_to_delete(const DeletionScope& scope);

/// The keys that are in both ranges; nullopt: none.
std::optional<etcd::KeyRange> overlap(const etcd::KeyRange& a, const etcd::KeyRange& b);
/// The directories of a key that could be the root of an API server: "/registry/",
/// "/registry/pods/" for "/registry/pods/web".
std::vector<std::string> possible_roots(std::string_view key);
/// The keys after the first directory of `key`, or after `key` if it has none.
etcd::KeyRange range_after(const std::string& key);

}  // namespace etcdmon::ctl
