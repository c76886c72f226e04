// store/history/sqlite_history.hpp: stores history in an SQLite file.
#pragma once

#include <memory>
#include <string>

#include "store/history/history.hpp"

namespace etcdmon::store {

/// `path` may be ":memory:".
/// Errors: kDataLoss: the file is damaged; kFailedPrecondition: it was written by a newer version;
/// kUnavailable: another monitor uses it; kPermissionDenied, kResourceExhausted, kNotFound.
Result<std::unique_ptr<HistoryBackend>> open_sqlite_history(const std::string& path);

}  // namespace etcdmon::store
