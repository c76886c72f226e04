#include "collect/rival_check.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "collect/membership.hpp"
#include "collect/twin_check.hpp"

namespace etcdmon::collect {

namespace {

constexpr std::chrono::seconds kRivalTimeout{2};

std::string name_in(const std::vector<model::MemberEntry>& members, MemberId id) {
  const auto found = std::ranges::find(members, id, &model::MemberEntry::id);
  return found == members.end() || found->name.empty() ? to_hex(id) : found->name;
}

// A member that has just joined is not in an old list either, but it knows the listed members.
Task<std::optional<model::RivalServer>> identify_rival(etcd::Client& client, std::string url,
                                                       const model::MembershipFacts& list,
                                                       bool is_list_current) {
  const auto deadline = std::chrono::steady_clock::now() + kRivalTimeout;
  const auto status = co_await client.status(deadline);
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
        co_await identify_rival((*connection)->client(), url, list, list.confirmed_at >= since);
    co_await connections.close_one(*connection);
    if (rival) found.push_back(*std::move(rival));
  }
  found_ = std::move(found);
}

}  // namespace etcdmon::collect
