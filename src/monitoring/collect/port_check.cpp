#include "collect/port_check.hpp"

#include <algorithm>
#include <utility>

#include "collect/membership.hpp"
#include "collect/peer_port.hpp"
#include "net/endpoint.hpp"
#include "net/http_get_client.hpp"

namespace etcdmon::collect {

using model::WrongPort;

namespace {

constexpr std::chrono::seconds kPortCheckInterval{30};
constexpr std::chrono::seconds kPortCheckTimeout{2};

// A server that does not know gRPC may also just close the connection.
bool may_be_other_protocol(const Error& error) {
  return error.cause == Cause::kProtocol || error.cause == Cause::kReset;
}

Task<std::optional<WrongPort>> identify_port(net::HttpGetClient& client, std::string url) {
  const auto deadline = std::chrono::steady_clock::now() + kPortCheckTimeout;
  const auto version = co_await client.get("/version", deadline);
  if (!version) co_return std::nullopt;
  const bool has_version = version->body.find("\"etcdserver\"") != std::string_view::npos;
  if (!has_version && version->status != 404) co_return std::nullopt;
  std::string path = has_version ? "/members" : "/metrics";
  const auto page = co_await client.get(std::move(path), deadline);
  if (!page || page->status != 200) co_return std::nullopt;
  if (has_version) co_return read_peer_port(url, page->body);
  if (page->body.find("\netcd_server_has_leader ") == std::string_view::npos)
    co_return std::nullopt;
  co_return WrongPort{.kind = WrongPort::Kind::kMetrics};
}

}  // namespace

std::optional<WrongPort> read_peer_port(const std::string& url, std::string_view members) {
  const auto list = read_peer_members(members);
  std::optional<WrongPort> port;
  for (const auto& member : list) {
    port = WrongPort{.kind = WrongPort::Kind::kPeer};
    const bool is_here = std::ranges::any_of(
        member.peer_urls, [&url](const std::string& peer) { return same_authority(peer, url); });
    if ((!is_here && list.size() > 1) || member.client_urls.empty()) continue;
    port->client_url = member.client_urls.front();
    break;
  }
  return port;
}

PortCheck::Port& PortCheck::port_at(const std::string& url) {
  const auto known = std::ranges::find(ports_, url, &Port::url);
  return known != ports_.end() ? *known : ports_.emplace_back(Port{.url = url});
}

void PortCheck::on_answer(const std::string& url) {
  auto& port = port_at(url);
  port.serves_clients = true;
  port.found.reset();
}

bool PortCheck::on_failure(const std::string& url, const Error& error, SteadyTime now) {
  if (!may_be_other_protocol(error)) return false;
  auto& port = port_at(url);
  if (port.serves_clients || port.asked_at > now - kPortCheckInterval) return false;
  port.asked_at = now;
  return true;
}

Task<> PortCheck::run(WatchContext& context, std::string url) {
  auto endpoint = net::parse_endpoint(url);
  if (!endpoint) co_return;
  if (!endpoint->scheme_given) endpoint->tls = !context.options.plain_by_default;
  net::HttpGetClientOptions options{.url = {.endpoint = *std::move(endpoint)},
                                    .tls = context.options.tls,
                                    .max_body = context.options.monitoring.max_body};
  net::HttpGetClient client(context.resolver, std::move(options));
  auto found = co_await identify_port(client, url);
  set_result(url, std::move(found));
  context.changed(Urgency::kSoon);
}

void PortCheck::set_result(const std::string& url, std::optional<WrongPort> port) {
  port_at(url).found = std::move(port);
}

void PortCheck::describe(model::Observation& observation) const {
  for (const auto& port : ports_) {
    if (!port.found) continue;
    const auto replace = [&port](const std::string& url, std::optional<Error>& error) {
      if (!error || !may_be_other_protocol(*error) || !same_authority(url, port.url)) return false;
      error = port.found->as_error();
      return true;
    };
    for (auto& endpoint : observation.endpoints) {
      if (replace(endpoint.url, endpoint.last_error)) endpoint.client_url = port.found->client_url;
    }
    for (auto& member : observation.members) {
      replace(member.endpoint, member.connection.last_error);
      if (member.pulse) replace(member.endpoint, member.pulse->error);
    }
  }
}

}  // namespace etcdmon::collect
