#include "store/fleet/sqlite_records.hpp"

namespace etcdmon::store {

bool SqliteRecords::step(detail::Query& query) {
  if (!status_) return false;
  const auto has_row = query.step();
  if (!has_row) status_ = has_row.error();
  return has_row.value_or(false);
}

std::optional<std::string> SqliteRecords::find(std::string_view kind, std::string_view key) {
  auto query = database_.query("SELECT body FROM record WHERE kind = ?1 AND key = ?2");
  if (!step(query.bind_all(kind, key))) return std::nullopt;
  return query.text(0);
}

std::map<std::string, std::string> SqliteRecords::list(std::string_view kind,
                                                       std::string_view prefix) {
  std::map<std::string, std::string> bodies;
  auto query =
      database_.query("SELECT key, body FROM record WHERE kind = ?1 AND key >= ?2 ORDER BY key");
  query.bind_all(kind, prefix);
  while (step(query) && query.text(0).starts_with(prefix))
    bodies.emplace(query.text(0), query.text(1));
  return bodies;
}

void SqliteRecords::put(std::string_view kind, std::string_view key, std::string_view body) {
  auto query = database_.query("INSERT OR REPLACE INTO record(kind, key, body) VALUES(?1, ?2, ?3)");
  step(query.bind_all(kind, key, body));
}

void SqliteRecords::remove(std::string_view kind, std::string_view key) {
  auto query = database_.query("DELETE FROM record WHERE kind = ?1 AND key = ?2");
  step(query.bind_all(kind, key));
}

AuditTrail SqliteRecords::audit_trail() {
  AuditTrail trail;
  auto newest = database_.query("SELECT max(0, ifnull(max(at), 0)) FROM audit");
  if (step(newest)) trail.newest = newest.number(0);
  // As `etcd-monitor user` and `token` have written them in all releases.
  auto commands = database_.query(
      "SELECT iif(what GLOB 'user *', 'user', 'api_token'), target, max(0, max(at)), "
      "max(seq) = max(seq * (what GLOB '* remove' OR what GLOB '* revoke' OR "
      "what GLOB '* delete')) FROM audit "
      "WHERE how = 'shell' AND (what GLOB 'user *' OR what GLOB 'token *') GROUP BY 1, 2");
  while (step(commands))
    trail.accounts[{commands.text(0), commands.text(1)}] = {.changed = commands.number(2),
                                                            .was_removed = commands.number(3) != 0};
  return trail;
}

}  // namespace etcdmon::store
