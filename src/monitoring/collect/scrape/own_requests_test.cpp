#include "collect/scrape/own_requests.hpp"

#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "collect/scrape/test_member.hpp"

namespace etcdmon::collect {
namespace {

using model::Metric;
using model::Period;

constexpr std::string_view kOwnRangePath = "/etcdserverpb.KV/Range";

class ClientRequests : public testing::Test {
 protected:
  ClientRequests() {
    for (const char* method : {"Range", "RangeStream", "Put", "DeleteRange", "Txn", "LeaseGrant",
                               "LeaseLeases", "Authenticate", "Status", "Watch"}) {
      for (const char* code :
           {"OK", "Canceled", "DeadlineExceeded", "Unavailable", "Internal", "ResourceExhausted"})
        member_.calls(method, 0, code);
    }
    member_.line("etcd_mvcc_range_total") = 0;
    member_.scrape();
  }

  OwnRequests& own() { return *member_.metrics().own_requests(); }
  void send_own_reads(int count, std::optional<ErrorCode> error = {}) {
    for (int i = 0; i < count; ++i) {
      own().on_started(kOwnRangePath);
      own().on_ended(kOwnRangePath, true, error);
    }
  }
  void serve_own_reads(int count) {
    send_own_reads(count);
    member_.calls("Range", count);
    member_.line("etcd_mvcc_range_total") += count;
  }

  test::ScriptedMember member_;
};

TEST_F(ClientRequests, MethodsAndCodesAddUp) {
  member_.calls("Range", 200);
  member_.calls("RangeStream", 90);
  member_.calls("RangeStream", 10, "Unavailable");
  member_.calls("Put", 180);
  member_.calls("Put", 20, "DeadlineExceeded");
  member_.calls("DeleteRange", 30, "Canceled");
  member_.calls("Txn", 40, "ResourceExhausted");
  member_.calls("LeaseGrant", 50, "Internal");
  member_.calls("Authenticate", 80);
  member_.calls("Status", 300);
  member_.calls("Watch", 500, "Unavailable");
  serve_own_reads(700);
  member_.scrape();
  for (const auto& [metric, value] :
       std::vector<std::pair<Metric, double>>{{Metric::kRangeRequestRate, 30},
                                              {Metric::kPutRequestRate, 20},
                                              {Metric::kDeleteRequestRate, 3},
                                              {Metric::kTxnRequestRate, 4},
                                              {Metric::kLeaseRequestRate, 5},
                                              {Metric::kOtherRequestRate, 38},
                                              {Metric::kRequestRate, 100},
                                              {Metric::kReadRequestRate, 30},
                                              {Metric::kWriteRequestRate, 27},
                                              {Metric::kUnavailableRatio, 0.01},
                                              {Metric::kDeadlineExceededRatio, 0.02},
                                              {Metric::kCanceledRatio, 0.03},
                                              {Metric::kResourceExhaustedRatio, 0.04},
                                              {Metric::kOtherErrorRatio, 0.05},
                                              {Metric::kErrorRatio, 0.15}}) {
    for (const auto period : {Period::kNow, Period::kLastInterval, Period::kRules})
      EXPECT_NEAR(member_.get(metric, period).value_or(-1), value, 1e-9) << model::name_of(metric);
  }

  member_.scrape();
  EXPECT_EQ(member_.get(Metric::kUnavailableRatio, Period::kLastInterval), std::nullopt);
}

TEST_F(ClientRequests, TheMethodWithMostFailuresIsNamed) {
  struct Calls {
    const char* method;
    double count;
    const char* code;
  };
  const struct {
    const char* name;
    std::vector<Calls> calls;
    int own_failures;
    const char* method;
  } table[] = {
      {"a stuck lock, whose lines are new",
       {{"Lock", 100, "Canceled"}, {"Put", 5, "Unavailable"}},
       0,
       "Lock"},
      {"several codes",
       {{"Txn", 30, "Internal"}, {"Txn", 30, "Canceled"}, {"Put", 40, "Canceled"}},
       0,
       "Txn"},
      {"no majority",
       {{"Range", 30, "Unavailable"}, {"Put", 30, "Unavailable"}, {"Txn", 30, "Unavailable"}},
       0,
       ""},
      {"canceled watches", {{"Watch", 900, "Canceled"}, {"Put", 10, "Internal"}}, 0, "Put"},
      {"refused requests", {{"Range", 900, "NotFound"}, {"Put", 10, "Internal"}}, 0, "Put"},
      {"the monitor's own reads",
       {{"Range", 50, "Unavailable"}, {"Put", 10, "Unavailable"}},
       50,
       ""},
      {"an unknown method", {{"Other", 50, "Internal"}}, 0, ""},
  };
  for (const auto& row : table) {
    member_.scrape(std::chrono::minutes(5));
    send_own_reads(row.own_failures, ErrorCode::kUnavailable);
    for (const auto& [method, count, code] : row.calls) member_.calls(method, count, code);
    member_.scrape();
    const auto view = member_.view();
    EXPECT_EQ(view.recent.failing_method, row.method) << row.name;
    EXPECT_EQ(combine({}, {&view, 1}).failing_method, row.method) << row.name;
  }
}

TEST_F(ClientRequests, FailuresFromBeforeTheFirstPageNameNoMethod) {
  member_.restart();
  member_.calls("Txn", 9000, "Internal");
  member_.line("process_cpu_seconds_total") = -1;
  member_.scrape();
  EXPECT_EQ(member_.view().recent.failing_method, "");
  member_.calls("Put", 10, "Internal");
  member_.scrape();
  EXPECT_EQ(member_.view().recent.failing_method, "Put");
}

TEST_F(ClientRequests, ProbesChangeNothingForRulesAnomaliesAndCauses) {
  for (int page = 0; page < 80; ++page) {
    member_.calls("Put", 27);
    member_.calls("Put", 3, "Unavailable");
    serve_own_reads(page < 60 ? 2 : 2000);
    member_.scrape();
    const auto view = member_.view();
    ASSERT_EQ(view.values.get(Metric::kErrorRatio), 0.1) << page;
    ASSERT_EQ(view.values.get(Metric::kRequestRate), 3) << page;
    ASSERT_EQ(view.values.get(Metric::kRangeRate), 0) << page;
    ASSERT_EQ(view.recent.error_ratio, 0.1) << page;
    ASSERT_EQ(view.recent.read_requests, 0) << page;
    ASSERT_TRUE(view.trends->rises.empty()) << page;
  }
}

TEST_F(ClientRequests, OwnFailuresAreRemovedUnderAnyCode) {
  for (const auto& [error, code] : std::vector<std::pair<ErrorCode, const char*>>{
           {ErrorCode::kUnavailable, "Unavailable"},
           {ErrorCode::kDeadlineExceeded, "Canceled"},
           {ErrorCode::kDeadlineExceeded, "DeadlineExceeded"},
           {ErrorCode::kDeadlineExceeded, "Internal"}}) {
    send_own_reads(50, error);
    member_.calls("Range", 50, code);
    member_.calls("Put", 10, "ResourceExhausted");
    member_.calls("Put", 10);
    member_.scrape();
    EXPECT_EQ(member_.get(Metric::kResourceExhaustedRatio, Period::kLastInterval), 0.5) << code;
    EXPECT_EQ(member_.get(Metric::kErrorRatio, Period::kLastInterval), 0.5) << code;
  }
}

TEST_F(ClientRequests, OpenProbesHideFewFailuresAndReturnThem) {
  for (int i = 0; i < 40; ++i) own().on_started(kOwnRangePath);
  member_.start_calls("Range", 40);
  member_.calls("Put", 50, "Unavailable");
  member_.calls("Put", 50);
  member_.scrape();
  EXPECT_EQ(member_.get(Metric::kErrorRatio, Period::kRules), 0.5);
  for (int i = 0; i < 40; ++i) own().on_ended(kOwnRangePath, true, std::nullopt);
  member_.end_calls("Range", 40);
  member_.calls("Put", 100);
  member_.scrape();
  EXPECT_EQ(member_.get(Metric::kUnavailableRatio, Period::kRules), 0.25);
  EXPECT_EQ(member_.get(Metric::kRequestRate, Period::kRules), 10);
}

TEST_F(ClientRequests, AMemberThatHungCountsProbesLate) {
  send_own_reads(30, ErrorCode::kDeadlineExceeded);
  member_.scrape();
  member_.calls("Range", 30, "DeadlineExceeded");
  member_.scrape();
  EXPECT_EQ(member_.get(Metric::kRequestRate), 0);
  EXPECT_EQ(member_.get(Metric::kErrorRatio), 0);
}

TEST_F(ClientRequests, LostProbesDoNotHideLaterClients) {
  send_own_reads(30, ErrorCode::kDeadlineExceeded);
  member_.scrape();
  member_.scrape();
  member_.calls("Range", 30, "Unavailable");
  member_.scrape();
  EXPECT_EQ(member_.get(Metric::kRequestRate, Period::kLastInterval), 3);
  EXPECT_EQ(member_.get(Metric::kErrorRatio, Period::kLastInterval), 1);
}

TEST_F(ClientRequests, SamplesOfTheWritesAreNoWatchers) {
  auto& watchers = member_.line("etcd_debugging_mvcc_watcher_total");
  auto& slow = member_.line("etcd_debugging_mvcc_slow_watcher_total");
  auto& events = member_.line("etcd_debugging_mvcc_events_total");
  auto& sent = member_.line("etcd_network_client_grpc_sent_bytes_total");
  watchers = 7;
  member_.scrape();
  own().on_watch_started();
  own().on_watch_response(100, 20'000);
  member_.start_calls("Watch", 1);
  watchers = 8;
  slow = 1;
  events += 100 + 50;
  sent += 20'000 + 3'000;
  member_.scrape();
  EXPECT_EQ(member_.get(Metric::kWatchers), 7);
  EXPECT_EQ(member_.get(Metric::kSlowWatchers), 0);
  EXPECT_EQ(member_.get(Metric::kOpenStreams), 0);
  EXPECT_EQ(member_.get(Metric::kEventRate, Period::kLastInterval), 5);
  EXPECT_EQ(member_.get(Metric::kClientSendRate, Period::kLastInterval), 300);

  own().on_watch_ended();
  member_.end_calls("Watch", 1, "Canceled");
  member_.scrape();
  EXPECT_EQ(member_.get(Metric::kSlowWatchers), 1) << "now it is a client's";
  EXPECT_EQ(member_.get(Metric::kOpenStreams), 0);
  own().on_watch_started();
  member_.scrape();
  EXPECT_EQ(member_.get(Metric::kSlowWatchers), 1) << "a sample does not hide it";
  EXPECT_EQ(member_.get(Metric::kWatchers), 8);
}

TEST(FirstPage, ProbesThatAreOpenMeanwhileAreNoFailuresOfClients) {
  test::ScriptedMember member;
  member.calls("Status", 500);
  member.calls("Range", 40, "Canceled");
  auto& own = *member.metrics().own_requests();
  own.on_started(kOwnRangePath);
  member.start_calls("Range", 1);
  member.scrape();
  own.on_ended(kOwnRangePath, true, ErrorCode::kDeadlineExceeded);
  member.end_calls("Range", 1, "Canceled");
  member.calls("Status", 6);
  member.scrape();
  EXPECT_EQ(member.get(Metric::kErrorRatio), 0);
}

TEST_F(ClientRequests, ARestartDoesNotCarryProbesOver) {
  serve_own_reads(500);
  member_.scrape();
  serve_own_reads(300);
  member_.restart();
  serve_own_reads(5);
  member_.scrape();
  member_.calls("Range", 100);
  serve_own_reads(50);
  member_.scrape();
  EXPECT_EQ(member_.get(Metric::kRequestRate), 10);
}

}  // namespace
}  // namespace etcdmon::collect
