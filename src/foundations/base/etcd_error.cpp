#include "base/etcd_error.hpp"

#include <array>
#include <utility>

namespace etcdmon {

namespace {

struct EtcdErrorText {
  std::string_view part;
  ErrorReason reason;
};

// The first match applies. A text is only a part of the message, because a gRPC proxy and a
// cancelled watch put "rpc error: code = ... desc = " before it. HashKV and Snapshot return the
// auth store's own errors, which begin with "auth: ".
constexpr auto kEtcdErrorTexts = std::to_array<EtcdErrorText>({
    {"required revision has been compacted", ErrorReason::kCompacted},
    {"required revision is a future revision", ErrorReason::kFutureRevision},
    {"database space exceeded", ErrorReason::kNoSpace},
    {"request is too large", ErrorReason::kRequestTooLarge},
    {"message larger than max", ErrorReason::kMessageTooLarge},
    {"too many operations in txn request", ErrorReason::kTooManyOperations},
    {"etcdserver: too many requests", ErrorReason::kTooManyRequests},
    {"etcdserver: no leader", ErrorReason::kNoLeader},
    {"raft proposal dropped", ErrorReason::kProposalDropped},
    {"etcdserver: request timed out", ErrorReason::kProposalTimedOut},
    {"etcdserver: leader changed", ErrorReason::kLeaderChanged},
    {"etcdserver: server stopped", ErrorReason::kServerStopped},
    {"rpc not supported for learner", ErrorReason::kUnsupportedForLearner},
    {"lease not found", ErrorReason::kLeaseNotFound},
    {"lease already exists", ErrorReason::kLeaseExists},
    {"member not found", ErrorReason::kMemberNotFound},
    {"member ID already exist", ErrorReason::kMemberExists},
    {"Peer URLs already exists", ErrorReason::kMemberExists},
    {"unhealthy cluster", ErrorReason::kUnhealthyCluster},
    {"too many learner", ErrorReason::kTooManyLearners},
    {"in sync with leader", ErrorReason::kLearnerBehind},
    {"etcdserver: authentication is not enabled", ErrorReason::kAuthNotEnabled},
    {"authentication failed", ErrorReason::kWrongPassword},
    {"user name is empty", ErrorReason::kNoUser},
    {"etcdserver: user name not found", ErrorReason::kUnknownUser},
    {"invalid auth token", ErrorReason::kInvalidToken},
    {"revision of auth store is old", ErrorReason::kOldAuthRevision},
    {"etcdserver: permission denied", ErrorReason::kPermissionDenied},
    {"auth: permission denied", ErrorReason::kPermissionDenied},
    {"root user does not have root role", ErrorReason::kRootRoleMissing},
    {"role name already exists", ErrorReason::kRoleExists},
    {"auth: ", ErrorReason::kOtherAuthError},
    {"etcdserver: ", ErrorReason::kOtherEtcdError},
});

constexpr std::string_view kGoContextExpired = "context deadline exceeded";

}  // namespace

Error etcd_error(ErrorCode code, std::string message) {
  const auto reason = etcd_reason_in(message);
  return {code, std::move(message), Cause::kNone, reason};
}

ErrorReason etcd_reason_in(std::string_view text) {
  // As a part of a message, it is about a call that the server has made itself.
  if (text == kGoContextExpired) return ErrorReason::kCallExpired;
  for (const auto& [part, reason] : kEtcdErrorTexts) {
    if (text.find(part) != std::string_view::npos) return reason;
  }
  return ErrorReason::kNone;
}

}  // namespace etcdmon
