// api/access/access_control.hpp: authentication, rate limits and the audit log, before the router.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "api/access/browser_sessions.hpp"
#include "api/access/local_access.hpp"
#include "api/http/caller.hpp"
#include "api/http/http_router.hpp"
#include "async/blocking_pool.hpp"
#include "async/event.hpp"
#include "async/task.hpp"
#include "auth/authenticator.hpp"
#include "auth/rate_limit.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/metrics.hpp"
#include "store/audit.hpp"

namespace etcdmon::api {

/// Threads: the loop only.
class PasswordChecks {
 public:
  struct Check {
    async::Event done;
    std::optional<auth::Refusal> refusal;  ///< nullopt: it succeeded or was cancelled
  };

  /// Held by the request that verifies the password. Its end wakes the others.
  class Running {
   public:
    /// `credentials` is the request's Authorization header.
    Running(PasswordChecks& checks, std::string_view credentials)
        : checks_(checks),
          entry_(checks.running_.emplace(credentials, std::make_shared<Check>()).first),
          check_(entry_->second) {}
    ~Running() {
      checks_.running_.erase(entry_);
      check_->done.set();
    }
    Running(const Running&) = delete;
    Running& operator=(const Running&) = delete;

    void refuse(const auth::Refusal& refusal) { check_->refusal = refusal; }

   private:
    PasswordChecks& checks_;
    std::map<std::string, std::shared_ptr<Check>, std::less<>>::iterator entry_;
    std::shared_ptr<Check> check_;
  };

  /// nullptr: no request verifies these credentials.
  std::shared_ptr<Check> find(std::string_view credentials) const {
    const auto found = running_.find(credentials);
    return found == running_.end() ? nullptr : found->second;
  }

 private:
  std::map<std::string, std::shared_ptr<Check>, std::less<>> running_;
};

/// The one gate of the API. It decides who the caller of a request is; the router then checks the
/// permission that the route declares. Permissions come from a credential or from
/// `api.anonymous_role`, never from the client's address.
///
/// The audit log gets every request that may change something, every refused one, and every login.
/// Refused ones are limited per address, so that they cannot displace other entries.
///
/// A change is confirmed when it is saved. Otherwise the response is a 503 with the reason.
///
/// Threads:  the loop only; passwords are verified on separate threads.
/// Lifetime: outlives the server that it answers for; so do its parts.
class AccessControl {
 public:
  struct Parts {
    const HttpRouter& router;
    const Clock& clock;
    metrics::Registry& registry;
    SessionStore& sessions;
    Logger logger;
    std::function<void(store::AuditEntry)> record;  ///< to the audit log
    /// Waits until all changes are in state.db. Errors: why they are not.
    std::function<Task<Result<void>>()> saved;
    std::string enter_container{};  ///< see LocalAccess
  };
  /// What clients get without a credential, or without TLS.
  struct Policy {
    bool requires_credential = true;  ///< `api.auth.enabled`; the next two then have no effect
    std::string anonymous_role{};
    bool trusts_plain_http = false;
    std::string external_url{};
  };
  /// Limits on requests: a burst of 0 sets no limit.
  struct Options {
    Policy policy{};
    auth::Authenticator::Options authenticator{};
    BrowserSessions::Options sessions{};
    auth::RateLimit per_identity{.burst = 0};
    auth::RateLimit per_address{.burst = 0};
  };

  explicit AccessControl(Parts parts);
  ~AccessControl();
  AccessControl(const AccessControl&) = delete;
  AccessControl& operator=(const AccessControl&) = delete;

  /// To be called once. Until then, no credential is valid, and there is no public part.
  void enable(Options options, auth::Credentials credentials,
              std::shared_ptr<const auth::Roles> roles);
  /// Replaces all users, tokens and roles; after enable().
  void replace(auth::Credentials credentials, std::shared_ptr<const auth::Roles> roles);
  bool requires_credential() const { return policy_.requires_credential; }
  const LocalCommand& local_command() const { return local_.command(); }
  /// The server publishes its token once it listens.
  LocalAccess& local() { return local_; }
  /// Null before enable().
  auth::Authenticator* authenticator() { return authenticator_ ? &*authenticator_ : nullptr; }
  /// After enable().
  BrowserSessions& sessions() { return *sessions_; }

  /// Verifies a name and a password from the login form, and records the login.
  Task<auth::Authenticator::Resolution> log_in(const net::Request& request, std::string user,
                                               Secret password);
  /// Records a successful or failed login; `status` is that of the response.
  void record_login(const net::Request& request, const std::string& who, auth::Proof how,
                    int status, std::string_view why = {});
  /// Records a change of an account that a reload has applied. The entry needs `what` and `target`.
  void record_configured(store::AuditEntry entry);

  /// For net::HttpServer::Handler.
  Task<net::Response> handle(const net::Request& request);
  /// Only authenticates the client, for a request that another monitor answers. Returns the caller,
  /// or the refusal of an invalid credential or of a session that cannot be checked.
  Task<std::variant<Caller, net::Response>> identify(const net::Request& request);
  /// A request without credentials, whose client another monitor has authenticated as `who`.
  Task<net::Response> handle_forwarded(const net::Request& request,
                                       std::optional<auth::Identity> who);

 private:
  class Record;

  Caller caller_of(const net::Request& request, std::optional<auth::Identity> who) const;
  Task<net::Response> handle_as(Caller caller, HttpRouter::Match match,
                                const net::Request& request);
  auth::Refusal missing_credential(const net::Request& request) const;
  Task<auth::Authenticator::Resolution> authenticate(const net::Request& request);
  Task<auth::Authenticator::Resolution> verify(const net::Request& request,
                                               auth::PasswordCheck check);
  /// Runs the handler, and records the request when it has ended, if it is a change or refused.
  Task<net::Response> recorded(HttpRouter::Match match, const net::Request& request,
                               const Caller& caller);
  /// The same for a request that is refused before its handler runs.
  net::Response recorded(const net::Request& request, const Caller& caller, net::Response refusal);
  void record_refusal(const net::Request& request, const Caller& caller, int status,
                      std::string why = {});
  Task<net::Response> confirmed(HttpRouter::Match match, const net::Request& request,
                                const Caller& caller);
  net::Response refuse(const net::Request& request, auth::Refusal refusal);
  /// Counts, logs and records refused credentials.
  void report(const net::Request& request, const auth::Refusal& refusal);
  void record(store::AuditEntry entry);
  /// 429 if the name has exceeded its limit.
  std::optional<net::Response> limit_rate(std::optional<auth::TokenBuckets>& buckets,
                                          std::string_view name);

  Parts parts_;
  LocalAccess local_;
  Policy policy_;
  std::shared_ptr<const auth::Roles> roles_;
  std::optional<auth::Authenticator> authenticator_;
  std::optional<BrowserSessions> sessions_;
  std::optional<auth::TokenBuckets> identities_;
  std::optional<auth::TokenBuckets> addresses_;
  auth::TokenBuckets logged_;    ///< refusals in the log, by address and reason
  auth::TokenBuckets recorded_;  ///< refusals in the audit log, by address
  auth::TokenBuckets reads_;     ///< refused reads in the audit log, by address, caller and path
  metrics::Counter& unrecorded_;
  std::optional<async::BlockingPool> passwords_;
  PasswordChecks checks_;
};

}  // namespace etcdmon::api
