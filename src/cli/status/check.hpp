// cli/status/check.hpp: the parts of `check`, one source file each.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "async/task.hpp"
#include "config/flags.hpp"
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
};

/// The flags of `check`.
struct CheckOptions {
  bool json_output = false;
  std::chrono::nanoseconds timeout = std::chrono::seconds(15);
  std::vector<std::string> down{};          ///< names of members
  std::string to{};                         ///< upgrade: the release
  std::string snapshot{};                   ///< upgrade: path of a snapshot
  std::optional<RestoredState> restored{};  ///< restore
};

struct RestoreResult {
  int exit = 0;        ///< 0: as expected; 1: not; 2: unknown
  std::string text{};  ///< a sentence
};
/// `check restore`: waits until all voters answer, and compares the cluster with `expected`.
RestoreResult check_restore(const app::ClusterSettings& cluster, const RestoredState& expected,
                            std::chrono::nanoseconds timeout);
/// Errors: kInvalidArgument: --revision or --keys is missing, or a value is not a number.
Result<RestoredState> parse_restored_state(const config::ParsedFlags& flags);

/// `check permissions`: prints the permissions of each login, for each cluster. Returns the exit
/// code.
int check_permissions(const app::Settings& settings, const CheckOptions& options);

/// `check upgrade`: prints what prevents or endangers the upgrade of each cluster. Returns the exit
/// code: 0: nothing; 1: something does; 2: unknown.
int check_upgrade(const app::Settings& settings, const CheckOptions& options);

/// The answer of `check --down=m2,m3` for one cluster: what would still work if these members were
/// down.
struct PrintedOutlook {
  int exit = 0;      ///< 0: writes would work; 1: they would not; 2: unknown
  std::string json;  ///< the API's page; empty: `exit` is 2, and the error was printed
};
/// Prints the answer, unless the output is JSON.
PrintedOutlook print_outlook(const model::ClusterView& view, const std::vector<std::string>& down,
                             bool json_output);

/// A member or a configured endpoint whose answers do not arrive.
struct SilentServer {
  std::string name{};
  /// The operating system accepts connections also for a process that hangs.
  bool accepts_connections = false;
};
std::string describe(const SilentServer& server);
/// Distinguishes an etcd that hangs from a host that is down: connects to each of them once, within
/// two seconds. Without members that the others reach.
Task<std::vector<SilentServer>> find_silent_servers(net::Resolver& resolver,
                                                    model::ClusterViewPtr view);

}  // namespace etcdmon::cli
