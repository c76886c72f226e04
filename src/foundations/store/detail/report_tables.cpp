#include "store/detail/report_tables.hpp"

#include <chrono>
#include <string>
#include <string_view>

#include <fmt/format.h>

namespace etcdmon::store::detail {

namespace {

// The index and the query must have the same texts, or SQLite reads and parses every body. They
// use `->>`, because SQLite 3.46 does not take the result of json_extract() from an index.
constexpr std::string_view kChangeColumns =
    "body ->> '$.what', body ->> '$.alert.rule', body ->> '$.alert.severity', "
    "body ->> '$.alert.pending_since', body ->> '$.alert.firing_since'";

std::int64_t ns_of(WallTime at) {
  return at.time_since_epoch().count();
}

WallTime time_of(std::int64_t count) {
  return WallTime(std::chrono::nanoseconds(count));
}

std::string_view view_of(const Query& row, int column) {
  const auto bytes = row.bytes(column);
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

// An unknown name is `otherwise`.
template <class Enum>
Enum parse_name(std::string_view name, Enum last, Enum otherwise) {
  for (int i = 0; i <= static_cast<int>(last); ++i) {
    if (name_of(static_cast<Enum>(i)) == name) return static_cast<Enum>(i);
  }
  return otherwise;
}

}  // namespace

Result<void> create_report_indexes(Database& database) {
  return database.transaction([&] {
    // The planner could prefer an index of an earlier release, and read every body.
    return database.run(fmt::format(
        "CREATE INDEX IF NOT EXISTS history_changes ON history(at, cluster, alert_id, {}); "
        "DROP INDEX IF EXISTS history_for_reports; "
        "DROP INDEX IF EXISTS history_by_time; "
        "DROP INDEX IF EXISTS audit_for_reports",
        kChangeColumns));
  });
}

const std::string& alert_changes_sql() {
  static const auto kSql = fmt::format(
      "SELECT at, cluster, alert_id, {} FROM history WHERE at >= ?1 AND at < ?2 ORDER BY at",
      kChangeColumns);
  return kSql;
}

Result<std::optional<WallTime>> visit_alert_changes(Database& database, WallTime from, WallTime to,
                                                    std::size_t most, AlertChangeVisitor& visitor) {
  auto row = database.query(alert_changes_sql().c_str());
  row.bind_all(ns_of(from), ns_of(to));
  std::optional<WallTime> last;
  for (std::size_t i = 0;; ++i) {
    ETCDMON_TRY(const bool found, row.step());
    if (!found) return std::optional<WallTime>();
    const auto at = time_of(row.number(0));
    // Changes of one time are not separated.
    if (i >= most && at != last) return std::optional(at);
    last = at;
    visitor.visit(
        {.at = at,
         .what = parse_name(view_of(row, 3), model::AlertEvent::What::kResolved,
                            model::AlertEvent::What::kFiring),
         .cluster = view_of(row, 1),
         .alert_id = view_of(row, 2),
         .rule = view_of(row, 4),
         .severity =
             parse_name(view_of(row, 5), model::Severity::kCritical, model::Severity::kWarning),
         .pending_since = time_of(row.number(6)),
         .firing_since = row.null(7) ? std::nullopt : std::optional(time_of(row.number(7)))});
  }
}

}  // namespace etcdmon::store::detail
