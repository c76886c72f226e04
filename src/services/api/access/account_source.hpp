// api/access/account_source.hpp: where the users and tokens of state.db are read.
#pragma once

#include <vector>

#include "async/task.hpp"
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

}  // namespace etcdmon::api
