#include "collect/scrape/refusal.hpp"

#include <gtest/gtest.h>

#include "base/etcd_error.hpp"
#include "collect/scrape/test_clock.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using test::at;

model::ProbeOutcome answered(Duration sent, Duration took) {
  return {at(sent), at(sent + took), std::nullopt};
}
model::ProbeOutcome failed(Duration sent, Error error, Duration took = 1ms) {
  return {at(sent), at(sent + took), std::move(error)};
}
const Error kTimedOut{ErrorCode::kDeadlineExceeded, "no answer in time", Cause::kTimeout};
const Error kNoPermission =
    etcd_error(ErrorCode::kPermissionDenied, "etcdserver: permission denied");

TEST(Refusal, IsLoggedOnceAndTriedAgainEveryHour) {
  Refusal refusal;
  EXPECT_EQ(refusal.note(failed(0s, kNoPermission)), Refusal::Change::kNone);
  EXPECT_TRUE(refusal.allows(at(6s))) << "one refusal is normal after a login";
  EXPECT_EQ(refusal.note(failed(6s, kNoPermission)), Refusal::Change::kBegins);
  EXPECT_FALSE(refusal.allows(at(1h)));
  EXPECT_TRUE(refusal.allows(at(1h + 7s)));
  EXPECT_EQ(refusal.note(failed(1h + 7s, kNoPermission)), Refusal::Change::kNone);
  EXPECT_FALSE(refusal.allows(at(2h)));
  EXPECT_TRUE(refusal.allows(at(2h + 8s)));
  EXPECT_EQ(refusal.note(answered(2h + 8s, 2ms)), Refusal::Change::kEnds);
  EXPECT_TRUE(refusal.allows(at(2h + 9s)));
}

TEST(Refusal, TemporaryErrorsAreNone) {
  const std::vector<Error> table = {
      kTimedOut,
      {ErrorCode::kUnavailable, "connection refused", Cause::kRefused},
      etcd_error(ErrorCode::kUnavailable, "etcdserver: no leader"),
      etcd_error(ErrorCode::kUnavailable, "etcdserver: request timed out"),
      etcd_error(ErrorCode::kResourceExhausted, "etcdserver: too many requests"),
      etcd_error(ErrorCode::kResourceExhausted, "etcdserver: mvcc: database space exceeded"),
      etcd_error(ErrorCode::kDataLoss, "etcdserver: corrupt cluster"),
      etcd_error(ErrorCode::kUnknown, "raft proposal dropped"),
  };
  for (const auto& error : table) {
    Refusal refusal;
    for (int i = 0; i < 5; ++i)
      EXPECT_EQ(refusal.note(failed(i * 6s, error)), Refusal::Change::kNone) << error.message;
    EXPECT_TRUE(refusal.allows(at(30s))) << error.message;
  }
}

}  // namespace
}  // namespace etcdmon::collect
