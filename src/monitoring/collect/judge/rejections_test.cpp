// Which rejected requests are news, and which are a cluster's normal level.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/scrape/test_member.hpp"
#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

/// Requests per second.
struct RejectedLoad {
  double accepted;
  double rejected;
};

struct RejectionCase {
  const char* name;
  RejectedLoad (*at)(int second);
  const char* verdicts;  ///< each change, with the second at which it is first seen
};

const RejectionCase kRejectionCases[] = {
    {"a rotated password",
     [](int s) { return s < 100 ? RejectedLoad{18, 0} : RejectedLoad{12, 12}; }, "130 warning "},
    {"and its correction",
     [](int s) { return s < 100 || s >= 200 ? RejectedLoad{79, 0} : RejectedLoad{79, 21}; },
     "130 warning 220 none "},
    {"one small client among many", [](int s) { return RejectedLoad{500, s < 100 ? 0.0 : 20.0}; },
     "130 info "},
    {"a steady level, however high", [](int) { return RejectedLoad{10, 10}; }, ""},
    {"a rise above a steady level", [](int s) { return RejectedLoad{90, s < 100 ? 10.0 : 90.0}; },
     "130 warning "},
    {"the other clients are idle", [](int s) { return RejectedLoad{s < 100 ? 200.0 : 1.0, 2}; },
     ""},
    {"more load", [](int s) { return s < 100 ? RejectedLoad{20, 2} : RejectedLoad{200, 20}; }, ""},
    {"all tokens expire together",
     [](int s) { return RejectedLoad{20, s % 100 >= 80 ? 50.0 : 0.0}; }, ""},
    {"someone mistypes a password", [](int s) { return RejectedLoad{0, s < 100 ? 0.0 : 0.2}; }, ""},
    {"a tiny share", [](int s) { return RejectedLoad{5'000, s < 100 ? 0.0 : 5.0}; }, ""},
};

TEST(RequestsRejected, IsASharpRiseThatLasts) {
  constexpr auto kCheck = model::Check::kRequestsRejected;
  for (const auto& row : kRejectionCases) {
    test::TestCluster cluster(3);
    test::ScriptedMember member;
    cluster.run(31);
    std::string changes;
    std::string_view last = "none";
    for (int second = 0; second < 300; second += 10) {
      member.calls("Put", 10 * row.at(second).accepted);
      member.calls("Authenticate", 10 * row.at(second).rejected, "InvalidArgument");
      member.scrape();
      cluster["b"].rejections = member.metrics().facts()->rejections;
      cluster.run(10);
      const auto now = cluster.has(kCheck) ? name_of(cluster.verdict(kCheck, "").severity) : "none";
      if (now != last) changes += fmt::format("{} {} ", second, now);
      last = now;
    }
    EXPECT_EQ(changes, row.verdicts) << row.name;
    EXPECT_EQ(cluster.assessment.healthy, true) << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::collect
