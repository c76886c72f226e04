#include "etcd/cluster_state.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "etcd/address_book.hpp"
#include "etcd/client.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/member_connections.hpp"
#include "etcd/membership.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

// A healthy member responds within milliseconds. One that does not respond in time counts as down.
constexpr std::chrono::milliseconds kStatusTimeout{2'000};

Deadline status_deadline() {
  return std::chrono::steady_clock::now() + kStatusTimeout;
}

void set_status(ClusterState& state, MemberState& member, const wire::StatusResponse& status,
                const std::string& endpoint) {
  member.up = true;
  member.endpoint = endpoint;
  member.leader = status.leader() == member.id.value;
  member.follows = MemberId{status.leader()};
  member.applied_index = status.raft_applied_index();
  member.revision = status.header().revision();
  member.version = status.version();
  member.db_size = status.db_size();
  member.db_size_in_use = status.db_size_in_use();
  member.db_size_quota = status.db_size_quota();
  for (const auto& alarm : alarms_from_status({status.errors().begin(), status.errors().end()})) {
    if (std::ranges::find(state.alarms, alarm) == state.alarms.end()) state.alarms.push_back(alarm);
  }
}

AddressBook addresses_in(const ClusterState& state) {
  std::vector<model::MemberEntry> members;
  for (const auto& member : state.members)
    members.push_back(
        {.id = member.id, .peer_urls = member.peer_urls, .client_urls = member.client_urls});
  return AddressBook(std::move(members));
}

struct StatusFailures {
  std::set<std::string> silent_urls{};  ///< no server has responded there
  std::optional<Error> denial{};        ///< of a member that runs, but does not answer this user
};

Task<> read_status(MemberConnections& connections, ClusterState& state, MemberState& member,
                   std::vector<std::string> urls, StatusFailures& failures) {
  for (const auto& url : urls) {
    const auto connection = connections.connect_to_member(url);
    if (!connection) continue;
    Maintenance maintenance(**connection);
    const auto status = co_await maintenance.status(status_deadline());
    if (!status && status.error().cause != Cause::kNone)
      failures.silent_urls.insert((*connection)->endpoint().url());
    if (!status && lacks_permission(status.error())) failures.denial = status.error();
    if (!status || status->header().member_id() != member.id.value) continue;
    set_status(state, member, *status, url);
    co_return;
  }
}

// Advertised URLs may be unreachable from here, for example behind a forwarded port or in a
// container. The configured endpoints are tried for those members.
Task<> read_status_at_endpoints(MemberConnections& connections, ClusterState& state,
                                StatusFailures& failures) {
  if (std::ranges::all_of(state.members, &MemberState::up)) co_return;
  std::vector<std::string> names;
  std::vector<Task<Result<wire::StatusResponse>>> requests;
  for (const auto& name : connections.endpoint_names()) {
    const auto connection = connections.connect_to_member(name);
    if (!connection || failures.silent_urls.contains((*connection)->endpoint().url())) continue;
    names.push_back(name);
    requests.push_back(Maintenance(**connection).status(status_deadline()));
  }
  const auto statuses = co_await async::when_all(std::move(requests));
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto& status = statuses[i];
    if (!status && lacks_permission(status.error())) failures.denial = status.error();
    if (!status) continue;
    const auto member =
        std::ranges::find(state.members, MemberId{status->header().member_id()}, &MemberState::id);
    if (member != state.members.end() && !member->up) set_status(state, *member, *status, names[i]);
  }
}

// After an upgrade from 3.5 to 3.6, members list others without names or client URLs until they
// restart. Other members know them.
Task<> request_missing_attributes(MemberConnections& connections, ClusterState& state) {
  std::vector<std::string> endpoints = connections.endpoint_names();
  for (const auto& member : state.members)
    endpoints.insert(endpoints.end(), member.client_urls.begin(), member.client_urls.end());
  for (const auto& name : endpoints) {
    if (std::ranges::none_of(state.members, &MemberState::lacks_attributes)) co_return;
    const auto connection = connections.connect_to_member(name);
    if (!connection) continue;
    Membership membership(**connection);
    const auto list = co_await membership.list(Consistency::kSerializable, status_deadline());
    if (list) add_missing_attributes(state, *list);
  }
}

}  // namespace

std::string MemberState::title() const {
  if (name.empty() && up) return to_hex(id);
  return fmt::format("{} ({})", name.empty() ? "unstarted" : name, to_hex(id));
}

void add_missing_attributes(ClusterState& state, const wire::MemberListResponse& list) {
  for (const auto& entry : list.members()) {
    const auto member = std::ranges::find(state.members, MemberId{entry.id()}, &MemberState::id);
    if (member == state.members.end()) continue;
    if (member->name.empty()) member->name = entry.name();
    if (member->client_urls.empty())
      member->client_urls.assign(entry.client_urls().begin(), entry.client_urls().end());
  }
}

std::size_t ClusterState::voters() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(members, [](const auto& member) { return !member.learner; }));
}

std::size_t ClusterState::voters_up() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      members, [](const auto& member) { return !member.learner && member.up; }));
}

const MemberState* ClusterState::find(MemberId id) const {
  const auto found = std::ranges::find(members, id, &MemberState::id);
  return found == members.end() ? nullptr : &*found;
}

const MemberState* ClusterState::leader() const {
  const auto first = std::ranges::find(members, true, &MemberState::leader);
  if (first == members.end()) return nullptr;
  const bool agreed = std::ranges::all_of(
      members, [&](const auto& member) { return !member.up || member.follows == first->id; });
  return agreed ? &*first : nullptr;
}

std::uint64_t ClusterState::newest_applied_index() const {
  std::uint64_t newest = 0;
  for (const auto& member : members) newest = std::max(newest, member.applied_index);
  return newest;
}

bool ClusterState::has_alarm(model::AlarmType type) const {
  return std::ranges::find(alarms, type, &model::AlarmEntry::type) != alarms.end();
}

std::string quorum_summary(std::size_t voters, std::size_t up) {
  const auto quorum = quorum_of(voters);
  const std::string tolerance = up < quorum    ? "the cluster stops"
                                : up == quorum ? "no redundancy"
                                               : fmt::format("tolerates {} failure{}", up - quorum,
                                                             up - quorum == 1 ? "" : "s");
  return fmt::format("{} of {} voters up, quorum is {}: {}", up, voters, quorum, tolerance);
}

Task<Result<ClusterState>> read_cluster_state(MemberConnections& connections) {
  Membership membership(connections.cluster());
  const auto list = co_await membership.list(Consistency::kLinearizable, connections.deadline());
  if (!list) co_return with_context(list.error(), "reading the member list");
  ClusterState state{.id = ClusterId{list->header().cluster_id()}};
  for (const auto& member : list->members()) {
    state.members.push_back(
        {.id = MemberId{member.id()},
         .name = member.name(),
         .peer_urls = {member.peer_urls().begin(), member.peer_urls().end()},
         .client_urls = {member.client_urls().begin(), member.client_urls().end()},
         .learner = member.is_learner()});
  }
  co_await request_missing_attributes(connections, state);
  StatusFailures failures;
  std::vector<Task<>> requests;
  // Not at a shared address, where the next request may reach another member.
  const auto book = addresses_in(state);
  for (std::size_t i = 0; i < state.members.size(); ++i)
    requests.push_back(read_status(connections, state, state.members[i],
                                   book.own_addresses(book.members()[i]), failures));
  co_await async::when_all(std::move(requests));
  co_await read_status_at_endpoints(connections, state, failures);
  if (failures.denial && !std::ranges::all_of(state.members, &MemberState::up)) {
    auto error = with_context(*failures.denial, "reading the status of the members");
    error.message += "; this release of etcd requires a user with the root role for that";
    co_return error;
  }
  co_return state;
}

}  // namespace etcdmon::etcd
