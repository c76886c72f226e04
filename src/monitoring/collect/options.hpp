// collect/options.hpp: what the collector of a cluster needs to know.
#pragma once

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/secret.hpp"
#include "collect/monitoring_options.hpp"
#include "etcd/client.hpp"
#include "model/known_cluster.hpp"
#include "net/tls.hpp"

namespace etcdmon::collect {

class LinePool;
struct Wanted;

/// From then on CertificateExpiry reports a certificate, and the collector looks for a renewed one.
inline constexpr std::chrono::hours kCertificateExpiresSoon{30 * 24};
/// Shorter for a short-lived certificate, which is renewed when a third of its lifetime is left.
inline Duration expiry_warning_time(Duration lifetime) {
  return std::min<Duration>(kCertificateExpiresSoon, lifetime / 4);
}

struct CollectOptions {
  std::string cluster;                   ///< the configured name
  std::vector<std::string> endpoints;    ///< each of them leads to all members
  std::string discovery_srv;             ///< domain whose SRV records name endpoints; empty: none
  std::string discovery_srv_name;        ///< service name suffix, as in etcd's flag of that name
  std::shared_ptr<net::TlsContext> tls;  ///< for https URLs; nullptr if there are none
  bool plain_by_default = true;          ///< no TLS for endpoints without a scheme
  etcd::Credentials credentials;         ///< user empty: none
  etcd::Credentials privileged;          ///< for HashKV; user empty: `credentials`
  std::chrono::milliseconds dial_timeout{5'000};
  MonitoringOptions monitoring;
  bool reads_peer_certificates = true;  ///< see PeerCertificates

  /// "http://{host}:2381/metrics": tried if the client URL does not serve /metrics.
  std::string metrics_url;
  std::string node_exporter_url;
  std::string data_dir = "/var/lib/etcd";  ///< of the members: selects the disk in node_exporter
  std::string distribution;                ///< empty: it is detected
  model::KnownCluster known;               ///< from an earlier run of the monitor
  /// Shared by all members of the process to save memory; nullptr: each member has its own.
  std::shared_ptr<LinePool> line_pool;
  /// The metrics that users' rules need; nullptr: none.
  std::shared_ptr<const Wanted> wanted;
};

}  // namespace etcdmon::collect
