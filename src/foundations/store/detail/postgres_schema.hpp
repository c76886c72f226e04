// store/detail/postgres_schema.hpp: creates and migrates the tables of history in PostgreSQL.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "store/detail/history_tables.hpp"
#include "store/detail/postgres.hpp"

namespace etcdmon::store::detail {

/// How the tables of blocks are divided by time, so that old blocks can be dropped as a whole.
/// Decided when the tables are created.
enum class PgLayout : std::uint8_t { kPartitions, kHypertables };

/// "raw_chunk": the table of blocks. A chunk with the metric 0 holds the times of the rows.
std::string_view chunk_table(HistoryResolution resolution);
/// The time that a partition, or a chunk of a hypertable, covers: that of eight blocks.
EpochMs partition_span(HistoryResolution resolution);

struct PgSchema {
  PgLayout layout = PgLayout::kPartitions;
  std::string version;  ///< "15.18", "17.5, timescaledb 2.19.3"
};

/// Creates the schema if it is missing, and makes it the search path of the connection.
Result<void> use_schema(Postgres& database);

/// Creates or migrates the schema and its tables, and makes it the search path of the connection.
/// Errors: kFailedPrecondition: the tables are newer than this program; those of the server.
Result<PgSchema> open_schema(Postgres& database);

/// `sql` for the tables of this connection's fleet. Those of a named fleet begin with its name
/// ("eu_fleet_owner"), so that monitors of release 0.3.0 in the same schema do not see them.
std::string for_fleet(const Postgres& database, std::string_view sql);

/// Within a transaction: prevents other monitors from changing blocks and tables until its end.
Result<void> lock_schema(Postgres& database);

}  // namespace etcdmon::store::detail
