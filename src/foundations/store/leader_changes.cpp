#include "store/leader_changes.hpp"

#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/ids.hpp"

namespace etcdmon::store {

namespace {

using nlohmann::json;

constexpr std::string_view kFolder = "leader_changes/";

MemberId member_in(const json& change, const char* key) {
  return MemberId{parse_hex(change.at(key).get<std::string>()).value_or(0)};
}

model::LeaderChange parse_change(const json& change) {
  return {.from = member_in(change, "from"),
          .to = member_in(change, "to"),
          .term = change.at("term").get<std::uint64_t>(),
          .at = WallTime(Duration(change.at("at").get<std::int64_t>())),
          .reason = change.value("reason", ""),
          .ends_outage = change.value("ends_outage", false)};
}

}  // namespace

Change save_leader_changes(const std::string& cluster,
                           const std::vector<model::LeaderChange>& history) {
  json changes = json::array();
  for (const auto& change : history) {
    if (change.at_steady < history.back().at_steady - std::chrono::hours(1)) continue;
    changes.push_back({{"from", to_hex(change.from)},
                       {"to", to_hex(change.to)},
                       {"term", change.term},
                       {"at", change.at.time_since_epoch().count()},
                       {"reason", change.reason},
                       {"ends_outage", change.ends_outage}});
  }
  // Names of members may contain invalid UTF-8.
  return {.put = {{Kind::kMonitor, std::string(kFolder) + cluster,
                   changes.dump(-1, ' ', false, json::error_handler_t::replace)}}};
}

Result<std::map<std::string, std::vector<model::LeaderChange>>> load_leader_changes(
    StateStore& store) {
  ETCDMON_TRY(const auto records, store.load(Kind::kMonitor));
  std::map<std::string, std::vector<model::LeaderChange>> all;
  for (const auto& record : records) {
    if (!record.key.starts_with(kFolder)) continue;
    try {
      auto& changes = all[record.key.substr(kFolder.size())];
      for (const auto& change : json::parse(record.body)) changes.push_back(parse_change(change));
    } catch (const json::exception& error) {
      return Error{ErrorCode::kDataLoss, record.key + ": " + error.what()};
    }
  }
  return all;
}

}  // namespace etcdmon::store
