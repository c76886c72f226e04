// rpc/detail/testing/http2_session_pair.hpp: connects an Http2Session with a test server in memory.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "rpc/detail/testing/http2_test_server.hpp"
#include "rpc/http2_session.hpp"

namespace etcdmon::rpc::test {

/// An exchange that its destructor cancels. Counts the calls of ready().
template <class Base>
struct Counting final : Base {
  ~Counting() override {
    if (session != nullptr) session->cancel(*this);
  }
  void ready() override { ++ready_calls; }

  int ready_calls = 0;
  Http2Session* session = nullptr;
};
using TestUnary = Counting<UnaryExchange>;
using TestStream = Counting<StreamExchange>;

inline Http2SessionOptions test_options() {
  Http2SessionOptions options;
  options.authority = "etcd-1:2379";
  options.user_agent = "test";
  return options;
}

class Http2SessionPair {
 public:
  explicit Http2SessionPair(Http2SessionOptions options = test_options(),
                            Http2TestServerOptions server_options = {})
      : session(std::move(options)), server(server_options) {}
  ~Http2SessionPair() {
    session.end(Error{ErrorCode::kCancelled, "test is over", Cause::kLocal});
    notify_ready();
  }

  /// Opens the session and waits until it is up.
  void connect() {
    session.open(now, now + std::chrono::seconds(5));
    run();
  }
  void to_server() {
    std::string bytes;
    session.produce(bytes, 1U << 20U, now);
    server.receive(bytes);
  }
  void to_client(std::string_view bytes) {
    session.receive(std::as_bytes(std::span(bytes)), now);
    notify_ready();
  }
  /// Exchanges bytes until neither side has output.
  void run() {
    for (;;) {
      std::string bytes;
      session.produce(bytes, 1U << 20U, now);
      server.receive(bytes);
      const auto response = server.output();
      if (!response.empty()) session.receive(std::as_bytes(std::span(response)), now);
      notify_ready();
      if (bytes.empty() && response.empty()) return;
    }
  }
  void notify_ready() {
    while (auto* exchange = session.next_ready()) exchange->ready();
  }
  void advance(std::chrono::nanoseconds time) {
    now += time;
    if (session.next_deadline() <= now) session.expire(now);
    notify_ready();
  }

  void submit(TestUnary& call, std::string_view path = "/test.Service/Method",
              std::string_view request = "request") {
    call.path = path;
    call.request = request;
    call.session = &session;
    session.submit(call, now);
  }
  void submit(TestStream& stream, std::optional<std::string> first = std::nullopt,
              Http2Session::HalfClose half_close = Http2Session::HalfClose::kNo) {
    stream.path = "/test.Service/Stream";
    stream.session = &session;
    session.submit(stream, std::move(first), half_close, now);
  }

  SteadyTime now{std::chrono::seconds(1'000)};
  Http2Session session;
  Http2TestServer server;
};

}  // namespace etcdmon::rpc::test
