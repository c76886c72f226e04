#include "etcdlog/rejections.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "etcdlog/start/pattern.hpp"

namespace etcdmon::etcdlog {

namespace {

// A member dials each of its two streams every 100 ms.
constexpr std::chrono::seconds kBurstLength{2};
constexpr int kConnectionsOfBurst = 6;
constexpr std::size_t kMostCallers = 64;

// etcd 3.4 does not name the port, but only the peer port compares a certificate with its sender.
bool is_at_peer_port(std::string_view line) {
  constexpr auto kSigns = std::to_array<std::string_view>(
      {"on peer endpoint", "does not match any of DNSNames", "certificate is valid for",
       "cannot validate certificate for"});
  return std::ranges::any_of(kSigns,
                             [line](std::string_view sign) { return contains(line, sign); });
}

}  // namespace

std::string rejected_host(std::string_view line) {
  static const Pattern kHost(R"((?:"remote-addr": ?"|connection from ")([\w.:\[\]]+):\d+")");
  std::string host;
  if (contains(line, "rejected connection")) kHost.find(line, host);
  return host;
}

Caller Rejections::add(std::string_view line, std::optional<WallTime> at) {
  const auto host = rejected_host(line);
  if (host.empty() || !at) return Caller::kPossibleMember;
  if (bursts_.size() >= kMostCallers && !bursts_.contains(host)) bursts_.clear();
  auto& burst = bursts_[host];
  if (std::chrono::abs(*at - burst.began) >= kBurstLength) burst = {.began = *at};
  burst.connections = std::min(burst.connections + 1, kConnectionsOfBurst);
  if (burst.connections == kConnectionsOfBurst) return Caller::kPossibleMember;
  return is_at_peer_port(line) ? Caller::kPeerPortVisitor : Caller::kVisitor;
}

const KnownMessage& peer_port_visit() {
  static const KnownMessage kMessage{
      .texts = {{"rejected connection on peer endpoint"}},
      .kind = model::CauseKind::kCertificate,
      .severity = model::Severity::kInfo,
      .headline = "A connection to the peer port was rejected, and was not retried.",
      .meaning =
          "A running member would retry many times a second. This is probably etcd-monitor, "
          "which reads the certificate of the peer port, or a port scanner.",
      .next =
          "No action is needed, unless a new member at this address fails to join. Then "
          "correct the peer certificate of that member.",
      .sample = {},
      .written_by = {}};
  return kMessage;
}

}  // namespace etcdmon::etcdlog
