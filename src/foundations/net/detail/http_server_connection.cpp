#include "net/detail/http_server_connection.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <exception>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "base/units.hpp"
#include "net/body_stream.hpp"
#include "net/detail/response_memory.hpp"
#include "net/detail/tls_server_stream.hpp"
#include "os/socket.hpp"

namespace etcdmon::net::detail {

namespace {

using std::chrono::steady_clock;

constexpr std::size_t kMaxCopied = 32U << 10U;  // larger bodies are sent without copying
constexpr std::size_t kFlushSize = 64U << 10U;  // of collected responses to pipelined requests
constexpr std::size_t kWriteQuantum = 64U << 10U;
constexpr std::size_t kMaxDiscarded = 2U << 20U;
constexpr std::chrono::seconds kCloseTimeout{2};

std::span<const std::byte> bytes_of(std::string_view text) {
  return std::as_bytes(std::span(text));
}

// However the response ends, the sender of the events is notified.
struct EndEvents {
  EventSink* events;
  ~EndEvents() {
    if (events != nullptr) events->end();
  }
};

}  // namespace

std::string_view HttpServerState::date() {
  const std::time_t second = std::time(nullptr);
  if (second != date_second_) {
    date_second_ = second;
    date_ = to_http_date(WallTime(std::chrono::seconds(second)));
  }
  return date_;
}

std::string HttpServerState::next_request_id() {
  return fmt::format("{:x}-{:x}", started_, ++requests);
}

HttpServerConnection::HttpServerConnection(HttpServerState& server, std::unique_ptr<Stream> stream,
                                           bool loopback, Admission admission)
    : server_(server),
      stream_(std::move(stream)),
      admission_(admission),
      client_{.address = stream_->peer_address(), .loopback = loopback},
      parser_({.header = server.options.max_header, .body = server.options.max_body}),
      position_(server.connections.insert(server.connections.end(), this)) {
  server_.no_connections.reset();
  ++(admission_ == Admission::kAccepted ? server_.accepted : server_.rejected);
}

HttpServerConnection::~HttpServerConnection() {
  server_.body_bytes -= request_.body_bytes;
  --(admission_ == Admission::kAccepted ? server_.accepted : server_.rejected);
  server_.connections.erase(position_);
  if (server_.connections.empty()) server_.no_connections.set();
}

Task<> HttpServerConnection::run() {
  return admission_ == Admission::kAccepted ? serve() : reject();
}

Task<> HttpServerConnection::serve() {
  bool keep_open = true;
  while (keep_open && !closed_) {
    if (!request_.in_progress && parser_.started()) {
      request_.in_progress = true;
      request_.began = steady_clock::now();
    }
    switch (parser_.step()) {
      case HttpRequestParser::Step::kNeedMore:
        keep_open = co_await read_more();
        break;
      case HttpRequestParser::Step::kComplete:
        keep_open = co_await respond();
        // Lets other connections run between two requests of a client that sends many.
        if (keep_open && parser_.unparsed()) co_await async::yield();
        break;
      case HttpRequestParser::Step::kRefused:
        append(problem(parser_.refusal().status, parser_.refusal().detail), false);
        co_await close_gracefully();
        keep_open = false;
        break;
    }
  }
}

Task<> HttpServerConnection::reject() {
  auto response = problem(
      503, fmt::format("too many connections: the limit is {}", server_.options.max_connections));
  response.headers.push_back({"Retry-After", "1"});
  append(response, false);
  co_await close_gracefully();
}

// Sends all responses before waiting, since the client may wait for them.
Task<bool> HttpServerConnection::read_more() {
  update_body_size();
  if (request_.body_bytes > 0 && server_.body_bytes > server_.options.max_bodies) {
    append(problem(503, fmt::format("too many request bodies at once: the limit is {} bytes",
                                    server_.options.max_bodies)),
           false);
    co_await close_gracefully();
    co_return false;
  }
  if (parser_.header_done() && parser_.expects_continue() &&
      !std::exchange(request_.sent_continue, true)) {
    output_ += "HTTP/1.1 100 Continue\r\n\r\n";
  }
  if (!output_.empty()) {
    const bool sent = co_await flush();
    if (!sent) co_return false;
  }
  if (!request_.in_progress && server_.stopping) co_return false;
  start_reading();
  co_return co_await read();
}

void HttpServerConnection::start_reading() {
  const auto& options = server_.options;
  if (request_.in_progress) {
    if (parser_.header_done())
      return start(Phase::kReadingBody, request_.began, options.request_timeout);
    return start(Phase::kReadingHeader, request_.began, options.header_timeout);
  }
  // A new connection has less time than one that is kept after a request.
  const bool fresh = request_.began == SteadyTime{};
  start(Phase::kIdle, steady_clock::now(), fresh ? options.header_timeout : options.idle_timeout);
}

Task<bool> HttpServerConnection::read() {
  for (;;) {
    co_await stream_->wait_readable();
    if (closed_) co_return false;
    const auto result = stream_->try_read(parser_.room());
    switch (result.status) {
      case IoResult::Status::kOk:
        parser_.filled(result.bytes);
        co_return true;
      case IoResult::Status::kWouldBlock:
        break;
      case IoResult::Status::kEnd:
      case IoResult::Status::kError:
        co_return false;
    }
  }
}

Task<bool> HttpServerConnection::respond() {
  update_body_size();
  Request& request = parser_.request();
  request.id = request_id_of(request);
  if (request.id.empty()) request.id = server_.next_request_id();
  request.remote = client_.address;
  // By default nginx forwards requests as HTTP/1.0 without a header that says so.
  request.loopback = client_.loopback;
  request.tls = server_.options.tls != nullptr;
  request.certificate_name = client_name(*stream_);
  request.deadline = request_.began + server_.options.request_timeout;
  start(Phase::kHandling, request_.began, server_.options.request_timeout);

  Response response = co_await handle(request);
  const EndEvents end_events{response.events.get()};
  if (closed_) co_return false;
  // HTTP/1.0 has no chunks.
  const bool ends_by_closing = response.events || (response.stream && parser_.http10());
  const bool keep = parser_.keep_alive() && !server_.stopping && !ends_by_closing;
  bool sends_large_body = request.method != "HEAD" && response.bytes().size() > kMaxCopied &&
                          !has_no_body(response.status);
  if (sends_large_body && !reserve_memory(response.bytes())) {
    response = problem(503, fmt::format("too many large responses at once: the limit is {} bytes",
                                        server_.options.max_response_memory));
    response.headers.push_back({"Retry-After", "1"});
    sends_large_body = false;
  }
  append(response, keep);
  if (sends_large_body || response.stream || !keep || output_.size() > kFlushSize) {
    const bool sent = co_await flush();
    if (!sent) co_return false;
  }
  if (sends_large_body) {
    const bool sent = co_await write(response.bytes());
    large_body_ = {};
    if (!sent) co_return false;
  }
  if (response.stream && request.method != "HEAD") {
    const bool sent = co_await send_body(*response.stream);
    if (!sent) co_return false;
  }
  if (response.events && request.method != "HEAD") {
    co_await stream_events(*response.events);
    co_return false;
  }
  parser_.next();
  update_body_size();
  request_.in_progress = false;
  request_.sent_continue = false;
  // Unread bytes would make the kernel reset the connection before the client has read the
  // response.
  if (!keep && parser_.unparsed()) co_await close_gracefully();
  co_return keep;
}

// Limits the memory that clients can use by requesting large responses and reading them slowly.
bool HttpServerConnection::reserve_memory(std::string_view body) {
  std::vector<HttpServerConnection*> connections;
  std::vector<LargeResponse> responses;
  for (auto* connection : server_.connections) {
    if (connection->large_body_.empty()) continue;
    connections.push_back(connection);
    responses.push_back({connection->large_body_, connection->stalled_since()});
  }
  const auto& options = server_.options;
  const auto slow = connections_to_drop(responses, body, options.max_response_memory,
                                        steady_clock::now() - options.evictable_after);
  if (!slow) return false;
  for (const auto i : *slow) connections[i]->evict();
  large_body_ = body;
  return true;
}

Task<Response> HttpServerConnection::handle(const Request& request) {
  std::string what;
  try {
    co_return co_await server_.handler(request);
  } catch (const std::exception& exception) {
    if (async::is_cancelled(std::current_exception())) throw;
    what = exception.what();
  }
  server_.logger.error("a request handler threw an exception; this is a bug",
                       {{"request_id", request.id},
                        {"method", request.method},
                        {"path", request.path},
                        {"exception", what}});
  co_return problem(500,
                    "internal error in etcd-monitor; see its log for request id " + request.id);
}

// Only the path, since a query may contain a secret. It may be missing if the request was refused
// before it was complete.
void HttpServerConnection::log_access(const Request& request, const Response& response) const {
  const auto began = request_.began == SteadyTime{} ? steady_clock::now() : request_.began;
  const std::chrono::duration<double, std::milli> took = steady_clock::now() - began;
  server_.logger.write(server_.options.access_level, "http request",
                       {{"method", request.method},
                        {"path", request.path},
                        {"status", response.status},
                        {"bytes", response.bytes().size()},
                        {"took_ms", took.count()},
                        {"remote", client_.address},
                        {"request_id", request.id}});
}

Task<bool> HttpServerConnection::send_body(BodyStream& body) {
  // A turn of a busy loop takes long, so one piece a turn would be slower than clients wait.
  constexpr std::chrono::milliseconds kSlice{5};
  auto slice_end = steady_clock::now() + kSlice;
  while (auto piece = body.next()) {
    const bool is_last = piece->empty();
    if (!parser_.http10()) piece = fmt::format("{:x}\r\n{}\r\n", piece->size(), *piece);
    const bool sent = co_await write(*piece);
    if (!sent || is_last) co_return sent;
    if (steady_clock::now() < slice_end) continue;
    co_await async::yield();
    slice_end = steady_clock::now() + kSlice;
  }
  co_return false;
}

Task<> HttpServerConnection::stream_events(EventSink& events) {
  std::vector<Task<>> both;
  both.push_back(send_events(events));
  both.push_back(wait_for_client_end(events));
  co_await async::when_all(std::move(both));
}

// Before the text is taken: what is published meanwhile is sent together.
Task<> HttpServerConnection::wait_for_event_turn() {
  const auto turn = co_await server_.event_turns.acquire(Deadline::max());
  co_await async::yield();
}

Task<> HttpServerConnection::send_events(EventSink& events) {
  while (!closed_) {
    co_await wait_for_event_turn();
    if (const auto text = events.take()) {
      const bool sent = co_await write(*text);
      if (!sent) break;
    } else if (events.ended() || server_.stopping) {
      break;
    } else {
      start(Phase::kStreaming, steady_clock::now(), {});
      events.changed().reset();
      co_await events.changed().wait();
    }
  }
  close();  // wakes wait_for_client_end() too
}

Task<> HttpServerConnection::wait_for_client_end(EventSink& events) {
  std::array<std::byte, 512> discarded;
  std::size_t left = kMaxDiscarded;
  while (!closed_ && left > 0) {
    co_await stream_->wait_readable();
    if (closed_) break;
    const auto result = stream_->try_read(discarded);
    if (result.status == IoResult::Status::kOk) {
      left -= std::min(left, result.bytes);
    } else if (result.status != IoResult::Status::kWouldBlock) {
      break;
    }
  }
  close();
  events.end();  // wakes send_events()
}

void HttpServerConnection::append(const Response& response, bool keep_alive) {
  ++server_.counts.responses[std::min<std::size_t>(
      static_cast<std::size_t>(std::max(response.status, 0)) / 100,
      server_.counts.responses.size() - 1)];
  auto& id = parser_.request().id;
  if (id.empty())
    id = server_.next_request_id();  // the request was rejected before it was complete
  append_response_head(output_, response,
                       {.keep_alive = keep_alive,
                        .http10 = parser_.http10(),
                        .date = server_.date(),
                        .more = server_.header_lines,
                        .request_id = id});
  if (server_.logger.enabled(server_.options.access_level)) log_access(parser_.request(), response);
  const auto body = response.bytes();
  if (has_no_body(response.status) || response.events || parser_.request().method == "HEAD") return;
  if (body.size() <= kMaxCopied) output_ += body;
}

Task<bool> HttpServerConnection::flush() {
  const bool sent = co_await write(output_);
  output_.clear();
  co_return sent;
}

Task<bool> HttpServerConnection::write(std::string_view bytes) {
  std::size_t quantum = 0;
  start(Phase::kWriting, steady_clock::now(), server_.options.write_timeout);
  while (!bytes.empty()) {
    if (closed_) co_return false;
    const auto result = stream_->try_write(bytes_of(bytes));
    switch (result.status) {
      case IoResult::Status::kOk:
        bytes.remove_prefix(result.bytes);
        server_.counts.bytes_sent += result.bytes;
        quantum += result.bytes;
        if (quantum >= kWriteQuantum) {
          quantum = 0;
          // Yields, since a client that reads as fast as the server writes would block the loop.
          co_await async::yield();
          start(Phase::kWriting, steady_clock::now(), server_.options.write_timeout);
        }
        continue;
      case IoResult::Status::kWouldBlock:
        break;
      case IoResult::Status::kEnd:
      case IoResult::Status::kError:
        co_return false;
    }
    co_await stream_->wait_writable();
  }
  co_return true;
}

// If the client is still sending, closing the socket would reset the connection and discard the
// last response. Therefore only the sending side is closed, and input is read until the client
// closes too. Over TLS the client recognises the end by the response's length.
Task<> HttpServerConnection::close_gracefully() {
  if (!output_.empty()) {
    const bool sent = co_await flush();
    if (!sent) co_return;
  }
  if (closed_) co_return;
  if (!stream_->is_tls()) os::shut_down_sending(stream_->native_handle());
  start(Phase::kClosing, steady_clock::now(), kCloseTimeout);
  std::array<std::byte, 4096> discarded;
  std::size_t left = kMaxDiscarded;
  while (!closed_ && left > 0) {
    const auto result = stream_->try_read(discarded);
    if (result.status == IoResult::Status::kOk) {
      left -= std::min(left, result.bytes);
    } else if (result.status != IoResult::Status::kWouldBlock) {
      co_return;
    } else {
      co_await stream_->wait_readable();
    }
  }
}

void HttpServerConnection::start(Phase phase, SteadyTime began, std::chrono::milliseconds timeout) {
  activity_ = {.phase = phase, .began = began, .deadline = began + timeout};
}

void HttpServerConnection::update_body_size() {
  const auto now = parser_.request().body.size();
  server_.body_bytes += now - request_.body_bytes;
  request_.body_bytes = now;
}

void HttpServerConnection::check_timeout(SteadyTime now) {
  // Clients of the event stream may stay connected without limit.
  if (!closed_ && activity_.phase != Phase::kStreaming && now >= activity_.deadline) evict();
}

SteadyTime HttpServerConnection::stalled_since() const {
  const bool server_works =
      activity_.phase == Phase::kHandling || activity_.phase == Phase::kStreaming;
  return closed_ || server_works || admission_ != Admission::kAccepted ? SteadyTime::max()
                                                                       : activity_.began;
}

void HttpServerConnection::evict() {
  // Before the deadline if other clients need the connection.
  const auto waited = std::min(steady_clock::now(), activity_.deadline) - activity_.began;
  const auto time = format_duration(std::chrono::ceil<std::chrono::milliseconds>(waited));
  switch (activity_.phase) {
    case Phase::kStreaming:
    case Phase::kIdle:
    case Phase::kClosing:
      return close();
    case Phase::kReadingHeader:
    case Phase::kReadingBody:
      return send_and_close(
          problem(408, fmt::format("the request did not arrive within {}", time)));
    case Phase::kHandling:
      return send_and_close(problem(504, fmt::format("no response within {}", time)));
    case Phase::kWriting:
      ++server_.counts.timeouts;
      return close();
  }
}

void HttpServerConnection::close_if_idle() {
  if (activity_.phase == Phase::kIdle || activity_.phase == Phase::kStreaming ||
      activity_.phase == Phase::kClosing)
    close();
}

void HttpServerConnection::send_and_close(const Response& response) {
  ++server_.counts.timeouts;
  append(response, false);
  const auto result = stream_->try_write(bytes_of(output_));
  if (result.status == IoResult::Status::kOk) server_.counts.bytes_sent += result.bytes;
  close();
}

void HttpServerConnection::close() {
  closed_ = true;
  large_body_ = {};  // its memory is freed in the next iteration of the loop
  stream_->close();
}

}  // namespace etcdmon::net::detail
