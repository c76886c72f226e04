// store/detail/fleet_database.hpp: a connection to PostgreSQL for the tables of one fleet.
#pragma once

#include <string_view>

#include "store/detail/postgres.hpp"
#include "store/detail/postgres_schema.hpp"

namespace etcdmon::store::detail {

/// Statements name the tables as in the default fleet; see for_fleet().
class FleetDatabase : public Postgres {
 public:
  using Postgres::Postgres;

  Result<PgResult> query(std::string_view sql, const PgValues& values = {}) {
    return Postgres::query(for_fleet(*this, sql), values);
  }
  Result<void> run(std::string_view sql, const PgValues& values = {}) {
    return Postgres::run(for_fleet(*this, sql), values);
  }
  Result<void> script(std::string_view sql) { return Postgres::script(for_fleet(*this, sql)); }

  /// Whether a table or an index exists.
  Result<bool> has_relation(const std::string& name) {
    ETCDMON_TRY(const auto found, query("SELECT 1 WHERE to_regclass('" + name + "') IS NOT NULL"));
    return found.rows() > 0;
  }
  /// Runs `sql` unless `last`, the last relation that it creates, exists.
  Result<void> create_tables(std::string_view sql, const std::string& last) {
    ETCDMON_TRY(const bool exists, has_relation(last));
    if (exists) return {};
    return transaction([&]() -> Result<void> {
      if (auto locked = lock_schema(*this); !locked) return locked;
      return script(sql);
    });
  }
};

}  // namespace etcdmon::store::detail
