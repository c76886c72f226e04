// backup/restore/current_members.hpp: the members of the cluster that a restore replaces. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/source_member.hpp"
#include "model/cluster_view.hpp"
#include "model/known_cluster.hpp"

namespace etcdmon::backup {

/// A member that still runs in a cluster without a quorum.
struct Survivor {
  std::string name{};                    ///< or its URL
  std::optional<SourceMember> source{};  ///< nullopt: it does not give its status
};

struct CurrentMembers {
  std::vector<model::MemberEntry> members{};  ///< empty: unknown
  std::vector<model::MemberEntry> wanted{};   ///< from --initial-cluster
  std::string etcd_version{};                 ///< the oldest that runs; empty: unknown
  std::int64_t revision = 0;                  ///< the highest one of a member; 0: unknown
  bool has_answer = false;                    ///< a member has reported its revision
  std::string distribution{};                 ///< configured or found; empty: unknown
  std::optional<Survivor> survivor{};         ///< the one with the newest data
  std::optional<ClusterId> id{};              ///< of the cluster that has responded
};

/// Prefers what the members report to what the monitor remembers. Does not set `wanted` and
/// `survivor`. `view`: nullptr if the cluster could not be inspected.
CurrentMembers current_members(const model::ClusterView* view, const model::KnownCluster& known,
                               const std::string& configured_distribution);

/// Only a cluster without a quorum has a survivor.
bool lacks_quorum(const model::Assessment& assessment);

/// The best source of a snapshot, else any voter that responds.
std::optional<Survivor> responding_survivor(const model::ClusterView& view);

}  // namespace etcdmon::backup
