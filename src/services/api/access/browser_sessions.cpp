#include "api/access/browser_sessions.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "base/base64.hpp"
#include "base/digest.hpp"
#include "os/machine.hpp"

namespace etcdmon::api {

namespace {

constexpr std::string_view kSessionCookie = "etcd-monitor-session-";
constexpr std::size_t kSessionIdBytes = 32;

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
  co_return cookie(std::string(kSessionCookie) + reply->cookie_id, id, options_.keep);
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
    logout.set_cookie =
        cookie(std::string(kSessionCookie) + reply->cookie_id, "", std::chrono::seconds(0));
  co_return logout;
}

// Browsers accept a cookie with this prefix only from this host, not from others of the domain.
std::string_view BrowserSessions::host_prefix() const {
  return options_.secure ? "__Host-" : "";
}

std::string BrowserSessions::cookie(std::string_view name, std::string_view value,
                                    std::chrono::seconds lasts) const {
  return fmt::format("{}{}={}; Path=/; Max-Age={}; HttpOnly; SameSite=Lax{}", host_prefix(), name,
                     value, lasts.count(), options_.secure ? "; Secure" : "");
}

std::vector<net::HttpField> BrowserSessions::cookies_of(const net::Request& request,
                                                        std::string_view prefix) const {
  const auto wanted = fmt::format("{}{}", host_prefix(), prefix);
  std::vector<net::HttpField> found;
  auto cookies = request.header("cookie").value_or("");
  while (!cookies.empty()) {
    const auto end = std::min(cookies.find(';'), cookies.size());
    auto one = cookies.substr(0, end);
    cookies.remove_prefix(std::min(cookies.find_first_not_of("; ", end), cookies.size()));
    if (!one.starts_with(wanted)) continue;
    one.remove_prefix(host_prefix().size());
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
