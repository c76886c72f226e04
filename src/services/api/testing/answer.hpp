// api/testing/answer.hpp: runs a request handler in a unit test.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "async/testing/run.hpp"
#include "async/when_all.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api::test {

// One for all tests: a pool thread that has answered may still refer to the loop.
inline Loop& test_loop() {
  static Loop loop{1};
  return loop;
}

/// `target`: path and query, "/api/v1/rules?rule=Partition".
inline net::Request request_to(std::string method, const std::string& target,
                               std::string body = {}) {
  net::Request request;
  request.method = std::move(method);
  request.target = target;
  request.body = std::move(body);
  EXPECT_TRUE(net::parse_target(target, request.path, request.query)) << target;
  return request;
}

inline net::Response answer_of(Task<net::Response> task) {
  return async::test::run(test_loop(), std::move(task));
}

/// Of requests that run at the same time.
inline std::vector<net::Response> answers_of(std::vector<Task<net::Response>> tasks) {
  return async::test::run(test_loop(), async::when_all(std::move(tasks)));
}

}  // namespace etcdmon::api::test
