// cli/target/monitor_or_cluster.hpp: commands that ask a running monitor, or etcd itself.
#pragma once

#include <functional>
#include <optional>

#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

/// Those for the monitor. --cacert, --cert, --key and --timeout have another meaning for etcd, so
/// the command has a variant with its own options.
struct EitherOptions : MonitorOptions {
  SettingsFlags member_settings{*this, {"endpoints", "discovery-srv"}};
  ClusterFlag cluster{*this};

  void check(Issues& issues) override;
};

struct EitherQueryOptions : EitherOptions {
  OutputFlag output{*this};
};

/// Whether the flags name members, and no monitor.
bool names_only_members(const config::ParsedFlags& given);

/// For Command::variant.
template <Command (*Direct)()>
std::optional<Command> with_endpoints(const config::ParsedFlags& given) {
  return names_only_members(given) ? std::optional(Direct()) : std::nullopt;
}

/// `clusters`: the one of --cluster, or all.
using AskMonitor = std::function<Result<Exit>(const MonitorClient& monitor, const Words& clusters,
                                              const EitherQueryOptions& options)>;

/// Runs `direct` instead if no monitor is named, and none runs on this machine.
Result<Exit> ask_either(const EitherQueryOptions& options, const AskMonitor& ask_monitor,
                        const Command& direct);

}  // namespace etcdmon::cli
