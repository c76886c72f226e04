// net/http_get_client.hpp: a small HTTP/1.1 GET client with a persistent connection, for scrapes.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/units.hpp"
#include "net/stream.hpp"

namespace etcdmon::net {

struct HttpUrl {
  Endpoint endpoint;
  std::string target = "/";  ///< path and query
};
/// "http://127.0.0.1:2381/metrics"; the default port is 80 or 443. Errors: kInvalidArgument. User
/// info and fragments are refused.
Result<HttpUrl> parse_http_url(std::string_view text);

struct HttpGetClientOptions {
  HttpUrl url;
  std::shared_ptr<TlsContext> tls{};  ///< required for https
  Bytes max_body{16U << 20U};         ///< larger responses are refused
  bool resume = true;                 ///< TLS: see ConnectOptions
};

/// Fetches one URL repeatedly. Requests identity encoding; supports Content-Length, chunked and
/// until-close bodies; keeps the connection, and opens a new one at once if the kept one is closed.
/// After the first response, SO_RCVLOWAT turns the many small chunks of etcd into one wake-up.
///
/// Threads:  the loop only; one get() at a time. Cancel:   get() ends with operation_aborted; the
/// next one opens a new connection.
class HttpGetClient {
 public:
  HttpGetClient(Resolver& resolver, HttpGetClientOptions options);
  ~HttpGetClient();
  HttpGetClient(const HttpGetClient&) = delete;
  HttpGetClient& operator=(const HttpGetClient&) = delete;

  /// Returns a body's memory to the buffers that all clients of this thread share, so that a
  /// thousand members do not keep a page each.
  struct ReturnBody {
    void operator()(std::string* body) const;
  };

  struct Answer {
    int status = 0;
    std::string_view body;  ///< valid while this Answer exists
    std::unique_ptr<std::string, ReturnBody> storage;
  };
  /// Any status is a result. Errors: as Stream::connect; kResourceExhausted above max_body;
  /// kInternal with Cause::kProtocol if it is not HTTP; kDeadlineExceeded with Cause::kTimeout;
  /// kUnavailable with Cause::kReset if the response is incomplete.
  Task<Result<Answer>> get(Deadline deadline);
  /// The same for another path of the server, on the same connection.
  Task<Result<Answer>> get(std::string target, Deadline deadline);
  /// Closes the kept connection.
  void close();
  /// The server's certificate chain from the last handshake, also a failed one; empty without TLS.
  const std::vector<Certificate>& peer_certificates() const;

 private:
  class Connection;
  std::unique_ptr<Connection> connection_;
};

}  // namespace etcdmon::net
