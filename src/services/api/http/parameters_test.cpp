#include "api/http/parameters.hpp"

#include <chrono>
#include <optional>

#include <gtest/gtest.h>

#include "api/testing/answer.hpp"

namespace etcdmon::api {
namespace {

net::Request request_with(const std::string& query) {
  return test::request_to("GET", "/?" + query);
}

TEST(Parameters, ReadBooleansAsPeopleAndProgramsWriteThem) {
  const struct {
    const char* query;
    std::optional<bool> value;  // nullopt: refused
  } table[] = {
      {"", false},        {"on", true},        {"on=", true},       {"on=true", true},
      {"on=True", true},  {"on=TRUE", true},   {"on=1", true},      {"on=yes", true},
      {"on=On", true},    {"on=false", false}, {"on=False", false}, {"on=0", false},
      {"on=no", false},   {"on=off", false},   {"on=2", {}},        {"on=maybe", {}},
      {"on=%20true", {}}, {"on=none", {}},
  };
  for (const auto& [query, value] : table) {
    const auto read = boolean_parameter(request_with(query), "on");
    EXPECT_EQ(read.has_value(), value.has_value()) << query;
    if (read && value) {
      EXPECT_EQ(*read, *value) << query;
    }
  }
}

TEST(Parameters, AnEmptyFilterDoesNotSelectEverything) {
  EXPECT_EQ(*text_parameter(request_with(""), "who"), "");
  EXPECT_EQ(*text_parameter(request_with("who=ann"), "who"), "ann");
  EXPECT_FALSE(text_parameter(request_with("who="), "who"));
  EXPECT_TRUE(list_parameter(request_with(""), "type")->empty());
  EXPECT_EQ(list_parameter(request_with("type=a,,b"), "type")->size(), 2U);
  EXPECT_FALSE(list_parameter(request_with("type="), "type"));
  EXPECT_FALSE(list_parameter(request_with("type=,"), "type"));
}

TEST(Parameters, ATimeRangeMayBeEmptyButNotReversed) {
  const auto range = [](const char* query) {
    return range_parameters(request_with(query), WallTime(std::chrono::hours(9)));
  };
  EXPECT_FALSE(range("")->from);
  EXPECT_EQ(range("from=2h&to=1h")->from, WallTime(std::chrono::hours(7)));
  EXPECT_TRUE(range("from=2026-03-02T15:00:00Z&to=2026-03-02T15:00:00Z"));
  EXPECT_FALSE(range("from=1h&to=2h"));
}

TEST(Parameters, AnEmptyCursorIsTheFirstPage) {
  EXPECT_EQ(*cursor_parameter(request_with("cursor="), 7), 7);
  EXPECT_EQ(*cursor_parameter(request_with("cursor=5"), 7), 5);
  EXPECT_FALSE(cursor_parameter(request_with("cursor=x"), 7));
}

TEST(Parameters, AMistypedNameIsRefusedWithASuggestion) {
  const auto known = described_parameters("GET", "/api/v1/kv");
  ASSERT_TRUE(known);
  EXPECT_FALSE(described_parameters("GET", "/api/v1/none"));
  EXPECT_TRUE(described_parameters("GET", "/api/v1/clusters")->empty());
  const struct {
    const char* target;
    const char* message;  // empty: accepted
  } table[] = {
      {"/api/v1/kv?prefix=a&keys_only=true&limit=5&cluster=c", ""},
      {"/api/v1/kv?_=1767225600", ""},
      {"/api/v1/kv", ""},
      {"/health?verbose=1", ""},
      {"/api/v1/kv?prefix=a&keysonly=true", "did you mean keys_only?"},
      {"/api/v1/kv?prefix=a&Keys_Only=true", "did you mean keys_only?"},
      {"/api/v1/kv?prefix=a&tracking_id=7", ""},
  };
  for (const auto& [target, message] : table) {
    const auto refused = refuse_mistyped_parameters(test::request_to("GET", target), *known);
    EXPECT_EQ(refused.has_value(), *message != '\0') << target;
    if (!refused) continue;
    EXPECT_EQ(refused->status, 400);
    EXPECT_NE(refused->body.find(message), std::string::npos) << refused->body;
  }
}

TEST(MatchesEtag, Table) {
  EXPECT_TRUE(matches_etag("\"a-1\"", "\"a-1\""));
  EXPECT_TRUE(matches_etag("\"x\", W/\"a-1\" ,\"y\"", "\"a-1\""));
  EXPECT_TRUE(matches_etag("*", "\"a-1\""));
  EXPECT_FALSE(matches_etag("\"a-11\"", "\"a-1\""));
  EXPECT_FALSE(matches_etag("", "\"a-1\""));
  EXPECT_FALSE(matches_etag(" , ,", "\"a-1\""));
}

}  // namespace
}  // namespace etcdmon::api
