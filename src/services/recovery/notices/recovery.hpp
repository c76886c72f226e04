// recovery/notices/recovery.hpp: where the deleted values still are, and what is said about them.
// Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "alert/rules/rule_input.hpp"
#include "backup/changes/status.hpp"
#include "backup/record.hpp"
#include "backup/settings.hpp"
#include "model/command.hpp"
#include "recovery/notices/deletion.hpp"

namespace etcdmon::recovery {

struct BackupState {
  const backup::BackupSettings& settings;
  std::span<const backup::BackupRecord> records{};  ///< newest first
  bool is_saving = false;                           ///< a deletion backup is requested or running
  bool has_failed = false;                          ///< the last backup
  bool is_listed = true;                            ///< false: `records` have not been read yet
  std::span<const backup::CoveredTime> covered{};   ///< by the change log
  /// From this revision on, the change log has or is getting every change; nullopt: it is not
  /// whole.
  std::optional<std::int64_t> logged_since{};
};

struct Recovery {
  std::string backup{};  ///< has the deleted values; empty: none does
  std::string text{};    ///< sentences, without the names of keys
};

/// The backup that has the deleted values; null: there is none.
const backup::BackupRecord* backup_of(const NoticedDeletion& deletion,
                                      std::span<const backup::BackupRecord> records);
/// Whether the stored change log has the deletion, and a backup from before it.
bool is_logged(const NoticedDeletion& deletion, const BackupState& backups);
/// Whether a backup has the deleted values, has been tested, and is kept long enough; or whether
/// the change log has them and replaces that backup.
bool is_saved(const NoticedDeletion& deletion, const BackupState& backups);
/// The backup to start now; kNone: none. `compact_revision`: that of the cluster.
backup::Reason due_backup(const DeletionLog& log, const BackupState& backups,
                          std::int64_t compact_revision, WallTime now);
Recovery recovery_of(const NoticedDeletion& deletion, const DeletionLog& log,
                     const BackupState& backups, WallTime now);

enum class Names : std::uint8_t { kHidden, kShown };
/// One sentence: what was deleted.
std::string summary_of(const NoticedDeletion& deletion, std::string_view cluster, Names names);
/// The arguments of `ctl` that undo a deletion, or that list what can be restored.
model::Command undo_command(const NoticedDeletion& deletion);
/// After 15 minutes, or when the keys of a mass deletion are back.
bool alert_ends(const NoticedDeletion& deletion, WallTime now);
/// For the rule KeysDeleted or NamespaceDeleted.
alert::Finding finding_of(const NoticedDeletion& deletion, std::string_view cluster);

}  // namespace etcdmon::recovery
