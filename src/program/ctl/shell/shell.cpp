// `ctl shell`: runs commands at a prompt or from a script.
#include <cstdio>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/trim.hpp"
#include "ctl/command.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/ctl.hpp"
#include "ctl/shell/prompt.hpp"
#include "ctl/shell/shell_line.hpp"
#include "ctl/terminal/terminal.hpp"
#include "ctl/text/words.hpp"
#include "os/platform.hpp"
#include "os/process.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// etcd accepts requests of 1.5 MiB by default. Reading byte by byte takes seconds for more.
constexpr std::size_t kMaxScriptLine = 2U << 20U;
constexpr int kOutputClosed = kEndedBySignal + os::kSigPipe;

// The global flags of `ctl shell`, which also apply to its commands.
Words given_global_flags(const FlagValues& flags) {
  Words words;
  for (const auto& flag : global_flags()) {
    if (flags.is_set(flag.name)) {
      words.push_back(fmt::format("--{}={}", flag.name, flags.text(flag.name)));
    }
  }
  return words;
}

// Reads byte by byte, because commands such as txn read the next lines themselves.
Result<std::optional<std::string>> read_script_line() {
  std::string line;
  for (int byte = std::getc(stdin); byte != '\n'; byte = std::getc(stdin)) {
    if (byte == EOF && line.empty()) return std::optional<std::string>{};
    if (byte == EOF) break;
    if (line.size() == kMaxScriptLine)
      return too_much_input("a line of the script", kMaxScriptLine);
    line += static_cast<char>(byte);
  }
  return std::optional(std::move(line));
}

// Runs the lines of standard input in this process, over one connection.
Exit run_script(const Words& flags, const recovery::MonitorData& monitor) {
  std::setvbuf(stdin, nullptr, _IONBF, 0);
  Terminal::disable_read_ahead();
  Session session(Session::Use::kScript);
  const auto run = [&](const Words& line) { return run_command_line(line, {}, session, monitor); };
  for (int code = 0;;) {
    const auto line = read_script_line();
    if (!line) return failed(line.error());
    if (!*line || !run_line(**line, flags, run, code)) return Exit{static_cast<ExitCode>(code)};
  }
}

// Runs the command that was typed at the prompt of the parent process.
Exit run_typed_command(std::string_view typed, const recovery::MonitorData& monitor) {
  os::set_variable(kTypedCommandVariable, nullptr);
  Words words;
  while (auto word = take_quoted(typed)) words.push_back(*std::move(word));
  Session session(Session::Use::kOneCommand);
  return Exit{static_cast<ExitCode>(run_command_line(words, {}, session, monitor))};
}

}  // namespace

bool run_line(const std::string& text, const Words& flags, const RunCommand& run, int& code) {
  if (trim(text).starts_with('#')) return true;
  auto words = split_words(text);
  if (!words) {
    fmt::print(stderr, "Error: {}\n", words.error().message);
    return true;
  }
  auto line = without_program(*std::move(words));
  if (line.empty()) return true;
  if (line.front() == "exit" || line.front() == "quit") return false;
  if (line.front() == "shell") {
    fmt::print(stderr, "Error: the shell is already running\n");
    return true;
  }
  const bool reads_script = !os::is_terminal(os::kStdin) && may_read_input(line);
  // At the beginning, because words after "--" are not flags.
  const auto more = flags_for_line(flags, line);
  line.insert(line.begin(), more.begin(), more.end());
  code = run(line);
  // Otherwise a script without an end would run although nothing reads its output.
  if (code == kOutputClosed) return false;
  if (code == 0 || !reads_script) return true;
  fmt::print(stderr,
             "Error: script aborted: the next lines may be input for the command that failed\n");
  return false;
}

Exit run_shell(const Request& request, Printer& /*printer*/) {
  if (!request.arguments.empty()) return bad_arguments("shell command takes no arguments");
  if (const auto typed = os::variable(kTypedCommandVariable); !typed.empty())
    return run_typed_command(typed, *request.monitor);
  const auto flags = given_global_flags(request.flags);
  if (!os::is_terminal(os::kStdin)) return run_script(flags, *request.monitor);
  if constexpr (os::supports(os::kShellPrompt)) {
    run_prompt(flags);
    return {};
  }
  return {ExitCode::kBadFeature, os::refusal(os::kShellPrompt)};
}

}  // namespace etcdmon::ctl
