#include "app/state_database.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "app/state_directory.hpp"
#include "store/run_marks.hpp"

namespace etcdmon::app {

namespace {

constexpr std::chrono::seconds kSaveWithin{5};

Result<store::StateWriter::Options> writer_options(const Settings& settings, StateDatabase& state) {
  ETCDMON_TRY(const auto marks, store::load_run_marks(state.store()));
  store::StateWriter::Options options{.retention = settings.storage.retention,
                                      .audit_retention = settings.storage.audit,
                                      .retention_time = marks.retention_time,
                                      .deliver_after = settings.queue.redis.deliver_after};
  if (!state.has_file()) return options;
  options.backup_path = state.path() + ".backup";
  ETCDMON_TRY(options.memory, store::StateStore::open({.path = std::string(kInMemory)}));
  return options;
}

// A former standby that runs with `fleet.enabled: false` changes its copy.
void leave_fleet(const std::string& path, const Logger& logger) {
  const auto origin = store::read_origin(path);
  if (!origin || origin->copied_from.empty()) return;
  if (const auto saved = store::save_origin(path, origin->forked()); !saved)
    logger.warn("`user` and `token` will not work", {{"why", saved.error().message}});
}

}  // namespace

Result<std::unique_ptr<StateDatabase>> StateDatabase::open(
    const Settings& settings, std::unique_ptr<store::Ownership> ownership,
    std::optional<Error> file_error, const Executor& executor, const Logger& logger) {
  std::unique_ptr<StateDatabase> state(new StateDatabase(std::move(ownership), logger));
  const auto path = state_path(settings);
  if (!path && !file_error) file_error = path.error();
  state->path_ = path ? *path : saved_state_path(settings);
  ETCDMON_TRY(state->opened_, store::open_state_or_memory(state->path_, file_error));
  if (const auto& unusable = state->unusable())
    logger.error("state.db cannot be used: the monitor runs from memory", {{"why", unusable->why}});
  else if (!state->ownership_)
    leave_fleet(state->path_, logger);
  ETCDMON_TRY(auto options, writer_options(settings, *state));
  state->writer_ =
      std::make_unique<store::StateWriter>(executor, state->store(), std::move(options), logger);
  return state;
}

bool StateDatabase::has_file() const {
  return path_ != kInMemory && !unusable();
}

std::optional<store::WriteFailure> StateDatabase::failure() const {
  if (unusable()) return store::WriteFailure{.since = opened_at_, .why = unusable()->why};
  return writer_->failure();
}

Result<void> StateDatabase::start(metrics::Registry& registry) {
  registry.gauge("etcdmon_state_db_failing",
                 "1 while state.db cannot be written: notifications are sent from memory.", {},
                 [this] { return failure() ? 1.0 : 0.0; });
  if (fleet() == nullptr) return {};
  registry.gauge(
      "etcdmon_fleet_standbys", "Standbys that can take over from this monitor.", {}, [this] {
        return static_cast<double>(
            std::ranges::count_if(ownership_->members(), &store::FleetMember::can_take_over));
      });
  registry.gauge("etcdmon_fleet_lease_failing",
                 "1 while PostgreSQL does not confirm that this monitor is the active one.", {},
                 [this] { return ownership_->is_unavailable() ? 1.0 : 0.0; });
  return ownership_->start(store());
}

Task<> StateDatabase::flush(Deadline deadline) {
  writer_->mark_running();
  const bool saved = co_await writer_->flush(deadline);
  if (!saved)
    logger_.error(
        "some alerts were not saved: their notifications will be repeated after a restart");
}

Task<> StateDatabase::close(Deadline deadline) {
  co_await writer_->stop(deadline);
  if (ownership_) co_await ownership_->release(deadline);
  co_await store().close(deadline);
  opened_.lock.reset();
}

Task<Result<void>> StateDatabase::saved() {
  if (unusable()) co_return Error{ErrorCode::kUnavailable, unusable()->why, Cause::kLocal};
  const auto deadline = std::chrono::steady_clock::now() + kSaveWithin;
  auto done = co_await writer_->saved(deadline);
  if (!done || !ownership_) co_return done;
  co_return co_await ownership_->stored(deadline);
}

}  // namespace etcdmon::app
