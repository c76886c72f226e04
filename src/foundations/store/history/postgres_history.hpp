// store/history/postgres_history.hpp: stores history in PostgreSQL 15 or newer, with or without
// TimescaleDB.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/secret.hpp"
#include "store/history/history.hpp"

namespace etcdmon::store {

struct PostgresOptions {
  std::string url;  ///< "postgresql://user@host:5432/database?sslmode=verify-full"
  Secret password{};
  std::string schema = "etcd_monitor";        ///< created if it is missing
  std::chrono::milliseconds timeout{30'000};  ///< of a statement
  std::chrono::seconds connect_timeout{5};    ///< of each address; at least 2 s
  /// The name of this process in the lease of its fleet: events are only stored while it has the
  /// lease. Empty: there is no fleet.
  std::string fleet_holder{};
  std::string fleet_name{};  ///< empty: the default fleet
};

/// Checks the scheme, and that there is no password. Errors: kInvalidArgument, without the URL.
Result<void> check_postgres_url(std::string_view url);

/// Connects with the first use, and again after a connection was lost, so an unavailable server is
/// not an error here. Throws std::runtime_error if libpq is not installed. Errors:
/// kInvalidArgument: an invalid URL.
Result<std::unique_ptr<HistoryBackend>> make_postgres_history(PostgresOptions options);

}  // namespace etcdmon::store
