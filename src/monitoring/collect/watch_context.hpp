// collect/watch_context.hpp: what all watched members of a cluster share.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "async/task_scope.hpp"
#include "base/log.hpp"
#include "collect/calm.hpp"
#include "collect/options.hpp"
#include "collect/schedule.hpp"
#include "model/member.hpp"
#include "net/resolver.hpp"

namespace etcdmon::collect {

/// How soon the cluster should be judged again after a change.
enum class Urgency : std::uint8_t { kSoon, kNow };

/// Owned by the collector, which outlives its watches.
struct WatchContext {
  Executor executor;
  net::Resolver& resolver;
  CollectOptions options;
  std::shared_ptr<etcd::TokenSource> tokens;
  /// For calls that need the root role; the same as `tokens` if there is no second login.
  std::shared_ptr<etcd::TokenSource> privileged_tokens;
  Logger logger;
  async::TaskScope& scope;
  Schedule& schedule;  ///< of all clusters
  /// The last member list that a member returned. Usually all are equal and share this one.
  model::MemberListPtr member_list;
  bool metrics_awaited = false;  ///< the judgement depends on the next pages of /metrics
  SkippedRounds skipped_rounds{};
  std::uint64_t write_probes = 0;  ///< sent so far; each adds an entry to the raft log

  std::function<void(Urgency)> changed;
  /// The result of a Status call or of an attempt to connect. Called for every pulse.
  std::function<void(const std::string& url, const model::StatusSample& sample)> answered;
  std::function<void(const std::string& url, const Error& error)> failed;
  /// Another request has shown a member at this address.
  std::function<void(const std::string& url, MemberId member)> seen{};
  /// Different members have answered on one connection to this address.
  std::function<void(const std::string& url)> balances_requests = [](const std::string&) {};
  /// A TCP handshake with a member's host has ended, and its result is in the member's facts.
  std::function<void()> path_checked = [] {};

  /// `options.monitoring` with the intervals that an overloaded monitor achieves.
  MonitoringOptions paced_monitoring() const {
    return schedule.pace().achieved(options.monitoring);
  }
};

}  // namespace etcdmon::collect
