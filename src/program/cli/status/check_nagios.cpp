// `check -o nagios`: the result as the state, text and performance data of a plugin.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/status/check_result.hpp"

namespace etcdmon::cli {

namespace {

// Unknown values are left out, so that graphs have a gap instead of a zero.
void add_performance_data(const model::ClusterView& view, std::string_view prefix, Words& data) {
  const auto add = [&](std::string_view label, const std::string& value) {
    data.push_back(fmt::format("{}{}={}", prefix, label, value));
  };
  const auto& quorum = view.assessment.quorum;
  if (view.assessment.healthy.has_value() && quorum.voters > 0) {
    add("available",
        fmt::format("{0};{1}:;{2}:;0;{1}", quorum.available, quorum.voters, quorum.quorum_size));
    add("failures_tolerated", fmt::format("{};;;0", quorum.failures_tolerated));
  }
  const auto& metrics = view.metrics;
  const auto quota = metrics.db_quota ? fmt::format(";{}", *metrics.db_quota) : std::string();
  if (metrics.db_size) add("db_size", fmt::format("{}B;;;0{}", *metrics.db_size, quota));
  if (metrics.db_size_in_use)
    add("db_in_use", fmt::format("{}B;;;0{}", *metrics.db_size_in_use, quota));
  std::optional<double> slowest_ms;
  for (const auto& member : view.members)
    slowest_ms = std::max(slowest_ms, member.read_probe_median_1m_ms);
  if (slowest_ms) add("read_latency", fmt::format("{:.6f}s;;;0", *slowest_ms / 1000));
}

}  // namespace

PluginState plugin_state_of(const CheckResult& result) {
  // Also if health is unknown, as when all members are down: Nagios often ignores UNKNOWN.
  if (result.view.conclusion.is_critical) return PluginState::kCritical;
  const auto exit = exit_code_of(result, model::Severity::kWarning);
  if (exit == Exit::kUnknown) return PluginState::kUnknown;
  return exit == Exit::kOk ? PluginState::kOk : PluginState::kWarning;
}

PluginOutput check_as_plugin(std::vector<const CheckResult*> results) {
  Words data;
  for (const auto* const result : results)
    add_performance_data(result->view, results.size() == 1 ? "" : result->view.cluster + ".", data);
  // Pagers cut off a long line.
  std::ranges::stable_sort(results, std::ranges::greater(),
                           [](const CheckResult* result) { return plugin_state_of(*result); });
  Words sentences;
  for (const auto* const result : results) sentences.push_back(check_summary(*result));
  const auto state = plugin_state_of(*results.front());
  return {state, plugin_line(state, fmt::to_string(fmt::join(sentences, " ")),
                             fmt::to_string(fmt::join(data, " ")))};
}

}  // namespace etcdmon::cli
