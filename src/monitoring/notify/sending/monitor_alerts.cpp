#include "notify/sending/monitor_alerts.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "alert/routing/monitor_routes.hpp"
#include "alert/rules/about_monitor.hpp"
#include "alert/words/command/own_command.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "model/texts.hpp"
#include "os/machine.hpp"

namespace etcdmon::notify {

namespace {

using namespace std::chrono_literals;

// After an outage of the network, all channels recover within this time.
constexpr std::chrono::minutes kSettled{1};
constexpr std::chrono::minutes kConfirmWithin{5};

constexpr std::string_view kBeforeRefused = "The mail server refuses ";
constexpr std::string_view kAfterRefused = ". The other recipients still receive alerts.";

std::vector<alert::ActiveRule> active_rules_about_monitor() {
  std::vector<alert::ActiveRule> rules;
  for (const auto& rule : alert::rules_about_monitor()) rules.push_back({&rule, rule.tuning});
  return rules;
}

model::Advice test_of_channel(const std::string& name, const alert::EtcdAccess& access) {
  const auto file = access.invocations ? access.invocations->config_file : std::string();
  return {.text = file.empty() ? "Test the channel to see which step fails. The command needs the "
                                 "variables with which the monitor was started."
                               : "Test the channel to see which step fails.",
          .host = access.monitor_host,
          .command = fmt::format("etcd-monitor alerts test {}{}", name,
                                 file.empty() ? "" : " --config=" + shell_word(file)),
          .touches = "nothing: it sends a test message"};
}

std::string describe_failure(const ChannelHealth& health, Duration lasted) {
  if (!health.refused.empty())
    return fmt::format("{}{}{}", kBeforeRefused, model::join_names(health.refused), kAfterRefused);
  const auto minutes = std::chrono::floor<std::chrono::minutes>(lasted);
  if (minutes < 1min) return fmt::format("Alerts are not reaching {}.", health.channel);
  return fmt::format("Alerts have not reached {} for {}.", health.channel, human_duration(minutes));
}

// After a restart, only the saved alert says that the channel works for the other recipients.
std::vector<std::string> refused_in(std::string_view summary) {
  if (!summary.starts_with(kBeforeRefused) || !summary.ends_with(kAfterRefused)) return {};
  summary.remove_prefix(kBeforeRefused.size());
  return {std::string(summary.substr(0, summary.rfind(kAfterRefused)))};
}

alert::Finding finding_about(const ChannelHealth& health, const alert::ChannelFilter& filter,
                             const alert::EtcdAccess& access, Now now) {
  const auto& name = health.channel;
  const auto lasted = now.wall - health.failing_since.value_or(now.wall);
  promql::Labels labels{{"channel", name}};
  if (!health.refused.empty()) labels.emplace("refused", "some");
  return {.subject = name,
          .severity = alert::severity_if_broken(filter),
          .summary = describe_failure(health, lasted),
          .detail = health.last_error.empty() ? "" : "The last error: " + health.last_error,
          .labels = std::move(labels),
          .since = now.steady - lasted,
          .next = test_of_channel(name, access)};
}

}  // namespace

MonitorAlerts::MonitorAlerts(AlertNotifier& notifier, const Clock& clock, OnStep on_step,
                             std::shared_ptr<const alert::Invocations> invocations)
    : notifier_(notifier),
      clock_(clock),
      on_step_(std::move(on_step)),
      engine_(std::string(alert::kThisMonitor), active_rules_about_monitor()),
      access_{.monitor_host = os::host_name(), .invocations = std::move(invocations)} {}

std::vector<ChannelHealth> MonitorAlerts::restore(const AlertNotifier::Saved& saved) {
  auto restored = notifier_.load_alerts(saved, AlertNotifier::kNoCluster);
  engine_.restore(std::move(restored.alerts), clock_.now().steady + kConfirmWithin);
  incidents_ = std::move(restored.incidents);
  problems_ = std::move(restored.problems);
  std::vector<ChannelHealth> broken;
  for (const auto& [id, record] : engine_.state()) {
    const auto& alert = record.alert;
    if (alert.rule != alert::kChannelBroken) continue;
    broken.push_back({.channel = alert.subject,
                      .broken = true,
                      .failing_since = alert.pending_since,
                      .refused = refused_in(alert.summary)});
    broken_.insert(alert.subject);
  }
  avoided_ = broken_;
  notifier_.set_failing_channels(avoided_);
  return broken;
}

void MonitorAlerts::set_findings(std::string_view rule, std::vector<alert::Finding> findings) {
  findings_[std::string(rule)] = std::move(findings);
  const auto now = clock_.now();
  model::Observation nothing;
  nothing.at = now;
  const alert::RuleInput input{
      .seen = nothing, .assessment = {}, .members = {}, .thresholds = {}, .reported = &findings_};
  auto events = engine_.step(now, input);
  causes_.step(engine_, input, events);
  alert::word_alerts(engine_, causes_, access_, events);
  engine_.set_incidents(
      incidents_.step(problems_.follow(events, engine_.state(), now), events, now));
  incidents_.find_causes(engine_.state(), {});
  active_ = engine_.active();
  const auto problems = problems_.step({events, engine_.state(), incidents_}, now);
  notifier_.handle_step(AlertNotifier::kNoCluster, events, incidents_.take_changes(), problems,
                        engine_.state());
  if (on_step_) on_step_(events, problems);
}

void MonitorAlerts::set_channels(const std::vector<ChannelHealth>& channels) {
  const auto now = clock_.now();
  std::set<std::string> unreliable;
  std::set<std::string> broken;
  std::vector<alert::Finding> findings;
  for (const auto& health : channels) {
    const bool failed_lately = health.last_failed && now.wall - *health.last_failed < kSettled;
    // The other recipients can tell the one who is refused.
    const bool reaches_some = !health.refused.empty();
    if ((health.failing_since || failed_lately) && !reaches_some) unreliable.insert(health.channel);
    if (!health.broken) continue;
    broken.insert(health.channel);
    findings.push_back(finding_about(health, notifier_.router().options().filter_of(health.channel),
                                     access_, now));
  }
  // Otherwise one failed attempt of a receiver would hand an old warning to a pager.
  if (!std::ranges::includes(broken_, broken))
    avoided_.insert(unreliable.begin(), unreliable.end());
  for (const auto& name : broken) {
    if (unreliable.contains(name)) avoided_.insert(name);
  }
  broken_ = std::move(broken);
  notifier_.set_failing_channels(avoided_);
  set_findings(alert::kChannelBroken, std::move(findings));
  // Only now, so that a channel that works again does not receive alerts that have just resolved.
  std::erase_if(avoided_, [&](const std::string& name) { return !unreliable.contains(name); });
  notifier_.set_failing_channels(avoided_);
}

}  // namespace etcdmon::notify
