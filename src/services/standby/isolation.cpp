#include "standby/isolation.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "net/stream.hpp"

namespace etcdmon::standby {

namespace {

using store::Connectivity;

constexpr std::size_t kMaxProbedAddresses = 30;
constexpr std::chrono::seconds kProbeWithin{1};

Task<Connectivity> probe_address(net::Resolver& resolver, net::Endpoint address) {
  net::ConnectOptions options{.endpoint = std::move(address)};
  const auto deadline = std::chrono::steady_clock::now() + kProbeWithin;
  const auto stream = co_await net::Stream::connect(resolver, std::move(options), deadline);
  if (stream) co_return Connectivity::kConnected;
  co_return stream.error().cause == Cause::kRefused ? Connectivity::kRefused : Connectivity::kNone;
}

}  // namespace

Task<Connectivity> measure_connectivity(net::Resolver& resolver, std::vector<std::string> urls) {
  std::vector<Task<Connectivity>> probes;
  for (const auto& url : urls) {
    if (probes.size() == kMaxProbedAddresses) break;
    if (const auto parsed = net::parse_endpoint(url))
      probes.push_back(probe_address(resolver, {.host = parsed->host, .port = parsed->port}));
  }
  const auto results = co_await async::when_all(std::move(probes));
  co_return results.empty() ? Connectivity::kNone : std::ranges::max(results);
}

bool reaches_no_channel(std::span<const notify::ChannelHealth> channels, WallTime since) {
  const auto fails = [](const auto& channel) { return channel.failing_since.has_value(); };
  const auto works = [&](const auto& channel) {
    return !fails(channel) && channel.last_delivered >= since;
  };
  return channels.empty() ||
         (std::ranges::any_of(channels, fails) && std::ranges::none_of(channels, works));
}

const store::FleetMember* find_better_standby(std::span<const store::FleetMember> members,
                                              Connectivity own) {
  const auto found = std::ranges::find_if(members, [own](const store::FleetMember& member) {
    return member.can_take_over() && member.report.facts.connectivity > own;
  });
  return found == members.end() ? nullptr : &*found;
}

IsolationWatch::IsolationWatch(Executor executor, Parts parts, const Logger& logger)
    : parts_(std::move(parts)), scope_(std::move(executor), logger) {
  scope_.spawn("isolation of this monitor", run());
}

Task<> IsolationWatch::run() {
  std::optional<WallTime> blind_since;
  while (true) {
    co_await async::sleep_for(store::FleetMember::kReportEvery);
    if (!notify::all_unknown(parts_.clusters()))
      blind_since.reset();
    else if (!blind_since)
      blind_since = SystemClock{}.now().wall;
    if (!blind_since || !reaches_no_channel(parts_.channels(), *blind_since)) {
      parts_.fleet.set_connectivity(std::nullopt);
      continue;
    }
    const auto own = co_await measure_connectivity(parts_.resolver, parts_.addresses());
    parts_.fleet.set_connectivity(own);
    if (const auto* const standby = find_better_standby(parts_.fleet.members(), own))
      parts_.fleet.hand_over(fmt::format(
          "it cannot reach etcd or any channel, and the standby on {} can reach the etcd hosts",
          standby->report.facts.host));
  }
}

}  // namespace etcdmon::standby
