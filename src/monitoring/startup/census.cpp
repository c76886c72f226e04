#include "startup/census.hpp"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "etcdlog/start/pattern.hpp"
#include "startup/subject.hpp"

namespace etcdmon::startup {

namespace {

using etcdlog::contains;
using etcdlog::Pattern;
using Entries = std::vector<model::MemberEntry>;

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

// An endpoint that does not answer belongs to the only member that advertises it.
void attribute_by_url(Site& site, std::span<const model::MemberEntry> members,
                      bool has_containers) {
  if (!site.peer_url.empty() || site.client.url.empty()) return;
  const auto advertises = [&site](const model::MemberEntry& entry) {
    return !entry.peer_urls.empty() &&
           is_loopback_host(host_in(entry.peer_urls.front())) == is_loopback_host(site.host) &&
           std::ranges::any_of(entry.client_urls, [&site](const std::string& url) {
             const auto host = host_in(url);
             return port_in(url) == port_in(site.client.url) &&
                    (host == site.host || (is_same_host(host, site.host) &&
                                           (host == "localhost" || site.host == "localhost")));
           });
  };
  if (std::ranges::count_if(members, advertises) != 1) return;
  const auto& entry = *std::ranges::find_if(members, advertises);
  site.name = entry.name;
  site.peer_url = entry.peer_urls.front();
  if (has_containers) site.host = host_in(site.peer_url);
}

// Its peer URL may have a name that does not resolve, or the address that the host had before.
bool is_same_member(const Subject& subject, const model::MemberEntry& entry) {
  if (is_loopback_host(host_in(entry.peer_urls.front())) || entry.name == "default") return false;
  const bool has_name =
      !entry.name.empty() && subject.setting("name") == entry.name &&
      std::ranges::count(subject.initial_cluster(), entry.name, &ListedPeer::name) < 2;
  return has_name || (!entry.id.none() && entry.id == subject.id());
}

// It has asked to join, and the list has an entry that is not the one that it expects.
bool was_added_as(const Subject& subject, const model::MemberEntry& entry) {
  return entry.name.empty() && subject.site().peer_url.empty() &&
         subject.start().failed_with("error validating peerURLs") &&
         std::ranges::count(subject.initial_cluster(), entry.peer_urls.front(), &ListedPeer::url) ==
             0;
}

bool stands_for(const Site& site, const model::MemberEntry& entry) {
  const auto& url = entry.peer_urls.front();
  const Subject subject(site, distribution::unknown());
  if (site.is_only_address) return false;
  if (site.peer_url == url) return true;
  // All loopback addresses lead to one host, but each can have a member of its own.
  if (host_in(site.peer_url).starts_with("127.") && host_in(url).starts_with("127.")) return false;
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
  return false;
}

// The settings of a member that works are those of the day it joined.
Entries places_named_by(const Site& site) {
  auto entries = member_list_of(site);
  const Subject subject(site, distribution::unknown());
  if (entries.empty()) {
    entries = site.report.db_hints;
    for (const auto& url : subject.known_peers()) entries.push_back({{}, {}, {url}, {}});
  }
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

void add_new(auto& items, const auto& item) {
  if (std::ranges::count(items, item) == 0) items.push_back(item);
}

// `cluster`: the one that has answered with this entry, or none.
void add_entry(std::vector<Site>& sites, const model::MemberEntry& entry, ClusterId cluster) {
  const auto& url = entry.peer_urls.front();
  auto known = std::ranges::find(sites, url, &Site::peer_url);
  if (known == sites.end() || known->is_only_address)
    known = std::ranges::find_if(sites, [&](const Site& site) { return stands_for(site, entry); });
  if (known == sites.end()) {
    known = std::ranges::find_if(sites, [&](const Site& site) {
      const Subject subject(site, distribution::unknown());
      return !site.is_only_address &&
             (is_same_member(subject, entry) || (!cluster.none() && was_added_as(subject, entry)));
    });
  }
  if (known == sites.end() && (sites.size() >= kMostSites || !is_host_name(host_in(url)))) return;
  auto& site =
      known != sites.end() ? *known : sites.emplace_back(Site{.host = std::string(host_in(url))});
  if (site.name.empty()) site.name = entry.name;
  if (site.peer_url.empty()) site.peer_url = url;
  if (!cluster.none()) add_new(site.listed_by, cluster);
  // Requests carry the user's login, so a list that is not authenticated must not choose the host.
  for (const auto& each : entry.client_urls)
    if (host_in(each) == host_in(url)) add_new(site.client_urls, each);
}

std::string url_at(std::string_view like, std::string_view host, std::string_view port) {
  return fmt::format(fmt::runtime(contains(host, ":") ? "{}://[{}]:{}" : "{}://{}:{}"),
                     like.starts_with("https") ? "https" : "http", host, port);
}

// From this machine, the addresses in the settings of a container mean nothing.
void add_container_urls(std::vector<ClientUrl>& urls, const Site& site, const std::string& own) {
  for (const auto& [inside, port, address] : site.report.published) {
    const bool is_any = address.empty() || address == "0.0.0.0" || address == "::";
    if (inside == fmt::format("{}/tcp", port_in(own)))
      urls.push_back({url_at(own, is_any ? "localhost" : address, port), true});
  }
  for (const auto& address : site.report.container_addresses)
    urls.push_back({url_at(own, address, port_in(own)), true});
}

std::string own_client_url(const Site& site) {
  const Subject subject(site, distribution::unknown());
  for (const auto* const name : {"advertise-client-urls", "listen-client-urls"})
    if (const auto urls = split_urls(subject.setting(name)); !urls.empty()) return urls.front();
  return site.client_urls.empty() ? std::string() : site.client_urls.front();
}

}  // namespace

bool is_host_name(std::string_view host) {
  static const Pattern kHost(R"(^[\w:][-\w.:]{0,252}$)");
  return kHost.find(host);
}

const std::vector<model::MemberEntry>& member_list_of(const Site& site) {
  return !site.client.members.empty() ? site.client.members
         : !site.peer.members.empty() ? site.peer.members
                                      : site.report.db_members;
}

void attribute_endpoints(std::vector<Site>& sites, std::span<const model::MemberEntry> remembered,
                         bool has_containers) {
  for (auto& site : sites) attribute(site, has_containers);
  for (auto& site : sites) {
    for (const auto& lister : sites) attribute_by_url(site, member_list_of(lister), has_containers);
    attribute_by_url(site, remembered, has_containers);
  }
  std::ranges::stable_partition(
      sites, [](const Site& site) { return site.client.port == PortState::kAnswers; });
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
    // Another port of a member's host may be a mistake of the user, so it stays in the list.
    site.is_only_address = is_no_container || is_repeated;
    if (!is_repeated || (site.peer_url.empty() && !site.client.url.empty()))
      kept.push_back(std::move(site));
  }
  sites = std::move(kept);
}

bool add_listed_members(std::vector<Site>& sites, std::span<const model::MemberEntry> remembered) {
  const auto before = sites.size();
  const bool has_quorum =
      std::ranges::any_of(sites, [](const Site& site) { return site.client.has_quorum; });
  // The lists that members answer with come first, since they decide whom a site stands for.
  for (const bool is_answer : {true, false}) {
    for (std::size_t i = 0; i < before; ++i) {
      const Subject lister(sites[i], distribution::unknown());
      // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): add_entry() moves the sites
      const auto answered = lister.answered_members();
      const auto cluster = lister.cluster();
      // The list of a quorum is newer than that of a member which has been away.
      if (has_quorum && !sites[i].client.has_quorum && sites[i].peer.members.empty()) continue;
      for (const auto& entry : places_named_by(sites[i]))
        if ((std::ranges::count(answered, entry) > 0) == is_answer)
          add_entry(sites, entry, is_answer ? cluster : ClusterId());
    }
  }
  for (const auto& entry : remembered)
    if (!has_quorum && !entry.peer_urls.empty()) add_entry(sites, entry, {});
  return sites.size() > before;
}

void mark_duplicates(std::vector<Site>& sites) {
  for (auto& site : sites) {
    const auto& report = site.report;
    const auto is_better = [&](const Site& other) {
      const bool is_same_installation =
          !report.hostname.empty() && !report.addresses.empty() &&
          std::tie(report.hostname, report.addresses, report.service, report.data) ==
              std::tie(other.report.hostname, other.report.addresses, other.report.service,
                       other.report.data);
      // With its default peer URL, nothing else links a published port to its service.
      const bool is_same_container = !report.container_addresses.empty() &&
                                     report.container_addresses == other.report.container_addresses;
      return &other != &site && !other.is_only_address &&
             (is_same_installation || is_same_container) && other.client.port >= site.client.port &&
             (site.peer_url.empty() || site.peer_url == other.peer_url);
    };
    if (std::ranges::any_of(sites, is_better)) site.is_only_address = true;
  }
  // A published port that has turned out to be that of a container is no address of its own.
  const auto all = sites;
  std::erase_if(sites, [&all](const Site& site) {
    return site.is_only_address && std::ranges::any_of(all, [&site](const Site& other) {
             return std::ranges::count(other.report.published, port_in(site.client.url),
                                       &PublishedPort::port) > 0;
           });
  });
}

std::vector<ClientUrl> client_urls_of(const Site& site, std::span<const Site> all,
                                      std::string_view usual) {
  std::vector<ClientUrl> urls;
  if (site.is_only_address) return urls;
  for (const auto& url : site.client_urls) urls.push_back({url});
  const Subject subject(site, distribution::unknown());
  for (const auto* const name : {"advertise-client-urls", "listen-client-urls"}) {
    for (const auto& url : split_urls(subject.setting(name))) {
      const auto host = host_in(url);
      if (is_loopback_host(host) ? site.report.is_local : subject.has_address(host))
        urls.push_back({url});
    }
  }
  auto like = own_client_url(site);
  if (!like.empty()) add_container_urls(urls, site, like);
  for (const auto& other : all)
    if (like.empty()) like = own_client_url(other);
  if (like.empty()) like = usual;
  // Members on one machine have different ports.
  if (urls.empty() && (site.client.url.empty() || site.client.is_guess) && !port_in(like).empty() &&
      (site.peer_url.empty() || !is_loopback_host(site.host)))
    urls.push_back({url_at(like, site.host, port_in(like)), true});
  std::erase_if(urls, [usual](const ClientUrl& each) {
    return usual.starts_with("https") && !each.url.starts_with("https");
  });
  return urls;
}

bool is_report_of(const Site& site, const HostReport& report) {
  const Site reported{.report = report};
  const Subject subject(reported, distribution::unknown());
  const auto own = subject.peer_url();
  return own.empty() || site.peer_url.empty() || site.name.empty() ||
         port_in(own) == port_in(site.peer_url) || subject.name() == site.name;
}

}  // namespace etcdmon::startup
