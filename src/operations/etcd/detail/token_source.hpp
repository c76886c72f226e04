// etcd/detail/token_source.hpp: one auth token for all members of a cluster.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "async/event.hpp"
#include "async/retry.hpp"
#include "etcd/client.hpp"
#include "etcd/token_rejections.hpp"

namespace etcdmon::etcd {

/// Whether a call has failed because its deadline passed.
bool has_expired(const Error& error, Deadline deadline);

/// One login runs at a time. But a member without a leader never completes its login, so after
/// some seconds one may begin at another member.
class LoginTurns {
 public:
  /// Marks a login at `address` as in progress, until it ends or is cancelled.
  class Turn {
   public:
    Turn(LoginTurns& turns, const std::string& address);
    ~Turn();
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

   private:
    LoginTurns& turns_;
    std::multiset<std::string>::iterator entry_;
  };

  /// Waits until a login at `address` may begin, or until another login has changed `token`.
  /// Returns false if neither happens before `deadline`.
  Task<bool> wait(std::string address, const std::string& token, Deadline deadline);

 private:
  std::multiset<std::string> in_progress_;  ///< addresses of members
  SteadyTime last_began_{};
  async::Event ended_;
};

/// Authenticate is a raft proposal. So a token is requested once, and then only after a member has
/// rejected it: by one coroutine at a time, and not again until a back-off has passed after a
/// failure. Only a member that does not complete its login lets another one try earlier.
///
/// A member does not reject every token that it cannot use. A simple token contains the raft index
/// of its login, and the member waits until it has applied that index. After a restore, the indexes
/// start again, so calls with an old token block: check() finds and replaces such a token.
///
/// A member that signs JWT tokens with another key gets a token of its own.
class TokenSource {
 public:
  explicit TokenSource(Credentials credentials) : credentials_(std::move(credentials)) {}
  explicit TokenSource(const Secret& token) : token_(token.reveal()), fixed_(true) {}

  /// Empty if there was no login yet, or if the cluster needs none.
  const std::string& current() const { return token_; }
  /// The same for calls to one member.
  const std::string& current(const rpc::Connection& connection) const;
  /// There is no token, and no member has said that authentication is turned off.
  bool needs_login() const { return token_.empty() && !fixed_ && !is_auth_off_; }
  /// The member has answered a call with this token. `error`: nullptr after a success.
  void on_answer(const rpc::Connection& connection, std::string_view method,
                 const std::string& token, const Error* error);
  const TokenRejections& rejections() const { return rejections_; }

  /// Returns a token other than `refused`, and logs in through `connection` if there is none. An
  /// empty token means that authentication is turned off in the cluster.
  /// Errors: those of Authenticate; during the back-off, the last failure again.
  Task<Result<std::string>> renew(rpc::Connection& connection, std::string refused,
                                  Deadline deadline);

  /// The member may block calls with the token: one has timed out, or the member has restarted.
  void suspect(const rpc::Connection& connection);
  bool needs_check(const rpc::Connection& connection) const;
  /// Replaces the token if the member answers only without it, or if a learner has rejected it.
  /// Costs a local read, and a second one if the first times out. Leaves the caller some of the
  /// time until `deadline`. Returns false if the member still blocks the token.
  Task<bool> check(rpc::Connection& connection, Deadline deadline);

  /// Not a login that got no response, if the token has worked since.
  std::optional<Error> last_error() const { return is_error_over_ ? std::nullopt : last_error_; }

 private:
  /// Limits the logins that no member has asked for by rejecting the token.
  struct Replacements {
    SteadyTime not_before{};
    int recent = 0;
    bool learner_waits = false;  ///< it has rejected the token, and accepts no login itself
  };

  Task<bool> replace(rpc::Connection& connection, std::string token, Deadline deadline);
  Task<Result<std::string>> authenticate(rpc::Connection& connection, Deadline deadline) const;
  void on_login(const rpc::Connection& connection, std::string token);
  void on_failure(const std::string& address, const Error& error, SteadyTime now);

  Credentials credentials_;
  std::string token_;
  bool fixed_ = false;  ///< the token cannot be renewed
  bool is_auth_off_ = false;
  std::optional<Error> last_error_;
  bool is_error_over_ = false;
  SteadyTime not_before_{};
  /// If there are any, only these addresses wait until `not_before_`: other members may respond.
  std::set<std::string> failed_at_;
  int failures_ = 0;
  async::Random random_{std::random_device{}()};
  LoginTurns turns_;
  std::set<std::string> suspects_;  ///< addresses of members
  Replacements replacements_;
  TokenRejections rejections_;
  std::map<std::string, std::string> own_tokens_;  ///< by the address of a member
};

}  // namespace etcdmon::etcd
