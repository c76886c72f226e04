// cli/status/check.hpp: the parts of `check`, one source file each.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "async/task.hpp"
#include "cli/command/command.hpp"
#include "model/cluster_view.hpp"
#include "net/resolver.hpp"

namespace etcdmon::cli {

/// What a restored cluster must have.
struct RestoredState {
  std::int64_t revision = 0;
  std::int64_t keys = 0;                  ///< at that revision
  std::optional<ClusterId> cluster_id{};  ///< nullopt: any
  std::string snapshot{};                 ///< path of the restored file, for its hash; may be empty
  bool disarms = false;                   ///< the alarms that came with the backup
  /// Does not connect to the URLs that the members advertise, which may be those of the old
  /// cluster.
  bool stays_at_endpoints = false;
};

inline constexpr std::chrono::seconds kCheckTimeout{15};

/// What `check` and all its subcommands have.
struct CheckOptions : Options {
  explicit CheckOptions(Duration usual_timeout = kCheckTimeout,
                        const Words& formats = {"simple", "json"});

  OutputFlag output;
  SettingsFlags connection{*this, {"Connection", "Monitoring", "Alert thresholds", "Logging"}};
  ClusterFlag cluster{*this};
  Flag<Duration> timeout;

  /// Without the clusters that --cluster leaves out.
  app::Settings checked_settings() const;
  /// For the forms of `check` that accept the limits, but evaluate no rules. Warns about each limit
  /// on the command line, which turns success into an unknown result.
  Exit with_unchecked_limits(Exit exit) const;
};

struct RestoreResult {
  Exit exit = Exit::kOk;
  std::string text{};  ///< a sentence
  bool refuses_login = false;
  bool has_equal_hashes = false;
};
/// `check restore`: waits until all voters answer, and compares the cluster with `expected`.
RestoreResult check_restore(const app::ClusterSettings& cluster, const RestoredState& expected,
                            std::chrono::nanoseconds timeout);

struct TestedPermissions {
  Exit exit = Exit::kOk;
  bool lacks_root = false;  ///< etcd denies backups to the logins of a cluster
};
/// Prints the permissions of each login, for each cluster.
Result<TestedPermissions> check_permissions(const app::Settings& settings, Duration timeout,
                                            bool as_json);

Command check_upgrade_command();
/// `check restore-target`, which the scripts of a restore run before they stop any member.
Command check_restore_target_command();

/// A member or a configured endpoint whose answers do not arrive.
struct SilentServer {
  std::string name{};
  /// The operating system accepts connections also for a process that hangs.
  bool accepts_connections = false;
  std::string url{};
  /// As far as this run has seen; it may have begun earlier. nullopt: unknown.
  std::optional<std::chrono::seconds> silent_for{};
};
std::string describe(const SilentServer& server);
/// As the end of a sentence: "has not responded for at least 2 s".
std::string describe_silence(const SilentServer& server);
/// Distinguishes an etcd that hangs from a host that is down: connects to each of them once, within
/// two seconds. Without members that the others reach.
Task<std::vector<SilentServer>> find_silent_servers(net::Resolver& resolver,
                                                    model::ClusterViewPtr view);

/// Measures how long the requests to each server have been timing out.
class SilenceTimer {
 public:
  /// Call it with each new view.
  void update(const model::Observation& seen);
  /// Until the last update. nullopt: less than a second, or the server responds.
  std::optional<std::chrono::seconds> silence_of(const std::string& url) const;

 private:
  std::map<std::string, SteadyTime> first_unanswered_;  ///< by endpoint
  SteadyTime now_;
};

}  // namespace etcdmon::cli
