// cli/status/check_down.hpp: `check --down`, what would still work if some members were down.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/command/command.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::cli {

struct DownFlag : Flag<Words> {
  explicit DownFlag(Options& owner);
};

/// Returns the API's page. Errors: kInvalidArgument: the cluster lacks one of the members.
using AskOutlook =
    std::function<Result<nlohmann::json>(const std::string& cluster, const Words& down)>;

struct Outlooks {
  std::vector<nlohmann::json> pages{};
  Words errors{};
  Exit exit = Exit::kOk;  ///< kFailed: writes would not work in a cluster
};

/// Asks each cluster about those of the members that it has. If no cluster has one of them, there
/// is no page: an answer about the others would look like permission to stop them all.
Outlooks collect_outlooks(const Words& clusters, const Words& down, const AskOutlook& ask);

Exit print_outlooks(const std::vector<const model::ClusterView*>& views, const Words& down,
                    const OutputFlag& output);

/// For Command::variant: with --server, `check` asks that monitor.
std::optional<Command> check_through_monitor(const config::ParsedFlags& given);

}  // namespace etcdmon::cli
