#include "api/rest/rest_api.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "alert/rules/rule.hpp"
#include "api/rest/public_fields.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/views.hpp"
#include "net/testing/loop.hpp"

namespace etcdmon::api {
namespace {

using namespace test;
using nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

struct RestApiTest : testing::Test {
  FakeViews source;
  metrics::Registry registry;
  RestApi api{source, {.registry = &registry, .http_counts = {}}};

  net::Response get(const std::string& target, std::vector<net::HttpField> headers = {},
                    std::string method = "GET") {
    auto request = request_to(std::move(method), target);
    request.headers = std::move(headers);
    return answer_of(api.handle(request));
  }

  static std::string header(const net::Response& response, std::string_view name) {
    for (const auto& field : response.headers) {
      if (field.name == name) return field.value;
    }
    return {};
  }
};

TEST_F(RestApiTest, TheClusterIsOptionalIfThereIsOnlyOne) {
  source.set("prod", shared(example_view()));
  for (const auto* target : {"/api/v1/cluster/status", "/api/v1/cluster/status?cluster=prod"}) {
    const auto response = get(target);
    EXPECT_EQ(response.status, 200);
    EXPECT_EQ(response.content_type, "application/json");
    EXPECT_EQ(json::parse(response.bytes())["cluster"], "prod");
  }
}

TEST_F(RestApiTest, VisitorsGetEveryPublicFieldAndAnotherEtag) {
  source.set("prod", shared(example_view()));
  const std::pair<const char*, rest::PublicFields> table[] = {
      {"/api/v1/cluster/status", rest::public_status_fields()},
      {"/api/v1/cluster/leader", rest::public_leader_fields()},
      {"/api/v1/metrics/current", rest::public_metrics_fields()},
      {"/api/v1/metrics/latency", rest::public_latency_fields()}};
  for (const auto& [target, fields] : table) {
    const auto full = get(target);
    const auto request = request_to("GET", target);
    const auto part = answer_of(api.handle(request, Caller::visitor()));
    EXPECT_NE(header(part, "ETag"), header(full, "ETag"));
    EXPECT_EQ(get(target).bytes(), full.bytes());
    const auto page = json::parse(part.bytes());
    for (const auto field : fields)
      EXPECT_TRUE(page.contains(field.substr(0, field.find('.')))) << target << " " << field;
    for (const auto* const name : {"headline", "next", "cause", "endpoints", "backup", "probes"})
      EXPECT_FALSE(page.contains(name)) << target << " " << name;
  }
}

TEST(PublicPart, HasOnlyListedValues) {
  constexpr std::string_view kFields[] = {"id", "a", "list.name", "none.name", "figures.*"};
  EXPECT_EQ(rest::public_part(R"({"new": 1, "id": 18446744073709551615, "a": {"text": "x"},
                                  "list": [{"name": "m1", "new": 1}, "x"], "none": null,
                                  "figures": {"n": 1, "unknown": null, "text": "x"}})",
                              kFields),
            R"({"id":18446744073709551615,"list":[{"name":"m1"},null],"none":null,)"
            R"("figures":{"n":1,"unknown":null}})");
}

TEST_F(RestApiTest, EveryPageIsJsonAndNamesItsCluster) {
  source.set("prod", shared(example_view()));
  for (const auto* target :
       {"/api/v1/cluster/status", "/api/v1/cluster/members", "/api/v1/cluster/leader",
        "/api/v1/cluster/peers", "/api/v1/metrics/current", "/api/v1/metrics/latency"}) {
    SCOPED_TRACE(target);
    const auto page = json::parse(get(target).bytes());
    EXPECT_EQ(page["cluster"], "prod");
    EXPECT_EQ(page["view_version"], 42);
  }
}

TEST_F(RestApiTest, TheClusterIsRequiredIfThereAreSeveral) {
  source.set("prod", shared(example_view()));
  source.set("test", nullptr);
  const auto response = get("/api/v1/cluster/leader");
  EXPECT_EQ(response.status, 400);
  EXPECT_EQ(response.content_type, "application/problem+json");
  const auto problem = json::parse(response.body);
  EXPECT_EQ(problem["clusters"], json::parse(R"json(["prod", "test"])json"));
  EXPECT_EQ(problem["instance"], "/api/v1/cluster/leader");
}

TEST_F(RestApiTest, AnUnknownClusterIsNotFound) {
  source.set("prod", shared(example_view()));
  const auto response = get("/api/v1/cluster/status?cluster=dev%22");
  EXPECT_EQ(response.status, 404);
  const auto problem = json::parse(response.body);
  EXPECT_EQ(problem["clusters"], json::parse(R"json(["prod"])json"));
  EXPECT_EQ(problem["detail"], "there is no cluster \"dev\"\"; clusters: prod");
}

TEST_F(RestApiTest, WithoutAViewTheStateIsUnknown) {
  source.set("prod", nullptr);
  const auto page = json::parse(get("/api/v1/cluster/status").bytes());
  EXPECT_EQ(page["state"], "unknown");
  EXPECT_EQ(page["cluster"], "prod");
  source.newest[0] = shared(example_view());
  EXPECT_EQ(json::parse(get("/api/v1/cluster/status").bytes())["state"], "healthy");
}

TEST_F(RestApiTest, RendersAPageOnceForEachVersion) {
  source.set("prod", shared(example_view()));
  const auto first = get("/api/v1/cluster/members");
  EXPECT_EQ(first.shared_body, get("/api/v1/cluster/members").shared_body);
  auto next = example_view();
  ++next.version;
  source.newest[0] = shared(std::move(next));
  const auto second = get("/api/v1/cluster/members");
  EXPECT_NE(first.shared_body, second.shared_body);
  EXPECT_NE(header(first, "ETag"), header(second, "ETag"));
}

TEST_F(RestApiTest, ConditionalGet) {
  source.set("prod", shared(example_view()));
  const auto etag = header(get("/api/v1/cluster/status"), "ETag");
  EXPECT_THAT(etag, AllOf(StartsWith("\""), HasSubstr("-42\"")));
  const auto same = get("/api/v1/cluster/status", {{"If-None-Match", etag}});
  EXPECT_EQ(same.status, 304);
  EXPECT_EQ(same.bytes(), "");
  EXPECT_EQ(header(same, "ETag"), etag);
  EXPECT_EQ(get("/api/v1/cluster/status", {{"If-None-Match", "\"other\""}}).status, 200);
}

TEST_F(RestApiTest, TheOverviewFollowsEveryView) {
  source.set("prod", shared(example_view()));
  source.set("test", nullptr);
  const auto first = get("/api/v1/clusters");
  EXPECT_EQ(json::parse(first.bytes())["clusters"].size(), 2U);
  EXPECT_EQ(get("/api/v1/clusters").shared_body, first.shared_body);
  source.newest[1] = shared(example_view());
  EXPECT_NE(header(get("/api/v1/clusters"), "ETag"), header(first, "ETag"));
}

TEST_F(RestApiTest, IsHealthyBeforeItIsReady) {
  source.set("prod", nullptr);
  EXPECT_EQ(get("/health").status, 200);
  const auto waiting = get("/health?ready");
  EXPECT_EQ(waiting.status, 503);
  EXPECT_EQ(json::parse(waiting.body)["ready"], false);
  auto unjudged = example_view();
  unjudged.assessment.healthy.reset();
  auto dark = unjudged;
  unjudged.observation.last_health_check_wall.reset();
  source.newest[0] = shared(std::move(unjudged));
  EXPECT_EQ(get("/health?ready").status, 503);
  source.newest[0] = shared(std::move(dark));
  EXPECT_EQ(get("/health?ready").status, 200)
      << "it was checked once, although its state is unknown now";
  source.newest[0] = shared(example_view());
  const auto ready = get("/health?ready");
  EXPECT_EQ(ready.status, 200);
  EXPECT_EQ(json::parse(ready.body), json::parse(R"json({
    "status": "ok", "problems": [], "ready": true, "version": "0.1.0", "build": "abc",
    "started_at": "2025-10-10T12:00:00Z", "uptime_seconds": 90.0,
    "clusters": [{"name": "prod", "ready": true, "state": "healthy"}]})json"));
}

TEST_F(RestApiTest, HealthReportsThatStateDbCannotBeWritten) {
  source.set("prod", shared(example_view()));
  source.facts.write_failure = {.since = now().wall, .why = "the disk is full"};
  const auto page = get("/health");
  EXPECT_EQ(page.status, 200) << "a restart would lose what is in memory";
  const auto health = json::parse(page.body);
  EXPECT_EQ(health["status"], "degraded");
  EXPECT_THAT(health["problems"][0].get<std::string>(),
              AllOf(HasSubstr("2025-10-11T12:45:00Z"), HasSubstr("the disk is full")));
}

TEST_F(RestApiTest, TheIndexListsAllRoutes) {
  source.set("prod", nullptr);
  const auto response = get("/");
  EXPECT_THAT(response.content_type, StartsWith("text/plain"));
  for (const auto& route : api.router().routes()) {
    EXPECT_THAT(response.body, HasSubstr(route.pattern));
  }
  EXPECT_THAT(response.body, HasSubstr("clusters: prod."));
}

TEST_F(RestApiTest, ServesRunbooks) {
  const auto page = get("/" + alert::runbook_of("QuorumLost"));
  EXPECT_EQ(page.status, 200);
  EXPECT_THAT(page.content_type, StartsWith("text/plain"));
  EXPECT_THAT(page.body, StartsWith("# QuorumLost"));
  EXPECT_EQ(get("/docs/runbooks/README").status, 200);
  EXPECT_EQ(get("/docs/runbooks/Nothing.md").status, 404);
}

TEST_F(RestApiTest, AdaptsRunbooksOnlyForCallersWhoMayReadTheCluster) {
  auto view = example_view();
  view.observation.distribution = "demo";
  const auto member = view.observation.members.front().entry;
  source.set("prod", shared(std::move(view)));
  source.set("test", nullptr);
  const auto ask = [&](const Caller& who, const std::string& query) {
    const auto request = request_to("GET", "/docs/runbooks/QuorumLost.md" + query);
    return answer_of(api.router().dispatch(request, who)).body;
  };
  for (const auto& word : {member.name, to_hex(member.id)}) {
    const auto query = "?cluster=prod&member=" + word;
    EXPECT_THAT(ask(caller_on("prod", {auth::Action::kRead}), query),
                HasSubstr("etcd-monitor demo start " + member.name));
    const auto generic = ask(Caller::unauthenticated(), "");
    EXPECT_EQ(ask(Caller::unauthenticated(), query), generic);
    EXPECT_EQ(ask(caller_on("test", {auth::Action::kRead}), query), generic);
  }
}

TEST_F(RestApiTest, HidesOtherClusters) {
  source.set("prod", shared(example_view()));
  source.set("test", nullptr);
  const auto who = caller_on("test", {auth::Action::kRead});
  const auto ask = [&](const std::string& target) {
    return answer_of(api.router().dispatch(request_to("GET", target), who));
  };
  for (const auto* open :
       {"/", "/health", "/api/v1/clusters", "/api/v1/cluster/status?cluster=test"}) {
    SCOPED_TRACE(open);
    const auto response = ask(open);
    EXPECT_EQ(response.status, 200);
    EXPECT_THAT(std::string(response.bytes()), AllOf(HasSubstr("test"), Not(HasSubstr("prod"))));
  }
  // The response does not reveal whether a cluster exists.
  for (const auto* cluster : {"prod", "none", ""}) {
    const auto response = ask(fmt::format("/api/v1/cluster/status?cluster={}", cluster));
    EXPECT_EQ(response.status, 403);
  }
  EXPECT_THAT(ask("/api/v1/cluster/status").body, Not(HasSubstr("prod")));
  EXPECT_FALSE(json::parse(ask("/health").body)["ready"]);
  const auto mine = ask("/api/v1/clusters");
  EXPECT_NE(header(mine, "ETag"), header(get("/api/v1/clusters"), "ETag"));
}

TEST_F(RestApiTest, OnlySupportsReading) {
  source.set("prod", shared(example_view()));
  for (const auto& route : api.router().routes()) {
    SCOPED_TRACE(route.pattern);
    for (const auto* method : {"POST", "PUT", "DELETE", "PATCH", "OPTIONS"}) {
      const auto response = get(route.pattern, {}, method);
      EXPECT_EQ(response.status, 405);
      EXPECT_EQ(header(response, "Allow"), "GET, HEAD");
    }
  }
  EXPECT_EQ(get("/api/v1/nothing").status, 404);
}

TEST_F(RestApiTest, MetricsIncludeClustersRegistryAndProcess) {
  source.set("prod", shared(example_view()));
  registry.counter("etcdmon_things_total", "Things.").add(3);
  const auto response = get("/metrics");
  EXPECT_EQ(response.content_type, "text/plain; version=0.0.4; charset=utf-8");
  EXPECT_THAT(
      std::string(response.bytes()),
      AllOf(HasSubstr("\netcdmon_cluster_healthy{cluster=\"prod\"} 1\n"),
            HasSubstr("\netcdmon_things_total 3\n"), HasSubstr("\netcdmon_uptime_seconds 90\n"),
            HasSubstr("\nprocess_resident_memory_bytes ")));
}

TEST_F(RestApiTest, StreamsOnlyLargeMetrics) {
  source.set("prod", shared(example_view()));
  EXPECT_EQ(get("/metrics").stream, nullptr);
  auto view = example_view();
  view.cluster = std::string(2000, 'x');
  source.set("other", shared(std::move(view)));
  const auto response = get("/metrics");
  ASSERT_NE(response.stream, nullptr);
  EXPECT_EQ(response.bytes(), "");
  EXPECT_TRUE(response.stream->next().value_or("").starts_with("# HELP etcdmon_"));
}

}  // namespace
}  // namespace etcdmon::api
