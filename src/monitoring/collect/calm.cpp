#include "collect/calm.hpp"

#include <algorithm>
#include <tuple>

#include "collect/scrape/probe_window.hpp"

namespace etcdmon::collect {

bool is_calm(const model::Assessment& assessment, const MonitoringOptions& options) {
  // The objectives do not count a time of more than 5 s between two judgements.
  constexpr std::chrono::seconds kLongestPulse{2};
  const auto is_information = [](const model::Verdict& verdict) {
    return verdict.severity == model::Severity::kInfo;
  };
  return assessment.healthy == true && std::ranges::all_of(assessment.verdicts, is_information) &&
         options.pulse_interval.count() > 0 && options.pulse_interval <= kLongestPulse &&
         4 * options.pulse_interval <= options.metrics_interval;
}

int skippable_rounds(const MonitoringOptions& options) {
  // Screens show the revision and the sizes of the last judgement.
  constexpr std::chrono::seconds kOldestView{3};
  const auto three_rounds = 3 * options.pulse_interval;
  return three_rounds <= kOldestView && 2 * three_rounds <= options.metrics_interval ? 2 : 1;
}

bool is_routine(const model::StatusSample& answer, const model::MemberFacts& member) {
  if (!member.status || !member.pulse || !member.pulse->ok()) return false;
  const auto role = [](const model::StatusSample& status) {
    return std::tie(status.cluster_id, status.member_id, status.version, status.leader,
                    status.raft_term, status.learner, status.errors);
  };
  return role(answer) == role(*member.status) && answer.revision >= member.status->revision &&
         answer.rtt() <= ProbeWindow::kSlow;
}

}  // namespace etcdmon::collect
