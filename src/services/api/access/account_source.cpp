#include "api/access/account_source.hpp"

#include <utility>

namespace etcdmon::api {

Result<std::vector<store::Record>> StoredAccounts::load() {
  ETCDMON_TRY(auto records, store_.load(store::Kind::kUser));
  ETCDMON_TRY(const auto tokens, store_.load(store::Kind::kApiToken));
  records.insert(records.end(), tokens.begin(), tokens.end());
  return records;
}

Task<Result<std::vector<store::Record>>> StoredAccounts::read() {
  auto records = co_await store_.records(store::Kind::kUser);
  if (!records) co_return std::move(records).error();
  const auto tokens = co_await store_.records(store::Kind::kApiToken);
  if (!tokens) co_return tokens.error();
  records->insert(records->end(), tokens->begin(), tokens->end());
  co_return records;
}

}  // namespace etcdmon::api
