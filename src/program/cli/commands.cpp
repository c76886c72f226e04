#include "cli/commands.hpp"

#include "cli/command/suggestions.hpp"

namespace etcdmon::cli {

const std::vector<CommandFamily>& command_families() {
  static const std::vector<CommandFamily> kFamilies{
      {"Get started",
       {demo_command(), config_command(), run_command(), service_command(), doctor_command(),
        open_command(), login_command(), logout_command()}},
      {"Check status", {status_command(), top_command(), check_command(), certificates_command()}},
      {"Respond to alerts",
       {incident_command(), alerts_command(), silence_command(), rules_command()}},
      {"Find the cause",
       {explain_command(), explain_log_command(), history_command(), anomalies_command(),
        report_command()}},
      {"Work on a cluster",
       {member_command(), maintenance_command(), repair_command(), backup_command(),
        bench_command(), ctl_command()}},
      {"Manage the monitor",
       {health_command(), api_command(), user_command(), token_command(), fleet_command(),
        state_command(), bundle_command()}},
      {"Other", {completion_command(), complete_command(), version_command(), help_command()}}};
  return kFamilies;
}

Words listed_names(const CommandFamily& family) {
  Words names;
  for (const auto& command : family.commands)
    if (!command.summary.empty()) names.push_back(command.name);
  return names;
}

Result<const Command*> command_named(std::string_view name, std::string_view next) {
  std::vector<const Command*> listed;
  for (const auto& family : command_families()) {
    if (const auto* const found = find_command(family.commands, name)) return found;
    for (const auto& command : family.commands)
      if (!command.summary.empty()) listed.push_back(&command);
  }
  if (name == "reload" || name == "restart") {
    return usage_error(
        "unknown command \"{}\"; to apply a changed configuration, run `etcd-monitor service "
        "apply`, or send SIGHUP to a monitor that is not a systemd service",
        name);
  }
  const auto meant = suggest_command(listed, {"", std::string(name), std::string(next)});
  return usage_error("unknown command \"{}\"; {} etcd-monitor --help", name,
                     meant.empty() ? "see" : meant + " See");
}

}  // namespace etcdmon::cli
