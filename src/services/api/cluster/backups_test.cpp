#include "api/cluster/backups.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using test::kNoon;

struct FakeBackups final : BackupService {
  Task<Result<void>> report(std::string /*cluster*/, WallTime at) override {
    reported.push_back(at);
    co_return Result<void>();
  }
  Result<void> request_backup(const std::string& cluster) override {
    if (!requested.empty()) return Error{ErrorCode::kFailedPrecondition, "in progress"};
    requested = cluster;
    return {};
  }
  std::string page(const std::string& cluster, WallTime now) const override {
    return cluster + to_rfc3339(now);
  }

  std::vector<WallTime> reported;
  std::string requested;
};

TEST(Backups, SavesTheTimeThatWasReported) {
  test::FakeViews views;
  views.set("prod", nullptr);
  test::FixedClock clock;
  HttpRouter router{views};
  FakeBackups service;
  add_backups(router, service, clock);
  const struct {
    const char* body;
    std::optional<WallTime> saved;  // nullopt: refused
  } table[] = {
      {"", kNoon},
      {"{}", kNoon},
      {R"({"at": "2025-10-09T07:53:20Z"})", kNoon - 1h},
      // The variable of a script was empty.
      {R"({"at": ""})", {}},
      {R"({"at": null})", {}},
      {R"({"at": " "})", {}},
      {R"({"at": 1760000000})", {}},
      {R"({"at": "2025-10-09T09:53:20Z"})", {}},
      {R"({"at": "2025-10-09T07:53:20Z", "at": "2025-10-09T06:53:20Z"})", {}},
      {R"({"time": "2025-10-09T07:53:20Z"})", {}},
  };
  for (const auto& [body, saved] : table) {
    service.reported.clear();
    net::Request request;
    request.method = "POST";
    request.path = "/api/v1/cluster/backup";
    request.body = body;
    const auto answer = test::answer_of(router.dispatch(request, Caller::unrestricted()));
    EXPECT_EQ(answer.status, saved ? 200 : 400) << body << answer.body;
    EXPECT_EQ(service.reported, saved ? std::vector{*saved} : std::vector<WallTime>()) << body;
  }
}

TEST(Backups, StartsOneBackupAtATime) {
  test::FakeViews views;
  views.set("prod", nullptr);
  test::FixedClock clock;
  HttpRouter router{views};
  FakeBackups service;
  add_backups(router, service, clock);
  const struct {
    const char* cluster;
    int status;
    const char* requested;
  } table[] = {{"other", 404, ""}, {"prod", 202, "prod"}, {"prod", 409, "prod"}};
  for (const auto& [cluster, status, requested] : table) {
    const auto request =
        test::request_to("POST", std::string("/api/v1/backups?cluster=") + cluster);
    EXPECT_EQ(test::answer_of(router.dispatch(request, Caller::unrestricted())).status, status);
    EXPECT_EQ(service.requested, requested);
  }
}

TEST(Backups, ReturnsThePageOfTheCluster) {
  test::FakeViews views;
  views.set("prod", nullptr);
  test::FixedClock clock;
  HttpRouter router{views};
  FakeBackups service;
  add_backups(router, service, clock);
  const struct {
    const char* cluster;
    int status;
    std::string body;
  } table[] = {{"prod", 200, "prod2025-10-09T08:53:20Z"}, {"other", 404, "other"}};
  for (const auto& [cluster, status, body] : table) {
    net::Request request;
    request.method = "GET";
    request.path = "/api/v1/backups";
    request.query = {{"cluster", cluster}};
    const auto answer = test::answer_of(router.dispatch(request, Caller::unrestricted()));
    EXPECT_EQ(answer.status, status);
    EXPECT_THAT(answer.body, testing::HasSubstr(body));
  }
}

}  // namespace
}  // namespace etcdmon::api
