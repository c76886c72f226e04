// backup/changes/latest.hpp: the newest state that an archive has: what `--at=latest` means, and
// what a restore without it leaves out.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "backup/changes/key_balance.hpp"
#include "backup/changes/reader.hpp"
#include "backup/changes/status.hpp"

namespace etcdmon::backup {

using FormatTime = std::function<std::string(WallTime)>;

/// For the lines that name other states.
struct Wording {
  std::string command{};  ///< the user's, without a backup, --at and --rev
  FormatTime format_time{};
  std::string next_command{};  ///< also without the output, which exists once this one succeeds
};

struct LatestState {
  std::int64_t revision = 0;
  std::string backup{};    ///< to begin with; empty: the newest before `revision`
  bool is_backup = false;  ///< `backup` has that revision itself
  std::vector<std::string> notes{};
};

/// The end of the change log, or a newer backup. With `backup`: the end of the changes that
/// continue it. It never chooses a mass deletion or a shortened log for the user.
///
/// Errors, with a command for each state that can be had: kFailedPrecondition: keys or data were
/// lost on the way, or the changes cannot be decrypted; kDataLoss: a file is damaged or missing.
/// Others: those of choose_for_restore() and of the files.
Result<LatestState> find_latest(const Catalogue& catalogue, HistoryFiles& files,
                                const std::string& backup, const Wording& wording);

struct LaterChanges {
  std::string left_out{};            ///< a sentence; empty: the log has nothing newer
  std::vector<std::string> offer{};  ///< lines about how to restore it
};

/// For a restore from `source`: a stored backup, or any database with the same members.
LaterChanges find_later_changes(const Catalogue& catalogue, HistoryFiles& files,
                                const BackupRecord& source, const Wording& wording);

/// For a restore of the state at `time`: the ends of the timelines before it. A restore may have
/// gone back, so the latest state need not have the newest data.
LaterChanges find_rolled_back_changes(const Catalogue& catalogue, WallTime time,
                                      const Wording& wording);

/// For a restore of `revision`: what the log lacks because it has stalled. A log also stalls when
/// its cluster is lost, which costs nothing. `reached`: by the cluster; 0: unknown.
LaterChanges find_unstored_changes(const Stall& stall, std::int64_t revision, std::int64_t reached);

/// The mass deletion for which `backup` was taken; nullopt: the log does not show it.
std::optional<MassDeletion> find_deletion_before(const Coverage& coverage, const Stretch& stretch,
                                                 HistoryFiles& files, const BackupRecord& backup);

}  // namespace etcdmon::backup
