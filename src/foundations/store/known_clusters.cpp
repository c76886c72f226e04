#include "store/known_clusters.hpp"

#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"
#include "model/stored_member.hpp"
#include "store/detail/sqlite.hpp"

namespace etcdmon::store {

namespace {

constexpr std::string_view kKnownClusters = "known_clusters/";

struct KnownClusterFormat {
  using Json = nlohmann::json;

  static void fields(model::MemberEntry& member, auto& field) {
    model::member_fields(member, field, stored::kHexOrNone<MemberId>);
  }

  static void fields(model::KnownCluster::Endpoint& endpoint, auto& field) {
    field("url", endpoint.url);
    field("answered", endpoint.answered, stored::kHexOrNone<MemberId>);
  }

  static void fields(model::KnownCluster::Displaced& cluster, auto& field) {
    field("id", cluster.id, stored::kHexOrNone<ClusterId>);
    field("revision", cluster.revision);
    field("applied", cluster.applied);
    field("at", cluster.at, stored::kUnixMillis);
    field("lacked_data", cluster.lacked_data);
  }

  static void fields(model::KnownCluster& cluster, auto& field) {
    field("id", cluster.id, stored::kHexOrNone<ClusterId>);
    field("members", cluster.members);
    field("endpoints", cluster.endpoints);
    field("distribution", cluster.distribution);
    field("revision", cluster.revision);
    field.optional("applied", cluster.applied);
    field.sparse("displaced", cluster.displaced);
  }
};

void add_known_cluster(const std::string& key, const std::string& body, KnownClusters& all) {
  if (!key.starts_with(kKnownClusters)) return;
  auto cluster =
      stored::parse<KnownClusterFormat, model::KnownCluster>(body, {ErrorCode::kDataLoss, key});
  if (cluster) all[key.substr(kKnownClusters.size())] = *std::move(cluster);
}

}  // namespace

Change save_known_cluster(const std::string& name, const model::KnownCluster& cluster) {
  return {.put = {{Kind::kMonitor, std::string(kKnownClusters) + name,
                   stored::to_text<KnownClusterFormat>(cluster)}}};
}

Result<KnownClusters> load_known_clusters(StateStore& store) {
  ETCDMON_TRY(const auto records, store.load(Kind::kMonitor));
  KnownClusters all;
  for (const auto& record : records) add_known_cluster(record.key, record.body, all);
  return all;
}

KnownClusters read_known_clusters(const std::string& state_path) {
  KnownClusters all;
  auto database = detail::Database::open_to_read(state_path);
  if (!database) return all;
  auto query = database->query("SELECT key, body FROM record WHERE kind = ?1 AND key GLOB ?2");
  query.bind_all(name_of(Kind::kMonitor), std::string(kKnownClusters) + "*");
  while (query.step().value_or(false)) add_known_cluster(query.text(0), query.text(1), all);
  return all;
}

}  // namespace etcdmon::store
