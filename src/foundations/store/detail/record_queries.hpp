// store/detail/record_queries.hpp: reads and writes the table of records in state.db.
#pragma once

#include <string>
#include <vector>

#include "store/detail/sqlite.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store::detail {

/// In the order of their keys.
Result<std::vector<Record>> select_records(Database& database, Kind kind);
/// Only those with keys from `first` to `last`.
Result<std::vector<Record>> select_records(Database& database, Kind kind, const std::string& first,
                                           const std::string& last);
Result<std::vector<std::string>> select_keys(Database& database, Kind kind);

/// In a fleet, these also save the version of what a person has changed. Call them in a
/// transaction.
Result<void> put_record(Database& database, const Record& record, WallTime now);
Result<void> delete_record(Database& database, const RecordKey& key, WallTime now);

}  // namespace etcdmon::store::detail
