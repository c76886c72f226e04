// Replaces the commands for systemd in a runbook with those of another distribution.
#include <algorithm>
#include <cctype>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/words/runbooks/runbooks.hpp"
#include "base/shell_word.hpp"

namespace etcdmon::alert {

namespace {

using distribution::Distribution;

constexpr std::string_view kMemberPlaceholder = "MEMBER";

std::vector<std::string> split_at(std::string_view text, std::string_view separator) {
  std::vector<std::string> parts;
  for (auto at = text.find(separator); at != std::string_view::npos; at = text.find(separator)) {
    parts.emplace_back(text.substr(0, at));
    text.remove_prefix(at + separator.size());
  }
  parts.emplace_back(text);
  return parts;
}

// The units and folders of other programs begin with "etcd" too.
std::size_t find_whole(std::string_view text, std::string_view words, std::size_t from = 0) {
  auto at = text.find(words, from);
  while (at != std::string_view::npos && text.substr(at + words.size()).starts_with('-'))
    at = text.find(words, at + 1);
  return at;
}

// A name comes from the cluster, and must not become Markdown or a flag.
std::string plain_or_placeholder(const std::string& name) {
  const bool is_plain = shell_word(name) == name && !name.starts_with('-');
  return is_plain ? name : std::string(kMemberPlaceholder);
}

// Translates the commands of systemd into those of one distribution, for one member.
class CommandTranslator {
 public:
  CommandTranslator(const Distribution& run_by, const distribution::Member& member)
      : has_shell_(run_by.has_shell) {
    const distribution::Member target{.name = plain_or_placeholder(member.name),
                                      .host = plain_or_placeholder(member.host)};
    const auto& systemd = distribution::find("systemd");
    for (const auto action : {&Distribution::start, &Distribution::stop, &Distribution::status,
                              &Distribution::restart}) {
      const auto own = run_by.*action;
      commands_.emplace_back((systemd.*action)(target), own == nullptr ? "" : own(target));
    }
    for (const int lines : {50, 100, 200, 2000}) {
      commands_.emplace_back(systemd.log(target, lines),
                             run_by.log == nullptr ? "" : run_by.log(target, lines));
    }
  }

  bool has_systemd_command(std::string_view text) const {
    return std::ranges::any_of(commands_, [text](const auto& command) {
      return find_whole(text, command.first) != std::string_view::npos;
    });
  }

  bool uses_placeholder(std::string_view text) const {
    return std::ranges::any_of(commands_, [text](const auto& command) {
      return command.second.find(kMemberPlaceholder) != std::string::npos &&
             text.find(command.second) != std::string_view::npos;
    });
  }

  std::string translate(std::string text) const {
    for (const auto& [theirs, own] : commands_) {
      if (own.empty()) continue;
      for (auto at = find_whole(text, theirs); at != std::string::npos;
           at = find_whole(text, theirs, at + own.size()))
        text.replace(at, theirs.size(), own);
    }
    return text;
  }

  // The lines of a code block that still have a command.
  std::vector<std::string> translate_block(const std::vector<std::string>& lines) const {
    std::vector<std::string> kept;
    std::string previous;
    for (const auto& line : lines) {
      const auto comment = line.find(" # ");
      const auto end =
          comment == std::string::npos ? line.size() : line.find_last_not_of(' ', comment) + 1;
      auto commands = applicable_part(line.substr(0, end));
      // Two lines may have differed only in what was left out.
      if (end > 0 && (commands.empty() || commands == previous)) continue;
      kept.push_back(translate(commands) + line.substr(end));
      previous = std::move(commands);
    }
    return kept;
  }

 private:
  bool applies(std::string_view command) const {
    const auto has = [command](std::string_view words) {
      return find_whole(command, words) != std::string_view::npos;
    };
    // Without a shell on the member's host, its data is in a volume.
    if (!has_shell_ && (has("/var/lib/etcd") || has("WAL_DIR"))) return false;
    return std::ranges::none_of(
        commands_, [&has](const auto& known) { return known.second.empty() && has(known.first); });
  }

  // What follows `&&` is safe only after the command before it, so it is left out with that one.
  std::string applicable_part(std::string_view line) const {
    std::vector<std::string> chains;
    for (const auto& chain : split_at(line, "; ")) {
      auto commands = split_at(chain, " && ");
      commands.erase(std::ranges::find_if(commands, [this](const auto& c) { return !applies(c); }),
                     commands.end());
      if (!commands.empty()) chains.push_back(fmt::format("{}", fmt::join(commands, " && ")));
    }
    return fmt::format("{}", fmt::join(chains, "; "));
  }

  bool has_shell_;
  // The command of systemd, and the distribution's own; empty if it has none.
  std::vector<std::pair<std::string, std::string>> commands_;
};

// Runbooks have at most nine steps in a section.
bool begins_step(std::string_view line) {
  return line.size() > 2 && std::isdigit(static_cast<unsigned char>(line[0])) != 0 &&
         line.substr(1, 2) == ". ";
}

std::string translate_page(std::string_view page, const CommandTranslator& translator) {
  const auto is_fence = [](const std::string& line) { return line.starts_with("```"); };
  const auto lines = split_at(page, "\n");
  std::vector<std::string> out;
  int steps_left_out = 0;
  for (auto line = lines.begin(); line != lines.end(); ++line) {
    const auto closing = is_fence(*line) ? std::find_if(line + 1, lines.end(), is_fence) : line;
    if (closing == line || closing == lines.end()) {
      if (line->starts_with('#')) steps_left_out = 0;
      auto& text = out.emplace_back(translator.translate(*line));
      if (begins_step(text)) text[0] = static_cast<char>(text[0] - steps_left_out);
      continue;
    }
    if (const auto block = translator.translate_block({line + 1, closing}); !block.empty()) {
      out.push_back(*line);
      out.insert(out.end(), block.begin(), block.end());
      out.push_back(*closing);
    } else if (!out.empty()) {
      if (begins_step(out.back())) ++steps_left_out;
      out.pop_back();
    }
    line = closing;
  }
  return fmt::format("{}", fmt::join(out, "\n"));
}

std::string describe_commands(const Distribution& run_by, bool uses_placeholder) {
  if (run_by.name.empty())
    return "The commands on this page are for a systemd service named etcd. They are adapted to a "
           "cluster whose `distribution` is known.";
  auto text = fmt::format("The commands on this page are for {}.", run_by.name);
  if (uses_placeholder) text += " Replace MEMBER with the container, pod or node of the member.";
  if (run_by.start == nullptr) text += " Members are started automatically.";
  if (!run_by.has_shell) text += " You cannot open a shell on a member.";
  return run_by.note.empty() ? text : fmt::format("{} {}", text, run_by.note);
}

// The settings below the title are not those of the reader, who may have changed the rule.
std::string label_defaults(std::string text) {
  constexpr std::string_view kSettings = "\n\nSeverity: ";
  const auto at = text.find(kSettings);
  if (at == std::string::npos || at != text.find('\n')) return text;
  return text.replace(at, kSettings.size(), "\n\nDefaults: severity ");
}

}  // namespace

std::string runbook_for(const Runbook& page, const Distribution& run_by,
                        const distribution::Member& member) {
  const CommandTranslator translator(run_by, member);
  if (run_by.name == "systemd" || !translator.has_systemd_command(page.text))
    return label_defaults(std::string(page.text));
  auto text = run_by.name.empty() ? std::string(page.text) : translate_page(page.text, translator);
  const auto note = describe_commands(run_by, translator.uses_placeholder(text));
  // Below the heading of the first section that has commands.
  const auto heading =
      text.rfind("\n## ", std::min(text.find("\n```"), text.find("\n## What to look at")));
  const auto below = heading == std::string::npos ? text.size() : text.find('\n', heading + 1) + 1;
  text.insert(below, note + "\n\n");
  return label_defaults(std::move(text));
}

}  // namespace etcdmon::alert
