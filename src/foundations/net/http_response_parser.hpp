// net/http_response_parser.hpp: parses HTTP/1 responses to GET, in pieces of any size.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::net {

/// Wraps Beast's parser, and does no I/O. Skips 1xx responses. Refuses bodies with a content
/// coding, since identity was requested.
///
/// Errors: kInternal with Cause::kProtocol if it is not HTTP, kResourceExhausted above a limit,
/// kUnavailable with Cause::kReset if the connection ends too early. After an error only reset()
/// may be called.
class HttpResponseParser {
 public:
  /// Of the head, including 1xx responses; also of the line before a chunk, and of the trailers.
  static constexpr std::size_t kMaxHead = 64U << 10U;

  explicit HttpResponseParser(std::uint64_t max_body);
  ~HttpResponseParser();
  HttpResponseParser(const HttpResponseParser&) = delete;
  HttpResponseParser& operator=(const HttpResponseParser&) = delete;

  /// Starts a new response. Clears `body`, which keeps its capacity and must outlive the parsing.
  void reset(std::string& body);
  /// Reads bytes up to the end of the response and returns their number; less than all only if
  /// done().
  Result<std::size_t> feed(std::string_view bytes);
  /// The connection was closed: the end of a body without a length, otherwise an error.
  Result<void> end();

  bool begun() const { return begun_; }
  bool done() const;
  /// The head is complete; status() and keep_alive() are valid.
  bool has_head() const;
  int status() const;
  bool keep_alive() const;

 private:
  class Message;

  /// Moves the bytes up to the next newline into pending_, and parses them if the line is complete.
  Result<void> take_line(std::string_view& rest);
  /// Returns the number of bytes that Beast has used.
  Result<std::size_t> parse(std::string_view bytes);

  std::uint64_t max_body_;
  std::string* body_ = nullptr;
  std::unique_ptr<Message> message_;
  std::string pending_;      ///< not used by Beast yet
  std::size_t framing_ = 0;  ///< bytes since the last one of the body
  bool begun_ = false;
};

}  // namespace etcdmon::net
