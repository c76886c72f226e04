#include "cli/target/v2_store.hpp"

#include <chrono>

#include "app/cluster_options.hpp"
#include "async/run_on.hpp"

namespace etcdmon::cli {

membership::V2Store ask_v2_store(const app::ClusterSettings& cluster) {
  const auto endpoints = app::endpoints_of(cluster);
  const auto tls = net::TlsContext::client(cluster.tls);
  if (!endpoints || !tls) return membership::V2Store::kUnknown;
  Loop loop{1};
  net::Resolver resolver(loop.get_executor());
  for (const auto& endpoint : *endpoints) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    const auto store = run_on(
        loop, membership::read_v2_store(resolver, {.url = endpoint.url(), .tls = *tls}, deadline));
    if (store != membership::V2Store::kUnknown) return store;
  }
  return membership::V2Store::kUnknown;
}

}  // namespace etcdmon::cli
