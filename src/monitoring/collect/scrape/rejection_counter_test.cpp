#include "collect/scrape/rejection_counter.hpp"

#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "collect/scrape/test_member.hpp"
#include "collect/scrape/test_pages.hpp"

namespace etcdmon::collect {
namespace {

class RejectedRequests : public testing::Test {
 protected:
  RejectedRequests() {
    for (const char* method : {"Range", "Put", "Authenticate", "Watch", "LeaseRevoke", "UserAdd"}) {
      for (const char* code : {"OK", "NotFound", "InvalidArgument", "Unauthenticated",
                               "PermissionDenied", "OutOfRange"})
        member_.calls(method, 0, code);
    }
    member_.calls("Put", 5'000, "PermissionDenied");  // before the monitor started
    member_.scrape();
  }

  void deny_own_reads(int count, ErrorCode code = ErrorCode::kPermissionDenied) {
    auto& own = *member_.metrics().own_requests();
    for (int i = 0; i < count; ++i) {
      own.on_started("/etcdserverpb.KV/Range");
      own.on_ended("/etcdserverpb.KV/Range", true, code);
    }
  }
  // "CODE METHOD TOTAL RATE; " for each kind.
  std::string scrape() {
    member_.scrape();
    std::string text;
    for (const auto& kind : member_.metrics().facts()->rejections->kinds)
      text += fmt::format("{} {} {} {}; ", kind.code, kind.method, kind.total, kind.per_second);
    return text;
  }

  test::ScriptedMember member_;
};

TEST_F(RejectedRequests, AreCountedByCodeAndMethodAndAreNoFailures) {
  member_.calls("Put", 690);
  member_.calls("LeaseRevoke", 100, "NotFound");
  member_.calls("Watch", 900, "PermissionDenied");
  member_.calls("Authenticate", 100, "InvalidArgument");
  member_.calls("Range", 50, "OutOfRange");
  member_.calls("UserAdd", 20, "PermissionDenied");
  member_.calls("Put", 40, "Unauthenticated");
  EXPECT_EQ(scrape(),
            "InvalidArgument Authenticate 100 10; OutOfRange Range 50 5; PermissionDenied other 20 "
            "2; Unauthenticated Put 40 4; ");
  EXPECT_DOUBLE_EQ(member_.metrics().facts()->rejections->share(), 0.21);
  for (const auto period :
       {model::Period::kNow, model::Period::kLastInterval, model::Period::kRules}) {
    EXPECT_NEAR(member_.get(model::Metric::kRejectedRatio, period).value_or(-1), 0.21, 1e-9);
    EXPECT_EQ(member_.get(model::Metric::kErrorRatio, period), 0);
  }
}

TEST_F(RejectedRequests, LeaveTheRatesAfterThreeIntervals) {
  member_.calls("Range", 60, "OutOfRange");
  for (const auto* const rate : {"6", "3", "2", "0"})
    EXPECT_EQ(scrape(), fmt::format("OutOfRange Range 60 {}; ", rate));
}

TEST_F(RejectedRequests, IncludeNoProbeThatWasDeniedAfterItsTimeout) {
  deny_own_reads(1);
  deny_own_reads(12, ErrorCode::kDeadlineExceeded);
  member_.calls("Range", 13, "PermissionDenied");
  EXPECT_EQ(scrape(), "");
}

TEST_F(RejectedRequests, OfTheMonitorAreNotThoseOfClients) {
  deny_own_reads(21);  // the last one is not on the page yet
  member_.calls("Range", 20, "PermissionDenied");
  member_.calls("Put", 100);
  EXPECT_EQ(scrape(), "");
  member_.calls("Range", 1, "PermissionDenied");
  EXPECT_EQ(scrape(), "");
  EXPECT_EQ(member_.get(model::Metric::kRejectedRatio), 0);

  deny_own_reads(30);  // etcd never counts them
  scrape();
  scrape();
  member_.calls("Range", 30, "PermissionDenied");
  EXPECT_EQ(scrape(), "PermissionDenied Range 30 1; ");
}

TEST_F(RejectedRequests, KeepTheirTotalsWhenEtcdRestarts) {
  member_.calls("Put", 10, "Unauthenticated");
  scrape();
  member_.restart();
  member_.calls("Put", 10, "Unauthenticated");
  EXPECT_EQ(scrape(), "Unauthenticated Put 20 0; ");
  EXPECT_EQ(member_.metrics().facts()->rejections->answers_per_second, std::nullopt);
}

TEST_F(RejectedRequests, AreNotExtrapolatedFromTheFirstPages) {
  member_.calls("Range", 8, "PermissionDenied");
  member_.scrape();
  EXPECT_DOUBLE_EQ(member_.metrics().facts()->rejections->count(30), 8);
  for (int i = 0; i < 3; ++i) member_.scrape();
  EXPECT_EQ(member_.metrics().facts()->rejections->count(30), 0);
}

TEST(EtcdErrors, AreNormalRejectedOrFailed) {
  enum Outcome { kNormal, kRejected, kFailed };
  const struct {
    const char* error;
    const char* method;
    ErrorCode code;
    Outcome outcome;
  } table[] = {
      {"a write with a lost lease", "Put", ErrorCode::kNotFound, kRejected},
      {"the same in a transaction", "Txn", ErrorCode::kNotFound, kRejected},
      {"revoking an expired lease", "LeaseRevoke", ErrorCode::kNotFound, kNormal},
      {"the lease exists", "LeaseGrant", ErrorCode::kFailedPrecondition, kNormal},
      {"the TTL is too large", "LeaseGrant", ErrorCode::kOutOfRange, kRejected},
      {"compacted twice", "Compact", ErrorCode::kOutOfRange, kNormal},
      {"a compacted revision", "Range", ErrorCode::kOutOfRange, kRejected},
      {"authentication is off", "Authenticate", ErrorCode::kFailedPrecondition, kNormal},
      {"a wrong password", "Authenticate", ErrorCode::kInvalidArgument, kRejected},
      {"the user exists", "UserAdd", ErrorCode::kFailedPrecondition, kNormal},
      {"the learner is behind", "MemberPromote", ErrorCode::kFailedPrecondition, kNormal},
      {"the member is gone", "MemberRemove", ErrorCode::kNotFound, kNormal},
      {"no quorum for a new member", "MemberAdd", ErrorCode::kUnavailable, kFailed},
      {"a test of the root role", "HashKV", ErrorCode::kOutOfRange, kNormal},
      {"the same without that role", "HashKV", ErrorCode::kUnknown, kNormal},
      {"sent to a learner", "Put", ErrorCode::kFailedPrecondition, kFailed},
      {"too many requests", "Put", ErrorCode::kUnknown, kFailed},
  };
  for (const auto& row : table) {
    for (const bool is_own : {false, true}) {
      SCOPED_TRACE(fmt::format("{}{}", row.error, is_own ? ", of the monitor" : ""));
      const std::string code(etcdmon::name_of(row.code));
      test::ScriptedMember member;
      member.calls("Range", 0);
      member.calls(row.method, 0, code);
      member.scrape();
      member.calls("Range", 3);
      member.calls(row.method, 1, code);
      if (is_own) {
        const auto path = std::string("/service/") + row.method;
        member.metrics().own_requests()->on_started(path);
        member.metrics().own_requests()->on_ended(path, true, row.code);
      }
      member.scrape();
      const auto share = [&](Outcome of) { return row.outcome == of && !is_own ? 0.25 : 0; };
      EXPECT_EQ(member.get(model::Metric::kRejectedRatio), share(kRejected));
      EXPECT_EQ(member.get(model::Metric::kErrorRatio), share(kFailed));
    }
  }
}

TEST(RejectedLogins, AreReadFromThePageOfEveryVersion) {
  for (const auto* const version : {"3.4.23", "3.5.16", "3.5.30", "3.6.14", "3.7.1"}) {
    const auto page = test_pages::load(version);
    const auto later = test_pages::with_value(
        page,
        R"(grpc_server_handled_total{grpc_code="InvalidArgument",grpc_method="Authenticate",)"
        R"(grpc_service="etcdserverpb.Auth",grpc_type="unary"})",
        "30");
    MemberMetrics metrics;
    metrics.on_page(page, SteadyTime(std::chrono::seconds(10)), {}, {});
    metrics.on_page(later, SteadyTime(std::chrono::seconds(20)), {}, {});
    const auto& found = *metrics.facts()->rejections;
    EXPECT_EQ(found.per_second(), 3) << version;
    EXPECT_EQ(found.leading_reason(), model::RejectionReason::kPassword) << version;
  }
}

}  // namespace
}  // namespace etcdmon::collect
