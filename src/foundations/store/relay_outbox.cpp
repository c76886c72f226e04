#include "store/relay_outbox.hpp"

#include <algorithm>
#include <utility>

namespace etcdmon::store {

namespace {

using namespace std::chrono_literals;

// Other monitors push into the shared queue, which cannot notify this one.
constexpr std::chrono::milliseconds kPollInterval = 1s;

}  // namespace

RelayOutbox::RelayOutbox(Outbox& spool, Outbox& shared, const Clock& clock, Options options,
                         Logger logger)
    : CombinedOutbox({"spool-", spool}, {"shared-", shared}),
      clock_(clock),
      options_(std::move(options)),
      logger_(std::move(logger)) {}

Task<Result<void>> RelayOutbox::push(std::vector<model::Notification> notifications) {
  return first().queue.push(std::move(notifications));
}

bool RelayOutbox::may_use_shared() const {
  return !unavailable_since_ || clock_.now().steady >= next_retry_;
}

void RelayOutbox::set_unavailable(const Error& error) {
  const auto now = clock_.now().steady;
  next_retry_ = now + options_.retry_every;
  if (!unavailable_since_) unavailable_since_ = now;
  failure_ = error.message;
  if (!reasons_.add(error.message)) return;
  logger_.warn(
      "the shared queue is unavailable: notifications wait in state.db, and are sent from there "
      "if it stays unavailable",
      {{"why", error.message}});
}

void RelayOutbox::set_available() {
  if (!std::exchange(unavailable_since_, std::nullopt)) return;
  failure_.clear();
  reasons_.clear();
  logger_.info("the shared queue is available again");
  if (options_.on_available) options_.on_available();
}

Task<Result<ClaimResult>> RelayOutbox::claim(std::string channel, std::size_t limit,
                                             std::chrono::milliseconds hold) {
  if (!may_use_shared()) co_return co_await claim_from_spool(std::move(channel), limit, hold);
  // The shared queue ignores notifications that it receives twice.
  const auto refused = co_await move_due(first().queue, second().queue, channel);
  if (!refused) co_return refused.error();
  if (*refused) set_unavailable(**refused);
  if (!may_use_shared()) co_return co_await claim_from_spool(std::move(channel), limit, hold);
  auto claimed = co_await second().queue.claim(channel, limit, hold);
  if (claimed) {
    set_available();
    add_prefix(claimed->leases, second().prefix);
    claimed->next_in = std::min(claimed->next_in.value_or(kPollInterval), kPollInterval);
    co_return claimed;
  }
  set_unavailable(claimed.error());
  co_return co_await claim_from_spool(std::move(channel), limit, hold);
}

Task<Result<ClaimResult>> RelayOutbox::claim_from_spool(std::string channel, std::size_t limit,
                                                        std::chrono::milliseconds hold) {
  if (clock_.now().steady - *unavailable_since_ < options_.deliver_after)
    co_return ClaimResult{.leases = {}, .next_in = kPollInterval};
  auto local = co_await first().queue.claim(std::move(channel), limit, hold);
  if (!local) co_return local;
  add_prefix(local->leases, first().prefix);
  local->next_in = std::min(local->next_in.value_or(kPollInterval), kPollInterval);
  co_return local;
}

Task<Result<void>> RelayOutbox::settle(std::string lease_id, Settlement settlement) {
  const auto& part = part_of(lease_id);
  const bool is_shared = &part == &second();
  const auto attempt = settlement.attempt;
  const auto settled = co_await part.queue.settle(std::move(lease_id), std::move(settlement));
  if (settled && is_shared && attempt && options_.on_attempt) options_.on_attempt(*attempt);
  co_return settled;
}

}  // namespace etcdmon::store
