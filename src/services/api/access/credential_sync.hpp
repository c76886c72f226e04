// api/access/credential_sync.hpp: keeps the API's credentials up to date: users, tokens, issuers'
// keys.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "api/access/access_control.hpp"
#include "api/access/issuers.hpp"
#include "api/settings.hpp"
#include "async/task.hpp"
#include "async/task_scope.hpp"
#include "auth/accounts.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "store/state_store.hpp"

namespace etcdmon::api {

/// Records of Kind::kUser and Kind::kApiToken. Threads: the loop only.
class AccountSource {
 public:
  virtual ~AccountSource() = default;

  /// Blocks.
  virtual Result<std::vector<store::Record>> load() = 0;
  virtual Task<Result<std::vector<store::Record>>> read() = 0;
  /// Whether they may have changed since the last call.
  virtual Task<Result<bool>> changed() = 0;
};

/// Those of the monitor that watches the clusters. Lifetime: the store outlives it.
class StoredAccounts final : public AccountSource {
 public:
  explicit StoredAccounts(store::StateStore& store) : store_(store) {}

  Result<std::vector<store::Record>> load() override;
  Task<Result<std::vector<store::Record>>> read() override;
  Task<Result<bool>> changed() override { return store_.changed_by_other_process(); }

 private:
  store::StateStore& store_;
};

/// Loads the users and tokens of the configuration and of state.db. Changes by `etcd-monitor user`
/// and `etcd-monitor token` apply within two seconds. Without `api.auth.enabled`, only tokens
/// count.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the parts outlive it.
class CredentialSync {
 public:
  struct Parts {
    Executor executor;
    AccessControl& access;
    AccountSource& accounts;
    net::HttpClient& http;
    Logger logger;
  };
  /// `external_url`: the address for browsers, or empty.
  CredentialSync(Parts parts, const ApiSettings& api, const std::string& external_url);

  /// Enables the access control. Blocks while it reads the accounts.
  /// Errors: with `api.auth.enabled`, those of auth::accounts_of().
  Result<void> start();
  /// Errors: the same; the previous credentials then stay valid.
  Task<Result<void>> reload(auth::AuthSettings settings);
  Task<> stop() { return scope_.close(); }

  Issuers& issuers() { return issuers_; }

 private:
  Task<> watch();
  Task<Result<void>> load_accounts(const auth::AuthSettings& settings);
  /// In the background, for all issuers whose keys are due.
  void fetch_due_keys();
  Task<> fetch_keys(std::size_t issuer);

  Parts parts_;
  auth::AuthSettings settings_;
  AccessControl::Options options_;
  Issuers issuers_;
  std::vector<bool> failing_;  ///< by issuer: the last fetch of its keys failed
  async::TaskScope scope_;
};

}  // namespace etcdmon::api
