#include "app/daemon/process.hpp"

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include <boost/asio/signal_set.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/rules/about_monitor.hpp"
#include "app/file_check.hpp"
#include "app/fleet_settings.hpp"
#include "app/invocations.hpp"
#include "app/state_directory.hpp"
#include "app/state_findings.hpp"
#include "async/blocking_pool.hpp"
#include "async/event.hpp"
#include "async/timeout.hpp"
#include "base/units.hpp"
#include "os/permissions.hpp"
#include "os/platform.hpp"
#include "os/process.hpp"
#include "os/service.hpp"
#include "os/signals.hpp"
#include "standby/standby.hpp"

namespace etcdmon::app {

namespace {

using SignalSet = asio::basic_signal_set<Executor>;
using std::chrono::milliseconds;

// The documented limit is five seconds.
constexpr std::chrono::seconds kLeaveAfter{4};
constexpr milliseconds kStepBound{1'000};
// The files may be on a disk that hangs.
constexpr std::chrono::seconds kReadWithin{10};
constexpr std::chrono::seconds kCheckFilesEvery{15};

// A signal handler may only access lock-free global variables.
std::atomic<bool> stop_asked{false};

void limit_shutdown() {
  os::exit_after(kLeaveAfter, "etcd-monitor: shutdown timed out; exiting\n");
}

// The loop itself may hang, so the last message and the second signal do not depend on it.
void on_stop_request(int /*signal*/, int /*count*/) {
  if (stop_asked.exchange(true))
    os::exit_now("etcd-monitor: received a second signal; exiting immediately\n");
  limit_shutdown();
}

std::shared_ptr<const alert::Invocations> find_invocations(const ProcessOptions& options) {
  std::error_code unknown;
  const StartPlace place{.directory = std::filesystem::current_path(unknown).string(),
                         .is_container = !command_to_enter_container().empty(),
                         .is_monitor = true};
  return std::make_shared<const alert::Invocations>(
      invocations_of(options.request.value_or(LoadRequest{}), options.loaded, place));
}

// What the monitor knows about the files that it is running with.
struct RunningFiles {
  std::shared_ptr<FileCheck> check{};  ///< null: the settings cannot be loaded again
  std::vector<std::string> missing_rules{};
  std::string problems{};  ///< of the last check
  std::string refusal{};   ///< why the last reload was refused
};

RunningFiles running_files(const ProcessOptions& options, const Loaded& loaded) {
  if (!options.request) return {};
  return {.check = std::make_shared<FileCheck>(*options.request, loaded),
          .missing_rules = loaded.missing_rules};
}

// State of one run, on the loop.
struct Process {
  Loop& loop;
  SignalSet signals;  ///< installed before the start, since a signal may arrive at any time
  os::StopRequests stop_requests{{.handler = &on_stop_request, .wakes_loop = true}};
  ProcessOptions options;
  RunningFiles files = running_files(options, options.loaded);
  const Logger& logger;
  std::unique_ptr<Daemon> daemon;
  /// One that found a damaged record. It is kept, since its threads must outlive the loop.
  std::unique_ptr<Daemon> failed_daemon{};
  Lifecycle lifecycle;                          ///< for parts outside the daemon
  std::unique_ptr<standby::Standby> standby{};  ///< null: there is no fleet
  bool stands_by = false;
  bool watches = false;  ///< the daemon has started
  async::TaskScope scope;
  async::TaskScope standing_by;
  async::TaskScope reloads;
  async::Event reloaded;
  int exit_code = EXIT_SUCCESS;
  bool reload_asked = false;
  bool reloading = false;
  bool is_stopping = false;
  bool restarts = false;  ///< as a standby, after it has stopped

  Process(Loop& l, ProcessOptions o, const Logger& log)
      : loop(l),
        signals(l.get_executor(), os::kSigTerm, os::kSigInt),
        options(std::move(o)),
        logger(log),
        daemon(make_daemon()),
        lifecycle(log),
        scope(l.get_executor(), log, [](std::string_view) { std::abort(); }),
        standing_by(l.get_executor(), log, [](std::string_view) { std::abort(); }),
        reloads(l.get_executor(), log, [](std::string_view) { std::abort(); }) {
    if (os::supports(os::kReloadBySignal) && (options.request || !os::ignores_hang_up()))
      signals.add(os::kSigHup);
    lifecycle.started("reload", [this] { return reloads.close(); });
  }

  std::unique_ptr<Daemon> make_daemon() const {
    return std::make_unique<Daemon>(loop, options.loaded, logger, find_invocations(options));
  }
};

[[noreturn]] void restart(const Process& process) {
  if (const auto& sink = process.logger.sink()) sink->flush();
  os::restart_program();
}

Task<> stop(Process& process) {
  if (std::exchange(process.is_stopping, true)) co_return;
  // First the parts that could start others.
  const bool alone = co_await process.lifecycle.stop(kStepBound);
  const bool clean = co_await process.daemon->stop(kStepBound);
  if (process.restarts && !stop_asked) restart(process);
  if (!alone || !clean) process.exit_code = EXIT_FAILURE;
  if (process.options.on_stopped) co_await process.options.on_stopped();
  process.loop.stop();
}

// On the pool's thread, so that monitoring continues meanwhile.
template <class T>
Task<Result<T>> read_in_time(Task<Result<T>> reading) {
  const auto deadline = std::chrono::steady_clock::now() + kReadWithin;
  auto read = co_await async::with_deadline(std::move(reading), deadline);
  if (read) co_return std::move(*read);
  co_return Error{ErrorCode::kDeadlineExceeded,
                  fmt::format("the configuration files could not be read within {}",
                              human_duration(kReadWithin)),
                  Cause::kLocal};
}

Task<Result<Loaded>> load_again(std::shared_ptr<const FileCheck> check) {
  async::BlockingPool pool({.name = "settings", .threads = 1});
  const auto load = [check = std::move(check)] { return check->load(); };
  const auto deadline = std::chrono::steady_clock::now() + kReadWithin;
  auto loaded = co_await read_in_time(pool.run(load));
  co_await pool.close(deadline);
  co_return loaded;
}

// A standby has no alerts. It reports its files when it takes over.
void report_files(const Process& process) {
  if (!process.watches) return;
  const auto& files = process.files;
  process.daemon->set_findings(
      alert::kReloadRefused,
      findings_about("configuration", "The monitor refused a reload, and keeps its old settings",
                     files.refusal));
  // A refused reload has named the same file already.
  const bool is_restart_at_risk = !files.problems.empty() && files.refusal.empty();
  process.daemon->set_findings(
      alert::kFileUnusable,
      is_restart_at_risk
          ? findings_about("files", "The monitor could not load its files again", files.problems)
          : findings_about("files", "Some alert rules are not being evaluated",
                           fmt::to_string(fmt::join(files.missing_rules, "\n"))));
}

// The monitor runs with what it has read. Without this, a lost file would show only when the next
// start fails, and nothing can send an alert then.
Task<> watch_files(Process& process) {
  async::BlockingPool pool({.name = "file check", .threads = 1});
  while (true) {
    const auto check = process.files.check;
    const auto find = [check] { return check->problems(); };
    const auto found = co_await read_in_time(pool.run(find));
    if (check != process.files.check) continue;
    process.reloaded.reset();
    process.files.problems = found ? *found : found.error().message;
    report_files(process);
    co_await process.reloaded.wait_until(std::chrono::steady_clock::now() + kCheckFilesEvery);
  }
}

void refuse(Process& process, std::string why) {
  process.logger.error("reload refused; the old configuration stays active", {{"why", why}});
  process.files.refusal = std::move(why);
  report_files(process);
}

Task<> reload(Process& process) {
  const auto loaded = co_await load_again(process.files.check);
  if (!loaded) co_return refuse(process, loaded.error().message);
  if (!loaded->issues.empty()) co_return refuse(process, config::to_string(loaded->issues));
  if (process.stands_by) {
    process.logger.info("reloaded: restarting the standby with the new configuration");
    restart(process);
  }
  const auto done = co_await process.daemon->reload(loaded->settings, loaded->digests);
  if (!done) co_return refuse(process, done.error().message);
  process.files = running_files(process.options, *loaded);
  process.reloaded.set();
  report_files(process);
  for (const auto& line : *done) process.logger.info("reloaded", {{"change", line}});
  if (done->empty()) process.logger.info("reloaded: nothing has changed");
}

// One reload at a time; a request during a reload starts another one afterwards.
Task<> reload_as_asked(Process& process) {
  while (std::exchange(process.reload_asked, false)) co_await reload(process);
  process.reloading = false;
}

Task<> watch_signals(Process& process) {
  int number = co_await process.signals.async_wait(use_task);
  while (number == os::kSigHup && process.options.request) {
    process.reload_asked = true;
    if (!std::exchange(process.reloading, true))
      process.reloads.spawn("reload", reload_as_asked(process));
    number = co_await process.signals.async_wait(use_task);
  }
  if (number == os::kSigHup && !stop_asked.exchange(true)) limit_shutdown();
  process.logger.info("stopping", {{"signal", os::signal_name(number)}});
  process.scope.spawn("stop", stop(process));
}

void fail_to_start(Process& process, const Error& error) {
  process.logger.error("cannot start", {{"why", error.message}});
  process.exit_code = EXIT_FAILURE;
  limit_shutdown();
  process.scope.spawn("stop", stop(process));
}

void start_watching(Process& process, TakeOver from);

// Many parts parse their records only when they start, so the damage shows after state.db is open.
Task<> start_again_from_memory(Process& process, Error damage) {
  process.logger.error("a record in state.db is damaged", {{"why", damage.message}});
  static_cast<void>(co_await process.daemon->stop(kStepBound));
  process.failed_daemon = std::exchange(process.daemon, process.make_daemon());
  start_watching(process, {.state_error = std::move(damage)});
  if (process.exit_code == EXIT_SUCCESS) co_await reload_as_asked(process);
}

void start_watching(Process& process, TakeOver from) {
  const auto started = process.daemon->start(std::move(from));
  if (!started && started.error().code == ErrorCode::kDataLoss && !process.failed_daemon) {
    // A reload must wait for the new daemon.
    process.reloading = true;
    process.reloads.spawn("start from memory", start_again_from_memory(process, started.error()));
    return;
  }
  if (!started) return fail_to_start(process, started.error());
  process.watches = true;
  if (process.files.check) process.reloads.spawn("files", watch_files(process));
  for (const auto& warning : process.options.loaded.warnings) process.logger.warn(warning);
  if (process.options.on_started) process.options.on_started(*process.daemon);
}

void become_standby(const Process& process, const store::Owner& owner) {
  process.logger.warn("this monitor does not hold the lease; restarting as a standby",
                      {{"monitor", store::parse_monitor_facts(owner.about).host}});
  restart(process);
}

void stop_and_restart(Process& process) {
  process.restarts = true;
  process.scope.spawn("stop", stop(process));
}

Task<> stand_by(Process& process) {
  auto taken = co_await process.standby->run();
  if (!taken) co_return fail_to_start(process, taken.error());
  // It is not destroyed, since its threads must outlive the loop.
  co_await process.standby->stop(std::chrono::steady_clock::now() + kStepBound);
  process.stands_by = false;
  const auto& settings = process.options.loaded.settings;
  auto on_replaced = [&process](const store::Owner& owner) { become_standby(process, owner); };
  auto restarter = [&process] { stop_and_restart(process); };
  auto ownership = std::make_unique<store::Ownership>(
      process.loop.get_executor(), *std::move(taken),
      store::Ownership::Options{.facts = monitor_facts(settings),
                                .password = settings.storage.postgres.password,
                                .state_path = state_path(settings).value(),
                                .on_replaced = std::move(on_replaced),
                                .restart = std::move(restarter)},
      process.logger);
  start_watching(process,
                 {.ownership = std::move(ownership), .clients = process.standby->take_clients()});
}

Task<> stop_standby(Process& process) {
  co_await process.standing_by.close();
  if (process.stands_by)
    co_await process.standby->stop(std::chrono::steady_clock::now() + kStepBound);
}

std::optional<Error> state_directory_error(const Settings& settings) {
  const auto directory = state_directory(settings);
  if (!directory) return directory.error();
  const auto failure = os::check_writable(*directory);
  if (!failure) return std::nullopt;
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("cannot write to {}: {}", *directory, failure.message()), Cause::kLocal};
}

void start_standby(Process& process) {
  // It cannot keep a copy of the state, and may be the last monitor of the fleet. Notifications
  // that arrive twice are better than none.
  if (auto error = state_directory_error(process.options.loaded.settings))
    return start_watching(process, {.state_error = std::move(error)});
  auto options = standby_options(process.options.loaded.settings);
  if (!options) return fail_to_start(process, options.error());
  process.standby = std::make_unique<standby::Standby>(process.loop.get_executor(),
                                                       *std::move(options), process.logger);
  process.stands_by = true;
  process.lifecycle.started("standby", [&process] { return stop_standby(process); });
  const auto started = process.standby->start();
  if (!started) return fail_to_start(process, started.error());
  process.standing_by.spawn("standby", stand_by(process));
}

}  // namespace

int run_process(Loop& loop, ProcessOptions options, const Logger& logger) {
  const bool in_fleet = options.loaded.settings.fleet.enabled;
  // Not destroyed when the loop stops with suspended coroutines, since the process ends right
  // after.
  auto* const process = new Process(loop, std::move(options), logger);
  if (in_fleet)
    start_standby(*process);
  else
    start_watching(*process, {});
  if (process->exit_code == EXIT_SUCCESS) process->scope.spawn("signals", watch_signals(*process));
  loop.run();
  const int code = process->exit_code;
  if (const auto& sink = logger.sink()) sink->flush();
  std::fflush(nullptr);
  os::end_program(code);
}

}  // namespace etcdmon::app
