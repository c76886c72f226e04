// Rules on repairs that need an operator.
#include "alert/rules/built_in/declare.hpp"
#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

std::vector<Rule> repair_rules() {
  return {{.name = kRepairBlocked,
           .help = "An enabled repair could not run if it were needed now.",
           // A restart or a take-over of the monitor blocks repairs for about a minute.
           .tuning = after(5min, 60s),
           .from_monitor = true,
           .scope = Scope::kCluster,
           .meaning = {.headline = "Repairs are blocked.", .past = {"Repairs were blocked."}},
           .ended = {Condition::kNone, "Repairs of {cluster} are no longer reported as blocked."},
           .next = with_command("Find out what blocks the repairs.", {Verb::kRepairPlan})},
          {.name = kRepairFailed,
           .help = "A repair stopped before it was complete.",
           .tuning = after(0s, 0s),
           .from_monitor = true,
           .scope = Scope::kCluster,
           .meaning = {.headline = "The last repair is incomplete.",
                       .past = {"A repair was incomplete."}},
           .ended =
               {Condition::kNone,
                "The failed repair of {cluster} is no longer reported. It stopped {duration} ago."},
           .next = with_command("Review its steps, and finish it manually.", {Verb::kRepairList})},
          {.name = kRepairProposed,
           .help = "A repair is waiting for an operator's approval.",
           .tuning = after(0s, 0s),
           .from_monitor = true,
           .problem = ProblemKind::kProposedRepair,
           .meaning = {.headline = "A repair is waiting for approval.",
                       .past = {"A repair was waiting for approval."}},
           .ended = {Condition::kNone,
                     "The repair of {cluster} is no longer waiting for approval. "
                     "`etcd-monitor repair list` shows why."},
           .next = with_command("Approve the repair, or reject it.", {Verb::kRepairList})}};
}

}  // namespace etcdmon::alert
