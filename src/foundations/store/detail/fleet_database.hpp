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
};

}  // namespace etcdmon::store::detail
