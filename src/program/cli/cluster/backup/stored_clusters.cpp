#include "cli/cluster/backup/stored_clusters.hpp"

#include <algorithm>
#include <cstdio>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/former_names.hpp"
#include "base/printable_text.hpp"
#include "cli/target/target.hpp"

namespace etcdmon::cli {

bool lacks_cluster_name(const app::Loaded& loaded) {
  const auto& settings = loaded.settings;
  // A file that describes a cluster without a name is that of a monitor, which uses the default.
  const bool is_described =
      !loaded.has_default_endpoint && loaded.flags.last("endpoints") == nullptr;
  return settings.backup.is_configured() && !is_described && settings.clusters.size() == 1 &&
         settings.clusters.front().name == app::ClusterSettings{}.name &&
         loaded.flags.last("cluster-name") == nullptr;
}

Result<std::vector<std::string>> list_stored_clusters(const app::Settings& settings) {
  backup::Job job({.settings = settings.backup});
  auto stored = backup::Archive::list_clusters(job);
  if (!stored && stored.error().code == ErrorCode::kPermissionDenied)
    return std::vector<std::string>();
  return stored;
}

Result<std::string> choose_stored_cluster(const std::vector<std::string>& stored,
                                          std::string_view flag) {
  auto usual = app::ClusterSettings{}.name;
  if (stored.empty() || std::ranges::count(stored, usual) > 0) return usual;
  ETCDMON_TRY(const auto only, select_cluster(stored, nullptr, flag));
  fmt::print(stderr, "Using {}, the only cluster with backups in this location.\n",
             printable_line(stored[only]));
  return stored[only];
}

void name_stored_clusters(backup::Job& job) {
  if (!job.settings().is_configured()) return;
  const auto stored = backup::Archive::list_clusters(job);
  if (!stored || stored->empty() || std::ranges::count(*stored, job.cluster()) > 0) return;
  fmt::print(stderr,
             "This location has backups of other clusters: {}. --cluster-name selects one.\n",
             printable_line(fmt::format("{}", fmt::join(*stored, ", "))));
}

void warn_about_former_names(const backup::Archive& archive,
                             std::span<const backup::BackupRecord> own,
                             const app::Settings& settings, bool as_one_line) {
  std::vector<std::string> configured;
  for (const auto& cluster : settings.clusters) configured.push_back(cluster.name);
  for (const auto& former : backup::find_former_names(archive, own, configured))
    archive.job().warn(backup::describe_former_name(former, archive, as_one_line));
}

}  // namespace etcdmon::cli
