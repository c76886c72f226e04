// store/state_store.hpp: the file state.db, which holds everything that must survive a restart.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/alert.hpp"
#include "model/notification.hpp"
#include "store/alert_changes.hpp"
#include "store/audit.hpp"
#include "store/fleet/changed_rows.hpp"
#include "store/outbox.hpp"

namespace etcdmon::store {

/// The type of a record. Its user defines the body, usually as JSON.
enum class Kind : std::uint8_t {
  kAlert,            ///< by alert id: a pending or firing alert
  kSilence,          ///< by silence id
  kAcknowledgement,  ///< by alert id
  kGroup,            ///< by group key: what releases up to 0.10.0 stored instead of kNotified
  kNotified,         ///< by cluster and problem: what channels were told of it, and when
  kIncident,         ///< by incident id: open ones, and the newest that have ended
  kBackup,           ///< by cluster: when the last backup was reported
  kMonitor,          ///< by name: state of the monitor itself
  kUser,             ///< by name: a user with a password
  kApiToken,         ///< by name: a token for programs
  kEvent,            ///< by event id: not in the event log yet
  kWrites,           ///< by cluster and hour: the history of sampled writes
};
std::string_view name_of(Kind kind);

struct Record {
  Kind kind = Kind::kAlert;
  std::string key;
  std::string body;

  bool operator==(const Record&) const = default;
};

struct RecordKey {
  Kind kind = Kind::kAlert;
  std::string key;
};

/// Everything that one step of the alert engine changes, saved in one transaction: a crash can
/// neither lose a notification (alert saved, notification not) nor repeat one (the other way
/// round).
struct Change {
  std::vector<Record> put;  ///< replace records with the same kind and key
  /// More of them. They are called on the thread of the database, because rendering thousands of
  /// alerts would hold up the loop for half a second.
  std::vector<std::function<Record()>> render;
  std::vector<RecordKey> remove;                   ///< missing ones are ignored
  std::vector<model::AlertEvent> history;          ///< transitions, for the alert history
  std::vector<model::Notification> notifications;  ///< queued as by Outbox::push()
  std::vector<Attempt> attempts;                   ///< to send notifications of another queue
  std::vector<AuditEntry> audit;                   ///< without ids, which the store assigns

  bool empty() const {
    return put.empty() && render.empty() && remove.empty() && history.empty() &&
           notifications.empty() && attempts.empty() && audit.empty();
  }
};

struct AlertHistoryQuery {
  std::string cluster{};   ///< empty: all
  std::string alert_id{};  ///< empty: all
  std::optional<WallTime> from{};
  std::optional<WallTime> to{};  ///< not included
  /// AlertHistoryPage::last of the previous page.
  std::int64_t before = std::numeric_limits<std::int64_t>::max();
  std::size_t limit = 1'000;
};

struct AlertHistoryPage {
  std::vector<model::AlertEvent> events;  ///< newest first
  std::int64_t last = 0;                  ///< position of the last event
};

/// Creates the file if it is missing, and migrates an older one. A newer or damaged file is an
/// error: it is never replaced. A commit is on disk when it returns.
///
/// Threads:  the loop only; SQLite runs on its own thread.
/// Lifetime: must outlive the loop's last run(). Call close() after all users have stopped.
/// Cancel:   waiting ends at once; a commit that has started is completed.
class StateStore {
 public:
  struct Options {
    std::string path;                      ///< ":memory:": without a file
    std::shared_ptr<const Clock> clock{};  ///< null: the system clock
    std::size_t max_waiting = 100'000;  ///< notifications of each channel; more become dead letters
    /// Also open a file that a running monitor uses: for commands that change a record.
    bool monitor_may_run = false;
  };

  /// Blocks. Errors: kDataLoss: the file is damaged; kFailedPrecondition: it was written by a newer
  /// version, or another monitor uses it; kAborted: a monitor that is starting has not created it
  /// yet; kPermissionDenied, kResourceExhausted, kNotFound.
  static Result<std::unique_ptr<StateStore>> open(const Options& options);
  ~StateStore();
  StateStore(const StateStore&) = delete;
  StateStore& operator=(const StateStore&) = delete;

  /// Errors: kResourceExhausted: the disk is full; kUnavailable: the file is read-only or locked.
  /// Then nothing was saved, and the same change may be tried again.
  Task<Result<void>> commit(Change change);
  /// The same for several changes in one transaction, which the disk writes as fast as one. They
  /// must not change until it ends, also if the caller is cancelled.
  Task<Result<void>> commit_all(std::vector<std::shared_ptr<const Change>> changes);
  Task<Result<std::vector<Record>>> records(Kind kind);
  /// Only those with keys from `first` to `last`, in their order.
  Task<Result<std::vector<Record>>> records(Kind kind, std::string first, std::string last);
  Task<Result<std::vector<std::string>>> keys(Kind kind);
  /// records() and commit() as blocking calls, for the start of the monitor. They wait for a
  /// running call.
  Result<std::vector<Record>> load(Kind kind);
  Result<void> save(const Change& change);
  /// attempts() as a blocking call.
  Result<std::vector<Attempt>> load_attempts(const AttemptQuery& query);
  /// Time of the newest entry of alert history, deliveries and audit log. Blocks.
  Result<std::optional<WallTime>> newest_entry();
  /// True: another process has changed the file since the last call.
  Task<Result<bool>> changed_by_other_process();

  /// Newest first.
  Task<Result<std::vector<AuditEntry>>> audit(AuditQuery query);

  Task<Result<AlertHistoryPage>> history(AlertHistoryQuery query);
  /// Visits all changes of alerts in [from, to), oldest first. Other changes are saved in between.
  Task<Result<void>> visit_alert_changes(WallTime from, WallTime to,
                                         std::shared_ptr<AlertChangeVisitor> visitor);
  /// Attempts to send notifications, newest first.
  Task<Result<std::vector<Attempt>>> attempts(AttemptQuery query);
  /// Deletes alert history and attempts that are older than `before`, and audit entries that are
  /// older than `audit_before`.
  Task<Result<void>> prune(WallTime before, WallTime audit_before);

  /// Records from now on which rows change, for the standbys of a fleet. `on_change` is called soon
  /// after a change. Blocks.
  Result<void> record_changes(std::function<void()> on_change);
  /// See ChangedRows::collect().
  Task<Result<ChangedState>> changed_rows(std::int64_t stored);
  /// See ChangedRows::add_all().
  Task<Result<void>> count_all_changed(std::vector<StateRow> stored);

  /// True: opened with `monitor_may_run`, and a monitor uses the file.
  bool is_monitor_running() const;

  /// Writes a copy, unless the existing one is younger than `age`.
  Task<Result<void>> backup(std::string path, std::chrono::hours age);
  /// Renames a copy of an earlier file, so that backup() does not replace it. Returns its new name;
  /// empty: there is none.
  Task<Result<std::string>> set_aside_copy(std::string path);

  /// The queue in this file. With a shared queue in Redis it is the local one in front of it.
  Outbox& outbox();
  /// Makes all notifications in it due that wait for their next attempt, and those that are leased
  /// if `also_leased`.
  Task<Result<void>> make_due(bool also_leased);
  /// False: a database call was still running at `deadline`.
  Task<bool> close(Deadline deadline);

 private:
  struct State;
  explicit StateStore(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::store
