// api/access/login.hpp: endpoints for browser logins, with a link, a password or OIDC.
#pragma once

#include <string>
#include <string_view>

#include "api/access/access_control.hpp"
#include "api/access/issuers.hpp"
#include "api/http/http_router.hpp"
#include "api/http/public_url.hpp"
#include "async/task.hpp"
#include "auth/login_links.hpp"
#include "base/clock.hpp"

namespace etcdmon::api {

/// Threads:  the loop only.
/// Lifetime: outlives the router that it was added to; so do the references. No request reaches it
///           before AccessControl::enable().
class Login {
 public:
  Login(AccessControl& access, Issuers& issuers, const ViewSource& views, const Clock& clock,
        PublicUrl url)
      : access_(access), issuers_(issuers), views_(views), clock_(clock), url_(std::move(url)) {}

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> show_form(const net::Request& request);
  Task<net::Response> log_in_with_password(const net::Request& request);
  Task<net::Response> handle_callback(const net::Request& request);
  net::Response create_link(const net::Request& request, const Caller& caller);
  net::Response log_in_with_link(const net::Request& request);
  net::Response show_logout(const net::Request& request) const;
  net::Response log_out(const net::Request& request, const Caller& caller);
  net::Response show_identity(const Caller& caller) const;

  bool has_browser_login(std::size_t issuer) const;
  /// The client may be unauthenticated, so only the audit log gets the reason, which may name
  /// internal addresses.
  net::Response unreachable(const net::Request& request, std::size_t issuer, std::string_view why);
  Task<net::Response> redirect_to_issuer(const net::Request& request, std::size_t issuer);
  Task<Result<auth::Claims>> verified(std::size_t issuer, const auth::OidcLogin& login,
                                      std::string id_token);
  Task<Result<auth::Identity>> redeem(const net::Request& request, const auth::OidcLogin& login);
  auth::OidcLogin::Client client_of(const net::Request& request, std::size_t issuer) const;
  net::Response start_session(const net::Request& request, const auth::Identity& who,
                              std::string_view issuer, std::string_view next);
  /// With a button that logs out, if the browser has a session.
  net::Response login_page(const net::Request& request, int status, std::string_view alert) const;
  /// The login page for browsers, a problem document for programs.
  net::Response refuse(const net::Request& request, int status, std::string_view why) const;

  AccessControl& access_;
  Issuers& issuers_;
  const ViewSource& views_;
  const Clock& clock_;
  PublicUrl url_;
  auth::LoginLinks links_;
};

}  // namespace etcdmon::api
