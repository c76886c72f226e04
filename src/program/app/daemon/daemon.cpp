#include "app/daemon/daemon.hpp"

#include <algorithm>
#include <filesystem>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/rules/about_monitor.hpp"
#include "alert/words/command/own_command.hpp"
#include "api/api_server.hpp"
#include "app/daemon/backups.hpp"
#include "app/daemon/benchmarks.hpp"
#include "app/daemon/cluster_access.hpp"
#include "app/daemon/deletions.hpp"
#include "app/daemon/event_publisher.hpp"
#include "app/daemon/insight.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/daemon/repairs.hpp"
#include "app/daemon/settings_changes.hpp"
#include "app/daemon/setup.hpp"
#include "app/fleet_settings.hpp"
#include "app/invocations.hpp"
#include "app/notifications.hpp"
#include "app/settings.hpp"
#include "app/state_database.hpp"
#include "app/state_directory.hpp"
#include "app/state_findings.hpp"
#include "base/standard_streams.hpp"
#include "config/describe.hpp"
#include "insight/recorded_problems.hpp"
#include "maintenance/maintenances.hpp"
#include "notify/console.hpp"
#include "os/process.hpp"
#include "os/terminal.hpp"
#include "standby/isolation.hpp"
#include "store/history/history_recorder.hpp"
#include "store/leader_changes.hpp"

namespace etcdmon::app {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

// How Lifecycle stops a part whose stop() takes a deadline, or none.
template <class Part, class... Limit>
Lifecycle::Stop stop_of(Part& part, Limit... limit) {
  return [&part, limit...] { return part.stop((steady_clock::now() + limit)...); };
}

api::EffectiveConfiguration effective_configuration(std::string file, const Settings& settings,
                                                    const archiver::BackupLoop& backups) {
  auto all = config::dump(settings);
  auto& section = *std::ranges::find(all.children, "backup", &config::Node::key);
  std::string comments;
  for (const auto& note :
       backup::show_applied_retention(settings.backup, backups.recorded_retention(), section))
    comments += fmt::format("# {}\n", note);
  return {std::move(file), comments + config::to_yaml(all),
          comments + config::to_yaml(config::dump_non_default(settings))};
}

}  // namespace

Daemon::Daemon(Loop& loop, const Loaded& loaded, const Logger& logger,
               std::shared_ptr<const alert::Invocations> invocations)
    : loop_(loop),
      settings_(loaded.settings),
      digests_(loaded.digests),
      invocations_(std::move(invocations)),
      logger_(logger),
      lifecycle_(logger),
      outbound_(loop.get_executor()) {}

Daemon::~Daemon() = default;

// A console that stays enabled remembers what it has printed.
void Daemon::configure_console() {
  if (!settings_.alerts.console.enabled) {
    console_.reset();
  } else if (!console_) {
    const auto write = [](std::string line) {
      write_standard_stream(os::kStdout, std::move(line));
    };
    console_ = std::make_unique<notify::Console>(
        notify::Console::Options{.write = write,
                                 .colours = os::shows_colours(os::kStdout),
                                 .structured = settings_.logging.format == log::Format::kJson},
        logger_);
  }
}

Result<void> Daemon::start(TakeOver from) {
  configure_console();
  add_output_metrics(registry_);
  // Ends a second monitor in the same directory before it opens history.db.
  if (auto opened = open_state(from); !opened) return opened;
  if (auto started = start_notifications(); !started) return started;
  if (auto started = start_history(); !started) return started;
  if (auto created = create_clusters(); !created) return created;
  if (auto started = start_backups(); !started) return started;
  if (auto loaded = load_maintenances(); !loaded) return loaded;
  if (auto started = start_monitoring(); !started) return started;
  start_benchmarks();
  if (auto started = start_repairs(); !started) return started;
  if (auto started = start_deletions(); !started) return started;
  if (auto started = start_insight(); !started) return started;
  watch_isolation();
  return start_api(std::move(from.clients));
}

Result<void> Daemon::open_state(TakeOver& from) {
  ETCDMON_TRY(state_, StateDatabase::open(settings_, std::move(from.ownership), from.state_error,
                                          loop_.get_executor(), logger_));
  lifecycle_.started("notifications and state.db", [this] { return close_state(); });
  return {};
}

// With one deadline, since both wait for the same disk.
Task<> Daemon::close_state() {
  const auto deadline = steady_clock::now() + milliseconds(700);
  if (notifications_) co_await notifications_->stop(deadline);
  co_await state_->close(deadline);
}

Result<void> Daemon::start_notifications() {
  auto log_event = [this](store::EventLogEntry event, store::Change* change) {
    if (change != nullptr) return history_->record(std::move(event), *change);
    // An attempt to deliver a notification.
    if (api_) api_->publish_refresh(event.cluster);
    history_->record(std::move(event));
  };
  auto on_alerts = [this](const std::vector<model::AlertEvent>& events,
                          std::span<const alert::ProblemPtr> problems) {
    const auto now = SystemClock{}.now();
    if (console_) console_->print(events, problems, now);
    if (!api_) return;
    for (const auto& event : events) api_->publish(event);
    api_->publish(notifications_->monitor_alerts().active());
  };
  ETCDMON_TRY(notifications_,
              Notifications::open(settings_, {.executor = loop_.get_executor(),
                                              .outbound = outbound_,
                                              .registry = registry_,
                                              .log_event = std::move(log_event),
                                              .on_monitor_alerts = std::move(on_alerts),
                                              .invocations = invocations_,
                                              .state = *state_,
                                              .logger = logger_}));
  return {};
}

Result<void> Daemon::start_history() {
  const auto directory = std::filesystem::path(state_->path()).parent_path().string();
  if (const auto provided = default_state_directory(); directory.empty() && !provided.empty())
    logger_.warn(
        "silences and history will be lost when the monitor stops: the directory is read-only",
        {{"directory", provided}});
  auto storage = settings_.storage;
  storage.postgres.fleet_holder = state_->fleet_holder();
  storage.postgres.fleet_name = settings_.fleet.name;
  ETCDMON_TRY(history_, store::HistoryRecorder::open(storage, directory,
                                                     settings_.monitoring.metrics_interval,
                                                     loop_.get_executor(), logger_));
  history_->on_loss([this](const store::HistoryRecorder::Loss& loss) {
    std::vector<alert::Finding> findings;
    if (!loss.over) findings.push_back(finding_about(loss));
    notifications_->monitor_alerts().set_findings(alert::kHistoryDropped, std::move(findings));
  });
  notifications_->poll(alert::kHistoryDelayed, [this] {
    // StateNotSaved reports the same disk, and PostgresUnavailable the same server.
    const auto* const fleet = state_->fleet();
    const bool is_reported = settings_.storage.type == store::StorageType::kPostgres
                                 ? fleet != nullptr && !fleet->failure().empty()
                                 : state_->failure().has_value();
    return findings_about("history", "Metrics and events cannot be written",
                          history_->is_delayed() && !is_reported ? history_->failure() : "");
  });
  history_->log().extend_retention([this] { return state_->writer().retention_lag(); });
  auto save = [this](store::Change change) { state_->writer().add(std::move(change)); };
  if (auto compared = history_->compare_with_last_run(state_->store(), save); !compared)
    return compared;
  if (auto kept = history_->keep_events(state_->store(), std::move(save)); !kept) return kept;
  history_->start(registry_);
  lifecycle_.started("history", stop_of(*history_, milliseconds(700)));
  return {};
}

Result<void> Daemon::create_clusters() {
  clusters_ = std::make_unique<MonitoredClusters>(
      MonitoredClusters::Parts{
          .executor = loop_.get_executor(),
          .settings = settings_,
          .notifications = *notifications_,
          .make_listener = [this](const std::string& cluster) { return make_listener(cluster); },
          .invocations = invocations_},
      logger_);
  access_ = std::make_unique<ClusterAccess>(settings_, *clusters_);
  std::vector<std::string> warnings;
  ETCDMON_TRY(auto options, clusters_->load_options(settings_, warnings));
  for (const auto& warning : warnings) logger_.warn(warning);
  return clusters_->add_new(std::move(options));
}

Result<void> Daemon::start_backups() {
  workers_.backups = std::make_unique<Backups>(
      loop_.get_executor(),
      Backups::Parts{
          .settings = settings_, .clusters = *clusters_, .store = state_->store(), .events = *this},
      logger_);
  lifecycle_.started("backups", stop_of(*workers_.backups));
  return workers_.backups->add_new();
}

Result<void> Daemon::load_maintenances() {
  static const SystemClock kClock;
  workers_.maintenances =
      std::make_unique<maintenance::Maintenances>(maintenance::Maintenances::Parts{
          .views = *clusters_,
          .alerts = *notifications_,
          .store = state_->store(),
          .writer = state_->writer(),
          .clock = kClock,
          .access = [this](const std::string& cluster) { return clusters_->access(cluster); },
          .repair_in_progress =
              [this](const std::string& cluster) { return access_->repair_in_progress(cluster); },
          .publish = [this](const model::Event& event) { publish(event); },
          .logger = logger_});
  return workers_.maintenances->load();
}

Result<void> Daemon::start_monitoring() {
  if (auto started = state_->start(registry_); !started) return started;
  if (auto started = notifications_->start(); !started) return started;
  clusters_->start();
  lifecycle_.started("clusters", stop_of(*clusters_));
  notifications_->start_heartbeat([this] { return clusters_->statuses(); });
  return {};
}

ClusterMonitor::Listener Daemon::make_listener(const std::string& cluster) {
  ClusterMonitor::Listener listener;
  listener.notifier = &notifications_->notifier();
  listener.on_event = [this](const model::Event& event) {
    publish(event);
    if (event.kind == model::EventKind::kLeaderChanged) {
      const auto view = clusters_->find(event.cluster)->view();
      state_->writer().add(
          store::save_leader_changes(event.cluster, view->assessment.leader.history));
    }
  };
  listener.on_alert = [this](const model::AlertEvent& event) {
    workers_.maintenances->add(event);
    if (api_) api_->publish(event);
  };
  listener.on_step = [this, cluster](const evaluation::Events& events) {
    if (events.blind_spot) history_->record(insight::to_log_entry(*events.blind_spot, cluster));
    if (console_) console_->print(events.alerts, events.records, SystemClock{}.now());
  };
  listener.on_problem = [this, cluster](const alert::Problem& record) {
    history_->record(insight::to_log_entry(record, cluster));
  };
  listener.add_planned_work = [this, cluster](evaluation::Input& input) {
    input.maintenance = workers_.maintenances->running(cluster);
    if (input.maintenance) input.other_work = workers_.maintenances->other_work(cluster);
  };
  listener.on_progress = [this](const model::ClusterView& view) {
    workers_.maintenances->update(view);
  };
  listener.find_recovery = [this, cluster] { return workers_.backups->restore_step(cluster); };
  listener.on_view = [this](const model::ClusterViewPtr& view) {
    history_->record(*view);
    if (workers_.repairs) workers_.repairs->look_at_database(*view);
    if (workers_.deletions) workers_.deletions->tracker().add(*view);
    if (insight_) insight_->add(*view);
    if (api_) api_->publish(*view);
  };
  return listener;
}

void Daemon::publish(const model::Event& event) {
  // The log has each change of the configuration, with its values.
  if (console_ && event.kind != model::EventKind::kConfigurationChanged)
    console_->print(event, clusters_->view(event.cluster).get());
  if (api_) api_->publish(event);
  const auto notified = notify::change_of(event);
  if (!notified) return history_->record(event);
  store::Change change;
  history_->record(event, change);
  notifications_->send(*notified, std::move(change));
}

void Daemon::start_benchmarks() {
  workers_.benchmarks =
      std::make_unique<Benchmarks>(Benchmarks::Parts{.executor = loop_.get_executor(),
                                                     .program = os::running_program(),
                                                     .settings = settings_,
                                                     .clusters = *clusters_,
                                                     .notifications = *notifications_,
                                                     .state = *state_,
                                                     .history = history_->log(),
                                                     .logger = logger_});
  workers_.benchmarks->start();
  lifecycle_.started("benchmarks", stop_of(*workers_.benchmarks));
}

Result<void> Daemon::start_repairs() {
  workers_.repairs = std::make_unique<Repairs>(Repairs::Parts{.executor = loop_.get_executor(),
                                                              .clusters = *clusters_,
                                                              .notifications = *notifications_,
                                                              .state = *state_,
                                                              .access = *access_,
                                                              .settings = settings_,
                                                              .backups = *workers_.backups,
                                                              .events = *this,
                                                              .logger = logger_});
  access_->set_workers({.backups = workers_.backups.get(),
                        .benchmarks = &workers_.benchmarks->runner(),
                        .repairs = workers_.repairs.get()});
  lifecycle_.started("repairs", stop_of(*workers_.repairs));
  return workers_.repairs->start();
}

Result<void> Daemon::start_deletions() {
  workers_.deletions =
      std::make_unique<Deletions>(Deletions::Parts{.executor = loop_.get_executor(),
                                                   .settings = settings_,
                                                   .clusters = *clusters_,
                                                   .access = *access_,
                                                   .backups = *workers_.backups,
                                                   .state = *state_,
                                                   .events = *this,
                                                   .logger = logger_});
  lifecycle_.started("deletions", stop_of(workers_.deletions->tracker()));
  return workers_.deletions->tracker().reload();
}

Result<void> Daemon::start_insight() {
  insight_ = std::make_unique<Insight>(Insight::Parts{.executor = loop_.get_executor(),
                                                      .settings = settings_,
                                                      .clusters = *clusters_,
                                                      .access = *access_,
                                                      .notifications = *notifications_,
                                                      .state = *state_,
                                                      .history = *history_,
                                                      .registry = registry_,
                                                      .outbound = outbound_,
                                                      .events = *this,
                                                      .backups = *workers_.backups,
                                                      .logger = logger_});
  lifecycle_.started("insight", stop_of(*insight_));
  return insight_->start();
}

void Daemon::watch_isolation() {
  if (state_->fleet() == nullptr) return;
  isolation_ = std::make_unique<standby::IsolationWatch>(
      loop_.get_executor(),
      standby::IsolationWatch::Parts{.fleet = *state_->fleet(),
                                     .resolver = clusters_->resolver(),
                                     .addresses = [this] { return member_addresses(settings_); },
                                     .clusters = [this] { return clusters_->statuses(); },
                                     .channels = [this] { return notifications_->channels(); }},
      logger_);
  lifecycle_.started("isolation", stop_of(*isolation_));
}

Result<void> Daemon::start_api(api::StandbyClients clients) {
  setup_ = std::make_unique<SetupCheck>(SetupCheck::Parts{.settings = settings_,
                                                          .digests = digests_,
                                                          .config_file = invocations_->config_file,
                                                          .access = *access_,
                                                          .clusters = *clusters_,
                                                          .resolver = clusters_->resolver(),
                                                          .notifications = *notifications_,
                                                          .history = *history_});
  api_ = std::make_unique<api::ApiServer>(
      api::ApiServerParts{.executor = loop_.get_executor(),
                          .logger = logger_,
                          .registry = registry_,
                          .resolver = clusters_->resolver(),
                          .outbound = outbound_,
                          .views = *clusters_,
                          .rules = *clusters_,
                          .alerts = *notifications_,
                          .dead_letters = *notifications_,
                          .benchmarks = workers_.benchmarks->runner(),
                          .repairs = *workers_.repairs,
                          .maintenance = *workers_.maintenances,
                          .backups = *workers_.backups,
                          .deletions = workers_.deletions->tracker(),
                          .setup = *setup_,
                          .insight = insight_->services(),
                          .connections = *access_,
                          .state = state_->store(),
                          .writer = state_->writer(),
                          .history = history_->log(),
                          .keeps_metrics = history_->keeps_metrics(),
                          .fleet = state_->fleet(),
                          .configuration =
                              [this] {
                                return effective_configuration(invocations_->config_file, settings_,
                                                               *workers_.backups);
                              }},
      api::ApiServerOptions{
          .api = settings_.api,
          .external_url = settings_.alerts.external_url,
          .postgres = store::postgres_options(settings_.storage.postgres, settings_.fleet),
          .otlp = settings_.exports.otlp,
          .remote_write = settings_.exports.remote_write,
          .enter_container = command_to_enter_container()});
  lifecycle_.started("API", stop_of(*api_, milliseconds(500)));
  return api_->start(std::move(clients));
}

void Daemon::set_findings(std::string_view rule, std::vector<alert::Finding> findings) {
  notifications_->monitor_alerts().set_findings(rule, std::move(findings));
}

std::string Daemon::api_address() const {
  return api_->address();
}

model::ClusterViewPtr Daemon::view(std::string_view cluster) const {
  return clusters_->view(cluster);
}

std::string Daemon::api_url() const {
  return api_->local_url();
}

Task<bool> Daemon::stop(milliseconds limit) {
  return lifecycle_.stop(limit);
}

// The API no longer finds the cluster when its other parts end.
Task<> Daemon::remove_cluster(std::string name) {
  co_await workers_.deletions->tracker().remove(name);
  co_await workers_.repairs->remove(name);
  co_await clusters_->remove(name);
  co_await workers_.backups->remove(name);
  co_await insight_->remove(name);
}

Task<Result<std::vector<std::string>>> Daemon::reload(Settings settings,
                                                      std::vector<ConfigDigest> digests) {
  auto changes = compare(settings_, settings);
  if (!changes.need_restart.empty()) {
    co_return Error{ErrorCode::kFailedPrecondition,
                    fmt::format("{} cannot be changed at runtime: restart the monitor",
                                fmt::join(changes.need_restart, ", "))};
  }
  // Checks everything before it applies anything.
  for (const auto& name : changes.removed) {
    if (access_->repair_in_progress(name).empty()) continue;
    co_return Error{ErrorCode::kFailedPrecondition,
                    fmt::format("{} cannot be removed while it is being repaired", name)};
  }
  std::vector<std::string> warnings;
  auto options = clusters_->load_options(settings, warnings);
  if (!options) co_return std::move(options).error();
  if (auto checked = notifications_->check_reload(settings.alerts); !checked)
    co_return std::move(checked).error();
  if (auto reloaded = co_await api_->reload_accounts(settings.api.auth); !reloaded)
    co_return std::move(reloaded).error();
  for (const auto& warning : warnings) logger_.warn(warning);

  notifications_->send_once(coverage_notices(settings_, settings, SystemClock{}.now().wall));
  for (const auto& name : changes.removed) co_await remove_cluster(name);
  settings_ = std::move(settings);
  digests_ = std::move(digests);
  notifications_->set_cluster_of_test_messages(cluster_of_test_messages(settings_));
  if (auto* const fleet = state_->fleet())
    fleet->reload(monitor_facts(settings_), settings_.storage.postgres.password);
  co_await notifications_->reload(settings_.alerts);
  co_await api_->reload(settings_.api);
  if (const auto& sink = logger_.sink()) sink->set_level(settings_.logging.level);
  configure_console();
  workers_.backups->reload();
  history_->reload(settings_.storage, settings_.monitoring.metrics_interval);
  co_await clusters_->reload(*options, changes.reconnect);
  // Without a wait in between, so that no request finds a new cluster in only some parts.
  for (const auto& done :
       {clusters_->add_new(*std::move(options)), workers_.backups->add_new(),
        workers_.repairs->reload(), workers_.deletions->tracker().reload(), insight_->reload()}) {
    if (!done)
      logger_.error("a new cluster is only partially monitored: restart the monitor",
                    {{"why", done.error().message}});
  }
  for (const auto& event : events_of(changes, clusters_->clusters(), SystemClock{}.now().wall))
    publish(event);
  co_return std::move(changes.lines);
}

}  // namespace etcdmon::app
