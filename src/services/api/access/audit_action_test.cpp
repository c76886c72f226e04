#include "api/access/audit_action.hpp"

#include <fstream>
#include <set>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/ascii_case.hpp"
#include "base/testing/folders.hpp"

namespace etcdmon::api {
namespace {

TEST(AuditAction, SaysWhatWasDone) {
  const struct {
    store::AuditEntry entry;
    AuditDetails details;
    std::string_view type;
    std::string text;
  } table[] = {
      {{.how = "password", .what = "login", .target = "/api/v1/alerts", .status = 200},
       {},
       "login",
       "logged in with a password"},
      {{.how = "link", .what = "login", .status = 403}, {}, "login", "tried to log in with a link"},
      {{.what = "POST", .target = "/auth/logout", .status = 303}, {}, "login", "logged out"},
      {{.what = "POST", .target = "/auth/logout", .status = 303},
       {{"everywhere", "true"}},
       "login",
       "logged out everywhere"},
      {{.what = "POST", .target = "/api/v1/repairs/5f/approve", .status = 200},
       {{"cluster", "{id}[a]"}, {"kind", "recover_space"}},
       "operation",
       "approved the repair 5f (recover space) on {id}[a]"},
      {{.what = "POST", .target = "/api/v1/repairs/5f/approve", .status = 403},
       {},
       "operation",
       "tried to approve the repair 5f"},
      {{.what = "user roles", .target = "ann"},
       {{"previous", "viewer"}, {"roles", "admin"}},
       "account",
       "changed the roles of ann from viewer to admin"},
      {{.what = "defragment", .target = "prod/m1", .why = "timeout"},
       {},
       "operation",
       "tried to defragment prod/m1"},
      {{.what = "POST", .target = "/api/v1/alerts/test (slack)", .status = 200},
       {},
       "alert",
       "sent a test message to slack"},
      {{.what = "POST", .target = "/api/v1/silences", .status = 200},
       {},
       "alert",
       "previewed a silence"},
      {{.what = "POST", .target = "/api/v1/silences", .status = 201},
       {{"for", "1800s"}},
       "alert",
       "created a silence for 30 min"},
      {{.what = "GET", .target = "/api/v1/config", .status = 403},
       {},
       "other",
       "tried to read /api/v1/config"}};
  for (const auto& row : table) {
    auto entry = row.entry;
    add_details(entry, row.details);
    EXPECT_EQ(what_of(entry), row.entry.what);
    EXPECT_EQ(details_of(entry), row.details);
    EXPECT_EQ(action_of(entry).type, row.type);
    EXPECT_EQ(action_of(entry).text, row.text);
  }
}

TEST(AuditAction, HasWordsForEveryChangeOfTheApi) {
  const std::set<std::string> questions{"/api/v1/explain-log", "/api/v1/setup",
                                        "/api/v1/cluster/permissions"};
  std::ifstream file(testing_folders::source() + "/src/services/api/openapi.json");
  const auto paths = nlohmann::json::parse(file).at("paths");
  for (const auto& [path, methods] : paths.items()) {
    for (const auto* const method : {"POST", "PUT", "PATCH", "DELETE"}) {
      if (!methods.contains(to_lower(method)) || questions.contains(path)) continue;
      EXPECT_NE(action_of({.what = method, .target = path}).type, "other") << method << path;
    }
  }
}

TEST(AuditDetails, AreOnlyTheFieldsThatSayWhatARequestIsAbout) {
  net::Request request;
  request.query = {{"cluster", "prod"}, {"token", "abc"}};
  request.body = R"({"reason": "why", "members": ["a", "b"], "password": "abc", "for": 5,
                     "created_by": "bob"})";
  EXPECT_EQ(
      details_of(request),
      (AuditDetails{{"by", "bob"}, {"cluster", "prod"}, {"members", "a, b"}, {"reason", "why"}}));
  net::Response response;
  response.body = R"({"kind": "defragment", "reason": "that of the repair, not of its approval"})";
  EXPECT_EQ(details_of(response), (AuditDetails{{"kind", "defragment"}}));
}

}  // namespace
}  // namespace etcdmon::api
