// What the ports of a member tell `check --hosts`.
#include "collect/peer_diagnosis.hpp"
#include "etcd/client.hpp"
#include "etcd/kv.hpp"
#include "net/stream.hpp"
#include "rpc/connection.hpp"
#include "startup/survey/sources.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::startup {

namespace {

Deadline port_deadline() {
  return std::chrono::steady_clock::now() + std::chrono::seconds(3);
}

Task<> count_through_quorum(etcd::Client& client, ClientAnswer& answer) {
  // One key is enough to prove the quorum, and counting millions takes seconds.
  etcd::GetOptions one{.range = etcd::KeyRange::one("health"), .count_only = true};
  const auto read = co_await etcd::Kv(client).get(std::move(one), port_deadline());
  // etcd checks permissions only after it has confirmed the quorum.
  answer.has_quorum = read || (etcd::is_not_authorised(read.error()) && !answer.leader.none());
  etcd::GetOptions all{.range = etcd::KeyRange::all(),
                       .consistency = etcd::Consistency::kSerializable,
                       .count_only = true};
  const auto counted = co_await etcd::Kv(client).get(std::move(all), port_deadline());
  if (!counted) co_return;
  answer.keys = counted->count();
  answer.revision = counted->header().revision();
}

// A login needs a quorum, so it is used only where it is required.
Task<> ask_member(rpc::Connection& connection, std::shared_ptr<etcd::TokenSource> tokens,
                  ClientAnswer& answer) {
  etcd::Client anonymous(connection, nullptr);
  etcd::Client logged_in(connection, std::move(tokens));
  auto status = co_await anonymous.status(port_deadline());
  const bool needs_login = !status && etcd::is_not_authorised(status.error());
  if (needs_login) status = co_await logged_in.status(port_deadline());
  if (!status) {
    answer.error = status.error().message;
    if (needs_login || status.error().cause != Cause::kTimeout) answer.port = PortState::kRejects;
    co_return;
  }
  answer.port = PortState::kAnswers;
  answer.cluster = status->cluster_id;
  answer.member = status->member_id;
  answer.leader = status->leader;
  answer.is_learner = status->learner;
  answer.revision = status->revision;
  auto list = co_await anonymous.member_list(etcd::Consistency::kSerializable, port_deadline());
  if (!list)
    list = co_await logged_in.member_list(etcd::Consistency::kSerializable, port_deadline());
  if (list) answer.members = std::move(list->members);
  if (!answer.leader.none()) co_await count_through_quorum(logged_in, answer);
  // Without the list, no fix can rely on this quorum.
  if (!list) answer.has_quorum = false;
}

// With the v2 API turned off, as it is by default, and from 3.6 on, the page does not exist.
Task<Fact> ask_v2_store(net::Resolver& resolver, net::Endpoint endpoint, net::TlsOptions tls) {
  net::HttpProbeOptions options{.endpoint = std::move(endpoint), .tls = std::move(tls)};
  options.paths = {"/v2/keys/"};
  options.max_body = 1U << 20U;
  const auto probe = co_await net::probe_http(resolver, std::move(options), port_deadline());
  const int status = probe.pages.empty() ? 0 : probe.pages.front().status;
  if (status != 200 && status != 404) co_return Fact();
  const bool has_nodes = probe.pages.front().body.find(R"("nodes")") != std::string::npos;
  co_return Fact(status == 200 && has_nodes, Source::kAnswer);
}

}  // namespace

// The operating system accepts connections for an etcd that does not serve yet.
Task<PortState> try_connection(net::Resolver& resolver, net::Endpoint endpoint,
                               std::string& error) {
  endpoint.tls = false;
  net::ConnectOptions options{.endpoint = std::move(endpoint)};
  const auto stream = co_await net::Stream::connect(resolver, std::move(options), port_deadline());
  if (stream) co_return PortState::kSilent;
  error = stream.error().message;
  co_return stream.error().cause == Cause::kRefused ? PortState::kRefuses : PortState::kUnknown;
}

Task<ClientAnswer> ask_client_port(Executor executor, net::Resolver& resolver,
                                   const SurveyOptions& options, std::string url) {
  ClientAnswer answer;
  answer.url = std::move(url);
  const auto endpoint = net::parse_endpoint(answer.url);
  if (!endpoint) co_return answer;
  answer.port = co_await try_connection(resolver, *endpoint, answer.error);
  if (answer.port != PortState::kSilent) co_return answer;
  rpc::Connection connection(executor, resolver,
                             {.endpoint = *endpoint, .tls = options.connection.tls}, Logger{});
  connection.start();
  co_await ask_member(connection, options.connection.tokens, answer);
  co_await connection.close();
  if (answer.port == PortState::kAnswers && answer.keys.value_or(answer.revision - 1) <= 0)
    answer.has_v2_keys = co_await ask_v2_store(resolver, *endpoint, options.tls);
  co_return answer;
}

Task<PeerPortAnswer> ask_peer_port(net::Resolver& resolver, net::TlsOptions tls, std::string url) {
  using enum collect::PeerFailure;
  auto found = co_await collect::ask_peer_port(resolver, url, std::move(tls), port_deadline());
  PeerPortAnswer answer;
  answer.url = url;
  answer.port = found.failure == kNone                  ? PortState::kAnswers
                : found.failure == kRefused             ? PortState::kRefuses
                : found.failure == kSilent              ? PortState::kSilent
                : found.failure == kCertificateRejected ? PortState::kRejects
                                                        : PortState::kUnknown;
  answer.error = found.error;
  answer.cluster = found.cluster;
  answer.members = std::move(found.members);
  answer.has_wrong_scheme = found.wrong_scheme;
  if (!found.certificate) co_return answer;
  for (const auto& fault :
       collect::peer_certificate_faults(*found.certificate, url, SystemClock().now().wall)) {
    // The logs show whether a certificate without clientAuth matters.
    if (fault.kind == collect::PeerCertificateFault::Kind::kLacksClientAuth) continue;
    answer.certificate_faults.push_back(
        {collect::to_peer_fault(fault.kind), {}, url, "its peer certificate " + fault.text});
  }
  co_return answer;
}

}  // namespace etcdmon::startup
