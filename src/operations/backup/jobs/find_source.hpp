// backup/jobs/find_source.hpp: finds, fetches and checks the data of a restore.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "backup/archive.hpp"
#include "backup/changes/extraction.hpp"
#include "backup/changes/latest.hpp"
#include "backup/jobs/member_access.hpp"
#include "backup/restore/source.hpp"

namespace etcdmon::backup {

/// Checks the whole file. Errors: kInvalidArgument: it is encrypted; those of read_database_file().
Result<RestoreSource> use_file(const Job& job, const std::string& path);

struct FetchedBackup {
  RestoreSource source{};  ///< its file is encrypted if the record says so
  launcher::ScratchDir scratch;
};
enum class Inspection : std::uint8_t {
  kChecksum,  ///< see read_known_file()
  kContents,
};
/// The backup `name`, or the one of choose_for_restore(). If that proves to be damaged or
/// doubtful, the next one is chosen. `parent`: see Archive::make_fetch_scratch().
Result<FetchedBackup> fetch_best(Archive& archive, const std::string& name, Inspection inspection,
                                 const std::string& parent = {});

struct SourceOrder {
  std::string backup{};  ///< the name of a stored one, or a path; empty: any
  std::optional<PointInTime> point{};
  /// Gets the snapshot if that is not a plain local file; empty: the plan downloads it.
  std::string directory{};
  std::string other_backups{};  ///< `clusters[].backup_directory`
  CurrentMembers current{};
  MemberAccess access{};
  Wording wording{};
  std::optional<Stall> stall{};  ///< that the monitor reports, which may run on another machine
  /// The command that writes this extraction to `file` again.
  std::function<std::string(const Extraction&, const std::string& file)> extract_command{};
  std::vector<std::string> secrets{};  ///< the variables that this command needs
};

/// The requested point in time, or the named backup or file. Without either: a survivor with newer
/// data than the backups, else the newest backup that proves to be intact. For the latest point,
/// the change log, a survivor and the snapshots of other programs are compared. A time whose state
/// is in doubt is refused, since the user can name a revision instead.
/// Errors: kFailedPrecondition: the user must decide; kNotFound, kDataLoss, kCancelled.
Result<RestoreSource> find_restore_source(Job& job, const SourceOrder& order);

}  // namespace etcdmon::backup
