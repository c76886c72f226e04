#include "collect/peer_port.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"

namespace etcdmon::collect {

namespace {

constexpr std::uint16_t kDefaultPeerPort = 2380;
constexpr std::uint64_t kMaxPeerPage = 256U << 10U;
constexpr std::size_t kMaxPeerMembers = 64;
constexpr std::size_t kMaxPeerUrls = 16;
constexpr std::size_t kMaxPeerText = 300;
constexpr std::size_t kPeerNamesShown = 8;

std::string limited_line(std::string_view text) {
  return printable_line(text.substr(0, kMaxPeerText));
}

std::string peer_text_at(const nlohmann::json& object, const char* key) {
  const auto value = object.find(key);
  if (value == object.end() || !value->is_string()) return {};
  return limited_line(value->get_ref<const std::string&>());
}

std::vector<std::string> peer_urls_at(const nlohmann::json& member, const char* key) {
  std::vector<std::string> urls;
  const auto list = member.find(key);
  if (list == member.end() || !list->is_array()) return urls;
  for (const auto& value : *list) {
    if (!value.is_string() || urls.size() == kMaxPeerUrls) continue;
    const auto& text = value.get_ref<const std::string&>();
    const auto url = net::parse_endpoint(text);
    if (url && text.size() <= kMaxPeerText) urls.push_back(url->url());
  }
  return urls;
}

void make_printable(net::ServerCertificate& server) {
  auto& certificate = server.certificate;
  certificate.subject = limited_line(certificate.subject);
  certificate.issuer = limited_line(certificate.issuer);
  for (auto* names : {&certificate.names, &server.dns_names}) {
    for (auto& name : *names) name = limited_line(name);
  }
}

PeerFailure peer_failure_of(const net::HttpProbe& probe) {
  if (!probe.pages.empty() || !probe.error) return PeerFailure::kNotEtcd;
  const Cause cause = probe.error->cause;
  if (cause == Cause::kLocal) return PeerFailure::kNotAsked;
  if (cause == Cause::kDns) return PeerFailure::kNameNotResolved;
  if (!probe.connected)
    return cause == Cause::kRefused ? PeerFailure::kRefused : PeerFailure::kTimedOut;
  if (cause == Cause::kTimeout) return PeerFailure::kSilent;
  // etcd checks the names of a client certificate after the handshake, and then just disconnects.
  const bool was_requested = probe.certificate && probe.certificate->requests_client_certificate;
  if (was_requested && (cause == Cause::kTls || cause == Cause::kReset))
    return PeerFailure::kCertificateRejected;
  return PeerFailure::kNotEtcd;
}

Task<PeerAnswer> ask_peer_once(net::Resolver& resolver, std::string url,
                               net::HttpProbeOptions options, Deadline deadline) {
  auto probe = co_await net::probe_http(resolver, std::move(options), deadline);
  co_return read_peer_answer(std::move(url), std::move(probe));
}

std::string lacks_address_text(const net::ServerCertificate& certificate, const std::string& host) {
  auto names = certificate.certificate.names;
  if (std::ranges::find(names, host) != names.end())
    return fmt::format("has {} as a DNS name, not as an IP address", host);
  if (names.empty())
    return fmt::format("is not valid for {} (it has no subject alternative names)", host);
  if (names.size() > kPeerNamesShown) {
    names[kPeerNamesShown] = "…";
    names.resize(kPeerNamesShown + 1);
  }
  return fmt::format("is not valid for {} (only for {})", host, fmt::join(names, ", "));
}

}  // namespace

std::vector<model::MemberEntry> read_peer_members(std::string_view page) {
  const auto list = nlohmann::json::parse(page, nullptr, false);
  std::vector<model::MemberEntry> members;
  if (!list.is_array() || list.size() > kMaxPeerMembers) return members;
  for (const auto& member : list) {
    auto peer_urls = peer_urls_at(member, "peerURLs");
    if (peer_urls.empty()) continue;
    const auto id = member.find("id");
    const bool has_id = id != member.end() && id->is_number_unsigned();
    const auto learner = member.find("isLearner");
    members.push_back({.id = MemberId{has_id ? id->get<std::uint64_t>() : 0},
                       .name = peer_text_at(member, "name"),
                       .peer_urls = std::move(peer_urls),
                       .client_urls = peer_urls_at(member, "clientURLs"),
                       .learner = learner != member.end() && *learner == true});
  }
  return members;
}

PeerAnswer read_peer_answer(std::string url, net::HttpProbe probe) {
  PeerAnswer answer{.url = std::move(url), .failure = peer_failure_of(probe)};
  answer.certificate = std::move(probe.certificate);
  if (answer.certificate) make_printable(*answer.certificate);
  if (probe.pages.empty()) {
    if (probe.error) answer.error = printable_line(probe.error->message);
    return answer;
  }
  const auto& list = probe.pages.front();
  if (list.status == 200) answer.members = read_peer_members(list.body);
  if (answer.members.empty()) {
    answer.error = fmt::format("/members is not etcd's member list (HTTP status {})", list.status);
    return answer;
  }
  answer.failure = PeerFailure::kNone;
  answer.cluster = ClusterId{parse_hex(list.header("X-Etcd-Cluster-ID")).value_or(0)};
  if (probe.pages.size() > 1) {
    const auto versions = nlohmann::json::parse(probe.pages[1].body, nullptr, false);
    answer.server_version = peer_text_at(versions, "etcdserver");
    answer.cluster_version = peer_text_at(versions, "etcdcluster");
  }
  return answer;
}

Task<PeerAnswer> ask_peer_port(net::Resolver& resolver, std::string url, net::TlsOptions tls,
                               Deadline deadline) {
  auto endpoint = net::parse_endpoint(url, kDefaultPeerPort);
  if (!endpoint) {
    co_return PeerAnswer{.url = limited_line(url), .error = limited_line(endpoint.error().message)};
  }
  net::HttpProbeOptions options{.endpoint = *std::move(endpoint), .tls = std::move(tls)};
  options.paths = {"/members", "/version"};
  options.max_body = kMaxPeerPage;
  auto answer = co_await ask_peer_once(resolver, url, options, deadline);
  if (answer.failure != PeerFailure::kNotEtcd || answer.certificate) co_return answer;
  options.endpoint.tls = !options.endpoint.tls;
  auto other = co_await ask_peer_once(resolver, url, options, deadline);
  if (!other.answered() && other.failure != PeerFailure::kCertificateRejected) co_return answer;
  other.wrong_scheme = options.endpoint.scheme_given;
  co_return other;
}

std::string guess_peer_url(std::string_view client_url) {
  auto endpoint = net::parse_endpoint(client_url);
  if (!endpoint || endpoint->port == std::numeric_limits<std::uint16_t>::max()) return {};
  ++endpoint->port;
  return endpoint->scheme_given ? endpoint->url() : endpoint->authority();
}

std::vector<PeerCertificateFault> peer_certificate_faults(const net::ServerCertificate& certificate,
                                                          std::string_view peer_url, WallTime now) {
  using Kind = PeerCertificateFault::Kind;
  std::vector<PeerCertificateFault> faults;
  if (certificate.self_signed) return faults;
  const auto& dates = certificate.certificate;
  if (dates.not_after < now)
    faults.push_back({Kind::kExpired, "expired on " + to_rfc3339(dates.not_after)});
  if (dates.not_before > now)
    faults.push_back({Kind::kNotYetValid, "is not valid before " + to_rfc3339(dates.not_before)});
  const auto endpoint = net::parse_endpoint(peer_url, kDefaultPeerPort);
  if (endpoint && !certificate.covers(endpoint->host))
    faults.push_back({Kind::kLacksAddress, lacks_address_text(certificate, endpoint->host)});
  if (!certificate.server_auth)
    faults.push_back({Kind::kLacksServerAuth, "lacks the extended key usage serverAuth"});
  if (!certificate.client_auth && certificate.requests_client_certificate)
    faults.push_back({Kind::kLacksClientAuth, "lacks the extended key usage clientAuth"});
  return faults;
}

bool have_different_authorities(const net::ServerCertificate& a, const net::ServerCertificate& b) {
  if (a.self_signed && b.self_signed) return false;
  if (a.trusted.value_or(false) || b.trusted.value_or(false)) return a.trusted != b.trusted;
  if (a.certificate.issuer != b.certificate.issuer) return true;
  return !a.authority_key.empty() && !b.authority_key.empty() && a.authority_key != b.authority_key;
}

}  // namespace etcdmon::collect
