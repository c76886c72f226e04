#include "collect/peer_certificates.hpp"

#include <algorithm>
#include <utility>

#include "async/when_all.hpp"
#include "collect/peer_diagnosis.hpp"

namespace etcdmon::collect {

namespace {

constexpr std::chrono::seconds kPeerCertificateTimeout{2};
constexpr Duration kShortestPeerPause = std::chrono::minutes(1);
constexpr Duration kPeerPauseInTrouble = std::chrono::hours(1);
constexpr Duration kUsualPeerPause = std::chrono::hours(24);

// Empty: the member has none, or has not been identified.
std::string_view tls_peer_url(const model::MemberFacts& member) {
  for (const auto& url : member.entry.peer_urls)
    if (url.starts_with("https://")) return url;
  return {};
}

bool can_ask_peer_port(const model::MemberFacts& member, std::string_view url) {
  return member.pulse && member.pulse->ok() && leads_to_peer(std::string(url), member.endpoint);
}

// A renewed certificate must be seen before the old one is reported, and must soon end its alert.
Duration pause_after_reading(const net::Certificate& certificate, WallTime now) {
  const Duration left = certificate.not_after - now;
  const Duration until_reported =
      left - expiry_warning_time(certificate.not_after - certificate.not_before);
  if (now >= certificate.not_before && until_reported > 2 * kShortestPeerPause)
    return std::min(until_reported - kShortestPeerPause, kUsualPeerPause);
  if (now < certificate.not_before) return kPeerPauseInTrouble;
  return std::clamp<Duration>(left / 4, 5 * kShortestPeerPause, kPeerPauseInTrouble);
}

}  // namespace

std::vector<std::string> PeerCertificates::take_due(
    const std::vector<const model::MemberFacts*>& watched, SteadyTime now) {
  std::erase_if(ports_, [&watched](const auto& port) {
    return std::ranges::none_of(
        watched, [&port](const auto* member) { return tls_peer_url(*member) == port.first; });
  });
  std::vector<std::string> due;
  for (const auto* const member : watched) {
    const auto url = tls_peer_url(*member);
    if (url.empty() || !can_ask_peer_port(*member, url)) continue;
    auto& port = ports_[std::string(url)];
    // A member is often restarted with new certificates.
    const bool has_reconnected = port.connects != member->connection.connects;
    const auto pause = has_reconnected ? std::min(port.pause, 10 * kShortestPeerPause) : port.pause;
    if (port.is_asked || port.answered_at > now - pause) continue;
    port.is_asked = true;
    port.connects = member->connection.connects;
    due.emplace_back(url);
  }
  return due;
}

Task<> PeerCertificates::read(WatchContext& context, std::vector<std::string> urls) {
  const auto tls = context.options.tls ? context.options.tls->options() : net::TlsOptions{};
  const auto deadline = std::chrono::steady_clock::now() + kPeerCertificateTimeout;
  std::vector<Task<PeerAnswer>> requests;
  for (auto& url : urls)
    requests.push_back(ask_peer_port(context.resolver, std::move(url), tls, deadline));
  const auto answers = co_await async::when_all(std::move(requests));
  for (const auto& answer : answers) add(answer, SystemClock{}.now());
  context.changed(Urgency::kNow);
}

void PeerCertificates::add(const PeerAnswer& answer, Now now) {
  auto& port = ports_[answer.url];
  port.is_asked = false;
  port.answered_at = now.steady;
  if (!answer.certificate) {
    const auto last = port.error.empty() ? Duration(0) : port.pause;
    port.pause = std::clamp(2 * last, kShortestPeerPause, kPeerPauseInTrouble);
    port.error = answer.error.empty() ? answer.url + " does not use TLS" : answer.error;
    return;
  }
  port.error.clear();
  // Members with --peer-auto-tls do not verify any certificate.
  if (answer.certificate->self_signed && !answer.certificate->requests_client_certificate) {
    port.certificate.reset();
    port.pause = kUsualPeerPause;
    return;
  }
  const auto& shown = answer.certificate->certificate;
  port.certificate =
      model::CertificateFacts{std::string(model::CertificateFacts::kPeerUrl), shown.subject,
                              shown.issuer, shown.not_before, shown.not_after};
  port.pause = pause_after_reading(shown, now.wall);
}

void PeerCertificates::describe(model::Observation& observation) const {
  for (auto& member : observation.members) {
    const auto url = tls_peer_url(member);
    if (url.empty()) continue;
    const auto port = ports_.find(url);
    if (port == ports_.end() || !port->second.answered_at) {
      member.peer_certificate_error = leads_to_peer(std::string(url), member.endpoint)
                                          ? "its peer port has not been asked yet"
                                          : "its peer URL is local to its own host";
      observation.awaits_peer_ports |= can_ask_peer_port(member, url);
    } else if (port->second.certificate) {
      member.certificates.push_back(*port->second.certificate);
    } else {
      member.peer_certificate_error = port->second.error;
    }
  }
}

}  // namespace etcdmon::collect
