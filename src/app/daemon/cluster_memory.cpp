#include "app/daemon/cluster_memory.hpp"

#include <utility>

#include "alert/advice/facts.hpp"
#include "store/known_clusters.hpp"

namespace etcdmon::app {

std::optional<store::Change> ClusterMemory::update(const model::ClusterView& view) {
  constexpr std::chrono::minutes kRevisionEvery{5};
  const auto& seen = view.observation;
  const auto& list = seen.membership;
  if (!list.confirmed_at || !list.cluster_id || view.assessment.quorum.has_quorum != true)
    return std::nullopt;
  auto& saved = saved_[view.cluster];
  if (saved.health_check == seen.last_health_check && saved.cluster.members == list.members)
    return std::nullopt;
  saved.health_check = seen.last_health_check;
  model::KnownCluster known{.id = *list.cluster_id,
                            .members = list.members,
                            .distribution = seen.distribution,
                            .revision = saved.cluster.revision};
  for (const auto& endpoint : seen.endpoints)
    known.endpoints.push_back({endpoint.url, endpoint.answered});
  const auto revision = alert::common_revision(seen);
  const bool is_due = revision < known.revision ||
                      (revision > known.revision && seen.at.steady - saved.at >= kRevisionEvery);
  if (known == saved.cluster && !is_due) return std::nullopt;
  known.revision = revision;
  saved.cluster = std::move(known);
  saved.at = seen.at.steady;
  return store::save_known_cluster(view.cluster, saved.cluster);
}

}  // namespace etcdmon::app
