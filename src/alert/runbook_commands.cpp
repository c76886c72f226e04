// Replaces the commands for systemd in a runbook with those of another distribution.
#include <array>
#include <string>

#include <fmt/format.h>

#include "alert/runbooks.hpp"

namespace etcdmon::alert {

namespace {

using distribution::Distribution;

// True if `text` had the command. The units of other programs begin with "etcd" too.
bool replace_command(std::string& text, const std::string& command, const std::string& with) {
  bool found = false;
  for (auto at = text.find(command); at != std::string::npos; at = text.find(command, at)) {
    if (text[at + command.size()] == '-') {
      ++at;
      continue;
    }
    text.replace(at, command.size(), with);
    at += with.size();
    found = true;
  }
  return found;
}

bool replace_commands(std::string& text, const Distribution& run_by) {
  const distribution::Member member{.name = "MEMBER", .host = "MEMBER"};
  const auto& systemd = distribution::find("systemd");
  // It fails, so that the rest of its line is not run.
  const auto missing =
      fmt::format("{{ echo 'There is no such command for {}.' >&2; false; }}", run_by.name);
  bool found = false;
  for (const auto action :
       {&Distribution::start, &Distribution::stop, &Distribution::status, &Distribution::restart}) {
    const auto own = run_by.*action;
    found |=
        replace_command(text, (systemd.*action)(member), own == nullptr ? missing : own(member));
  }
  for (const int lines : {50, 100, 200, 2000}) {
    found |= replace_command(text, systemd.log(member, lines),
                             run_by.log == nullptr ? missing : run_by.log(member, lines));
  }
  return found;
}

std::string describe_commands(const Distribution& run_by) {
  if (run_by.name.empty())
    return "The commands on this page are for a systemd service named etcd. The monitor does not "
           "know how this cluster is run: set the `distribution` option.";
  auto text = fmt::format("The commands on this page are for {}.", run_by.name);
  if (!run_by.has_shell) {
    text +=
        " Replace MEMBER with the container, pod or node of the member. Its files are in a volume, "
        "and it has no shell.";
  }
  return run_by.note.empty() ? text : fmt::format("{} {}", text, run_by.note);
}

}  // namespace

std::string runbook_for(const Runbook& page, const Distribution& run_by) {
  std::string text(page.text);
  auto adapted = text;
  if (run_by.name == "systemd" || !replace_commands(adapted, run_by)) return text;
  if (!run_by.name.empty()) text = std::move(adapted);
  // Below the first heading of a section, where the dashboard begins.
  const auto heading = text.find("\n## ");
  const auto below = heading == std::string::npos ? text.size() : text.find('\n', heading + 1) + 1;
  return text.insert(below, describe_commands(run_by) + "\n\n");
}

}  // namespace etcdmon::alert
