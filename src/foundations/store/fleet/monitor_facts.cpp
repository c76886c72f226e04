#include "store/fleet/monitor_facts.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

namespace etcdmon::store {

bool watch_other_clusters(const MonitorFacts& one, const MonitorFacts& other) {
  return !one.clusters.empty() && !other.clusters.empty() &&
         std::ranges::find_first_of(one.clusters, other.clusters) == one.clusters.end();
}

std::string to_json(const MonitorFacts& facts) {
  using std::chrono::milliseconds;
  nlohmann::json json{{"host", facts.host},           {"version", facts.version},
                      {"format", facts.format},       {"configuration", facts.configuration},
                      {"directory", facts.directory}, {"clusters", facts.clusters}};
  if (facts.connectivity) json["connectivity"] = static_cast<int>(*facts.connectivity);
  if (const auto& since = facts.owner_since)
    json["owner_since_ms"] = std::chrono::floor<milliseconds>(since->time_since_epoch()).count();
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

MonitorFacts parse_monitor_facts(std::string_view json) {
  const auto found = nlohmann::json::parse(json, nullptr, false);
  MonitorFacts facts;
  if (!found.is_object()) return facts;
  const auto text = [&](const char* key) {
    const auto at = found.find(key);
    return at != found.end() && at->is_string() ? at->get<std::string>() : std::string();
  };
  facts.host = text("host");
  facts.version = text("version");
  facts.configuration = text("configuration");
  facts.directory = text("directory");
  const auto number = [&](const char* key) -> std::optional<std::int64_t> {
    const auto at = found.find(key);
    if (at == found.end() || !at->is_number_integer()) return std::nullopt;
    return at->get<std::int64_t>();
  };
  facts.format = number("format").value_or(0);
  if (const auto since = number("owner_since_ms"))
    facts.owner_since = WallTime(std::chrono::milliseconds(*since));
  if (const auto best = number("connectivity"))
    facts.connectivity = static_cast<Connectivity>(
        std::clamp<std::int64_t>(*best, 0, static_cast<std::int64_t>(Connectivity::kConnected)));
  for (const auto& name : found.value("clusters", nlohmann::json::array()))
    if (name.is_string()) facts.clusters.push_back(name);
  return facts;
}

}  // namespace etcdmon::store
