// Finds the members that a request names, and what an interrupted change has already done.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "membership/plan.hpp"
#include "model/texts.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::membership {

namespace {

using etcd::ClusterState;
using etcd::MemberState;

Error invalid(std::string message) {
  return Error{ErrorCode::kInvalidArgument, std::move(message)};
}

std::string list_members(const ClusterState& state) {
  std::vector<std::string> titles;
  for (const auto& member : state.members) titles.push_back(member.title());
  return "the members are " + model::join_names(titles);
}

bool has_urls(const MemberState& member, const std::vector<std::string>& urls) {
  return std::ranges::is_permutation(member.peer_urls, urls);
}

const MemberState* find_by_urls(const ClusterState& state, const std::vector<std::string>& urls) {
  const auto found = std::ranges::find_if(
      state.members, [&urls](const MemberState& member) { return has_urls(member, urls); });
  return found == state.members.end() ? nullptr : &*found;
}

// nullptr: there is none.
Result<const MemberState*> find_member(const ClusterState& state, const std::string& text) {
  const MemberState* found = nullptr;
  for (const auto& member : state.members) {
    if (to_hex(member.id) == text) return &member;
    if (member.name != text) continue;
    if (found != nullptr) {
      return invalid(
          fmt::format("{} and {} have the same name; use an id", found->title(), member.title()));
    }
    found = &member;
  }
  return found;
}

bool uses_port(const std::vector<std::string>& urls, std::uint16_t port) {
  return std::ranges::any_of(urls, [port](const std::string& url) {
    const auto endpoint = net::parse_endpoint(url);
    return endpoint && endpoint->port == port;
  });
}

// etcd accepts any peer URL, and the mistake would show only when the new member cannot join.
Result<void> check_peer_ports(const ClusterState& state, const NewMember& joining) {
  for (const auto& url : joining.peer_urls) {
    const auto peer = net::parse_endpoint(url);
    if (!peer) continue;
    const auto any_member_has_it = [&](std::vector<std::string> MemberState::* urls) {
      return std::ranges::any_of(state.members, [&](const MemberState& member) {
        return uses_port(member.*urls, peer->port);
      });
    };
    if (any_member_has_it(&MemberState::peer_urls)) continue;
    const bool is_client_port = joining.client_urls.empty()
                                    ? any_member_has_it(&MemberState::client_urls)
                                    : std::ranges::count(joining.client_urls, url) > 0;
    if (!is_client_port) continue;
    const auto& known = state.members.front();
    return invalid(fmt::format(
        "--peer-urls: {} has the port for clients. Use the port for peers, as in {} of {}. If "
        "the new member serves its clients at another port, set --client-urls",
        url, fmt::join(known.peer_urls, ","), known.title()));
  }
  return {};
}

// A name that occurs twice makes --initial-cluster invalid, and an address belongs to one member.
Result<void> check_is_free(const ClusterState& state, const NewMember& joining,
                           const MemberState* leaving) {
  for (const auto& member : state.members) {
    const bool same_urls = has_urls(member, joining.peer_urls);
    const bool leaves_first = &member == leaving && !member.up;
    if (leaves_first || (same_urls && (member.name.empty() || member.name == joining.name)))
      continue;
    if (same_urls)
      return invalid(fmt::format("{} already has the address {}", member.title(),
                                 fmt::join(joining.peer_urls, ",")));
    if (member.name == joining.name)
      return invalid(fmt::format("{} already has this name; the new member needs a different one",
                                 member.title()));
  }
  return check_peer_ports(state, joining);
}

// etcd splits --initial-cluster at some of these characters, and decodes others.
Result<void> check_name(const std::string& name) {
  const bool is_valid = std::ranges::all_of(name, [](unsigned char c) {
    return c > ' ' && c != 0x7f &&
           std::string_view(",=&;%+\"'").find(static_cast<char>(c)) == std::string_view::npos;
  });
  if (is_valid) return {};
  return invalid(
      fmt::format("\"{}\" is not a valid member name: use letters, digits, dots, "
                  "dashes and underscores",
                  name));
}

Result<Goal> goal_of_add(const ChangeRequest& request, const ClusterState& state) {
  auto joining = request.joining;
  joining.name = request.member;
  if (auto valid = check_name(joining.name); !valid) return valid.error();
  if (joining.peer_urls.empty())
    return invalid(
        "--peer-urls is missing: the address at which the other members will reach the new one");
  if (auto is_free = check_is_free(state, joining, nullptr); !is_free) return is_free.error();
  return Goal{.joining = std::move(joining)};
}

Result<Goal> goal_of_remove(const ChangeRequest& request, const ClusterState& state) {
  ETCDMON_TRY(const auto* const member, find_member(state, request.member));
  if (member == nullptr)
    return invalid(fmt::format("no member \"{}\"; {}", request.member, list_members(state)));
  return Goal{.leaving = member->id, .leaving_is_down = !member->up};
}

// Ids are random numbers of 64 bits. Shorter ones may be names, such as those of containers.
bool is_id(const std::string& text) {
  return text.size() > 12 && parse_hex(text).has_value();
}

// What an earlier run has added as a learner. nullptr: nothing.
const MemberState* find_added(const ClusterState& state, const NewMember& joining) {
  if (!joining.peer_urls.empty()) return find_by_urls(state, joining.peer_urls);
  const auto learner = std::ranges::find_if(state.members, [&joining](const MemberState& member) {
    return member.learner &&
           (member.name.empty() || joining.name.empty() || member.name == joining.name);
  });
  return learner == state.members.end() ? nullptr : &*learner;
}

// The old member is not in the list: either an earlier run has removed it, or the name is wrong.
Result<Goal> goal_without_old_member(const ChangeRequest& request, const ClusterState& state) {
  auto joining = request.joining;
  if (joining.name.empty() && !is_id(request.member)) joining.name = request.member;
  const auto* const added = find_added(state, joining);
  if (added != nullptr) {
    joining.peer_urls = added->peer_urls;
    if (joining.name.empty()) joining.name = added->name;
    if (joining.name.empty()) {
      return invalid(
          fmt::format("no member \"{}\": its replacement at {} has not started: start it, or add "
                      "--new-name=NAME",
                      request.member, fmt::join(added->peer_urls, ",")));
    }
  }
  // Clusters have an odd number of voters, so one is missing now.
  const bool is_removed =
      !joining.name.empty() && !joining.peer_urls.empty() && state.voters() % 2 == 0;
  if (added == nullptr && !is_removed) {
    auto error = invalid(fmt::format(
        "no member \"{}\"; {}. If it was removed earlier, add the new one: etcd-monitor member add "
        "{} --peer-urls=URL",
        request.member, list_members(state), joining.name.empty() ? "NAME" : joining.name));
    error.reason = ErrorReason::kEndsWithCommand;
    return error;
  }
  if (auto is_free = check_is_free(state, joining, nullptr); !is_free) return is_free.error();
  return Goal{.joining = std::move(joining)};
}

Result<Goal> goal_of_replace(const ChangeRequest& request, const ClusterState& state) {
  if (auto valid = check_name(request.joining.name); !valid) return valid.error();
  ETCDMON_TRY(const auto* const old, find_member(state, request.member));
  if (old == nullptr) return goal_without_old_member(request, state);
  auto joining = request.joining;
  const bool same_urls = joining.peer_urls.empty() || has_urls(*old, joining.peer_urls);
  // A learner, or a voter at the address of the new member, was added by an earlier run.
  if (same_urls && (old->learner || (old->up && !joining.peer_urls.empty()))) {
    joining.name = old->name;
    joining.peer_urls = old->peer_urls;
    return Goal{.joining = std::move(joining)};
  }
  if (old->up && (joining.peer_urls.empty() || joining.name.empty())) {
    return invalid(
        fmt::format("{} is up: if an earlier run has replaced it, there is nothing left to do. To "
                    "replace it now, give the new member its own address and name, because the old "
                    "one is removed last: --peer-urls=URL --new-name=NAME",
                    old->title()));
  }
  if (joining.name.empty()) joining.name = old->name;
  if (same_urls) {
    joining.peer_urls = old->peer_urls;
    if (joining.client_urls.empty()) joining.client_urls = old->client_urls;
  }
  if (auto is_free = check_is_free(state, joining, old); !is_free) return is_free.error();
  return Goal{.leaving = old->id, .leaving_is_down = !old->up, .joining = std::move(joining)};
}

Result<Goal> goal_of(const ChangeRequest& request, const ClusterState& state) {
  switch (request.kind) {
    case ChangeRequest::Kind::kAdd:
      return goal_of_add(request, state);
    case ChangeRequest::Kind::kRemove:
      return goal_of_remove(request, state);
    case ChangeRequest::Kind::kReplace:
      return goal_of_replace(request, state);
  }
  return invalid("unknown change");
}

}  // namespace

Result<Goal> find_goal(const ChangeRequest& request, const ClusterState& state) {
  ETCDMON_TRY(auto goal, goal_of(request, state));
  goal.staying = staying_voters(goal, state);
  return goal;
}

}  // namespace etcdmon::membership
