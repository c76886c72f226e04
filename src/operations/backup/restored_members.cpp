#include "backup/restored_members.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"
#include "base/printable_text.hpp"
#include "model/texts.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::backup {

namespace {

using model::MemberEntry;

// Every host has a loopback address, so only its port tells members apart.
bool is_at(const MemberEntry& member, const std::string& url) {
  const auto wanted = net::parse_endpoint(url);
  const auto is_same = [&wanted](const std::string& own) {
    const auto endpoint = net::parse_endpoint(own);
    return wanted && endpoint && endpoint->host == wanted->host &&
           (!net::is_loopback(wanted->host) || endpoint->port == wanted->port);
  };
  return std::ranges::any_of(member.peer_urls, is_same) ||
         std::ranges::any_of(member.client_urls, is_same);
}

const MemberEntry* member_at(const std::vector<MemberEntry>& members, const std::string& url) {
  const auto found = std::ranges::find_if(
      members, [&url](const MemberEntry& member) { return is_at(member, url); });
  return found == members.end() ? nullptr : &*found;
}

}  // namespace

RestoredMembers::RestoredMembers(std::vector<MemberEntry> old, std::vector<MemberEntry> restored)
    : old_(std::move(old)), restored_(std::move(restored)) {
  std::erase_if(old_, [](const MemberEntry& member) {
    return member.learner || member.name.empty() || member.peer_urls.empty();
  });
  for (const auto& member : old_) {
    const auto replaces = [&member](const MemberEntry& each) {
      return is_at(member, each.peer_urls.front());
    };
    if (std::ranges::none_of(restored_, replaces)) left_out_.push_back(member);
  }
  std::ranges::sort(left_out_, {}, &MemberEntry::name);
}

std::string RestoredMembers::about_left_out() const {
  if (left_out_.empty()) return {};
  std::vector<std::string> names;
  for (const auto& member : left_out_)
    names.push_back(printable_line(fmt::format("{} ({})", member.name, host_of(member))));
  if (leaves_out_all()) {
    return fmt::format(
        "This restore creates a second cluster, and does not change {}. If this is a rehearsal, "
        "leave etcd running there. Otherwise clients must not reach both clusters.",
        model::join_names(names));
  }
  return fmt::format("This restore leaves out {}. If etcd runs there with the old data, {}.",
                     model::join_names(names),
                     2 * left_out_.size() > old_.size()
                         ? "it forms a second cluster that accepts writes"
                         : "its clients get errors or stale data");
}

std::string RestoredMembers::client_url(const MemberEntry& member) const {
  if (!member.client_urls.empty()) return member.client_urls.front();
  const auto* const before = member_at(old_, member.peer_urls.front());
  if (before != nullptr && !before->client_urls.empty()) return before->client_urls.front();
  auto endpoint = net::parse_endpoint(member.peer_urls.front());
  if (!endpoint) return member.name;
  endpoint->port = 2379;
  if (!old_.empty() && !old_.front().client_urls.empty()) {
    const auto usual = net::parse_endpoint(old_.front().client_urls.front()).value_or(*endpoint);
    endpoint->tls = usual.tls;
    endpoint->port = usual.port;
  }
  return endpoint->url();
}

bool RestoredMembers::knows_client_urls() const {
  const auto has_some = [](const MemberEntry& member) { return !member.client_urls.empty(); };
  return std::ranges::any_of(old_, has_some) || std::ranges::any_of(restored_, has_some);
}

std::vector<std::string> RestoredMembers::client_urls() const {
  std::vector<std::string> urls;
  for (const auto& member : restored_) urls.push_back(client_url(member));
  return urls;
}

std::vector<std::string> RestoredMembers::replace_endpoints(
    const std::vector<std::string>& configured) const {
  std::vector<std::string> endpoints;
  for (const auto& member : restored_) {
    const auto is_its_own = [&member](const std::string& url) { return is_at(member, url); };
    if (member_at(old_, member.peer_urls.front()) == nullptr &&
        std::ranges::none_of(configured, is_its_own))
      endpoints.push_back(client_url(member));
  }
  for (const auto& url : configured)
    if (member_at(left_out_, url) == nullptr) endpoints.push_back(url);
  return endpoints.empty() ? client_urls() : endpoints;
}

}  // namespace etcdmon::backup
