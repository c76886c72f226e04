#include "collect/port_check.hpp"

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::WrongPort;

const Error kSpeaksHttp1{ErrorCode::kUnavailable, "the server uses HTTP/1", Cause::kProtocol};
const Error kPortIsClosed{ErrorCode::kUnavailable, "connection refused", Cause::kRefused};

TEST(PortCheck, ReadsTheClientUrlFromThePeerPort) {
  const std::string a = R"({"peerURLs":["http://a:2380"],"clientURLs":["https://a:4001"]})";
  const std::string b = R"({"peerURLs":["http://b:2380"],"clientURLs":["https://b:4002"]})";
  const auto peer = [](const char* url) { return WrongPort{WrongPort::Kind::kPeer, url}; };
  const struct {
    std::string url;
    std::string page;
    std::optional<WrongPort> port;
  } table[] = {{"b:2380", "[" + a + "," + b + "]", peer("https://b:4002")},
               {"localhost:2380", "[" + a + "]", peer("https://a:4001")},
               {"localhost:2380", "[" + a + "," + b + "]", peer("")},
               {"a:2380", R"([{"peerURLs":["http://a:2380"],"clientURLs":[7,""]}])", peer("")},
               {"a:2380", R"([1,{"peerURLs":"x"}])", std::nullopt},
               {"a:2380", "<html>", std::nullopt}};
  for (const auto& row : table) {
    EXPECT_EQ(read_peer_port(row.url, row.page), row.port) << row.page;
    if (!row.port) continue;
    EXPECT_EQ(model::wrong_port_of(row.port->as_error().reason), WrongPort{row.port->kind});
  }
}

TEST(PortCheck, AsksRarelyAndNeverAtAClientPort) {
  PortCheck check;
  const SteadyTime now{1h};
  EXPECT_FALSE(check.on_failure("a:2381", kPortIsClosed, now));
  EXPECT_TRUE(check.on_failure("a:2381", kSpeaksHttp1, now));
  EXPECT_FALSE(check.on_failure("a:2381", kSpeaksHttp1, now + 29s));
  EXPECT_TRUE(check.on_failure("a:2381", kSpeaksHttp1, now + 30s));
  check.on_answer("a:2379");
  EXPECT_FALSE(check.on_failure("a:2379", kSpeaksHttp1, now));
}

TEST(PortCheck, ExplainsOnlyTheErrorsOfThatPort) {
  PortCheck check;
  check.set_result("a:2381", WrongPort{});
  const auto shown = [&check](const std::string& url, const Error& error) {
    model::Observation seen;
    seen.endpoints = {{url, {}, {}, error, true}};
    auto& member = seen.members.emplace_back();
    member.endpoint = "http://" + url;
    member.connection.last_error = error;
    check.describe(seen);
    EXPECT_EQ(member.connection.last_error->message, seen.endpoints[0].last_error->message);
    return model::wrong_port_of(seen.endpoints[0].last_error->reason);
  };
  EXPECT_EQ(shown("a:2381", kSpeaksHttp1), WrongPort{});
  EXPECT_EQ(shown("a:2381", kPortIsClosed), std::nullopt);
  EXPECT_EQ(shown("b:2381", kSpeaksHttp1), std::nullopt);
}

}  // namespace
}  // namespace etcdmon::collect
