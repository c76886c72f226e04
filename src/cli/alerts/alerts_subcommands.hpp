// cli/alerts/alerts_subcommands.hpp: the subcommands of `alerts`, `incident` and `silence`.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_client.hpp"
#include "config/flags.hpp"

namespace etcdmon::cli {

/// Exit code if `alerts list --fail-on=…` found an alert.
inline constexpr int kFound = 3;

struct AlertsSubcommand {
  std::string_view words;  ///< "silence add"
  std::string_view
      arguments;           ///< "MATCHER..."; words in capitals are required, "..." allows several
  std::string_view about;  ///< one line for the help
  int (*run)(const MonitorClient& monitor, const config::ParsedFlags& flags,
             std::span<const std::string> arguments);
  std::string_view flags{};  ///< those that it uses: "cluster, limit"
};

std::span<const AlertsSubcommand> alerts_subcommands();
std::span<const AlertsSubcommand> incident_subcommands();
std::span<const AlertsSubcommand> silence_subcommands();

/// The flags that these subcommands use, and -o.
std::vector<config::FlagSpec> alerts_subcommand_flags(
    std::span<const AlertsSubcommand> subcommands = alerts_subcommands());
std::vector<config::Issue> check_alerts_subcommand_flags(const config::ParsedFlags& flags);

/// Adds `acknowledged_by` and `silenced_by` to each alert; null if there is no acknowledgement or
/// silence.
void add_handling(nlohmann::json& alerts, const nlohmann::json& acknowledged,
                  const nlohmann::json& silences);

/// The output of `alerts list`: one line for each alert, followed by its summary and
/// acknowledgement, the most severe first.
std::string alerts_text(const nlohmann::json& alerts, WallTime now);

/// The output of `alerts show`: the current state, then the events, the oldest first.
std::string story_text(const nlohmann::json& story, WallTime now, const TimeZone& zone);

}  // namespace etcdmon::cli
