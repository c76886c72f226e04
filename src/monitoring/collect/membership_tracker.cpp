#include "collect/membership_tracker.hpp"

#include <algorithm>

namespace etcdmon::collect {

namespace {

// How long another cluster must answer at the old addresses before it counts as the successor: if
// it has restored data or replaces most members, and otherwise, since the others may still return.
constexpr std::chrono::seconds kMostReplaced{10};
constexpr std::chrono::seconds kSomeReplaced{300};
// The members of a restored cluster begin to answer within this time of each other.
constexpr std::chrono::seconds kMembersStart{30};

// A restored cluster has at least a hundredth of the old revision. One that was created again is
// empty, or has the first few changes of its clients.
bool has_restored_data(std::int64_t revision, std::int64_t before) {
  return revision > 1 && revision >= before / 100;
}

}  // namespace

void MembershipTracker::restore(const model::Observation& observation) {
  facts_ = observation.membership;
  for (auto& endpoint : endpoints_) {
    const auto before =
        std::ranges::find(observation.endpoints, endpoint.url, &model::EndpointFacts::url);
    if (before != observation.endpoints.end()) endpoint = *before;
    if (endpoint.cluster_id != facts_.cluster_id) continue;
    for (const auto member : endpoint.answered) addresses_.add_answer(endpoint.url, member);
  }
}

void MembershipTracker::remember(const model::KnownCluster& known, SteadyTime until) {
  facts_.members = known.members;
  facts_.cluster_id = known.id;
  revision_ = known.revision;
  in_doubt_until_ = until;
  is_remembered_ = true;
  for (const auto& [url, answered] : known.endpoints) {
    const auto endpoint = std::ranges::find(endpoints_, url, &model::EndpointFacts::url);
    if (endpoint == endpoints_.end()) continue;
    endpoint->answered = answered;
    for (const auto member : answered) addresses_.add_answer(url, member);
  }
}

void MembershipTracker::add_endpoints(const std::vector<std::string>& urls) {
  for (const auto& url : urls) {
    if (std::ranges::find(endpoints_, url, &model::EndpointFacts::url) == endpoints_.end())
      endpoints_.push_back({.url = url, .answered = {}, .cluster_id = {}, .last_error = {}});
  }
}

// A restore onto fewer hosts leaves endpoints at which the old cluster may return.
bool MembershipTracker::was_left_out(const model::EndpointFacts& endpoint) const {
  const auto led_to_member = [this](const model::EndpointFacts& each) {
    return std::ranges::any_of(each.answered, [this](MemberId id) { return is_listed(id); });
  };
  return !led_to_member(endpoint) && std::ranges::any_of(endpoints_, led_to_member);
}

bool MembershipTracker::on_answer(const std::string& url, const model::StatusSample& sample) {
  const auto endpoint = std::ranges::find(endpoints_, url, &model::EndpointFacts::url);
  if (endpoint != endpoints_.end() && sample.sent < in_doubt_until_ && !was_left_out(*endpoint)) {
    in_doubt_until_ = {};
    if (sample.cluster_id != facts_.cluster_id) start_over();
  }
  new_answers_ |= std::exchange(is_remembered_, false);
  if (!facts_.cluster_id) facts_.cluster_id = sample.cluster_id;
  if (sample.cluster_id == facts_.cluster_id) {
    revision_ = std::max(revision_, sample.revision);
    on_seen(url, sample.member_id);
  } else {
    new_answers_ |= addresses_.add_foreign_answer(url);
    other_revision_ = sample.revision;
  }
  if (endpoint == endpoints_.end()) return !has_members();
  endpoint->last_error.reset();
  endpoint->cluster_id = sample.cluster_id;
  auto& answered = endpoint->answered;
  if (std::ranges::find(answered, sample.member_id) != answered.end()) return !has_members();
  constexpr std::size_t kKept = 16;
  if (answered.size() == kKept) answered.erase(answered.begin());
  answered.push_back(sample.member_id);
  new_answers_ = true;
  const auto leads_to_it = [&sample](const model::EndpointFacts& each) {
    return each.answered == std::vector{sample.member_id};
  };
  return !is_listed(sample.member_id) || std::ranges::count_if(endpoints_, leads_to_it) > 1;
}

void MembershipTracker::on_seen(const std::string& url, MemberId member) {
  new_answers_ |= addresses_.add_answer(url, member);
}

void MembershipTracker::on_failure(const std::string& url, const Error& error) {
  const auto endpoint = std::ranges::find(endpoints_, url, &model::EndpointFacts::url);
  if (endpoint == endpoints_.end()) return;
  endpoint->tried = true;
  endpoint->last_error = error;
}

// The member that once answered behind a load balancer may be gone, and another one silent there.
bool MembershipTracker::may_lead_elsewhere(const model::EndpointFacts& endpoint) const {
  return is_remembered_ && !etcd::is_local_address(endpoint.url) &&
         addresses_.kind_of(endpoint.url) == etcd::AddressKind::kShared;
}

// Of the members that answered at an endpoint, only those that are still in the list count.
std::vector<KnownEndpoint> MembershipTracker::known_endpoints() const {
  std::vector<KnownEndpoint> known;
  for (const auto& endpoint : endpoints_) {
    auto& row = known.emplace_back(
        KnownEndpoint{endpoint.url, std::nullopt, request_balancers_.contains(endpoint.url)});
    const auto present =
        std::ranges::find_if(endpoint.answered, [this](MemberId id) { return is_listed(id); });
    if (present != endpoint.answered.end() && !may_lead_elsewhere(endpoint)) row.member = *present;
  }
  return known;
}

std::vector<WatchTarget> MembershipTracker::targets(bool plain_by_default) {
  new_answers_ = false;
  addresses_.set_members(facts_.members);
  for (auto& endpoint : endpoints_)
    endpoint.tried |= !endpoint.answered.empty() && !may_lead_elsewhere(endpoint);
  auto targets = plan_targets(addresses_, known_endpoints(), plain_by_default);
  if (!is_lost_) std::erase_if(targets, [](const auto& target) { return target.only_discovers; });
  return targets;
}

bool MembershipTracker::confirm(std::vector<model::MemberEntry> members, SteadyTime at) {
  facts_.confirmed_at = at;
  const bool is_first = !has_members() || is_from_pages(facts_.members);
  if (!is_first && !same_members(members, facts_.members)) facts_.changed_at = at;
  return set_members(std::move(members));
}

bool MembershipTracker::set_members(std::vector<model::MemberEntry> members) {
  add_missing_attributes(members, facts_.members);
  if (members == facts_.members) return false;
  facts_.members = std::move(members);
  return true;
}

bool MembershipTracker::read_pages(const std::vector<const model::MemberFacts*>& watched) {
  if (has_members() && !is_from_pages(facts_.members)) return false;
  auto members = members_on_pages(watched);
  return !members.empty() && set_members(std::move(members));
}

bool MembershipTracker::is_listed(MemberId id) const {
  return collect::is_listed(facts_, id);
}

std::optional<ClusterId> MembershipTracker::find_successor(
    const std::vector<const model::MemberFacts*>& members, SteadyTime now) {
  const auto since = std::exchange(successor_since_, std::nullopt);
  const auto only_other_since = std::exchange(only_other_since_, std::nullopt);
  facts_.restored_as.reset();
  std::optional<ClusterId> successor;
  std::size_t replaced = 0;
  for (const auto* member : members) {
    if (!member->pulse || !member->pulse->ok()) continue;
    const auto found = cluster_of(*member);
    const bool is_stranger = !member->answered_by.none() && !is_listed(member->answered_by);
    if ((found == facts_.cluster_id && !is_stranger) || found != successor.value_or(found))
      return std::nullopt;
    successor = found;
    if (!member->entry.id.none()) ++replaced;
  }
  // No member is asked at an endpoint at which another cluster has answered.
  const auto foreign = std::ranges::find_if(endpoints_, [this](const auto& endpoint) {
    return endpoint.cluster_id && !endpoint.cluster_id->none() &&
           endpoint.cluster_id != facts_.cluster_id;
  });
  if (!successor && foreign != endpoints_.end()) successor = foreign->cluster_id;
  if (!successor) return std::nullopt;
  only_other_since_ = only_other_since.value_or(now);
  const bool most = 2 * replaced > facts_.members.size();
  // A successor answers at least at one configured endpoint.
  const bool configured = std::ranges::any_of(
      endpoints_, [&](const auto& endpoint) { return endpoint.cluster_id == successor; });
  const bool has_same_id = successor == facts_.cluster_id;
  if (has_same_id && !most) return std::nullopt;
  const bool is_restored = !has_same_id && has_restored_data(other_revision_, revision_);
  if (is_restored && ((replaced > 0 && configured) || now - *only_other_since_ < kMembersStart))
    facts_.restored_as = successor;
  if (replaced == 0 || !configured) return std::nullopt;
  successor_since_ = since.value_or(now);
  if (now - *successor_since_ < (most || is_restored ? kMostReplaced : kSomeReplaced))
    return std::nullopt;
  return successor;
}

void MembershipTracker::start_over() {
  ++generation_;
  successor_since_.reset();
  only_other_since_.reset();
  revision_ = 0;
  facts_ = {};
  addresses_ = {};
  request_balancers_.clear();
  for (auto& endpoint : endpoints_) {
    endpoint.answered.clear();
    endpoint.cluster_id = {};
  }
}

}  // namespace etcdmon::collect
