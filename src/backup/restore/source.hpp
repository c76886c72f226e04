// backup/restore/source.hpp: the data that a restore uses. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/database_file.hpp"
#include "backup/restore/current_members.hpp"
#include "backup/snapshot_directory.hpp"

namespace etcdmon::backup {

/// The data that a plan restores.
struct RestoreSource {
  DatabaseFile contents{};   ///< of an encrypted backup, only the record is known
  std::string file{};        ///< local path; after `download` if there is one
  std::string download{};    ///< command
  bool is_copy = false;      ///< `file` was made for this plan
  bool is_survivor = false;  ///< it is a snapshot of CurrentMembers::survivor
  std::vector<std::string> notes{};
  std::vector<BackupRecord> backups{};  ///< all stored ones, the newest first
};

/// Whether an error from reading a database is the fault of the file, not of this machine.
bool is_damage(const Error& error);

/// `record`: the one beside the file at `path`. A file without a record is accepted.
/// Errors: kDataLoss: the file has failed a verification.
Result<void> refuse_known_damage(const Result<BackupRecord>& record, const std::string& path);

/// Combines the contents of the file at `path` with its stored record.
/// Errors: kDataLoss: the file has changed.
Result<DatabaseFile> merge_with_record(DatabaseFile found, const BackupRecord& known,
                                       const std::string& path);

/// Marks the backup `name`, which must be one of `backups`, so that choose_for_restore() skips it.
/// False: the error does not prove damage, so an older backup must not be used instead.
bool mark_if_damaged(std::vector<BackupRecord>& backups, const std::string& name,
                     const Error& error);

/// Chooses the newest valid snapshot of other programs. Unlike the monitor, it also accepts a file
/// that was copied to the directory a moment ago.
class SnapshotSearch {
 public:
  /// `trouble`: see DirectoryListing.
  SnapshotSearch(std::string directory, std::string trouble);

  /// Takes the files newest first. `is_valid`: the file passed etcd::check_database_file();
  /// otherwise `source` is the error of that check. nullopt: try the next file.
  std::optional<Result<RestoreSource>> consider(const DirectoryFile& file, bool is_valid,
                                                Result<RestoreSource> source);
  /// The result if no file was chosen.
  Error not_found() const;

 private:
  std::string directory_;
  std::string trouble_;
  std::vector<std::string> faults_;
};

/// Whether to search `backup_directory`. `name`: the backup that the user specified, or empty.
bool needs_fallback(const Result<RestoreSource>& stored, const std::string& name,
                    const std::string& backup_directory);
/// Adds to the result of that search why no stored backup is used.
Result<RestoreSource> as_fallback(Result<RestoreSource> other, const Error& stored);

// In the functions below, `directory` is the value of --scripts, or empty.

/// True: take a snapshot of the survivor, which has a `source`. False: use `stored`.
/// Errors: kFailedPrecondition: the user must decide.
Result<bool> prefers_survivor(const std::optional<Survivor>& survivor,
                              const Result<RestoreSource>& stored, const std::string& name,
                              const std::string& directory);
/// Returns `saved`, the survivor's snapshot, with the list of the stored backups.
/// Errors: kFailedPrecondition: the snapshot failed or lacks data, so the user must decide.
Result<RestoreSource> accept_survivor(const Survivor& survivor, Result<RestoreSource> saved,
                                      const Result<RestoreSource>& stored);

/// How the plan gets the snapshot of a stored backup.
enum class Delivery : std::uint8_t {
  kInPlace,
  kDownload,  ///< a command of the plan creates copy_path()
  kMove,      ///< the fetched file is moved to copy_path()
};
Delivery delivery_of(const RestoreSource& source, const std::string& directory);
std::string copy_path(const std::string& directory, const std::string& name);

/// For a packed file, since etcd's tools need the database itself. If there is a `directory`, the
/// caller must create the returned `file`.
RestoreSource as_unpacked_copy(RestoreSource source, const std::string& directory);

}  // namespace etcdmon::backup
