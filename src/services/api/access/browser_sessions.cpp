#include "api/access/browser_sessions.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "base/base64.hpp"
#include "base/digest.hpp"
#include "net/endpoint.hpp"
#include "os/machine.hpp"

namespace etcdmon::api {

namespace {

constexpr std::string_view kSessionCookie = "etcd-monitor-session-";
constexpr std::size_t kSessionIdBytes = 32;
// Browsers accept a cookie with this prefix only from this host, not from others of the domain.
constexpr std::string_view kHostPrefix = "__Host-";

bool is_plain_loopback(std::string_view address) {
  const auto endpoint = net::parse_endpoint(address);
  return endpoint && !endpoint->tls && net::is_loopback(endpoint->host);
}

// Safari drops a Secure cookie from such an address.
bool is_for_plain_loopback(const net::Request& request) {
  return !request.tls && is_plain_loopback(request.header("host").value_or("")) &&
         !request.header("forwarded") && !request.header("x-forwarded-for") &&
         !request.header("x-forwarded-proto");
}

}  // namespace

Task<Result<std::optional<auth::Identity>>> BrowserSessions::find(const net::Request& request) {
  SessionRequest question{.digests = digests_of(request)};
  if (question.digests.empty()) co_return std::optional<auth::Identity>();
  auto reply = co_await store_.answer(std::move(question), request.deadline);
  if (!reply) co_return std::move(reply).error();
  co_return std::move(reply->who);
}

Task<Result<std::string>> BrowserSessions::open(const net::Request& request, auth::Identity who,
                                                std::string proof) {
  const auto id = encode_base64(os::random_bytes(kSessionIdBytes));
  SessionRequest login{.action = SessionRequest::Action::kOpen,
                       .digests = {sha256_hex(id)},
                       .who = std::move(who),
                       .proof = std::move(proof)};
  auto reply = co_await store_.answer(std::move(login), request.deadline);
  if (!reply) co_return std::move(reply).error();
  if (!reply->who)
    co_return Error{ErrorCode::kAborted,
                    "the account or the login settings have just changed: try again"};
  co_return cookie(request, std::string(kSessionCookie) + reply->cookie_id, id, options_.keep);
}

Task<Result<BrowserSessions::Logout>> BrowserSessions::close(
    const net::Request& request, std::optional<auth::Identity> everywhere) {
  using enum SessionRequest::Action;
  SessionRequest change{.action = everywhere ? kCloseAll : kClose,
                        .digests = digests_of(request),
                        .who = std::move(everywhere)};
  auto reply = co_await store_.answer(std::move(change), request.deadline);
  if (!reply) co_return std::move(reply).error();
  Logout logout{.had_session = reply->who.has_value(), .unsaved = std::move(reply->unsaved)};
  if (!reply->cookie_id.empty())
    logout.set_cookie = cookie(request, std::string(kSessionCookie) + reply->cookie_id, "",
                               std::chrono::seconds(0));
  co_return logout;
}

std::string BrowserSessions::cookie(const net::Request& request, std::string_view name,
                                    std::string_view value, std::chrono::seconds lasts) const {
  // A proxy on this machine may rewrite `Host`, but `Origin` is the address in the browser.
  const bool is_local =
      is_for_plain_loopback(request) && is_plain_loopback(request.header("origin").value_or(""));
  const bool is_secure = options_.secure && !is_local;
  return fmt::format("{}{}={}; Path=/; Max-Age={}; HttpOnly; SameSite=Lax{}",
                     is_secure ? kHostPrefix : "", name, value, lasts.count(),
                     is_secure ? "; Secure" : "");
}

std::vector<net::HttpField> BrowserSessions::cookies_of(const net::Request& request,
                                                        std::string_view prefix) const {
  const bool accepts_plain = !options_.secure || is_for_plain_loopback(request);
  std::vector<net::HttpField> found;
  auto cookies = request.header("cookie").value_or("");
  while (!cookies.empty()) {
    const auto end = std::min(cookies.find(';'), cookies.size());
    auto one = cookies.substr(0, end);
    cookies.remove_prefix(std::min(cookies.find_first_not_of("; ", end), cookies.size()));
    const bool is_secure = options_.secure && one.starts_with(kHostPrefix);
    if (is_secure) one.remove_prefix(kHostPrefix.size());
    if (!one.starts_with(prefix) || !(is_secure || accepts_plain)) continue;
    if (const auto equals = one.find('='); equals != std::string_view::npos)
      found.push_back({std::string(one.substr(0, equals)), std::string(one.substr(equals + 1))});
  }
  return found;
}

// A standby does not know the name of the fleet's cookie.
std::vector<std::string> BrowserSessions::digests_of(const net::Request& request) const {
  std::vector<std::string> digests;
  for (const auto& each : cookies_of(request, kSessionCookie))
    digests.push_back(sha256_hex(each.value));
  return digests;
}

}  // namespace etcdmon::api
