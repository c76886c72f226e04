// model/maintenance.hpp: planned work on a cluster, in which members are stopped one after the
// other.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "model/advice.hpp"
#include "model/verdict.hpp"

namespace etcdmon::model {

/// A member that an operator intends to stop.
struct MaintainedMember {
  enum class State : std::uint8_t {
    kWaits,      ///< was not stopped yet
    kStopped,    ///< does not answer
    kCatchesUp,  ///< answers again, but lacks entries or a leader
    kDone,       ///< works again
  };
  MemberId id;
  std::string name;  ///< as the subject of its alerts
  State state = State::kWaits;
  std::optional<WallTime> stopped_at{};  ///< the last time
  std::optional<WallTime> back_at{};     ///< when it answered again after that
  std::optional<WallTime> done_at{};
  std::string version_before{};
  /// When its process had started before the maintenance, unix seconds: another value proves a
  /// restart that was too short to be seen.
  std::optional<double> process_start{};

  bool operator==(const MaintainedMember&) const = default;
};
std::string_view name_of(MaintainedMember::State state);  ///< "waits", "stopped", …

/// Why no member may be stopped now, the worst first.
enum class StopObstacle : std::uint8_t {
  kNone,
  kQuorumLost,
  kDataDiffers,
  kTwoLeaders,
  kDatabaseFull,
  kNoLeader,
  kNotKnown,
  kMemberStopped,    ///< one of the maintenance
  kMemberCatchesUp,  ///< one of the maintenance
  kMemberDown,       ///< another one
  kMemberUnwell,     ///< another one, which hangs, lags, or was never started
  kNetworkSplit,
  kOtherWork,      ///< a repair runs
  kTooFewMembers,  ///< the cluster always stops without one of them: waiting does not help
};
std::string_view name_of(StopObstacle obstacle);  ///< "none", "quorum_lost", …

/// Whether the next member may be stopped now.
struct NextStop {
  std::string member;  ///< the one to be stopped next; empty: all are done
  StopObstacle obstacle = StopObstacle::kNotKnown;
  std::string reason;              ///< one sentence with at most 90 characters
  std::optional<Duration> wait{};  ///< about how long the obstacle remains; nullopt: unknown

  bool is_safe() const { return obstacle == StopObstacle::kNone; }
  bool operator==(const NextStop&) const = default;
};

/// A change of an alert that the maintenance expects, so that no message was sent.
struct UnsentAlert {
  std::string alert_id;
  std::string rule;
  std::string subject;
  Severity severity = Severity::kWarning;
  bool is_resolved = false;
  std::string text;
  WallTime at;

  bool operator==(const UnsentAlert&) const = default;
};

/// A time in which no write could succeed.
struct WritePause {
  Duration length{0};
  WallTime at;

  bool operator==(const WritePause&) const = default;
};

struct Maintenance {
  std::string id;
  std::string cluster;
  std::vector<MaintainedMember> members;  ///< in the order of the work: the leader last
  WallTime starts_at;
  WallTime until;
  std::string by;
  std::string reason;  ///< in the words of the operator; may be empty
  std::optional<WallTime> ended_at{};
  std::string ended_by{};  ///< empty: it ended by itself
  /// Whether a member is down that was not chosen, or for too long. Then the risk for the cluster
  /// is not expected.
  bool has_unplanned_loss = false;
  NextStop next{};
  std::vector<Advice> steps{};                ///< what to do now, one after the other
  std::vector<UnsentAlert> unsent{};          ///< the oldest first
  std::optional<WritePause> longest_pause{};  ///< nullopt: none was seen

  bool is_running(WallTime now) const { return !ended_at && starts_at <= now && now < until; }
  bool operator==(const Maintenance&) const = default;
};
using MaintenancePtr = std::shared_ptr<const Maintenance>;

}  // namespace etcdmon::model
