#include "app/cluster_monitor.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "alert/advice/own_command.hpp"
#include "alert/cause/diagnosis.hpp"
#include "alert/rules/reported.hpp"
#include "alert/user_rule.hpp"
#include "app/cluster_step.hpp"
#include "app/invocations.hpp"
#include "app/recording.hpp"
#include "collect/calm.hpp"
#include "collect/scrape/derive.hpp"
#include "collect/scrape/wanted_series.hpp"
#include "model/service.hpp"
#include "notify/sending/alert_notifier.hpp"
#include "os/machine.hpp"

namespace etcdmon::app {

namespace {

// Answers that arrive together are evaluated together.
constexpr std::chrono::milliseconds kGather{30};

collect::WantedPtr wanted_of(const std::vector<alert::ActiveRule>& rules) {
  const auto needs = alert::needs_of(rules);
  return collect::Wanted::of({needs.metrics.begin(), needs.metrics.end()}, needs.reach);
}

void add_reports(const ClusterMonitor::Reports& reports, model::ClusterView& view) {
  view.backup = reports.backup;
  view.changes = reports.changes;
  view.forecasts = reports.forecasts;
  if (view.assessment.has_verdict(model::Check::kAlarmNospace)) view.forecasts.db_full.reset();
}

ClusterOptions with_wanted(ClusterOptions options) {
  options.collect.wanted = wanted_of(options.rules);
  return options;
}

// The commands in next steps run in any directory.
std::string absolute_path(const std::string& file) {
  std::error_code error;
  auto path = file.empty() ? std::filesystem::path() : std::filesystem::absolute(file, error);
  return error ? file : path.string();
}

alert::EtcdAccess access_of(const ClusterOptions& cluster) {
  const auto& options = cluster.collect;
  alert::EtcdAccess access{.user = options.credentials.user,
                           .root_user = options.privileged.user,
                           .monitor_host = os::host_name(),
                           .data_dir = options.data_dir};
  access.metrics_url = options.metrics_url;
  access.cluster = options.cluster;
  access.has_distribution = !options.distribution.empty();
  access.enter = command_to_enter_container();
  access.invocations = cluster.invocations;
  // Every cluster with authentication has this user.
  if (access.root_user.empty() && !access.user.empty()) {
    access.root_user = "root";
    access.has_root_login = access.user == access.root_user;
  }
  if (options.tls) {
    const auto& tls = options.tls->options();
    access.ca_file = absolute_path(tls.ca_file);
    access.cert_file = absolute_path(tls.cert_file);
    access.key_file = absolute_path(tls.key_file);
    access.insecure_skip_verify = tls.insecure_skip_verify;
  }
  return access;
}

model::ClusterViewPtr empty_view(const std::string& cluster) {
  auto view = std::make_shared<model::ClusterView>();
  view->cluster = cluster;
  view->observation.cluster = cluster;
  return view;
}

// The longest time between two steps: time alone changes some judgements. Each round of pulses ends
// with a step, so a wait as long as a round would often cause a second one.
Duration longest_wait(const collect::MonitoringOptions& monitoring, bool is_calm) {
  constexpr std::chrono::milliseconds kSlack{250};
  const auto round = std::min<Duration>(monitoring.pulse_interval, monitoring.metrics_interval / 2);
  return std::max<Duration>(round, std::chrono::seconds(1)) * (is_calm ? 2 : 1) + kSlack;
}

// MonitorOverloaded says once what each cluster would otherwise report by itself.
void leave_stalls_to_overload(model::Assessment& assessment) {
  auto& verdicts = assessment.verdicts;
  const auto stall =
      std::ranges::find(verdicts, model::Check::kMonitorStalled, &model::Verdict::check);
  if (stall == verdicts.end()) return;
  stall->severity = model::Severity::kInfo;
  std::ranges::stable_sort(verdicts, std::greater(), &model::Verdict::severity);
}

bool has_older_data(const model::Assessment& assessment) {
  return std::ranges::count(assessment.verdicts, model::Check::kDataRolledBack,
                            &model::Verdict::check) > 0;
}

}  // namespace

ClusterMonitor::ClusterMonitor(Executor executor, net::Resolver& resolver,
                               collect::Schedule& schedule, ClusterOptions options,
                               const Logger& logger)
    : options_(with_wanted(std::move(options))),
      scope_(executor, logger),
      collector_(executor, resolver, schedule, options_.collect, logger),
      judged_(collect::make_judge_state()),
      engine_(options_.collect.cluster, options_.rules, access_of(options_), *options_.labels),
      view_(empty_view(options_.collect.cluster)) {
  options_.rules = std::vector<alert::ActiveRule>();  // the engine has its own
}

ClusterMonitor::~ClusterMonitor() = default;

void ClusterMonitor::start(Listener listener) {
  listener_ = std::move(listener);
  started_ = std::chrono::steady_clock::now();
  collector_.start([this](collect::Urgency urgency) {
    const auto now = std::chrono::steady_clock::now();
    const auto by = urgency == collect::Urgency::kNow ? now : now + kGather;
    // Each answer of a round would wake run() otherwise.
    if (by >= step_by_) return;
    step_by_ = by;
    changed_.set();
  });
  scope_.spawn("steps of " + name(), run());
}

Task<> ClusterMonitor::stop() {
  co_await scope_.close();
  co_await collector_.stop();
}

ClusterMonitor::State ClusterMonitor::take_state() {
  return {std::move(judged_), engine_.state(), std::move(reports_), view_, std::move(recorders_)};
}

void ClusterMonitor::restore(State state) {
  reports_ = std::move(state.reports);
  recorders_ = std::move(state.recorders);
  const auto& endpoints = options_.collect.endpoints;
  const bool keeps_an_endpoint =
      endpoints.empty() ||
      std::ranges::any_of(state.view->observation.endpoints, [&](const auto& before) {
        return std::ranges::count(endpoints, before.url) > 0;
      });
  // Otherwise it may be another cluster, so its members are found again.
  if (!keeps_an_endpoint) {
    view_ = std::move(state.view);
    return restore_alerts(std::move(state.alerts));
  }
  judged_ = std::move(state.judged);
  engine_.restore(std::move(state.alerts), std::chrono::steady_clock::now() + kRestorePatience);
  view_ = std::move(state.view);
  collector_.restore(view_->observation);
}

void ClusterMonitor::set_rules(const alert::Thresholds& thresholds,
                               const std::vector<alert::ActiveRule>& rules) {
  options_.thresholds = thresholds;
  collector_.set_wanted(wanted_of(rules));
  engine_.set_rules(rules);
  // The series source refers to the selectors of the old rules.
  wanted_ = {};
  step_by_ = std::chrono::steady_clock::now();
  changed_.set();
}

template <class T>
void ClusterMonitor::set_circumstance(T alert::Circumstances::* part, T value) {
  static const alert::Circumstances kNone;
  const auto& known = reports_.circumstances ? *reports_.circumstances : kNone;
  if (known.*part == value) return;
  auto changed = std::make_shared<alert::Circumstances>(known);
  (*changed).*part = std::move(value);
  reports_.circumstances = std::move(changed);
}

void ClusterMonitor::set_filling(alert::Filling filling) {
  set_circumstance(&alert::Circumstances::filling, {filling.prefix, filling.text});
  engine_.set_filling(std::move(filling));
}

void ClusterMonitor::set_leading_writes(alert::LeadingWrites recent,
                                        alert::LeadingWrites retained) {
  set_circumstance(&alert::Circumstances::recent_writes, std::move(recent));
  set_circumstance(&alert::Circumstances::retained_writes, std::move(retained));
}

void ClusterMonitor::set_risen_reads(alert::RisenReads reads) {
  set_circumstance(&alert::Circumstances::risen_reads, std::move(reads));
}

void ClusterMonitor::add_expired_leases(std::int64_t leases, WallTime since) {
  if (auto* const notifier = listener_.notifier)
    notifier->add_expired_leases(name(), leases, since);
}

void ClusterMonitor::set_own_work(alert::OwnWork work, bool is_running) {
  using alert::Circumstances;
  // In the order of OwnWork.
  constexpr std::array kStarts{&Circumstances::benchmark_since, &Circumstances::backup_since,
                               &Circumstances::repair_since};
  const auto start = kStarts.at(static_cast<std::size_t>(work));
  const bool was_running = reports_.circumstances && ((*reports_.circumstances).*start).has_value();
  if (is_running == was_running) return;
  set_circumstance(start,
                   is_running ? std::optional(std::chrono::steady_clock::now()) : std::nullopt);
}

void ClusterMonitor::set_findings(std::string_view rule, std::vector<alert::Finding> findings) {
  for (auto& finding : findings)
    if (finding.next) finding.next = alert::with_monitor_settings(*finding.next, access());
  if (rule == alert::kKeysDeleted) {
    set_circumstance(&alert::Circumstances::deletion,
                     findings.empty() ? std::string() : findings.front().summary);
  } else if (rule == alert::kPrefixGrowth) {
    std::vector<alert::ReportedKeys> growing;
    for (const auto& finding : findings)
      growing.push_back({finding.subject, finding.figures, finding.culprit});
    set_circumstance(&alert::Circumstances::growing, std::move(growing));
  }
  reports_.findings[std::string(rule)] = std::move(findings);
}

std::optional<collect::DataLoss> ClusterMonitor::data_loss() const {
  return judged_ ? collect::find_data_loss(*judged_) : std::nullopt;
}

// In the step that finds the loss, so that the first notification names the backup.
void ClusterMonitor::update_recovery() {
  if (!listener_.find_recovery) return;
  auto& findings = reports_.findings[std::string(alert::kDataLost)];
  findings.resize(1);
  findings.front().next = listener_.find_recovery();
}

std::vector<alert::RuleStatus> ClusterMonitor::rules() const {
  auto all = engine_.status();
  const auto dropped = collector_.dropped_wanted_series();
  for (auto& status : all) {
    if (dropped == 0 || !status.rule->user || !status.fault.empty()) continue;
    status.fault = fmt::format(
        "the members have {} series more than the limit, counting all metrics that rules use",
        dropped);
  }
  return all;
}

void ClusterMonitor::restore_alerts(alert::EngineState alerts) {
  judged_ = judge_state_of(alerts, SystemClock{}.now());
  engine_.restore(std::move(alerts), std::chrono::steady_clock::now() + kRestorePatience);
}

void ClusterMonitor::restore_causes(std::vector<model::RecordedCause> causes) {
  recorders_.causes.restore(std::move(causes), SystemClock{}.now());
}

void ClusterMonitor::save_causes() {
  if (!listener_.save_causes) return;
  if (const auto open = recorders_.causes.take_unsaved(std::chrono::steady_clock::now()))
    listener_.save_causes(*open);
}

void ClusterMonitor::end_alerts() {
  std::vector<model::Event> ends;
  recorders_.causes.end_all(name(), ends);
  for (const auto& event : ends) {
    if (listener_.on_event) listener_.on_event(event);
  }
  save_causes();
  const auto alerts = engine_.end_all(SystemClock{}.now());
  if (auto* const notifier = listener_.notifier)
    static_cast<void>(notifier->handle_step(name(), alerts, engine_.state()));
  for (const auto& event : alerts) {
    if (listener_.on_alert) listener_.on_alert(event);
  }
  if (listener_.on_step) listener_.on_step(alerts, engine_.state());
}

void ClusterMonitor::restore_leader_changes(std::vector<model::LeaderChange> changes) {
  collect::restore_leader_changes(*judged_, std::move(changes), SystemClock{}.now());
}

Task<> ClusterMonitor::run() {
  while (true) {
    const auto now = std::chrono::steady_clock::now();
    // An alert must fire when its wait is over, not at the next pulse.
    const auto due = engine_.next_due().value_or(SteadyTime::max());
    const auto wait_until =
        std::min({step_by_, now + longest_wait(collector_.monitoring(), is_calm(*view_)), due});
    if (wait_until > now) {
      changed_.reset();
      co_await changed_.wait_until(wait_until);
      if (std::chrono::steady_clock::now() < std::min(step_by_, wait_until)) continue;
    }
    step_by_ = SteadyTime::max();
    step();
    co_await async::yield();
  }
}

collect::Judgement ClusterMonitor::judge(const model::Observation& seen,
                                         const collect::MonitoringOptions& monitoring) {
  if (const auto* const notifier = listener_.notifier) {
    collect::note_accepted_loss(
        *judged_, loss_accepted_at(name(), notifier->router().acknowledgements(), seen.at.wall));
  }
  return collect::judge(std::move(judged_), seen, monitoring);
}

void ClusterMonitor::step() {
  const auto now = SystemClock{}.now();
  auto view = std::make_shared<model::ClusterView>();
  view->observation = collector_.observe(now);
  const auto monitoring = collector_.monitoring();
  auto judgement = judge(view->observation, monitoring);
  judged_ = std::move(judgement.state);
  collector_.set_metrics_needed_soon(judgement.needs_metrics_soon);
  view->assessment = std::move(judgement.assessment);
  if (monitoring.metrics_interval > options_.collect.monitoring.metrics_interval)
    leave_stalls_to_overload(view->assessment);
  view->members = collector_.member_views(now);
  model::copy_states(view->assessment, view->members);
  view->metrics = collect::combine(view->observation, view->members);
  view->metrics.windows = collect::now_windows_of(monitoring, view->members);
  view->circumstances = reports_.circumstances;
  const auto cause = alert::diagnose(alert::symptoms_of(*view));
  set_circumstance(&alert::Circumstances::had_slow_disk, alert::is_slow_disk(cause));
  if (data_loss() || has_older_data(view->assessment)) update_recovery();
  const alert::RuleInput input{.seen = view->observation,
                               .assessment = view->assessment,
                               .members = view->members,
                               .thresholds = options_.thresholds,
                               .last_backup = reports_.backup.last,
                               .series = &wanted_,
                               .benchmark = reports_.benchmark ? &*reports_.benchmark : nullptr,
                               .no_backup_since = reports_.backup.none_since,
                               .reported = &reports_.findings,
                               .forecasts = &reports_.forecasts,
                               .circumstances = view->circumstances.get()};
  std::vector<model::AlertEvent> alerts;
  if (is_ready_for_rules(*view, started_)) {
    wanted_.set_members(collector_.wanted_series(), now);
    alerts = engine_.step(now, input);
  }
  if (auto* const notifier = listener_.notifier) {
    notifier->handle_judgement(name(), view->assessment, judgement.events);
    engine_.set_incidents(notifier->handle_step(name(), alerts, engine_.state()));
  }
  view->alerts = engine_.active();
  add_reports(reports_, *view);
  view->version = std::max(view_->version, versions_above_) + 1;
  view->cluster = name();
  view->labels = options_.labels;
  recorders_.causes.note(*view, cause, judgement.events);
  view->causes = recorders_.causes.current();
  if (listener_.find_maintenance) view->maintenance = listener_.find_maintenance(*view);
  view->next = engine_.next_step(*view, input, cause);
  record_problems(*view);
  collector_.measure_pauses(view->maintenance != nullptr);
  // Only the daemon has a notifier, so commands and the library never record.
  if (listener_.notifier != nullptr)
    record_step(*view, monitoring, options_.collect.known, started_);
  const bool settled = is_settled(*view);
  if (view->assessment.healthy) has_judged_health_ = true;
  if (settled) view_ = std::move(view);
  collector_.set_calm(settled && is_calm(*view_));

  for (const auto& event : judgement.events) {
    if (listener_.on_event) listener_.on_event(event);
  }
  save_causes();
  for (const auto& event : alerts) {
    if (listener_.on_alert) listener_.on_alert(event);
  }
  if (listener_.on_step) listener_.on_step(alerts, engine_.state());
  if (settled && listener_.on_view) listener_.on_view(view_);
}

void ClusterMonitor::record_problems(model::ClusterView& view) {
  if (!listener_.on_problem) return;
  for (const auto& record : recorders_.problems.note(view)) listener_.on_problem(record);
  view.problems = recorders_.problems.current();
}

// Commands and the library wait for fresh views, so only the daemon skips rounds.
bool ClusterMonitor::is_calm(const model::ClusterView& view) const {
  return listener_.notifier != nullptr && !view.maintenance &&
         collect::is_calm(view.assessment, collector_.monitoring());
}

// With the state of a predecessor, its last assessment is valid until there is a new one.
bool ClusterMonitor::is_settled(const model::ClusterView& view) const {
  const bool awaited = !has_judged_health_ && view_->assessment.healthy.has_value();
  return view.assessment.healthy || !awaited ||
         view.assessment.at.steady - started_ >= kFirstAnswersTimeout;
}

}  // namespace etcdmon::app
