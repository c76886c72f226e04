// backup/bucket_client.hpp: signed requests to a bucket of an S3-compatible service.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "backup/bucket_address.hpp"
#include "backup/credentials.hpp"
#include "net/http_client.hpp"

namespace etcdmon::backup {

/// Repeats a request after network errors, timeouts, 429 and 5xx. After a refusal, it reads the
/// credentials again, since another program may have renewed them.
///
/// Threads:  the loop of `executor`.
class BucketClient {
 public:
  using Transport = std::function<Task<Result<net::HttpReply>>(net::HttpRequest)>;
  struct Options {
    BucketSettings bucket{};
    Duration first_retry = std::chrono::seconds(1);
    std::size_t max_body = 0;  ///< longer answers are truncated
    Transport transport{};     ///< empty: the network
    CredentialPlaces places = CredentialPlaces::of_process();
  };
  struct Request {
    std::string method{};
    std::string key{};    ///< empty: the bucket itself
    std::string query{};  ///< encoded, in alphabetical order
    std::string body{};
    std::string range{};  ///< "bytes=0-99"; empty: everything
    int attempts = 8;
  };

  BucketClient(Executor executor, Options options);

  /// Errors: kNotFound; kPermissionDenied: also without credentials; kUnavailable: after all
  /// attempts. The message names the reason of the service.
  Task<Result<net::HttpReply>> send(Request request);

  /// Why the last attempt failed; empty: it succeeded. Explains a time-out.
  const std::string& trouble() const { return trouble_; }
  const BucketAddress& address() const { return address_; }

 private:
  Task<Result<net::HttpReply>> attempt(const Request& request);
  Task<Result<Credentials>> credentials();

  Options options_;
  BucketAddress address_;
  net::OutboundTransport outbound_;
  net::HttpClient client_;
  std::optional<Credentials> credentials_;
  std::string trouble_;
};

/// What the service answered to a request that it did not accept.
Error refusal_of(const net::HttpReply& reply);

}  // namespace etcdmon::backup
