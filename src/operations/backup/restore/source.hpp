// backup/restore/source.hpp: the data that a restore uses. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/database_file.hpp"
#include "backup/restore/current_members.hpp"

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
  std::string extraction{};  ///< what it was made from with the change log; empty: it was not
  std::vector<std::string> offer{};  ///< lines about how the change log would lose less
  std::string left_out{};            ///< a sentence about those changes
  std::string doubt{};               ///< a note that a script repeats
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

/// Whether both have member ids, but none in common. A snapshot does not contain the cluster id.
bool are_different_clusters(const std::vector<model::MemberEntry>& one,
                            const std::vector<model::MemberEntry>& other);

/// Whether `backup_directory` may replace the stored backups after this error. False if the user
/// must decide between those.
bool allows_fallback(const Error& stored);
/// Adds to the result of its search why no stored backup is used.
Result<RestoreSource> as_fallback(Result<RestoreSource> other, const Error& stored);

/// A note for a backup of which it is unknown whether it lacks v2 data. Empty: it is known, or the
/// cluster cannot have had any.
std::string about_unknown_v2_data(const BackupRecord& backup);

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
  kMove,      ///< the fetched file is moved to copy_path(), or beside it if it is encrypted
};
Delivery delivery_of(const RestoreSource& source, const std::string& directory);
std::string copy_path(const std::string& directory, const std::string& name);

/// For a packed file, since etcd's tools need the database itself. If there is a `directory`, the
/// caller must create the returned `file`.
RestoreSource as_unpacked_copy(RestoreSource source, const std::string& directory);

}  // namespace etcdmon::backup
