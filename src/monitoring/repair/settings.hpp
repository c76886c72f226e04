// repair/settings.hpp: the configuration section `remediation` of a cluster.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/routing/mute_time.hpp"
#include "base/units.hpp"
#include "config/schema.hpp"

namespace etcdmon::repair {

enum class Mode : std::uint8_t {
  kOff,      ///< no repairs, and no proposals
  kObserve,  ///< only shows what it would do
  kApprove,  ///< waits for an operator before each repair
  kAuto,     ///< repairs without asking
};
std::string_view name_of(Mode mode);  ///< "approve"
/// Whether repairs may change the cluster.
constexpr bool is_active(Mode mode) {
  return mode == Mode::kApprove || mode == Mode::kAuto;
}

enum class Kind : std::uint8_t {
  kDefragment,    ///< gives free space of the database files back to the file system
  kRecoverSpace,  ///< ends a NOSPACE alarm: compact, defragment, disarm
  kCompact,       ///< the history of a cluster that no other program compacts
  kPromote,       ///< a learner that has caught up
  kDisarm,        ///< a NOSPACE alarm whose cause is gone
  kMoveLeader,    ///< off a member that is slow, or about to be restarted
};
std::string_view name_of(Kind kind);  ///< "recover_space"
std::optional<Kind> parse_kind(std::string_view name);

/// When a member is worth a defragmentation, and when one may begin.
struct DefragmentSettings {
  std::uint32_t min_free_percent = 45;
  Bytes min_size{std::uint64_t{100} << 20U};
  Bytes min_free{0};                    ///< 0: no limit
  std::uint32_t min_quota_percent = 0;  ///< 0: no limit
  std::vector<std::string> times;
  std::vector<std::string> weekdays;
  std::string location;

  /// Errors: kInvalidArgument.
  Result<alert::TimeInterval> window() const;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// When the history is compacted, and how much of it is kept.
struct CompactSettings {
  std::chrono::milliseconds after{std::chrono::hours(24)};
  std::chrono::milliseconds keep{std::chrono::hours(1)};
  std::uint32_t min_revisions = 10'000;

  static const config::Schema& schema();
};

/// When the leader is moved off a slow member.
struct MoveLeaderSettings {
  std::chrono::milliseconds window{std::chrono::minutes(10)};
  std::uint32_t min_slow_percent = 70;

  static const config::Schema& schema();
};

struct RemediationSettings {
  Mode mode = Mode::kOff;
  bool only_monitor = false;
  std::vector<Kind> repairs{Kind::kDefragment, Kind::kRecoverSpace};
  std::chrono::milliseconds cool_down{std::chrono::hours(6)};
  std::uint32_t max_per_day = 3;
  DefragmentSettings defragment;
  CompactSettings compact;
  MoveLeaderSettings move_leader;

  bool allows(Kind kind) const;

  static const config::Schema& schema();
};

}  // namespace etcdmon::repair
