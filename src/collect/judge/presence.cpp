// Presence: whether a member works. The monitor's path to it does not show that, but its peers do.
#include <algorithm>

#include "collect/judge/links.hpp"
#include "collect/membership.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::collect {

namespace {

// A silent member gets a TCP handshake more often than this.
constexpr std::chrono::seconds kHandshakeCounts{15};

// The end of a name in the DNS of Kubernetes, such as ".svc.cluster.local."; otherwise empty.
std::string cluster_domain_of(const std::string& url) {
  const auto endpoint = net::parse_endpoint(url);
  const auto host = endpoint ? endpoint->host + "." : std::string();
  return host.substr(std::min(host.find(".svc."), host.size()));
}

}  // namespace

bool was_just_silent(const model::PathFacts& path) {
  return path.silent_at && path.tried_at < *path.silent_at + kHandshakeCounts;
}

bool only_host_answers(const JudgeInput& input, const model::MemberFacts& facts, Cause cause) {
  if (cause != Cause::kTimeout || !facts.path.round_trip ||
      facts.path.tried_at < input.now - kHandshakeCounts || was_just_silent(facts.path))
    return false;
  // At a load balancer, the host of another member may have answered.
  return std::ranges::none_of(input.observation.endpoints, [&facts](const auto& endpoint) {
    return same_authority(endpoint.url, facts.endpoint) &&
           std::ranges::count(endpoint.answered, facts.entry.id) < std::ssize(endpoint.answered);
  });
}

bool has_working_cluster_dns(const JudgeInput& input, const std::string& url) {
  const auto domain = cluster_domain_of(url);
  if (domain.empty()) return false;
  return std::ranges::any_of(input.observation.members, [&](const model::MemberFacts& other) {
    const auto& error = other.connection.last_error;
    const auto resolved = cluster_domain_of(other.endpoint);
    // The search path completes a name that ends with ".svc".
    return error && only_host_answers(input, other, error->cause) && !resolved.empty() &&
           (resolved.starts_with(domain) || domain.starts_with(resolved));
  });
}

bool is_slow_for_all_peers(const JudgeInput& input, MemberMemories members, MemberId id) {
  constexpr double kSlowMs = 300;
  bool is_measured = false;
  for (const auto& peer : members) {
    if (peer.id == id || !reports_peers(input, peer)) continue;
    if (round_trip_ms(peer.page, id).value_or(0) < kSlowMs) return false;
    is_measured = true;
  }
  return is_measured;
}

// A member without a leader may itself be the one that is cut off.
bool is_lost_by_peers(const JudgeInput& input, MemberMemories members, MemberId id) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& peer = members[i];
    const auto& facts = *input.subjects[i].facts;
    if (peer.id == id || !reports_peers(input, peer) || !facts.metrics ||
        facts.metrics->has_leader != true)
      continue;
    if (!is_active(find_peer(peer.page.peers, id)) || misses_answers(facts, peer, id)) return true;
  }
  return false;
}

model::Presence judge_presence(const JudgeInput& input, MemberMemories members, std::size_t subject,
                               bool reachable_by_peers) {
  using model::Presence;
  const auto& reach = members[subject].reach;
  if (is_alive(reach.reach) || reach.runs_by_peers || reachable_by_peers) return Presence::kWorks;
  if (reach.reach == model::Reach::kUnstarted) return Presence::kDown;
  if (!is_down(reach.reach) || reach.undecided) return Presence::kUnknown;
  const bool is_lost =
      is_proven_dead(reach) || is_lost_by_peers(input, members, members[subject].id);
  return is_lost ? Presence::kDown : Presence::kUnknown;
}

}  // namespace etcdmon::collect
