#include "store/leader_changes.hpp"

#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"

namespace etcdmon::store {

namespace {

constexpr std::string_view kFolder = "leader_changes/";

struct LeaderChangeFormat {
  using Json = nlohmann::json;

  static void fields(model::LeaderChange& change, auto& field) {
    field("from", change.from, stored::kHexOrNone<MemberId>);
    field("to", change.to, stored::kHexOrNone<MemberId>);
    field("term", change.term);
    field("at", change.at, stored::kUnixNanos);
    field.optional("reason", change.reason);
    field.optional("ends_outage", change.ends_outage);
    field.optional("is_requested", change.is_requested);
  }
};

}  // namespace

Change save_leader_changes(const std::string& cluster,
                           const std::vector<model::LeaderChange>& history) {
  auto changes = history;
  std::erase_if(changes, [&](const model::LeaderChange& change) {
    return change.at_steady < history.back().at_steady - std::chrono::hours(1);
  });
  return {.put = {{Kind::kMonitor, std::string(kFolder) + cluster,
                   stored::to_text<LeaderChangeFormat>(changes)}}};
}

Result<std::map<std::string, std::vector<model::LeaderChange>>> load_leader_changes(
    StateStore& store) {
  ETCDMON_TRY(const auto records, store.load(Kind::kMonitor));
  std::map<std::string, std::vector<model::LeaderChange>> all;
  for (const auto& record : records) {
    if (!record.key.starts_with(kFolder)) continue;
    auto changes = stored::parse<LeaderChangeFormat, std::vector<model::LeaderChange>>(
        record.body, {ErrorCode::kDataLoss, record.key + ": "});
    if (!changes) return changes.error();
    all[record.key.substr(kFolder.size())] = *std::move(changes);
  }
  return all;
}

}  // namespace etcdmon::store
