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
  Login(AccessControl& access, Issuers& issuers, const interfaces::ViewSource& views,
        const Clock& clock, PublicUrl url)
      : access_(access), issuers_(issuers), views_(views), clock_(clock), url_(std::move(url)) {}

  void add_to(HttpRouter& router);

 private:
  /// What the login page keeps for the next attempt.
  struct Attempt {
    std::string next;  ///< the path of the page after the login
    std::string user{};
  };

  Task<net::Response> show_form(const net::Request& request, const Caller& caller);
  Task<net::Response> log_in(const net::Request& request);
  Task<net::Response> handle_callback(const net::Request& request);
  net::Response create_link(const net::Request& request, const Caller& caller);
  net::Response show_link(const net::Request& request, const Caller& caller);
  net::Response show_logout(const net::Request& request, const Caller& caller) const;
  Task<net::Response> log_out(const net::Request& request, const Caller& caller);
  net::Response show_identity(const Caller& caller) const;

  Task<net::Response> log_in_with_password(const net::Request& request, std::string user,
                                           Secret password);
  Task<net::Response> log_in_with_link(const net::Request& request, std::string code,
                                       std::string form);
  net::Response to_next_attempt(const net::Request& request, bool is_throttled,
                                const Attempt& attempt);
  net::Response refuse_link(const net::Request& request);
  bool has_browser_login(std::size_t issuer) const;
  /// The client may be unauthenticated, so only the audit log gets the reason, which may name
  /// internal addresses.
  net::Response unreachable(const net::Request& request, std::size_t issuer, std::string_view why,
                            const Attempt& attempt);
  Task<net::Response> redirect_to_issuer(const net::Request& request, std::size_t issuer);
  Task<net::Response> finish_oidc_login(const net::Request& request, const auth::OidcLogin& login);
  Task<Result<auth::Claims>> verified(std::size_t issuer, const auth::OidcLogin& login,
                                      std::string id_token);
  Task<Result<auth::Identity>> redeem(const net::Request& request, const auth::OidcLogin& login);
  auth::OidcLogin::Client client_of(const net::Request& request, std::size_t issuer) const;
  Task<net::Response> start_session(const net::Request& request, auth::Identity who,
                                    std::string issuer, Attempt attempt);
  net::Response login_page(const net::Request& request, int status, std::string_view alert,
                           const Attempt& attempt) const;
  /// A page for browsers, a problem document for programs.
  net::Response refuse(const net::Request& request, int status, std::string_view why,
                       const Attempt& attempt) const;

  AccessControl& access_;
  Issuers& issuers_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
  PublicUrl url_;
  auth::LoginLinks links_;
};

}  // namespace etcdmon::api
