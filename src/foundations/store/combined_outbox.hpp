// store/combined_outbox.hpp: the base of outboxes that consist of two queues.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "store/outbox.hpp"

namespace etcdmon::store {

/// Shows both queues as one. Ids begin with the prefix of their queue.
///
/// Lifetime: both queues outlive it.
class CombinedOutbox : public Outbox {
 public:
  struct Part {
    std::string_view prefix;  ///< that of the first part may be empty
    Outbox& queue;
  };

  CombinedOutbox(Part first, Part second) : first_(first), second_(second) {}

  /// Errors of the second queue are ignored, here and in counts().
  Task<Result<std::vector<DeadLetter>>> dead_letters(std::size_t limit) override;
  Task<Result<void>> requeue(std::string dead_letter_id) override;
  Task<Result<void>> drop(std::string dead_letter_id) override;
  Task<Result<std::vector<QueueCount>>> counts() override;

 protected:
  const Part& first() const { return first_; }
  const Part& second() const { return second_; }
  /// The queue that made this id. Removes the prefix.
  const Part& part_of(std::string& id) const;

  /// Moves the notifications of a channel that are due. A crash in between moves them again.
  /// Returns why `to` refused some, which then stay in `from`; nullopt: all were moved.
  /// Errors: those of `from`.
  static Task<Result<std::optional<Error>>> move_due(Outbox& from, Outbox& to, std::string channel);

 private:
  Part first_;
  Part second_;
};

/// Marks leases with the queue that made them.
void add_prefix(std::vector<Lease>& leases, std::string_view prefix);

}  // namespace etcdmon::store
