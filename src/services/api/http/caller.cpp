#include "api/http/caller.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::api {

const Caller& Caller::unrestricted() {
  static const Caller kUnrestricted(true);
  return kUnrestricted;
}

const Caller& Caller::unauthenticated() {
  static const Caller kUnauthenticated(false);
  return kUnauthenticated;
}

Caller::Caller(auth::Identity identity, std::shared_ptr<const auth::Roles> roles)
    : identity_(std::move(identity)), roles_(std::move(roles)) {}

bool Caller::may(auth::Action action, std::string_view cluster) const {
  return unrestricted_ || (identity_ && roles_->allow(*identity_, action, cluster));
}

bool Caller::may_somewhere(auth::Action action, const std::vector<std::string>& clusters) const {
  return may(action, "") || std::ranges::any_of(clusters, [&](const std::string& cluster) {
           return may(action, cluster);
         });
}

std::vector<std::string> Caller::visible(const std::vector<std::string>& clusters) const {
  std::vector<std::string> visible;
  for (const auto& cluster : clusters) {
    if (may_see(cluster)) visible.push_back(cluster);
  }
  return visible;
}

net::Response forbidden(const net::Request& request, auth::Action action, std::string_view where) {
  auto response = net::problem(403, net::reason_phrase(403),
                               fmt::format("this requires a role with the permission \"{}\"{}{}",
                                           name_of(action), where.empty() ? "" : " ", where),
                               request.path);
  response.headers.push_back({"Cache-Control", "no-store"});
  return response;
}

}  // namespace etcdmon::api
