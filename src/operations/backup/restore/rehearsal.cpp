#include "backup/restore/rehearsal.hpp"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "etcd/address_book.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::backup {

namespace {

// Empty if it is not a URL.
std::string host_in_url(const std::string& url) {
  const auto endpoint = net::parse_endpoint(url);
  return endpoint ? to_lower(endpoint->host) : std::string();
}

}  // namespace

Result<std::vector<model::MemberEntry>> test_members(const TestHosts& hosts) {
  constexpr std::uint16_t kPeerPort = 2380;
  const auto invalid = [](const std::string& why) {
    return Error{ErrorCode::kInvalidArgument, "--rehearse: " + printable_line(why)};
  };
  if (!hosts.peers.empty() && hosts.peers.size() != hosts.names.size())
    return invalid("--initial-cluster must have one member for each host, in the same order");
  std::vector<model::MemberEntry> members;
  std::set<std::string> seen;
  for (const auto& name : hosts.names) {
    auto client = net::parse_endpoint(name);
    if (!client || name.find_first_of("=@") != std::string::npos)
      return invalid(fmt::format("\"{}\" is not a host or a client URL", name));
    if (!seen.insert(host_in_url(name)).second)
      return invalid(fmt::format("{} is named twice; each member needs a host", client->host));
    if (!client->scheme_given) client->tls = hosts.uses_tls;
    auto peer = *client;
    peer.port = kPeerPort;
    auto member = hosts.peers.empty()
                      ? model::MemberEntry{.name = client->host, .peer_urls = {peer.url()}}
                      : hosts.peers[members.size()];
    member.client_urls = {client->url()};
    members.push_back(std::move(member));
  }
  return members;
}

void RealCluster::add(const std::vector<std::string>& urls) {
  const auto is_local = [](const std::string& url) { return etcd::is_local_address(url); };
  has_local_url_ = has_local_url_ || (!urls.empty() && std::ranges::all_of(urls, is_local));
  for (const auto& url : urls) {
    const auto endpoint = net::parse_endpoint(url);
    if (endpoint && !is_local(url) && std::ranges::count(urls_, endpoint->url()) == 0)
      urls_.push_back(endpoint->url());
  }
}

void RealCluster::add_endpoints(const std::vector<std::string>& endpoints) {
  for (const auto& url : endpoints) add({url});
}

void RealCluster::add_members(const std::vector<model::MemberEntry>& members) {
  for (const auto& member : members) {
    std::vector<std::string> urls = member.peer_urls;
    urls.insert(urls.end(), member.client_urls.begin(), member.client_urls.end());
    add(urls);
  }
}

std::vector<std::string> RealCluster::hosts() const {
  std::set<std::string> hosts;
  for (const auto& url : urls_) hosts.insert(host_in_url(url));
  return {hosts.begin(), hosts.end()};
}

Result<void> RealCluster::require_separate(const std::vector<model::MemberEntry>& tested) const {
  const auto real = hosts();
  for (const auto& member : tested) {
    for (const auto* const urls : {&member.client_urls, &member.peer_urls}) {
      for (const auto& url : *urls) {
        const auto host = host_in_url(url);
        if (std::ranges::count(real, host) == 0 && !(has_local_url_ && etcd::is_local_address(url)))
          continue;
        return Error{ErrorCode::kFailedPrecondition,
                     fmt::format("--rehearse: {} is a host of the real cluster, according to its "
                                 "endpoints or backups. Rehearse on other hosts",
                                 printable_line(host))};
      }
    }
  }
  return {};
}

// Only the real cluster knows whether it has had writes since, so this is an upper limit.
std::string describe_exposure(const BackupRecord& backup, const std::string& taken_at,
                              WallTime now) {
  if (backup.taken_at == WallTime() || backup.taken_at > now) {
    return fmt::format("any changes after revision {}; the age of this data is unknown",
                       backup.revision);
  }
  return fmt::format("at most {} of changes, from {} until the plan was made",
                     human_duration(now - backup.taken_at), taken_at);
}

}  // namespace etcdmon::backup
