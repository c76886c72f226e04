#include "store/combined_outbox.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

namespace etcdmon::store {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t kBatch = 100;
constexpr std::chrono::milliseconds kMoveWithin = 30s;

}  // namespace

void add_prefix(std::vector<Lease>& leases, std::string_view prefix) {
  for (auto& lease : leases) lease.id.insert(0, prefix);
}

const CombinedOutbox::Part& CombinedOutbox::part_of(std::string& id) const {
  const auto& part = id.starts_with(second_.prefix) ? second_ : first_;
  if (id.starts_with(part.prefix)) id.erase(0, part.prefix.size());
  return part;
}

Task<Result<std::optional<Error>>> CombinedOutbox::move_due(Outbox& from, Outbox& to,
                                                            std::string channel) {
  while (true) {
    auto claimed = co_await from.claim(channel, kBatch, kMoveWithin);
    if (!claimed) co_return claimed.error();
    if (claimed->leases.empty()) co_return std::optional<Error>();
    std::vector<model::Notification> batch;
    for (const auto& lease : claimed->leases) batch.push_back(lease.notification);
    const auto pushed = co_await to.push(std::move(batch));
    for (const auto& lease : claimed->leases) {
      Settlement settlement{.kind = pushed ? Settlement::Kind::kDelivered
                                           : Settlement::Kind::kReleased};
      const auto settled = co_await from.settle(lease.id, std::move(settlement));
      if (!settled && settled.error().code != ErrorCode::kNotFound) co_return settled.error();
    }
    if (!pushed) co_return std::optional(pushed.error());
  }
}

Task<Result<std::vector<DeadLetter>>> CombinedOutbox::dead_letters(std::size_t limit) {
  auto all = co_await first_.queue.dead_letters(limit);
  if (!all) co_return all;
  for (auto& letter : *all) letter.id.insert(0, first_.prefix);
  auto more = co_await second_.queue.dead_letters(limit);
  if (more) {
    for (auto& letter : *more) {
      letter.id.insert(0, second_.prefix);
      all->push_back(std::move(letter));
    }
  }
  std::ranges::sort(*all, std::greater{}, &DeadLetter::died_at);
  if (all->size() > limit) all->resize(limit);
  co_return all;
}

Task<Result<void>> CombinedOutbox::requeue(std::string dead_letter_id) {
  auto& queue = part_of(dead_letter_id).queue;
  return queue.requeue(std::move(dead_letter_id));
}

Task<Result<void>> CombinedOutbox::drop(std::string dead_letter_id) {
  auto& queue = part_of(dead_letter_id).queue;
  return queue.drop(std::move(dead_letter_id));
}

Task<Result<std::vector<QueueCount>>> CombinedOutbox::counts() {
  auto all = co_await first_.queue.counts();
  if (!all) co_return all;
  const auto more = co_await second_.queue.counts();
  if (!more) co_return all;
  for (const auto& count : *more) {
    const auto known = std::ranges::find(*all, count.channel, &QueueCount::channel);
    if (known == all->end()) {
      all->push_back(count);
      continue;
    }
    known->waiting += count.waiting;
    known->dead += count.dead;
    if (!known->oldest || (count.oldest && *count.oldest < *known->oldest))
      known->oldest = count.oldest;
  }
  std::ranges::sort(*all, {}, &QueueCount::channel);
  co_return all;
}

}  // namespace etcdmon::store
