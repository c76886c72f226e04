#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/status/check.hpp"
#include "etcd/address_book.hpp"
#include "net/endpoint.hpp"
#include "net/stream.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::chrono::seconds kPatience{2};

struct Target {
  std::string name;
  std::string url;
};

std::vector<Target> find_targets(const model::ClusterView& view) {
  std::vector<Target> targets;
  for (const auto& member : view.assessment.members) {
    const auto facts =
        std::ranges::find(view.observation.members, member.id,
                          [](const model::MemberFacts& each) { return each.entry.id; });
    if (member.healthy != false || member.cause != Cause::kTimeout ||
        facts == view.observation.members.end() || facts->endpoint.empty())
      continue;
    targets.push_back({member.name.empty() ? facts->endpoint : member.name, facts->endpoint});
  }
  if (!view.assessment.members.empty()) return targets;
  for (const auto& endpoint : view.observation.endpoints)
    if (endpoint.last_error && endpoint.last_error->cause == Cause::kTimeout)
      targets.push_back({endpoint.url, endpoint.url});
  return targets;
}

Task<SilentServer> connect(net::Resolver& resolver, Target target) {
  SilentServer server{.name = std::move(target.name), .url = target.url};
  auto endpoint = net::parse_endpoint(target.url);
  if (!endpoint) co_return server;
  endpoint->tls = false;  // a handshake needs an answer
  net::ConnectOptions options{.endpoint = *std::move(endpoint)};
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  const auto stream = co_await net::Stream::connect(resolver, std::move(options), deadline);
  server.accepts_connections = stream.has_value();
  co_return server;
}

}  // namespace

std::string describe(const SilentServer& server) {
  const auto name = printable_line(server.name);
  if (!server.accepts_connections)
    return name +
           " does not accept connections: its host is down, or the network is dropping them.";
  return fmt::format("{} accepts connections but {}: its host is up, but etcd may be hung.", name,
                     describe_silence(server));
}

std::string describe_silence(const SilentServer& server) {
  if (!server.silent_for) return "does not respond";
  return "has not responded for at least " + human_duration(*server.silent_for);
}

void SilenceTimer::update(const model::Observation& seen) {
  now_ = seen.at.steady;
  for (const auto& member : seen.members) {
    const auto& pulse = member.pulse;
    if (pulse && pulse->error && pulse->error->cause == Cause::kTimeout) {
      first_unanswered_.try_emplace(member.endpoint, pulse->sent);
    } else {
      first_unanswered_.erase(member.endpoint);
    }
  }
}

std::optional<std::chrono::seconds> SilenceTimer::silence_of(const std::string& url) const {
  for (const auto& [endpoint, since] : first_unanswered_) {
    const auto silence = std::chrono::floor<std::chrono::seconds>(now_ - since);
    if (etcd::same_authority(endpoint, url) && silence.count() > 0) return silence;
  }
  return std::nullopt;
}

Task<std::vector<SilentServer>> find_silent_servers(net::Resolver& resolver,
                                                    model::ClusterViewPtr view) {
  std::vector<Task<SilentServer>> connections;
  for (auto& target : find_targets(*view))
    connections.push_back(connect(resolver, std::move(target)));
  co_return co_await async::when_all(std::move(connections));
}

}  // namespace etcdmon::cli
