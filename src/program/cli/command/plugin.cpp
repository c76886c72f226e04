#include "cli/command/plugin.hpp"

#include <algorithm>
#include <array>
#include <cstdio>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/trim.hpp"

namespace etcdmon::cli {

namespace {

struct PluginResult {
  std::string_view name;
  int exit_code;
};

// In the order of PluginState.
constexpr auto kPluginResults =
    std::to_array<PluginResult>({{"OK", 0}, {"UNKNOWN", 3}, {"WARNING", 1}, {"CRITICAL", 2}});

bool runs_as_plugin = false;

}  // namespace

Exit exit_of(PluginState state) {
  return Exit{kPluginResults[static_cast<std::size_t>(state)].exit_code};
}

std::string plugin_line(PluginState state, std::string_view text, std::string_view data) {
  // The first bar starts the performance data, and the text may contain the name of a member.
  auto summary = printable_line(trim(text));
  std::ranges::replace(summary, '|', '/');
  return fmt::format("ETCD {} - {}{}{}\n", kPluginResults[static_cast<std::size_t>(state)].name,
                     summary, data.empty() ? "" : " | ", data);
}

void set_plugin_mode(bool is_plugin) {
  runs_as_plugin = is_plugin;
}

Exit end_without_result(Exit usual, std::string_view reason) {
  if (!runs_as_plugin) return usual;
  // fmt::print() would throw if standard output is closed.
  std::fputs(plugin_line(PluginState::kUnknown, reason).c_str(), stdout);
  return exit_of(PluginState::kUnknown);
}

}  // namespace etcdmon::cli
