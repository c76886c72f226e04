#include "ctl/shell/prompt.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include <editline/readline.h>
#include <fmt/format.h>
#include <wire/rpc.pb.h>

#include "base/go_text.hpp"
#include "base/trim.hpp"
#include "ctl/command.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/state_folder.hpp"
#include "ctl/ctl.hpp"
#include "ctl/shell/completer.hpp"
#include "ctl/shell/shell_line.hpp"
#include "ctl/text/words.hpp"
#include "os/posix/interactive.hpp"
#include "os/process.hpp"

namespace etcdmon::ctl {

namespace {

constexpr int kHistoryLines = 1000;
// Linux limits a variable to 128 KiB.
constexpr std::size_t kMaxTypedCommand = 100'000;

Words keys_below(const Words& flags, const std::string& prefix) {
  Words words{"get", prefix, "--prefix", "--keys-only", "--limit=100", "--consistency=s"};
  words.insert(words.end(), flags.begin(), flags.end());
  words.emplace_back("--command-timeout=1s");
  auto line = parse_command_line(words, {});
  const auto command = std::ranges::find(commands(), "get", &CtlCommand::path);
  if (!line || command == commands().end()) return {};
  // A command replaces the signal handlers of the line editor.
  const auto held = os::posix::hold_stop_signals();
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

// Runs a command in a child process, so that Ctrl-C ends the command but not the shell. The child
// starts the program anew, since macOS cannot look up names in a mere copy of a process.
int run_in_child(const Words& words) {
  std::string typed;
  for (const auto& word : words) append_quoted(typed, word);
  if (typed.size() > kMaxTypedCommand) {
    fmt::print(stderr, "Error: the line is longer than 100 kB: pass it in a script instead\n");
    return 1;
  }
  os::set_variable(kTypedCommandVariable, typed.c_str());
  const auto code = os::posix::run_in_fork([]() -> int { os::restart_program(); });
  os::set_variable(kTypedCommandVariable, nullptr);
  if (!code) fmt::print(stderr, "Error: cannot start a process: {}\n", code.error().message());
  return code.value_or(1);
}

}  // namespace

void run_prompt(const Words& flags) {
  completion.flags = &flags;
  rl_readline_name = const_cast<char*>("etcd-monitor");
  rl_initialize();
  rl_attempted_completion_function = &complete;
  rl_completer_word_break_characters = const_cast<char*>(" \t\n\"'");
  using_history();
  const auto file = history_file();
  os::posix::become_shell();
  if (!file.empty()) read_history(file.c_str());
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
}

}  // namespace etcdmon::ctl
