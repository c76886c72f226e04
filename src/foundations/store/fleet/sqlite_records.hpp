// store/fleet/sqlite_records.hpp: RecordTable in a state.db.
#pragma once

#include "base/result.hpp"
#include "store/detail/sqlite.hpp"
#include "store/fleet/record_table.hpp"

namespace etcdmon::store {

/// Lifetime: the database outlives it.
/// Errors:   status() returns the first one. Nothing is written after it.
class SqliteRecords final : public RecordTable {
 public:
  explicit SqliteRecords(detail::Database& database) : database_(database) {}

  std::optional<std::string> find(std::string_view kind, std::string_view key) override;
  std::map<std::string, std::string> list(std::string_view kind, std::string_view prefix) override;
  void put(std::string_view kind, std::string_view key, std::string_view body) override;
  void remove(std::string_view kind, std::string_view key) override;
  AuditTrail audit_trail() override;

  const Result<void>& status() const { return status_; }

 private:
  /// True: there is a row.
  bool step(detail::Query& query);

  detail::Database& database_;
  Result<void> status_;
};

}  // namespace etcdmon::store
