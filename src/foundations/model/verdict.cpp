#include "model/verdict.hpp"

#include <algorithm>

namespace etcdmon::model {

std::string_view name_of(Severity severity) {
  switch (severity) {
    case Severity::kInfo:
      return "info";
    case Severity::kWarning:
      return "warning";
    case Severity::kCritical:
      return "critical";
  }
  return "warning";
}

bool counts_against_health(const Verdict& verdict) {
  if (verdict.is_data_at_risk) return true;
  return verdict.severity != Severity::kInfo && !verdict.monitor_only &&
         definition_of(verdict.check).effect == CheckEffect::kUnhealthy;
}

std::string_view rule_of(const Verdict& verdict) {
  const bool is_loss =
      verdict.check == Check::kDataRolledBack && verdict.severity == Severity::kCritical;
  return is_loss ? "DataLost" : name_of(verdict.check);
}

std::string_view name_of(Reach reach) {
  switch (reach) {
    case Reach::kUnknown:
      return "unknown";
    case Reach::kReachable:
      return "reachable";
    case Reach::kSuspect:
      return "suspect";
    case Reach::kUnreachable:
      return "unreachable";
    case Reach::kHung:
      return "hung";
    case Reach::kBackendBusy:
      return "backend_busy";
    case Reach::kDefragmenting:
      return "defragmenting";
    case Reach::kNotAuthorised:
      return "not_authorised";
    case Reach::kMisAddressed:
      return "mis_addressed";
    case Reach::kUnstarted:
      return "unstarted";
  }
  return "unknown";
}

std::string_view name_of(LinkState state) {
  switch (state) {
    case LinkState::kUnknown:
      return "unknown";
    case LinkState::kUp:
      return "up";
    case LinkState::kSuspect:
      return "suspect";
    case LinkState::kCut:
      return "cut";
  }
  return "unknown";
}

std::string_view name_of(PartitionKind kind) {
  switch (kind) {
    case PartitionKind::kNone:
      return "none";
    case PartitionKind::kUnreachableFromUs:
      return "unreachable_from_us";
    case PartitionKind::kIsolatedMember:
      return "isolated_member";
    case PartitionKind::kPairwise:
      return "pairwise";
    case PartitionKind::kOneWay:
      return "one_way";
    case PartitionKind::kSplit:
      return "split";
  }
  return "none";
}

bool is_cut(const PartitionAssessment& partition) {
  return partition.kind != PartitionKind::kNone &&
         partition.kind != PartitionKind::kUnreachableFromUs;
}

const MemberAssessment* Assessment::find_member(std::string_view name) const {
  const auto found = std::ranges::find(members, name, &MemberAssessment::name);
  return found == members.end() ? nullptr : &*found;
}

bool Assessment::has_verdict(Check check, MemberId member) const {
  return std::ranges::any_of(verdicts, [&](const Verdict& verdict) {
    return verdict.check == check && (member.none() || verdict.member == member);
  });
}

bool Assessment::is_start_unobserved(SteadyTime since) const {
  return first_look && since >= first_look->since && since <= first_look->until;
}

bool Assessment::is_data_at_risk() const {
  return std::ranges::any_of(verdicts, &Verdict::is_data_at_risk);
}

}  // namespace etcdmon::model
