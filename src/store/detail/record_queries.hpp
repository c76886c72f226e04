// store/detail/record_queries.hpp: reads the table of records in state.db.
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

}  // namespace etcdmon::store::detail
