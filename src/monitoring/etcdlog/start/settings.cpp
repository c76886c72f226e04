#include "etcdlog/start/settings.hpp"

#include <algorithm>
#include <array>

#include <boost/algorithm/string/case_conv.hpp>
#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/url.hpp"

namespace etcdmon::etcdlog {

namespace {

constexpr std::size_t kMostPeers = 64;
constexpr std::size_t kLongestValue = 8192;

}  // namespace

std::span<const std::string_view> printable_settings() {
  static constexpr auto kNames = std::to_array<std::string_view>(
      {"name", "data-dir", "wal-dir", "listen-peer-urls", "listen-client-urls",
       "initial-advertise-peer-urls", "advertise-client-urls", "initial-cluster",
       "initial-cluster-state", "initial-cluster-token", "discovery-srv", "force-new-cluster",
       "peer-cert-file", "peer-key-file", "peer-trusted-ca-file", "cert-file", "key-file",
       "trusted-ca-file"});
  return kNames;
}

void keep_setting(Settings& settings, std::string_view name, std::string_view value) {
  // What follows a space belongs to the command line around the setting, unless it is a path.
  if (!value.starts_with('/')) value = value.substr(0, value.find(' '));
  if (value.empty() || value.size() > kLongestValue ||
      value.find_first_of("$`") != std::string_view::npos ||
      std::ranges::count(printable_settings(), name) == 0)
    return;
  settings.insert_or_assign(std::string(name), printable_line(value));
}

std::string variable_of(std::string_view setting) {
  auto variable = "ETCD_" + boost::algorithm::to_upper_copy(std::string(setting));
  std::ranges::replace(variable, '-', '_');
  return variable;
}

std::vector<std::string> split_urls(std::string_view text) {
  std::vector<std::string> items;
  while (!text.empty() && items.size() < kMostPeers) {
    const auto item = text.substr(0, text.find(','));
    if (!item.empty()) items.emplace_back(item);
    text.remove_prefix(std::min(text.size(), item.size() + 1));
  }
  return items;
}

PeerList parse_peer_list(std::string_view text) {
  PeerList list;
  for (const auto& item : split_urls(text)) {
    if (const auto sign = item.find('='); sign != std::string::npos)
      list.push_back({item.substr(0, sign), item.substr(sign + 1)});
  }
  return list;
}

std::string to_text(const PeerList& list) {
  std::string text;
  for (const auto& [name, url] : list)
    text += fmt::format("{}{}={}", text.empty() ? "" : ",", name, url);
  return text;
}

bool are_same_peers(PeerList a, PeerList b) {
  std::ranges::sort(a);
  std::ranges::sort(b);
  return a == b;
}

std::string_view host_in(std::string_view url) {
  return split_url(url).host;
}

std::string_view port_in(std::string_view url) {
  return split_url(url).port;
}

bool is_loopback_host(std::string_view host) {
  return host == "localhost" || host == "::1" || host.starts_with("127.");
}

}  // namespace etcdmon::etcdlog
