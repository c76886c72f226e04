// Rules on the monitor's own machine and network, and on the addresses and permissions with which
// it reads a cluster.
#include "alert/rules/built_in/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Check;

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
       .next = {Procedure::kTestMonitorsNetwork},
       .relations = {.mutes = Muted::kWhileMonitorIsInTrouble, .cause = CauseKind::kMonitor}},
  };
}

std::vector<Rule> access_rules() {
  return {
      {.check = Check::kClusterIdMismatch,
       .aliases = {"ViewDivergence"},
       .help = "Endpoints belong to different clusters.",
       .tuning = after(0s, 30s),
       .problem = ProblemKind::kTwoClusters,
       .meaning = {.headline = "The addresses lead to different clusters.",
                   .level = model::Impact::kWrongData,
                   .impact = "Applications have been reading different data, depending on the "
                             "address, since {since}.",
                   .past = {"The addresses led to different clusters.",
                            "Applications read different data, depending on the address, for "
                            "{lasted}."}},
       .ended = {Condition::kAnyMemberAnswers,
                 "{subject} no longer points to a cluster other than {cluster}. It did so for "
                 "{duration}."},
       .next = {Procedure::kSaveEachCluster}},
      {.check = Check::kNotAuthorised,
       .help = "The monitor's user lacks permissions.",
       .tuning = after(60s, 30s),
       .problem = ProblemKind::kMissingPermissions,
       .meaning = {.headline = "The monitor lacks permissions.",
                   .past = {"The monitor lacked permissions."}},
       .ended =
           {Condition::kAnyMemberAnswers,
            "This monitor has the required permissions on {cluster} again. Some were missing for "
            "{duration}."},
       .next = {Procedure::kCorrectLogin}},
      {.check = Check::kTokenKeysDiffer,
       .help = "Members reject each other's JWT tokens.",
       .tuning = after(60s, 60s),
       .scope = Scope::kCluster,
       .meaning = {.headline = "Members have different token signing keys.",
                   .past = {"Members had different token signing keys."}},
       .ended =
           {Condition::kClusterWorks,
            "The members of {cluster} accept each other's tokens again. They rejected them for "
            "{duration}."},
       .next = on_member("Give all members the same key in `--auth-token`, and restart them one at "
                         "a time. Run this on each member to compare their keys and clocks.",
                         "date; pgrep -a -x etcd | grep -o 'priv-key=[^, ]*' | cut -d= -f2 | xargs "
                         "-r sha256sum")},
      {.check = Check::kMisAddressed,
       .help = "A different member responds at a member's URL.",
       .tuning = after(60s, 30s),
       .problem = ProblemKind::kMemberMismatch,
       .meaning = {.headline = "A member has another member's address.",
                   .past = {"A member had another member's address."}},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} is monitored again. Its address pointed elsewhere for "
                 "{duration}."},
       .next = with_command("Set `--advertise-client-urls` of {member} to an address that points "
                            "only to that member.",
                            as_table(Verb::kCtlMemberList))},
      {.check = Check::kEndpointUnusable,
       .help = "A configured endpoint is not etcd, or cannot be reached.",
       .tuning = after(60s, 30s),
       .problem = ProblemKind::kUnusableEndpoint,
       .meaning = {.headline = "One of the monitor's endpoints is not working.",
                   .past = {"One of the monitor's endpoints was not working."}},
       .ended = {Condition::kNone,
                 "The problem with the endpoint {subject} of {cluster} is resolved. It lasted "
                 "{duration}."},
       .next = {Procedure::kTestEndpoint},
       .relations = {.muted_by = Muted::kWhileMonitorIsInTrouble}},
      {.check = Check::kMetricsUnavailable,
       .help = "A member's /metrics cannot be read.",
       .tuning = after(120s, 30s),
       .problem = ProblemKind::kMissingMetrics,
       .meaning = {.headline = "The metrics of a member cannot be read.",
                   .past = {"The metrics of a member could not be read."}},
       .ended = {Condition::kMemberWorks,
                 "The metrics of {subject} of {cluster} can be read again. They were unavailable "
                 "for {duration}."},
       .next = {Procedure::kReadMetricsPage},
       .relations = {.muted_by = Muted::kWhileMonitorIsInTrouble,
                     .caused_by_stopped_member = true}},
  };
}

}  // namespace etcdmon::alert
