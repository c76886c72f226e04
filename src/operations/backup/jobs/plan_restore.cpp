#include "backup/jobs/plan_restore.hpp"

#include <chrono>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "backup/restore/plan_directory.hpp"
#include "backup/work_directory.hpp"
#include "model/texts.hpp"

namespace etcdmon::backup {

namespace {

std::string summary_of(const std::string& cluster, const PlanOrder& order,
                       const RestoreSource& source, const RestorePlan& plan) {
  const auto taken_at = order.source.wording.format_time(source.contents.record.taken_at);
  if (!plan.spares_old_hosts || source.is_survivor)
    return describe_loss(cluster, source, order.source.current, taken_at);
  if (!plan.rehearsal) return describe_copy("Restore a copy of", cluster, source, taken_at);
  std::vector<std::string> hosts;
  for (const auto& commands : plan.steps.front().commands) hosts.push_back(commands.host);
  return fmt::format("{} This uses only {}, and does not contact {}.",
                     describe_copy("Rehearse the restore of", cluster, source, taken_at),
                     model::join_names(hosts), cluster);
}

std::vector<std::string> results_of_rehearsal(const PlanOrder& order, const BackupRecord& record) {
  return {fmt::format("  Restored:   {} key{} at revision {}", record.keys,
                      record.keys == 1 ? "" : "s", record.revision),
          "  Data loss:  " + describe_exposure(record,
                                               order.source.wording.format_time(record.taken_at),
                                               order.plan.now)};
}

// If no member has responded, the user has read a plan for a cluster that is down. The scripts must
// then not take a working cluster for granted, even if it responds at other endpoints.
void record_target(const PlanOrder& order, RestorePlan& plan) {
  if (!order.survey || !order.source.current.has_answer || plan.spares_old_hosts) return;
  auto states = states_of(order.survey(plan.target.endpoints));
  if (!states.empty()) plan.target.before = std::move(states);
}

Result<PlannedRestore> plan_steps(Job& job, const PlanOrder& order) {
  const auto& current = order.source.current;
  ETCDMON_TRY(auto source, find_restore_source(job, order.source));
  auto& record = source.contents.record;
  if (const auto related = require_related(record, current); !related) return related.error();
  // Also for the backups of other programs, and for v2 keys that were written after the backup.
  if (order.has_v2_data) record.lacks_v2_data = true;
  if (auto note = about_unknown_v2_data(record); order.may_have_had_v2_data && !note.empty())
    source.notes.push_back(std::move(note));
  PlannedRestore planned{.candidates = list_candidates(source, current)};
  ETCDMON_TRY(planned.plan, restore_plan(record, complete_options(order.plan, source, current)));
  planned.summary = summary_of(job.cluster(), order, source, planned.plan);
  if (!source.left_out.empty()) planned.summary += " " + source.left_out;
  planned.plan.notes = restore_notes(source, current, planned.plan);
  if (const auto& missing = planned.plan.missing_access; !missing.empty()) {
    if (!order.source.directory.empty() && check_scriptable(planned.plan))
      return Error{ErrorCode::kFailedPrecondition, "no scripts were written. " + missing};
    planned.plan.notes.insert(planned.plan.notes.begin(),
                              "Print this plan again first. " + missing + ".");
  }
  if (!source.doubt.empty()) planned.plan.warnings.push_back(source.doubt);
  planned.source = std::move(source);
  return planned;
}

Result<void> write_scripts(PlannedRestore& planned, const PlanOrder& order,
                           Duration planning_time) {
  const std::filesystem::path directory = order.source.directory;
  // The snapshot of a survivor needs the directory, even if the steps must be pasted.
  if (planned.source.is_survivor && !check_scriptable(planned.plan)) {
    planned.plan.notes.push_back(fmt::format(
        "This plan cannot run as a script, so {} has only the snapshot. Paste the steps.",
        directory.string()));
    return {};
  }
  record_target(order, planned.plan);
  auto options = order.scripts;
  options.results = results_of_rehearsal(order, planned.source.contents.record);
  options.planning_time = planning_time;
  options.summary = planned.summary;
  options.left_out = planned.source.left_out;
  ETCDMON_TRY(const auto scripts, restore_scripts(planned.plan, options));
  for (const auto& [name, text] : scripts) {
    if (auto done = write_atomically(directory / name, text, directory); !done) return done;
    std::error_code failure;
    std::filesystem::permissions(directory / name, std::filesystem::perms::owner_all, failure);
    if (failure)
      return Error{ErrorCode::kPermissionDenied, fmt::format("{}: {}", name, failure.message())};
  }
  planned.has_scripts = true;
  return {};
}

}  // namespace

Result<PlannedRestore> plan_restore(Job& job, const PlanOrder& order) {
  namespace fs = std::filesystem;
  const fs::path directory = order.source.directory;
  if (directory.empty()) return plan_steps(job, order);
  std::error_code failure;
  const bool existed = fs::exists(directory, failure);
  ETCDMON_TRY(const auto earlier, set_earlier_plan_aside(directory, order.plan.now));
  if (const auto made = make_private_directory(directory); !made) return made.error();
  const auto began = std::chrono::steady_clock::now();
  auto planned = plan_steps(job, order);
  if (planned && !job.stop()) {
    if (!earlier.empty()) {
      planned->plan.notes.push_back(
          fmt::format("This plan replaces an earlier one, whose files are now in {}. Delete them "
                      "when you no longer need its data.",
                      earlier.string()));
    }
    const auto written = write_scripts(*planned, order, std::chrono::steady_clock::now() - began);
    if (written) return planned;
    planned = written.error();
  }
  remove_unfinished_plan(directory, earlier);
  if (!existed) fs::remove(directory, failure);
  return planned;
}

}  // namespace etcdmon::backup
