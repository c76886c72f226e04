// store/detail/report_tables.hpp: reads what reports need of state.db, by an index of their own.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "base/result.hpp"
#include "store/alert_changes.hpp"
#include "store/detail/sqlite.hpp"

namespace etcdmon::store::detail {

/// Creates the index if it is missing. It is no part of the schema version: SQLite keeps it up to
/// date when an older program writes. Without it, reports are slow.
Result<void> create_report_indexes(Database& database);

/// Visits about `most` changes in [from, to), oldest first. Returns the time to continue from;
/// nullopt: that was all.
Result<std::optional<WallTime>> visit_alert_changes(Database& database, WallTime from, WallTime to,
                                                    std::size_t most, AlertChangeVisitor& visitor);
/// The query of visit_alert_changes().
const std::string& alert_changes_sql();

}  // namespace etcdmon::store::detail
