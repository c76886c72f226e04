#include "api/cluster/repairs.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using auth::Action;
using nlohmann::json;

repair::Plan plan_of(std::string cluster, std::string id) {
  return {.id = std::move(id), .cluster = std::move(cluster), .created = test::now().wall};
}

struct FakeRepairs final : RepairService {
  bool is_repairing(std::string_view) const override { return false; }
  std::vector<ClusterRepairs> all{{.cluster = "prod",
                                   .mode = repair::Mode::kApprove,
                                   .waiting_for = "it waits",
                                   .next_steps = {"defragment m1"},
                                   .memory = {.current = plan_of("prod", "a1")}},
                                  {.cluster = "test",
                                   .mode = repair::Mode::kAuto,
                                   .memory = {.ended = {plan_of("test", "b2")}}}};
  std::string approved_by{};

  std::vector<ClusterRepairs> repairs() const override { return all; }
  std::string moved_off{};

  Result<repair::Plan> approve(std::string_view, RepairDecision decision) override {
    approved_by = std::move(decision.by);
    return *all[0].memory.current;
  }
  Result<repair::Plan> reject(std::string_view, RepairDecision decision) override {
    return Error{ErrorCode::kFailedPrecondition, "it has ended, " + decision.reason};
  }
  Result<repair::Plan> move_leader(std::string_view cluster, std::string_view member,
                                   std::string by, bool needs_keep_alive) override {
    moved_off = std::string(cluster) + "/" + std::string(member) + " by " + by +
                (needs_keep_alive ? ", who waits" : "");
    return *all[0].memory.current;
  }
  void keep_alive(std::string_view cluster, std::string_view id) override {
    moved_off += ", " + std::string(cluster) + "/" + std::string(id);
  }
  std::vector<ClusterPreview> preview() const override {
    return {{.cluster = "prod", .repairs = {{.reason = "No NOSPACE alarm is active."}}},
            {.cluster = "test"}};
  }
  Result<void> resume(std::string_view cluster, RepairDecision decision) override {
    resumed = std::string(cluster) + " by " + decision.by + ": " + decision.reason;
    return {};
  }
  Task<Result<void>> stop_all(bool is_stopped, RepairDecision decision) override {
    stop = {.is_stopped = is_stopped,
            .last = {.by = std::move(decision.by), .reason = std::move(decision.reason)}};
    co_return Result<void>{};
  }
  repair::StopState stop_state() const override { return stop; }
  repair::StopState stop{};
  std::string resumed{};
};

class RepairRoutes : public testing::Test {
 protected:
  RepairRoutes() { endpoints_.add_to(router_); }

  net::Response ask(std::string method, std::string_view target, const Caller& caller,
                    std::string body = {}) {
    net::Request request;
    request.body = std::move(body);
    request.method = std::move(method);
    EXPECT_TRUE(net::parse_target(target, request.path, request.query));
    return test::answer_of(router_.dispatch(request, caller));
  }

  FakeRepairs service_;
  test::FakeViews views_ = [] {
    test::FakeViews views;
    views.set("prod", nullptr);
    views.set("test", nullptr);
    return views;
  }();
  HttpRouter router_{views_};
  Repairs endpoints_{service_};
};

TEST_F(RepairRoutes, ListOnlyTheClustersOfTheCaller) {
  const auto everything = json::parse(ask("GET", "/api/v1/repairs", Caller::unrestricted()).body);
  EXPECT_EQ(everything["clusters"].size(), 2U);
  EXPECT_EQ(everything["repairs"].size(), 2U);
  const auto some =
      json::parse(ask("GET", "/api/v1/repairs", test::caller_on("prod", {Action::kRead})).body);
  ASSERT_EQ(some["repairs"].size(), 1U);
  EXPECT_EQ(some["repairs"][0]["id"], "a1");
  EXPECT_EQ(some["clusters"][0]["mode"], "approve");
  EXPECT_EQ(some["clusters"][0]["next_steps"], json::array({"defragment m1"}));
}

TEST_F(RepairRoutes, ChangesNeedThePermissionOnTheCluster) {
  const auto ann = test::caller_on("prod", {Action::kRead, Action::kOperate});
  const auto reader = test::caller_on("*", {Action::kRead});
  const struct {
    const char* path;
    const Caller& caller;
    int status;
  } table[] = {
      {"/api/v1/repairs/a1/approve", reader, 403}, {"/api/v1/repairs/a1/approve", ann, 200},
      {"/api/v1/repairs/b2/approve", ann, 404},    {"/api/v1/repairs/c3/reject", ann, 404},
      {"/api/v1/repairs/a1/reject", ann, 409},
  };
  for (const auto& [path, caller, status] : table)
    EXPECT_EQ(ask("POST", path, caller).status, status) << path;
  EXPECT_EQ(service_.approved_by, "ann");
}

TEST_F(RepairRoutes, RejectWithAReason) {
  const auto ann = test::caller_on("prod", {Action::kRead, Action::kOperate});
  const std::string path = "/api/v1/repairs/a1/reject";
  const auto answer = ask("POST", path, ann, R"({"reason": "a backup runs"})");
  EXPECT_EQ(answer.status, 409);
  EXPECT_THAT(answer.body, testing::HasSubstr("a backup runs"));
  EXPECT_EQ(ask("POST", path, ann, R"({"reasn": "a backup runs"})").status, 400);
}

TEST_F(RepairRoutes, MoveTheLeaderBeforeARestart) {
  const auto ann = test::caller_on("prod", {Action::kRead, Action::kOperate});
  const auto reader = test::caller_on("prod", {Action::kRead});
  const std::string move = R"({"kind": "move_leader", "member": "m1"})";
  const std::string path = "/api/v1/repairs";
  EXPECT_EQ(ask("POST", path, reader, move).status, 403);
  EXPECT_EQ(service_.moved_off, "");
  EXPECT_EQ(ask("POST", path, ann, move).status, 200);
  EXPECT_EQ(service_.moved_off, "prod/m1 by ann");
  EXPECT_EQ(ask("POST", path + "?keep_alive=true", ann, move).status, 200);
  for (const auto& caller : {ann, reader})
    EXPECT_EQ(ask("GET", path + "?keep_alive=5f", caller).status, 200);
  EXPECT_EQ(service_.moved_off, "prod/m1 by ann, who waits, prod/5f");
  const auto unclear = ask("POST", path, Caller::unrestricted(), move);
  EXPECT_EQ(unclear.status, 400);
  EXPECT_THAT(unclear.body, testing::HasSubstr("(--cluster=NAME); clusters: prod, test"));
  for (const auto* const body :
       {R"({"kind": "defragment", "member": "m1"})", R"({"kind": "move_leader"})", "[]"})
    EXPECT_EQ(ask("POST", path, ann, body).status, 400) << body;
  const std::string other = R"({"kind": "move_leader", "member": "m1", "cluster": "test"})";
  EXPECT_EQ(ask("POST", path, ann, other).status, 404);
}

TEST_F(RepairRoutes, EndAPause) {
  service_.all[0].pauses = {{.kind = repair::Kind::kRecoverSpace,
                             .until = test::now().wall,
                             .reason = "the last repair failed"}};
  const auto ann = test::caller_on("prod", {Action::kRead, Action::kOperate});
  const auto listed = json::parse(ask("GET", "/api/v1/repairs", ann).body)["clusters"][0];
  EXPECT_EQ(listed["pauses"][0]["kind"], "recover_space");
  EXPECT_EQ(listed["resumed"], nullptr);
  const std::string path = "/api/v1/repairs/resume";
  EXPECT_EQ(ask("POST", path, test::caller_on("*", {Action::kRead})).status, 403);
  EXPECT_EQ(ask("POST", path, Caller::unrestricted()).status, 400) << "which cluster?";
  EXPECT_EQ(ask("POST", path, ann, R"({"reason": "keys were deleted"})").status, 200);
  EXPECT_EQ(service_.resumed, "prod by ann: keys were deleted");
}

TEST_F(RepairRoutes, StopAllNeedsThePermissionOnAllClusters) {
  const auto ann = test::caller_on("prod", {Action::kRead, Action::kOperate});
  const std::string why = R"({"reason": "maintenance"})";
  EXPECT_EQ(ask("POST", "/api/v1/repairs/stop-all", ann, why).status, 403);
  EXPECT_FALSE(service_.stop.is_stopped);
  const auto everywhere = test::caller_on("*", {Action::kRead, Action::kOperate});
  EXPECT_EQ(ask("POST", "/api/v1/repairs/stop-all", everywhere, why).status, 200);
  const auto all = json::parse(ask("GET", "/api/v1/repairs", everywhere).body);
  EXPECT_EQ(all["stopped"]["reason"], "maintenance");
  const auto started = ask("POST", "/api/v1/repairs/start-all", everywhere);
  EXPECT_EQ(json::parse(started.body)["stopped"], nullptr);
}

TEST_F(RepairRoutes, ShowWhatWouldBeRepaired) {
  const auto reader = test::caller_on("prod", {Action::kRead});
  const auto plan = json::parse(ask("GET", "/api/v1/repairs/plan", reader).body);
  ASSERT_EQ(plan["clusters"].size(), 1U);
  EXPECT_EQ(plan["clusters"][0]["repairs"][0]["needed"], false);
}

}  // namespace
}  // namespace etcdmon::api
