#include "store/fallback_outbox.hpp"

#include <algorithm>

#include "async/timeout.hpp"

namespace etcdmon::store {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr std::chrono::milliseconds kUnsavedPollInterval = 1s;
constexpr std::size_t kMostDeadLetters = 10'000;
// A commit that hung may succeed some time after the disk answers again. Not longer, because the
// wall clock may be set back.
constexpr std::chrono::minutes kRememberSent{10};
// An attempt that did not end in time must not prevent that its notification is saved.
constexpr std::chrono::milliseconds kSaveAtLeastFor = 200ms;

// The disk does not answer: StateWriter reports it.
ClaimResult try_later() {
  return {.leases = {}, .next_in = kUnsavedPollInterval};
}

}  // namespace

FallbackOutbox::FallbackOutbox(Outbox& saved, std::unique_ptr<StateStore> memory, Options options)
    : CombinedOutbox({"", saved}, {"memory-", memory->outbox()}),
      memory_(std::move(memory)),
      options_(std::move(options)) {}

Task<Result<void>> FallbackOutbox::push_unsaved(std::vector<model::Notification> notifications) {
  has_unsaved_ = true;
  return second().queue.push(std::move(notifications));
}

Task<bool> FallbackOutbox::save_unsaved() {
  auto& memory = second().queue;
  if (const auto due = co_await memory_->make_due(false); !due) co_return false;
  // They are tried once more after the move, and are dead letters of the saved queue then.
  const auto letters = co_await memory.dead_letters(kMostDeadLetters);
  if (!letters) co_return false;
  for (const auto& letter : *letters) {
    if (const auto revived = co_await memory.requeue(letter.id); !revived) co_return false;
  }
  const auto before = co_await memory.counts();
  if (!before) co_return false;
  for (const auto& count : *before) {
    const auto refused = co_await move_due(memory, first().queue, count.channel);
    if (!refused || *refused) co_return false;
  }
  // Some may be leased.
  const auto left = co_await memory.counts();
  has_unsaved_ = !left || !left->empty();
  forget_sent_at_ = steady_clock::now() + kRememberSent;
  co_return !has_unsaved_;
}

Task<bool> FallbackOutbox::close(Deadline deadline) {
  co_await async::with_deadline(settle_saved(), deadline);
  if (has_unsaved_) {
    // A call of save_unsaved() that was cancelled has left leases.
    static_cast<void>(co_await memory_->make_due(true));
    const auto least = steady_clock::now() + kSaveAtLeastFor;
    co_await async::with_deadline(save_unsaved(), std::max(deadline, least));
  }
  co_return co_await memory_->close(deadline);
}

bool FallbackOutbox::is_outdated(const model::Notification& saved) const {
  const auto found = sent_.find({saved.channel, saved.dedup_key});
  if (found == sent_.end() || saved.created_at > found->second.created_at) return false;
  const auto& sent = found->second;
  if (saved.created_at == sent.created_at || saved.status != sent.status) return true;
  // Later messages do not repeat that an alert was resolved.
  return std::ranges::none_of(saved.alerts, &model::NotifiedAlert::resolved);
}

Task<Result<void>> FallbackOutbox::push(std::vector<model::Notification> notifications) {
  return first().queue.push(std::move(notifications));
}

Task<Result<ClaimResult>> FallbackOutbox::claim(std::string channel, std::size_t limit,
                                                std::chrono::milliseconds hold) {
  if (!has_unsaved_) co_return co_await claim_saved(std::move(channel), limit, hold);
  auto unsaved = co_await second().queue.claim(channel, limit, hold);
  if (!unsaved) co_return unsaved;
  if (!unsaved->leases.empty()) {
    for (const auto& lease : unsaved->leases) leased_.emplace(lease.id, lease.notification);
    add_prefix(unsaved->leases, second().prefix);
    co_return unsaved;
  }
  const auto next_in =
      std::min(unsaved->next_in.value_or(kUnsavedPollInterval), kUnsavedPollInterval);
  auto saved = co_await claim_saved(std::move(channel), limit, hold);
  if (!saved) co_return ClaimResult{.leases = {}, .next_in = next_in};
  saved->next_in = std::min(saved->next_in.value_or(next_in), next_in);
  co_return saved;
}

// False: the disk does not answer. A result must be settled before the next claim, which could
// lease its notification again.
Task<bool> FallbackOutbox::settle_saved() {
  while (!unsettled_.empty()) {
    // Other channels settle at the same time.
    const auto result = std::move(unsettled_.front());
    unsettled_.pop_front();
    const auto deadline = steady_clock::now() + options_.answer_within;
    auto settling = first().queue.settle(result.first, result.second);
    const auto settled = co_await async::with_deadline(std::move(settling), deadline);
    if (settled) continue;
    unsettled_.push_front(result);
    next_try_ = steady_clock::now() + options_.retry_every;
    co_return false;
  }
  co_return true;
}

Task<Result<ClaimResult>> FallbackOutbox::claim_saved(std::string channel, std::size_t limit,
                                                      std::chrono::milliseconds hold) {
  if (steady_clock::now() < next_try_) co_return try_later();
  const bool answers = co_await settle_saved();
  if (!answers) co_return try_later();
  const auto deadline = steady_clock::now() + options_.answer_within;
  auto claiming = first().queue.claim(std::move(channel), limit, hold);
  auto claimed = co_await async::with_deadline(std::move(claiming), deadline);
  if (!claimed) {
    next_try_ = steady_clock::now() + options_.retry_every;
    co_return try_later();
  }
  if (!has_unsaved_ && steady_clock::now() >= forget_sent_at_) sent_.clear();
  if (*claimed && !sent_.empty()) {
    const auto outdated = std::erase_if((*claimed)->leases, [this](const Lease& lease) {
      const bool skip = is_outdated(lease.notification);
      if (skip) unsettled_.emplace_back(lease.id, Settlement{});
      return skip;
    });
    // The next claim removes them.
    if (outdated > 0) (*claimed)->next_in = 0ms;
  }
  co_return std::move(*claimed);
}

Task<Result<void>> FallbackOutbox::settle(std::string lease_id, Settlement settlement) {
  const bool from_memory = &part_of(lease_id) == &second();
  if (from_memory) {
    const auto attempt = settlement.attempt;
    const auto leased = leased_.extract(lease_id);
    if (leased && settlement.kind == Settlement::Kind::kDelivered) {
      const auto& sent = leased.mapped();
      sent_.insert_or_assign({sent.channel, sent.dedup_key}, sent);
    }
    const auto settled = co_await second().queue.settle(std::move(lease_id), std::move(settlement));
    if (settled && attempt && options_.on_attempt) options_.on_attempt(*attempt);
    co_return settled;
  }
  const auto deadline = steady_clock::now() + options_.answer_within;
  auto settling = first().queue.settle(lease_id, settlement);
  auto settled = co_await async::with_deadline(std::move(settling), deadline);
  if (settled) co_return std::move(*settled);
  next_try_ = steady_clock::now() + options_.retry_every;
  unsettled_.emplace_back(std::move(lease_id), std::move(settlement));
  co_return Result<void>();
}

}  // namespace etcdmon::store
