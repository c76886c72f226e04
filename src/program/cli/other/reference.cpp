// `etcd-monitor --help-all`: the reference of all commands, from their declarations.
#include <iterator>
#include <sstream>

#include <fmt/ranges.h>

#include "cli/command/help.hpp"
#include "cli/commands.hpp"
#include "ctl/command_line/command_line.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::string_view kReferenceIntroduction =
    "# Commands\n\n"
    "This page is the output of `etcd-monitor --help-all`.\n"
    "It has every command and flag, including the older spellings that still work.\n"
    "Flags that many commands take are listed once, under [Shared flags](#shared-flags).\n";

std::string reference_section(int level, std::string_view title, const std::string& text) {
  return fmt::format("\n{:#<{}} {}\n\n```text\n{}```\n", "", level, title, text);
}

std::string reference_contents() {
  std::string text = "\n| Task | Commands |\n|---|---|\n";
  for (const auto& family : command_families()) {
    auto links = listed_names(family);
    for (auto& name : links) name = fmt::format("[`{0}`](#{0})", name);
    text += fmt::format("| {} | {} |\n", family.job, fmt::join(links, ", "));
  }
  return text;
}

std::string sections_below(const CommandPath& path) {
  const auto name = full_name(path);
  auto text = reference_section(path.size() == 1 ? 2 : 3, name.substr(name.find(' ') + 1),
                                reference_entry(path));
  for (const auto& each : path.back()->subcommands) {
    auto below = path;
    below.push_back(&each);
    text += sections_below(below);
  }
  return text;
}

// `ctl` declares its commands in a table of its own.
std::string sections_of_ctl() {
  std::string text;
  for (const auto& spec : ctl::command_specs()) {
    if (spec.path == "options") continue;  // the section of `ctl` has the global flags
    std::istringstream in{std::string(spec.path)};
    const Words words(std::istream_iterator<std::string>(in), {});
    text += reference_section(3, fmt::format("ctl {}", spec.path), ctl::help_for(words).value());
  }
  return text;
}

}  // namespace

std::string command_reference() {
  auto text = fmt::format("{}{}{}", kReferenceIntroduction, reference_contents(),
                          reference_section(2, "Shared flags", shared_flags_help()));
  for (const auto& family : command_families()) {
    for (const auto& command : family.commands) {
      text += sections_below({&command});
      if (command.name == "ctl") text += sections_of_ctl();
    }
  }
  return text;
}

}  // namespace etcdmon::cli
