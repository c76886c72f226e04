// alert/rules/leading_writes.hpp: the group of keys that receives most of a cluster's writes.
#pragma once

#include <optional>
#include <string>

#include "base/clock.hpp"

namespace etcdmon::alert {

/// What the history of writes states about a period in which one group has over half of the writes,
/// or of their rise. It is an estimate from samples, and does not include reads.
struct LeadingWrites {
  std::string group{};  ///< a resource of Kubernetes or a prefix; empty: no group leads
  /// "Writes rose from 40 to 610 a second at 03:12. About 90 % go to widgets.example.com in the
  /// namespace shop, probably from widget-operator."
  std::string sentence{};
  /// Replaces `sentence` in a text that has already named `group`. Empty: there is nothing to add.
  std::string addition{};
  double per_second = 0;            ///< all writes of the cluster
  double before_per_second = 0;     ///< the same before `since`
  bool has_risen = false;           ///< false: the group leads as it usually does
  WallTime since{};                 ///< of the rise; else the start of the period
  std::optional<WallTime> until{};  ///< of a rise that is over
  /// Of a rise. `since` is a whole minute, and identifies it; this is as exact as the samples are.
  WallTime began{};

  bool operator==(const LeadingWrites&) const = default;
};

}  // namespace etcdmon::alert
