#include "etcd/endpoint_race.hpp"

#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "async/keep_value.hpp"
#include "async/task_scope.hpp"

namespace etcdmon::etcd {
namespace {

// One letter for each endpoint: it is ready (r), refuses connections (x), or is silent (-).
class RacedEndpoints {
 public:
  RacedEndpoints(std::string_view endpoints, Duration head_start, Deadline deadline) {
    std::vector<Dial> dials;
    for (const char kind : endpoints) {
      dials.emplace_back([this, kind](rpc::DialCallback on_end) {
        if (kind == 'r') on_end({});
        if (kind == 'x') on_end(refused());
        dialed.push_back(std::move(on_end));
      });
    }
    scope_.spawn("race",
                 async::keep_value(race_endpoints(std::move(dials), head_start, deadline), result));
    settle();
  }
  ~RacedEndpoints() {
    scope_.cancel();
    settle();
  }

  static Error refused() { return {ErrorCode::kUnavailable, "refused", Cause::kRefused}; }
  void settle() {
    loop_.restart();
    loop_.poll();
  }

  std::vector<rpc::DialCallback> dialed;
  std::optional<EndpointRace> result;

 private:
  Loop loop_;
  async::TaskScope scope_{loop_.get_executor(), Logger{}};
};

TEST(EndpointRace, UsesTheFirstThatIsReady) {
  constexpr Duration kNone{0};
  constexpr Duration kLong = std::chrono::hours(1);
  const struct {
    const char* endpoints;
    Duration head_start;
    std::optional<std::size_t> winner;
    std::size_t dialed;
  } table[] = {
      {"rrr", kLong, 0, 1}, {"xrr", kLong, 1, 2}, {"xxr", kLong, 2, 3},  {"-rr", kNone, 1, 2},
      {"--r", kNone, 2, 3}, {"-xr", kNone, 2, 3}, {"xxx", kLong, {}, 3},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.endpoints);
    const RacedEndpoints race(row.endpoints, row.head_start, Deadline::max());
    ASSERT_TRUE(race.result);
    EXPECT_EQ(race.result->winner, row.winner);
    EXPECT_EQ(race.dialed.size(), row.dialed);
    for (std::size_t i = 0; i < race.result->errors.size(); ++i)
      EXPECT_EQ(race.result->errors[i].has_value(), row.endpoints[i] == 'x');
  }
}

TEST(EndpointRace, AFailureEndsTheHeadStart) {
  RacedEndpoints race("-r", std::chrono::hours(1), Deadline::max());
  ASSERT_EQ(race.dialed.size(), 1U);
  EXPECT_FALSE(race.result);
  race.dialed[0](RacedEndpoints::refused());
  race.settle();
  ASSERT_TRUE(race.result);
  EXPECT_EQ(race.result->winner, 1U);
}

TEST(EndpointRace, ASlowEndpointWinsIfTheOthersFail) {
  RacedEndpoints race("-x-", Duration(0), Deadline::max());
  EXPECT_FALSE(race.result);
  race.dialed[0]({});
  race.settle();
  ASSERT_TRUE(race.result);
  EXPECT_EQ(race.result->winner, 0U);
  // An attempt may end after the race.
  race.dialed[2](RacedEndpoints::refused());
  EXPECT_FALSE(race.result->errors[2]);
}

TEST(EndpointRace, EndsAtTheDeadline) {
  const RacedEndpoints race("--", Duration(0), Deadline());
  ASSERT_TRUE(race.result);
  EXPECT_FALSE(race.result->winner);
}

}  // namespace
}  // namespace etcdmon::etcd
