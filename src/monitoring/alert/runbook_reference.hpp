// alert/runbook_reference.hpp: how text without links refers to a runbook.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon::alert {

/// The command that prints a built-in runbook, from the result of runbook_of(). The URL in a user's
/// rule is unchanged.
inline std::string runbook_reference(std::string_view runbook) {
  constexpr std::string_view kFolder = "docs/runbooks/";
  constexpr std::string_view kEnding = ".md";
  if (!runbook.starts_with(kFolder) || !runbook.ends_with(kEnding)) return std::string(runbook);
  runbook.remove_prefix(kFolder.size());
  runbook.remove_suffix(kEnding.size());
  return "etcd-monitor rules show " + std::string(runbook);
}

}  // namespace etcdmon::alert
