// auth/login_sessions.hpp: sessions of browsers, and their records in state.db.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "auth/roles.hpp"
#include "base/clock.hpp"
#include "store/state_store.hpp"

namespace etcdmon::auth {

struct LoginSession {
  Identity who;  ///< `expires` is the end of the session
  /// Authenticator::proof_of() at the login. The session ends when that changes.
  std::string proof;
  WallTime opened{};
};

/// The sessions by the digests of their cookies, which are never stored themselves. When there are
/// too many sessions, the oldest is removed; a user's 65th session removes that user's oldest.
///
/// Threads: one at a time.
class LoginSessions {
 public:
  struct Options {
    std::chrono::seconds keep{std::chrono::hours(12)};
    std::size_t most = 4096;
  };
  struct Changes {
    store::Change records{};
    std::set<std::string> logged_out{};  ///< the users whose sessions have ended
  };

  explicit LoginSessions(Options options) : options_(options) {}

  /// Continues the sessions among these records of Kind::kMonitor. A damaged one has ended.
  void restore(const std::vector<store::Record>& records, Now now);
  void open(const std::string& digest, Identity who, std::string proof, Now now);
  /// The first of the digests that belongs to a session. Valid until the next change.
  const LoginSession* find(const std::vector<std::string>& digests, Now now) const;
  void close(const std::vector<std::string>& digests);
  /// Ends all sessions of the user, who has sent one of them or a password. False: neither.
  bool close_all(const std::vector<std::string>& digests, const Identity& who, Now now);
  /// May change the roles of a session; returning false ends it.
  void revise(const std::function<bool(Identity& who, const std::string& proof)>& stays);

  std::size_t size() const { return entries_.size(); }
  /// What has changed since the last call.
  Changes take_changes() { return std::exchange(changes_, {}); }

 private:
  struct Entry {
    LoginSession session;
    SteadyTime until;
  };

  void remove_if(const std::function<bool(const std::string& digest, Entry& entry)>& has_ended);

  Options options_;
  std::unordered_map<std::string, Entry> entries_;
  std::deque<std::string> order_;  ///< keys of the entries, oldest first
  Changes changes_;
};

}  // namespace etcdmon::auth
