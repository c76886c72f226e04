// api/access/session_store.hpp: the sessions of browsers. Only the active monitor keeps them, so a
// login or a logout applies at once at every address of a fleet.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/task.hpp"
#include "auth/authenticator.hpp"
#include "auth/login_sessions.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "store/state_store.hpp"

namespace etcdmon::api {

struct SessionRequest {
  /// Standbys send the numbers.
  enum class Action : std::uint8_t { kFind, kOpen, kClose, kCloseAll };

  Action action = Action::kFind;
  std::vector<std::string> digests{};   ///< of the browser's cookies; kOpen: of the new one
  std::optional<auth::Identity> who{};  ///< kOpen and kCloseAll
  std::string proof{};                  ///< kOpen: see Authenticator::proof_of()
};

struct SessionReply {
  /// The user whose session was found, opened or closed. nullopt: there is no such session.
  std::optional<auth::Identity> who{};
  /// Distinguishes the cookies of this monitor or fleet from those of others. Empty: it has never
  /// set one.
  std::string cookie_id{};
  std::string unsaved{};  ///< why a logout is not in state.db yet
};

/// Threads: the loop only.
class SessionStore {
 public:
  virtual ~SessionStore() = default;

  /// Errors: kUnavailable: the active monitor did not respond.
  virtual Task<Result<SessionReply>> answer(SessionRequest request, Deadline deadline) = 0;
  /// Called when users and issuers were loaded or replaced, and before the first request.
  /// `accounts` stays valid for all later calls.
  virtual void revise(const auth::Authenticator& accounts) = 0;
};

/// Those of the active monitor, in state.db. A login also works while that file cannot be written.
class StoredSessions final : public SessionStore {
 public:
  struct Parts {
    const Clock& clock;
    std::function<void(store::Change)> save;
    /// Waits until all changes are in state.db. Errors: why they are not.
    std::function<Task<Result<void>>()> saved;
    std::function<void(const std::string& user)> on_logout;  ///< also when a session expires
  };
  StoredSessions(Parts parts, auth::LoginSessions::Options options)
      : parts_(std::move(parts)), sessions_(options) {}

  /// `records`: those of Kind::kMonitor. To be called once, before revise().
  void restore(const std::vector<store::Record>& records);

  Task<Result<SessionReply>> answer(SessionRequest request, Deadline deadline) override;
  void revise(const auth::Authenticator& accounts) override;

 private:
  /// Returns SessionReply::who.
  std::optional<auth::Identity> apply(SessionRequest request);
  void save_changes();

  Parts parts_;
  auth::LoginSessions sessions_;
  const auth::Authenticator* accounts_ = nullptr;
  std::string cookie_id_;
};

}  // namespace etcdmon::api
