#include "api/cluster/maintenance.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "alert/problem/maintenance/progress.hpp"
#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using auth::Action;
using nlohmann::json;
using test::kNoon;

struct FakeMaintenance final : MaintenanceService {
  std::vector<model::Maintenance> all{};
  std::optional<WallTime> extended{};
  std::string ended_by{};

  std::vector<model::Maintenance> maintenance() const override { return all; }
  Result<model::Maintenance> plan(const NewMaintenance& wanted) const override {
    const auto view = test::example_view();
    auto members = alert::choose_members(view, wanted.members);
    if (!members) return std::move(members).error();
    model::Maintenance planned{.id = {},
                               .cluster = wanted.cluster,
                               .members = *std::move(members),
                               .starts_at = wanted.starts_at,
                               .until = wanted.until,
                               .by = wanted.by,
                               .reason = wanted.reason};
    alert::follow(view, {}, planned);
    return planned;
  }
  Result<model::Maintenance> start(const NewMaintenance& wanted) override {
    if (!all.empty()) return Error{ErrorCode::kFailedPrecondition, "prod has one"};
    auto started = plan(wanted);
    if (started) started->id = "a1";
    if (started) all.push_back(*started);
    return started;
  }
  Result<model::Maintenance> extend(std::string_view, WallTime until) override {
    extended = until;
    return all.front();
  }
  Result<model::Maintenance> end(std::string_view, std::string by) override {
    ended_by = std::move(by);
    all.front().ended_at = kNoon;
    return all.front();
  }
};

class MaintenanceRoutes : public testing::Test {
 protected:
  MaintenanceRoutes() {
    views_.set("prod", test::shared(test::example_view()));
    views_.set("test", nullptr);
    endpoints_.add_to(router_);
  }

  net::Response ask(std::string method, const std::string& path, const Caller& caller,
                    std::string body = {}) {
    const auto request = test::request_to(std::move(method), path, std::move(body));
    return test::answer_of(router_.dispatch(request, caller));
  }

  test::FixedClock clock_;
  test::FakeAlertService alerts_;
  FakeMaintenance service_;
  test::FakeViews views_;
  HttpRouter router_{views_};
  MaintenanceEndpoints endpoints_{service_, alerts_, views_, clock_};
  Caller ann_ = test::caller_on("prod", {Action::kRead, Action::kAlert});
};

constexpr const char* kMaintenancePath = "/api/v1/maintenance";

TEST_F(MaintenanceRoutes, StartForTheOnlyVisibleCluster) {
  const auto answer =
      ask("POST", kMaintenancePath, ann_, R"({"for": "1h", "reason": "new disks"})");
  ASSERT_EQ(answer.status, 201) << answer.body;
  const auto started = json::parse(answer.body);
  EXPECT_EQ(started["cluster"], "prod");
  EXPECT_EQ(started["by"], "ann");
  EXPECT_EQ(started["state"], "running");
  EXPECT_EQ(started["until"], "2025-10-09T09:53:20Z");
  EXPECT_EQ(started["headline"]["text"], "Safe to restart infra2.");
  EXPECT_EQ(started["safe"], json::parse(R"({"now": true, "next": "infra2", "obstacle": "none",
    "reason": "All members are up and have caught up.", "wait_seconds": null})"));
  ASSERT_EQ(started["members"].size(), 3U);
  EXPECT_EQ(started["members"][0]["state"], "next");
  EXPECT_EQ(started["members"][1]["state"], "waits");
  EXPECT_EQ(started["members"][2]["role"], "leader");
  EXPECT_EQ(ask("POST", kMaintenancePath, ann_, R"({"for": "1h"})").status, 409);
  EXPECT_EQ(json::parse(ask("GET", std::string(kMaintenancePath) + "/a1", ann_).body), started);
}

TEST_F(MaintenanceRoutes, DryRunShowsWhatIsNotSent) {
  const auto answer = ask("POST", std::string(kMaintenancePath) + "?dry_run=true", ann_,
                          R"({"for": "1h", "by": "bob"})");
  ASSERT_EQ(answer.status, 200) << answer.body;
  const auto plan = json::parse(answer.body);
  EXPECT_EQ(plan["id"], nullptr);
  EXPECT_EQ(plan["by"], "ann");
  EXPECT_EQ(plan["safe"]["reason"],
            "3 of 3 members are up, no alert needs attention, and there is no known backup.");
  EXPECT_EQ(plan["while_stopped"][0]["text"],
            "Applications keep working. One more failure stops the cluster.");
  EXPECT_EQ(plan["while_stopped"][2]["text"],
            "Writes pause for about 1 s, until a new leader is elected. One more failure stops the "
            "cluster.");
  EXPECT_EQ(plan["while_all_stopped"]["text"], "Applications cannot read or write.");
  EXPECT_EQ(plan["still_sent"][0], "Quorum is lost, or there is no leader");
  EXPECT_TRUE(service_.all.empty());
}

TEST_F(MaintenanceRoutes, DryRunNamesAnOverlap) {
  ask("POST", kMaintenancePath, ann_, R"({"for": "1h", "starts_at": "2025-10-09T10:00:00Z"})");
  const auto plan = [this](const char* body) {
    return json::parse(
        ask("POST", std::string(kMaintenancePath) + "?dry_run=true", ann_, body).body);
  };
  EXPECT_EQ(plan(R"({"for": "1h"})")["overlaps"], nullptr);
  const auto longer = plan(R"({"for": "2h"})");
  EXPECT_EQ(longer["overlaps"], "a1");
  EXPECT_EQ(longer["judgement"]["text"], "This overlaps another maintenance.");
}

TEST_F(MaintenanceRoutes, RefuseWhatIsIncomplete) {
  const struct {
    const char* body;
    int status;
    const char* why;
  } table[] = {
      {"{}", 400, "duration missing"},
      {R"({"for": "1h", "until": "2030-01-01T00:00:00Z"})", 400, "duration missing"},
      {R"({"for": "soon"})", 400, "for"},
      {R"({"for": "1h", "members": "infra1"})", 400, "members must be a list of names"},
      {R"({"for": "1h", "members": ["infra9"]})", 400, "infra9"},
      {R"({"for": "1h", "cluster": "other"})", 404, "no cluster"},
      {R"({"for": "1h", "member": "infra1"})", 400, "unknown field"},
  };
  for (const auto& [body, status, why] : table) {
    const auto answer = ask("POST", kMaintenancePath, ann_, body);
    EXPECT_EQ(answer.status, status) << body;
    EXPECT_THAT(answer.body, testing::HasSubstr(why)) << body;
  }
}

TEST_F(MaintenanceRoutes, ChangesNeedThePermissionOnTheCluster) {
  ASSERT_EQ(ask("POST", kMaintenancePath, ann_, R"({"for": "1h"})").status, 201);
  const std::string one = std::string(kMaintenancePath) + "/a1";
  const std::string until = R"({"until": "2025-10-09T11:00:00Z"})";
  const auto reader = test::caller_on("*", {Action::kRead});
  const auto other = test::caller_on("test", {Action::kRead, Action::kAlert});
  EXPECT_EQ(ask("PATCH", one, reader, until).status, 403);
  EXPECT_EQ(ask("DELETE", one, other).status, 404);
  EXPECT_EQ(ask("GET", one, other).status, 404);
  EXPECT_EQ(ask("POST", kMaintenancePath, reader, R"({"for": "1h", "cluster": "prod"})").status,
            403);
  EXPECT_EQ(json::parse(ask("GET", kMaintenancePath, other).body)["maintenance"].size(), 0U);
  EXPECT_EQ(ask("PATCH", one, ann_, "{}").status, 400);
  EXPECT_EQ(ask("PATCH", one, ann_, until).status, 200);
  EXPECT_EQ(service_.extended, kNoon + 2h + 6min + 40s);
  const auto ended = ask("DELETE", one, ann_);
  EXPECT_EQ(json::parse(ended.body)["headline"]["text"], "Maintenance has ended.");
  EXPECT_EQ(service_.ended_by, "ann");
}

}  // namespace
}  // namespace etcdmon::api
