#include "app/state_database.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "app/state_directory.hpp"
#include "store/run_marks.hpp"

namespace etcdmon::app {

namespace {

constexpr std::chrono::seconds kSaveWithin{5};

Result<store::StateWriter::Options> writer_options(const Settings& settings,
                                                   const std::string& path,
                                                   store::StateStore& store) {
  ETCDMON_TRY(const auto marks, store::load_run_marks(store));
  store::StateWriter::Options options{.retention = settings.storage.retention,
                                      .audit_retention = settings.storage.audit,
                                      .retention_time = marks.retention_time,
                                      .deliver_after = settings.queue.redis.deliver_after};
  if (path == kInMemory) return options;
  options.backup_path = path + ".backup";
  ETCDMON_TRY(options.memory, store::StateStore::open({.path = std::string(kInMemory)}));
  return options;
}

}  // namespace

Result<std::unique_ptr<StateDatabase>> StateDatabase::open(
    const Settings& settings, std::unique_ptr<store::Ownership> ownership, const Executor& executor,
    const Logger& logger) {
  std::unique_ptr<StateDatabase> state(new StateDatabase(std::move(ownership), logger));
  ETCDMON_TRY(state->path_, state_path(settings));
  ETCDMON_TRY(state->store_, store::StateStore::open({.path = state->path_}));
  ETCDMON_TRY(auto options, writer_options(settings, state->path_, *state->store_));
  state->writer_ =
      std::make_unique<store::StateWriter>(executor, *state->store_, std::move(options), logger);
  return state;
}

Result<void> StateDatabase::start(metrics::Registry& registry) {
  registry.gauge("etcdmon_state_db_failing",
                 "1 while state.db cannot be written: notifications are sent from memory.", {},
                 [this] { return writer_->failure() ? 1.0 : 0.0; });
  if (!ownership_) return {};
  registry.gauge(
      "etcdmon_fleet_standbys", "Standbys that can take over from this monitor.", {}, [this] {
        return static_cast<double>(
            std::ranges::count_if(ownership_->members(), [](const store::FleetMember& member) {
              return !member.is_owner && member.answers() && member.report.is_ready;
            }));
      });
  registry.gauge("etcdmon_fleet_lease_failing",
                 "1 while PostgreSQL does not confirm that this monitor is the active one.", {},
                 [this] { return ownership_->is_unavailable() ? 1.0 : 0.0; });
  return ownership_->start(*store_);
}

Task<> StateDatabase::flush(Deadline deadline) {
  writer_->mark_running();
  const bool saved = co_await writer_->flush(deadline);
  if (!saved)
    logger_.error("some alerts were not saved: their messages are repeated after a restart");
}

Task<> StateDatabase::close(Deadline deadline) {
  co_await writer_->stop(deadline);
  if (ownership_) co_await ownership_->release(deadline);
  co_await store_->close(deadline);
}

Task<Result<void>> StateDatabase::saved() {
  auto done = co_await writer_->saved(std::chrono::steady_clock::now() + kSaveWithin);
  if (!done || !ownership_) co_return done;
  const auto deadline = std::chrono::steady_clock::now() + store::LeaseTimes::kAnswerWithin;
  // Without PostgreSQL, the change is valid too: it is stored there later.
  static_cast<void>(co_await ownership_->stored(deadline));
  co_return done;
}

Task<Result<void>> StateDatabase::saved_in_fleet() {
  auto done = co_await writer_->saved(std::chrono::steady_clock::now() + kSaveWithin);
  if (!done || !ownership_) co_return done;
  const auto deadline = std::chrono::steady_clock::now() + store::LeaseTimes::kAnswerWithin;
  co_return co_await ownership_->stored(deadline);
}

}  // namespace etcdmon::app
