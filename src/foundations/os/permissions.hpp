// os/permissions.hpp: users, and their access to files.
#pragma once

#include <string>
#include <system_error>

#include "os/file.hpp"

namespace etcdmon::os {

/// The user that this process runs as.
std::string user_name();

/// Other users cannot access it. Its parent must exist.
std::error_code create_private_directory(const Path& path);
/// Removes the access of other users: mode 0600 or 0700, or an access control list on Windows.
std::error_code make_private(const Path& path);
/// Does the same to a file that standard output was redirected to, before values are printed. A
/// file that already has content, such as a log, is left as it is.
void make_redirected_output_private();

/// Why this user cannot create files in the directory; no error if it can.
std::error_code check_writable(const Path& directory);
/// False for directories.
bool is_executable(const Path& path);

/// Does not follow a symbolic link. False if `path` does not exist.
bool belongs_to_other_user(const Path& path);
/// Whether an unprivileged other user created `path` in a directory for all users, such as /tmp.
bool is_planted(const Path& path);
/// What root creates in a directory of another user, such as the monitor's service, must belong to
/// that user, or the service could not read it. Does nothing for other users than root.
void give_to_owner_of_parent(const Path& path);

/// The text of `error`, with which reading `path` failed. If permissions are missing, it also names
/// the user of this process, and how to give it access.
std::string read_failure(const std::string& path, std::error_code error);

}  // namespace etcdmon::os
