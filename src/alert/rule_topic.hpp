// alert/rule_topic.hpp: which fact the alerts of a rule state. Notifications depend on these facts,
// and not on the relations between rules: see alert/incident/situation.hpp.
#pragma once

#include <cstdint>

namespace etcdmon::alert {

/// Rules with the same topic report the same problem, unless the comment says otherwise. Causes
/// are declared before their effects.
enum class Topic : std::uint8_t {
  kOwn,  ///< each rule has a problem of its own
  kNoQuorum,
  kFullDatabase,
  kCorruptAlarm,
  kDifferentData,
  kNetwork,
  kMonitorIsolated,
  kLostMember,    ///< it is down, hangs, or fails repeatedly
  kCutOffMember,  ///< it runs, but does not work with its leader
  kFewerMembers,  ///< than the cluster has or needs
  kDisk,
  kLittleSpace,
  kGrowth,  ///< each rule has its own reason why the database grows
  kCertificate,
  kMonitorSlow,
  kSymptom,     ///< requests are slow or fail, or the leader changes
  kSideEffect,  ///< as kOwn, but to be expected while a member or the network fails
};

/// What the problem of an alert belongs to.
enum class Scope : std::uint8_t {
  kSubject,  ///< a member, an endpoint, a certificate
  /// The cluster, also if each member has an alert: "The database of prod has space again" is not
  /// true while one of them fires.
  kCluster,
};

}  // namespace etcdmon::alert
