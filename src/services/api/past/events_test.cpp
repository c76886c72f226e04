#include "api/past/events.hpp"

#include <algorithm>
#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/views.hpp"
#include "store/history/memory_history.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

constexpr WallTime kLastEvent{1'760'000'000s};  // 2025-10-09T08:53:20Z

struct NoonClock final : Clock {
  Now now() const override { return {SteadyTime(1000s), kLastEvent}; }
};

struct ProdAndTest final : interfaces::ViewSource {
  const std::vector<std::string>& clusters() const override { return names; }
  model::ClusterViewPtr view(std::string_view cluster) const override {
    if (cluster != "prod") return nullptr;
    auto view = std::make_shared<model::ClusterView>();
    view->observation.members = {test::facts(test::kSecond, "infra2", 2379)};
    return view;
  }
  interfaces::MonitorFacts monitor() const override { return {}; }

  std::vector<std::string> names = {"prod", "test", "other"};
};

// Selects entries like state.db.
Task<Result<std::vector<store::AuditEntry>>> read_audit(std::vector<store::AuditEntry> all,
                                                        store::AuditQuery query) {
  EXPECT_TRUE(query.by_time);
  std::erase_if(all, [&](const store::AuditEntry& entry) {
    return entry.at < query.from || entry.at >= query.to ||
           (query.logins && *query.logins != (entry.what == "login"));
  });
  std::ranges::sort(all, std::greater(), &store::AuditEntry::at);
  if (all.size() > query.limit) all.resize(query.limit);
  co_return all;
}

struct EventsTest : testing::Test {
  EventsTest() {
    events.add_to(router);
    note("member_down", "prod", 3min);
    note("leader_changed", "test", 2min);
    note("member_up", "prod", 1min);
    note("auth_required", "", 30s);
  }
  void note(std::string type, std::string cluster, std::chrono::seconds ago) {
    log.record(store::EventLogEntry{.at = kLastEvent - ago,
                                    .type = std::move(type),
                                    .severity = model::Severity::kWarning,
                                    .cluster = std::move(cluster),
                                    .member = test::kSecond,
                                    .subject = "infra2",
                                    .text = "happened, once",
                                    .detail = R"({"n":1})"});
  }
  net::Response ask(const std::string& query, const Caller& caller = Caller::unrestricted()) {
    auto request = test::request_to("GET", "/api/v1/events" + query);
    return test::answer_of(router.dispatch(request, caller));
  }
  std::vector<std::string> types(const std::string& query,
                                 const Caller& caller = Caller::unrestricted()) {
    const auto response = ask(query, caller);
    EXPECT_EQ(response.status, 200) << response.body;
    std::vector<std::string> all;
    const auto page = json::parse(response.body);
    for (const auto& event : page["events"]) all.push_back(event["type"]);
    return all;
  }

  NoonClock clock;
  ProdAndTest views;
  HttpRouter router{views};
  std::shared_ptr<store::HistoryBackend> stored = store::make_memory_history({});
  store::HistoryStore log{stored, {}, Logger{}};
  std::vector<store::AuditEntry> audit;
  Events events{log,
                [this](store::AuditQuery query) { return read_audit(audit, std::move(query)); },
                views, clock};
};

TEST_F(EventsTest, ListsMatchingEventsNewestFirst) {
  const struct {
    const char* query;
    std::vector<std::string> types;
  } rows[] = {
      {"", {"auth_required", "member_up", "leader_changed", "member_down"}},
      {"?cluster=prod", {"member_up", "member_down"}},
      {"?from=2m&to=1m", {"leader_changed"}},
      {"?to=2025-10-09T08:51:00Z", {"member_down"}},
      {"?type=auth_required,member_down", {"auth_required", "member_down"}},
      {"?limit=2", {"auth_required", "member_up"}},
      {"?type=clock_stepped,login,alert_firing,notification_retry,benchmark_ended", {}},
  };
  for (const auto& row : rows) EXPECT_EQ(types(row.query), row.types) << row.query;
}

TEST_F(EventsTest, WritesAllFields) {
  const auto page = json::parse(ask("?type=member_down").body);
  EXPECT_EQ(page["events"][0], json::parse(R"json({
    "at": "2025-10-09T08:50:20Z", "type": "member_down", "severity": "warning", "cluster": "prod",
    "member_id": 17, "member_id_hex": "11", "member": "infra2", "subject": "infra2",
    "text": "happened, once", "detail": {"n": 1}
})json"));
  EXPECT_EQ(page["next_cursor"], nullptr);
  EXPECT_EQ(page["missing"], nullptr);
}

TEST_F(EventsTest, ADistinctEventIsNotRepeatedOnAnotherPage) {
  note("alarm_raised", "prod", 20s);
  note("alarm_raised", "prod", 10s);
  const std::string query = "?type=alarm_raised&distinct=true&limit=1";
  const auto first = json::parse(ask(query).body);
  EXPECT_EQ(first["events"], json::array());
  EXPECT_THAT(types(query + "&cursor=" + first["next_cursor"].get<std::string>()),
              ElementsAre("alarm_raised"));
}

TEST_F(EventsTest, PagesAreComplete) {
  std::vector<std::string> all;
  std::string cursor;
  for (int pages = 0; pages < 4; ++pages) {
    const auto page = json::parse(ask("?limit=1" + cursor).body);
    all.push_back(page["events"][0]["type"]);
    if (pages == 3) {
      EXPECT_EQ(page["next_cursor"], nullptr);
    } else {
      cursor = "&cursor=" + page["next_cursor"].get<std::string>();
    }
  }
  EXPECT_THAT(all, ElementsAre("auth_required", "member_up", "leader_changed", "member_down"));
}

TEST_F(EventsTest, AListOfBenchmarksHasTheirWholeResults) {
  const json result{{"seconds", std::string(100'000, 'x')}};
  const std::vector<store::EventLogEntry> ended{{.id = store::first_event_id(kLastEvent),
                                                 .at = kLastEvent,
                                                 .type = "benchmark_ended",
                                                 .cluster = "prod",
                                                 .detail = result.dump()}};
  ASSERT_TRUE(stored->write_events(ended));
  EXPECT_EQ(json::parse(ask("?type=benchmark_ended&limit=20").body)["events"][0]["detail"], result);
}

TEST_F(EventsTest, AnActionThatFailedIsAWarning) {
  audit = {{.at = kLastEvent - 90s,
            .what = "POST",
            .target = "/api/v1/alerts/test",
            .status = 200,
            .why = "not delivered"}};
  const auto admin = test::caller_on("*", {auth::Action::kRead, auth::Action::kAdmin});
  const auto event = json::parse(ask("?type=action", admin).body)["events"][0];
  EXPECT_EQ(event["text"], "Someone tried to send a test message: failed, not delivered");
  EXPECT_EQ(event["severity"], "warning");
}

TEST_F(EventsTest, IncludesTheAuditLogForAdministrators) {
  audit = {
      {.at = kLastEvent - 150s, .who = "ann", .how = "password", .what = "login", .status = 200},
      {.at = kLastEvent - 90s,
       .who = "ann",
       .how = "password",
       .remote = "10.0.0.7:5",
       .what = "POST",
       .target = "/api/v1/silences",
       .status = 403}};
  const auto admin = test::caller_on("*", {auth::Action::kRead, auth::Action::kAdmin});
  const std::vector<std::string> all = {"auth_required",  "member_up", "action",
                                        "leader_changed", "login",     "member_down"};
  EXPECT_EQ(types("", admin), all);
  EXPECT_THAT(types("?type=login,member_up", admin), ElementsAre("member_up", "login"));
  EXPECT_THAT(types("?type=action", admin), ElementsAre("action"));
  EXPECT_THAT(types("?from=2m&to=1m", admin), ElementsAre("action", "leader_changed"));
  EXPECT_THAT(types("?cluster=prod", admin), ElementsAre("member_up", "member_down"));
  const auto event = json::parse(ask("?type=action", admin).body)["events"][0];
  EXPECT_EQ(event, json::parse(R"json({
    "at": "2025-10-09T08:51:50Z", "type": "action", "severity": "warning", "cluster": null,
    "member_id": null, "member_id_hex": null, "member": null, "subject": "ann",
    "text": "ann tried to create a silence: refused",
    "detail": {"how": "password", "remote": "10.0.0.7:5", "what": "POST",
               "target": "/api/v1/silences", "status": 403, "why": null}
})json"));

  for (const std::string limit : {"1", "2", "3", "4"}) {
    std::vector<std::string> listed;
    const auto first = "?limit=" + limit;
    auto query = first;
    while (listed.size() < 10) {
      const auto page = json::parse(ask(query, admin).body);
      for (const auto& each : page["events"]) listed.push_back(each["type"]);
      if (page["next_cursor"].is_null()) break;
      query = first;
      query += "&cursor=" + page["next_cursor"].get<std::string>();
    }
    EXPECT_EQ(listed, all) << limit << " at once";
  }

  const auto viewer = test::caller_on("*", {auth::Action::kRead});
  EXPECT_EQ(types("", viewer).size(), 4U);
  EXPECT_THAT(types("?type=login,action", viewer), IsEmpty());
  const auto cross_site = Caller::anonymous("admin", std::make_shared<const auth::Roles>(),
                                            Caller::ReadOnly::kCrossSite);
  EXPECT_EQ(types("", cross_site).size(), 4U);
  EXPECT_EQ(types("").size(), 6U);
}

TEST_F(EventsTest, HidesOtherClusters) {
  const auto caller = test::caller_on("test", {auth::Action::kRead});
  EXPECT_THAT(types("", caller), ElementsAre("leader_changed"));
  EXPECT_EQ(ask("?cluster=prod", caller).status, 403);
  const auto elsewhere = test::caller_on("other", {auth::Action::kRead});
  EXPECT_THAT(types("", elsewhere), IsEmpty());
}

TEST_F(EventsTest, WritesCsv) {
  const auto response = ask("?format=csv&type=member_down");
  EXPECT_EQ(response.body,
            "at,type,severity,cluster,member_id,subject,text\r\n"
            "2025-10-09T08:50:20Z,member_down,warning,prod,11,infra2,\"happened, once\"\r\n");
  EXPECT_THAT(response.content_type, StartsWith("text/csv"));
}

TEST_F(EventsTest, RejectsInvalidQueries) {
  const struct {
    const char* query;
    int status;
    const char* expected;
  } rows[] = {
      {"?from=yesterday", 400, "10m (ago)"},
      {"?from=1m&to=2m", 400, "must not be after"},
      {"?limit=0", 400, "1 to 1000"},
      {"?cursor=x", 400, "next_cursor"},
      {"?format=xml", 400, "csv"},
      {"?cluster=none", 404, "prod"},
      {"?type=", 400, "type: is empty"},
      {"?type=login,leader_chnged", 400, "did you mean leader_changed?"},
      {"?type=TYPO", 400, "valid types: login"},
  };
  for (const auto& row : rows) {
    const auto response = ask(row.query);
    EXPECT_EQ(response.status, row.status) << row.query;
    EXPECT_THAT(response.body, HasSubstr(row.expected)) << row.query;
  }
  std::string types = "?type=member_up";
  for (int i = 0; i < 64; ++i) types += ",member_up";
  EXPECT_THAT(ask(types).body, HasSubstr("type: at most 64 are allowed"));
}

}  // namespace
}  // namespace etcdmon::api
