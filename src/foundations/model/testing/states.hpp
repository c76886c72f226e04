// model/testing/states.hpp: members as the judge publishes them, for tests that do not run it.
#pragma once

#include "model/verdict.hpp"

namespace etcdmon::model {

/// The state that a member with this reach usually has.
inline MemberState usual_state(Reach reach) {
  switch (reach) {
    case Reach::kUnknown:
      return {};
    case Reach::kMisAddressed:
      return {State::kUnknown, Contact::kUntried, true};
    case Reach::kReachable:
      return {State::kServing, Contact::kFull, true};
    case Reach::kBackendBusy:
      return {State::kSlow, Contact::kPartial, false};
    case Reach::kSuspect:
      return {State::kServing, Contact::kPartial, false};
    case Reach::kNotAuthorised:
      return {State::kServing, Contact::kPartial, true};
    case Reach::kDefragmenting:
      return {State::kSlow, Contact::kPartial, true};
    default:
      return {State::kDown, Contact::kLost, true};
  }
}

inline void set_reach(MemberAssessment& member, Reach reach) {
  member.reach = reach;
  member.state = usual_state(reach);
}

/// Also adds the verdict of a member that is busy or has never started.
inline void set_reach(Assessment& judged, std::size_t index, Reach reach) {
  auto& member = judged.members[index];
  set_reach(member, reach);
  if (reach != Reach::kBackendBusy && reach != Reach::kUnstarted) return;
  const auto check = reach == Reach::kUnstarted ? Check::kMemberUnstarted : Check::kBackendBusy;
  judged.verdicts.push_back({check, Severity::kInfo, member.id, member.name, {}, {}, {}});
}

}  // namespace etcdmon::model
