#include "app/daemon/cluster_memory.hpp"

#include <utility>

#include "alert/advice/facts.hpp"
#include "store/known_clusters.hpp"

namespace etcdmon::app {

namespace {

std::uint64_t common_applied_index(const model::Observation& seen) {
  std::uint64_t common = 0;
  for (const auto& member : seen.members) {
    if (!member.status || member.status->learner || member.missed > 0) continue;
    const auto applied = member.status->raft_applied_index;
    if (common == 0 || applied < common) common = applied;
  }
  return common;
}

}  // namespace

std::optional<store::Change> ClusterMemory::update(const model::ClusterView& view) {
  return save(view, std::chrono::minutes(5));
}

std::optional<store::Change> ClusterMemory::finish(const model::ClusterView& view) {
  saved_[view.cluster].health_check.reset();
  return save(view, Duration(0));
}

std::optional<store::Change> ClusterMemory::save(const model::ClusterView& view,
                                                 Duration revision_every) {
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
                            .revision = saved.cluster.revision,
                            .applied = saved.cluster.applied};
  for (const auto& endpoint : seen.endpoints)
    known.endpoints.push_back({endpoint.url, endpoint.answered});
  const auto revision = alert::common_revision(seen);
  const bool is_due = revision < known.revision ||
                      (revision > known.revision && seen.at.steady - saved.at >= revision_every);
  if (known == saved.cluster && !is_due) return std::nullopt;
  known.revision = revision;
  known.applied = common_applied_index(seen);
  saved.cluster = std::move(known);
  saved.at = seen.at.steady;
  return store::save_known_cluster(view.cluster, saved.cluster);
}

}  // namespace etcdmon::app
