// archiver/restore_step.hpp: the next step after a cluster has lost some or all of its data.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "alert/cause/facts.hpp"
#include "alert/words/command/access.hpp"
#include "backup/page.hpp"
#include "backup/record.hpp"
#include "model/advice.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::archiver {

/// collect::DataLoss, with wall times.
struct NoticedLoss {
  WallTime noticed_at{};
  std::optional<WallTime> intact_at{};
  std::int64_t revision = 0;
};

struct KnownBackups {
  std::span<const backup::BackupRecord> own{};  ///< the newest first
  bool is_listed = true;                        ///< false: `own` could not be read, or not yet
  model::BackupFacts newest{};                  ///< may be from another program
  backup::ChangeLogStatus log{};
};

/// The newest backup from before the loss that is not damaged. As in a restore plan, verified ones
/// are preferred, and those that follow a deletion come last. Null: there is none.
const backup::BackupRecord* backup_before(const NoticedLoss& loss,
                                          std::span<const backup::BackupRecord> backups);

enum class PlanForm : std::uint8_t { kScripts, kPrintedSteps };

/// `restore-plan` refuses to write scripts for a procedure with manual steps, and for members that
/// share a host.
PlanForm plan_form_of(const model::Observation& seen);

/// The command that plans the restore of `backup` and the changes after it; empty: the command
/// chooses one.
std::string restore_command(const alert::EtcdAccess& access, std::string_view backup,
                            PlanForm form = PlanForm::kScripts);

backup::PointInTimeCommands point_in_time_commands(const alert::EtcdAccess& access,
                                                   PlanForm form = PlanForm::kScripts);

model::Advice step_after_loss(const alert::EtcdAccess& access, const NoticedLoss& loss,
                              const KnownBackups& backups);

/// For a cluster that has older data than before, and is now at `revision`. No text: the change log
/// does not have the newer data. After a second restore, it does not choose among the stored
/// states.
model::Advice step_after_rollback(const alert::EtcdAccess& access,
                                  const backup::ChangeLogStatus& log,
                                  std::optional<std::int64_t> revision);

}  // namespace etcdmon::archiver
