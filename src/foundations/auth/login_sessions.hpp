// auth/login_sessions.hpp: sessions of browsers.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "auth/roles.hpp"
#include "base/clock.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::auth {

/// Kept in memory, so a restart ends them. Only a digest of each cookie is stored. When there are
/// too many sessions, the oldest is removed; a user's 65th session removes that user's oldest.
///
/// Threads: one at a time.
class LoginSessions {
 public:
  struct Options {
    std::chrono::seconds keep{std::chrono::hours(12)};
    std::size_t most = 4096;
    /// Whether browsers send the cookie over https only and accept it only from this host.
    bool secure = true;
  };

  explicit LoginSessions(Options options) : options_(options) {}

  /// Returns the value of `Set-Cookie`. `proof` is passed to revise().
  std::string open(Identity who, std::string proof, Now now);
  /// The identity for the cookie of the request.
  std::optional<Identity> find(const net::Request& request, Now now) const;
  /// Returns the value of `Set-Cookie` that deletes the cookie.
  std::string close(const net::Request& request);

  /// Ends all sessions of the user who sent the request, with a session or with a password. False:
  /// with neither.
  bool close_all(const net::Request& request, const Identity& who, Now now);

  /// May change the identity of a session; returning false ends it.
  void revise(const std::function<bool(Identity& who, const std::string& proof)>& stays);
  std::size_t size() const { return entries_.size(); }

  /// The value of `Set-Cookie` for `Name=value`, hidden from scripts and other sites. `seconds` 0
  /// deletes the cookie.
  std::string cookie(std::string_view name, std::string_view value,
                     std::chrono::seconds lasts) const;
  /// The cookie's value in the request.
  std::optional<std::string_view> cookie_of(const net::Request& request,
                                            std::string_view name) const;

 private:
  struct LoginSession {
    Identity who;
    std::string proof;
    SteadyTime until;
  };

  std::string full_name(std::string_view name) const;
  /// Null: the request has no session, or an expired one.
  const LoginSession* find_session(const net::Request& request, Now now) const;

  Options options_;
  std::unordered_map<std::string, LoginSession> entries_;
  std::deque<std::string> order_;  ///< keys of the entries, oldest first
};

}  // namespace etcdmon::auth
