// net/http_request_parser.hpp: parses HTTP/1.1 requests, without a socket.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "net/http_server_message.hpp"

namespace etcdmon::net {

/// Parses the requests of one connection one after the other: pass bytes in any split and call
/// step() until it needs more. The limits bound its memory. Pipelined requests wait until next().
///
/// Refuses ambiguous requests: a transfer coding other than "chunked", a length beside it, a
/// missing or second Host, bare line feeds.
///
/// Threads: one at a time.
class HttpRequestParser {
 public:
  struct Limits {
    std::size_t header = 64U << 10U;  ///< request line and fields, or chunk extensions and trailers
    std::size_t fields = 100;
    std::size_t body = 1U << 20U;
  };
  enum class Step : std::uint8_t { kNeedMore, kComplete, kRefused };

  explicit HttpRequestParser(Limits limits);
  ~HttpRequestParser();
  HttpRequestParser(const HttpRequestParser&) = delete;
  HttpRequestParser& operator=(const HttpRequestParser&) = delete;

  /// The buffer for the next bytes, never empty; then call filled() with their number.
  std::span<std::byte> room();
  void filled(std::size_t bytes);

  /// Parses the available bytes. kComplete and kRefused remain until next(), which must not follow
  /// kRefused.
  Step step();
  /// Discards the complete request; following bytes are the start of the next one.
  void next();

  /// A request has begun and is incomplete.
  bool started() const;
  bool unparsed() const;  ///< bytes are waiting for step()
  bool header_done() const;
  /// The client waits for "100 Continue" before it sends the body.
  bool expects_continue() const;

  Request& request();       ///< with kComplete; filled as far as parsed before
  bool keep_alive() const;  ///< with kComplete
  bool http10() const;

  struct Refusal {
    int status = 400;
    std::string detail;
  };
  const Refusal& refusal() const;  ///< with kRefused

 private:
  class Message;
  Step refuse(int status, std::string detail);
  void skip_empty_lines();

  Limits limits_;
  std::unique_ptr<Message> message_;
  std::string buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::size_t header_bytes_ = 0;
  Refusal refusal_;
};

}  // namespace etcdmon::net
