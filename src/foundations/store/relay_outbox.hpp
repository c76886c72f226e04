// store/relay_outbox.hpp: a local queue in front of the queue that several monitors share.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "store/combined_outbox.hpp"
#include "store/detail/outage_reasons.hpp"

namespace etcdmon::store {

/// A notification is first stored in the local queue, in the transaction of its alert, and moves to
/// the shared one when a worker claims work. While the shared queue is unavailable it waits here.
/// After `deliver_after` it is sent from here: a duplicate is better than a page that is late.
///
/// Lifetime: both outboxes outlive it.
class RelayOutbox final : public CombinedOutbox {
 public:
  struct Options {
    std::chrono::milliseconds deliver_after{30'000};
    /// Time between two attempts to reach the shared queue while it is unavailable, because each
    /// one may block all channels until its timeout.
    std::chrono::milliseconds retry_every{2'000};
    /// Called for each attempt with the shared queue, which does not store them.
    std::function<void(const Attempt&)> on_attempt{};
    /// The shared queue answers again. It may have lost its data.
    std::function<void()> on_available{};
  };

  RelayOutbox(Outbox& spool, Outbox& shared, const Clock& clock, Options options, Logger logger);

  Task<Result<void>> push(std::vector<model::Notification> notifications) override;
  Task<Result<ClaimResult>> claim(std::string channel, std::size_t limit,
                                  std::chrono::milliseconds hold) override;
  Task<Result<void>> settle(std::string lease_id, Settlement settlement) override;

  bool is_shared_unavailable() const { return unavailable_since_.has_value(); }
  /// The last error of the shared queue; empty: it is available.
  const std::string& shared_failure() const { return failure_; }

 private:
  Task<Result<ClaimResult>> claim_from_spool(std::string channel, std::size_t limit,
                                             std::chrono::milliseconds hold);
  bool may_use_shared() const;
  void set_unavailable(const Error& error);
  void set_available();

  const Clock& clock_;
  Options options_;
  Logger logger_;
  std::optional<SteadyTime> unavailable_since_;
  std::string failure_;
  detail::OutageReasons reasons_;
  SteadyTime next_retry_{};  ///< while the shared queue is unavailable
};

}  // namespace etcdmon::store
