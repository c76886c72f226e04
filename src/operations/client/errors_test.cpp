#include "client/errors.hpp"

#include <gtest/gtest.h>

#include "base/etcd_error.hpp"

namespace etcdmon::client {
namespace {

struct ErrorCase {
  etcdmon::Error from;
  ErrorCode code;
  bool outcome_unknown = false;
};

TEST(ClientErrors, CodesSayWhatAProgramCanDo) {
  using Code = etcdmon::ErrorCode;
  const ErrorCase cases[] = {
      {etcd_error(Code::kOutOfRange, "etcdserver: mvcc: required revision has been compacted"),
       ErrorCode::kCompacted},
      {etcd_error(Code::kOutOfRange, "etcdserver: mvcc: required revision is a future revision"),
       ErrorCode::kInvalidArgument},
      {etcd_error(Code::kInvalidArgument, "etcdserver: request is too large"),
       ErrorCode::kTooLarge},
      {etcd_error(Code::kResourceExhausted, "grpc: received message larger than max (3 vs. 2)"),
       ErrorCode::kTooLarge},
      {etcd_error(Code::kResourceExhausted, "etcdserver: mvcc: database space exceeded"),
       ErrorCode::kNoSpace},
      {etcd_error(Code::kResourceExhausted, "etcdserver: too many requests"),
       ErrorCode::kUnavailable},
      {etcd_error(Code::kInvalidArgument,
                  "etcdserver: authentication failed, invalid user ID or password"),
       ErrorCode::kUnauthenticated},
      {etcd_error(Code::kInvalidArgument, "etcdserver: user name is empty"),
       ErrorCode::kUnauthenticated},
      {etcd_error(Code::kPermissionDenied, "etcdserver: permission denied"),
       ErrorCode::kPermissionDenied},
      {etcd_error(Code::kFailedPrecondition, "etcdserver: Peer URLs already exists"),
       ErrorCode::kAlreadyExists},
      {etcd_error(Code::kFailedPrecondition, "etcdserver: unhealthy cluster"),
       ErrorCode::kFailedPrecondition},
      {{Code::kUnavailable, "connection refused", Cause::kRefused}, ErrorCode::kUnavailable},
      {{Code::kUnavailable, "the deadline had already passed when the call began",
        Cause::kUnreachable, ErrorReason::kDeadlinePassed},
       ErrorCode::kTimeout},
      {{Code::kDeadlineExceeded, "no answer in time", Cause::kTimeout}, ErrorCode::kTimeout, true},
      {{Code::kUnavailable, "connection reset", Cause::kReset}, ErrorCode::kUnavailable, true},
      {etcd_error(Code::kUnavailable, "etcdserver: request timed out"), ErrorCode::kUnavailable,
       true},
  };
  for (const auto& expected : cases) {
    SCOPED_TRACE(expected.from.message);
    const auto change = to_error(expected.from, CallKind::kChange);
    EXPECT_STREQ(name_of(change.code), name_of(expected.code));
    EXPECT_EQ(change.message, expected.from.message);
    EXPECT_EQ(change.outcome_unknown, expected.outcome_unknown);
    EXPECT_FALSE(to_error(expected.from, CallKind::kRead).outcome_unknown);
  }
}

TEST(ClientResult, ThrowsTheErrorIfThereIsNoValue) {
  const Result<int> failed = Error{ErrorCode::kTimeout, "no answer in time"};
  EXPECT_FALSE(failed);
  try {
    (void)*failed;
    FAIL() << "no exception";
  } catch (const CallFailed& exception) {
    EXPECT_STREQ(exception.what(), "no answer in time");
    EXPECT_EQ(exception.error().code, ErrorCode::kTimeout);
  }
  EXPECT_THROW(Result<void>(failed.error()).value(), CallFailed);
  EXPECT_EQ(*Result<int>(7), 7);
}

}  // namespace
}  // namespace etcdmon::client
