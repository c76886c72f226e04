// net/probe/http_probe.hpp: requests a few pages from a server whose certificate may be invalid,
// and reports how far the connection got.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "net/endpoint.hpp"
#include "net/resolver.hpp"
#include "net/tls.hpp"

namespace etcdmon::net {

/// A server's own certificate, with the details that decide whether others accept it.
struct ServerCertificate {
  Certificate certificate;  ///< its `names` are those of the next two lists
  std::vector<std::string> dns_names{};
  std::vector<std::string> ip_addresses{};
  bool server_auth = true;  ///< extended key usage; a certificate without any allows both
  bool client_auth = true;
  bool self_signed = false;
  std::string authority_key{};  ///< hex; tells authorities with equal names apart; may be empty
  /// Whether our CA file has its authority, regardless of dates, names and usage. nullopt: no CA
  /// file is in use.
  std::optional<bool> trusted{};
  bool requests_client_certificate = false;  ///< the server did, in this handshake

  /// Whether a client that connects to this name or address accepts the certificate's names.
  bool covers(std::string_view host) const;
};

struct HttpProbeOptions {
  Endpoint endpoint;
  TlsOptions tls{};
  std::vector<std::string> paths{};
  std::uint64_t max_body = 0;  ///< bytes of each page
};

struct ProbedPage {
  int status = 0;
  std::string head{};  ///< the status line and the headers
  std::string body{};

  /// Empty: the response does not have this header.
  std::string_view header(std::string_view name) const;
};

struct HttpProbe {
  bool connected = false;  ///< TCP
  std::optional<ServerCertificate> certificate{};
  std::vector<ProbedPage> pages{};  ///< in the order of the paths, up to the first error
  std::optional<Error> error{};     ///< as HttpGetClient::get()
};

/// Uses one connection. Accepts any certificate, so the pages are not authenticated: they are for
/// diagnosis only. The requests do not contain credentials, apart from the TLS client certificate.
///
/// Threads: the loop only. Cancel: closes the connection.
Task<HttpProbe> probe_http(Resolver& resolver, HttpProbeOptions options, Deadline deadline);

}  // namespace etcdmon::net
