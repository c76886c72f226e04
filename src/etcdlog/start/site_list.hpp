// etcdlog/start/site_list.hpp: finds out which sites there are, from what the known ones say. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "etcdlog/start/facts.hpp"

namespace etcdmon::etcdlog {

/// More than twice the largest cluster that etcd recommends.
inline constexpr std::size_t kMostSites = 16;

/// Whether it is safe to pass to ssh, kubectl and docker.
bool is_host_name(std::string_view host);

/// An endpoint need not be a member's host: it may be a load balancer or a forwarded port. Gives
/// each site that has answered the name, peer URL and host of its member, and removes duplicates.
/// `has_containers`: also removes the sites whose hosts cannot be pods or services.
void attribute_endpoints(std::vector<Site>& sites, bool has_containers);

/// Adds a site for each member that `remembered`, a member list or an --initial-cluster names, and
/// that no site stands for. Returns whether there was one.
bool add_listed_members(std::vector<Site>& sites, std::span<const model::MemberEntry> remembered);

/// Whether the report is about this site, and not about another etcd on the same host.
bool is_report_of(const Site& site, const HostReport& report);

}  // namespace etcdmon::etcdlog
