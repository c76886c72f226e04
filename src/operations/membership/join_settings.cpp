#include "membership/join_settings.hpp"

#include <algorithm>
#include <cctype>
#include <optional>

#include <boost/asio/ip/address.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "net/endpoint.hpp"

namespace etcdmon::membership {

namespace {

std::string joined(const std::vector<std::string>& urls) {
  return fmt::format("{}", fmt::join(urls, ","));
}

// etcd listens on addresses only, not on host names.
std::string listen_urls(const std::vector<std::string>& advertised) {
  std::vector<std::string> urls;
  for (const auto& url : advertised) {
    auto endpoint = net::parse_endpoint(url);
    if (!endpoint) continue;
    boost::system::error_code is_name;
    boost::asio::ip::make_address(endpoint->host, is_name);
    if (is_name) endpoint->host = "0.0.0.0";
    urls.push_back(endpoint->url());
  }
  return joined(urls);
}

std::vector<std::string> labels_of(std::string_view host) {
  std::vector<std::string> labels{""};
  for (const char c : host) {
    if (c == '.')
      labels.emplace_back();
    else
      labels.back() += c;
  }
  return labels;
}

// Clients may have a network or a domain of their own: if 10.1.0.1 has the client address 10.2.0.1,
// then 10.1.0.2 has 10.2.0.2. nullopt: `host` differs in what these addresses have in common.
std::optional<std::string> client_host_like(const std::string& peer, const std::string& client,
                                            const std::string& host) {
  const auto from = labels_of(peer);
  const auto to = labels_of(client);
  auto labels = labels_of(host);
  if (from.size() != to.size() || from.size() != labels.size()) return std::nullopt;
  for (std::size_t i = 0; i < labels.size(); ++i) {
    if (from[i] == to[i]) continue;
    if (labels[i] != from[i]) return std::nullopt;
    labels[i] = to[i];
  }
  return fmt::format("{}", fmt::join(labels, "."));
}

// As the other members derive theirs from their peer URLs; else the hosts of the peer URLs. The
// continued replacement of a member that was removed does not know the old ones.
std::vector<std::string> client_urls_of(const NewMember& joining, const etcd::ClusterState& state) {
  if (!joining.client_urls.empty()) return joining.client_urls;
  net::Endpoint usual{.tls = false, .host = {}, .port = 2379, .scheme_given = true};
  net::Endpoint known_peer{.port = 2380};
  for (const auto& member : state.members) {
    if (member.client_urls.empty() || member.peer_urls.empty()) continue;
    if (auto known = net::parse_endpoint(member.client_urls.front())) usual = *std::move(known);
    if (auto peer = net::parse_endpoint(member.peer_urls.front())) known_peer = *std::move(peer);
    break;
  }
  std::vector<std::string> urls;
  for (const auto& url : joining.peer_urls) {
    const auto peer = net::parse_endpoint(url);
    if (!peer) continue;
    auto client = usual;
    client.host = client_host_like(known_peer.host, usual.host, peer->host).value_or(peer->host);
    // On the same machine, each member has ports of its own.
    if (peer->host == known_peer.host)
      client.port = static_cast<std::uint16_t>(peer->port + usual.port - known_peer.port);
    urls.push_back(client.url());
  }
  return urls;
}

std::string initial_cluster(const NewMember& joining, const etcd::ClusterState& state) {
  std::vector<std::string> entries;
  for (const auto& member : state.members) {
    const bool is_new = std::ranges::is_permutation(member.peer_urls, joining.peer_urls);
    const auto name = is_new ? joining.name : member.name.empty() ? to_hex(member.id) : member.name;
    for (const auto& url : member.peer_urls) entries.push_back(fmt::format("{}={}", name, url));
  }
  return joined(entries);
}

}  // namespace

std::string JoinSetting::variable() const {
  std::string name = "ETCD_";
  for (const char c : flag)
    name += c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return name;
}

std::vector<JoinSetting> join_settings(const NewMember& joining, const etcd::ClusterState& state,
                                       std::string_view data_dir, bool on_loopback) {
  const auto client_urls = client_urls_of(joining, state);
  auto listens = listen_urls(client_urls);
  auto local = net::parse_endpoint(listens.substr(0, listens.find(',')));
  if (on_loopback && local && local->host != "0.0.0.0" && local->host != "127.0.0.1") {
    local->host = "127.0.0.1";
    listens = fmt::format("{},{}", local->url(), listens);
  }
  return {{"name", joining.name},
          {"data-dir", std::string(data_dir)},
          {"initial-advertise-peer-urls", joined(joining.peer_urls)},
          {"listen-peer-urls", listen_urls(joining.peer_urls)},
          {"advertise-client-urls", joined(client_urls)},
          {"listen-client-urls", listens},
          {"initial-cluster", initial_cluster(joining, state)},
          {"initial-cluster-state", "existing"}};
}

}  // namespace etcdmon::membership
