// alert/rules/rule_advice.hpp: how a rule declares its next step.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "model/command.hpp"

namespace etcdmon::alert {

/// Steps that depend on the state of the cluster. Each is a function in words/advice/steps.hpp.
enum class Procedure : std::uint8_t {
  kNone,
  kAddMembersAgain,
  kCompactOnce,
  kCorrectClientUrl,
  kCorrectLogin,
  kCorrectRule,
  kDefragmentMember,
  kEndGrowth,
  kFindCorruptMember,
  kFindCrashReason,
  kFindFailingRequests,
  kFindFrozenWatcher,
  kFindRejectedClient,
  kFindStoppedClients,
  kFindWhyConnectionsFail,
  kFindWhyMemberFails,
  kFindWhySlow,
  kFreeSpace,
  kFreeSpaceAndDisarm,
  kLookAtDisk,
  kLookAtHungMember,
  kMakeBackup,
  kPromoteLearner,
  kReadMetricsPage,
  kRecoverData,
  kRenewCertificate,
  kRepairLinks,
  kRestartClients,
  kSaveBothLeaders,
  kSaveEachCluster,
  kSaveMemberWithOtherData,
  kStartMember,
  kStartMissingVoters,
  kStartOrRemoveUnstarted,
  kTestEndpoint,
  kTestMonitorsNetwork,
  kTestPathToLeader,
  kTestReads,
};

/// Where a script runs.
enum class Place : std::uint8_t {
  kMember,   ///< on the machine of the member; of the leader if the alert names none
  kLog,      ///< the same, after the command that prints its log
  kMonitor,  ///< on the monitor's machine
};

/// A procedure, or a text with a script or a command. Texts and scripts may have `{member}` and
/// other placeholders: see fill_placeholders().
struct RuleAdvice {
  Procedure procedure = Procedure::kNone;
  std::string_view text{};
  Place place = Place::kMember;
  std::string_view script{};
  std::optional<model::Command> command{};
};

/// Shows how busy the disk is and which programs wait for it. `iostat` is often not installed.
inline constexpr std::string_view kDiskCommand = "vmstat 1 5; ps -eo stat,pid,args | grep ^D";
/// Counts the connections of each client.
inline constexpr std::string_view kConnectionsCommand =
    "ss -tn state established '( sport = :{client_port} )' | awk '{print $4}' | sed 's/:[0-9]*$//' "
    "| sort | uniq -c | sort -n | tail";

inline model::Command as_table(model::Verb verb) {
  return {verb, {"-w", "table"}};
}

}  // namespace etcdmon::alert
