// api/access/browser_sessions.hpp: the cookies of browsers, and the sessions that they stand for.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/access/session_store.hpp"
#include "async/task.hpp"
#include "auth/roles.hpp"
#include "base/result.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// Browsers share cookies between the ports and paths of a host, so each monitor or fleet names its
/// cookie differently. A request may have those of several monitors.
///
/// Threads:  the loop only.
/// Lifetime: the store outlives it.
/// Errors:   those of SessionStore::answer().
class BrowserSessions {
 public:
  struct Options {
    std::chrono::seconds keep{std::chrono::hours(12)};
    /// Whether browsers send cookies over https only and accept them only from this host. It does
    /// not apply to http://localhost, as with a forwarded port.
    bool secure = true;
  };
  struct Logout {
    bool had_session = false;
    std::string set_cookie{};  ///< deletes the cookie; empty: there is none
    std::string unsaved{};     ///< as in SessionReply
  };

  BrowserSessions(SessionStore& store, Options options) : store_(store), options_(options) {}

  /// nullopt: the request has no session, or one that has ended.
  Task<Result<std::optional<auth::Identity>>> find(const net::Request& request);
  /// Returns the value of `Set-Cookie`. Errors: also kAborted: `proof` is no longer valid.
  Task<Result<std::string>> open(const net::Request& request, auth::Identity who,
                                 std::string proof);
  /// Ends the session of the request, or all sessions of the user `everywhere`.
  Task<Result<Logout>> close(const net::Request& request, std::optional<auth::Identity> everywhere);

  /// The value of `Set-Cookie` for a cookie that is hidden from scripts and other sites. If `lasts`
  /// is 0, it deletes the cookie.
  std::string cookie(const net::Request& request, std::string_view name, std::string_view value,
                     std::chrono::seconds lasts) const;
  /// The cookies of the request whose names begin with `prefix`, oldest first. The names are those
  /// that cookie() takes.
  std::vector<net::HttpField> cookies_of(const net::Request& request,
                                         std::string_view prefix) const;

 private:
  std::vector<std::string> digests_of(const net::Request& request) const;

  SessionStore& store_;
  Options options_;
};

}  // namespace etcdmon::api
