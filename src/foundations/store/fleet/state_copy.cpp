#include "store/fleet/state_copy.hpp"

#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/clock.hpp"
#include "os/error.hpp"
#include "os/temporary_file.hpp"
#include "store/alert_json.hpp"
#include "store/detail/file_lock.hpp"
#include "store/detail/record_queries.hpp"
#include "store/detail/set_aside.hpp"
#include "store/detail/sqlite.hpp"
#include "store/fleet/record_versions.hpp"
#include "store/fleet/sqlite_records.hpp"

namespace etcdmon::store {

namespace {

using detail::Database;
using nlohmann::json;

std::string origin_path(const std::string& state_path) {
  return state_path + ".fleet";
}

Error cannot_write(const std::string& path, std::error_code error) {
  return {os::is_out_of_space(error) ? ErrorCode::kResourceExhausted : ErrorCode::kPermissionDenied,
          fmt::format("cannot write {}: {}", path, error.message()), Cause::kLocal};
}

void remove_with_logs(const std::string& path) {
  std::error_code none;
  for (const auto* suffix : {"", "-wal", "-shm"}) std::filesystem::remove(path + suffix, none);
}

// A file that cannot be read may have any entries.
bool has_audit_log_of(Database& copy, const std::string& path) {
  std::error_code unknown;
  if (!std::filesystem::exists(path, unknown)) return !unknown;
  auto old = Database::open(path, detail::Sharing::kShared);
  if (!old) return false;
  auto newest = old->query("SELECT seq, at FROM audit ORDER BY seq DESC LIMIT 1");
  const auto has_entry = newest.step();
  if (!has_entry || !*has_entry) return has_entry.has_value();
  auto same = copy.query("SELECT 1 FROM audit WHERE seq = ?1 AND at = ?2");
  return same.bind_all(newest.number(0), newest.number(1)).step().value_or(false);
}

}  // namespace

Result<StateOrigin> read_origin(const std::string& state_path) {
  const auto path = origin_path(state_path);
  std::ifstream file(path);
  if (!file) return StateOrigin();
  std::ostringstream text;
  text << file.rdbuf();
  const auto saved = json::parse(text.str(), nullptr, false);
  if (!saved.is_object()) return Error{ErrorCode::kDataLoss, path + " is damaged", Cause::kLocal};
  StateOrigin origin;
  for (const auto& holder : saved.value("holders", json::array()))
    if (holder.is_string()) origin.holders.push_back(holder);
  origin.copied_from = saved.value("copied_from", "");
  origin.is_fork = saved.value("fork", false);
  origin.fleet = saved.value("fleet", "");
  origin.short_runs = saved.value("short_runs", 0);
  origin.hands_over = saved.value("hands_over", false);
  return origin;
}

Result<void> save_origin(const std::string& state_path, const StateOrigin& origin) {
  const auto path = origin_path(state_path);
  const auto text = json{{"holders", origin.holders},       {"copied_from", origin.copied_from},
                         {"fork", origin.is_fork},          {"fleet", origin.fleet},
                         {"short_runs", origin.short_runs}, {"hands_over", origin.hands_over}}
                        .dump();
  const auto error = os::write_atomically(path, text, {.for_owner_of_parent = true});
  return error ? cannot_write(path, error) : Result<void>();
}

std::int64_t state_format() {
  return static_cast<std::int64_t>(detail::state_steps().size());
}

struct StateCopy::State {
  std::string path;
  detail::FileLock lock;
  Database database{};
  std::optional<RowWriter> writer{};

  std::string next() const { return path + ".copy"; }
  Result<void> use(const std::string& file);
};

Result<void> StateCopy::State::use(const std::string& file) {
  writer.reset();
  // `state backup` and `state check` read it meanwhile.
  ETCDMON_TRY(database, Database::open(file, detail::Sharing::kShared));
  return {};
}

StateCopy::StateCopy(std::unique_ptr<State> state) : state_(std::move(state)) {}
StateCopy::~StateCopy() = default;
StateCopy::StateCopy(StateCopy&& other) noexcept = default;
StateCopy& StateCopy::operator=(StateCopy&& other) noexcept = default;

Result<StateCopy> StateCopy::open(std::string state_path) {
  auto state = std::make_unique<State>(State{.path = std::move(state_path), .lock = {}});
  ETCDMON_TRY(const bool locked, state->lock.take(state->path + ".lock"));
  if (!locked)
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("{} is in use by another process: each monitor needs its own "
                             "directory (storage.directory)",
                             state->path),
                 Cause::kLocal};
  return StateCopy(std::move(state));
}

Result<void> StateCopy::begin(std::int64_t format) {
  if (format > state_format())
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("the owner's state.db has format {}, and this version supports {}: "
                             "upgrade this monitor",
                             format, state_format()),
                 Cause::kLocal};
  state_->writer.reset();
  state_->database = Database();
  remove_with_logs(state_->next());
  if (auto opened = state_->use(state_->next()); !opened) return opened;
  const auto steps = detail::state_steps().first(static_cast<std::size_t>(format));
  if (auto made = detail::migrate(state_->database, steps); !made) return made;
  ETCDMON_TRY(state_->writer, RowWriter::make(state_->database));
  return {};
}

Result<void> StateCopy::put(std::span<const StateRow> rows) {
  return state_->writer->put(rows);
}

Result<UnsharedDeliveries> StateCopy::unshared_deliveries() {
  UnsharedDeliveries found;
  std::error_code unknown;
  if (!std::filesystem::exists(state_->path, unknown)) return found;
  ETCDMON_TRY(auto old, Database::open(state_->path, detail::Sharing::kShared));
  // Both files have the same attempts up to the moment at which they diverged.
  auto attempts = old.query("SELECT seq, at, channel, dedup_key FROM attempt ORDER BY seq DESC");
  while (true) {
    ETCDMON_TRY(const bool has_row, attempts.step());
    if (!has_row) break;
    auto same = state_->database.query("SELECT 1 FROM attempt WHERE seq = ?1 AND at = ?2");
    ETCDMON_TRY(const bool is_shared, same.bind_all(attempts.number(0), attempts.number(1)).step());
    if (is_shared) break;
    found.keys.emplace(attempts.text(2), attempts.text(3));
  }
  if (found.keys.empty()) return found;
  for (const auto kind : {Kind::kNotified, Kind::kGroup}) {
    ETCDMON_TRY(const auto records, detail::select_records(old, kind));
    found.notified.insert(found.notified.end(), records.begin(), records.end());
  }
  auto queued = old.query("SELECT body FROM outbox ORDER BY seq");
  const auto read = [&queued] { return parse_notification(queued.text(0)); };
  ETCDMON_TRY(found.queued, queued.rows<model::Notification>(read));
  return found;
}

Result<std::string> StateCopy::complete(const StateOrigin& origin) {
  const auto& path = state_->path;
  ETCDMON_TRY(const auto before, read_origin(path));
  const bool was_in_fleet = before.is_in_fleet() && before.fleet == origin.fleet;
  const bool is_kept = !was_in_fleet || !has_audit_log_of(state_->database, path);
  // `user` and `token` may change the copy while this monitor is stopped.
  SqliteRecords records(state_->database);
  begin_versions(records);
  if (!records.status()) return records.status().error();
  // A crash must not leave the copy with the old holders, or a foreign file as one of the fleet.
  if (auto saved = save_origin(path, was_in_fleet ? origin : StateOrigin()); !saved)
    return std::move(saved).error();
  // Closing the database merges its log into the file.
  state_->writer.reset();
  state_->database = Database();
  ETCDMON_TRY(auto aside,
              detail::replace_file(path, state_->next(), was_in_fleet ? "replaced" : "before-fleet",
                                   SystemClock{}.now().wall));
  if (auto saved = save_origin(path, origin); !saved) return std::move(saved).error();
  if (!is_kept && !aside.empty()) {
    remove_with_logs(aside);
    aside.clear();
  }
  if (auto opened = state_->use(path); !opened) return std::move(opened).error();
  ETCDMON_TRY(state_->writer, RowWriter::make(state_->database));
  return aside;
}

}  // namespace etcdmon::store
