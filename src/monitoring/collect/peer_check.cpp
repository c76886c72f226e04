#include "collect/peer_check.hpp"

#include <algorithm>
#include <utility>

#include "async/when_all.hpp"
#include "collect/membership.hpp"
#include "collect/peer_diagnosis.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::collect {

using model::MemberFacts;
using model::PeerFinding;

namespace {

constexpr std::chrono::seconds kPeerCheckInterval{30};
constexpr std::chrono::seconds kShortestPeerCheckInterval{5};
constexpr std::chrono::seconds kPeerCheckTimeout{2};
// Four times as long as the slowest member of a responsive cluster takes.
constexpr std::chrono::seconds kTimeoutInResponsiveCluster{1};

// A published port accepts connections whatever happens behind it.
bool times_out_connecting(const MemberFacts& facts) {
  const auto& connection = facts.connection;
  return connection.state != model::ConnectionFacts::State::kUp && connection.failures > 0 &&
         connection.last_error && connection.last_error->cause == Cause::kTimeout &&
         !facts.endpoint.empty() && !facts.fallback;
}

// Its first attempt has not timed out yet.
bool is_slow_to_connect(const MemberFacts& facts) {
  return facts.connection.state == model::ConnectionFacts::State::kConnecting &&
         facts.connection.failures == 0 && facts.missed > 0 && !facts.fallback;
}

// A majority of the voters responds, and none of them is slow. So neither the cluster nor the way
// to it explains why another member takes long.
bool is_responsive(const std::vector<const MemberFacts*>& watched) {
  int voters = 0;
  int responding = 0;
  for (const auto* facts : watched) {
    if (facts->entry.id.none() || facts->entry.learner) continue;
    ++voters;
    const auto& pulse = facts->pulse;
    if (!pulse || (pulse->error && pulse->error->cause != Cause::kNone)) continue;
    if (pulse->rtt() >= model::kSlowAnswer) return false;
    ++responding;
  }
  return 2 * responding > voters;
}

// etcd 3.6 also lists running members without a client URL, but their peers have heard from them.
bool has_never_joined(const MemberFacts& facts, const std::vector<const MemberFacts*>& watched) {
  const auto is_heard = [&facts](const model::MetricsFacts::Peer& peer) {
    return peer.id == facts.entry.id && peer.active.value_or(0) > 0;
  };
  return facts.endpoint.empty() && !facts.entry.peer_urls.empty() &&
         std::ranges::none_of(watched, [&](const MemberFacts* other) {
           return other->metrics && std::ranges::any_of(other->metrics->peers, is_heard);
         });
}

bool is_peer_url_of(const std::string& peer_url, const std::string& endpoint) {
  const auto peer = net::parse_endpoint(peer_url);
  const auto client = net::parse_endpoint(endpoint);
  // Several members may run on this machine.
  if (etcd::is_local_address(endpoint)) return same_authority(peer_url, guess_peer_url(endpoint));
  return peer && client && peer->host == client->host;
}

void add_silent_target(const MemberFacts& facts, std::vector<PeerTarget>& targets) {
  const auto& entry = facts.entry;
  for (auto& unstarted : targets) {
    if (!entry.id.none() || !unstarted.endpoint.empty() ||
        !is_peer_url_of(unstarted.peer_url, facts.endpoint))
      continue;
    unstarted.endpoint = facts.endpoint;
    return;
  }
  const bool is_known =
      !entry.peer_urls.empty() && leads_to_peer(entry.peer_urls.front(), facts.endpoint);
  targets.push_back(
      {.member = entry.id,
       .name = entry.name,
       .endpoint = facts.endpoint,
       .peer_url = is_known ? entry.peer_urls.front() : guess_peer_url(facts.endpoint),
       .is_guessed = !is_known,
       .has_served = facts.answers > 0,
       .is_connecting = is_slow_to_connect(facts)});
}

Task<std::vector<PeerAnswer>> ask_peer_ports(WatchContext& context, std::vector<std::string> urls,
                                             Duration timeout) {
  const auto& options = context.options;
  const auto tls = options.tls ? options.tls->options() : net::TlsOptions{};
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::vector<Task<PeerAnswer>> requests;
  for (auto& url : urls) {
    // etcd would log an attempt without TLS.
    if (!options.plain_by_default && url.find("://") == std::string::npos)
      url.insert(0, "https://");
    requests.push_back(ask_peer_port(context.resolver, std::move(url), tls, deadline));
  }
  co_return co_await async::when_all(std::move(requests));
}

}  // namespace

std::vector<PeerTarget> find_peer_targets(const std::vector<const MemberFacts*>& watched) {
  std::vector<PeerTarget> targets;
  for (const auto* facts : watched) {
    if (!has_never_joined(*facts, watched)) continue;
    const auto& entry = facts->entry;
    const auto leads_there = [&entry](const MemberFacts* other) {
      return !other->endpoint.empty() && leads_to_peer(entry.peer_urls.front(), other->endpoint);
    };
    if (std::ranges::none_of(watched, leads_there)) continue;
    targets.push_back(
        {.member = entry.id, .name = entry.name, .peer_url = entry.peer_urls.front()});
  }
  for (const auto* facts : watched) {
    const bool stands_out = is_slow_to_connect(*facts) && !facts->connection.last_up &&
                            !facts->entry.id.none() && is_responsive(watched);
    if ((times_out_connecting(*facts) || stands_out) && facts->path.round_trip)
      add_silent_target(*facts, targets);
  }
  if (targets.size() > kMostPeerPorts) targets.resize(kMostPeerPorts);
  return targets;
}

bool PeerCheck::update(const std::vector<const MemberFacts*>& watched, SteadyTime now) {
  targets_ = find_peer_targets(watched);
  if (findings_) publish(*findings_);
  if (running_) return false;
  // A member that is in trouble again is a new target.
  std::erase_if(asked_,
                [this](const PeerTarget& each) { return std::ranges::count(targets_, each) == 0; });
  const auto interval = targets_ == asked_ ? kPeerCheckInterval : kShortestPeerCheckInterval;
  if (targets_.empty() || asked_at_ > now - interval) return false;
  asked_ = targets_;
  asked_at_ = now;
  running_ = true;
  return true;
}

Task<> PeerCheck::run(WatchContext& context, model::MembershipFacts list, bool is_answering) {
  PeerRound round{.targets = asked_, .list = std::move(list), .is_answering = is_answering};
  std::vector<std::string> urls;
  for (const auto& target : round.targets) urls.push_back(target.peer_url);
  const bool is_early = std::ranges::all_of(round.targets, &PeerTarget::is_connecting);
  const auto timeout = is_early ? kTimeoutInResponsiveCluster : kPeerCheckTimeout;
  round.answers = co_await ask_peer_ports(context, std::move(urls), timeout);
  if (auto others = further_peer_urls(round); !others.empty()) {
    auto answers = co_await ask_peer_ports(context, std::move(others), kPeerCheckTimeout);
    for (auto& answer : answers) round.answers.push_back(std::move(answer));
  }
  set_result(diagnose_peers(round, std::chrono::system_clock::now()));
}

void PeerCheck::set_result(std::vector<PeerFinding> findings) {
  running_ = false;
  publish(std::move(findings));
}

void PeerCheck::publish(std::vector<PeerFinding> findings) {
  std::erase_if(findings, [this](const PeerFinding& finding) {
    return std::ranges::none_of(targets_, [&finding](const PeerTarget& target) {
      return target.peer_url == finding.peer_url && target.member == finding.member &&
             (finding.endpoint.empty() || target.endpoint == finding.endpoint);
    });
  });
  if (findings.empty()) return findings_.reset();
  if (!findings_ || *findings_ != findings)
    findings_ = std::make_shared<const std::vector<PeerFinding>>(std::move(findings));
}

void PeerCheck::add_other_clusters(const std::vector<const MemberFacts*>& watched,
                                   std::map<ClusterId, std::string>& addresses) const {
  if (!findings_) return;
  const auto own = std::ranges::find_if(watched, [](const MemberFacts* facts) {
    return !facts->entry.id.none() && facts->pulse && facts->pulse->ok();
  });
  for (const auto& finding : *findings_) {
    if (finding.other_cluster_url.empty()) continue;
    addresses.try_emplace(finding.other_cluster, finding.other_cluster_url);
    if (own != watched.end()) addresses.try_emplace(cluster_of(**own), (*own)->endpoint);
  }
}

void PeerCheck::describe(model::Observation& observation) const {
  // The findings are as old as the last pulse. A member that is starting has until the dial
  // timeout.
  const auto is_outdated = [&observation](const PeerFinding& finding) {
    return std::ranges::any_of(observation.members, [&finding](const MemberFacts& facts) {
      const bool applies =
          times_out_connecting(facts) || (is_slow_to_connect(facts) && !finding.waits());
      return !facts.endpoint.empty() && facts.endpoint == finding.endpoint && !applies;
    });
  };
  observation.peer_findings = findings_;
  if (model::find_peer_finding(findings_, is_outdated) != nullptr) {
    auto current = *findings_;
    std::erase_if(current, is_outdated);
    observation.peer_findings = std::make_shared<const std::vector<PeerFinding>>(current);
  }
  const auto lacks_finding = [&](const MemberFacts& facts) {
    if (times_out_connecting(facts) || is_slow_to_connect(facts)) {
      return (facts.path.round_trip || !facts.path.silent_at) &&
             model::peer_finding_at(observation.peer_findings, facts.endpoint) == nullptr;
    }
    if (!facts.endpoint.empty() || model::peer_finding_of(findings_, facts.entry.id) != nullptr)
      return false;
    std::vector<const MemberFacts*> watched;
    for (const auto& member : observation.members) watched.push_back(&member);
    return std::ranges::count(find_peer_targets(watched), facts.entry.id, &PeerTarget::member) > 0;
  };
  const auto lacks_survey = [&observation](const PeerFinding& finding) {
    return !finding.other_cluster_url.empty() &&
           std::ranges::count(observation.clusters, finding.other_cluster,
                              &model::AnsweringCluster::id) == 0;
  };
  observation.awaits_peer_ports = std::ranges::any_of(observation.members, lacks_finding) ||
                                  model::find_peer_finding(findings_, lacks_survey) != nullptr;
}

}  // namespace etcdmon::collect
