// membership/upgrade.hpp: finds what prevents or endangers the upgrade of a cluster. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "membership/upgrade_facts.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::membership {

/// The command line and the v2 data of a member, which no RPC returns.
struct MemberSettings {
  std::string member{};  ///< its name
  /// Without dashes, as in "name=m1"; nullopt: unknown.
  std::optional<std::vector<std::string>> flags{};
  std::optional<bool> serves_v2{};
  std::size_t v2_keys = 0;  ///< at the top level
};

struct UpgradeFacts {
  const model::ClusterView& view;
  Release target{};
  std::vector<MemberSettings> settings{};
  std::optional<bool> uses_authentication{};  ///< nullopt: unknown
  std::optional<WallTime> last_backup{};
  /// The members in the database, from a snapshot; nullopt: unknown.
  std::optional<std::vector<model::MemberEntry>> stored_members{};
  /// Whether this host has the programs that verify backups of `target`; nullopt: none are
  /// verified.
  std::optional<bool> can_verify_backups{};
};

struct UpgradeIssue {
  enum class Consequence : std::uint8_t { kBlocks, kEndangers, kNote };
  Consequence effect = Consequence::kBlocks;
  std::string text{};
  std::string fix{};
  std::string_view source{};  ///< document of etcd; empty: it follows from the cluster's state
};
std::string_view name_of(UpgradeIssue::Consequence effect);  ///< "blocks", "endangers", "note"

/// Blocking ones first.
std::vector<UpgradeIssue> check_upgrade(const UpgradeFacts& facts);

}  // namespace etcdmon::membership
