// app/daemon/setup.hpp: answers the questions of `doctor` with the monitor's own files and logins.
#pragma once

#include <string>
#include <vector>

#include "api/rest/setup.hpp"
#include "app/load_settings.hpp"
#include "net/resolver.hpp"

namespace etcdmon::store {
class HistoryRecorder;
}

namespace etcdmon::app {

class ClusterAccess;
class MonitoredClusters;
class Notifications;

/// Threads:  the loop only.
/// Lifetime: the references outlive it.
class SetupCheck final : public api::SetupService {
 public:
  struct Parts {
    const Settings& settings;
    const std::vector<ConfigDigest>& digests;  ///< of `settings`
    std::string config_file;
    const ClusterAccess& access;
    MonitoredClusters& clusters;
    net::Resolver& resolver;
    Notifications& notifications;
    store::HistoryRecorder& history;
  };

  explicit SetupCheck(Parts parts) : parts_(std::move(parts)) {}

  api::SetupFacts facts() const override;
  /// All at once, within ten seconds.
  Task<std::vector<api::ServerTest>> test_servers() override;
  /// Costs one member a login for each user, and about ten calls that neither scan nor change keys.
  Task<Result<std::vector<api::FeaturePermission>>> permissions(std::string cluster) override;

 private:
  Parts parts_;
};

}  // namespace etcdmon::app
