#include "store/detail/record_queries.hpp"

#include "store/fleet/record_versions.hpp"
#include "store/fleet/sqlite_records.hpp"

namespace etcdmon::store::detail {

namespace {

// `query` selects key and body.
Result<std::vector<Record>> selected_records(Query& query, Kind kind) {
  return query.rows<Record>([&] { return Record{kind, query.text(0), query.text(1)}; });
}

}  // namespace

Result<std::vector<Record>> select_records(Database& database, Kind kind) {
  auto query = database.query("SELECT key, body FROM record WHERE kind = ?1 ORDER BY key");
  query.bind_all(name_of(kind));
  return selected_records(query, kind);
}

Result<std::vector<Record>> select_records(Database& database, Kind kind, const std::string& first,
                                           const std::string& last) {
  auto query = database.query(
      "SELECT key, body FROM record WHERE kind = ?1 AND key BETWEEN ?2 AND ?3 ORDER BY key");
  query.bind_all(name_of(kind), first, last);
  return selected_records(query, kind);
}

Result<std::vector<std::string>> select_keys(Database& database, Kind kind) {
  auto query = database.query("SELECT key FROM record WHERE kind = ?1");
  return query.bind_all(name_of(kind)).texts();
}

Result<void> put_record(Database& database, const Record& record, WallTime now) {
  SqliteRecords records(database);
  write_record(records, name_of(record.kind), record.key, record.body, now);
  return records.status();
}

Result<void> delete_record(Database& database, const RecordKey& key, WallTime now) {
  SqliteRecords records(database);
  write_record(records, name_of(key.kind), key.key, std::nullopt, now);
  return records.status();
}

}  // namespace etcdmon::store::detail
