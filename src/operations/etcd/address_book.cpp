#include "etcd/address_book.hpp"

#include <algorithm>

#include "net/endpoint.hpp"

namespace etcdmon::etcd {

namespace {

// Members that were replaced stay in the answers, so their number needs a limit.
constexpr std::size_t kMostAnswers = 16;

std::string authority_of(const std::string& url) {
  const auto endpoint = net::parse_endpoint(url);
  return endpoint ? endpoint->authority() : url;
}

bool has_address(const std::vector<std::string>& urls, const std::string& url) {
  return std::ranges::any_of(urls, [&](const auto& each) { return same_authority(each, url); });
}

}  // namespace

bool is_local_address(const std::string& url) {
  const auto endpoint = net::parse_endpoint(url);
  return endpoint && (net::is_loopback(endpoint->host) || endpoint->host == "0.0.0.0" ||
                      endpoint->host == "::");
}

bool same_authority(const std::string& a, const std::string& b) {
  const auto left = net::parse_endpoint(a);
  const auto right = net::parse_endpoint(b);
  return left && right && left->host == right->host && left->port == right->port;
}

bool AddressBook::add_answer(const std::string& url, MemberId member) {
  auto& known = answers_[authority_of(url)].members;
  if (std::ranges::find(known, member) != known.end()) return false;
  if (known.size() == kMostAnswers) known.erase(known.begin());
  known.push_back(member);
  return true;
}

bool AddressBook::add_foreign_answer(const std::string& url) {
  return !std::exchange(answers_[authority_of(url)].foreign, true);
}

bool AddressBook::is_advertised_by_several(const std::string& url) const {
  return std::ranges::count_if(members_, [&url](const model::MemberEntry& member) {
           return has_address(member.client_urls, url);
         }) > 1;
}

std::vector<std::string> AddressBook::candidates(const model::MemberEntry& member) const {
  const auto is_usable = [this](const std::string& url) {
    return !is_local_address(url) && !is_advertised_by_several(url);
  };
  std::vector<std::string> urls;
  if (std::ranges::none_of(member.client_urls, is_usable)) {
    for (const auto& client_url : member.client_urls) {
      for (const auto& peer_url : member.peer_urls) {
        auto client = net::parse_endpoint(client_url);
        const auto peer = net::parse_endpoint(peer_url);
        if (!client || !peer || is_local_address(peer_url)) continue;
        client->host = peer->host;
        if (!has_address(urls, client->url())) urls.push_back(client->url());
      }
    }
  }
  urls.insert(urls.end(), member.client_urls.begin(), member.client_urls.end());
  return urls;
}

AddressKind AddressBook::kind_of(const std::string& url) const {
  const auto claims = std::ranges::count_if(members_, [&](const model::MemberEntry& member) {
    return has_address(candidates(member), url);
  });
  if (claims > 1) return AddressKind::kShared;
  const auto found = answers_.find(authority_of(url));
  if (found == answers_.end()) return AddressKind::kExclusive;
  const auto answered = std::ranges::count_if(members_, [&](const model::MemberEntry& member) {
    return std::ranges::count(found->second.members, member.id) > 0;
  });
  if (claims == 0 && answered > 1) return AddressKind::kShared;
  // Another cluster at an advertised address may be that member after it has lost its data.
  const bool is_advertised =
      !is_local_address(url) && std::ranges::any_of(members_, [&url](const auto& member) {
        return has_address(member.client_urls, url);
      });
  const bool is_foreign = found->second.foreign && answered == 0 && !is_advertised;
  return is_foreign ? AddressKind::kForeign : AddressKind::kExclusive;
}

std::vector<std::string> AddressBook::own_addresses(const model::MemberEntry& member) const {
  auto urls = candidates(member);
  std::erase_if(urls, [this](const auto& url) { return kind_of(url) != AddressKind::kExclusive; });
  return urls;
}

bool AddressBook::has_answered_at_own_address(const model::MemberEntry& member) const {
  return std::ranges::any_of(own_addresses(member), [&](const std::string& url) {
    const auto found = answers_.find(authority_of(url));
    return found != answers_.end() && std::ranges::count(found->second.members, member.id) > 0;
  });
}

}  // namespace etcdmon::etcd
