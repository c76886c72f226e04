#include "store/known_clusters.hpp"

#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "store/detail/sqlite.hpp"

namespace etcdmon::store {

namespace {

using nlohmann::json;

constexpr std::string_view kKnownClusters = "known_clusters/";

std::uint64_t id_in(const json& text) {
  return parse_hex(text.get<std::string>()).value_or(0);
}

model::KnownCluster parse_known_cluster(const json& saved) {
  using Urls = std::vector<std::string>;
  model::KnownCluster cluster{.id = ClusterId{id_in(saved.at("id"))},
                              .distribution = saved.at("distribution").get<std::string>(),
                              .revision = saved.at("revision").get<std::int64_t>(),
                              .applied = saved.value("applied", std::uint64_t{0})};
  for (const auto& member : saved.at("members")) {
    cluster.members.push_back({.id = MemberId{id_in(member.at("id"))},
                               .name = member.at("name").get<std::string>(),
                               .peer_urls = member.at("peer_urls").get<Urls>(),
                               .client_urls = member.at("client_urls").get<Urls>(),
                               .learner = member.at("learner").get<bool>()});
  }
  for (const auto& endpoint : saved.at("endpoints")) {
    auto& known = cluster.endpoints.emplace_back();
    known.url = endpoint.at("url").get<std::string>();
    for (const auto& id : endpoint.at("answered")) known.answered.push_back(MemberId{id_in(id)});
  }
  return cluster;
}

void add_known_cluster(const std::string& key, const std::string& body, KnownClusters& all) {
  if (!key.starts_with(kKnownClusters)) return;
  const auto name = key.substr(kKnownClusters.size());
  try {
    all[name] = parse_known_cluster(json::parse(body));
  } catch (const json::exception&) {
    all.erase(name);
  }
}

}  // namespace

Change save_known_cluster(const std::string& name, const model::KnownCluster& cluster) {
  using Urls = std::vector<std::string>;
  json members = json::array();
  for (const auto& member : cluster.members) {
    members.push_back({{"id", to_hex(member.id)},
                       {"name", member.name},
                       {"peer_urls", Urls(member.peer_urls.begin(), member.peer_urls.end())},
                       {"client_urls", Urls(member.client_urls.begin(), member.client_urls.end())},
                       {"learner", member.learner}});
  }
  json endpoints = json::array();
  for (const auto& endpoint : cluster.endpoints) {
    json answered = json::array();
    for (const auto id : endpoint.answered) answered.push_back(to_hex(id));
    endpoints.push_back({{"url", endpoint.url}, {"answered", answered}});
  }
  const json saved{{"id", to_hex(cluster.id)},     {"members", members},
                   {"endpoints", endpoints},       {"distribution", cluster.distribution},
                   {"revision", cluster.revision}, {"applied", cluster.applied}};
  // Names of members may contain invalid UTF-8.
  return {.put = {{Kind::kMonitor, std::string(kKnownClusters) + name,
                   saved.dump(-1, ' ', false, json::error_handler_t::replace)}}};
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
