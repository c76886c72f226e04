#include "bench/cluster/cluster_client.hpp"

#include <algorithm>
#include <utility>

#include "async/run_on.hpp"
#include "async/when_all.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/lease.hpp"
#include "net/http_get_client.hpp"
#include "os/from_chars.hpp"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"

namespace etcdmon::bench {

namespace {

using namespace std::chrono_literals;

Task<bool> closed(etcd::EndpointConnection& connection) {
  co_await connection.close();
  co_return true;
}

Task<Result<std::string>> new_token(etcd::EndpointConnection& connection,
                                    etcd::Credentials credentials, Deadline deadline) {
  // A token source of its own: it neither reuses an old token nor waits after a failure elsewhere.
  auto client = connection.client_as(etcd::make_token_source(std::move(credentials)));
  co_return co_await client.token({}, deadline);
}

Task<Result<std::int64_t>> compact_all(etcd::Client& client, Deadline deadline) {
  const auto status = co_await client.status(deadline);
  if (!status) co_return status.error();
  const etcd::CompactOptions options{.revision = status->revision};
  const auto compacted = co_await etcd::Kv(client).compact(options, deadline);
  if (!compacted) co_return compacted.error();
  co_return status->revision;
}

// Each grant and each revocation is a write to the backend that changes no key.
Task<Result<void>> commit_without_keys(etcd::ClusterConnection& cluster, Milliseconds timeout) {
  constexpr int kCommits = 3;
  constexpr auto kCommitInterval = 300ms;
  etcd::Leases leases(cluster);
  Result<void> result;
  for (int i = 0; result && i < kCommits; ++i) {
    const etcd::GrantOptions options{.ttl = 60s};
    const auto granted = co_await leases.grant(options, std::chrono::steady_clock::now() + timeout);
    if (!granted) {
      result = granted.error();
      break;
    }
    co_await async::sleep_for(kCommitInterval);
    const auto revoked =
        co_await leases.revoke(granted->id(), std::chrono::steady_clock::now() + timeout);
    if (!revoked) result = revoked.error();
  }
  co_await cluster.close();
  co_return result;
}

Task<std::optional<std::uint64_t>> scrape_resident_memory(net::HttpGetClient& client,
                                                          Deadline deadline) {
  constexpr std::string_view kName = "\nprocess_resident_memory_bytes ";
  const auto page = co_await client.get(deadline);
  if (!page || page->status != 200) co_return std::nullopt;
  const std::string_view text = page->body;
  const auto at = text.find(kName);
  if (at == std::string_view::npos) co_return std::nullopt;
  double value = 0;
  os::from_chars(text.data() + at + kName.size(), text.data() + text.size(), value);
  co_return static_cast<std::uint64_t>(value);
}

}  // namespace

Result<std::unique_ptr<ClusterClient>> ClusterClient::make(const RunSpec& spec,
                                                           Milliseconds timeout) {
  if (spec.endpoints.empty()) return Error{ErrorCode::kUnavailable, "no endpoint is known"};
  std::shared_ptr<net::TlsContext> tls;
  if (spec.tls) {
    ETCDMON_TRY(tls, net::TlsContext::client(*spec.tls));
  }
  return std::unique_ptr<ClusterClient>(new ClusterClient(spec, std::move(tls), timeout));
}

ClusterClient::ClusterClient(const RunSpec& spec, std::shared_ptr<net::TlsContext> tls,
                             Milliseconds timeout)
    : endpoints_(spec.endpoints),
      tls_(std::move(tls)),
      credentials_{spec.user, spec.password},
      timeout_(timeout),
      dial_timeout_(spec.dial_timeout),
      resolver_(loop_.get_executor()) {
  for (const auto& endpoint : endpoints_) {
    etcd::EndpointConnectionOptions options{
        .endpoint = endpoint, .tls = tls_, .dial_timeout = dial_timeout_, .tokens = nullptr};
    // One token source for each endpoint: after a failed login a source waits before the next
    // attempt, which must not delay the calls to other endpoints.
    if (!credentials_.user.empty()) options.tokens = etcd::make_token_source(credentials_);
    connections_.push_back(std::make_unique<etcd::EndpointConnection>(
        loop_.get_executor(), resolver_, std::move(options), Logger{}));
  }
}

ClusterClient::~ClusterClient() {
  for (auto& connection : connections_) run_on(loop_, closed(*connection));
}

template <class Call>
auto ClusterClient::call(const Call& make_call) {
  auto result = run_on(loop_, make_call(*connections_[current_]));
  for (std::size_t tried = 1; tried < connections_.size(); ++tried) {
    const bool is_temporary =
        !result && (result.error().cause != Cause::kNone || is_retryable(result.error().code));
    if (!is_temporary) break;
    current_ = (current_ + 1) % connections_.size();
    result = run_on(loop_, make_call(*connections_[current_]));
  }
  return result;
}

Result<std::string> ClusterClient::log_in() {
  if (credentials_.user.empty()) return std::string();
  return call([this](etcd::EndpointConnection& connection) {
    return new_token(connection, credentials_, deadline());
  });
}

std::vector<Result<model::StatusSample>> ClusterClient::statuses(Milliseconds timeout) {
  const auto until = std::chrono::steady_clock::now() + timeout;
  std::vector<Task<Result<model::StatusSample>>> requests;
  for (const auto& connection : connections_)
    requests.push_back(connection->client().status(until));
  return run_on(loop_, async::when_all(std::move(requests)));
}

Result<std::vector<MemberStatus>> ClusterClient::members(Milliseconds timeout) {
  std::vector<MemberStatus> members;
  std::optional<Error> first_error;
  auto all = statuses(timeout);
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i]) {
      members.push_back({endpoints_[i], *std::move(all[i])});
    } else if (!first_error) {
      first_error = with_context(std::move(all[i]).error(), endpoints_[i].url());
    }
  }
  if (members.empty() && first_error) return *std::move(first_error);
  return members;
}

bool ClusterClient::any_responds(Milliseconds timeout) {
  return static_cast<bool>(members(timeout));
}

Result<etcd::MemberListReply> ClusterClient::member_list() {
  return call([this](etcd::EndpointConnection& connection) {
    return connection.client().member_list(etcd::Consistency::kSerializable, deadline());
  });
}

Result<wire::RangeResponse> ClusterClient::get(const etcd::GetOptions& options) {
  return call([&](etcd::EndpointConnection& connection) {
    return etcd::Kv(connection.client()).get(options, deadline());
  });
}

Result<bool> ClusterClient::put_if(const etcd::PutOptions& options, std::int64_t mod_revision) {
  const auto reply = call([&](etcd::EndpointConnection& connection) {
    return etcd::Kv(connection.client()).put_if(options, mod_revision, deadline());
  });
  if (!reply) return reply.error();
  return reply->succeeded();
}

Result<std::int64_t> ClusterClient::del(const etcd::KeyRange& range) {
  const auto reply = call([&](etcd::EndpointConnection& connection) {
    return etcd::Kv(connection.client()).del({.range = range}, deadline());
  });
  if (!reply) return reply.error();
  return reply->deleted();
}

Result<std::int64_t> ClusterClient::compact() {
  return call([this](etcd::EndpointConnection& connection) {
    return compact_all(connection.client(), deadline());
  });
}

Result<void> ClusterClient::settle() {
  etcd::ClusterConnectionOptions options{
      .endpoints = endpoints_, .tls = tls_, .dial_timeout = dial_timeout_};
  if (!credentials_.user.empty()) options.tokens = etcd::make_token_source(credentials_);
  etcd::ClusterConnection cluster(loop_.get_executor(), resolver_, options, Logger{});
  return run_on(loop_, commit_without_keys(cluster, timeout_));
}

std::optional<std::uint64_t> ClusterClient::resident_memory() {
  std::optional<std::uint64_t> largest;
  for (const auto& endpoint : endpoints_) {
    net::HttpGetClientOptions options{.url = {.endpoint = endpoint, .target = "/metrics"},
                                      .tls = tls_};
    net::HttpGetClient client(resolver_, std::move(options));
    const auto memory = run_on(loop_, scrape_resident_memory(client, deadline()));
    if (memory) largest = std::max(largest.value_or(0), *memory);
  }
  return largest;
}

}  // namespace etcdmon::bench
