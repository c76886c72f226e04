#include "cli/target/census.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cluster_options.hpp"
#include "async/run_on.hpp"
#include "async/when_all.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "collect/peer_port.hpp"
#include "startup/survey/survey.hpp"

namespace etcdmon::cli {

namespace {

using startup::PortState;
using startup::Site;

Result<startup::SurveyOptions> census_options(const app::ClusterSettings& cluster) {
  ETCDMON_TRY(auto connection, root_connection(cluster));
  return startup::SurveyOptions{.connection = std::move(connection),
                                .tls = cluster.tls,
                                .distribution = cluster.distribution,
                                .known = cluster.known,
                                .timeout = std::chrono::seconds(10),
                                .is_local_only = true};
}

// The census asks a member on its peer host, and only until it answers somewhere. Its advertised
// URL may be on another network, and is of more use to others than one on loopback.
std::vector<net::Endpoint> unasked_client_urls(std::span<const Site> sites,
                                               const net::Endpoint& given) {
  std::vector<net::Endpoint> unasked;
  const auto lister =
      std::ranges::find_if(sites, [](const Site& site) { return !site.client.members.empty(); });
  if (lister == sites.end()) return unasked;
  for (const auto& member : lister->client.members) {
    for (const auto& url : member.client_urls) {
      auto endpoint = net::parse_endpoint(url);
      // The login must not be sent without TLS, or to another etcd on this machine.
      if (!endpoint || (given.tls && !endpoint->tls) ||
          (net::is_loopback(endpoint->host) && !net::is_loopback(given.host)))
        continue;
      const auto is_asked = [&](const Site& site) { return site.client.url == endpoint->url(); };
      if (std::ranges::none_of(sites, is_asked)) unasked.push_back(*std::move(endpoint));
    }
  }
  return unasked;
}

Task<std::vector<collect::PeerAnswer>> ask_as_peer_ports(net::Resolver& resolver,
                                                         std::vector<net::Endpoint> endpoints,
                                                         net::TlsOptions tls) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(3);
  std::vector<Task<collect::PeerAnswer>> requests;
  for (const auto& endpoint : endpoints)
    requests.push_back(collect::ask_peer_port(resolver, endpoint.url(), tls, deadline));
  co_return co_await async::when_all(std::move(requests));
}

}  // namespace

std::vector<CountedMember> count_members(std::span<const Site> sites, const Words& given) {
  const auto is_given = [&given](const Site& site) {
    return site.client.port == PortState::kAnswers &&
           std::ranges::count(given, site.client.url) > 0;
  };
  // At any other address, a stranger may answer.
  const startup::ClientAnswer* lister = nullptr;
  for (const auto& site : sites) {
    if (!is_given(site)) continue;
    if (lister != nullptr && lister->cluster != site.client.cluster) return {};
    if (lister == nullptr || (!lister->has_quorum && !site.client.members.empty()))
      lister = &site.client;
  }
  std::vector<CountedMember> members;
  if (lister == nullptr) return members;
  for (const auto& entry : lister->members) {
    // A learner rejects most requests, and a gRPC proxy lists itself without an id.
    if (entry.learner || entry.id.none()) continue;
    CountedMember member{.name = entry.name.empty() ? to_hex(entry.id) : entry.name};
    for (const auto& site : sites) {
      const auto& answer = site.client;
      if (answer.port != PortState::kAnswers || answer.cluster != lister->cluster ||
          answer.member != entry.id)
        continue;
      if (member.url.empty()) member.url = answer.url;
      member.is_given |= is_given(site);
    }
    members.push_back(std::move(member));
  }
  std::ranges::sort(members, {}, &CountedMember::name);
  return members;
}

std::vector<CountedMember> take_census(const app::ClusterSettings& cluster) {
  auto options = census_options(cluster);
  if (!options) return {};
  Words given;
  for (const auto& endpoint : options->connection.endpoints) given.push_back(endpoint.url());
  auto sites = startup::survey_cluster(*options).sites;
  auto unasked = unasked_client_urls(sites, options->connection.endpoints.front());
  if (!unasked.empty()) {
    options->connection.endpoints = std::move(unasked);
    const auto advertised = startup::survey_cluster(*std::move(options)).sites;
    sites.insert(sites.begin(), advertised.begin(), advertised.end());
  }
  return count_members(sites, given);
}

Words endpoints_beside_default(const StartUp& start) {
  if (!start.loaded.has_default_endpoint) return {};
  auto options = census_options(start.loaded.settings.clusters.front());
  return options ? startup::find_other_members(*std::move(options)) : Words();
}

Result<void> reject_peer_ports(const app::ClusterSettings& cluster) {
  ETCDMON_TRY(auto endpoints, endpoints_of(cluster));
  Loop loop(1);
  net::Resolver resolver(loop.get_executor());
  for (const auto& answer :
       run_on(loop, ask_as_peer_ports(resolver, std::move(endpoints), cluster.tls))) {
    if (!answer.answered()) continue;
    Words urls;
    for (const auto& member : answer.members)
      if (!member.client_urls.empty() && !member.learner)
        urls.push_back(member.client_urls.front());
    std::ranges::sort(urls);
    const auto list = printable_line(fmt::to_string(fmt::join(urls, ",")));
    return command_error("{} is etcd's peer port; use the client port{}", answer.url,
                         urls.empty() ? ", usually 2379" : ": --endpoints=" + shell_word(list));
  }
  return {};
}

}  // namespace etcdmon::cli
