#include "store/state_store.hpp"

#include <algorithm>
#include <filesystem>
#include <limits>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "async/blocking_pool.hpp"
#include "async/semaphore.hpp"
#include "async/timeout.hpp"
#include "store/alert_json.hpp"
#include "store/detail/file_lock.hpp"
#include "store/detail/outbox_tables.hpp"
#include "store/detail/record_queries.hpp"
#include "store/detail/report_tables.hpp"
#include "store/detail/set_aside.hpp"
#include "store/detail/sqlite.hpp"
#include "store/detail/sqlite_copy.hpp"
#include "store/fleet/state_copy.hpp"

namespace etcdmon::store {

namespace {

using detail::Database;
using detail::FileLock;
using detail::OutboxTables;
using detail::Sharing;
using detail::used_by_another;

constexpr auto kMaxInt64 = std::numeric_limits<std::int64_t>::max();
constexpr std::chrono::seconds kStateTimeout{10};  // for waiting behind other queries

std::int64_t nanoseconds(WallTime time) {
  return time.time_since_epoch().count();
}

Result<void> check_and_migrate(Database& database) {
  if (auto checked = detail::check_integrity(database); !checked) return checked;
  return detail::migrate(database, detail::state_steps());
}

Error monitor_is_starting() {
  return {ErrorCode::kAborted, "the monitor has not finished starting", Cause::kLocal};
}

Result<void> check_same_version(Database& database) {
  ETCDMON_TRY(const auto version, detail::version_of(database));
  if (version == 0) return monitor_is_starting();
  if (version == static_cast<std::int64_t>(detail::state_steps().size())) return {};
  return Error{ErrorCode::kFailedPrecondition,
               "the running monitor has a different version than this command", Cause::kLocal};
}

constexpr std::string_view kMemory = ":memory:";

// Takes about 10 ms, in which no alert is saved.
constexpr std::size_t kChangesAtOnce = 20'000;

Error is_standby(const std::string& path, const std::string& owner) {
  return {
      ErrorCode::kFailedPrecondition,
      fmt::format("{} is a copy, because this monitor is a standby: run the command on {}, or on "
                  "the monitor shown by GET /health",
                  path, owner),
      Cause::kLocal};
}

// Adds what the operator can do.
Error open_error(Error error, const std::string& path) {
  switch (error.code) {
    case ErrorCode::kDataLoss:
      error.message = fmt::format(
          "{0} is damaged ({1}). It is not replaced automatically, because it records which alerts "
          "were sent. Recover what is readable with `etcd-monitor state repair "
          "--storage-directory={2}`, or go back to the last daily copy, {0}.backup, with "
          "`etcd-monitor state restore --storage-directory={2}`",
          path, error.message, std::filesystem::path(path).parent_path().string());
      return error;
    case ErrorCode::kUnavailable:
      if (error.reason == ErrorReason::kFileLocked) return used_by_another(path);
      break;
    case ErrorCode::kNotFound:
    case ErrorCode::kPermissionDenied:
      error.message +=
          "; the directory must exist and belong to the user that runs the monitor "
          "(storage.directory)";
      break;
    default:
      break;
  }
  return with_context(std::move(error), fmt::format("opening {}", path));
}

Error lost_state_error(const std::string& path) {
  if (detail::is_empty_file(path)) return open_error({ErrorCode::kDataLoss, "it is empty"}, path);
  return {ErrorCode::kDataLoss,
          fmt::format("{0} is missing. Go back to the last daily copy, {0}.backup, with "
                      "`etcd-monitor state restore --storage-directory={1}`, or move that copy "
                      "away to start with a new state",
                      path, std::filesystem::path(path).parent_path().string())};
}

}  // namespace

std::string_view name_of(Kind kind) {
  switch (kind) {
    case Kind::kAlert:
      return "alert";
    case Kind::kSilence:
      return "silence";
    case Kind::kAcknowledgement:
      return "acknowledgement";
    case Kind::kGroup:
      return "group";
    case Kind::kNotified:
      return "notified";
    case Kind::kIncident:
      return "incident";
    case Kind::kBackup:
      return "backup";
    case Kind::kMonitor:
      return "monitor";
    case Kind::kUser:
      return "user";
    case Kind::kApiToken:
      return "api_token";
    case Kind::kEvent:
      return "event";
    case Kind::kWrites:
      return "writes";
  }
  return "monitor";
}

// The tables are shared with the jobs, which may outlive the store.
struct StateStore::State {
  struct Tables {
    FileLock lock;  // outlives the database
    Database database;
    std::optional<OutboxTables> outbox;
    std::shared_ptr<const Clock> clock;
    std::int64_t data_version = 0;         // SQLite changes it when another process commits
    std::optional<ChangedRows> changed{};  // null: there are no standbys

    Result<void> save(const Change& change);
    Result<void> save_all(const std::vector<std::shared_ptr<const Change>>& changes);
    Result<void> save_rows(const Change& change, Now now);
    Result<std::vector<Record>> records(Kind kind) {
      return detail::select_records(database, kind);
    }
    Result<AlertHistoryPage> history(const AlertHistoryQuery& query);
    Result<void> prune(WallTime before, WallTime audit_before);
    Result<void> add(const AuditEntry& entry);
    Result<std::vector<AuditEntry>> audit(const AuditQuery& query);
    Result<bool> changed_by_other_process();
  };

  class Queue final : public Outbox {
   public:
    explicit Queue(State& state) : state_(state) {}

    Task<Result<void>> push(std::vector<model::Notification> notifications) override {
      return state_.change([all = std::move(notifications)](Tables& tables) {
        return tables.save(Change{.notifications = all});
      });
    }
    Task<Result<ClaimResult>> claim(std::string channel, std::size_t limit,
                                    std::chrono::milliseconds hold) override {
      return state_.run([channel = std::move(channel), limit, hold](Tables& tables) {
        return tables.outbox->claim(channel, limit, hold, tables.clock->now());
      });
    }
    Task<Result<void>> settle(std::string lease_id, Settlement settlement) override {
      return state_.change(
          [id = std::move(lease_id), settlement = std::move(settlement)](Tables& tables) {
            return tables.outbox->settle(id, settlement, tables.clock->now());
          });
    }
    Task<Result<std::vector<DeadLetter>>> dead_letters(std::size_t limit) override {
      return state_.run_query(
          [limit](Tables& tables) { return tables.outbox->dead_letters(limit); });
    }
    Task<Result<void>> requeue(std::string dead_letter_id) override {
      return state_.run(
          [id = std::move(dead_letter_id)](Tables& tables) { return tables.outbox->requeue(id); });
    }
    Task<Result<void>> drop(std::string dead_letter_id) override {
      return state_.run(
          [id = std::move(dead_letter_id)](Tables& tables) { return tables.outbox->drop(id); });
    }
    Task<Result<std::vector<QueueCount>>> counts() override {
      return state_.run([](Tables& tables) { return tables.outbox->counts(); });
    }

   private:
    State& state_;
  };

  /// The only way to the tables: blocking calls come from the loop, also while a job runs.
  class Guard {
   public:
    explicit Guard(std::unique_ptr<Tables> tables) : tables_(std::move(tables)) {}

    template <class Work>
    auto run(const Work& work) {
      const std::lock_guard lock(mutex_);
      return work(*tables_);
    }

   private:
    std::mutex mutex_;
    std::unique_ptr<Tables> tables_;
  };

  State(std::unique_ptr<Tables> tables, bool is_exclusive)
      : guard(std::make_shared<Guard>(std::move(tables))), exclusive(is_exclusive) {}

  template <class Work>
  auto run(Work work) -> Task<std::invoke_result_t<Work, Tables&>> {
    return pool.run([guard = guard, work = std::move(work)] { return guard->run(work); });
  }

  /// For changes that the standbys of a fleet must know soon.
  template <class Work>
  Task<Result<void>> change(Work work) {
    return announce(run(std::move(work)));
  }

  /// For queries of users: one at a time, so that changes are saved in between.
  template <class Work>
  auto run_query(Work work) -> Task<std::invoke_result_t<Work, Tables&>> {
    return in_turn(run(std::move(work)));
  }

  Task<Result<void>> announce(Task<Result<void>> saving) const {
    auto changed = co_await std::move(saving);
    if (on_change) on_change();
    co_return changed;
  }

  template <class Value>
  Task<Value> in_turn(Task<Value> query) {
    const auto place = co_await queries.acquire(std::chrono::steady_clock::now() + kStateTimeout);
    if (!place)
      co_return Error{ErrorCode::kResourceExhausted, "too many concurrent queries", Cause::kLocal};
    co_return co_await std::move(query);
  }

  std::shared_ptr<Guard> guard;
  bool exclusive;  ///< false: a running monitor uses the file
  async::BlockingPool pool{{.name = "state.db", .threads = 1, .queue = 10'000}};
  async::Semaphore queries{1};
  Queue queue{*this};
  std::function<void()> on_change{};  ///< null: there are no standbys
};

Result<void> StateStore::State::Tables::save(const Change& change) {
  return database.transaction([&] { return save_rows(change, clock->now()); });
}

Result<void> StateStore::State::Tables::save_all(
    const std::vector<std::shared_ptr<const Change>>& changes) {
  const auto now = clock->now();
  return database.transaction([&]() -> Result<void> {
    for (const auto& change : changes) {
      if (auto done = save_rows(*change, now); !done) return done;
    }
    return {};
  });
}

Result<void> StateStore::State::Tables::save_rows(const Change& change, Now now) {
  for (const auto& record : change.put) {
    if (auto done = detail::put_record(database, record, now.wall); !done) return done;
  }
  for (const auto& render : change.render) {
    if (auto done = detail::put_record(database, render(), now.wall); !done) return done;
  }
  for (const auto& key : change.remove) {
    if (auto done = detail::delete_record(database, key, now.wall); !done) return done;
  }
  for (const auto& event : change.history) {
    auto insert =
        database.query("INSERT INTO history(at, cluster, alert_id, body) VALUES(?1, ?2, ?3, ?4)");
    insert.bind_all(nanoseconds(event.at), event.alert.cluster, event.alert.id, to_json(event));
    if (auto done = insert.run(); !done) return done;
  }
  for (const auto& notification : change.notifications) {
    if (auto done = outbox->push(notification, now); !done) return done;
  }
  for (const auto& attempt : change.attempts) {
    if (auto done = outbox->record(attempt); !done) return done;
  }
  for (const auto& entry : change.audit) {
    if (auto done = add(entry); !done) return done;
  }
  return {};
}

Result<void> StateStore::State::Tables::add(const AuditEntry& entry) {
  auto insert = database.query(
      "INSERT INTO audit(at, who, how, remote, what, target, status, why) "
      "VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)");
  insert.bind_all(nanoseconds(entry.at), entry.who, entry.how, entry.remote, entry.what,
                  entry.target, std::int64_t{entry.status}, entry.why);
  return insert.run();
}

Result<std::vector<AuditEntry>> StateStore::State::Tables::audit(const AuditQuery& wanted) {
  auto query = database.query(
      wanted.by_time
          ? "SELECT seq, at, who, how, remote, what, target, status, why FROM audit WHERE "
            "(?1 = '' OR who = ?1) AND at >= ?2 AND at < ?3 AND seq < ?4 AND "
            "(?6 < 0 OR (what = 'login') = ?6) ORDER BY at DESC LIMIT ?5"
          : "SELECT seq, at, who, how, remote, what, target, status, why FROM audit WHERE "
            "(?1 = '' OR who = ?1) AND at >= ?2 AND at < ?3 AND seq < ?4 AND "
            "(?6 < 0 OR (what = 'login') = ?6) ORDER BY seq DESC LIMIT ?5");
  query.bind_all(wanted.who, wanted.from ? nanoseconds(*wanted.from) : 0,
                 wanted.to ? nanoseconds(*wanted.to) : kMaxInt64,
                 wanted.before_id ? static_cast<std::int64_t>(
                                        std::min(*wanted.before_id, std::uint64_t{kMaxInt64}))
                                  : kMaxInt64,
                 static_cast<std::int64_t>(wanted.limit),
                 std::int64_t{wanted.logins ? (*wanted.logins ? 1 : 0) : -1});
  return query.rows<AuditEntry>([&] {
    return AuditEntry{.id = static_cast<std::uint64_t>(query.number(0)),
                      .at = WallTime(Duration(query.number(1))),
                      .who = query.text(2),
                      .how = query.text(3),
                      .remote = query.text(4),
                      .what = query.text(5),
                      .target = query.text(6),
                      .status = static_cast<int>(query.number(7)),
                      .why = query.text(8)};
  });
}

Result<bool> StateStore::State::Tables::changed_by_other_process() {
  auto query = database.query("PRAGMA data_version");
  const auto row = query.step();
  if (!row) return row.error();
  return std::exchange(data_version, query.number(0)) != query.number(0);
}

Result<AlertHistoryPage> StateStore::State::Tables::history(const AlertHistoryQuery& wanted) {
  AlertHistoryPage page;
  auto query = database.query(
      "SELECT body, seq FROM history WHERE (?1 = '' OR cluster = ?1) AND "
      "(?2 = '' OR alert_id = ?2) AND at >= ?3 AND at < ?4 AND seq < ?6 "
      "ORDER BY seq DESC LIMIT ?5");
  query.bind_all(wanted.cluster, wanted.alert_id, wanted.from ? nanoseconds(*wanted.from) : 0,
                 wanted.to ? nanoseconds(*wanted.to) : kMaxInt64,
                 static_cast<std::int64_t>(wanted.limit), wanted.before);
  while (true) {
    ETCDMON_TRY(const bool row, query.step());
    if (!row) return page;
    ETCDMON_TRY(auto event, parse_alert_event(query.text(0)));
    page.events.push_back(std::move(event));
    page.last = query.number(1);
  }
}

Result<void> StateStore::State::Tables::prune(WallTime before, WallTime audit_before) {
  return database.transaction([&]() -> Result<void> {
    auto history = database.query("DELETE FROM history WHERE at < ?1");
    if (auto done = history.bind_all(nanoseconds(before)).run(); !done) return done;
    auto attempts = database.query("DELETE FROM attempt WHERE at < ?1");
    if (auto done = attempts.bind_all(nanoseconds(before)).run(); !done) return done;
    const auto orphans = "DELETE FROM attempt_alert WHERE attempt NOT IN (SELECT seq FROM attempt)";
    if (auto done = database.query(orphans).run(); !done) return done;
    // Limits what a client can fill by guessing passwords.
    auto old_audit = database.query(
        "DELETE FROM audit WHERE at < ?1 OR seq <= (SELECT max(seq) FROM audit) - 1000000");
    return old_audit.bind_all(nanoseconds(audit_before)).run();
  });
}

namespace {

// A command may hold the lock for a moment while the monitor starts.
Result<bool> take_lock(FileLock& lock, const StateStore::Options& options) {
  constexpr int kAttempts = 20;
  constexpr std::chrono::milliseconds kPause{50};
  const auto path = options.path + ".lock";
  auto taken = lock.take(path);
  for (int i = 0; taken && !*taken && !options.monitor_may_run && i < kAttempts; ++i) {
    std::this_thread::sleep_for(kPause);
    taken = lock.take(path);
  }
  return taken;
}

}  // namespace

StateStore::StateStore(std::unique_ptr<State> state) : state_(std::move(state)) {}
StateStore::~StateStore() = default;

Result<std::unique_ptr<StateStore>> StateStore::open(const Options& options) {
  auto tables = std::make_unique<State::Tables>();
  tables->clock = options.clock ? options.clock : std::make_shared<SystemClock>();
  bool exclusive = true;
  if (options.path != kMemory) {
    const auto locked = take_lock(tables->lock, options);
    if (!locked) return open_error(locked.error(), options.path);
    exclusive = *locked;
  }
  if (!exclusive && !options.monitor_may_run) return used_by_another(options.path);
  if (!exclusive) {
    ETCDMON_TRY(const auto origin, read_origin(options.path));
    if (!origin.copied_from.empty()) return is_standby(options.path, origin.copied_from);
  }
  if (options.path != kMemory && detail::is_state_lost(options.path))
    return lost_state_error(options.path);
  if (std::error_code unknown;
      !exclusive && !std::filesystem::exists(options.path, unknown) && !unknown)
    return monitor_is_starting();
  if (exclusive && options.path != kMemory)
    detail::set_aside_foreign_log(options.path, tables->clock->now().wall);
  auto database = Database::open(options.path, Sharing::kShared);
  // On a full disk, SQLite cannot create the file in which processes share its index. The monitor
  // must start there too: it reads the file, and sends alerts from memory.
  if (!database && exclusive && is_retryable(database.error().code))
    database = Database::open(options.path, Sharing::kExclusive);
  if (!database) return open_error(database.error(), options.path);
  tables->database = *std::move(database);
  // A running monitor has migrated the file already.
  if (auto ready =
          exclusive ? check_and_migrate(tables->database) : check_same_version(tables->database);
      !ready)
    return open_error(ready.error(), options.path);
  // A full disk may refuse them. The monitor must start there too.
  if (exclusive) static_cast<void>(detail::create_report_indexes(tables->database).has_value());
  auto outbox = OutboxTables::make(tables->database, options.max_waiting);
  if (!outbox) return open_error(outbox.error(), options.path);
  tables->outbox = *outbox;
  return std::unique_ptr<StateStore>(
      new StateStore(std::make_unique<State>(std::move(tables), exclusive)));
}

Task<Result<void>> StateStore::commit(Change change) {
  return state_->change([change = std::move(change)](State::Tables& tables) -> Result<void> {
    if (change.empty()) return {};
    return tables.save(change);
  });
}

Task<Result<void>> StateStore::commit_all(std::vector<std::shared_ptr<const Change>> changes) {
  return state_->change(
      [changes = std::move(changes)](State::Tables& tables) { return tables.save_all(changes); });
}

Task<Result<std::vector<Record>>> StateStore::records(Kind kind) {
  return state_->run([kind](State::Tables& tables) { return tables.records(kind); });
}

Task<Result<std::vector<Record>>> StateStore::records(Kind kind, std::string first,
                                                      std::string last) {
  return state_->run([kind, from = std::move(first), to = std::move(last)](State::Tables& tables) {
    return detail::select_records(tables.database, kind, from, to);
  });
}

Task<Result<std::vector<std::string>>> StateStore::keys(Kind kind) {
  return state_->run(
      [kind](State::Tables& tables) { return detail::select_keys(tables.database, kind); });
}

Result<std::vector<Record>> StateStore::load(Kind kind) {
  return state_->guard->run([kind](State::Tables& tables) { return tables.records(kind); });
}

Result<std::vector<Attempt>> StateStore::load_attempts(const AttemptQuery& query) {
  return state_->guard->run(
      [&query](State::Tables& tables) { return tables.outbox->attempts(query); });
}

Result<void> StateStore::save(const Change& change) {
  return state_->guard->run([&change](State::Tables& tables) { return tables.save(change); });
}

Result<std::optional<WallTime>> StateStore::newest_entry() {
  return state_->guard->run([](State::Tables& tables) -> Result<std::optional<WallTime>> {
    auto query = tables.database.query(
        "SELECT max(at) FROM (SELECT max(at) AS at FROM history UNION ALL SELECT max(at) FROM "
        "attempt UNION ALL SELECT max(at) FROM audit)");
    ETCDMON_TRY(const bool row, query.step());
    if (!row || query.null(0)) return std::optional<WallTime>();
    return std::optional(WallTime(Duration(query.number(0))));
  });
}

Task<Result<bool>> StateStore::changed_by_other_process() {
  return state_->run([](State::Tables& tables) { return tables.changed_by_other_process(); });
}

Task<Result<std::vector<AuditEntry>>> StateStore::audit(AuditQuery query) {
  return state_->run_query(
      [query = std::move(query)](State::Tables& tables) { return tables.audit(query); });
}

Task<Result<AlertHistoryPage>> StateStore::history(AlertHistoryQuery query) {
  return state_->run_query(
      [query = std::move(query)](State::Tables& tables) { return tables.history(query); });
}

Task<Result<void>> StateStore::visit_alert_changes(WallTime from, WallTime to,
                                                   std::shared_ptr<AlertChangeVisitor> visitor) {
  for (std::optional<WallTime> next = from; next;) {
    const auto visit = [begin = *next, to, visitor](State::Tables& tables) {
      return detail::visit_alert_changes(tables.database, begin, to, kChangesAtOnce, *visitor);
    };
    auto visited = co_await state_->run_query(visit);
    if (!visited) co_return std::move(visited).error();
    next = *visited;
  }
  co_return Result<void>{};
}

Task<Result<std::vector<Attempt>>> StateStore::attempts(AttemptQuery query) {
  return state_->run_query(
      [query = std::move(query)](State::Tables& tables) { return tables.outbox->attempts(query); });
}

Task<Result<void>> StateStore::prune(WallTime before, WallTime audit_before) {
  return state_->run(
      [before, audit_before](State::Tables& tables) { return tables.prune(before, audit_before); });
}

Result<void> StateStore::record_changes(std::function<void()> on_change) {
  state_->on_change = std::move(on_change);
  return state_->guard->run([](State::Tables& tables) -> Result<void> {
    ETCDMON_TRY(tables.changed, ChangedRows::record(tables.database));
    return {};
  });
}

Task<Result<ChangedState>> StateStore::changed_rows(std::int64_t stored) {
  return state_->run([stored](State::Tables& tables) { return tables.changed->collect(stored); });
}

Task<Result<void>> StateStore::count_all_changed(std::vector<StateRow> stored) {
  return state_->run([stored = std::move(stored)](State::Tables& tables) {
    return tables.changed->add_all(stored);
  });
}

bool StateStore::is_monitor_running() const {
  return !state_->exclusive;
}

Task<Result<void>> StateStore::backup(std::string path, std::chrono::hours age) {
  return state_->run([path = std::move(path), age](State::Tables& tables) -> Result<void> {
    std::error_code none;
    const auto written = std::filesystem::last_write_time(path, none);
    const auto elapsed = std::filesystem::file_time_type::clock::now() - written;
    // A time in the future is that of a clock that was wrong.
    if (!none && elapsed >= elapsed.zero() && elapsed < age) return {};
    return detail::copy_to(tables.database, path);
  });
}

Task<Result<std::string>> StateStore::set_aside_copy(std::string path) {
  return state_->run([path = std::move(path)](State::Tables& tables) {
    return detail::set_aside_copy(path, tables.clock->now().wall);
  });
}

Outbox& StateStore::outbox() {
  return state_->queue;
}

Task<Result<void>> StateStore::make_due(bool also_leased) {
  return state_->run(
      [also_leased](State::Tables& tables) { return tables.outbox->make_due(also_leased); });
}

Task<bool> StateStore::close(Deadline deadline) {
  auto close_database = [](State::Tables& tables) -> Result<void> {
    // Otherwise these notifications are sent again after a restart.
    if (tables.outbox) tables.outbox->save_results();
    // Closing the database merges its log into the file, which can then be copied.
    tables = State::Tables{};
    return {};
  };
  co_await async::with_deadline(state_->run(close_database), deadline);
  co_return co_await state_->pool.close(deadline);
}

}  // namespace etcdmon::store
