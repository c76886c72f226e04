#include "store/history/history_recorder.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "model/periods.hpp"
#include "store/history/memory_history.hpp"
#include "store/history/open_history.hpp"
#include "store/recorded_causes.hpp"

namespace etcdmon::store {

namespace {

constexpr std::chrono::seconds kCheckLossesEvery{5};
constexpr std::chrono::minutes kLossEndsAfter{10};
constexpr MemoryHistoryLimits kMemoryLimits{};

HistoryStore::Options log_options(const StorageSettings& settings, bool is_in_memory) {
  const auto& history = settings.history;
  HistoryStore::Options options;
  options.retention = {.raw = history.raw,
                       .minutes = history.minutes,
                       .hours = history.hours,
                       .events = settings.retention};
  if (is_in_memory) {
    options.retention.raw = std::min(history.raw, kMemoryLimits.age);
    options.max_waiting_rows = kMemoryLimits.waiting_bytes / sizeof(MetricsRow);
  }
  return options;
}

EventLogEntry to_log_entry(const model::Event& event) {
  return {.at = event.at,
          .type = std::string(name_of(event.kind)),
          .severity = event.severity,
          .cluster = event.cluster,
          .member = event.member,
          .subject = event.subject,
          .text = event.text,
          .detail = event.cause       ? to_event_detail(*event.cause)
                    : event.count > 1 ? fmt::format(R"({{"count":{}}})", event.count)
                                      : std::string()};
}

struct OpenedBackend {
  std::shared_ptr<HistoryBackend> backend{};  ///< null: no metrics are kept
  bool is_in_memory = false;
  std::optional<HistoryRecorder::Loss> loss{};
  HistoryRecorder::File file{};
};

Result<OpenedBackend> open_backend(const StorageSettings& settings, const std::string& directory,
                                   const Logger& logger) {
  using Loss = HistoryRecorder::Loss;
  if (!settings.history.enabled) return OpenedBackend{.is_in_memory = directory.empty()};
  if (directory.empty()) {
    logger.info(kHistoryInMemoryNotice);
    return OpenedBackend{.backend = make_memory_history(kMemoryLimits), .is_in_memory = true};
  }
  const auto path = [&](const char* name) {
    return (std::filesystem::path(directory) / name).string();
  };
  const auto& postgres = settings.postgres;
  const bool uses_postgres = settings.type == StorageType::kPostgres;
  const auto now = SystemClock{}.now().wall;
  std::error_code unknown;
  const bool is_new = !std::filesystem::exists(path("history.db"), unknown);
  std::string damage;
  auto file = uses_postgres
                  ? open_history(postgres_options(postgres),
                                 {.path = path(kSpoolFile), .max_bytes = postgres.max_spool.value},
                                 now, damage)
                  : open_history(path("history.db"), now, damage);
  if (!damage.empty()) logger.error(damage);
  if (file) {
    OpenedBackend opened{.backend = *std::move(file)};
    if (!uses_postgres) opened.file = {.path = path("history.db"), .is_new = is_new};
    if (!damage.empty()) opened.loss = Loss{.what = Loss::What::kOldRows, .why = damage};
    return opened;
  }
  // A wrong URL is an error of the configuration, not of a file.
  if (uses_postgres && !make_postgres_history(postgres_options(postgres))) return file.error();
  const auto& why = file.error().message;
  logger.error("the history is kept in memory until the next start", {{"why", why}});
  return OpenedBackend{.backend = make_memory_history(kMemoryLimits),
                       .is_in_memory = true,
                       .loss = Loss{.what = Loss::What::kFile, .why = why}};
}

}  // namespace

Result<std::unique_ptr<HistoryRecorder>> HistoryRecorder::open(
    const StorageSettings& settings, const std::string& directory,
    std::chrono::milliseconds metrics_interval, Executor executor, const Logger& logger) {
  ETCDMON_TRY(auto opened, open_backend(settings, directory, logger));
  auto recorder = std::make_unique<HistoryRecorder>(std::move(opened.backend),
                                                    log_options(settings, opened.is_in_memory),
                                                    metrics_interval, executor, logger);
  recorder->is_persistent_ = recorder->keeps_metrics_ && !opened.is_in_memory;
  recorder->loss_at_start_ = std::move(opened.loss);
  recorder->file_ = std::move(opened.file);
  return recorder;
}

Result<void> HistoryRecorder::compare_with_last_run(StateStore& state,
                                                    const EventJournal::Save& save) {
  const Record mark{Kind::kMonitor, "has_history_file", "true"};
  ETCDMON_TRY(const auto records, state.load(mark.kind));
  const bool had_file = std::ranges::count(records, mark.key, &Record::key) > 0;
  if (had_file && file_.is_new) {
    auto why = file_.path + " was missing, and a new history was started";
    logger_.error(why);
    loss_at_start_ = Loss{.what = Loss::What::kOldRows, .why = std::move(why)};
  }
  if (had_file && file_.path.empty()) save({.remove = {{mark.kind, mark.key}}});
  if (!had_file && !file_.path.empty()) save({.put = {mark}});
  return {};
}

HistoryRecorder::HistoryRecorder(std::shared_ptr<HistoryBackend> backend,
                                 const HistoryStore::Options& options,
                                 std::chrono::milliseconds metrics_interval, Executor executor,
                                 const Logger& logger)
    : metrics_interval_(metrics_interval),
      keeps_metrics_(backend != nullptr),
      log_(std::move(backend), options, logger),
      logger_(logger),
      scope_(executor, logger) {}

void HistoryRecorder::start(metrics::Registry& registry) {
  if (!keeps_metrics_) return;
  registry.gauge("etcdmon_history_rows_waiting", "History rows waiting to be written.", {},
                 [this] { return static_cast<double>(log_.health().waiting); });
  registry.counter("etcdmon_history_rows_written_total", "History rows written.", {},
                   [this] { return static_cast<double>(log_.health().written); });
  registry.counter("etcdmon_history_rows_dropped_total",
                   "History rows dropped because too many were queued.", {},
                   [this] { return static_cast<double>(log_.health().dropped); });
  registry.gauge("etcdmon_history_rows_spooled",
                 "History rows spooled to disk until their database is available.", {},
                 [this] { return static_cast<double>(log_.status().spooled); });
  registry.gauge("etcdmon_history_failing",
                 "1 while history cannot be written or its database is unavailable.", {},
                 [this] { return is_delayed() || lacks_file() ? 1.0 : 0.0; });
  scope_.spawn("history", log_.run());
  scope_.spawn("losses of history", watch_losses());
}

Task<> HistoryRecorder::watch_losses() {
  std::uint64_t known_dropped = 0;
  std::string known_damage;
  auto unreported = loss_at_start_;
  std::optional<Loss> reported;
  SteadyTime last{};
  while (true) {
    co_await async::sleep_until_tick(kCheckLossesEvery);
    log_.report_hang();
    const auto now = SystemClock{}.now().steady;
    if (const auto& damage = log_.status().damage_report; damage != known_damage) {
      known_damage = damage;
      unreported = Loss{.what = Loss::What::kOldRows, .why = damage};
    }
    if (const auto dropped = log_.health().dropped; dropped > known_dropped) {
      known_dropped = dropped;
      last = now;
      if (!reported || reported->what == Loss::What::kOldRows) {
        logger_.error("history is being dropped: too many rows are waiting to be written",
                      {{"why", failure()}});
        unreported = Loss{.what = Loss::What::kNewRows, .why = failure()};
      }
    }
    if (unreported) {
      last = now;
      reported = std::exchange(unreported, std::nullopt);
      if (on_loss_) on_loss_(*reported);
    } else if (reported && now - last >= kLossEndsAfter && !lacks_file() && !is_delayed()) {
      logger_.info("history is no longer being dropped");
      if (on_loss_) on_loss_({.over = true});
      reported.reset();
    }
  }
}

bool HistoryRecorder::lacks_file() const {
  return loss_at_start_ && loss_at_start_->what == Loss::What::kFile;
}

std::string HistoryRecorder::failure() const {
  if (lacks_file()) return loss_at_start_->why;
  const auto& status = log_.status();
  return status.unavailable_since ? status.why : log_.health().last_error;
}

void HistoryRecorder::reload(const StorageSettings& settings,
                             std::chrono::milliseconds metrics_interval) {
  const auto before = std::exchange(metrics_interval_, metrics_interval);
  for (auto& [cluster, last] : last_rows_) last.next_at += metrics_interval_ - before;
  // In the background: a database that hangs must not delay the reload.
  scope_.spawn("history's password", log_.use_password(settings.postgres.password));
}

void HistoryRecorder::record(const model::ClusterView& view) {
  if (!keeps_metrics_) return;
  const auto& observation = view.observation;
  const auto now = observation.at.steady;
  auto& last = last_rows_[view.cluster];
  if (now < last.next_at) return;
  // After a pause, intervals that were missed get no rows.
  last.next_at = std::max(last.next_at + metrics_interval_, now + metrics_interval_ / 2);
  // Several views have the durations of the same minute. They are recorded once.
  const auto recorded = std::exchange(last.durations, {});
  for (std::size_t i = 0; i < observation.members.size() && i < view.members.size(); ++i) {
    const auto& entry = observation.members[i].entry;
    if (entry.id.none()) continue;
    MetricsRow row{view.cluster, entry.id, entry.name, observation.at.wall,
                   model::values_in(model::Period::kLastInterval, view.members[i])};
    const auto& durations = last.durations.emplace_back(view.members[i].durations);
    if (std::ranges::find(recorded, durations) == recorded.end()) row.durations = durations;
    row.interval = metrics_interval_;
    log_.record(std::move(row));
  }
  log_.record({view.cluster,
               MemberId{},
               {},
               observation.at.wall,
               model::totals_in(model::Period::kLastInterval, view),
               {},
               metrics_interval_});
}

void HistoryRecorder::record(const model::Event& event) {
  log_.record(to_log_entry(event));
}

void HistoryRecorder::record(const model::Event& event, Change& change) {
  record(to_log_entry(event), change);
}

Result<void> HistoryRecorder::keep_events(StateStore& state, EventJournal::Save save) {
  journal_.emplace(log_, is_persistent_, std::move(save));
  return journal_->restore(state);
}

Task<> HistoryRecorder::stop(Deadline deadline) {
  co_await scope_.close();
  static_cast<void>(co_await log_.close(deadline));
}

}  // namespace etcdmon::store
