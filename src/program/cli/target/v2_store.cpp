#include "cli/target/v2_store.hpp"

#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "app/cluster_options.hpp"
#include "async/first_value.hpp"
#include "async/run_on.hpp"

namespace etcdmon::cli {

namespace {

Task<std::optional<membership::V2Store>> read_known_v2_store(net::Resolver& resolver,
                                                             membership::MemberAddress member) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(2);
  const auto store = co_await membership::read_v2_store(resolver, std::move(member), deadline);
  if (store == membership::V2Store::kUnknown) co_return std::nullopt;
  co_return store;
}

}  // namespace

membership::V2Store ask_v2_store(const app::ClusterSettings& cluster) {
  const auto endpoints = app::endpoints_of(cluster);
  const auto tls = net::TlsContext::client(cluster.tls);
  if (!endpoints || !tls) return membership::V2Store::kUnknown;
  Loop loop{1};
  net::Resolver resolver(loop.get_executor());
  std::vector<Task<std::optional<membership::V2Store>>> requests;
  for (const auto& endpoint : *endpoints)
    requests.push_back(read_known_v2_store(resolver, {.url = endpoint.url(), .tls = *tls}));
  return run_on(loop, async::first_value(std::move(requests)))
      .value_or(membership::V2Store::kUnknown);
}

}  // namespace etcdmon::cli
