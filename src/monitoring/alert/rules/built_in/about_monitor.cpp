#include "alert/rules/about_monitor.hpp"

#include <algorithm>

#include "alert/rules/built_in/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

const RuleAdvice kCompareMonitors =
    with_command("Compare the monitors of the fleet.", {Verb::kFleetStatus});

// Each text of an end must also be true if the channel or the fleet is no longer configured.
std::vector<Rule> declare_rules_about_monitor() {
  std::vector<Rule> rules{
      {.name = kChannelBroken,
       .help = "A channel is not accepting notifications.",
       .tuning = after(0s, 0s),
       .meaning = {.headline = "A notification channel is failing.",
                   .impact = "Some or all of its recipients are not receiving alerts.",
                   .past = {"A notification channel was failing.",
                            "Some or all of its recipients did not receive alerts."}},
       .ended = {Condition::kNone,
                 "Notifications to {subject} are no longer failing. They failed for {duration}."},
       .next = without_command("Test the channel with `etcd-monitor alerts test`.")},
      {.name = kReloadRefused,
       .help = "The last reload was refused, so the previous configuration is still in use.",
       .tuning = after(0s, 0s),
       .meaning = {.headline = "The monitor refused its new configuration.",
                   .impact = "Changes to clusters, rules and channels are not in effect.",
                   .past = {"The monitor had refused a new configuration.",
                            "Changes to clusters, rules and channels were not in effect."}},
       .ended = {Condition::kNone, "The monitor has loaded its configuration again."},
       .next = without_command("Fix the cause named in the alert, and reload again.")},
      // An edit or the renewal of a certificate leaves the files inconsistent for a moment.
      {.name = kFileUnusable,
       .help = "The configuration, or a file that it names, is empty, missing or invalid.",
       .tuning = after(5min, 0s),
       .meaning = {.headline = "The monitor cannot use one of its files.",
                   .impact = "It may lack some rules, or fail to start the next time.",
                   .past = {"The monitor could not use one of its files.",
                            "It may have lacked some rules, or might have failed to start."}},
       .ended = {Condition::kNone, "The monitor can use all its files again, after {duration}."},
       .next = without_command("Restore the file or remove it from the configuration, and then "
                               "apply the change. Do not restart the monitor before that.")},
      {.name = kStateNotSaved,
       .help = "The monitor cannot write state.db.",
       .tuning = after(0s, 0s),
       .meaning = {.headline = "The monitor cannot save its state.",
                   .impact = "A restart would lose new silences and acknowledgements.",
                   .past = {"The monitor could not save its state.",
                            "A restart would have lost new silences and acknowledgements."}},
       .ended = {Condition::kNone, "The monitor can save its state again, after {duration}."},
       .next = without_command("Free up space on the disk that holds state.db.")},
      {.name = kHistoryDropped,
       .help = "Metrics and events are dropped because they cannot be stored.",
       .tuning = after(0s, 0s),
       .meaning = {.headline = "The monitor cannot store its history.",
                   .impact = "Charts and the event log will have a gap.",
                   .past = {"The monitor could not store its history.",
                            "Charts and the event log have a gap."}},
       .ended = {Condition::kNone, "The monitor is no longer dropping metrics and events."},
       .next = without_command("Fix the cause named in the alert. Rows that are still waiting "
                               "are then written automatically.")},
      // A failover of PostgreSQL takes up to two minutes.
      {.name = kHistoryDelayed,
       .help = "Metrics and events are waiting because their database cannot be written.",
       .tuning = after(5min, 0s),
       .meaning = {.headline = "The monitor cannot write its history.",
                   .impact =
                       "New metrics and events are buffered, and lost if the buffer fills up.",
                   .past = {"The monitor could not write its history.",
                            "New metrics and events were buffered."}},
       .ended = {Condition::kNone, "The history is no longer waiting, after {duration}."},
       .next = with_command("Check the database of the history.", {Verb::kHistoryStatus})},
      {.name = kRedisUnavailable,
       .help = "The monitor cannot use the shared queue in Redis.",
       .tuning = after(2min, 0s),
       .meaning = {.headline = "The monitor cannot use Redis.",
                   .impact = "Notifications may arrive twice, and acknowledgements are not shared.",
                   .past = {"The monitor could not use Redis.",
                            "Notifications may have arrived twice."}},
       .ended = {Condition::kNone, "Redis is no longer reported as unavailable, after {duration}."},
       .next = without_command("Check that Redis is running and accepts the monitor's login.")},
      // The start of a monitor with thousands of members may overload it for a minute.
      {.name = kMonitorOverloaded,
       .help = "The monitor lacks CPU time, and checks its clusters less often than configured.",
       .tuning = after(2min, 1min),
       .meaning = {.headline = "The monitor is overloaded.",
                   .impact = "Cluster problems are detected later.",
                   .past = {"The monitor was overloaded.",
                            "Cluster problems may have been detected late."}},
       .ended = {Condition::kNone,
                 "The monitor is checking at the configured intervals again, after {duration}."},
       .next = without_command("Raise the monitor's CPU limit. If it already uses a whole core, "
                               "divide the clusters among several monitors.")},
      // A failover of PostgreSQL takes up to two minutes.
      {.name = kPostgresUnavailable,
       .help = "A monitor of the fleet cannot use PostgreSQL.",
       .tuning = after(2min, 0s),
       .meaning =
           {.headline = "The monitor cannot use PostgreSQL.",
            .impact = "Notifications may arrive twice, repairs wait, and new silences may be lost.",
            .past = {"The monitor could not use PostgreSQL.",
                     "Notifications may have arrived twice, and repairs had to wait."}},
       .ended = {Condition::kNone,
                 "PostgreSQL is no longer reported as unavailable, after {duration}."},
       .next = with_command("Test the connection to PostgreSQL.", {Verb::kFleetStatus})},
      // An upgrade or the reboot of a standby takes some minutes.
      {.name = kStandbyMissing,
       .help = "No other monitor of the fleet can take over.",
       .tuning = after(5min, 0s),
       .meaning = {.headline = "The monitor has no standby.",
                   .impact = "If this monitor fails, the clusters are not monitored.",
                   .past = {"The monitor had no standby.",
                            "No other monitor could have taken over."}},
       .ended = {Condition::kNone, "The fleet no longer lacks a standby, after {duration}."},
       .next = kCompareMonitors},
      {.name = kFleetConfigDiffers,
       .help = "The monitors of the fleet have different configurations.",
       .tuning = after(10min, 0s),
       .meaning = {.headline = "The monitors have different configurations.",
                   .impact = "A failover may change the clusters, rules or channels.",
                   .past = {"The monitors had different configurations.",
                            "A failover might have changed the clusters, rules or channels."}},
       .ended = {Condition::kNone, "The configurations of the monitors no longer differ."},
       .next = kCompareMonitors},
      {.name = kFleetClockDiffers,
       .help = "The clocks of the fleet's monitors are out of sync.",
       .tuning = after(1min, 0s),
       .meaning = {.headline = "The monitors' clocks are out of sync.",
                   .impact = "After a failover, silences may end early or late.",
                   .past = {"The monitors' clocks were out of sync.",
                            "After a failover, silences might have ended early or late."}},
       .ended = {Condition::kNone, "The monitors' clocks are no longer out of sync."},
       .next = kCompareMonitors}};
  for (auto& rule : rules) {
    rule.from_monitor = true;
    if (rule.name != kChannelBroken) rule.scope = Scope::kCluster;
  }
  return rules;
}

}  // namespace

std::span<const Rule> rules_about_monitor() {
  static const auto kRules = declare_rules_about_monitor();
  return kRules;
}

bool is_about_monitor(std::string_view rule) {
  return std::ranges::count(rules_about_monitor(), rule, &Rule::name) > 0;
}

}  // namespace etcdmon::alert
