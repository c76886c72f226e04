#include "base/etcd_error.hpp"

#include <utility>

#include <gtest/gtest.h>

namespace etcdmon {
namespace {

TEST(EtcdError, HasTheReasonOfItsText) {
  using Reason = ErrorReason;
  const std::pair<const char*, Reason> table[] = {
      {"etcdserver: mvcc: required revision has been compacted", Reason::kCompacted},
      {"mvcc: required revision is a future revision", Reason::kFutureRevision},
      {"etcdserver: too many operations in txn request", Reason::kTooManyOperations},
      {"etcdserver: too many requests", Reason::kTooManyRequests},
      {"etcdserver: too many learner members in cluster", Reason::kTooManyLearners},
      {"etcdserver: request timed out, possibly due to connection lost", Reason::kProposalTimedOut},
      {"rpc error: code = Unavailable desc = etcdserver: no leader", Reason::kNoLeader},
      {"etcdserver: authentication failed, invalid user ID or password", Reason::kWrongPassword},
      {"etcdserver: authentication is not enabled", Reason::kAuthNotEnabled},
      {"etcdserver: permission denied", Reason::kPermissionDenied},
      {"auth: permission denied", Reason::kPermissionDenied},
      {"open /var/lib/etcd/member/snap/db.tmp: permission denied", Reason::kNone},
      {"auth: user not found", Reason::kOtherAuthError},
      {"etcdserver: corrupt cluster", Reason::kOtherEtcdError},
      {"context deadline exceeded", Reason::kCallExpired},
      {"Get \"http://b:2380/members\": context deadline exceeded", Reason::kNone},
      {"", Reason::kNone},
  };
  for (const auto& [text, reason] : table) {
    SCOPED_TRACE(text);
    const Error expected{ErrorCode::kUnknown, text, Cause::kNone, reason};
    EXPECT_EQ(etcd_error(ErrorCode::kUnknown, text), expected);
  }
}

TEST(EtcdError, ContextDoesNotChangeTheReason) {
  const auto denied = etcd_error(ErrorCode::kPermissionDenied, "etcdserver: permission denied");
  EXPECT_EQ(with_context(denied, "reading the key \"database space exceeded\"").reason,
            ErrorReason::kPermissionDenied);
}

}  // namespace
}  // namespace etcdmon
