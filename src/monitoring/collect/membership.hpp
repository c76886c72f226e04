// collect/membership.hpp: which members to watch, and at which URLs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "etcd/address_book.hpp"
#include "model/member.hpp"
#include "model/observation.hpp"

namespace etcdmon::collect {

/// A configured endpoint and the member that answered there, if one did.
struct KnownEndpoint {
  std::string url;
  std::optional<MemberId> member;
  bool balances_requests = false;  ///< different members have answered on one connection
};

/// A member with the URLs where it may answer, the best one first; or an endpoint where no member
/// has answered yet (`entry.id` none).
struct WatchTarget {
  model::MemberEntry entry;
  std::vector<std::string> urls;
  std::vector<std::string> own_addresses{};  ///< see etcd::AddressBook
  bool only_discovers = false;  ///< an endpoint that leads to members with addresses of their own
};

/// Members are watched at their exclusive addresses: the configured endpoints where they answered,
/// then their own addresses. A shared address is the last resort while these have never answered,
/// unless it sends each request to another member: then it is a target of its own meanwhile.
/// An endpoint where no member has answered yet is a target of its own, unless a member advertises
/// the same address. Unstarted members have no URL.
///
/// `plain_by_default`: endpoints without a scheme use no TLS; a member that advertises another
/// scheme there is tried with that one first.
std::vector<WatchTarget> plan_targets(const etcd::AddressBook& book,
                                      const std::vector<KnownEndpoint>& endpoints,
                                      bool plain_by_default = true);

/// The member list that a majority of its own voters returned; nullptr: there is none.
model::MemberListPtr majority_list(const std::vector<model::MemberListPtr>& lists);
/// The list that most voters of `known` have read since `since`, if it differs. A cluster may lose
/// quorum by the change itself, for example if a second member was added and has not started.
model::MemberListPtr changed_list(const std::vector<model::MemberEntry>& known,
                                  const std::vector<const model::MemberFacts*>& watched,
                                  SteadyTime since);

/// The members that pages of /metrics name, for a monitor that may not read the member list. It
/// has neither names nor peer URLs, and client URLs only of the members that sent a page.
std::vector<model::MemberEntry> members_on_pages(
    const std::vector<const model::MemberFacts*>& watched);
/// True for such a list: in etcd's own lists, all members have peer URLs.
bool is_from_pages(const std::vector<model::MemberEntry>& members);

/// True if both lists have the same members with the same roles and peer URLs. Names and client
/// URLs do not count: etcd 3.6 lists members that ran 3.5 without them until they restart.
bool same_members(const std::vector<model::MemberEntry>& a,
                  const std::vector<model::MemberEntry>& b);
bool same_member(const model::MemberEntry& a, const model::MemberEntry& b);
/// Takes the names and client URLs that `members` lacks from `known`.
void add_missing_attributes(std::vector<model::MemberEntry>& members,
                            const std::vector<model::MemberEntry>& known);
bool is_listed(const model::MembershipFacts& list, MemberId id);
bool have_common_member(const std::vector<model::MemberEntry>& a,
                        const std::vector<model::MemberEntry>& b);
/// The cluster of the last answer at the member's address; none(): there was no answer.
ClusterId cluster_of(const model::MemberFacts& member);
/// True if another cluster answers at the member's address. Member ids follow from the peer URLs,
/// so the server there may have the id of this member.
bool is_in_other_cluster(const model::MembershipFacts& list, const model::MemberFacts& member);
/// True if another cluster has answered at one of these addresses, and is not this one after a
/// restore.
bool has_other_cluster(const model::MembershipFacts& list,
                       const std::vector<const model::MemberFacts*>& watched,
                       const std::vector<model::EndpointFacts>& endpoints);
bool has_other_cluster(const model::Observation& seen);
/// A member whose peer port belongs to another cluster that serves clients; nullptr: none.
const model::PeerFinding* find_cluster_behind_peer_port(const model::Observation& seen);
/// True if a voter of the member list has answered its last pulse.
bool has_answering_voter(const std::vector<const model::MemberFacts*>& watched);
/// The addresses at which a server with the cluster's id answers that is not in the list, and the
/// likely client URLs of members that were added but have not joined.
std::vector<std::string> unlisted_addresses(const model::MembershipFacts& list,
                                            const std::vector<const model::MemberFacts*>& watched);
/// True if a member that is not in the list answers there.
bool finds_new_member(const model::MembershipFacts& list, const model::MemberFacts& member);
/// True if answers of a member since `list` was confirmed show another role, or other peers.
bool contradicts(const model::MembershipFacts& list, const model::MemberFacts& member);

using etcd::same_authority;
/// True if host, port and scheme are equal. The scheme does not count if `endpoint` has none.
bool same_endpoint(const std::string& endpoint, const std::string& advertised);

}  // namespace etcdmon::collect
