// backup/restore/snapshot_search.hpp: chooses among the files of other backup programs. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "backup/restore/current_members.hpp"
#include "backup/restore/source.hpp"
#include "backup/snapshot_directory.hpp"

namespace etcdmon::backup {

/// A file's time only shows that its data is not newer than that: old data may have been copied or
/// restored there a moment ago. So files are compared by their members and revisions.
class SnapshotSearch {
 public:
  /// Whether `later` is proven to have resulted from `earlier`: see continues_history().
  using Continues = std::function<bool(const RestoreSource& later, const RestoreSource& earlier)>;

  /// `trouble`: see DirectoryListing.
  SnapshotSearch(std::string directory, std::string trouble);

  /// Takes the most recently written file first. `is_valid`: the file passed
  /// snapshot::check_database_file(); otherwise `source` is the error of that check.
  /// Errors: that of `source`, if this machine cannot read an intact file that may be the best.
  Result<void> add(const DirectoryFile& file, bool is_valid, Result<RestoreSource> source);
  /// Reading further files would delay the restore too much.
  bool has_read_enough() const;
  void set_unread(std::size_t files) { unread_ = files; }

  /// The snapshot with the newest data. Its notes explain which files were passed over.
  /// Errors: kNotFound; kFailedPrecondition: the user must decide, since the files contradict each
  ///         other or have no checksum.
  Result<RestoreSource> choose(const CurrentMembers& current, const Continues& continues) const;

  /// Notes for a plan that uses a backup of this program instead.
  std::vector<std::string> notes_for(const BackupRecord& stored) const;

 private:
  struct Fault {
    WallTime changed;
    std::string why;
  };

  Error no_snapshot() const;
  std::vector<std::string> notes_since(WallTime time) const;

  std::string directory_;
  std::string trouble_;
  std::vector<RestoreSource> files_;  ///< the most recently written first
  std::vector<Fault> faults_;
  std::size_t unread_ = 0;
};

}  // namespace etcdmon::backup
