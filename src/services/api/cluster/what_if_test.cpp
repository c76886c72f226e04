#include "api/cluster/what_if.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/answer.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using nlohmann::json;
using testing::HasSubstr;

struct WhatIfPage : testing::Test {
  WhatIfPage() {
    views.set("prod", test::shared(test::example_view()));
    views.set("new", nullptr);
    add_what_if(router, views);
  }
  net::Response ask(const std::string& query) {
    return test::answer_of(router.dispatch(
        test::request_to("GET", "/api/v1/cluster/whatif" + query), Caller::unrestricted()));
  }

  test::FakeViews views;
  HttpRouter router{views};
};

TEST_F(WhatIfPage, HasEveryField) {
  const auto page = json::parse(ask("?cluster=prod&down=infra1,infra2").body);
  EXPECT_EQ(page, json::parse(R"json({
    "cluster": "prod", "view_version": 42, "timestamp": "2025-10-11T12:45:00Z",
    "down": ["infra2", "infra1"], "already_down": [], "writes": false, "linearizable_reads": false,
    "serializable_reads": true, "has_quorum": false, "voters": 3, "quorum_size": 2, "available": 1,
    "failures_tolerated": 0, "can_lead": [], "needs_election": false,
    "summary": "Without infra2 and infra1, prod cannot accept writes: 1 of 3 voting members is up, and 2 are needed. Serializable reads from infra3 still work, but may return stale data. The cluster recovers when 1 of the other members is back up."
  })json"));
}

TEST_F(WhatIfPage, RefusesWhatItCannotAnswer) {
  const struct {
    const char* query;
    int status;
    const char* reason;
  } table[] = {
      {"?cluster=prod&down=infra9", 400, "the members are infra2, infra3 and infra1"},
      {"?cluster=prod&down=", 400, "down"},
      {"?cluster=new&down=infra1", 503, "not known yet"},
      {"?cluster=other", 404, "other"},
  };
  for (const auto& [query, status, reason] : table) {
    const auto answer = ask(query);
    EXPECT_EQ(answer.status, status) << query;
    EXPECT_THAT(answer.body, HasSubstr(reason)) << query;
  }
  EXPECT_EQ(ask("?cluster=prod").status, 200) << "what works now";
}

}  // namespace
}  // namespace etcdmon::api
