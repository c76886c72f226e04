// backup/distribution/data_directory.hpp: the states of a member's data directory during a restore.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "backup/distribution/distribution.hpp"

namespace etcdmon::backup {

/// Words, conditions and lines for a POSIX shell, also that of BusyBox. Only renames lead from one
/// state to the next, so a command that is run again finds out where the last one stopped. The
/// directory itself stays, since it may be a mount point. TOKEN is that of the plan:
///
///   prepared     member: old data   TOKEN/member: new data
///   switched     member: new data   member.before-TOKEN: old data   TOKEN: empty
///   rolled back  member: old data   member.TOKEN: new data
///
/// A separate WAL directory has the siblings WAL.new-TOKEN, WAL.before-TOKEN and WAL.TOKEN. It is
/// renamed between the two renames of `member`, so the states above also hold for it.
///
/// The new data has TOKEN in its file `restored-by`, which tells it from data that came later.
class DataDirectory {
 public:
  /// A directory with a known path and no separate WAL.
  static DataDirectory at(const std::string& path, std::string token) {
    return {path + "/", path + "/", {}, std::move(token)};
  }
  /// The directories that a script of distribution/inspect has found. `record` has the file `owner`
  /// and the links `data`, `work` (for everything except `member`) and, if it is separate, `wal`.
  static DataDirectory recorded_in(const std::string& record, std::string token) {
    return {record + "/data/", record + "/work/", record, std::move(token)};
  }

  /// The first arguments of the script that writes the record.
  std::string inspection_arguments(const PlanFacts& facts) const;

  std::string file(std::string_view name) const { return shell_word(data_ + std::string(name)); }
  std::string member() const { return file("member"); }
  std::string database() const { return shell_word(data_ + "member/snap/db"); }
  std::string unfinished() const { return path("restoring"); }
  std::string prepared() const { return path(token_); }
  std::string old_data() const { return path("member.before-" + token_); }
  std::string discarded_data() const { return path("member." + token_); }

  std::string is_inspected() const;
  /// Also true once it is switched.
  std::string is_prepared() const;
  std::string is_switched() const;
  std::string has_nothing_to_undo() const;
  /// `member` is the data of this plan.
  std::string is_restored() const;

  /// Lines that fail with a message.
  std::string require_inspected() const;
  std::string require_unused() const;
  std::string require_space(std::uint64_t snapshot_bytes) const;
  std::string require_prepared() const;
  std::string require_switched() const;
  std::string require_old_data() const;
  /// Fails if a rollback would move data aside that this plan has not put there.
  std::string require_not_replaced() const;

  /// Turns the complete data in unfinished() into the prepared data.
  std::vector<std::string> finish_preparing() const;
  /// Deletes new data that etcd does not use.
  std::vector<std::string> delete_prepared() const;

  /// etcd must be stopped for these.
  std::vector<std::string> switch_data() const;
  std::vector<std::string> roll_back() const;
  /// Like roll_back(), but deletes the new data, and also works without old data.
  std::vector<std::string> delete_restored() const;

  /// Sentences about the data that is kept.
  std::string about_switch() const;
  std::string about_rollback() const;

 private:
  DataDirectory(std::string data, std::string work, std::string record, std::string token)
      : data_(std::move(data)),
        work_(std::move(work)),
        record_(std::move(record)),
        token_(std::move(token)) {}

  std::string path(std::string_view name) const;
  std::string wal(std::string_view state) const;
  void add_for_wal(std::vector<std::string>& lines, std::string_view command) const;

  std::string data_;
  std::string work_;
  std::string record_;  ///< empty: there is none
  std::string token_;
};

}  // namespace etcdmon::backup
