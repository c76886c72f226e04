#include "store/settings.hpp"

#include <array>
#include <string_view>
#include <utility>

#include "store/history/postgres_history.hpp"

template <>
struct etcdmon::config::EnumNames<etcdmon::store::StorageType> {
  using Type = etcdmon::store::StorageType;
  static constexpr std::array kNames{
      std::pair<std::string_view, Type>{"sqlite", Type::kSqlite},
      std::pair<std::string_view, Type>{"postgres", Type::kPostgres}};
};

namespace etcdmon::store {

using config::field;
using config::Schema;
using config::ValueError;
using namespace std::chrono_literals;
using namespace literals;

namespace {

ValueError postgres_url_error(const std::string& url) {
  const auto checked = check_postgres_url(url);
  return checked ? std::nullopt : ValueError(checked.error().message);
}

// The name is used in SQL statements.
ValueError schema_name_error(const std::string& name) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyz0123456789_";
  if (!name.empty() && name.size() <= 63 && name.find_first_not_of(kAllowed) == std::string::npos)
    return std::nullopt;
  return "must be 1 to 63 lowercase letters, digits or underscores";
}

// The name begins those of the fleet's tables, which have at most 63 characters.
ValueError fleet_name_error(const std::string& name) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyz0123456789-";
  const bool starts_with_letter = name.empty() || (name.front() >= 'a' && name.front() <= 'z');
  if (starts_with_letter && name.size() <= 32 &&
      name.find_first_not_of(kAllowed) == std::string::npos)
    return std::nullopt;
  return "must be at most 32 lowercase letters, digits or hyphens, starting with a letter";
}

}  // namespace

const Schema& HistorySettings::schema() {
  using T = HistorySettings;
  constexpr auto kMost = 20 * 365 * 24h;
  static const auto kSchema = Schema::of<T>(
      "History",
      {field("enabled", &T::enabled,
             "Store the metrics of all members over time, and the event log."),
       field("raw", &T::raw, "Retention of raw values.").min(2h).max(kMost),
       field("minutes", &T::minutes, "Retention of per-minute summaries.").min(48h).max(kMost),
       field("hours", &T::hours, "Retention of hourly summaries.").min(48h).max(kMost)});
  return kSchema;
}

std::vector<config::ValidationError> HistorySettings::check() const {
  std::vector<config::ValidationError> complaints;
  if (minutes < raw) complaints.push_back({"minutes", "must not be less than raw"});
  if (hours < minutes) complaints.push_back({"hours", "must not be less than minutes"});
  return complaints;
}

const Schema& PostgresSettings::schema() {
  using T = PostgresSettings;
  static const auto kSchema = Schema::of<T>(
      "History",
      {field("url", &T::url,
             "URL of the server: postgresql://user@host:5432/database. It can include libpq "
             "parameters: ?sslmode=verify-full&sslrootcert=/etc/ssl/ca.pem.")
           .rule(postgres_url_error),
       field("password", &T::password, "Password of the user.").applies_live(),
       field("schema", &T::schema_name, "Schema of the tables. It is created if it is missing.")
           .rule(schema_name_error),
       field("max_spool", &T::max_spool,
             "Maximum size of the file that buffers history while the server is unavailable. If "
             "it is full, the oldest hour is deleted.")
           .min(1_MiB)
           .max(1024_GiB)});
  return kSchema;
}

PostgresOptions postgres_options(const PostgresSettings& settings) {
  return {.url = settings.url,
          .password = settings.password,
          .schema = settings.schema_name,
          .fleet_holder = settings.fleet_holder,
          .fleet_name = settings.fleet_name};
}

PostgresOptions postgres_options(const PostgresSettings& settings, const FleetSettings& fleet) {
  auto options = postgres_options(settings);
  options.fleet_name = fleet.name;
  return options;
}

const Schema& StorageSettings::schema() {
  using T = StorageSettings;
  static const auto kSchema = Schema::of<T>(
      "Storage",
      {field("type", &T::type,
             "Database for the metrics history and the event log. sqlite: the file history.db; "
             "postgres: "
             "PostgreSQL 15 or newer, with or without TimescaleDB."),
       field(
           "directory", &T::directory,
           "Directory of state.db (alerts, notifications, users) and history.db (metrics history, "
           "event log). Empty: systemd's state directory, or ./data if a channel is enabled; "
           "otherwise both are in memory, with at most a day and 32 MB of history.")
           .flag_named("storage-directory"),
       field("history", &T::history, "Metrics history."),
       field("postgres", &T::postgres, "Connection to PostgreSQL."),
       field("retention", &T::retention, "Retention of the alert history and the event log.")
           .min(1h)
           .max(10 * 365 * 24h),
       field("audit", &T::audit, "Retention of the audit log.").min(24h).max(10 * 365 * 24h)});
  return kSchema;
}

const Schema& FleetSettings::schema() {
  using T = FleetSettings;
  static const auto kSchema = Schema::of<T>(
      "Fleet", {field("enabled", &T::enabled,
                      "Run the same configuration on two or more machines: one monitor is active, "
                      "and another takes over within seconds if it fails. Requires "
                      "`storage.type: postgres`."),
                field("name", &T::name,
                      "Monitors with the same name form one fleet. Fleets that share a schema in "
                      "PostgreSQL need different names. Empty: the default fleet.")
                    .rule(fleet_name_error)});
  return kSchema;
}

}  // namespace etcdmon::store
