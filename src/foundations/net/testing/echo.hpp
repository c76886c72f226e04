// net/testing/echo.hpp: a handler for tests of the HTTP server.
#pragma once

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

#include "async/event.hpp"
#include "net/body_stream.hpp"
#include "net/event_sink.hpp"
#include "net/http_server.hpp"

namespace etcdmon::net::test {

class TwoPieces final : public BodyStream {
 public:
  explicit TwoPieces(bool fails) : fails_(fails) {}
  std::optional<std::string> next() override {
    if (++asked_ <= 2) return asked_ == 1 ? "first " : "and the second";
    return fails_ ? std::nullopt : std::optional<std::string>("");
  }

 private:
  bool fails_;
  int asked_ = 0;
};

// Answers with the request's data; "/big", "/pieces", "/events" and "/throw" are special, "/hold"
// waits.
struct Echo {
  async::Event release;
  async::Event asked;
  std::string last_remote;
  bool last_loopback = false;
  std::shared_ptr<EventSink> events = std::make_shared<EventSink>(1U << 20U);

  Task<Response> handle(const Request& request) {
    last_remote = request.remote;
    last_loopback = request.loopback;
    asked.set();
    Response response;
    response.content_type = "text/plain";
    if (request.path == "/throw") throw std::logic_error("on purpose");
    if (request.path == "/hold") co_await release.wait();
    if (request.path == "/events") response.events = events;
    if (request.path.starts_with("/pieces")) {
      response.stream = std::make_shared<TwoPieces>(request.path == "/pieces/failing");
    } else if (request.path == "/big") {
      response.shared_body = std::make_shared<const std::string>(std::string(8U << 20U, 'x'));
    } else {
      response.body = request.method + " " + request.path + " " + request.body;
    }
    co_return response;
  }

  HttpServer::Handler handler() {
    return [this](const Request& request) { return handle(request); };
  }
};

}  // namespace etcdmon::net::test
