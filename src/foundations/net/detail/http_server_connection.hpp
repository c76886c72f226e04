// net/detail/http_server_connection.hpp: one connection of the HTTP server, and the state that all
// connections share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <list>
#include <memory>
#include <string>
#include <string_view>

#include "async/event.hpp"
#include "async/semaphore.hpp"
#include "net/event_sink.hpp"
#include "net/http_request_parser.hpp"
#include "net/http_server.hpp"
#include "net/stream.hpp"

namespace etcdmon::net::detail {

class HttpServerConnection;

/// Shared by all connections of a server. Threads: the loop only.
struct HttpServerState {
  HttpServerOptions options;
  HttpServer::Handler handler;
  Logger logger;
  HttpServerCounts counts;
  std::list<HttpServerConnection*> connections;
  async::Event no_connections;  ///< set while `connections` is empty
  std::size_t accepted = 0;     ///< connections whose requests are handled
  std::size_t rejected = 0;     ///< connections that only get a 503
  std::size_t body_bytes = 0;   ///< of all current requests
  std::uint64_t requests = 0;   ///< the number of request ids that were generated
  bool stopping = false;
  std::string header_lines;  ///< of every response
  /// Event streams that may send in one turn of the loop. Requests must not wait for all of them.
  async::Semaphore event_turns{16};

  /// The value of the Date header, updated once a second.
  std::string_view date();
  /// An id for a request without X-Request-Id. Unique also after a restart.
  std::string next_request_id();

 private:
  std::time_t date_second_ = 0;
  std::string date_;
  const std::time_t started_ = std::time(nullptr);
};

/// kRejected: the server has too many connections, so the client gets a 503.
enum class Admission : std::uint8_t { kAccepted, kRejected };

/// Reads requests, calls the handler and writes responses until the connection ends.
///
/// Threads:  the loop only.
/// Lifetime: a local variable of the coroutine that calls run().
class HttpServerConnection {
 public:
  HttpServerConnection(HttpServerState& server, std::unique_ptr<Stream> stream, bool loopback,
                       Admission admission);
  ~HttpServerConnection();
  HttpServerConnection(const HttpServerConnection&) = delete;
  HttpServerConnection& operator=(const HttpServerConnection&) = delete;

  Task<> run();

  /// Ends the connection if its current phase has timed out.
  void check_timeout(SteadyTime now);
  /// Since when the server waits for the client; SteadyTime::max(): it does not.
  SteadyTime stalled_since() const;
  /// Closes the connection, after a 408 or 504 if the request has no response yet.
  void evict();
  /// Closes the connection unless a request or a response is in progress. Event streams are closed.
  void close_if_idle();

 private:
  enum class Phase : std::uint8_t {
    kIdle,
    kReadingHeader,
    kReadingBody,
    kHandling,
    kWriting,
    kStreaming,  ///< waits for events to send
    kClosing     ///< waits for the client to close its side
  };
  struct Client {
    std::string address;
    bool loopback = false;
  };
  struct Activity {
    Phase phase = Phase::kIdle;
    SteadyTime began;
    SteadyTime deadline;
  };
  struct RequestProgress {
    SteadyTime began;  ///< when the first byte was received
    std::size_t body_bytes = 0;
    bool in_progress = false;
    bool sent_continue = false;
  };

  Task<> serve();
  Task<> reject();
  Task<bool> read_more();
  Task<bool> read();
  Task<bool> respond();
  Task<Response> handle(const Request& request);
  Task<bool> send_body(BodyStream& body);
  Task<> stream_events(EventSink& events);
  Task<> wait_for_event_turn();
  Task<> send_events(EventSink& events);
  Task<> wait_for_client_end(EventSink& events);
  Task<bool> write(std::string_view bytes);
  Task<bool> flush();
  Task<> close_gracefully();

  void start(Phase phase, SteadyTime began, std::chrono::milliseconds timeout);
  void start_reading();
  /// False: too much memory is in use for slow clients, and none of them can be evicted.
  bool reserve_memory(std::string_view body);
  void append(const Response& response, bool keep_alive);
  void log_access(const Request& request, const Response& response) const;
  void send_and_close(const Response& response);
  void update_body_size();
  void close();

  HttpServerState& server_;
  std::unique_ptr<Stream> stream_;
  const Admission admission_;
  const Client client_;
  HttpRequestParser parser_;
  std::string output_;
  Activity activity_;
  RequestProgress request_;
  std::string_view large_body_;  ///< of the current response, if it is sent without copying
  bool closed_ = false;
  std::list<HttpServerConnection*>::iterator position_;  ///< in HttpServerState::connections
};

}  // namespace etcdmon::net::detail
