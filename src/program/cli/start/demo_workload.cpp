// The application of the demo: a shop with settings, products and orders.
#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "cli/start/demo.hpp"
#include "etcd/kv.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::cli {

namespace {

constexpr int kDemoProducts = 40;
constexpr int kDemoOrders = 200;  // then the oldest one is overwritten
constexpr int kReadsPerOrder = 5;
constexpr std::chrono::milliseconds kBetweenDemoReads{100};

Deadline demo_request_deadline() {
  return std::chrono::steady_clock::now() + std::chrono::seconds(10);
}

std::string product_key(std::int64_t number) {
  return fmt::format("/shop/products/{:02}", number % kDemoProducts);
}

}  // namespace

Task<Result<void>> seed_demo_keys(etcd::ClusterConnection& connection) {
  wire::TxnRequest request;
  const auto put = [&request](std::string key, std::string value) {
    *request.add_success() =
        etcd::operation(etcd::PutOptions{.key = std::move(key), .value = std::move(value)});
  };
  put("/shop/config/currency", "EUR");
  put("/shop/config/features", R"({"gift_cards":true,"reviews":false})");
  put("/shop/config/free_shipping_from", "50");
  for (int i = 0; i < kDemoProducts; ++i)
    put(product_key(i), fmt::format(R"({{"name":"Product {}","price":{}}})", i, 5 + i * 3));
  etcd::Kv kv(connection);
  const auto written = co_await kv.idempotent_txn(std::move(request), demo_request_deadline());
  if (!written) co_return written.error();
  co_return Result<void>{};
}

Task<> run_demo_workload(etcd::ClusterConnection& connection) {
  etcd::Kv kv(connection);
  for (std::int64_t step = 0;; ++step) {
    etcd::GetOptions read{.range = etcd::KeyRange::one(product_key(step))};
    (void)co_await kv.get(std::move(read), demo_request_deadline());
    if (step % kReadsPerOrder == 0) {
      const auto number = step / kReadsPerOrder;
      etcd::PutOptions order{
          .key = fmt::format("/shop/orders/{:03}", number % kDemoOrders),
          .value = fmt::format(R"({{"order":{},"product":{}}})", number, step % kDemoProducts)};
      (void)co_await kv.put(std::move(order), demo_request_deadline());
    }
    co_await async::sleep_for(kBetweenDemoReads);
  }
}

Task<Result<std::int64_t>> run_demo_storm(etcd::ClusterConnection& connection, Duration duration) {
  constexpr int kCarts = 15;
  constexpr std::chrono::milliseconds kBetweenRounds{50};
  etcd::Kv kv(connection);
  const auto end = std::chrono::steady_clock::now() + duration;
  std::int64_t writes = 0;
  for (auto now = std::chrono::steady_clock::now(); now < end;
       now = std::chrono::steady_clock::now()) {
    std::vector<Task<Result<wire::PutResponse>>> puts;
    for (int cart = 0; cart < kCarts; ++cart)
      puts.push_back(kv.put({.key = fmt::format("/shop/carts/{:02}", cart),
                             .value = fmt::format(R"({{"items":[],"attempt":{}}})", ++writes)},
                            demo_request_deadline()));
    const auto results = co_await async::when_all(std::move(puts));
    for (const auto& result : results)
      if (!result) co_return result.error();
    co_await async::sleep_until(std::min(now + kBetweenRounds, end));
  }
  co_return writes;
}

Task<Result<void>> fill_demo_database(etcd::ClusterConnection& connection) {
  constexpr std::size_t kValueSize = 512U << 10U;
  etcd::Kv kv(connection);
  // etcd compares the quota with the size at its last commit, so it accepts somewhat more.
  for (std::uint64_t written = 0; written < 3 * kDemoQuota; written += kValueSize) {
    etcd::PutOptions page{.key = "/shop/cache/catalog", .value = std::string(kValueSize, 'x')};
    const auto put = co_await kv.put(std::move(page), demo_request_deadline());
    if (put) continue;
    if (put.error().reason != ErrorReason::kNoSpace) co_return put.error();
    co_return Result<void>{};
  }
  co_return Error{ErrorCode::kFailedPrecondition,
                  "the quota of this demo is too large to fill; start it without --idle"};
}

}  // namespace etcdmon::cli
