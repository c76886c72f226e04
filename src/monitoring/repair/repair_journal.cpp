#include "repair/repair_journal.hpp"

#include <fmt/format.h>

#include "etcd/errors.hpp"
#include "repair/disk_room.hpp"
#include "repair/interruption.hpp"
#include "repair/pauses.hpp"

namespace etcdmon::repair {

using model::EventKind;
using model::Severity;

void RepairJournal::save() {
  ++memory_.version;
  adopted_.clear();
  is_shared_ = false;
  cluster_.save(to_json(memory_));
  if (lock_ != nullptr) lock_->renew_now();
}

Result<void> RepairJournal::restore(const std::string& saved) {
  progress_ = clock_.now().steady;
  auto memory = parse_memory(saved);
  if (!memory) {
    end_unreadable(memory_, name_, new_repair_id(), clock_.now().wall);
    return std::move(memory).error();
  }
  memory_ = *std::move(memory);
  if (memory_.current) silence_ = memory_.current->silence;
  // The command that waited for it has lost its connection and failed.
  if (memory_.current && memory_.current->requested && memory_.current->steps.empty())
    end_current(memory_, Plan::State::kCancelled,
                "The monitor was restarted before it could move leadership.", clock_.now().wall);
  return {};
}

Result<bool> RepairJournal::adopt(const store::LockState& lock) {
  if (lock.is_held) {
    progress_ = clock_.now().steady;
    is_shared_ = false;
  }
  if (lock.record.empty() || (!lock.is_held && lock.record == adopted_)) return false;
  auto memory = parse_memory(lock.record);
  if (!memory) {
    if (lock.is_held) {
      end_unreadable(memory_, name_, new_repair_id(), clock_.now().wall);
      save();
    }
    adopted_ = lock.record;
    return std::move(memory).error();
  }
  // This monitor may not have been able to write its last changes. Equal versions may differ, if
  // both monitors changed the same one while Redis was unavailable to this one.
  if (lock.is_held && memory->version < memory_.version) return false;
  memory_ = *std::move(memory);
  adopted_ = lock.record;
  if (!memory_.current)
    expire_silence();
  else if (memory_.current->has_open_step())
    silence_consequences();
  cluster_.save(to_json(memory_));
  return true;
}

void RepairJournal::begin(Plan plan) {
  const auto& current = memory_.current.emplace(std::move(plan));
  save();
  progress_ = clock_.now().steady;
  const bool starts = current.state == Plan::State::kRunning;
  cluster_.publish(EventKind::kRepairProposed, Severity::kInfo,
                   fmt::format("Repair {} {}: {}", current.id,
                               starts ? "has started" : "is proposed", current.reason));
}

void RepairJournal::approve(const Request& approval) {
  auto& plan = *memory_.current;
  const auto now = clock_.now();
  plan.state = Plan::State::kRunning;
  plan.begun = now.wall;
  plan.approved_by = approval.by;
  plan.approval_reason = approval.reason;
  progress_ = now.steady;
  save();
}

void RepairJournal::end(Plan::State state, std::string result) {
  expire_silence();
  end_current(memory_, state, std::move(result), clock_.now().wall);
  const auto& plan = memory_.ended.back();
  save();
  const bool failed = state == Plan::State::kFailed;
  cluster_.publish(
      EventKind::kRepairEnded, failed ? Severity::kCritical : Severity::kInfo,
      fmt::format("Repair {} {}: {}", plan.id,
                  failed ? "has failed" : fmt::format("is {}", name_of(state)), plan.result));
}

void RepairJournal::reject(const Request& rejection) {
  memory_.current->rejected_by = rejection.by;
  memory_.current->rejection_reason = rejection.reason;
  save();
}

void RepairJournal::end_rejected(std::string_view what) {
  const auto& plan = *memory_.current;
  // "Rejected by ann: the backup is not finished."
  auto result = plan.rejection_reason.empty()
                    ? fmt::format("{} by {}.", what, plan.rejected_by)
                    : fmt::format("{} by {}: {}", what, plan.rejected_by, plan.rejection_reason);
  end(Plan::State::kRejected, std::move(result));
}

void RepairJournal::resume(const Request& request) {
  lift_pauses(memory_, request.by, request.reason, clock_.now().wall);
  save();
  cluster_.publish(EventKind::kConfigurationChanged, Severity::kInfo,
                   fmt::format("{} resumed repairs{}{}", request.by,
                               request.reason.empty() ? "." : ": ", request.reason));
}

void RepairJournal::record_backup(std::string backup) {
  memory_.current->backup = std::move(backup);
  progress_ = clock_.now().steady;
  save();
}

void RepairJournal::begin_step(Step step, const etcd::ClusterState& state) {
  memory_.current->steps.push_back(record_step(std::move(step), state, clock_.now().wall));
  silence_consequences();
  save();
}

void RepairJournal::cancel_step() {
  memory_.current->steps.pop_back();
  save();
}

void RepairJournal::end_step(const Result<void>& done) {
  const auto now = clock_.now();
  auto& record = memory_.current->steps.back();
  record.ended = now.wall;
  if (!done) {
    record.error = done.error().message;
    if (etcd::is_not_authorised(done.error()))
      record.error += fmt::format("; {}", kNeedsPrivileges);
  }
  remember_outcome(memory_, record);
  cluster_.audit_last_step(*memory_.current);
  save();
  step_ended_ = progress_ = now.steady;
}

void RepairJournal::record_outcome(Plan plan, const std::string& text) {
  const auto& current = memory_.current.emplace(std::move(plan));
  cluster_.audit_last_step(current);
  save();
  progress_ = clock_.now().steady;
  cluster_.publish(EventKind::kRepairStep, Severity::kInfo,
                   fmt::format("Repair {} continues: {}", current.id, text));
}

void RepairJournal::silence_consequences() {
  auto& plan = *memory_.current;
  auto silence = cluster_.silence_consequences(plan, silence_);
  if (!silence.empty()) plan.silence = silence_ = std::move(silence);
}

bool RepairJournal::expire_silence() {
  if (silence_.empty()) return false;
  cluster_.expire_silence(silence_);
  silence_.clear();
  if (memory_.current) memory_.current->silence.clear();
  return true;
}

}  // namespace etcdmon::repair
