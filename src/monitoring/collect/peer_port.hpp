// collect/peer_port.hpp: what a member answers on its peer port, which opens before it serves
// clients.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "model/member.hpp"
#include "net/probe/http_probe.hpp"

namespace etcdmon::collect {

/// A port that cannot be reached proves nothing: it may be closed to this machine only.
enum class PeerFailure : std::uint8_t {
  kNone,                 ///< it sent its member list
  kNameNotResolved,      ///< on this machine
  kRefused,              ///< nothing listens there
  kTimedOut,             ///< no connection: a timeout, or no route
  kSilent,               ///< it accepted the connection, but did not answer
  kCertificateRejected,  ///< it requires a client certificate that we do not have
  kNotEtcd,              ///< something other than etcd's peer port answered
  kNotAsked,             ///< the URL is invalid, or this process failed
};

/// The answer of one peer URL. It is not authenticated, since the certificate is not verified. Its
/// texts are printable and limited in length, and its URLs are valid.
struct PeerAnswer {
  std::string url;
  PeerFailure failure = PeerFailure::kNotAsked;
  std::string error{};  ///< the message of the failure
  /// The port speaks plain HTTP although the URL has https, or the reverse. All other fields are
  /// then the result of a second attempt with the port's own scheme.
  bool wrong_scheme = false;
  std::string server_version{};   ///< "3.5.16"; empty: unknown
  std::string cluster_version{};  ///< "not_decided" does not mean that the member has no data
  ClusterId cluster{};
  /// In the member's own view. A name is empty after `member add`, and client URLs are empty until
  /// that member has joined a quorum.
  std::vector<model::MemberEntry> members{};
  std::optional<net::ServerCertificate> certificate{};  ///< also if ours was rejected

  bool answered() const { return failure == PeerFailure::kNone; }
};

/// Requests /members and /version with HTTP/1.1 on one connection, or on two if the scheme is
/// wrong. `tls` supplies the client certificate and the CA file, and may be empty. The default port
/// is 2380. A page may have 256 KiB.
///
/// Threads: the loop only.
Task<PeerAnswer> ask_peer_port(net::Resolver& resolver, std::string url, net::TlsOptions tls,
                               Deadline deadline);

/// Interprets the result of one attempt to request /members and /version.
PeerAnswer read_peer_answer(std::string url, net::HttpProbe probe);
/// The page /members. Empty: it is not etcd's, or lists more than 64 members.
std::vector<model::MemberEntry> read_peer_members(std::string_view page);

/// The usual peer URL for a client URL: the same scheme and host, and the next port. Empty: the URL
/// is invalid.
std::string guess_peer_url(std::string_view client_url);

struct PeerCertificateFault {
  enum class Kind : std::uint8_t {
    kExpired,
    kNotYetValid,
    kLacksAddress,
    kLacksServerAuth,
    /// No fault if the member has a separate --peer-client-cert-file, which cannot be seen here.
    kLacksClientAuth,
  };

  Kind kind = Kind::kExpired;
  std::string text{};  ///< continues "its peer certificate ": "expired on 2027-01-01T19:57:51Z"
};

/// Why other members reject this certificate at `peer_url`, the most certain reason first. It is
/// empty for a self-signed certificate, since members with --peer-auto-tls do not verify any.
std::vector<PeerCertificateFault> peer_certificate_faults(const net::ServerCertificate& certificate,
                                                          std::string_view peer_url, WallTime now);

/// True if the certificates are known to come from different authorities. Our own CA file does not
/// decide this alone, since peers may use another CA than clients do.
bool have_different_authorities(const net::ServerCertificate& a, const net::ServerCertificate& b);

}  // namespace etcdmon::collect
