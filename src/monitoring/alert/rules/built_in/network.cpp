// Rules on links between members.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "alert/rules/measurements.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

void suspected_partition(const RuleInput& input, std::vector<Finding>& findings) {
  const auto& partition = input.assessment.partition;
  if (!partition.suspected) return;
  // A member whose disk has stalled is as silent as one that is cut off.
  const Measurements cluster({input.seen, input.assessment, input.members});
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    if (cluster.disk_wait(i) != DiskWait::kNone) return;
  }
  // A member that has just stalled or hung has missed heartbeats too, which the metrics still show.
  const bool has_just_recovered =
      std::ranges::any_of(input.assessment.members, [&input](const auto& member) {
        return member.state.responds() && input.seen.at.steady < member.state.since + 2min;
      });
  findings.push_back({.severity = model::Severity::kWarning,
                      .summary = fmt::format(
                          "The network between the members of {} may be failing{}{}.",
                          input.seen.cluster, partition.text.empty() ? "" : ": ", partition.text),
                      .detail = "Early signs: the metrics do not yet show which links are cut.",
                      .stays_pending = has_just_recovered});
}

}  // namespace

std::vector<Rule> network_rules() {
  return {
      {.check = model::Check::kPartition,
       .help = "Members cannot reach one another; the cut links are named.",
       .tuning = after(10s, 20s),
       .problem = ProblemKind::kPartition,
       .meaning = {.headline = "The network is partitioned.",
                   .level = model::Impact::kSomeFail,
                   .impact = "Requests to some members may have failed since {since}.",
                   .past = {"The network was partitioned.",
                            "Some members could not reach each other for {lasted}."}},
       .ended = {Condition::kLinksWork,
                 "The members of {cluster} can reach each other again. The partition lasted "
                 "{duration}."},
       .next = {Procedure::kRepairLinks},
       .relations = {.cause = CauseKind::kNetwork},
       .gap = Gap::kLinks},
      {.name = "PartitionSuspected",
       .help = "Early signs of a network partition, before the cut links are identified.",
       .tuning = after(30s, 20s),
       .find = &suspected_partition,
       .problem = ProblemKind::kSuspectedPartition,
       .meaning = {.headline = "The network may be partitioned.",
                   .impact = "Requests to some members may fail.",
                   .past = {"The network may have been partitioned.",
                            "Requests to some members may have failed for {lasted}."}},
       .ended = {Condition::kLinksWork,
                 "The members of {cluster} are connected again. A partition was suspected for "
                 "{duration}."},
       .next = {Procedure::kRepairLinks},
       .relations = {.yields_to = {"Partition"}, .cause = CauseKind::kNetwork},
       .gap = Gap::kLinks},
  };
}

}  // namespace etcdmon::alert
