// model/member_display.hpp: how all screens show a member. The evaluation decides it.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "model/headline.hpp"
#include "model/metric.hpp"
#include "model/verdict.hpp"

namespace etcdmon::model {

/// The one thing that a list of members says about each of them.
enum class DisplayedState : std::uint8_t {
  kUnknown,
  kStarting,
  kOutOfReach,
  // As in Reach.
  kUnreachable,
  kSuspect,
  kHung,
  kBackendBusy,
  kDefragmenting,
  kNotAuthorised,
  kMisAddressed,
  kUnstarted,
  // The member answers the monitor.
  kCutOff,  ///< from the leader
  kNoLeader,
  kSlow,
  kFailing,
  kUnhealthy,
  kOverQuota,
  kAlerting,   ///< only a firing alert says that something is wrong
  kRecovered,  ///< its problem has ended, and the alert waits to resolve
  kUp,         ///< since its process started
  kReachable,  ///< as kUp, but the start of its process is not known
};
std::string_view name_of(DisplayedState state);  ///< "out_of_reach", …

/// The most severe limit of the rules that the current value of a metric exceeds.
struct ExceededLimit {
  Metric metric{};
  Severity severity = Severity::kInfo;
  double threshold = 0;  ///< in the unit of the metric

  bool operator==(const ExceededLimit&) const = default;
};
using ExceededLimits = std::vector<ExceededLimit>;

struct MemberDisplay {
  DisplayedState state = DisplayedState::kUnknown;
  Tone tone = Tone::kUnknown;
  std::optional<WallTime> since{};  ///< of `state`, or of `problem`; nullopt: not known
  /// Of the worst alert about a member that answers and has a leader.
  std::optional<Headline> problem{};
  ExceededLimits exceeded{};
  // These values are not metrics, so their pending and firing alerts mark them.
  std::optional<Severity> lag{};
  std::optional<Severity> certificate{};

  bool operator==(const MemberDisplay&) const = default;
};

}  // namespace etcdmon::model
