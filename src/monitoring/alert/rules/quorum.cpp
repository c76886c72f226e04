// Rules on a lost quorum.
#include "alert/rules/declare.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

// Compares with the quorum of the member list: learners and removed members do not count.
void available_voters(const RuleInput& input, RuleMemory& /*memory*/,
                      std::vector<Reading>& readings) {
  const auto& quorum = input.assessment.quorum;
  if (quorum.voters == 0) return;
  // A voter in an unknown state may work, unless failed reads have proven the loss of quorum.
  const int may_work = quorum.available + (quorum.has_quorum == false ? 0 : quorum.unknown);
  readings.push_back(
      {.value = static_cast<double>(may_work), .limit = static_cast<double>(quorum.quorum_size)});
}

void say_too_few_voters(const Breach& breach, Finding& out) {
  out.summary = model::describe_lost_quorum(breach.cluster(), breach.input.assessment.quorum);
  out.detail = "Learners do not count.";
}

}  // namespace

std::vector<Rule> quorum_rules() {
  const Ended works_again{Condition::kWritesWork,
                          "The cluster {cluster} is available again. It was down for {duration}."};
  return {
      {.check = model::Check::kQuorumLost,
       .help = "A majority of the voters cannot agree: the cluster is not accepting writes.",
       .tuning = after(5s, 10s),
       .problem = ProblemKind::kNoQuorum,
       .meaning = {.kind = HeadlineKind::kQuorumLost},
       .ended = works_again,
       .next = {&start_missing_voters},
       .chart = only(model::Metric::kUp),
       .relations = {.mutes = Muted::kWithoutQuorum, .cause = CauseKind::kMember}},
      {.name = "etcdInsufficientMembers",
       .help = "Fewer voters are alive than quorum requires.",
       .tuning = beyond({kOff, kOff, 1.0}, 3min),
       .measure = &available_voters,
       .say = &say_too_few_voters,
       .beyond = Rule::Beyond::kBelow,
       .values = {.limit_follows = true},
       .problem = ProblemKind::kNoQuorum,
       .meaning = {.kind = HeadlineKind::kQuorumLost},
       .ended = works_again,
       .next = {&start_missing_voters},
       .chart = Chart{model::Metric::kUp},
       .relations = {.yields_to = {"QuorumLost"},
                     .mutes = Muted::kWithoutQuorum,
                     .cause = CauseKind::kMember}},
  };
}

}  // namespace etcdmon::alert
