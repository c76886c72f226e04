// notify/sending/digest_sender.hpp: sends the daily digest at its time.
#pragma once

#include <chrono>
#include <optional>

#include "alert/routing/notification_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/time_zone.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::notify {

/// Remembers the last digest in state.db. If the monitor did not run at the time of a digest, it is
/// sent at the next start.
///
/// Threads:  the loop only.
/// Lifetime: store, writer and router outlive it.
class DigestSender {
 public:
  struct Options {
    std::optional<std::chrono::minutes> time_of_day;  ///< nullopt: no digest
    TimeZone zone = TimeZone::local();
  };

  DigestSender(store::StateStore& store, store::StateWriter& writer,
               const alert::NotificationRouter& router, Options options)
      : store_(store), writer_(writer), router_(router), options_(std::move(options)) {}

  void set_options(Options options) { options_ = std::move(options); }
  /// Ends when it is cancelled.
  Task<> run(Logger logger);
  /// Errors: state.db cannot be read. Then it is still due.
  Task<Result<void>> send_if_due(WallTime now);

 private:
  Task<Result<std::vector<model::AlertEvent>>> history(WallTime from);

  store::StateStore& store_;
  store::StateWriter& writer_;
  const alert::NotificationRouter& router_;
  Options options_;
  std::optional<WallTime> last_;
};

}  // namespace etcdmon::notify
