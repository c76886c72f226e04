// alert/rules/reported.hpp: names of the rules whose findings are made by other parts of the
// monitor.
#pragma once

#include <string_view>

namespace etcdmon::alert {

inline constexpr std::string_view kAnomaly = "Anomaly";
inline constexpr std::string_view kBackupDiskLow = "BackupDiskLow";
inline constexpr std::string_view kBackupFailing = "BackupFailing";
inline constexpr std::string_view kBackupsMissing = "BackupsMissing";
inline constexpr std::string_view kBackupsShared = "BackupsShared";
inline constexpr std::string_view kBackupsUnencrypted = "BackupsUnencrypted";
inline constexpr std::string_view kBackupsUnverified = "BackupsUnverified";
inline constexpr std::string_view kChangeLogShort = "ChangeLogShort";
inline constexpr std::string_view kChangeLogStalled = "ChangeLogStalled";
/// At most one finding. If its value is 0, it only says how the problem has ended.
inline constexpr std::string_view kClientsMissing = "ClientsMissing";
/// The judgement finds the loss. The reported finding has only the next step.
inline constexpr std::string_view kDataLost = "DataLost";
/// Its subject is the objective: "availability" or "read latency".
inline constexpr std::string_view kErrorBudget = "ErrorBudget";
/// At most one finding, whose value the rule compares with its limits.
inline constexpr std::string_view kKeysDeleted = "KeysDeleted";
/// At most one finding: the last expiry, whose value the rule compares with its limits.
inline constexpr std::string_view kLeasesExpired = "LeasesExpired";
/// Its subject is the namespace.
inline constexpr std::string_view kNamespaceDeleted = "NamespaceDeleted";
/// Its subject is the prefix: "/registry/pods/".
inline constexpr std::string_view kPrefixGrowth = "PrefixGrowth";
/// The subject of these is the cluster.
inline constexpr std::string_view kRepairBlocked = "RepairBlocked";
inline constexpr std::string_view kRepairFailed = "RepairFailed";
inline constexpr std::string_view kRepairProposed = "RepairProposed";

}  // namespace etcdmon::alert
