// membership/upgrade_facts.hpp: what etcd's own documents say about upgrades: one table for each
// kind of fact.
#pragma once

#include <string>
#include <string_view>

#include "model/etcd_release.hpp"

namespace etcdmon::membership {

using model::Release;

/// Before an upgrade to 3.`to_minor`, members need at least this release.
struct NeededRelease {
  int to_minor = 0;
  Release least{};
  std::string_view reason;
  std::string_view source;
};
const NeededRelease* needed_release(int to_minor);

/// The first releases of a minor version may fail on the data of the previous one.
struct FaultyStart {
  Release fixed{};  ///< the first release without the fault
  std::string_view fault;
  std::string_view source;
};
const FaultyStart* faulty_start(int to_minor);

/// etcd 3.`since_minor` and newer do not start with this flag.
struct RemovedFlag {
  /// Without dashes; a '*' at the end stands for any text. "name=value": only this value.
  std::string_view name;
  int since_minor = 0;
  std::string_view instead;  ///< what to do; empty: delete it
};
/// nullptr: the flag still exists in 3.`minor`. `flag` may have a value: "logger=zap".
const RemovedFlag* removed_flag(std::string_view flag, int minor);
std::string_view upgrade_guide(int to_minor);  ///< its title; empty: newer than these tables

/// How to go from 3.`from_minor` to the minor version before it, without downtime.
std::string downgrade_steps(int from_minor);
std::string_view downgrade_guide(int from_minor);  ///< its title

}  // namespace etcdmon::membership
