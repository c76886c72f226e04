// model/event.hpp: what happened in a cluster: elections, restarts, changes of members, alarms,
// compactions, repairs, backups.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "model/verdict.hpp"

namespace etcdmon::model {

struct RecordedCause;  // model/recorded_cause.hpp

enum class EventKind : std::uint8_t {
  kLeaderChanged,
  kLeaderLost,
  kMemberDown,
  kMemberUp,
  kMemberReconnected,
  kMemberRestarted,
  kMemberAdded,
  kMemberRemoved,
  kMemberPromoted,
  kMemberRenamed,
  kAlarmRaised,
  kAlarmCleared,
  kDefragStarted,
  kDefragEnded,
  kVersionChanged,
  kAuthRequired,
  kVerdictRaised,
  kVerdictCleared,
  kClockStepped,
  kRepairProposed,
  kRepairStep,
  kRepairEnded,
  kCompacted,
  kBackupMade,
  kAnomalyFound,
  kConfigurationChanged,  ///< of this monitor
  kClusterRestored,
  kMaintenanceStarted,
  kMaintenanceEnded,
  kCauseFound,  ///< its subject is the name of a CauseKind
  kKeysDeleted,
  kCauseEnded,  ///< as kCauseFound
  kWritesRose,
  kWritesFell,
  kReadsRose,
  kReadsFell,
  kLeasesExpired,
  kValueRose,  ///< an observation during a problem without a known cause
  kValueFell,
  kCount
};
std::string_view name_of(EventKind kind);         ///< "leader_changed"
std::span<const std::string_view> event_names();  ///< in the order of EventKind

struct Event {
  EventKind kind{};
  Severity severity = Severity::kInfo;
  std::string cluster;
  MemberId member;      ///< none(): the event concerns the cluster
  std::string subject;  ///< the member's name, or the subject of the verdict
  std::string text;     ///< one line
  WallTime at;
  /// Of kCauseFound, kCauseEnded, and the rises and falls of writes, reads and values; else null.
  std::shared_ptr<const RecordedCause> cause{};
  int count = 1;  ///< above 1: it stands for several leader changes that cannot be told apart
};

}  // namespace etcdmon::model
