// net/http_client.hpp: outgoing HTTP requests: webhooks, chat services, heartbeats.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "net/outbound_transport.hpp"
#include "net/tls.hpp"
#include "net/transfer_trace.hpp"

namespace etcdmon::net {

struct HttpRequest {
  std::string method = "POST";
  Secret url;  ///< webhooks contain their secret in the path
  std::vector<std::pair<std::string, Secret>> headers{};
  std::string body{};
  TlsOptions tls{};
  std::string user{};  ///< Basic authentication; empty: none
  Secret password{};
  std::size_t max_response_body = 64 << 10;  ///< longer responses are truncated
  /// Sends a body of more than 1 MiB only after "100 Continue", or after a second without an
  /// answer. A server that refuses the request can say why before it closes the connection.
  bool waits_for_continue = false;
  bool bypasses_proxy = false;  ///< always true for loopback and link-local addresses
};

struct HttpReply {
  int status = 0;
  std::vector<std::pair<std::string, std::string>> headers{};  ///< names in lower case
  std::string body{};  ///< at most HttpRequest::max_response_body

  std::string_view header(std::string_view name) const;  ///< empty: missing
};

/// Every status is a result. Redirects are never followed, since the request contains a secret.
/// Proxies are taken from the environment (http_proxy, https_proxy, no_proxy).
///
/// Threads:  the loop only. Cancel: ends at once.
class HttpClient {
 public:
  /// If `steps` is set, it receives the steps of each request, each on its own connection.
  explicit HttpClient(OutboundTransport& outbound, TransferTrace* steps = nullptr)
      : outbound_(outbound), steps_(steps) {}

  /// Errors have a Cause and contain the host but nothing else of the URL; kInvalidArgument:
  /// invalid URL.
  Task<Result<HttpReply>> send(HttpRequest request, Deadline deadline);

 private:
  OutboundTransport& outbound_;
  TransferTrace* steps_;
};

/// "https://hooks.slack.com": the part of a URL that may be shown.
std::string redacted_url(const Secret& url);

}  // namespace etcdmon::net
