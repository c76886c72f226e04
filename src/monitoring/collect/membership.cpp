#include "collect/membership.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "model/peer_finding.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::collect {

namespace {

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

bool is_other_cluster(const model::MembershipFacts& list, ClusterId id) {
  return !id.none() && list.cluster_id && id != *list.cluster_id;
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

ClusterId cluster_of(const model::MemberFacts& member) {
  return member.status ? member.status->cluster_id : member.answered_cluster;
}

bool is_in_other_cluster(const model::MembershipFacts& list, const model::MemberFacts& member) {
  const auto found = cluster_of(member);
  // An endpoint is no member yet, and a restored cluster continues those that have kept their ids.
  if (member.status && (member.entry.id.none() || found == list.restored_as)) return false;
  return is_other_cluster(list, found);
}

bool has_other_cluster(const model::MembershipFacts& list,
                       const std::vector<const model::MemberFacts*>& watched,
                       const std::vector<model::EndpointFacts>& endpoints) {
  const auto answers_for_other = [&list](const model::MemberFacts* member) {
    return is_in_other_cluster(list, *member);
  };
  const auto leads_to_other = [&list](const model::EndpointFacts& endpoint) {
    return is_other_cluster(list, endpoint.cluster_id.value_or(ClusterId{}));
  };
  return !list.restored_as && (std::ranges::any_of(watched, answers_for_other) ||
                               std::ranges::any_of(endpoints, leads_to_other));
}

bool has_other_cluster(const model::Observation& seen) {
  std::vector<const model::MemberFacts*> watched;
  watched.reserve(seen.members.size());
  for (const auto& member : seen.members) watched.push_back(&member);
  return has_other_cluster(seen.membership, watched, seen.endpoints) ||
         find_cluster_behind_peer_port(seen) != nullptr;
}

const model::PeerFinding* find_cluster_behind_peer_port(const model::Observation& seen) {
  if (seen.membership.restored_as) return nullptr;
  return model::find_peer_finding(seen.peer_findings, [&seen](const model::PeerFinding& finding) {
    return is_other_cluster(seen.membership, finding.other_cluster) &&
           std::ranges::any_of(seen.clusters, [&finding](const model::AnsweringCluster& cluster) {
             return cluster.id == finding.other_cluster && cluster.revision;
           });
  });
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
  return !id.none() && cluster_of(member) == list.cluster_id && !is_listed(list, id);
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

namespace {

using etcd::AddressKind;

// A Service that no member advertises looks exclusive until a second member answers there. With
// several endpoints, the user has named the members.
bool may_be_shared(const etcd::AddressBook& book, const std::vector<KnownEndpoint>& endpoints,
                   const std::vector<std::string>& own) {
  const auto& url = endpoints.front().url;
  return endpoints.size() == 1 && book.members().size() > 1 && !etcd::is_local_address(url) &&
         std::ranges::none_of(own, [&url](const auto& each) { return same_authority(each, url); });
}

bool has_working_own_address(const etcd::AddressBook& book) {
  return std::ranges::any_of(book.members(), [&book](const model::MemberEntry& each) {
    return book.has_answered_at_own_address(each);
  });
}

// A local address leads to one member, even if all of them advertise it.
bool needs_shared(const etcd::AddressBook& book, const model::MemberEntry& entry,
                  const std::string& url) {
  if (etcd::is_local_address(url)) return !book.has_answered_at_own_address(entry);
  return !has_working_own_address(book);
}

// The configured endpoints at which the member is asked.
std::vector<std::string> endpoints_of(const etcd::AddressBook& book, const WatchTarget& target,
                                      const std::vector<KnownEndpoint>& endpoints) {
  const auto& entry = target.entry;
  std::vector<std::string> urls;
  for (const auto& [url, member, balances_requests] : endpoints) {
    if (balances_requests && book.kind_of(url) == AddressKind::kShared) continue;
    const auto is_here = [&url = url](const auto& own) { return same_endpoint(url, own); };
    if (member ? *member != entry.id : std::ranges::none_of(target.own_addresses, is_here))
      continue;
    const bool is_needed = book.kind_of(url) == AddressKind::kShared
                               ? needs_shared(book, entry, url)
                               : !may_be_shared(book, endpoints, target.own_addresses) ||
                                     !book.has_answered_at_own_address(entry);
    if (is_needed) urls.push_back(url);
  }
  return urls;
}

// Another member at an advertised `localhost` shows what is wrong with that URL.
std::vector<std::string> advertised_urls_of(const etcd::AddressBook& book,
                                            const WatchTarget& target) {
  auto urls = target.own_addresses;
  for (const auto& url : target.entry.client_urls) {
    if (book.kind_of(url) == AddressKind::kForeign && !target.urls.empty()) continue;
    const bool is_last_resort = book.kind_of(url) == AddressKind::kShared &&
                                etcd::is_local_address(url) &&
                                needs_shared(book, target.entry, url);
    if (target.own_addresses.empty() || is_last_resort) urls.push_back(url);
  }
  return urls;
}

}  // namespace

std::vector<WatchTarget> plan_targets(const etcd::AddressBook& book,
                                      const std::vector<KnownEndpoint>& endpoints,
                                      bool plain_by_default) {
  std::vector<WatchTarget> targets;
  std::set<std::string> used;
  for (const auto& entry : book.members()) {
    WatchTarget target{.entry = entry, .urls = {}, .own_addresses = book.own_addresses(entry)};
    target.urls = endpoints_of(book, target, endpoints);
    used.insert(target.urls.begin(), target.urls.end());
    const bool answered = std::ranges::any_of(
        endpoints, [&](const KnownEndpoint& endpoint) { return endpoint.member == entry.id; });
    for (const auto& url : advertised_urls_of(book, target)) {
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
  // Also endpoints where only a removed member has answered: another one may follow.
  for (const auto& [url, member, balances_requests] : endpoints) {
    if (used.contains(url)) continue;
    const bool is_listed =
        member && std::ranges::count(book.members(), *member, &model::MemberEntry::id) > 0;
    const bool is_only_way = balances_requests && !has_working_own_address(book);
    targets.push_back({.entry = {}, .urls = {url}, .only_discovers = is_listed && !is_only_way});
  }
  return targets;
}

}  // namespace etcdmon::collect
