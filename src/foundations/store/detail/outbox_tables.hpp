// store/detail/outbox_tables.hpp: the queue of notifications in SQLite.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "store/detail/sqlite.hpp"
#include "store/outbox.hpp"

namespace etcdmon::store::detail {

/// Leases, backoff times and the order are in temporary tables, which need no writes to the disk.
/// Therefore all waiting notifications are due after a restart.
///
/// Threads: that of the database.
class OutboxTables {
 public:
  static Result<OutboxTables> make(Database& database, std::size_t max_waiting);

  /// Within a transaction of the caller. If the queue of the channel is full, the notification
  /// becomes a dead letter: an error would prevent the alert from being saved.
  Result<void> push(const model::Notification& notification, Now now);
  Result<ClaimResult> claim(const std::string& channel, std::size_t limit,
                            std::chrono::milliseconds hold, Now now);
  /// A result that cannot be saved is kept in memory, and the notification is not leased again.
  Result<void> settle(const std::string& lease_id, const Settlement& settlement, Now now);
  /// Saves the results that settle() kept, if that is possible now. claim() calls it.
  void save_results();
  /// Ends the wait for the next attempt of all notifications, and their leases if `also_leased`.
  Result<void> make_due(bool also_leased);
  Result<std::vector<DeadLetter>> dead_letters(std::size_t limit);
  Result<void> requeue(const std::string& dead_letter_id);
  Result<void> drop(const std::string& dead_letter_id);
  Result<std::vector<QueueCount>> counts();
  Result<std::vector<Attempt>> attempts(const AttemptQuery& wanted);
  /// Within a transaction of the caller.
  Result<void> record(const Attempt& attempt);

 private:
  OutboxTables(Database& database, std::size_t max_waiting)
      : database_(&database), max_waiting_(max_waiting) {}

  Result<bool> replace(const model::Notification& notification, Now now);
  Result<void> append(const model::Notification& notification);
  /// Of the entries from `first` to `last`, those with a critical alert are sent before others.
  Result<void> note_urgent(std::int64_t first, std::int64_t last);
  /// Adds leases until there are `limit`.
  Result<void> lease_due(const std::string& channel, std::size_t limit, SteadyTime expires, Now now,
                         bool urgent, std::vector<Lease>& leases);
  Result<std::vector<std::string>> alerts_of(std::int64_t attempt);
  Result<void> apply(std::int64_t entry, const Settlement& settlement, Now now);
  /// Sets the lease of a busy entry: it is due again at `until`.
  Result<void> block(std::int64_t entry, std::string_view lease, std::int64_t until);
  Result<void> to_dead_letters(std::int64_t entry, const Settlement& settlement, Now now);

  struct UnsavedResult {
    std::int64_t entry;
    Settlement settlement;
    Now now;
  };

  Database* database_;
  std::size_t max_waiting_;
  std::deque<UnsavedResult> unsaved_;
  std::uint64_t leases_ = 0;  ///< number of leases so far, which makes their ids unique
};

}  // namespace etcdmon::store::detail
