#include "collect/rival_check.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "collect/membership.hpp"
#include "etcd/kv.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::collect {

namespace {

constexpr std::chrono::seconds kTwinTimeout{2};
// A server may restart with other data between two reports, but not during both comparisons.
constexpr int kTwinComparisons = 2;

struct AskedServer {
  MemberId id;
  std::string url;
  MemberConnection::Ptr connection;
};

template <class Number>
bool is_out_of_order(std::optional<Number> before, std::optional<Number> other,
                     std::optional<Number> after) {
  return before && other && after && *before <= *after && (*other < *before || *other > *after);
}

std::string shown_name(const model::MemberEntry& entry) {
  return entry.name.empty() ? to_hex(entry.id) : entry.name;
}

// nullopt: no member of this cluster answers, or a proxy passes the requests to several.
Task<std::optional<SelfReport>> ask_about_itself(const AskedServer& server, ClusterId cluster) {
  const auto deadline = std::chrono::steady_clock::now() + kTwinTimeout;
  auto& client = server.connection->client();
  const auto list = co_await client.member_list(etcd::Consistency::kSerializable, deadline);
  if (!list || list->header.cluster_id != cluster) co_return std::nullopt;
  const auto& members = list->members;
  const auto id = list->header.member_id;
  const auto entry = std::ranges::find(members, id, &model::MemberEntry::id);
  if (entry == members.end() || (!server.id.none() && server.id != id)) co_return std::nullopt;
  SelfReport report{.entry = *entry,
                    .leader = fmt::format("{} at {}", shown_name(*entry), server.url)};
  const auto status = co_await client.status(deadline);
  if (status) {
    if (status->member_id != id) co_return std::nullopt;
    report.revision = status->revision;
    report.raft_index = status->raft_index;
    const auto leader = std::ranges::find(members, status->leader, &model::MemberEntry::id);
    if (members.size() > 1 && leader != members.end()) report.leader = shown_name(*leader);
  } else if (etcd::is_not_authorised(status.error())) {
    etcd::GetOptions request{.range = etcd::KeyRange::one("health"), .limit = 1, .keys_only = true};
    const auto reply = co_await etcd::Kv(client).get(std::move(request), deadline);
    if (reply && MemberId{reply->header().member_id()} == id)
      report.revision = reply->header().revision();
  }
  co_return report;
}

Task<bool> are_separate(const AskedServer& known, const AskedServer& spare, ClusterId cluster) {
  for (int round = 0; round < kTwinComparisons; ++round) {
    const auto before = co_await ask_about_itself(known, cluster);
    if (!before) co_return false;
    const auto other = co_await ask_about_itself(spare, cluster);
    if (!other) co_return false;
    const auto after = co_await ask_about_itself(known, cluster);
    if (!after || !is_another_server(*before, *other, *after)) co_return false;
  }
  co_return true;
}

// A twin differs from all known servers with its id, and becomes one of them.
Task<std::optional<model::RivalServer>> identify_twin(AskedServer spare, ClusterId cluster,
                                                      std::vector<AskedServer>& known) {
  const auto report = co_await ask_about_itself(spare, cluster);
  if (!report) co_return std::nullopt;
  spare.id = report->entry.id;
  if (std::ranges::count(known, spare.id, &AskedServer::id) == 0) co_return std::nullopt;
  for (const auto& server : known) {
    if (server.id != spare.id) continue;
    const bool differs = co_await are_separate(server, spare, cluster);
    if (!differs) co_return std::nullopt;
  }
  known.push_back(spare);
  co_return model::RivalServer{.url = spare.url,
                               .name = shown_name(report->entry),
                               .leader = report->leader,
                               .revision = report->revision.value_or(0)};
}

constexpr std::chrono::seconds kRivalTimeout{2};

std::string name_in(const std::vector<model::MemberEntry>& members, MemberId id) {
  const auto found = std::ranges::find(members, id, &model::MemberEntry::id);
  return found == members.end() || found->name.empty() ? to_hex(id) : found->name;
}

// A member that has just joined is not in an old list either, but it knows the listed members.
Task<std::optional<model::RivalServer>> identify_rival(MemberConnection& connections,
                                                       etcd::EndpointConnection& server,
                                                       std::string url,
                                                       const model::MembershipFacts& list,
                                                       bool is_list_current) {
  const auto deadline = std::chrono::steady_clock::now() + kRivalTimeout;
  auto& client = server.client();
  const auto status = co_await connections.status(server, deadline);
  if (!status || status->cluster_id != list.cluster_id || status->leader.none() ||
      is_listed(list, status->member_id))
    co_return std::nullopt;
  const bool serves = co_await reads_with_quorum(client, deadline);
  if (!serves) co_return std::nullopt;
  const auto own = co_await client.member_list(etcd::Consistency::kSerializable, deadline);
  if (!own || own->header.member_id != status->member_id) co_return std::nullopt;
  if (!is_list_current && have_common_member(own->members, list.members)) co_return std::nullopt;
  co_return model::RivalServer{.url = std::move(url),
                               .name = name_in(own->members, status->member_id),
                               .leader = name_in(own->members, status->leader),
                               .revision = status->revision};
}

}  // namespace

bool is_another_server(const SelfReport& before, const SelfReport& other, const SelfReport& after) {
  return (before.entry == after.entry && other.entry != before.entry) ||
         is_out_of_order(before.revision, other.revision, after.revision) ||
         is_out_of_order(before.raft_index, other.raft_index, after.raft_index);
}

std::vector<std::string> spare_endpoints(const model::MembershipFacts& list,
                                         const std::vector<model::EndpointFacts>& endpoints,
                                         const std::vector<std::string>& watched_urls) {
  std::vector<std::string> urls;
  if (endpoints.size() < 2) return urls;
  for (const auto& endpoint : endpoints) {
    const bool is_watched = std::ranges::any_of(
        watched_urls, [&endpoint](const auto& url) { return same_authority(url, endpoint.url); });
    const auto members = std::ranges::count_if(
        endpoint.answered, [&list](MemberId id) { return is_listed(list, id); });
    // Where the monitor's user may not call Status, an endpoint neither answers nor fails.
    const bool is_unidentified = endpoint.answered.empty() && !endpoint.last_error;
    if (!is_watched && (members == 1 || is_unidentified)) urls.push_back(endpoint.url);
  }
  return urls;
}

Task<std::vector<model::RivalServer>> find_twins(std::vector<WatchPtr> watches,
                                                 model::MembershipFacts list,
                                                 std::vector<model::EndpointFacts> endpoints) {
  std::vector<AskedServer> known;
  std::vector<std::string> watched_urls;
  for (const auto& watch : watches) {
    if (watch->id().none() || !watch->connections().current()) continue;
    watched_urls.push_back(watch->url());
    watched_urls.push_back(watch->facts().endpoint);
    if (!watch->facts().pulse || watch->answering())
      known.push_back({watch->id(), watch->url(), watch->connections().current()});
  }
  std::vector<model::RivalServer> twins;
  if (known.empty() || !list.cluster_id) co_return twins;
  auto& connections = watches.front()->connections();
  std::vector<MemberConnection::Ptr> opened;
  const auto urls = spare_endpoints(list, endpoints, watched_urls);
  for (const auto& url : urls) {
    const auto connection = connections.open_another(url);
    if (!connection) continue;
    opened.push_back(*connection);
    AskedServer spare{.id = {}, .url = url, .connection = *connection};
    auto twin = co_await identify_twin(std::move(spare), *list.cluster_id, known);
    if (twin) twins.push_back(*std::move(twin));
  }
  for (const auto& connection : opened) co_await connections.close_one(connection);
  co_return twins;
}

Task<> RivalCheck::run(std::vector<WatchPtr> watches, model::MembershipFacts list,
                       std::vector<model::EndpointFacts> endpoints, SteadyTime since) {
  auto found = co_await find_twins(watches, list, std::move(endpoints));
  const auto facts = facts_of(watches);
  // If no member answers, the others are not a second cluster but the only one.
  const bool is_known = !is_from_pages(list.members) && has_answering_voter(facts);
  const auto urls = is_known ? unlisted_addresses(list, facts) : std::vector<std::string>();
  for (const auto& url : urls) {
    auto& connections = watches.front()->connections();
    const auto connection = connections.open_another(url);
    if (!connection) continue;
    auto rival =
        co_await identify_rival(connections, **connection, url, list, list.confirmed_at >= since);
    co_await connections.close_one(*connection);
    if (rival) found.push_back(*std::move(rival));
  }
  found_ = std::move(found);
}

}  // namespace etcdmon::collect
