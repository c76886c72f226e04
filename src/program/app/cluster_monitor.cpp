#include "app/cluster_monitor.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/reported.hpp"
#include "alert/rules/user/user_rule.hpp"
#include "alert/words/command/own_command.hpp"
#include "app/invocations.hpp"
#include "app/recording.hpp"
#include "collect/calm.hpp"
#include "collect/scrape/wanted_series.hpp"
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

// The longest time between two steps: time alone changes some judgements. Each round of pulses ends
// with a step, so a wait as long as a round would often cause a second one.
Duration longest_wait(const collect::MonitoringOptions& monitoring, int skippable_rounds) {
  constexpr std::chrono::milliseconds kSlack{250};
  const auto round = std::min<Duration>(monitoring.pulse_interval, monitoring.metrics_interval / 2);
  return std::max<Duration>(round, std::chrono::seconds(1)) * (1 + skippable_rounds) + kSlack;
}

}  // namespace

ClusterMonitor::ClusterMonitor(Executor executor, net::Resolver& resolver,
                               collect::Schedule& schedule, ClusterOptions options,
                               const Logger& logger)
    : options_(with_wanted(std::move(options))),
      scope_(executor, logger),
      collector_(executor, resolver, schedule, options_.collect, logger),
      evaluator_{
          .state = evaluation::State(name(), options_.rules, access_of(options_), options_.labels),
          .thresholds = options_.thresholds} {
  options_.rules = std::vector<alert::ActiveRule>();  // the engine has its own
}

ClusterMonitor::~ClusterMonitor() = default;

void ClusterMonitor::start(Listener listener) {
  listener_ = std::move(listener);
  evaluator_.state.started = std::chrono::steady_clock::now();
  evaluator_.notifier = listener_.notifier;
  evaluator_.find_recovery = listener_.find_recovery;
  // Only the daemon has a notifier, so commands and the library keep no incidents and never record.
  if (listener_.notifier == nullptr) {
    evaluator_.state.incidents.reset();
  } else {
    evaluator_.on_input = [this](const evaluation::Input& input) {
      record_step(input, options_.collect.known, evaluator_.state.started);
    };
  }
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
  return {std::move(evaluator_.state), std::move(reports_)};
}

void ClusterMonitor::restore(State state) {
  reports_ = std::move(state.reports);
  const auto& endpoints = options_.collect.endpoints;
  // Otherwise it may be another cluster, so its members are found again.
  const bool keeps_an_endpoint =
      endpoints.empty() ||
      std::ranges::any_of(
          state.evaluated.published->observation.endpoints,
          [&](const auto& before) { return std::ranges::count(endpoints, before.url) > 0; });
  evaluator_.state.continue_from(std::move(state.evaluated), keeps_an_endpoint,
                                 SystemClock{}.now());
  if (keeps_an_endpoint) collector_.restore(view()->observation);
}

void ClusterMonitor::set_rules(const alert::Thresholds& thresholds,
                               const std::vector<alert::ActiveRule>& rules) {
  evaluator_.thresholds = thresholds;
  collector_.set_wanted(wanted_of(rules));
  evaluator_.state.set_rules(rules);
  step_by_ = std::chrono::steady_clock::now();
  changed_.set();
}

void ClusterMonitor::doubt_health(std::vector<std::string> without_latency) {
  reports_->is_health_unproven = true;
  reports_->without_latency = std::move(without_latency);
  step_by_ = std::chrono::steady_clock::now();
  changed_.set();
}

template <class T>
void ClusterMonitor::set_circumstance(T alert::Circumstances::* part, T value) {
  static const alert::Circumstances kNone;
  const auto& known = reports_->circumstances ? *reports_->circumstances : kNone;
  if (known.*part == value) return;
  auto changed = std::make_shared<alert::Circumstances>(known);
  (*changed).*part = std::move(value);
  reports_->circumstances = std::move(changed);
}

void ClusterMonitor::set_filling(alert::Filling filling) {
  const auto culprit = filling.are_keys_small ? model::culprits::kOldRevisions : "";
  set_circumstance(&alert::Circumstances::filling,
                   {filling.prefix, filling.text, std::string(culprit)});
  reports_->filling = std::move(filling);
}

void ClusterMonitor::set_leading_writes(alert::LeadingWrites recent,
                                        alert::LeadingWrites retained) {
  set_circumstance(&alert::Circumstances::recent_writes, std::move(recent));
  set_circumstance(&alert::Circumstances::retained_writes, std::move(retained));
}

void ClusterMonitor::set_risen_reads(alert::RisenReads reads) {
  set_circumstance(&alert::Circumstances::risen_reads, std::move(reads));
}

void ClusterMonitor::set_own_work(alert::OwnWork work, bool is_running) {
  using alert::Circumstances;
  // In the order of OwnWork.
  constexpr std::array kStarts{&Circumstances::benchmark_since, &Circumstances::backup_since,
                               &Circumstances::repair_since};
  const auto start = kStarts.at(static_cast<std::size_t>(work));
  const bool was_running =
      reports_->circumstances && ((*reports_->circumstances).*start).has_value();
  if (is_running == was_running) return;
  set_circumstance(start,
                   is_running ? std::optional(std::chrono::steady_clock::now()) : std::nullopt);
}

void ClusterMonitor::set_findings(std::string_view rule, std::vector<alert::Finding> findings) {
  if (rule == alert::kKeysDeleted) {
    set_circumstance(&alert::Circumstances::deletion,
                     findings.empty() ? std::string() : findings.front().summary);
  } else if (rule == alert::kPrefixGrowth) {
    std::vector<alert::ReportedKeys> growing;
    for (const auto& finding : findings)
      growing.push_back({finding.subject, finding.figures, finding.culprit});
    set_circumstance(&alert::Circumstances::growing, std::move(growing));
  }
  reports_->findings[std::string(rule)] = std::move(findings);
}

std::optional<collect::DataLoss> ClusterMonitor::data_loss() const {
  return collect::find_data_loss(*evaluator_.state.judged);
}

std::vector<alert::RuleStatus> ClusterMonitor::rules() const {
  auto all = evaluator_.state.engine.status();
  const auto dropped = collector_.dropped_wanted_series();
  for (auto& status : all) {
    if (dropped == 0 || !status.rule->user || !status.fault.empty()) continue;
    status.fault = fmt::format(
        "the members have {} series more than the limit, counting all metrics that rules use",
        dropped);
  }
  return all;
}

void ClusterMonitor::restore_alerts(alert::RestoredAlerts restored) {
  evaluator_.state.restore_alerts(std::move(restored), SystemClock{}.now());
}

void ClusterMonitor::restore_causes(std::vector<model::RecordedCause> causes) {
  evaluator_.state.causes.restore(std::move(causes), SystemClock{}.now());
}

void ClusterMonitor::restore_problems(alert::SavedProblems saved,
                                      std::optional<WallTime> watched_until) {
  evaluator_.state.restore_problems(std::move(saved), watched_until, SystemClock{}.now());
}

void ClusterMonitor::end_alerts() {
  auto& state = evaluator_.state;
  const auto ends = evaluation::end_all(state, SystemClock{}.now());
  if (auto* const notifier = listener_.notifier)
    notifier->handle_step(name(), ends.alerts, ends.incidents, ends.records, state.engine.state());
  dispatch(ends);
  if (listener_.save_problems) listener_.save_problems({});
}

void ClusterMonitor::restore_leader_changes(std::vector<model::LeaderChange> changes) {
  collect::restore_leader_changes(*evaluator_.state.judged, std::move(changes),
                                  SystemClock{}.now());
}

Task<> ClusterMonitor::run() {
  while (true) {
    const auto now = std::chrono::steady_clock::now();
    // An alert must fire when its wait is over, not at the next pulse.
    const auto due = evaluator_.state.engine.next_due().value_or(SteadyTime::max());
    const auto wait_until = std::min(
        {step_by_, now + longest_wait(collector_.monitoring(), skippable_rounds(*view())), due});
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

void ClusterMonitor::step() {
  const auto output = evaluator_.step(collect_input());
  collector_.set_metrics_needed_soon(output.wants.metrics_soon);
  collector_.measure_pauses(output.view->maintenance != nullptr);
  collector_.set_skippable_rounds(output.is_published ? skippable_rounds(*output.view) : 0);
  if (listener_.on_progress) listener_.on_progress(*output.view);
  dispatch(output.events);
  if (listener_.save_problems) {
    if (const auto unsaved = evaluator_.state.problems.take_unsaved(output.view->assessment.at))
      listener_.save_problems(*unsaved);
  }
  if (output.is_published && listener_.on_view) listener_.on_view(output.view);
}

evaluation::Input ClusterMonitor::collect_input() {
  const auto now = SystemClock{}.now();
  const auto monitoring = collector_.monitoring();
  evaluation::Input input{
      .monitoring = monitoring,
      .is_overloaded = monitoring.metrics_interval > options_.collect.monitoring.metrics_interval,
      .seen = collector_.observe(now),
      .views = collector_.member_views(now),
      .series = collector_.wanted_series(),
      .reports = reports_,
      .expired_leases = std::exchange(expired_leases_, {}),
      .lost_revision = std::exchange(lost_revision_, 0)};
  if (listener_.add_planned_work) listener_.add_planned_work(input);
  return input;
}

void ClusterMonitor::dispatch(const evaluation::Events& events) {
  for (const auto& record : events.problems) {
    if (listener_.on_problem) listener_.on_problem(record);
  }
  for (const auto& event : events.cluster) {
    if (listener_.on_event) listener_.on_event(event);
  }
  if (events.open_causes && listener_.save_causes) listener_.save_causes(*events.open_causes);
  for (const auto& event : events.alerts) {
    if (listener_.on_alert) listener_.on_alert(event);
  }
  if (listener_.on_step) listener_.on_step(events);
}

// Commands and the library wait for fresh views, so only the daemon skips rounds.
int ClusterMonitor::skippable_rounds(const model::ClusterView& view) const {
  const auto monitoring = collector_.monitoring();
  const bool may_skip = listener_.notifier != nullptr && !view.maintenance &&
                        collect::is_calm(view.assessment, monitoring);
  return may_skip ? collect::skippable_rounds(monitoring) : 0;
}

}  // namespace etcdmon::app
