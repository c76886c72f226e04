// repair/plan.hpp: a repair of a cluster: why it is needed, its steps, and how it ended.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "repair/cluster_facts.hpp"
#include "repair/history_age.hpp"
#include "repair/settings.hpp"

namespace etcdmon::repair {

struct Step {
  enum class Kind : std::uint8_t { kCompact, kMoveLeader, kDefragment, kDisarm, kPromote };

  Kind kind = Kind::kDefragment;
  /// kMoveLeader: the new leader; kDefragment, kPromote: the member; else none().
  MemberId member{};
  std::string name{};         ///< of `member`
  std::int64_t revision = 0;  ///< kCompact: history before it is deleted

  bool operator==(const Step&) const = default;
};
std::string_view name_of(Step::Kind kind);  ///< "move_leader"
std::string to_text(const Step& step);      ///< "move the leader to m1"

struct StepRecord {
  Step step{};
  WallTime started{};
  std::optional<WallTime> ended{};  ///< nullopt: it runs, or the monitor was stopped during it
  std::string error{};              ///< empty: it succeeded
  /// The monitor was stopped during the step, and the cluster did not show its effect afterwards.
  bool interrupted = false;
  std::int64_t db_size = 0;  ///< kDefragment: bytes of the file before the step; 0: unknown

  bool succeeded() const { return ended && error.empty(); }
  bool operator==(const StepRecord&) const = default;
};

struct Plan {
  enum class State : std::uint8_t {
    kProposed,   ///< waits for the approval of an operator
    kRunning,    ///< approved or automatic; it may wait between two steps
    kDone,       ///< all steps succeeded
    kFailed,     ///< a step failed, or its outcome is unknown
    kCancelled,  ///< no longer needed
    kRejected,   ///< by an operator, also after it had begun
  };

  std::string id{};
  std::string cluster{};
  Kind kind = Kind::kDefragment;
  State state = State::kProposed;
  std::string reason{};  ///< why it is needed: a sentence
  /// kMoveLeader: the leader to replace; kPromote: the learner; otherwise those to defragment.
  std::vector<MemberId> members{};
  WallTime created{};
  std::optional<WallTime> begun{};  ///< when it was approved, or began without approval
  std::string approved_by{};        ///< empty: it was not approved by an operator
  std::string approval_reason{};    ///< in the words of the operator; may be empty
  std::vector<StepRecord> steps{};
  std::optional<WallTime> ended{};
  std::string result{};  ///< a sentence, after the end
  std::string rejected_by{};
  std::string rejection_reason{};  ///< in the words of the operator; may be empty
  std::string backup{};            ///< what became of the one before a compaction: a sentence
  std::string silence{};           ///< id of the silence for alerts that it causes; empty: none
  bool requested = false;          ///< by an operator, who waits for it: it needs no approval
  bool pause_lifted = false;       ///< an operator has ended the pause that followed it
  bool withdrawn = false;          ///< it was cancelled while it waited for an approval
  std::vector<Wait> risks{};       ///< named in `reason`; an approval accepts only these

  /// The last step runs, or was interrupted and its outcome is not known yet.
  bool has_open_step() const { return !steps.empty() && !steps.back().ended; }
  bool operator==(const Plan&) const = default;
};
std::string_view name_of(Plan::State state);  ///< "proposed"

/// A member whose last defragmentation failed. Its file shows whether an operator has defragmented
/// it since then: nothing else makes the file smaller.
struct FailedDefragmentation {
  MemberId member{};
  std::int64_t db_size = 0;  ///< bytes of the file before the failure; grows with the file
  std::string error{};

  bool operator==(const FailedDefragmentation&) const = default;
};

/// A decision of an operator.
struct Decided {
  WallTime at{};
  std::string by{};
  std::string reason{};  ///< may be empty

  bool operator==(const Decided&) const = default;
};

/// The repairs of a cluster, which survive a restart of the monitor.
struct Memory {
  static constexpr std::size_t kKept = 100;  ///< at least the largest `max_per_day`

  std::uint64_t version = 0;      ///< grows with each change: monitors compare their copies
  std::optional<Plan> current{};  ///< proposed or running
  std::vector<Plan> ended{};      ///< oldest first; at most kKept
  HistoryAge history{};
  std::vector<FailedDefragmentation> failed_defragmentations{};
  std::vector<DiskSpace> disks{};    ///< about as large as when node_exporter last responded
  std::optional<Decided> resumed{};  ///< when an operator last ended the pauses

  /// nullptr: there is no such repair.
  const Plan* find(std::string_view id) const;
  bool operator==(const Memory&) const = default;
};
/// Ends the record of a step during which the monitor was stopped, and whose effect is not known.
void mark_interrupted(StepRecord& record, WallTime now);
/// The end of `StepRecord::error` if etcd refused the step because of missing permissions.
inline constexpr std::string_view kNeedsPrivileges =
    "set `privileged` to a user with the root role";
/// Moves the current plan to those that have ended.
void end_current(Memory& memory, Plan::State state, std::string result, WallTime now);
/// Records a repair that was never the current one, such as a request that was refused.
void add_ended(Memory& memory, Plan plan, Plan::State state, std::string result, WallTime now);
/// Records a failed repair in place of saved ones that cannot be read: a step may have been
/// interrupted, so an operator has to look before the next one.
void end_unreadable(Memory& memory, std::string cluster, std::string id, WallTime now);

/// As the API shows it.
std::string to_json(const Plan& plan);
std::string to_json(const Memory& memory);
/// Errors: kDataLoss.
Result<Memory> parse_memory(std::string_view json);

}  // namespace etcdmon::repair
