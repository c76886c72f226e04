#include "ctl/analysis/throttled_read.hpp"

#include <utility>

#include "etcd/maintenance.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

Task<NamedConnection> connect_to_follower(CommandContext& context) {
  NamedConnection any{context.cluster().endpoint().url(), &context.cluster()};
  if (context.cluster().size() < 2) co_return any;
  auto endpoints = co_await context.connect_to_each(false);
  if (!endpoints) co_return any;
  for (auto& endpoint : *endpoints) {
    etcd::Maintenance maintenance(*endpoint.connection);
    const auto status = co_await maintenance.status(context.deadline());
    if (!status || status->is_learner() || status->leader() == 0) continue;
    if (status->leader() != status->header().member_id()) co_return std::move(endpoint);
  }
  co_return any;
}

Task<> ReadRateLimit::count(std::int64_t keys) {
  keys_ += keys;
  if (rate_ <= 0) co_return;
  co_await async::sleep_until(begun_ + std::chrono::milliseconds(keys_ * 1'000 / rate_));
}

}  // namespace etcdmon::ctl
