#include "recovery/notices/kubernetes_root.hpp"

#include <chrono>
#include <cstddef>
#include <utility>

#include "base/key_prefix.hpp"
#include "etcd/kv.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

constexpr int kMaxProbedPrefixes = 16;
constexpr std::size_t kMaxRootDepth = 4;

Task<Result<wire::RangeResponse>> read_index(etcd::Kv& kv, etcd::GetOptions options) {
  options.consistency = etcd::Consistency::kSerializable;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  co_return co_await kv.get(std::move(options), deadline);
}

Task<Result<bool>> has_keys(etcd::Kv& kv, etcd::KeyRange range) {
  etcd::GetOptions options{.range = std::move(range), .count_only = true};
  const auto found = co_await read_index(kv, std::move(options));
  if (!found) co_return found.error();
  co_return found->count() > 0;
}

// Empty: `key` is not below a root.
Task<Result<std::string>> root_above(etcd::Kv& kv, std::string key) {
  std::string root;
  for (std::size_t depth = 0; depth <= kMaxRootDepth; ++depth) {
    const auto longer = path_prefix(key, "", depth);
    if (longer.size() == root.size()) break;
    root = longer;
    auto range = etcd::KeyRange::one(root + "namespaces/default");
    const auto found = co_await has_keys(kv, std::move(range));
    if (!found) co_return found.error();
    if (*found) co_return root;
  }
  co_return std::string();
}

// An API server begins its prefix with a slash.
Task<Result<std::string>> find_other_root(etcd::Kv& kv) {
  std::string found;
  auto rest = etcd::KeyRange::prefix("/");
  for (int i = 0; i < kMaxProbedPrefixes && rest.key < rest.end; ++i) {
    etcd::GetOptions options{.range = rest, .limit = 1, .keys_only = true};
    const auto first = co_await read_index(kv, std::move(options));
    if (!first) co_return first.error();
    if (first->kvs().empty()) break;
    const auto& key = first->kvs(0).key();
    auto root = co_await root_above(kv, key);
    if (!root) co_return root;
    if (!root->empty() && !found.empty()) co_return std::string();
    if (!root->empty()) found = *root;
    const auto passed = root->empty() ? std::string(path_prefix(key, "", 1)) : *root;
    rest.key = root->empty() && passed == "/" ? key + '\0' : etcd::KeyRange::prefix(passed).end;
  }
  co_return found;
}

}  // namespace

Task<Result<std::string>> find_kubernetes_root(etcd::ClusterConnection& connection) {
  etcd::Kv kv(connection);
  Result<std::string> none = std::string();
  for (const auto root : kUsualRoots) {
    auto range = etcd::KeyRange::prefix(std::string(root) + "namespaces/");
    const auto found = co_await has_keys(kv, std::move(range));
    if (found && *found) co_return std::string(root);
    if (!found) none = found.error();
  }
  if (!none) co_return none;
  co_return co_await find_other_root(kv);
}

}  // namespace etcdmon::recovery
