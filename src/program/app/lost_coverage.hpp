// app/lost_coverage.hpp: tells channels that a new configuration ends the alerts of their cluster.
//
// A truncated file can be valid. Nothing distinguishes it from an intended change, so the change is
// applied, and those who relied on the alerts are told once.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "async/task.hpp"
#include "model/notification.hpp"
#include "net/outbound_transport.hpp"
#include "notify/outcome.hpp"

namespace etcdmon::app {

struct LostCoverage {
  std::vector<std::string> dropped{};  ///< clusters that are no longer watched
  std::vector<std::string> unheard{};  ///< those whose critical alerts no longer have a channel
};
LostCoverage lost_coverage(const Settings& before, const Settings& after);
/// "The monitor no longer watches prod." Empty: nothing is lost.
std::string to_string(const LostCoverage& lost);

struct CoverageNotice {
  model::Notification message;
  std::shared_ptr<const AlertSettings> alerts;  ///< the previous ones, which have its channel
};
/// One for each channel that received the critical alerts of a cluster in lost_coverage().
std::vector<CoverageNotice> coverage_notices(const Settings& before, const Settings& after,
                                             WallTime now);

/// One attempt. The references must stay valid until it has ended.
Task<notify::Outcome> send_notice(const CoverageNotice& notice, net::OutboundTransport& outbound);

}  // namespace etcdmon::app
