// membership/join_settings.hpp: the flags and environment variables of etcd for a new member.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "etcd/cluster_state.hpp"
#include "membership/plan.hpp"

namespace etcdmon::membership {

struct JoinSetting {
  std::string flag{};  ///< without dashes: "initial-cluster-state"
  std::string value{};

  std::string variable() const;  ///< "ETCD_INITIAL_CLUSTER_STATE"
  bool operator==(const JoinSetting&) const = default;
};

/// `state` contains the new member. Certificates and tuning flags are those of the other members.
/// `on_loopback`: it also listens at 127.0.0.1.
std::vector<JoinSetting> join_settings(const NewMember& joining, const etcd::ClusterState& state,
                                       std::string_view data_dir, bool on_loopback = false);

}  // namespace etcdmon::membership
