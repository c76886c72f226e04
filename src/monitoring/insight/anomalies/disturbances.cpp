#include "insight/anomalies/disturbances.hpp"

#include <algorithm>
#include <chrono>

namespace etcdmon::insight {

namespace {

constexpr std::chrono::minutes kWindow{10};

bool is_being_defragmented(const model::MemberAssessment& member, const model::MemberView& view) {
  return member.reach == model::Reach::kDefragmenting ||
         view.values.get(model::Metric::kDefragInflight).value_or(0) > 0;
}

}  // namespace

void Disturbances::add(const model::ClusterView& view, bool is_benchmarked) {
  const auto now = view.observation.at.steady;
  bool is_disturbed = !until_ || is_benchmarked;
  const auto& judged = view.assessment.members;
  for (std::size_t i = 0; i < std::min(judged.size(), view.members.size()); ++i) {
    if (judged[i].id.none() || judged[i].state.contact == model::Contact::kUntried) continue;
    auto& member = members_[judged[i].id];
    const bool is_up = judged[i].state.responds();
    if (!is_up) member.until = now + kWindow;
    const auto start = view.members[i].values.get(model::Metric::kProcessStartTime);
    // A member that stays down disturbs the others only at first.
    is_disturbed = is_disturbed || is_up != member.is_up ||
                   (start && member.process_start && *start != *member.process_start) ||
                   is_being_defragmented(judged[i], view.members[i]);
    member.is_up = is_up;
    if (start) member.process_start = start;
  }
  if (is_disturbed) until_ = now + kWindow;
}

bool Disturbances::affect(MemberId member, SteadyTime now) const {
  if (!until_ || now < *until_) return true;
  const auto found = members_.find(member);
  return found != members_.end() && now < found->second.until;
}

}  // namespace etcdmon::insight
