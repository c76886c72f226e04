#include "api/access/login.hpp"

#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "api/http/html_page.hpp"
#include "api/http/parameters.hpp"
#include "api/http/request_origin.hpp"
#include "base/html_text.hpp"
#include "base/json_writer.hpp"
#include "net/percent_encoding.hpp"

namespace etcdmon::api {

namespace {

using auth::OidcLogin;
using net::Request;
using net::Response;

constexpr std::string_view kLoginCookie = "etcd-monitor-login";
constexpr std::chrono::minutes kLoginTimeout{15};
// The quorum bar of the dashboard.
constexpr std::string_view kMark =
    R"(<svg width="42" height="32" aria-hidden="true"><path d="M1 4h10v24H1zM14 4h10v24H14zM32 4h10v24H32zM27 0h1.5v32H27z"/></svg>)";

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
  router.add({"POST", "/auth/login", Access::open(), "log in with a password",
              HttpRouter::Changes::kNothingSaved},
             this, &Login::log_in_with_password);
  router.add({"GET", "/auth/callback", Access::open(), "redirect URI for OIDC issuers"}, this,
             &Login::handle_callback);
  router.add({"POST", "/auth/link", Access::monitor(auth::Action::kAdmin),
              "create a link that logs a browser in", HttpRouter::Changes::kNothingSaved},
             this, &Login::create_link);
  router.add({"GET", "/auth/link", Access::open(), "log in with such a link"}, this,
             &Login::log_in_with_link);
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

Response Login::login_page(const Request& request, int status, std::string_view alert) const {
  auto& authenticator = *access_.authenticator();
  const auto next = net::percent_encoded(request.parameter("next").value_or("/"));
  std::string body = fmt::format("<main class=\"login\">{}<h1>etcd-monitor</h1>\n", kMark);
  if (const auto host = request.header("host"))
    body += fmt::format("<p class=\"second\">Log in to {}.</p>\n", html_escaped(*host));
  if (const auto session = authenticator.sessions().find(request, clock_.now()))
    body += logout_form(session->subject);
  bool has_issuer = false;
  for (std::size_t i = 0; i < issuers_.all().size(); ++i) {
    if (!has_browser_login(i)) continue;
    has_issuer = true;
    body += fmt::format(
        "<a class=\"button wide\" href=\"login?issuer={}&amp;next={}\">Continue with "
        "{}</a>\n",
        i, next, html_escaped(issuers_.all()[i].title));
  }
  const auto problem =
      alert.empty() ? "" : fmt::format("<p role=\"alert\">{}</p>\n", html_escaped(alert));
  if (!access_.requires_credential()) {
    const auto& command = access_.local_command();
    body +=
        problem + fmt::format(
                      "<p>To log in, run this command on the monitor's host{}. It prints a "
                      "link.</p>\n<p><code>{}</code></p>\n",
                      command.program == LocalCommand().program ? ", as the monitor's user" : "",
                      html_escaped(command.line("open")));
  } else if (!authenticator.has_users()) {
    body += problem;
    if (!has_issuer)
      body +=
          "<p>There are no users yet. Create one with <code>etcd-monitor user add</code>.</p>\n";
  } else {
    if (has_issuer) body += "<hr>\n";
    body += fmt::format(
        R"(<form method="post" action="login?next={}"><label>Name<input name="user" autocomplete="username" required autofocus></label>
<label>Password<input name="password" type="password" autocomplete="current-password" required></label>
{}<button class="first wide">Log in</button></form>
<p class="note">Need an account? An administrator can create one with <code>etcd-monitor user add</code>.</p>
)",
        next, problem);
  }
  return html_page(status, "etcd-monitor: log in", body + "</main>");
}

Response Login::refuse(const Request& request, int status, std::string_view why) const {
  if (accepts_html(request)) return login_page(request, status, why);
  auto response = net::problem(status, net::reason_phrase(status), why, request.path);
  response.headers = {{"Cache-Control", "no-store"}, {"Vary", "Accept"}};
  return response;
}

Task<Response> Login::show_form(const Request& request) {
  std::size_t methods = access_.authenticator()->has_users() ? 1 : 0;
  std::size_t only = 0;
  for (std::size_t i = 0; i < issuers_.all().size(); ++i) {
    if (!has_browser_login(i)) continue;
    ++methods;
    only = i;
  }
  if (const auto wanted = request.parameter("issuer")) {
    std::size_t issuer = issuers_.all().size();
    std::from_chars(wanted->data(), wanted->data() + wanted->size(), issuer);
    if (has_browser_login(issuer)) co_return co_await redirect_to_issuer(request, issuer);
  }
  // After a logout, the issuer would log the user in again immediately.
  const bool logged_out = request.parameter("out").has_value();
  const bool logged_in =
      access_.authenticator()->sessions().find(request, clock_.now()).has_value();
  if (methods == 1 && !access_.authenticator()->has_users() && !logged_out && !logged_in)
    co_return co_await redirect_to_issuer(request, only);
  co_return login_page(request, 200, logged_out && !logged_in ? "You are logged out." : "");
}

Response Login::unreachable(const Request& request, std::size_t issuer, std::string_view why) {
  constexpr int kBadGateway = 502;
  access_.record_login(request, "", auth::Proof::kJwt, kBadGateway, why);
  return refuse(request, kBadGateway,
                fmt::format("{} cannot be reached: try again later. The monitor's audit log has "
                            "the reason.",
                            issuers_.all()[issuer].title));
}

Task<Response> Login::redirect_to_issuer(const Request& request, std::size_t issuer) {
  const auto places = co_await issuers_.discovery(issuer);
  if (!places || places->authorization.empty())
    co_return unreachable(request, issuer,
                          places ? "it has no authorization_endpoint" : places.error().message);
  const auto login = OidcLogin::begin(issuer, request.parameter("next").value_or("/"));
  auto client = client_of(request, issuer);
  if (client.scope.empty()) client.scope = OidcLogin::usual_scope(places->scopes);
  auto response = redirect(login.authorization_url(places->authorization, client));
  response.headers.push_back({"Set-Cookie", access_.authenticator()->sessions().cookie(
                                                kLoginCookie, login.cookie(), kLoginTimeout)});
  co_return response;
}

OidcLogin::Client Login::client_of(const Request& request, std::size_t issuer) const {
  const auto& known = issuers_.all()[issuer];
  return {.id = known.client_id,
          .scope = known.scope,
          .redirect_uri = url_.for_client(request) + "/auth/callback",
          .has_secret = !known.client_secret.empty()};
}

Task<Response> Login::log_in_with_password(const Request& request) {
  if (!access_.requires_credential()) co_return disabled(request);
  if (is_cross_site(request)) co_return refuse_cross_site(request);
  Request form;
  net::parse_target("/?" + request.body, form.path, form.query);
  std::string user(form.parameter("user").value_or(""));
  Secret password{std::string(form.parameter("password").value_or(""))};
  auto verdict = co_await access_.log_in(request, std::move(user), std::move(password));
  if (const auto* refusal = std::get_if<auth::Refusal>(&verdict)) {
    const int status = refusal->response.status;
    auto response = refuse(
        request, status,
        status == 429 ? "Too many logins: try again later." : "Invalid user name or password.");
    for (const auto& field : refusal->response.headers) {
      // For "Basic", the browser would open its own login dialog over the page.
      if (field.name == "Retry-After" || field.value.starts_with("Bearer "))
        response.headers.push_back(field);
    }
    co_return response;
  }
  co_return start_session(request, std::get<auth::Identity>(verdict), {},
                          request.parameter("next").value_or("/"));
}

Response Login::start_session(const Request& request, const auth::Identity& who,
                              std::string_view issuer, std::string_view next) {
  auto response = redirect(relative_link(request, auth::is_local_path(next) ? next : "/"));
  auto& authenticator = *access_.authenticator();
  response.headers.push_back({"Set-Cookie", authenticator.open_session(who, issuer, clock_.now())});
  return response;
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

Response Login::log_in_with_link(const Request& request) {
  // Link checkers must not use it up.
  if (request.method == "HEAD") return html_page(200, "etcd-monitor: log in", {});
  if (!links_.redeem(request.parameter("code").value_or(""), clock_.now().steady)) {
    access_.record_login(request, "", auth::Proof::kLink, 403, "unknown_link");
    return refuse(request, 403, "This link has expired or has already been used.");
  }
  const auto who = auth::local_identity(auth::Proof::kLink);
  access_.record_login(request, who.subject, who.how, 200);
  return start_session(request, who, {}, request.parameter("next").value_or("/"));
}

Task<Response> Login::handle_callback(const Request& request) {
  if (!access_.requires_credential()) co_return disabled(request);
  const auto cookie = access_.authenticator()->sessions().cookie_of(request, kLoginCookie);
  const auto login = cookie ? OidcLogin::from_cookie(*cookie) : std::nullopt;
  const bool valid = login && has_browser_login(login->issuer()) &&
                     login->is_answered_by(request.parameter("state").value_or(""));
  if (!valid)
    co_return refuse(
        request, 400,
        "This login has expired, or was started in another browser: open /auth/login again.");
  const auto issuer = issuers_.all()[login->issuer()].url;
  auto who = co_await redeem(request, *login);
  if (who && who->roles.empty())
    who = Error{
        ErrorCode::kPermissionDenied,
        fmt::format("{} has no role here: none of their groups is mapped to one", who->subject)};
  if (!who && !is_for_users(who.error()))
    co_return unreachable(request, login->issuer(), who.error().message);
  access_.record_login(request, who ? who->subject : "", auth::Proof::kJwt, who ? 200 : 403,
                       who ? "" : who.error().message);
  if (!who) co_return refuse(request, 403, who.error().message);
  auto response = start_session(request, *who, issuer, login->next());
  response.headers.push_back({"Set-Cookie", access_.authenticator()->sessions().cookie(
                                                kLoginCookie, "", std::chrono::seconds(0))});
  co_return response;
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
Response Login::show_logout(const Request& request) const {
  return login_page(request, 200, {});
}

Response Login::log_out(const Request& request, const Caller& caller) {
  if (is_cross_site(request)) return refuse_cross_site(request);
  const auto everywhere = boolean_parameter(request, "everywhere");
  if (!everywhere) return refusal(request, everywhere.error());
  auto& sessions = access_.authenticator()->sessions();
  if (*everywhere && (caller.identity() == nullptr ||
                      !sessions.close_all(request, *caller.identity(), clock_.now())))
    return refuse(request, 401, "You must be logged in to log out everywhere.");
  auto response = redirect(relative_link(request, "/auth/login?out"));
  response.headers.push_back({"Set-Cookie", sessions.close(request)});
  return response;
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
