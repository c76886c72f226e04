#include "api/past/explain_log.hpp"

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "api/testing/answer.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using nlohmann::json;

net::Response explained_log(const json& body) {
  static const SystemClock kClock;
  test::FakeViews views;
  HttpRouter router(views);
  add_explain_log(router, kClock);
  net::Request request;
  request.method = "POST";
  request.path = "/api/v1/explain-log";
  request.body = body.dump();
  return test::answer_of(router.dispatch(request, Caller::unrestricted()));
}

TEST(ExplainLog, NamesTheMeaningAndTheNextStep) {
  const auto response = explained_log({{"text",
                                        "a\nError: etcdserver: mvcc: database space "
                                        "exceeded"}});
  ASSERT_EQ(response.status, 200);
  const auto page = json::parse(response.body);
  ASSERT_EQ(page["findings"].size(), 1U);
  const auto& finding = page["findings"][0];
  EXPECT_EQ(finding["message"], "mvcc: database space exceeded");
  EXPECT_EQ(finding["severity"], "critical");
  EXPECT_EQ(finding["runbook"], "docs/runbooks/AlarmNospace.md");
  EXPECT_EQ(finding["etcd_versions"], "3.4 to 3.7");
  EXPECT_NE(finding["next"]["command"], nullptr);
  EXPECT_EQ(page["lines"]["ordinary"], 1);
}

TEST(ExplainLog, GroupsSlowRequestsAndSaysWhatWasNotUnderstoodOrCut) {
  const json slow{{"level", "warn"},
                  {"msg", "request stats"},
                  {"time spent", "1.5s"},
                  {"remote", "10.0.0.7:4711"},
                  {"response size", 5'000'000},
                  {"response type", "/etcdserverpb.KV/Range"},
                  {"request content", R"(key:"/pods/" range_end:"/pods0" )"}};
  const auto text = slow.dump() + "\nERROR: something new\nMar  1 10:00:00 m1 etcd[1]: hello\n";
  const auto page = json::parse(explained_log({{"text", text}}).body);
  EXPECT_EQ(page.at("findings").at(0).at("kind"), "latency");
  EXPECT_EQ(page.at("slow_requests").at(0).at("client"), "10.0.0.7");
  EXPECT_EQ(page.at("slow_requests").at(0).at("total_bytes"), 5'000'000);
  EXPECT_EQ(page.at("unknown").size(), 1U);
  EXPECT_EQ(page.at("lines").at("unclassified"), 1);
  EXPECT_EQ(page.at("omitted_findings"), 0);
  EXPECT_THAT(page.at("notes").dump(), testing::HasSubstr("no year"));
}

TEST(ExplainLog, RefusesRequestsWithoutLines) {
  for (const json& body : {json::object(), json{{"text", ""}}, json{{"text", 1}}, json{{"x", "a"}}})
    EXPECT_EQ(explained_log(body).status, 400) << body;
}

}  // namespace
}  // namespace etcdmon::api
