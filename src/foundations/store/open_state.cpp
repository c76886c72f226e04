#include "store/open_state.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "store/alert_json.hpp"
#include "store/detail/file_lock.hpp"
#include "store/detail/record_queries.hpp"
#include "store/detail/set_aside.hpp"
#include "store/detail/sqlite.hpp"

namespace etcdmon::store {

namespace {

bool is_known_to_be_missing(const std::string& path) {
  std::error_code unknown;
  return !std::filesystem::exists(path, unknown) && !unknown;
}

// On a read-only disk, SQLite cannot create the log that it expects beside the file. But a log that
// exists must be read: it has the newest changes, such as a revoked token.
Result<detail::Database> open_unwritable(const std::string& path) {
  return is_known_to_be_missing(path + "-wal") ? detail::Database::open_immutable(path)
                                               : detail::Database::open_to_read(path);
}

// The history of writes is left out, because it can be large.
Result<Change> read_current_state(const std::string& path) {
  ETCDMON_TRY(auto database, open_unwritable(path));
  ETCDMON_TRY(const auto version, detail::version_of(database));
  if (auto known = detail::check_version(version, detail::state_steps()); !known)
    return std::move(known).error();
  Change change;
  if (version == 0) return change;
  if (auto checked = detail::check_integrity(database); !checked) return std::move(checked).error();
  for (const auto kind : {Kind::kAlert, Kind::kSilence, Kind::kAcknowledgement, Kind::kGroup,
                          Kind::kNotified, Kind::kIncident, Kind::kBackup, Kind::kMonitor,
                          Kind::kUser, Kind::kApiToken, Kind::kEvent}) {
    ETCDMON_TRY(const auto records, detail::select_records(database, kind));
    change.put.insert(change.put.end(), records.begin(), records.end());
  }
  auto queued = database.query("SELECT body FROM outbox ORDER BY seq");
  const auto read = [&queued] { return parse_notification(queued.text(0)); };
  ETCDMON_TRY(change.notifications, queued.rows<model::Notification>(read));
  return change;
}

UnusableState load_what_is_safe(const std::string& path, const Error& error, StateStore& memory) {
  using enum UnusableState::Fault;
  UnusableState damaged{.fault = kDamaged, .why = path + " is damaged", .is_lost = true};
  if (detail::is_state_lost(path)) {
    return {.fault = is_known_to_be_missing(path + ".backup") ? kDamaged : kGone,
            .why = path + (detail::is_empty_file(path) ? " is empty" : " is missing"),
            .is_lost = true};
  }
  if (error.code == ErrorCode::kDataLoss) return damaged;
  if (is_known_to_be_missing(path)) return {.why = error.message};
  const auto state = read_current_state(path);
  if (state) return {.why = error.message, .is_lost = !memory.save(*state)};
  if (state.error().code == ErrorCode::kDataLoss) return damaged;
  if (state.error().code != ErrorCode::kFailedPrecondition)
    return {.why = error.message, .is_lost = true};
  return {.fault = kNewer, .why = path + " was written by a newer etcd-monitor", .is_lost = true};
}

}  // namespace

Result<OpenedState> open_state_or_memory(const std::string& path,
                                         const std::optional<Error>& known) {
  auto file =
      known ? Result<std::unique_ptr<StateStore>>(*known) : StateStore::open({.path = path});
  if (file) return OpenedState{.store = *std::move(file)};
  auto lock = std::make_shared<detail::FileLock>();
  // This process has found the record, and may still be closing the file.
  const bool has_damaged_record = known && known->code == ErrorCode::kDataLoss;
  // On a read-only disk, there is no lock to take.
  if (const auto taken = lock->take(path + ".lock"); taken && !*taken && !has_damaged_record)
    return detail::used_by_another(path);
  ETCDMON_TRY(auto memory, StateStore::open({.path = ":memory:"}));
  auto unusable = load_what_is_safe(path, file.error(), *memory);
  if (has_damaged_record) {
    unusable.fault = UnusableState::Fault::kDamagedRecord;
    unusable.why = path + " has a damaged record";
  }
  return OpenedState{
      .store = std::move(memory), .unusable = std::move(unusable), .lock = std::move(lock)};
}

Result<std::string> set_aside_damaged_state(const std::string& path, WallTime now) {
  if (detail::is_state_lost(path)) {
    if (auto copy = detail::set_aside_copy(path + ".backup", now); !copy) return copy;
    return detail::is_empty_file(path) ? detail::set_aside(path, now) : std::string();
  }
  detail::set_aside_foreign_log(path, now);
  {
    // In its own block, so that the file is closed before it is renamed.
    auto database = detail::Database::open_to_read(path);
    const auto checked =
        database ? detail::check_integrity(*database) : Result<void>(database.error());
    if (checked || checked.error().code != ErrorCode::kDataLoss) return std::string();
  }
  return detail::set_aside(path, now);
}

}  // namespace etcdmon::store
