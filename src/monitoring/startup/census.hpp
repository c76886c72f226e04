// startup/census.hpp: who belongs to the cluster, and where to ask. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "startup/facts.hpp"

namespace etcdmon::startup {

/// More than twice the largest cluster that etcd recommends.
inline constexpr std::size_t kMostSites = 16;

/// Whether it is safe to pass to ssh, kubectl and docker.
bool is_host_name(std::string_view host);

/// The list that the site has answered with on either port, or else that of its database. Only
/// these say who the members are. Settings, logs and the monitor's memory only add places to ask.
const std::vector<model::MemberEntry>& member_list_of(const Site& site);

/// An endpoint need not be a member's host: it may be a load balancer or a forwarded port. Gives
/// each site the name, peer URL and host of the member that answers there or advertises it, and
/// removes duplicates. `has_containers`: marks the sites that cannot be pods or services.
void attribute_endpoints(std::vector<Site>& sites, std::span<const model::MemberEntry> remembered,
                         bool has_containers);

/// Adds a site for each member that `remembered` or one of the sites names, and that no site stands
/// for. Returns whether there was one.
bool add_listed_members(std::vector<Site>& sites, std::span<const model::MemberEntry> remembered);

/// Marks the sites that have turned out to be a second address of another one.
void mark_duplicates(std::vector<Site>& sites);

struct ClientUrl {
  std::string url;
  bool is_guess = false;
};

/// Where the site may serve clients. If nothing says so, it is the port of another member on the
/// site's own host. `usual`: the user's first endpoint. With https there, no URL has http.
std::vector<ClientUrl> client_urls_of(const Site& site, std::span<const Site> all,
                                      std::string_view usual);

/// Whether the report is about this site, and not about another etcd on the same host.
bool is_report_of(const Site& site, const HostReport& report);

}  // namespace etcdmon::startup
