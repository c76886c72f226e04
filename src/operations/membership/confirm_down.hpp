// membership/confirm_down.hpp: asks the other members whether one that does not answer is down.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "etcd/cluster_state.hpp"
#include "net/resolver.hpp"
#include "net/tls.hpp"

namespace etcdmon::membership {

struct ConfirmDownOptions {
  net::Resolver& resolver;
  std::shared_ptr<net::TlsContext> tls{};
  /// Where a member may serve /metrics, besides the URL at which it answers; empty: nowhere else.
  std::function<std::string(const etcd::MemberState&)> metrics_url{};
  /// The operator is certain that it is down: continue if no member can tell.
  bool assume_down = false;
  /// Called with what it waits for, if that takes more than some seconds.
  std::function<void(const std::string&)> on_wait{};
  std::function<bool()> should_stop{};  ///< while waiting
};

/// Reads /metrics of the members that are up until they agree: 2 s, or 10 s if one of them still
/// counts the silent member as connected.
///
/// Errors: kFailedPrecondition: it works, and only this machine does not reach it; or it is not
///         known, with what gives certainty; kCancelled: should_stop().
Task<Result<void>> confirm_down(etcd::ClusterState state, MemberId silent,
                                ConfirmDownOptions options);

}  // namespace etcdmon::membership
