// store/settings.hpp: the configuration section `storage`: what is kept, where, and for how
// long.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "base/secret.hpp"
#include "base/units.hpp"
#include "config/schema.hpp"

namespace etcdmon::store {

struct PostgresOptions;

/// How long metrics history is kept in each resolution.
struct HistorySettings {
  bool enabled = true;
  std::chrono::hours raw{48};
  std::chrono::hours minutes{30 * 24};
  std::chrono::hours hours{2 * 365 * 24};

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

struct PostgresSettings {
  std::string url = "postgresql://127.0.0.1:5432/etcd_monitor";
  Secret password;
  std::string schema_name = "etcd_monitor";
  Bytes max_spool{std::uint64_t{1} << 30U};
  std::string fleet_holder;  ///< as in PostgresOptions; not an option
  std::string fleet_name;    ///< as in PostgresOptions; not an option

  static const config::Schema& schema();
};

PostgresOptions postgres_options(const PostgresSettings& settings);

enum class StorageType : std::uint8_t { kSqlite, kPostgres };

struct StorageSettings {
  StorageType type = StorageType::kSqlite;
  std::string directory;
  HistorySettings history;
  PostgresSettings postgres;
  std::chrono::hours retention{90 * 24};
  std::chrono::hours audit{365 * 24};

  static const config::Schema& schema();
};

/// Several monitors, of which one watches the clusters.
struct FleetSettings {
  bool enabled = false;
  std::string name;

  static const config::Schema& schema();
};

/// For the tables of this fleet.
PostgresOptions postgres_options(const PostgresSettings& settings, const FleetSettings& fleet);

}  // namespace etcdmon::store
