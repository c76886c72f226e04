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
class DataDirectory {
 public:
  /// `prefix`: "/var/lib/etcd/", or empty for the current directory.
  DataDirectory(std::string prefix, std::string token)
      : prefix_(std::move(prefix)), token_(std::move(token)) {}

  std::string member() const { return path("member"); }
  std::string database() const { return path("member/snap/db"); }
  std::string unfinished() const { return path("restoring"); }
  std::string prepared() const { return path(token_); }
  std::string old_data() const { return path("member.before-" + token_); }
  std::string discarded_data() const { return path("member." + token_); }

  /// Also true once it is switched.
  std::string is_prepared() const;
  std::string is_switched() const;
  std::string has_nothing_to_undo() const;

  /// Lines that fail with a message.
  std::string require_unused() const;
  std::string require_space(std::uint64_t snapshot_bytes) const;
  std::string require_prepared() const;
  std::string require_switched() const;
  std::string require_old_data() const;

  /// etcd must be stopped for these.
  std::vector<std::string> switch_data() const;
  std::vector<std::string> roll_back() const;

  /// Sentences about the data that is kept.
  std::string about_switch() const;
  std::string about_rollback() const;

 private:
  std::string path(std::string_view name) const;

  std::string prefix_;
  std::string token_;
};

}  // namespace etcdmon::backup
