// week/faults.hpp: faults of a cluster, and what operators do about them, as data.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "week/simulation.hpp"

namespace etcdmon::week {

enum class Action : std::uint8_t {
  kStop,          ///< a member
  kHang,          ///< a member
  kStart,         ///< a member that is stopped or hangs
  kReplace,       ///< a member that is stopped
  kSlowDisk,      ///< of a member
  kRepairDisk,    ///< of a member
  kElect,         ///< a member
  kFill,          ///< the database, to this percentage of its quota
  kFreeSpace,     ///< compact, defragment, disarm
  kFailRequests,  ///< this percentage
  kExpire,        ///< the certificates, in this many minutes
  kRenew,         ///< the certificates
  kRestart,       ///< the monitor
  kAcknowledge,   ///< all alerts
  kSilence,       ///< the cluster, for this many minutes
  kRefusePages,   ///< PagerDuty answers with errors
  kAcceptPages,
  kIsolate,       ///< a member, from all other members
  kCutLink,       ///< between a member and the next one
  kHealNetwork,   ///< all links
  kCorrupt,       ///< the data of a member, if no other one has wrong data
  kRaiseCorrupt,  ///< etcd finds the member with wrong data, and raises its alarm
  kRepairData,    ///< replace the member with wrong data, then disarm
  // 0: with a reload; 1: with a restart.
  kChangePagerKey,
  kReplacePager,  ///< by a channel with another name and key
  kRenamePager,
  kLoseState,  ///< the monitor restarts without its state.db
};

struct Step {
  std::chrono::seconds at;  ///< since the start
  Action action;
  int number = 0;  ///< of the member, or what the action says
};
using Steps = std::vector<Step>;

/// Does nothing if the action is impossible now, such as stopping a member that is down.
void apply(const Step& step, Simulation& week);
/// Applies all steps to the cluster "shop". Ten minutes later, everything is repaired. Returns when
/// nothing more can be sent.
void play(const Steps& steps, Simulation& week);

/// "{{120s, kStop, 3}, {600s, kStart, 3}}": for the table of cases.
std::string to_code(const Steps& steps);
/// The reverse. Errors: throws std::invalid_argument for any other text.
Steps from_code(const std::string& code);

}  // namespace etcdmon::week
