#include "store/saved_alerts.hpp"

#include <utility>

#include "store/alert_json.hpp"
#include "store/detail/sqlite.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

std::vector<model::Alert> read_saved_alerts(const std::string& state_path) {
  std::vector<model::Alert> all;
  auto database = detail::Database::open_to_read(state_path);
  if (!database) return all;
  auto query = database->query("SELECT body FROM record WHERE kind = ?1");
  query.bind_all(name_of(Kind::kAlert));
  while (query.step().value_or(false))
    if (auto alert = parse_alert(query.text(0))) all.push_back(*std::move(alert));
  return all;
}

}  // namespace etcdmon::store
