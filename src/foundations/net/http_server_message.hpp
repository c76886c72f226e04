// net/http_server_message.hpp: request and response of an HTTP handler.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::net {

class BodyStream;
class EventSink;

struct HttpField {
  std::string name;
  std::string value;
  bool operator==(const HttpField&) const = default;
};

/// One request, complete with its body.
struct Request {
  std::string method;            ///< "GET", unchanged
  std::string target;            ///< unchanged: "/api/v1/alerts?cluster=a%20b"
  std::string path;              ///< decoded, without the query: "/api/v1/alerts"
  std::vector<HttpField> query;  ///< decoded, in the order sent
  std::vector<HttpField> headers;
  std::string body;
  std::string id;                ///< its X-Request-Id, or a generated one
  std::string remote;            ///< "127.0.0.1:53214"
  bool loopback = false;         ///< the connection does not cross a network; it grants nothing
  bool tls = false;              ///< the connection is encrypted
  std::string certificate_name;  ///< common name in the client's verified certificate
  SteadyTime deadline;           ///< the client gets a 504 then, whatever the handler does

  /// The first header of that name, ignoring case.
  std::optional<std::string_view> header(std::string_view name) const;
  /// The first query parameter of that name. "?x" is empty, not missing.
  std::optional<std::string_view> parameter(std::string_view name) const;
};

struct Response {
  int status = 200;
  std::string content_type = "application/json";
  std::vector<HttpField> headers;  ///< additional ones; the server adds length, date and connection
  std::string body;
  /// Sent instead of `body` if set: bytes that several responses share.
  std::shared_ptr<const std::string> shared_body;
  /// If set, the response has no body of its own; the pieces of this stream follow.
  std::shared_ptr<BodyStream> stream;
  /// If set, the response has no body of its own; the texts of this sink follow.
  std::shared_ptr<EventSink> events;
  /// For logs, and not sent: why the requested action failed although `status` reports a success.
  std::string failure{};

  std::string_view bytes() const {
    return shared_body ? std::string_view(*shared_body) : std::string_view(body);
  }
};

/// "Not Found"; "Status" for unknown numbers.
std::string_view reason_phrase(int status);

/// An RFC 9457 problem document. `more` contains further members as JSON text:
/// `"clusters":["a","b"]`.
Response problem(int status, std::string_view title, std::string_view detail,
                 std::string_view instance = {}, std::string_view more = {});
/// The same, with the status as its title.
Response problem(int status, std::string_view detail);

/// Splits a request target into path and query and decodes both. Supports origin form, absolute
/// form and "*"; false: another form, or an invalid escape.
bool parse_target(std::string_view target, std::string& path, std::vector<HttpField>& query);

/// How a response is transferred.
struct ResponseFraming {
  bool keep_alive = true;
  bool http10 = false;          ///< keeping the connection needs a header
  std::string_view date;        ///< "Mon, 23 Nov 2026 15:00:00 GMT"; empty: no such header
  std::string_view more;        ///< complete header lines with their line ends
  std::string_view request_id;  ///< empty: no such header
};
/// The status line and all headers, with the empty line. Replaces control characters in values by
/// spaces.
void append_response_head(std::string& out, const Response& response,
                          const ResponseFraming& framing);
/// Statuses without a body: 1xx, 204, 304.
bool has_no_body(int status);

/// The request's X-Request-Id if it is suitable for a log: up to 128 letters, digits and
/// `-_.:/+=@`. Otherwise empty.
std::string_view request_id_of(const Request& request);

/// The format of the Date header, IMF-fixdate.
std::string to_http_date(WallTime time);

}  // namespace etcdmon::net
