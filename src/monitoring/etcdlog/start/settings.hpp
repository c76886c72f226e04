// etcdlog/start/settings.hpp: the settings of etcd that a diagnosis may know, and their values.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::etcdlog {

/// Values by the name of the flag, without dashes.
using Settings = std::map<std::string, std::string, std::less<>>;

/// Logs, units and manifests may contain secrets, so no other setting is kept or printed.
std::span<const std::string_view> printable_settings();
/// Ignores a setting that is not printable, and a value that is empty or has an unknown variable.
void keep_setting(Settings& settings, std::string_view name, std::string_view value);
/// "ETCD_DATA_DIR" for "data-dir".
std::string variable_of(std::string_view setting);

/// An item of --initial-cluster.
struct ListedPeer {
  std::string name;
  std::string url;

  auto operator<=>(const ListedPeer&) const = default;
};
using PeerList = std::vector<ListedPeer>;

/// At most 64 items.
PeerList parse_peer_list(std::string_view text);
std::string to_text(const PeerList& list);
/// Whatever their order.
bool are_same_peers(PeerList a, PeerList b);

std::vector<std::string> split_urls(std::string_view text);
/// Of a URL or of "host:port", without the brackets of IPv6.
std::string_view host_in(std::string_view url);
/// Empty: it has none.
std::string_view port_in(std::string_view url);
bool is_loopback_host(std::string_view host);

}  // namespace etcdmon::etcdlog
