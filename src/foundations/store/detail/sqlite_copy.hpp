// store/detail/sqlite_copy.hpp: copies a database that is in use.
#pragma once

#include <string>

#include "store/detail/sqlite.hpp"

namespace etcdmon::store::detail {

/// Replaces the file at `path` only when the copy is complete. Errors: those of SQLite;
/// kPermissionDenied.
Result<void> copy_to(Database& database, const std::string& path);

}  // namespace etcdmon::store::detail
