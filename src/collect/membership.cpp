#include "collect/membership.hpp"

#include <algorithm>
#include <map>

#include "net/endpoint.hpp"

namespace etcdmon::collect {

namespace {

// From another machine, such an address does not lead to the member.
bool is_local(const std::string& host) {
  return net::is_loopback(host) || host == "0.0.0.0" || host == "::";
}

// Where other machines may reach a member that advertises a local address.
std::vector<std::string> urls_at_peer_host(const model::MemberEntry& entry) {
  std::vector<std::string> urls;
  for (const auto& client_url : entry.client_urls) {
    auto client = net::parse_endpoint(client_url);
    if (!client || !is_local(client->host)) continue;
    for (const auto& peer_url : entry.peer_urls) {
      const auto peer = net::parse_endpoint(peer_url);
      if (!peer || is_local(peer->host)) continue;
      client->host = peer->host;
      urls.push_back(client->url());
    }
  }
  return urls;
}

// The same address, but the endpoint has no scheme and its default is the wrong one.
bool differs_in_scheme(const std::string& endpoint, const std::string& advertised,
                       bool plain_by_default) {
  const auto left = net::parse_endpoint(endpoint);
  const auto right = net::parse_endpoint(advertised);
  return left && right && !left->scheme_given && right->tls == plain_by_default;
}

// The client URL of the other members, at the host of its peer URL. nullopt: they use different
// ports, or the address is that of another member.
std::optional<std::string> likely_client_url(const model::MemberEntry& unstarted,
                                             const std::vector<model::MemberEntry>& members) {
  if (unstarted.peer_urls.empty()) return std::nullopt;
  const auto peer = net::parse_endpoint(unstarted.peer_urls.front());
  std::optional<net::Endpoint> likely;
  for (const auto& member : members) {
    if (!peer || member.client_urls.empty()) continue;
    const auto client = net::parse_endpoint(member.client_urls.front());
    if (!client || client->host == peer->host || (likely && likely->port != client->port))
      return std::nullopt;
    likely = *client;
    likely->host = peer->host;
  }
  return likely ? std::optional(likely->url()) : std::nullopt;
}

}  // namespace

bool is_listed(const model::MembershipFacts& list, MemberId id) {
  return std::ranges::find(list.members, id, &model::MemberEntry::id) != list.members.end();
}

bool have_common_member(const std::vector<model::MemberEntry>& a,
                        const std::vector<model::MemberEntry>& b) {
  constexpr auto kId = &model::MemberEntry::id;
  return std::ranges::find_first_of(a, b, {}, kId, kId) != a.end();
}

bool has_answering_voter(const std::vector<const model::MemberFacts*>& watched) {
  return std::ranges::any_of(watched, [](const model::MemberFacts* facts) {
    return !facts->entry.id.none() && !facts->entry.learner && facts->pulse && facts->pulse->ok() &&
           facts->answered_by.none();
  });
}

std::vector<std::string> unlisted_addresses(const model::MembershipFacts& list,
                                            const std::vector<const model::MemberFacts*>& watched) {
  std::vector<std::string> urls;
  const auto add = [&urls](const std::string& url) {
    const auto is_same = [&url](const std::string& known) { return same_authority(known, url); };
    if (std::ranges::none_of(urls, is_same)) urls.push_back(url);
  };
  for (const auto* facts : watched)
    if (facts->pulse && facts->pulse->ok() && finds_new_member(list, *facts)) add(facts->endpoint);
  for (const auto& member : list.members) {
    if (!member.client_urls.empty()) continue;
    if (const auto url = likely_client_url(member, list.members)) add(*url);
  }
  return urls;
}

bool same_authority(const std::string& a, const std::string& b) {
  const auto left = net::parse_endpoint(a);
  const auto right = net::parse_endpoint(b);
  return left && right && left->host == right->host && left->port == right->port;
}

bool same_endpoint(const std::string& endpoint, const std::string& advertised) {
  const auto left = net::parse_endpoint(endpoint);
  const auto right = net::parse_endpoint(advertised);
  return left && right && left->host == right->host && left->port == right->port &&
         (!left->scheme_given || left->tls == right->tls);
}

model::MemberListPtr majority_list(const std::vector<model::MemberListPtr>& lists) {
  const auto found = std::ranges::find_if(lists, [&lists](const model::MemberListPtr& list) {
    const auto equal = std::ranges::count_if(
        lists, [&list](const model::MemberListPtr& other) { return same_members(*other, *list); });
    return 2 * equal > std::ranges::count(*list, false, &model::MemberEntry::learner);
  });
  return found == lists.end() ? nullptr : *found;
}

model::MemberListPtr changed_list(const std::vector<model::MemberEntry>& known,
                                  const std::vector<const model::MemberFacts*>& watched,
                                  SteadyTime since) {
  std::vector<model::MemberListPtr> lists;
  for (const auto* facts : watched) {
    const auto entry = std::ranges::find(known, facts->entry.id, &model::MemberEntry::id);
    if (entry == known.end() || entry->learner) continue;
    if (facts->local_members && facts->local_members_at >= since)
      lists.push_back(facts->local_members);
  }
  const auto voters = std::ranges::count(known, false, &model::MemberEntry::learner);
  const auto found = std::ranges::find_if(lists, [&](const model::MemberListPtr& list) {
    const auto equal = std::ranges::count_if(
        lists, [&list](const model::MemberListPtr& other) { return same_members(*other, *list); });
    return 2 * equal > voters && !same_members(*list, known);
  });
  return found == lists.end() ? nullptr : *found;
}

std::vector<model::MemberEntry> members_on_pages(
    const std::vector<const model::MemberFacts*>& watched) {
  std::map<MemberId, model::MemberEntry> members;
  for (const auto* facts : watched) {
    if (!facts->metrics) continue;
    const auto& page = *facts->metrics;
    for (const auto& peer : page.peers) {
      if (peer.known.value_or(1) > 0 && !peer.id.none()) members[peer.id].id = peer.id;
    }
    const auto id = page.server_id.value_or(facts->entry.id);
    if (id.none()) continue;
    auto& member = members[id];
    member.id = id;
    member.learner = page.is_learner.value_or(false);
    if (!facts->endpoint.empty()) member.client_urls = {facts->endpoint};
  }
  std::vector<model::MemberEntry> list;
  for (auto& [id, member] : members) list.push_back(std::move(member));
  return list;
}

bool is_from_pages(const std::vector<model::MemberEntry>& members) {
  return !members.empty() && std::ranges::all_of(members, [](const model::MemberEntry& member) {
    return member.name.empty() && member.peer_urls.empty();
  });
}

bool same_member(const model::MemberEntry& a, const model::MemberEntry& b) {
  return a.id == b.id && a.learner == b.learner && a.peer_urls == b.peer_urls;
}

bool same_members(const std::vector<model::MemberEntry>& a,
                  const std::vector<model::MemberEntry>& b) {
  return std::ranges::equal(a, b, same_member);
}

void add_missing_attributes(std::vector<model::MemberEntry>& members,
                            const std::vector<model::MemberEntry>& known) {
  for (auto& member : members) {
    const auto other = std::ranges::find(known, member.id, &model::MemberEntry::id);
    if (other == known.end()) continue;
    if (member.name.empty()) member.name = other->name;
    if (member.client_urls.empty()) member.client_urls = other->client_urls;
  }
}

bool finds_new_member(const model::MembershipFacts& list, const model::MemberFacts& member) {
  const auto& status = member.status;
  const auto id = status ? status->member_id : member.answered_by;
  const auto cluster = status ? status->cluster_id : member.answered_cluster;
  return !id.none() && cluster == list.cluster_id && !is_listed(list, id);
}

bool contradicts(const model::MembershipFacts& list, const model::MemberFacts& member) {
  const auto since = list.confirmed_at.value_or(SteadyTime{});
  const auto& status = member.status;
  if (status && status->sent > since && status->learner != member.entry.learner) return true;
  if (!member.metrics || member.metrics->at <= since) return false;
  return std::ranges::any_of(member.metrics->peers, [&list](const auto& peer) {
    if (is_listed(list, peer.id)) return peer.known == 0;
    return peer.known.value_or(0) > 0 || peer.active.value_or(0) > 0;
  });
}

std::vector<WatchTarget> plan_targets(const std::vector<model::MemberEntry>& members,
                                      const std::vector<KnownEndpoint>& endpoints,
                                      bool plain_by_default) {
  std::vector<WatchTarget> targets;
  std::vector<bool> used(endpoints.size(), false);
  for (const auto& entry : members) {
    WatchTarget target{entry, {}};
    for (std::size_t i = 0; i < endpoints.size(); ++i) {
      const bool answered = endpoints[i].member == entry.id;
      const bool advertised = !endpoints[i].member &&
                              std::ranges::any_of(entry.client_urls, [&](const std::string& url) {
                                return same_endpoint(endpoints[i].url, url);
                              });
      if (!answered && !advertised) continue;
      used[i] = true;
      target.urls.push_back(endpoints[i].url);
    }
    const bool answered = std::ranges::any_of(
        endpoints, [&](const KnownEndpoint& endpoint) { return endpoint.member == entry.id; });
    auto advertised = urls_at_peer_host(entry);
    advertised.insert(advertised.end(), entry.client_urls.begin(), entry.client_urls.end());
    for (const auto& url : advertised) {
      const auto same = std::ranges::find_if(
          target.urls, [&](const std::string& u) { return same_endpoint(u, url); });
      if (same == target.urls.end()) {
        target.urls.push_back(url);
      } else if (differs_in_scheme(*same, url, plain_by_default)) {
        target.urls.insert(answered ? target.urls.end() : same, url);
      }
    }
    targets.push_back(std::move(target));
  }
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    // Also endpoints where only a removed member has answered: another one may follow.
    if (!used[i]) targets.push_back(WatchTarget{{}, {endpoints[i].url}});
  }
  return targets;
}

}  // namespace etcdmon::collect
