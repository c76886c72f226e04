// store/fallback_outbox.hpp: sends notifications from memory while state.db cannot be written.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "store/combined_outbox.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

/// The queue in state.db, and a second one in memory for notifications that could not be saved.
/// Those in memory are sent first. A disk that does not answer delays them by some seconds at most.
///
/// Lifetime: the saved queue outlives it. Call close() after all users have stopped.
class FallbackOutbox final : public CombinedOutbox {
 public:
  struct Options {
    /// How long a call to the saved queue may take.
    std::chrono::milliseconds answer_within{3'000};
    /// Pause after a call that took longer.
    std::chrono::milliseconds retry_every{10'000};
    /// Called for each attempt with a notification from memory, which stores them only for itself.
    std::function<void(const Attempt&)> on_attempt{};
  };

  /// `memory` is a store without a file.
  FallbackOutbox(Outbox& saved, std::unique_ptr<StateStore> memory, Options options);

  /// Queues them in memory.
  Task<Result<void>> push_unsaved(std::vector<model::Notification> notifications);
  /// Moves to the saved queue what is not delivered yet. False: some are still in memory.
  Task<bool> save_unsaved();
  bool has_unsaved() const { return has_unsaved_; }
  /// Also saves what is still in memory, if that is possible.
  Task<bool> close(Deadline deadline);

  Task<Result<void>> push(std::vector<model::Notification> notifications) override;
  Task<Result<ClaimResult>> claim(std::string channel, std::size_t limit,
                                  std::chrono::milliseconds hold) override;
  Task<Result<void>> settle(std::string lease_id, Settlement settlement) override;

 private:
  Task<Result<ClaimResult>> claim_saved(std::string channel, std::size_t limit,
                                        std::chrono::milliseconds hold);
  Task<bool> settle_saved();
  /// True: a later message about the same incident was sent from memory, or this one.
  bool is_outdated(const model::Notification& saved) const;

  std::unique_ptr<StateStore> memory_;
  Options options_;
  bool has_unsaved_ = false;
  SteadyTime next_try_{};  ///< of the saved queue, after it did not answer
  /// Results that the saved queue did not take in time, by lease.
  std::deque<std::pair<std::string, Settlement>> unsettled_;
  /// Notifications from memory, by lease.
  std::map<std::string, model::Notification> leased_;
  /// The last one that was sent from memory, by channel and deduplication key.
  std::map<std::pair<std::string, std::string>, model::Notification> sent_;
  SteadyTime forget_sent_at_{};  ///< once nothing is in memory any more
};

}  // namespace etcdmon::store
