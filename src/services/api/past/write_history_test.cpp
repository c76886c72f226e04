#include "api/past/write_history.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/contract.hpp"
#include "api/testing/views.hpp"
#include "prefixes/testing/write_minutes.hpp"
#include "prefixes/writes/write_page.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using prefixes::test::kThree;

class WriteHistoryTest : public testing::Test, public prefixes::WriteSource, public Clock {
 protected:
  WriteHistoryTest() {
    views_.set("prod", nullptr);
    endpoint_.add_to(router_);
    minutes_.all.erase(minutes_.all.begin() + 26, minutes_.all.begin() + 28);
  }

  Now now() const override { return {{}, kThree + 40min}; }
  Task<Result<std::vector<prefixes::WritePeriod>>> periods(
      std::string /*cluster*/, prefixes::WallMinute from, prefixes::WallMinute to,
      std::chrono::minutes /*length*/) const override {
    auto found = minutes_.all;
    std::erase_if(found,
                  [&](const prefixes::WritePeriod& p) { return p.start < from || p.start >= to; });
    co_return found;
  }
  std::string problem(std::string_view /*cluster*/) const override { return problem_; }
  bool keeps_keys() const override { return keeps_keys_; }

  net::Response request(const std::string& query, const Caller& caller) {
    return test::answer_of(
        router_.dispatch(test::request_to("GET", "/api/v1/writes" + query), caller));
  }
  nlohmann::json ask(const std::string& query, const Caller& caller = Caller::unrestricted()) {
    auto page = nlohmann::json::parse(request(query, caller).body);
    EXPECT_THAT(test::Contract().differences(page, "WriteHistory"), testing::IsEmpty());
    return page;
  }

  prefixes::test::WriteMinutes minutes_ = prefixes::test::WriteMinutes::storm(40);
  std::string problem_;
  bool keeps_keys_ = true;
  test::FakeViews views_;
  HttpRouter router_{views_};
  WriteHistory endpoint_{*this, views_, *this};
};

TEST_F(WriteHistoryTest, ShowsAStormThatHasEnded) {
  const auto page = ask("?from=30m&to=10m");
  EXPECT_EQ(page["times"].size(), 20U);
  EXPECT_THAT(page["summary"].get<std::string>(), testing::HasSubstr("from widget-operator"));
  EXPECT_EQ(page["note"],
            "Estimated from 2 % of the writes. Reads and failed transactions are not included.");
  EXPECT_EQ(page["gaps"].dump(),
            R"([{"from":"2026-03-02T03:26:00Z","to":"2026-03-02T03:28:00Z"}])");
  ASSERT_EQ(page["groups"].size(), 2U);
  const auto& widgets = page["groups"][0];
  EXPECT_EQ(widgets["name"], "widgets.example.com");
  EXPECT_EQ(widgets["parts"][0]["name"], "shop");
  EXPECT_EQ(widgets["keys"][0]["name"], "shop/cart");
  const auto& rates = widgets["rates"];
  EXPECT_EQ(rates["writes_per_second"], 570 * 12 / 18) << "gaps do not dilute it";
  EXPECT_EQ(rates["writes_per_second_before"], 0);
  EXPECT_EQ(rates["writes_over_time"][1], 0);
  EXPECT_EQ(rates["writes_over_time"][2], 570);
  EXPECT_EQ(rates["writes_over_time"][16], nullptr);
  EXPECT_EQ(page["groups"][1]["rates"]["writes_per_second_before"], 40);
}

TEST_F(WriteHistoryTest, PrefixesNeedThePermissionAndWholeKeysTheSetting) {
  using enum auth::Action;
  EXPECT_EQ(request("", test::caller_on("prod", {kRead, kAlert, kOperate})).status, 403);
  EXPECT_EQ(request("?cluster=prod", test::caller_on("other", {kRead, kKeys})).status, 403);
  EXPECT_THAT(ask("", test::caller_on("prod", {kRead, kKeys})).dump(), testing::HasSubstr("cart"));
  keeps_keys_ = false;
  EXPECT_THAT(ask("").dump(), testing::Not(testing::HasSubstr("cart")));
}

TEST_F(WriteHistoryTest, SelectsAPrefixOrAResource) {
  for (const auto& [under, groups] : {std::pair("widgets.example.com", 1U),
                                      {"/registry/", 2U},
                                      {"/registry/leases/kube-node-lease/", 1U},
                                      {"/nothing/", 0U}})
    EXPECT_EQ(ask(std::string("?under=") + under)["groups"].size(), groups) << under;
  EXPECT_EQ(ask("?from=9h&to=8h")["total"], nullptr);
  EXPECT_EQ(request("?from=1h&to=2h", Caller::unrestricted()).status, 400);
}

TEST_F(WriteHistoryTest, ShowsNoWritesOnlyIfNoneWereMissed) {
  minutes_ = prefixes::test::WriteMinutes(41);
  EXPECT_EQ(ask("")["total"]["writes_per_second"], 0);
  problem_ = "the user is not allowed to read all keys";
  EXPECT_EQ(ask("")["total"], nullptr);
  EXPECT_EQ(ask("?from=30m&to=10m")["total"]["writes_per_second"], 0);
  minutes_.all.erase(minutes_.all.begin() + 20);
  EXPECT_EQ(ask("?from=30m&to=10m")["total"], nullptr);
}

TEST_F(WriteHistoryTest, SaysIfReadsRoseInstead) {
  minutes_ = prefixes::test::WriteMinutes(40);
  for (std::size_t i = 0; i < 40; ++i) minutes_.all[i].requests = {60, i < 30 ? 60.0 : 60'000, 0};
  const auto load = ask("")["other_load"];
  EXPECT_EQ(load["kind"], "reads");
  EXPECT_THAT(load["text"].get<std::string>(), testing::HasSubstr("Find the busiest client"));
}

TEST(WriteRange, HasAtMost240StepsWithinTheRetention) {
  const WallTime now = kThree + 17s;
  for (const Duration age : std::initializer_list<Duration>{0s, 5min, 237min, 48h, 49h, 9'000h}) {
    const auto range = prefixes::WriteRange::of(now - age, now, now);
    EXPECT_LE((range.to - range.from) / range.step, 240);
    EXPECT_LE(range.from, now - std::min<Duration>(age, prefixes::kWriteHoursKept));
    EXPECT_GE(range.to, now);
    EXPECT_EQ(range.resolution, age > 48h ? 60min : 1min);
  }
}

}  // namespace
}  // namespace etcdmon::api
