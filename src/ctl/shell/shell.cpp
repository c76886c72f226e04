// `ctl shell`: runs commands at a prompt or from a script.
#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include <editline/readline.h>
#include <fmt/format.h>

#include "base/trim.hpp"
#include "ctl/command.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/state_folder.hpp"
#include "ctl/ctl.hpp"
#include "ctl/shell/completer.hpp"
#include "ctl/shell/shell_line.hpp"
#include "ctl/terminal/terminal.hpp"
#include "ctl/text/words.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

using Words = std::vector<std::string>;
constexpr int kHistoryLines = 1000;
// etcd accepts requests of 1.5 MiB by default. Reading byte by byte takes seconds for more.
constexpr std::size_t kMaxScriptLine = 2U << 20U;
constexpr int kOutputClosed = kEndedBySignal + SIGPIPE;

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

// Blocks signals and restores their handlers at the end. A command installs handlers that end the
// process, and removes them afterwards, but the line editor needs its own handlers.
class SignalGuard {
 public:
  SignalGuard() {
    sigset_t held;
    sigemptyset(&held);
    for (std::size_t i = 0; i < kSignals.size(); ++i) {
      sigaddset(&held, kSignals[i]);
      ::sigaction(kSignals[i], nullptr, &handlers_[i]);
    }
    ::pthread_sigmask(SIG_BLOCK, &held, &mask_);
  }
  ~SignalGuard() {
    for (std::size_t i = 0; i < kSignals.size(); ++i)
      ::sigaction(kSignals[i], &handlers_[i], nullptr);
    ::pthread_sigmask(SIG_SETMASK, &mask_, nullptr);
  }
  SignalGuard(const SignalGuard&) = delete;
  SignalGuard& operator=(const SignalGuard&) = delete;

 private:
  static constexpr std::array kSignals{SIGINT, SIGTERM};
  std::array<struct sigaction, kSignals.size()> handlers_{};
  sigset_t mask_{};
};

Words keys_below(const Words& flags, const std::string& prefix) {
  Words words{"get", prefix, "--prefix", "--keys-only", "--limit=100", "--consistency=s"};
  words.insert(words.end(), flags.begin(), flags.end());
  words.emplace_back("--command-timeout=1s");
  auto line = parse_command_line(words, {});
  const auto command = std::ranges::find(commands(), "get", &CtlCommand::path);
  if (!line || command == commands().end()) return {};
  const SignalGuard guard;
  std::string output;
  // As protobuf, because a key may contain any bytes.
  Printer printer({.format = Format::kProtobuf, .show_secrets = true},
                  {[&output](std::string_view text) {
                     output += text;
                     return true;
                   },
                   [](std::string_view) { return true; }});
  Session session(Session::Use::kOneCommand);
  session.run(*command, {std::move(line->flags), std::move(line->arguments), line->separator},
              printer);
  wire::RangeResponse found;
  if (!found.ParseFromString(output)) return {};
  Words keys;
  for (const auto& kv : found.kvs()) keys.push_back(kv.key());
  return keys;
}

// The state of the completion functions: the line editor accepts only plain functions.
struct CompletionState {
  const Words* flags = nullptr;
  Words found{};
  std::size_t next = 0;
};
CompletionState completion;

char* next_completion(const char* /*word*/, int /*state*/) {
  if (completion.next >= completion.found.size()) return nullptr;
  return ::strdup(completion.found[completion.next++].c_str());
}

char** complete(const char* word, int start, int /*end*/) {
  const std::string_view line(rl_line_buffer, static_cast<std::size_t>(start));
  const auto before = split_words(line).value_or(Words{});
  completion.found = completions(before, word, [](const std::string& prefix) {
    return keys_below(*completion.flags, prefix);
  });
  if (before.empty() && std::string_view("exit").starts_with(word))
    completion.found.emplace_back("exit");
  completion.next = 0;
  rl_attempted_completion_over = 1;
  const bool open = completion.found.size() == 1 && completion.found.front().ends_with('=');
  constexpr int kSpace = 32;
  rl_completion_append_character = open ? 0 : kSpace;
  return rl_completion_matches(word, &next_completion);
}

std::string history_file() {
  const auto folder = state_folder();
  if (folder.empty()) return {};
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  return error ? "" : (folder / "ctl_history").string();
}

using RunCommand = std::function<int(const Words&)>;

// Runs a command in a child process, so that Ctrl-C ends the command but not the shell.
int run_in_child(const Words& words) {
  std::fflush(nullptr);
  const pid_t child = fork();
  if (child < 0) {
    fmt::print(stderr, "Error: cannot start a process: {}\n", std::strerror(errno));
    return 1;
  }
  if (child == 0) {
    std::signal(SIGINT, SIG_DFL);
    Session session(Session::Use::kOneCommand);
    const int code = run_command_line(words, {}, session);
    std::fflush(nullptr);
    _exit(code);
  }
  int status = 0;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

// Returns false if the shell is to end.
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
  const bool reads_script = isatty(STDIN_FILENO) == 0 && may_read_input(line);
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
Exit run_script(const Words& flags) {
  std::setvbuf(stdin, nullptr, _IONBF, 0);
  Terminal::disable_read_ahead();
  Session session(Session::Use::kScript);
  const auto run = [&session](const Words& line) { return run_command_line(line, {}, session); };
  for (int code = 0;;) {
    const auto line = read_script_line();
    if (!line) return failed(line.error());
    if (!*line || !run_line(**line, flags, run, code)) return Exit{static_cast<ExitCode>(code)};
  }
}

Exit run_prompt(const Words& flags) {
  completion.flags = &flags;
  rl_readline_name = const_cast<char*>("etcd-monitor");
  rl_initialize();
  rl_attempted_completion_function = &complete;
  rl_completer_word_break_characters = const_cast<char*>(" \t\n\"'");
  using_history();
  const auto file = history_file();
  umask(077);
  if (!file.empty()) read_history(file.c_str());
  std::signal(SIGINT, SIG_IGN);
  int code = 0;
  for (;;) {
    errno = 0;
    char* const typed = readline("etcd> ");
    if (typed == nullptr && errno == EINTR) {
      // Ctrl-C discards the line.
      fmt::print("\n");
      std::fflush(stdout);
      continue;
    }
    if (typed == nullptr) break;
    const std::string line(typed);
    std::free(typed);
    if (!trim(line).empty() && belongs_in_history(line)) add_history(line.c_str());
    if (!run_line(line, flags, &run_in_child, code)) break;
  }
  if (!file.empty()) {
    stifle_history(kHistoryLines);
    write_history(file.c_str());
  }
  return {};
}

}  // namespace

Exit run_shell(const Request& request, Printer& /*printer*/) {
  if (!request.arguments.empty()) return bad_arguments("shell command takes no arguments");
  const auto flags = given_global_flags(request.flags);
  return isatty(STDIN_FILENO) != 0 ? run_prompt(flags) : run_script(flags);
}

}  // namespace etcdmon::ctl
