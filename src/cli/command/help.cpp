#include "cli/command/help.hpp"

#include <algorithm>
#include <cctype>
#include <sstream>

#include "base/version.hpp"

namespace etcdmon::cli {

namespace {

// Each flag is shown under the name that all commands have for it.
std::vector<config::FlagSpec> with_common_names(std::vector<config::FlagSpec> flags) {
  for (auto& flag : flags) {
    if (flag.name == "w") {
      // In `report`, --output names a file.
      flag.name = has_flag(flags, "output") ? "format, -o" : "output, -o";
      flag.doc += " Also -w, --write-out.";
    } else if (flag.name == "reason") {
      flag.name = "comment";
      flag.doc += " Also --reason.";
    }
  }
  return flags;
}

std::string usage_of(const CommandPath& path) {
  const auto& command = *path.back();
  auto words = command.arguments;
  if (words.empty() && !command.subcommands.empty())
    words = command.action.run ? "[COMMAND]" : "COMMAND";
  return fmt::format("Usage: {}{}{} [flags]", full_name(path), words.empty() ? "" : " ", words);
}

std::string description_of(const Command& command) {
  if (!command.about.empty()) return command.about;
  auto text = command.summary + ".";
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string list_subcommands(const Command& command) {
  const auto all = runnable_below(command);
  std::size_t width = 0;
  for (const auto& [parents, each] : all)
    width = std::max(width, parents.size() + form_of(*each).size());
  std::string text;
  for (const auto& [parents, each] : all)
    text += fmt::format("  {:<{}}  {}\n", parents + form_of(*each), width, each->summary);
  return text;
}

std::string examples_of(const CommandPath& path) {
  if (!path.back()->examples.empty()) return path.back()->examples;
  const auto name = full_name(path);
  std::string text;
  std::istringstream lines(path.front()->examples);
  for (std::string line; std::getline(lines, line);) {
    const auto at = line.find(name);
    if (at != std::string::npos &&
        std::isalpha(static_cast<unsigned char>(line[at + name.size()])) == 0)
      text += line + "\n";
  }
  return text;
}

}  // namespace

std::string help_text(const CommandPath& path) {
  const auto& command = *path.back();
  auto text = fmt::format("{}\n\n{}\n\n", usage_of(path), description_of(command));
  if (!command.subcommands.empty())
    text += fmt::format("Commands:\n{}\nFor their flags, see {} COMMAND --help.\n\n",
                        list_subcommands(command), full_name(path));
  const auto& notes = command.notes.empty() ? path.front()->notes : command.notes;
  if (!notes.empty()) text += notes + "\n\n";
  if (const auto examples = examples_of(path); !examples.empty())
    text += fmt::format("Examples:\n{}\n", examples);
  return text + config::flag_help(with_common_names(command.action.make_options()->flags()));
}

std::string version_text() {
  return fmt::format("etcd-monitor {}\ncompiler: {}\n", version(), compiler());
}

}  // namespace etcdmon::cli
