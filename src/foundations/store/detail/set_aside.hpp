// store/detail/set_aside.hpp: renames a damaged database file, so that a new one can replace it.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::store::detail {

/// SQLite would take such a file for a new database, and delete its log.
bool is_empty_file(const std::string& path);

/// Whether state.db is empty or missing, although the files beside it show that a monitor has used
/// it. Without the daily copy, a missing file is a first start.
bool is_state_lost(const std::string& path);

/// Renames an SQLite file and its logs to "PATH.damaged-DATE", and returns that name.
/// Errors: kPermissionDenied.
Result<std::string> set_aside(const std::string& path, WallTime now);

/// Renames a copy of a lost file to "PATH.earlier-DATE", and returns that name; empty: there is
/// none. Errors: kPermissionDenied.
Result<std::string> set_aside_copy(const std::string& path, WallTime now);

/// Renames `by` to `path`. The old file and its logs get the name "PATH.LABEL-DATE", which is
/// returned; empty: there was none. There is a file at `path` all the time, so that a monitor which
/// starts meanwhile does not create an empty one. Errors: kPermissionDenied.
Result<std::string> replace_file(const std::string& path, const std::string& by,
                                 std::string_view label, WallTime now);

/// Renames the log of another file that was at `path` before a copy was put there by hand: SQLite
/// would apply it to the copy. The copies that `state backup` and the monitor write have no log.
/// Only while no process uses the file. Returns the new name; empty: the log belongs to the file.
std::string set_aside_foreign_log(const std::string& path, WallTime now);

}  // namespace etcdmon::store::detail
