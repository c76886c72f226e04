// Rules on the addresses and permissions with which the monitor reads a cluster.
#include "alert/rules/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Check;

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
       .next = {&save_each_cluster}},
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
       .next = {&correct_login}},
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
       .next = on_cluster("Set `--advertise-client-urls` of {member} to an address that points "
                          "only to that member.",
                          "ctl member list -w table")},
      {.check = Check::kEndpointUnusable,
       .help = "A configured endpoint is not etcd, or cannot be reached.",
       .tuning = after(60s, 30s),
       .problem = ProblemKind::kUnusableEndpoint,
       .meaning = {.headline = "One of the monitor's endpoints is not working.",
                   .past = {"One of the monitor's endpoints was not working."}},
       .ended = {Condition::kNone,
                 "The problem with the endpoint {subject} of {cluster} is resolved. It lasted "
                 "{duration}."},
       .next = {&test_endpoint},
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
       .next = {.for_member = &read_metrics_page},
       .relations = {.muted_by = Muted::kWhileMonitorIsInTrouble,
                     .caused_by_stopped_member = true}},
  };
}

}  // namespace etcdmon::alert
