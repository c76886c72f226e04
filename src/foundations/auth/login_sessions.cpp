#include "auth/login_sessions.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "auth/detail/openssl.hpp"
#include "base/base64.hpp"
#include "base/digest.hpp"

namespace etcdmon::auth {

namespace {

constexpr std::string_view kSessionCookie = "etcd-monitor";
constexpr std::size_t kIdSize = 32;
constexpr std::ptrdiff_t kMostOfOneUser = 64;

}  // namespace

std::string LoginSessions::full_name(std::string_view name) const {
  // Browsers accept a cookie with this prefix only from this host, not from others of the domain.
  return fmt::format("{}{}", options_.secure ? "__Host-" : "", name);
}

std::string LoginSessions::cookie(std::string_view name, std::string_view value,
                                  std::chrono::seconds lasts) const {
  return fmt::format("{}={}; Path=/; Max-Age={}; HttpOnly; SameSite=Lax{}", full_name(name), value,
                     lasts.count(), options_.secure ? "; Secure" : "");
}

std::optional<std::string_view> LoginSessions::cookie_of(const net::Request& request,
                                                         std::string_view name) const {
  const auto wanted = full_name(name) + "=";
  auto cookies = request.header("cookie").value_or("");
  while (!cookies.empty()) {
    const auto end = std::min(cookies.find(';'), cookies.size());
    const auto one = cookies.substr(0, end);
    if (one.starts_with(wanted)) return one.substr(wanted.size());
    cookies.remove_prefix(std::min(cookies.find_first_not_of("; ", end), cookies.size()));
  }
  return std::nullopt;
}

std::string LoginSessions::open(Identity who, std::string proof, Now now) {
  const auto is_of_user = [&](const std::string& digest) {
    return entries_.at(digest).who.subject == who.subject;
  };
  // Otherwise a user with many logins would end the sessions of others.
  const bool removes_own = std::ranges::count_if(order_, is_of_user) >= kMostOfOneUser;
  if (removes_own || (entries_.size() >= options_.most && !order_.empty())) {
    const auto removed = removes_own ? std::ranges::find_if(order_, is_of_user) : order_.begin();
    entries_.erase(*removed);
    order_.erase(removed);
  }
  const auto id = encode_base64(detail::random_bytes(kIdSize));
  auto digest = sha256(id);
  order_.push_back(digest);
  // The expiry of the original credential no longer applies.
  who.expires = now.wall + options_.keep;
  entries_.emplace(std::move(digest), LoginSession{.who = std::move(who),
                                                   .proof = std::move(proof),
                                                   .until = now.steady + options_.keep});
  return cookie(kSessionCookie, id, options_.keep);
}

const LoginSessions::LoginSession* LoginSessions::find_session(const net::Request& request,
                                                               Now now) const {
  if (entries_.empty()) return nullptr;
  const auto id = cookie_of(request, kSessionCookie);
  if (!id) return nullptr;
  const auto found = entries_.find(sha256(*id));
  return found == entries_.end() || now.steady >= found->second.until ? nullptr : &found->second;
}

std::optional<Identity> LoginSessions::find(const net::Request& request, Now now) const {
  const auto* const session = find_session(request, now);
  return session == nullptr ? std::nullopt : std::optional(session->who);
}

bool LoginSessions::close_all(const net::Request& request, const Identity& who, Now now) {
  const auto* const session = find_session(request, now);
  if (session == nullptr && who.how != Proof::kPassword) return false;
  // Users of different issuers may have the same name.
  const auto issuer = session != nullptr && session->who.how != Proof::kPassword
                          ? std::optional(session->proof)
                          : std::nullopt;
  revise([user = who.subject, how = who.how, &issuer](const Identity& other,
                                                      const std::string& proof) {
    return other.subject != user || other.how != how || (issuer && proof != *issuer);
  });
  return true;
}

std::string LoginSessions::close(const net::Request& request) {
  if (const auto id = cookie_of(request, kSessionCookie)) {
    const auto digest = sha256(*id);
    if (entries_.erase(digest) > 0) order_.erase(std::ranges::find(order_, digest));
  }
  return cookie(kSessionCookie, "", std::chrono::seconds(0));
}

void LoginSessions::revise(const std::function<bool(Identity&, const std::string&)>& stays) {
  for (auto entry = entries_.begin(); entry != entries_.end();) {
    const bool stay = stays(entry->second.who, entry->second.proof);
    entry = stay ? std::next(entry) : entries_.erase(entry);
  }
  std::erase_if(order_, [this](const auto& digest) { return !entries_.contains(digest); });
}

}  // namespace etcdmon::auth
