#include "api/access/login.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "api/access/login_pages.hpp"
#include "api/http/html_page.hpp"
#include "api/http/parameters.hpp"
#include "api/http/request_origin.hpp"
#include "base/ascii_case.hpp"
#include "base/base64.hpp"
#include "base/json_writer.hpp"
#include "net/endpoint.hpp"
#include "net/percent_encoding.hpp"

namespace etcdmon::api {

namespace {

using auth::OidcLogin;
using net::Request;
using net::Response;

constexpr std::string_view kLoginCookie = "etcd-monitor-login-";
// A tab whose session has expired may wait at the issuer's page overnight.
constexpr std::chrono::hours kLoginTimeout{24};
// The cookies of abandoned logins must not fill the request header.
constexpr std::size_t kMostUnfinishedLogins = 8;
// Takes the typed name to the form of the next attempt. In the URL, it would stay in the history
// and in the logs of proxies, and it may be a password.
constexpr std::string_view kNameCookie = "etcd-monitor-name";
constexpr std::chrono::seconds kNameCookieLasts{10};
constexpr std::size_t kLongestKeptName = 255;

std::string_view describe_failed_login(bool is_throttled) {
  return is_throttled ? "Too many logins: try again later." : "Invalid user name or password.";
}

Response redirect(std::string where) {
  Response response;
  response.status = 303;
  response.headers = {{"Location", std::move(where)}, {"Cache-Control", "no-store"}};
  return response;
}

// Others are about the connection to the issuer.
bool is_for_users(const Error& error) {
  return error.code == ErrorCode::kPermissionDenied || error.code == ErrorCode::kInvalidArgument ||
         error.code == ErrorCode::kResourceExhausted;
}

Response disabled(const Request& request) {
  return net::problem(404, "Logins are off", "passwords and OIDC require api.auth.enabled",
                      request.path);
}

// The page that was asked for.
std::string next_of(const Request& request) {
  const auto next = request.parameter("next").value_or("/");
  return std::string(auth::is_local_path(next) ? next : "/");
}

std::string with_next(std::string_view path, std::string_view next) {
  return fmt::format("{}?next={}", path, net::percent_encoded(next));
}

// Without `api.auth.enabled`, the dashboard shows the command that logs in: only the browser knows
// the address of the page, which is part of that command. `notice`: "out", "used", or empty.
Response to_login_command(const Request& request, std::string_view notice) {
  return redirect(fmt::format("{}{}{}",
                              with_next(relative_link(request, "/ui/login"), next_of(request)),
                              notice.empty() ? "" : "&", notice));
}

// Null: the caller has no session. Only a link's session counts beside an Authorization header,
// which is then meant for a proxy.
const auth::Identity* session_user(const Request& request, const Caller& caller) {
  const auto* const who = caller.identity();
  if (who == nullptr || who->how == auth::Proof::kCertificate) return nullptr;
  return who->how == auth::Proof::kLink || !request.header("authorization") ? who : nullptr;
}

// Browsers ignore a secure cookie that arrives over plain HTTP. On their own machine, they get a
// plain one.
bool would_lose_cookie(const Request& request, const PublicUrl& url) {
  const auto origin = net::parse_endpoint(request.header("origin").value_or(""));
  return url.external_url.starts_with("https://") && origin && origin->scheme_given &&
         !origin->tls && !net::is_loopback(origin->host);
}

bool is_at_public_url(const Request& request, const PublicUrl& url) {
  const auto root = url.for_client(request);
  const auto start = root.find("://") + 3;
  return equal_ignoring_case(std::string_view(root).substr(start, root.find('/', start) - start),
                             request.header("host").value_or("localhost"));
}

// Each login has its own, because several tabs or monitors may start one at the same time.
std::string login_cookie_name(std::string_view state) {
  constexpr std::size_t kLetters = 12;
  return fmt::format("{}{}", kLoginCookie, state.substr(0, kLetters));
}

void write_actions(JsonWriter& out, std::string_view name, const Caller& caller,
                   std::string_view cluster) {
  out.key(name).begin_array();
  for (const auto action : {auth::Action::kRead, auth::Action::kAlert, auth::Action::kOperate,
                            auth::Action::kKeys, auth::Action::kAdmin}) {
    if (caller.may(action, cluster)) out.value(name_of(action));
  }
  out.end_array();
}

}  // namespace

void Login::add_to(HttpRouter& router) {
  router.add({"GET", "/auth/login", Access::open(), "login page"}, this, &Login::show_form);
  router.add(
      {"POST", "/auth/login", Access::open(), "log in with a password or with the code of a link",
       HttpRouter::Changes::kNothingSaved},
      this, &Login::log_in);
  router.add({"GET", "/auth/callback", Access::open(), "redirect URI for OIDC issuers"}, this,
             &Login::handle_callback);
  router.add({"POST", "/auth/link", Access::monitor(auth::Action::kAdmin),
              "create a link that logs a browser in", HttpRouter::Changes::kNothingSaved},
             this, &Login::create_link);
  router.add(
      {"GET", "/auth/link", Access::open(), "page of such a link, with a button that logs in"},
      this, &Login::show_link);
  router.add({"GET", "/auth/logout", Access::open(), "logout page"}, this, &Login::show_logout);
  router.add(
      {"POST", "/auth/logout", Access::open(), "log out", HttpRouter::Changes::kNothingSaved}, this,
      &Login::log_out);
  router.add({"GET", "/auth/me", Access::open(), "identity and permissions of the caller"}, this,
             &Login::show_identity);
}

bool Login::has_browser_login(std::size_t issuer) const {
  return issuer < issuers_.all().size() && !issuers_.all()[issuer].client_id.empty();
}

Response Login::login_page(const Request& request, int status, std::string_view alert,
                           const Attempt& attempt) const {
  if (!access_.requires_credential())
    return login_problem_page(status, alert, with_next("login", attempt.next), "Log in");
  LoginForm form{.next = attempt.next,
                 .alert = std::string(alert),
                 .user = attempt.user,
                 .has_users = access_.authenticator()->has_users()};
  for (std::size_t i = 0; i < issuers_.all().size(); ++i) {
    if (has_browser_login(i)) form.issuers[i] = issuers_.all()[i].title;
  }
  return login_form_page(request, status, form);
}

Response Login::refuse(const Request& request, int status, std::string_view why,
                       const Attempt& attempt) const {
  if (accepts_html(request)) return login_page(request, status, why, attempt);
  auto response = net::problem(status, net::reason_phrase(status), why, request.path);
  response.headers = {{"Cache-Control", "no-store"}, {"Vary", "Accept"}};
  return response;
}

Task<Response> Login::show_form(const Request& request, const Caller& caller) {
  const bool logged_out = request.parameter("out").has_value();
  if (!access_.requires_credential()) co_return to_login_command(request, logged_out ? "out" : "");
  if (const auto wanted = request.parameter("issuer")) {
    std::size_t issuer = issuers_.all().size();
    std::from_chars(wanted->data(), wanted->data() + wanted->size(), issuer);
    if (has_browser_login(issuer)) co_return co_await redirect_to_issuer(request, issuer);
  }
  const Attempt attempt{.next = next_of(request)};
  if (const auto* const who = session_user(request, caller))
    co_return account_page(request, who->subject, attempt.next);
  if (const auto failure = request.parameter("failed")) {
    const auto names = access_.sessions().cookies_of(request, kNameCookie);
    const auto name = decode_base64(names.empty() ? "" : names.back().value);
    co_return login_page(request, 200, describe_failed_login(*failure == "throttled"),
                         {.next = attempt.next, .user = name.value_or("")});
  }
  std::vector<std::size_t> offered;
  for (std::size_t i = 0; i < issuers_.all().size(); ++i) {
    if (has_browser_login(i)) offered.push_back(i);
  }
  // After a logout, the issuer would log the user in again immediately.
  if (offered.size() == 1 && !access_.authenticator()->has_users() && !logged_out)
    co_return co_await redirect_to_issuer(request, offered.front());
  co_return login_page(request, 200, logged_out ? "You are logged out." : "", attempt);
}

Response Login::unreachable(const Request& request, std::size_t issuer, std::string_view why,
                            const Attempt& attempt) {
  constexpr int kBadGateway = 502;
  access_.record_login(request, "", auth::Proof::kJwt, kBadGateway, why);
  return refuse(request, kBadGateway,
                fmt::format("{} cannot be reached: try again later. The monitor's audit log has "
                            "the reason.",
                            issuers_.all()[issuer].title),
                attempt);
}

Task<Response> Login::redirect_to_issuer(const Request& request, std::size_t issuer) {
  const Attempt attempt{.next = next_of(request)};
  // The issuer returns to the public URL, so the cookie must be set there. Only once, because a
  // proxy may rewrite `Host`.
  if (!is_at_public_url(request, url_) && !request.parameter("moved"))
    co_return redirect(fmt::format("{}{}&issuer={}&moved", url_.for_client(request),
                                   with_next("/auth/login", attempt.next), issuer));
  const auto places = co_await issuers_.discovery(issuer);
  if (!places || places->authorization.empty())
    co_return unreachable(request, issuer,
                          places ? "it has no authorization_endpoint" : places.error().message,
                          attempt);
  const auto login = OidcLogin::begin(issuer, attempt.next);
  auto client = client_of(request, issuer);
  if (client.scope.empty()) client.scope = OidcLogin::usual_scope(places->scopes);
  auto response = redirect(login.authorization_url(places->authorization, client));
  const auto& sessions = access_.sessions();
  response.headers.push_back(
      {"Set-Cookie",
       sessions.cookie(request, login_cookie_name(login.state()), login.cookie(), kLoginTimeout)});
  const auto unfinished = sessions.cookies_of(request, kLoginCookie);
  for (std::size_t i = 0; i + kMostUnfinishedLogins <= unfinished.size(); ++i)
    response.headers.push_back(
        {"Set-Cookie", sessions.cookie(request, unfinished[i].name, "", {})});
  co_return response;
}

OidcLogin::Client Login::client_of(const Request& request, std::size_t issuer) const {
  const auto& known = issuers_.all()[issuer];
  return {.id = known.client_id,
          .scope = known.scope,
          .redirect_uri = url_.for_client(request) + "/auth/callback",
          .has_secret = !known.client_secret.empty()};
}

Task<Response> Login::log_in(const Request& request) {
  Request form;
  net::parse_target("/?" + request.body, form.path, form.query);
  const auto code = form.parameter("code");
  if (would_lose_cookie(request, url_)) {
    const auto root = url_.for_client(request);
    auto link = root + with_next(code ? "/auth/link" : "/auth/login", next_of(request));
    if (code) link += "&code=" + net::percent_encoded(*code);
    co_return login_problem_page(
        400, fmt::format("Logins require HTTPS, because alerts.external_url is {}.", root), link,
        "Continue there");
  }
  if (code) {
    std::string page(form.parameter("form").value_or(""));
    co_return co_await log_in_with_link(request, std::string(*code), std::move(page));
  }
  std::string user(form.parameter("user").value_or(""));
  Secret password{std::string(form.parameter("password").value_or(""))};
  co_return co_await log_in_with_password(request, std::move(user), std::move(password));
}

Task<Response> Login::log_in_with_password(const Request& request, std::string user,
                                           Secret password) {
  if (!access_.requires_credential()) co_return disabled(request);
  if (is_cross_site(request)) co_return refuse_cross_site(request);
  const Attempt attempt{.next = next_of(request), .user = user};
  auto verdict = co_await access_.log_in(request, std::move(user), std::move(password));
  if (const auto* refusal = std::get_if<auth::Refusal>(&verdict)) {
    const int status = refusal->response.status;
    // Only browsers send `Origin`.
    if (accepts_html(request) && request.header("origin"))
      co_return to_next_attempt(request, status == 429, attempt);
    auto response = refuse(request, status, describe_failed_login(status == 429), attempt);
    for (const auto& field : refusal->response.headers) {
      // For "Basic", the browser would open its own login dialog over the page.
      if (field.name == "Retry-After" || field.value.starts_with("Bearer "))
        response.headers.push_back(field);
    }
    co_return response;
  }
  co_return co_await start_session(request, std::get<auth::Identity>(verdict), "", attempt);
}

// As the response to the POST, the form would make Back and Reload send the password again.
Response Login::to_next_attempt(const Request& request, bool is_throttled, const Attempt& attempt) {
  auto response = redirect(fmt::format("{}&failed={}", with_next("login", attempt.next),
                                       is_throttled ? "throttled" : "password"));
  const auto name = encode_base64(attempt.user.substr(0, kLongestKeptName));
  response.headers.push_back(
      {"Set-Cookie", access_.sessions().cookie(request, kNameCookie, name, kNameCookieLasts)});
  return response;
}

Task<Response> Login::start_session(const Request& request, auth::Identity who, std::string issuer,
                                    Attempt attempt) {
  auto proof = access_.authenticator()->proof_of(who, issuer);
  auto cookie = co_await access_.sessions().open(request, std::move(who), std::move(proof));
  if (!cookie)
    co_return refuse(request, 503, fmt::format("The login failed: {}.", cookie.error().message),
                     attempt);
  auto response = redirect(relative_link(request, attempt.next));
  response.headers.push_back({"Set-Cookie", *std::move(cookie)});
  co_return response;
}

// A session would outlive the revocation of any other credential.
Response Login::create_link(const Request& request, const Caller& caller) {
  if (caller.identity() == nullptr || caller.identity()->how != auth::Proof::kLocalToken)
    return net::problem(403, net::reason_phrase(403),
                        "only the local token can create a link: run `etcd-monitor open` on the "
                        "monitor's host, without another token",
                        request.path);
  JsonWriter out;
  out.begin_object().member("code", links_.create(clock_.now().steady).reveal());
  out.member("expires_in_seconds", std::chrono::seconds(auth::LoginLinks::kLifetime).count());
  return json_response(200, out.end_object().take());
}

Response Login::show_link(const Request& request, const Caller& caller) {
  const auto code = request.parameter("code").value_or("");
  if (links_.is_valid(code, clock_.now().steady))
    return login_link_page(request, code, next_of(request));
  // The browser that has used the link has opened it again.
  if (const auto* const who = session_user(request, caller))
    return account_page(request, who->subject, next_of(request));
  return refuse_link(request);
}

Task<Response> Login::log_in_with_link(const Request& request, std::string code, std::string form) {
  if (!links_.redeem(code, form, clock_.now().steady)) co_return refuse_link(request);
  const auto who = auth::local_identity(auth::Proof::kLink);
  access_.record_login(request, who.subject, who.how, 200);
  const Attempt attempt{.next = next_of(request)};
  co_return co_await start_session(request, who, "", attempt);
}

Response Login::refuse_link(const Request& request) {
  access_.record_login(request, "", auth::Proof::kLink, 403, "unknown_link");
  if (accepts_html(request) && !access_.requires_credential())
    return to_login_command(request, "used");
  return refuse(request, 403, "This link has expired or has already been used.",
                {.next = next_of(request)});
}

Task<Response> Login::handle_callback(const Request& request) {
  if (!access_.requires_credential()) co_return disabled(request);
  const auto state = request.parameter("state").value_or("");
  const auto cookies = access_.sessions().cookies_of(request, login_cookie_name(state));
  const auto login = cookies.empty() ? std::nullopt : OidcLogin::from_cookie(cookies.front().value);
  if (!login || !has_browser_login(login->issuer()) || !login->is_answered_by(state)) {
    const Attempt unknown{.next = "/"};
    co_return refuse(
        request, 400,
        "This login has expired, or was started in another browser: open /auth/login again.",
        unknown);
  }
  auto response = co_await finish_oidc_login(request, *login);
  response.headers.push_back(
      {"Set-Cookie", access_.sessions().cookie(request, login_cookie_name(state), "", {})});
  co_return response;
}

Task<Response> Login::finish_oidc_login(const Request& request, const OidcLogin& login) {
  const Attempt attempt{.next = login.next()};
  auto who = co_await redeem(request, login);
  if (who && who->roles.empty())
    who = Error{
        ErrorCode::kPermissionDenied,
        fmt::format("{} has no role here: none of their groups is mapped to one", who->subject)};
  if (!who && !is_for_users(who.error()))
    co_return unreachable(request, login.issuer(), who.error().message, attempt);
  access_.record_login(request, who ? who->subject : "", auth::Proof::kJwt, who ? 200 : 403,
                       who ? "" : who.error().message);
  if (!who) co_return refuse(request, 403, who.error().message, attempt);
  co_return co_await start_session(request, *who, issuers_.all()[login.issuer()].url, attempt);
}

Task<Result<auth::Identity>> Login::redeem(const Request& request, const OidcLogin& login) {
  const auto issuer = login.issuer();
  const auto url = issuers_.all()[issuer].url;
  const auto refused = [](std::string_view why) {
    return Error{ErrorCode::kPermissionDenied, std::string(why)};
  };
  if (const auto error = request.parameter("error"))
    co_return refused(
        fmt::format("The issuer reports {}: {}", *error,
                    request.parameter("error_description").value_or("no description")));
  // Protects against mix-up attacks (RFC 9207), which need a second issuer. With one issuer, `iss`
  // may be missing: Keycloak has an option that leaves it out.
  const auto places = co_await issuers_.discovery(issuer);
  if (!places) co_return places.error();
  const bool needs_name = places->names_itself && issuers_.all().size() > 1;
  if (request.parameter("iss").value_or(needs_name ? "" : url) != url)
    co_return refused("The response is from a different issuer.");
  auto form =
      login.token_request(request.parameter("code").value_or(""), client_of(request, issuer));
  const auto tokens = co_await issuers_.redeem(issuer, std::move(form));
  if (!tokens) co_return tokens.error();
  const auto claims = co_await verified(issuer, login, tokens->id_token);
  if (!claims) co_return claims.error();
  auto who = access_.authenticator()->identity_of(url, *claims, {});
  if (!who.roles.empty()) co_return who;
  const auto more = co_await issuers_.userinfo(issuer, tokens->access_token);
  if (!more) co_return more.error();
  who = access_.authenticator()->identity_of(url, *claims, *more);
  if (who.roles.empty() && access_.authenticator()->lacks_groups(url, *claims))
    co_return refused(fmt::format(
        "{} has too many groups: the issuer omitted them. Configure it to send only groups that "
        "are assigned to this application, or application roles.",
        who.subject));
  co_return who;
}

Task<Result<auth::Claims>> Login::verified(std::size_t issuer, const OidcLogin& login,
                                           std::string id_token) {
  const auto known = issuers_.all()[issuer];
  const auto verify = [&] {
    return access_.authenticator()->verify_id_token(known.url, id_token, known.client_id,
                                                    login.nonce(), clock_.now());
  };
  auto claims = verify();
  if (!claims && claims.error() == auth::JwtFault::kUnknownKey) {
    auto keys = co_await issuers_.fetch_keys(issuer);
    if (!keys) co_return keys.error();
    access_.authenticator()->keys_fetched(known.url, *std::move(keys), clock_.now().steady);
    claims = verify();
  }
  if (claims) co_return *std::move(claims);
  co_return Error{ErrorCode::kPermissionDenied,
                  fmt::format("The issuer's token is invalid: {}", name_of(claims.error()))};
}

// Only a POST logs out: a page of another site can cause a GET.
Response Login::show_logout(const Request& request, const Caller& caller) const {
  if (const auto* const who = session_user(request, caller))
    return account_page(request, who->subject, "/");
  return login_page(request, 200, "You are not logged in.", {.next = "/"});
}

Task<Response> Login::log_out(const Request& request, const Caller& caller) {
  if (is_cross_site(request)) co_return refuse_cross_site(request);
  const auto everywhere = boolean_parameter(request, "everywhere");
  if (!everywhere) co_return refusal(request, everywhere.error());
  std::optional<auth::Identity> user;
  if (*everywhere && caller.identity() != nullptr) user = *caller.identity();
  const auto logout = co_await access_.sessions().close(request, std::move(user));
  const Attempt again{.next = "/"};
  if (!logout)
    co_return refuse(request, 503, fmt::format("The logout failed: {}.", logout.error().message),
                     again);
  if (*everywhere && !logout->had_session)
    co_return refuse(request, 401, "You must be logged in to log out everywhere.", again);
  auto response = redirect(relative_link(request, "/auth/login?out"));
  if (!logout->unsaved.empty())
    response = refuse(request, 503,
                      fmt::format("You are logged out, but this has not been saved yet, so a copy "
                                  "of your session may work again after a restart: {}",
                                  logout->unsaved),
                      again);
  if (!logout->set_cookie.empty()) response.headers.push_back({"Set-Cookie", logout->set_cookie});
  co_return response;
}

Response Login::show_identity(const Caller& caller) const {
  JsonWriter out;
  out.begin_object().member("authentication", access_.requires_credential());
  const auto* who = caller.identity();
  out.member_or_null("name", who != nullptr ? std::string_view(who->subject) : "");
  out.member_or_null("how", who != nullptr ? name_of(who->how) : "");
  out.member("roles", who != nullptr ? who->roles : std::vector<std::string>());
  write_actions(out, "may", caller, "");
  out.member_or_null("read_only", caller.why_read_only()).key("local_command");
  if (access_.requires_credential()) {
    out.null();
  } else {
    const auto& command = access_.local_command();
    out.begin_object().member("program", command.program).member("flags", command.flags);
    out.end_object();
  }
  out.key("clusters").begin_array();
  for (const auto& cluster : caller.listed(views_.clusters())) {
    out.begin_object().member("name", cluster);
    write_actions(out, "may", caller, cluster);
    out.end_object();
  }
  out.end_array().end_object();
  return json_response(200, out.take());
}

}  // namespace etcdmon::api
