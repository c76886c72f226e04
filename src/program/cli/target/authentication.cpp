#include "cli/target/authentication.hpp"

#include <string>
#include <utility>

#include "async/run_on.hpp"
#include "etcd/endpoint_connection.hpp"

namespace etcdmon::cli {

namespace {

// etcd 3.4 has no AuthStatus, and a request without a token also succeeds if the client certificate
// names a user. Only the answer to a login tells in every case.
Task<std::optional<bool>> authentication_at(net::Resolver& resolver,
                                            etcd::EndpointConnectionOptions member,
                                            Deadline deadline) {
  const auto executor = co_await async::this_executor();
  etcd::EndpointConnection link(executor, resolver, std::move(member), Logger{});
  const std::string no_token;
  const auto token = co_await link.client().token(no_token, deadline);
  co_await link.close();
  if (token) co_return !token->empty();
  if (token.error().reason == ErrorReason::kWrongPassword) co_return true;
  co_return std::nullopt;
}

}  // namespace

std::optional<bool> is_authentication_enabled(const app::ClusterSettings& cluster,
                                              const model::ClusterView& view, Duration timeout) {
  if (view.observation.auth_required) return true;
  const auto tls = net::TlsContext::client(cluster.tls);
  if (!tls) return std::nullopt;
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (const auto& member : view.observation.members) {
    const auto endpoint = net::parse_endpoint(member.endpoint);
    if (!member.status || member.entry.learner || !endpoint) continue;
    etcd::EndpointConnectionOptions options{
        *endpoint, *tls, cluster.dial_timeout,
        etcd::make_token_source({cluster.user, cluster.password})};
    Loop loop{1};
    net::Resolver resolver(loop.get_executor());
    const auto answer = run_on(loop, authentication_at(resolver, std::move(options), deadline));
    if (answer.has_value()) return answer;
  }
  return std::nullopt;
}

}  // namespace etcdmon::cli
