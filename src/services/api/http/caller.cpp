#include "api/http/caller.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::api {

const Caller& Caller::unrestricted() {
  static const Caller kUnrestricted(true, true);
  return kUnrestricted;
}

const Caller& Caller::visitor() {
  static const Caller kVisitor(false, true);
  return kVisitor;
}

const Caller& Caller::unauthenticated() {
  static const Caller kUnauthenticated(false, false);
  return kUnauthenticated;
}

Caller Caller::anonymous(std::string role, std::shared_ptr<const auth::Roles> roles,
                         ReadOnly read_only) {
  auto caller = visitor();
  caller.identity_.roles = {std::move(role)};
  caller.roles_ = std::move(roles);
  caller.read_only_ = read_only;
  return caller;
}

Caller::Caller(auth::Identity identity, std::shared_ptr<const auth::Roles> roles,
               ReadOnly read_only)
    : has_credential_(true),
      read_only_(read_only),
      identity_(std::move(identity)),
      roles_(std::move(roles)) {}

bool Caller::may(auth::Action action, std::string_view cluster) const {
  if (read_only_ != ReadOnly::kNo && action != auth::Action::kRead) return false;
  return unrestricted_ || (roles_ && roles_->allow(identity_, action, cluster));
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

std::vector<std::string> Caller::listed(const std::vector<std::string>& clusters) const {
  return sees_public_part_ ? clusters : visible(clusters);
}

std::string Caller::author(std::string claimed) const {
  const bool is_shared =
      identity_.how == auth::Proof::kLocalToken || identity_.how == auth::Proof::kLink;
  if (!has_credential_ || is_shared) return claimed;
  return identity_.subject;
}

std::string_view Caller::why_read_only() const {
  switch (read_only_) {
    case ReadOnly::kPlainHttp:
      return "a credential that is sent over plain HTTP from another address can only read: set "
             "`api.tls`, use an SSH tunnel, or set `api.auth.allow_plain_http` if a proxy "
             "terminates TLS";
    case ReadOnly::kUnknownHost:
      return "without a credential, a request to this host name can only read: use a token, use "
             "the monitor's IP address, or set `alerts.external_url` to this name";
    case ReadOnly::kCrossSite:
      return "pages from other sites can only read: the request's Origin is not this server";
    case ReadOnly::kNo:
      break;
  }
  return {};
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
