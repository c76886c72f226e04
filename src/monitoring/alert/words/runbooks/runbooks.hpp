// alert/words/runbooks/runbooks.hpp: the runbooks, which are part of the program because they must
// be available during an outage.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "distribution/distribution.hpp"

namespace etcdmon::alert {

struct Runbook {
  std::string_view name;  ///< name of the rule, or "README"
  std::string_view text;  ///< Markdown
};

/// All of docs/runbooks, by name.
std::span<const Runbook> runbooks();
/// nullptr: unknown name.
const Runbook* find_runbook(std::string_view name);
/// The text with the commands of a distribution. Runbooks are written for systemd. A command that
/// does not apply is left out; so is the line before a block that has no other command, and a step
/// that has no other line. Commands name `member`, or MEMBER if it is empty or would need quoting.
std::string runbook_for(const Runbook& page, const distribution::Distribution& run_by,
                        const distribution::Member& member = {});

/// For text without links: the command that prints a built-in runbook, from the result of
/// runbook_of(). The URL in a user's rule is unchanged.
inline std::string runbook_reference(std::string_view runbook) {
  constexpr std::string_view kFolder = "docs/runbooks/";
  constexpr std::string_view kEnding = ".md";
  if (!runbook.starts_with(kFolder) || !runbook.ends_with(kEnding)) return std::string(runbook);
  runbook.remove_prefix(kFolder.size());
  runbook.remove_suffix(kEnding.size());
  return "etcd-monitor rules show " + std::string(runbook);
}

}  // namespace etcdmon::alert
