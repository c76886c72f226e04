#include "etcdlog/start/site_list.hpp"

#include <algorithm>

#include "etcdlog/start/pattern.hpp"
#include "etcdlog/start/situation.hpp"

namespace etcdmon::etcdlog {

namespace {

bool has_host(const SharedList<std::string>& urls, std::string_view host) {
  return std::ranges::any_of(urls, [host](const std::string& url) { return host_in(url) == host; });
}

void attribute(Site& site, bool has_containers) {
  const auto& members = site.client.members;
  const auto own = std::ranges::find(members, site.client.member, &model::MemberEntry::id);
  if (own == members.end() || own->peer_urls.empty()) return;
  site.name = own->name;
  site.peer_url = own->peer_urls.front();
  const auto peer_host = host_in(site.peer_url);
  const auto advertisers = std::ranges::count_if(
      members, [&site](const auto& entry) { return has_host(entry.client_urls, site.host); });
  const bool is_own_host = advertisers == 1 && has_host(own->client_urls, site.host);
  if (has_containers || !(is_own_host || is_loopback_host(peer_host))) site.host = peer_host;
}

bool is_address(std::string_view host) {
  return contains(host, ":") || host.find_first_not_of("0123456789.") == std::string_view::npos;
}

// The first label of a pod's name is enough, since users leave out the rest.
bool is_same_host(std::string_view a, std::string_view b) {
  if (is_loopback_host(a) || is_loopback_host(b)) return is_loopback_host(a) && is_loopback_host(b);
  if (is_address(a) || is_address(b)) return a == b;
  return a.substr(0, a.find('.')) == b.substr(0, b.find('.'));
}

bool stands_for(const Site& site, const model::MemberEntry& entry) {
  const auto& url = entry.peer_urls.front();
  const Subject subject(site, distribution::unknown());
  if (site.peer_url == url) return true;
  if (!site.peer_url.empty() && port_in(site.peer_url) != port_in(url)) return false;
  const auto host = host_in(url);
  const auto own = subject.setting("initial-advertise-peer-urls");
  // An entry that has never started may have been added with a wrong port.
  if (entry.name.empty() && site.host == host && !is_loopback_host(host) &&
      site.client.port != PortState::kAnswers)
    return true;
  if (is_same_host(site.host, host) || (!is_loopback_host(host) && subject.has_address(host)))
    return !own.empty() ? port_in(own.substr(0, own.find(','))) == port_in(url)
                        : site.peer.url.empty() || port_in(site.peer.url) == port_in(url) ||
                              !is_loopback_host(host);
  // Its peer URL may have a name that does not resolve, or the address that the host had before.
  return own == url && subject.setting("name") == entry.name;
}

std::vector<model::MemberEntry> listed_by(const Site& site) {
  auto entries = site.client.members.empty() ? site.peer.members : site.client.members;
  // The settings of a member that works are those of the day it joined.
  const Subject subject(site, distribution::unknown());
  if (!site.client.has_quorum || entries.size() == 1) {
    for (const auto& peer : subject.initial_cluster())
      entries.push_back({{}, peer.name, {peer.url}, {}});
  }
  // The loopback address of another machine is no way to reach it.
  std::erase_if(entries, [&site](const model::MemberEntry& entry) {
    return entry.peer_urls.empty() ||
           (is_loopback_host(host_in(entry.peer_urls.front())) && !is_loopback_host(site.host));
  });
  return entries;
}

}  // namespace

bool is_host_name(std::string_view host) {
  static const Pattern kHost(R"(^[\w:][-\w.:]{0,252}$)");
  return kHost.find(host);
}

void attribute_endpoints(std::vector<Site>& sites, bool has_containers) {
  for (auto& site : sites) attribute(site, has_containers);
  std::ranges::stable_partition(sites, [](const Site& site) { return !site.peer_url.empty(); });
  std::vector<Site> kept;
  for (auto& site : sites) {
    const bool is_repeated = std::ranges::any_of(kept, [&site](const Site& other) {
      return site.peer_url.empty() && site.client.url.empty()
                 ? is_same_host(other.host, site.host)
                 : other.host == site.host &&
                       (other.peer_url == site.peer_url
                            ? !site.peer_url.empty() || other.client.url == site.client.url
                            : site.peer_url.empty() && !is_loopback_host(site.host));
    });
    const bool is_no_container = has_containers && site.peer_url.empty() &&
                                 (is_loopback_host(site.host) || is_address(site.host));
    if (!is_repeated && !is_no_container) kept.push_back(std::move(site));
  }
  sites = std::move(kept);
}

bool add_listed_members(std::vector<Site>& sites, std::span<const model::MemberEntry> remembered) {
  std::vector<model::MemberEntry> entries;
  const bool has_quorum =
      std::ranges::any_of(sites, [](const Site& site) { return site.client.has_quorum; });
  if (!has_quorum) entries.assign(remembered.begin(), remembered.end());
  for (const auto& site : sites) {
    for (auto& entry : listed_by(site)) {
      // The list of a quorum is newer than that of a member which has been away.
      const bool may_be_gone = has_quorum && !site.client.has_quorum && site.peer.members.empty();
      if (!may_be_gone) entries.push_back(std::move(entry));
    }
  }
  const auto before = sites.size();
  for (const auto& entry : entries) {
    if (entry.peer_urls.empty()) continue;
    const auto& url = entry.peer_urls.front();
    const auto known =
        std::ranges::find_if(sites, [&](const Site& site) { return stands_for(site, entry); });
    if (known == sites.end() && (sites.size() >= kMostSites || !is_host_name(host_in(url))))
      continue;
    auto& site =
        known != sites.end() ? *known : sites.emplace_back(Site{.host = std::string(host_in(url))});
    if (site.name.empty()) site.name = entry.name;
    if (site.peer_url.empty()) site.peer_url = url;
    if (site.client.url.empty()) {
      const auto own = std::ranges::find_if(
          entry.client_urls, [&](const auto& each) { return host_in(each) == host_in(url); });
      if (own != entry.client_urls.end()) site.client.url = *own;
    }
  }
  return sites.size() > before;
}

bool is_report_of(const Site& site, const HostReport& report) {
  const Site reported{.report = report};
  const auto own = Subject(reported, distribution::unknown()).peer_url();
  return own.empty() || site.peer_url.empty() || port_in(own) == port_in(site.peer_url) ||
         Subject(reported, distribution::unknown()).name() == site.name;
}

}  // namespace etcdmon::etcdlog
