#include "archiver/restore_step.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "alert/words/command/own_command.hpp"
#include "backup/distribution/distribution.hpp"
#include "base/printable_text.hpp"
#include "base/url.hpp"

namespace etcdmon::archiver {

namespace {

constexpr std::string_view kOldDirectory =
    "If the old data directory still exists, for example on a volume that is not mounted, start "
    "etcd with it";

// The empty cluster may be backed up before the monitor notices the loss.
bool is_from_before(const NoticedLoss& loss, const backup::BackupRecord& backup) {
  if (loss.intact_at && backup.taken_at + backup.took <= *loss.intact_at) return true;
  return backup.taken_at < loss.noticed_at && backup.revision > loss.revision;
}

std::string to_the_second(WallTime time) {
  return to_rfc3339(std::chrono::floor<std::chrono::seconds>(time));
}

// `variant` gives a plan a directory of its own, since --scripts refuses one that is in use.
std::string restore_plan_command(const alert::EtcdAccess& access, model::Arguments arguments,
                                 const std::string& variant = {},
                                 PlanForm form = PlanForm::kScripts) {
  // Scripts need a shell, which the container does not have.
  if (access.enter.empty() && form == PlanForm::kScripts)
    arguments.push_back(model::flag("scripts", "restore-" + access.cluster + variant));
  return alert::own_command(access, {model::Verb::kRestorePlan, std::move(arguments)});
}

model::Advice plan_restore_of(const alert::EtcdAccess& access, std::string_view backup,
                              std::string_view text) {
  return {
      .text = fmt::format("{} {} instead. This command plans the restore.", text, kOldDirectory),
      .host = alert::own_command_host(access),
      .command = restore_command(access, backup),
      .touches = "nothing in the cluster"};
}

// The end of the log from before the last restore.
std::optional<backup::CoveredTime> rolled_back_stretch(const backup::ChangeLogStatus& log,
                                                       std::optional<std::int64_t> revision) {
  const auto stretches = stored_stretches(log);
  if (stretches.empty()) return std::nullopt;
  // The capture may not have stored anything of the restored cluster yet.
  if (log.open_gap || (revision && stretches.back().last_revision > *revision))
    return stretches.back();
  const auto why = explanation_of(backup::ChainCause::kRestored);
  const auto gap = std::find_if(log.gaps.rbegin(), log.gaps.rend(),
                                [why](const backup::ChangeGap& each) { return each.why == why; });
  if (gap == log.gaps.rend()) return std::nullopt;
  const auto found = std::ranges::find(stretches, gap->from, &backup::CoveredTime::until);
  return found == stretches.end() ? std::nullopt : std::optional(*found);
}

// Whether the cluster had been restored shortly before the end of this stretch too. The user has
// then probably abandoned that state, and the data that they miss may be from before either
// restore.
bool follows_restore(const backup::CoveredTime& stretch, const backup::ChangeLogStatus& log) {
  const auto why = explanation_of(backup::ChainCause::kRestored);
  return std::ranges::any_of(log.gaps, [&](const backup::ChangeGap& each) {
    return each.why == why && each.until <= stretch.from &&
           stretch.until - each.until < std::chrono::hours(24);
  });
}

}  // namespace

const backup::BackupRecord* backup_before(const NoticedLoss& loss,
                                          std::span<const backup::BackupRecord> backups) {
  const auto rank = [](const backup::BackupRecord& backup) {
    return std::pair(!backup.follows_deletion(), backup.is_usable());
  };
  const backup::BackupRecord* best = nullptr;
  for (const auto& backup : backups) {
    if (backup.is_bad() || !is_from_before(loss, backup)) continue;
    if (best == nullptr || rank(backup) > rank(*best)) best = &backup;
  }
  return best;
}

PlanForm plan_form_of(const model::Observation& seen) {
  const auto* const procedure = backup::find_distribution(seen.distribution);
  if (procedure != nullptr && procedure->rollback == nullptr) return PlanForm::kPrintedSteps;
  const bool runs_on_hosts = procedure == nullptr || procedure->steps == &backup::systemd_steps ||
                             procedure->steps == &backup::kubeadm_steps;
  std::set<std::string> hosts;
  const auto shares_host = [&hosts](const model::MemberEntry& member) {
    return !member.learner && !member.peer_urls.empty() &&
           !hosts.emplace(split_url(member.peer_urls.front()).host).second;
  };
  return runs_on_hosts && std::ranges::any_of(seen.membership.members, shares_host)
             ? PlanForm::kPrintedSteps
             : PlanForm::kScripts;
}

std::string restore_command(const alert::EtcdAccess& access, std::string_view backup,
                            PlanForm form) {
  model::Arguments arguments;
  if (!backup.empty()) arguments.emplace_back(std::string(backup));
  // The change log continues only the stored backups, which are named without a directory.
  const bool is_stored = backup.ends_with(".db") && backup.find_first_of("/\\") == backup.npos;
  if (backup.empty() || is_stored) arguments.push_back(model::flag("at", "latest"));
  return restore_plan_command(access, std::move(arguments), {}, form);
}

backup::PointInTimeCommands point_in_time_commands(const alert::EtcdAccess& access, PlanForm form) {
  return {
      .get = alert::own_command(access, {model::Verb::kCtlGet, {model::flag("at", "TIME"), "KEY"}}),
      .revert = alert::own_command(
          access, {model::Verb::kCtlRevert, {model::flag("to", "TIME"), "PREFIX"}}),
      .restore = restore_plan_command(access, {model::flag("at", "TIME")}, "-TIME", form)};
}

model::Advice step_after_loss(const alert::EtcdAccess& access, const NoticedLoss& loss,
                              const KnownBackups& backups) {
  const auto intact_at = loss.intact_at.value_or(loss.noticed_at);
  const auto* const own = backup_before(loss, backups.own);
  const auto& newest = backups.newest;
  // Only the monitor's own backups have a verification.
  const bool has_external = newest.last && newest.verification.empty();
  const bool is_file = has_external && newest.source != "reported";
  if (is_file && loss.intact_at && *newest.last <= intact_at &&
      (own == nullptr || own->taken_at < *newest.last)) {
    return plan_restore_of(access, newest.source,
                           fmt::format("Restore the last backup from before the loss: {}, from {}.",
                                       printable_line(newest.source), to_the_second(*newest.last)));
  }
  if (own != nullptr) {
    const auto last = last_revision_from(*own, backups.log);
    const auto contents = last > own->revision
                              ? fmt::format("with the change log: revision {}", last)
                              : fmt::format("{} keys, revision {}", own->keys, own->revision);
    return plan_restore_of(access, own->name,
                           fmt::format("Restore the last {} from before the loss: {} ({}{}).",
                                       own->is_good() ? "good backup" : "backup", own->name,
                                       contents, own->is_good() ? "" : ", not verified"));
  }
  const auto* const why =
      !backups.is_listed ? "The monitor has not been able to read its backups yet."
      : has_external     ? "The backups are made by another program."
                         : "The monitor does not know of any backup from before the loss.";
  return {
      .text = fmt::format("{} {}. Otherwise find a backup or a copy of member/snap/db from before "
                          "{}, and restore it: replace FILE in this command.",
                          why, kOldDirectory, to_the_second(intact_at)),
      .host = alert::own_command_host(access),
      .command = restore_command(access, "FILE"),
      .touches = "nothing in the cluster"};
}

model::Advice step_after_rollback(const alert::EtcdAccess& access,
                                  const backup::ChangeLogStatus& log,
                                  std::optional<std::int64_t> revision) {
  const auto newer = rolled_back_stretch(log, revision);
  if (!newer) return {};
  constexpr std::string_view kRestartClients =
      "Restart the clients that watch or cache keys, and all that log in to etcd.";
  if (follows_restore(*newer, log)) {
    return {.text = fmt::format("{} The cluster was restored more than once. This command lists "
                                "the periods that are still stored.",
                                kRestartClients),
            .host = alert::own_command_host(access),
            .command = alert::own_command(access, {model::Verb::kBackupList}),
            .touches = "nothing in the cluster"};
  }
  return {.text = fmt::format(
              "{} The change log still has the newer data, up to revision {}. `ctl undelete "
              "PREFIX` brings back missing keys, and this command plans the restore of all data.",
              kRestartClients, newer->last_revision),
          .host = alert::own_command_host(access),
          .command = restore_plan_command(access, {model::flag("at", to_rfc3339(newer->until))},
                                          fmt::format("-r{}", newer->last_revision)),
          .touches = "nothing in the cluster"};
}

}  // namespace etcdmon::archiver
