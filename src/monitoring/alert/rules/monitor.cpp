// Rules on the monitor's own machine and network.
#include "alert/rules/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

std::vector<Rule> monitor_rules() {
  return {
      {.check = model::Check::kMonitorStalled,
       .help = "This monitor is not getting enough CPU; its checks are late.",
       .tuning = after(60s, 60s),
       .problem = ProblemKind::kMonitorSlow,
       .meaning = {.headline = "The monitor is slow.",
                   .impact = "Cluster problems are detected late.",
                   .past = {"The monitor was slow.",
                            "Cluster problems may have been detected late."}},
       .ended = {Condition::kNone,
                 "This monitor is checking {cluster} on time again. It was late for {duration}."},
       .next = on_monitor("Give the monitor's machine more CPU, or move other workloads off it.",
                          "uptime; top -b -n 1 | head -n 15"),
       .relations = {.mutes = Muted::kWhileMonitorIsInTrouble, .cause = CauseKind::kMonitor}},
      {.check = model::Check::kMonitorIsolated,
       .help = "None of the members is responding: probably the monitor's own network.",
       .tuning = after(30s, 10s),
       .problem = ProblemKind::kMonitorIsolated,
       .meaning = {.headline = "The monitor cannot reach any member.",
                   .impact = "Applications may still work.",
                   .past = {"The monitor could not reach any member.",
                            "The state of the cluster was unknown for {lasted}."}},
       .ended = {Condition::kAnyMemberAnswers,
                 "This monitor can reach {cluster} again. It could not reach any member for "
                 "{duration}."},
       .next = {&test_monitors_network},
       .relations = {.mutes = Muted::kWhileMonitorIsInTrouble, .cause = CauseKind::kMonitor}},
  };
}

}  // namespace etcdmon::alert
