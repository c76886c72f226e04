#include "ctl/analysis/throttled_read.hpp"

#include <utility>
#include <vector>

#include "async/first_value.hpp"
#include "ctl/context/member_metric.hpp"
#include "etcd/maintenance.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// After another member has responded, a follower that stays silent for this long is not used.
constexpr std::chrono::milliseconds kFollowerPatience{100};

// `pending`: the endpoints that have neither responded nor failed.
Task<std::optional<NamedConnection>> offer_for_reading(CommandContext& context,
                                                       NamedConnection endpoint,
                                                       std::size_t& pending) {
  etcd::Maintenance maintenance(*endpoint.connection);
  const auto status = co_await maintenance.status(context.deadline());
  --pending;
  if (!status && status.error().cause != Cause::kNone) co_return std::nullopt;
  if (status && !status->is_learner() && status->leader() != 0 &&
      status->leader() != status->header().member_id())
    co_return std::move(endpoint);
  if (pending > 0) co_await async::sleep_for(kFollowerPatience);
  // Status may need the root role, and a learner rejects most calls.
  if (!status || status->is_learner()) endpoint.connection = &context.cluster();
  co_return std::move(endpoint);
}

}  // namespace

Task<NamedConnection> connect_to_follower(CommandContext& context) {
  NamedConnection any{context.cluster().endpoint().url(), &context.cluster()};
  if (context.cluster().size() < 2) co_return any;
  auto endpoints = co_await context.connect_to_each(false);
  if (!endpoints) co_return any;
  auto pending = endpoints->size();
  std::vector<Task<std::optional<NamedConnection>>> offers;
  for (auto& endpoint : *endpoints)
    offers.push_back(offer_for_reading(context, std::move(endpoint), pending));
  auto chosen = co_await async::first_value(std::move(offers));
  if (chosen && chosen->connection != any.connection) co_return *std::move(chosen);
  co_return any;
}

ReadThrottle::ReadThrottle(CommandContext& context, const FlagValues& flags) : context_(context) {
  if (flags.is_set("rate")) rate_ = flags.number("rate");
}

Task<> ReadThrottle::pause_after(const wire::RangeResponse& page, SteadyTime requested,
                                 std::int64_t requests, PacedSource& source, SteadyTime received) {
  keys_ += page.kvs_size();
  SteadyTime next = received;
  if (rate_ && *rate_ > 0) next = begun_ + std::chrono::milliseconds(keys_ * 1'000 / *rate_);
  if (!rate_ && page.more()) {
    if (source.pace.wants_other_reads(received)) {
      auto reads = co_await read_member_metric(context_, source.connection->endpoint().url(),
                                               "etcd_mvcc_range_total");
      if (reads) *reads -= static_cast<double>(requests);
      source.pace.set_other_reads(reads, std::chrono::steady_clock::now());
    }
    next += source.pace.pause_after({.keys = page.kvs_size(),
                                     .bytes = static_cast<std::int64_t>(page.ByteSizeLong()),
                                     .revision = page.header().revision(),
                                     .requested = requested,
                                     .received = received,
                                     .was_one_of_two = source.has_two_pages});
  }
  source.needs_pauses = next > received;
  if (source.needs_pauses) co_await async::sleep_until(next);
}

}  // namespace etcdmon::ctl
