// collect/membership_tracker.hpp: the member list of a cluster, and which members answer at the
// configured endpoints.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "collect/membership.hpp"
#include "model/known_cluster.hpp"
#include "model/observation.hpp"

namespace etcdmon::collect {

/// Threads: one owner.
class MembershipTracker {
 public:
  explicit MembershipTracker(const std::vector<std::string>& endpoints) {
    add_endpoints(endpoints);
  }

  /// Continues from the last observation of an earlier collector.
  void restore(const model::Observation& observation);
  /// Continues with the members of an earlier run, unless another cluster answers at a configured
  /// endpoint before this one does, and before `until`: the configuration has the last word.
  void remember(const model::KnownCluster& known, SteadyTime until);
  void add_endpoints(const std::vector<std::string>& urls);

  /// True if a health check is needed: there is no member list, a new member answered, or a known
  /// one at a second endpoint.
  bool on_answer(const std::string& url, const model::StatusSample& sample);
  /// A member was seen at `url` otherwise than by a pulse.
  void on_seen(const std::string& url, MemberId member);
  /// Different members have answered on one connection to `url`, as behind a gRPC ingress.
  void on_balanced_requests(const std::string& url) {
    new_answers_ |= request_balancers_.insert(url).second;
  }
  void on_failure(const std::string& url, const Error& error);
  /// While no voter answers at its own address, the shared endpoints are asked too.
  void set_lost(bool is_lost) { new_answers_ |= std::exchange(is_lost_, is_lost) != is_lost; }
  /// True if targets() may be different from its last result.
  bool has_new_answers() const { return new_answers_; }
  std::vector<WatchTarget> targets(bool plain_by_default = true);

  /// Takes a list that quorum, or a majority of the voters, confirmed. True if it differs.
  bool confirm(std::vector<model::MemberEntry> members, SteadyTime at);
  /// The same for the list of a single member, which is better than none.
  bool set_members(std::vector<model::MemberEntry> members);
  /// The same for the members that pages of /metrics name, until another list is known.
  bool read_pages(const std::vector<const model::MemberFacts*>& watched);
  bool is_listed(MemberId id) const;
  /// False until the first list.
  bool has_members() const { return !facts_.members.empty(); }

  /// Another cluster that has taken the place of this one at its endpoints for long enough: it was
  /// restored from a snapshot, or created again. It is this cluster's own id if only members that
  /// are not in the list answer. `members` are the facts of all watches.
  std::optional<ClusterId> find_successor(const std::vector<const model::MemberFacts*>& members,
                                          SteadyTime now);
  /// Forgets the old cluster.
  void start_over();
  /// Changes with start_over(): answers to earlier requests are about the old cluster.
  std::uint64_t generation() const { return generation_; }

  const model::MembershipFacts& facts() const { return facts_; }
  void set_cluster_id(ClusterId id) { facts_.cluster_id = id; }
  const std::vector<model::EndpointFacts>& endpoints() const { return endpoints_; }

 private:
  bool was_left_out(const model::EndpointFacts& endpoint) const;
  bool may_lead_elsewhere(const model::EndpointFacts& endpoint) const;
  std::vector<KnownEndpoint> known_endpoints() const;

  model::MembershipFacts facts_;
  std::vector<model::EndpointFacts> endpoints_;
  etcd::AddressBook addresses_;
  std::set<std::string> request_balancers_;
  std::optional<SteadyTime> successor_since_;
  SteadyTime in_doubt_until_{};  ///< see remember()
  std::int64_t revision_ = 0;    ///< the highest one of this cluster
  /// Since then only another cluster has answered, at whichever addresses.
  std::optional<SteadyTime> only_other_since_;
  std::int64_t other_revision_ = 0;  ///< the last one of another cluster at these endpoints
  std::uint64_t generation_ = 0;
  bool new_answers_ = false;
  bool is_lost_ = false;
  bool is_remembered_ = false;  ///< all answers are from an earlier run
};

}  // namespace etcdmon::collect
