#include "api/http/cors_and_compression.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/http/http_router.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/inflated.hpp"
#include "async/when_all.hpp"
#include "net/testing/loop.hpp"

namespace etcdmon::api {
namespace {

std::string header(const net::Response& response, std::string_view name) {
  std::string all;
  for (const auto& field : response.headers) {
    if (field.name == name) all += (all.empty() ? "" : ", ") + field.value;
  }
  return all;
}

struct CorsAndCompressionTest : testing::Test {
  net::Response ask(std::vector<net::HttpField> headers, std::string method = "GET") {
    net::Request request;
    request.method = std::move(method);
    request.headers = std::move(headers);
    return test::answer_of(front->handle(request));
  }
  std::unique_ptr<CorsAndCompression> with(std::vector<std::string> origins) {
    return std::make_unique<CorsAndCompression>(std::move(origins), [this](const net::Request&) {
      ++asked;
      return answered(response);
    });
  }

  int asked = 0;
  net::Response response;
  std::unique_ptr<CorsAndCompression> front = with({});
};

TEST_F(CorsAndCompressionTest, CompressesIfTheClientAcceptsIt) {
  for (int i = 0; i < 20'000; ++i) response.body += std::to_string(i);
  response.headers = {{"ETag", "\"1-2\""}};
  const auto zipped = ask({{"Accept-Encoding", "br, gzip;q=0.5"}});
  EXPECT_EQ(header(zipped, "Content-Encoding"), "gzip");
  EXPECT_EQ(header(zipped, "Vary"), "Accept-Encoding");
  EXPECT_EQ(header(zipped, "ETag"), "W/\"1-2\"");
  EXPECT_LT(zipped.bytes().size(), response.body.size() / 2);
  EXPECT_EQ(test::inflated(zipped.bytes()), response.body);
}

TEST_F(CorsAndCompressionTest, LeavesOtherResponsesUnchanged) {
  response.body = std::string(5'000, 'x');
  for (const auto* accepted : {"", "br", "identity", "gzip;q=0", "gzip; q=0.000", "gzipped"}) {
    EXPECT_EQ(ask({{"Accept-Encoding", accepted}}).bytes(), response.body) << accepted;
  }
  response.headers = {{"Content-Encoding", "br"}};
  EXPECT_EQ(ask({{"Accept-Encoding", "gzip"}}).bytes(), response.body);
  response.headers.clear();
  response.body.resize(100);
  EXPECT_EQ(ask({{"Accept-Encoding", "gzip"}}).bytes(), response.body);
}

TEST_F(CorsAndCompressionTest, CompressesASharedPageOnce) {
  response.shared_body = std::make_shared<const std::string>(5'000, 'x');
  const auto first = ask({{"Accept-Encoding", "gzip"}});
  EXPECT_EQ(ask({{"Accept-Encoding", "gzip"}}).shared_body, first.shared_body);
  response.shared_body = std::make_shared<const std::string>(5'000, 'y');
  EXPECT_EQ(test::inflated(ask({{"Accept-Encoding", "gzip"}}).bytes()), *response.shared_body);
}

TEST_F(CorsAndCompressionTest, CompressesASharedPageOnceForConcurrentRequests) {
  std::string page;
  for (std::size_t i = 0; page.size() < 8U << 20U; ++i) page += std::to_string(i * 7919);
  response.shared_body = std::make_shared<const std::string>(std::move(page));
  net::Request request;
  request.method = "GET";
  request.headers = {{"Accept-Encoding", "gzip"}};
  std::vector<Task<net::Response>> all;
  for (int i = 0; i < 3; ++i) all.push_back(front->handle(request));
  Loop loop{1};
  const auto answers = net::test::run(loop, async::when_all(std::move(all)));
  EXPECT_LT(answers[0].bytes().size(), response.shared_body->size());
  for (const auto& answer : answers) EXPECT_EQ(answer.shared_body, answers[0].shared_body);
}

TEST_F(CorsAndCompressionTest, AllowsConfiguredOriginsToRead) {
  const std::vector<net::HttpField> from = {{"Origin", "https://board.example"}};
  constexpr const char* kAllow = "Access-Control-Allow-Origin";
  EXPECT_EQ(header(ask(from), kAllow), "");
  front = with({"https://board.example"});
  EXPECT_EQ(header(ask(from), kAllow), "https://board.example");
  EXPECT_EQ(header(ask(from), "Vary"), "Origin");
  EXPECT_EQ(header(ask({}), "Vary"), "Origin") << "caches must distinguish the origins";
  EXPECT_EQ(header(ask({{"Origin", "https://evil.example"}}), kAllow), "");
  front = with({"*"});
  EXPECT_EQ(header(ask({{"Origin", "https://any.example"}}), kAllow), "https://any.example");
}

TEST_F(CorsAndCompressionTest, APreflightAllowsOnlyReading) {
  const std::vector<net::HttpField> preflight = {{"Origin", "https://board.example"},
                                                 {"Access-Control-Request-Method", "POST"}};
  front = with({"https://board.example"});
  const auto allowed = ask(preflight, "OPTIONS");
  EXPECT_EQ(allowed.status, 204);
  EXPECT_EQ(header(allowed, "Access-Control-Allow-Methods"), "GET, HEAD");
  EXPECT_EQ(asked, 0);
  front = with({});
  ask(preflight, "OPTIONS");
  EXPECT_EQ(asked, 1);
}

}  // namespace
}  // namespace etcdmon::api
