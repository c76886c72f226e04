// recovery/history/helm_records.hpp: the objects in which Helm stores the revisions of a release.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "recovery/history/kubernetes_roots.hpp"

namespace etcdmon::recovery {

bool is_helm_record(std::string_view key);
/// The part of the key that all records of a release share.
std::string_view without_helm_revision(std::string_view key);
/// "Helm release shop/web".
std::string helm_release_title(std::string_view key, const ObjectPath& path);

/// A restored release that Helm may refuse to upgrade.
struct DoubtfulRelease {
  std::string_view key{};  ///< of its newest record
  std::string reason{};
  std::string check_command{};
  std::string fix_command{};

  /// For people.
  std::vector<std::string> lines() const;
};

struct PlannedWrite;

std::vector<DoubtfulRelease> doubtful_releases(const std::vector<PlannedWrite>& writes);

}  // namespace etcdmon::recovery
