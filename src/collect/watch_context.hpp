// collect/watch_context.hpp: what all watched members of a cluster share.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "async/task_scope.hpp"
#include "base/log.hpp"
#include "collect/handshake_turns.hpp"
#include "collect/options.hpp"
#include "model/member.hpp"
#include "net/resolver.hpp"

namespace etcdmon::collect {

/// How soon the cluster should be judged again after a change.
enum class Urgency : std::uint8_t { kSoon, kNow };

/// If this process is late by more, a timeout proves nothing about the member.
inline constexpr std::chrono::milliseconds kMaxOwnDelay{225};
/// True if the request timed out while this process was too late to read the answer.
inline bool is_own_delay(const Error& error, Deadline deadline) {
  return error.cause == Cause::kTimeout &&
         std::chrono::steady_clock::now() - deadline > kMaxOwnDelay;
}

/// If this process is late by more, latencies say nothing about the member: half of the limit above
/// which a member is slow.
inline constexpr std::chrono::milliseconds kMaxMeasuredDelay{50};

/// Owned by the collector, which outlives its watches.
struct WatchContext {
  Executor executor;
  net::Resolver& resolver;
  CollectOptions options;
  std::shared_ptr<etcd::TokenSource> tokens;
  /// For HashKV; the same as `tokens` if there is no second login.
  std::shared_ptr<etcd::TokenSource> privileged_tokens;
  Logger logger;
  async::TaskScope& scope;
  HandshakeTurns& handshakes;  ///< of all clusters
  /// The last member list that a member returned. Usually all are equal and share this one.
  model::MemberListPtr member_list;
  Duration own_delay{0};         ///< how late this process started the last pulse
  bool metrics_awaited = false;  ///< the judgement depends on the next pages of /metrics

  std::function<void(Urgency)> changed;
  /// The result of a Status call or of an attempt to connect. Called for every pulse.
  std::function<void(const std::string& url, const model::StatusSample& sample)> answered;
  std::function<void(const std::string& url, const Error& error)> failed;
  /// Another request has shown a member at this address.
  std::function<void(const std::string& url, MemberId member)> seen{};
};

}  // namespace etcdmon::collect
