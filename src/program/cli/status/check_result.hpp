// cli/status/check_result.hpp: the result of `check` for one cluster: its exit code, text and JSON.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "app/single_run.hpp"
#include "cli/command/plugin.hpp"
#include "cli/output/screen.hpp"
#include "cli/status/check.hpp"
#include "config/flags.hpp"

namespace etcdmon::cli {

/// A limit on the command line.
struct GivenLimit {
  std::string flag{};  ///< "max-db-size-mb"
  std::string value{};
  std::optional<bool> is_exceeded{};  ///< nullopt: not checked

  bool operator==(const GivenLimit&) const = default;
};

struct CheckResult {
  model::ClusterView view{};
  std::vector<app::UncheckedRule> unchecked{};
  std::vector<GivenLimit> limits{};
  std::vector<SilentServer> silent{};
};

/// The limits among `given`, not checked yet.
std::vector<GivenLimit> given_limits(const config::ParsedFlags& given);
/// Stores the view, and decides which rules were not checked and which limits are exceeded.
/// `rules`: as of that view; `limits`: the values of `result.limits`.
void take_view(const model::ClusterView& view, std::span<const alert::RuleStatus> rules,
               const alert::Thresholds& limits, CheckResult& result);

/// The members whose read latency was not measured in time, so that the health is in doubt. Empty
/// if an exceeded limit has decided the result.
Words missing_latencies(std::span<const alert::ActiveRule> rules, const CheckResult& result);

/// `fail_on`: the least severe alert that fails the check. If nothing fails it, but something that
/// the command line asks for was not checked, the result is unknown.
Exit exit_code_of(const CheckResult& result, std::optional<model::Severity> fail_on);

std::string check_text(const CheckResult& result, Detail detail);
nlohmann::json check_json(const CheckResult& result);
/// The cluster's name, its headline, the worst finding and the limits that were not met or not
/// checked, on one line and without colours.
std::string check_summary(const CheckResult& result);

/// CRITICAL for what the monitor reports as critical; otherwise WARNING for what fails the check
/// with --fail-on=warning.
PluginState plugin_state_of(const CheckResult& result);

struct PluginOutput {
  PluginState state = PluginState::kUnknown;  ///< of the worst cluster
  std::string line{};
};
/// `results` must not be empty.
PluginOutput check_as_plugin(std::vector<const CheckResult*> results);

}  // namespace etcdmon::cli
