// store/history/open_history.hpp: opens the history database, and replaces damaged files.
#pragma once

#include <memory>
#include <string>

#include "base/clock.hpp"
#include "store/history/history.hpp"
#include "store/history/postgres_history.hpp"
#include "store/history/spooled_history.hpp"

namespace etcdmon::store {

/// Opens history.db at `path`. A damaged file is renamed and a new one is created; `warning` then
/// says so. If the damage is found later, HistoryStatus::damage_report does. Errors: those of
/// open_sqlite_history().
Result<std::shared_ptr<HistoryBackend>> open_history(const std::string& path, WallTime now,
                                                     std::string& warning);

/// Opens PostgreSQL, and the spool file for the time when it is unavailable. A damaged spool file
/// is replaced in the same way. Errors: those of make_postgres_history(), and of
/// open_sqlite_history() for the spool file.
Result<std::shared_ptr<HistoryBackend>> open_history(const PostgresOptions& database,
                                                     const SpooledHistory::Options& spool,
                                                     WallTime now, std::string& warning);

}  // namespace etcdmon::store
