#include "ctl/ctl.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <utility>

#include <fmt/format.h>

#include "base/key_argument.hpp"
#include "base/printable_text.hpp"
#include "ctl/command.hpp"
#include "ctl/terminal/interruptible_write.hpp"
#include "os/permissions.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"
#include "recovery/history/database_file.hpp"

namespace etcdmon::ctl {

namespace {

int print_error(const Exit& exit) {
  fmt::print(stderr, "Error: {}\n", exit.message);
  return static_cast<int>(exit.code);
}

tl::expected<OutputOptions, Exit> read_output_flags(std::string_view command,
                                                    const FlagValues& flags) {
  // etcdctl has no such format.
  const bool is_yaml = command == "decode" && flags.text("write-out") == "yaml";
  const auto format = parse_format(is_yaml ? "simple" : flags.text("write-out"));
  if (!format) return tl::unexpected(Exit{ExitCode::kBadFeature, format.error().message});
  const auto compat = parse_compat(flags.text("compat"));
  if (!compat) return tl::unexpected(Exit{ExitCode::kBadFeature, compat.error().message});
  return OutputOptions{
      .format = *format,
      .compat = *compat,
      .hex = flags.on("hex"),
      .value_only = flags.find("print-value-only") != nullptr && flags.on("print-value-only"),
      // Programs need the stored bytes: a Secret that is saved must be fit to be written back.
      .show_secrets = flags.on("show-secrets") || !os::is_terminal(os::kStdout)};
}

bool prints_stored_values(std::string_view path, const Request& request) {
  const auto is_on = [&flags = request.flags](const char* name) {
    return flags.find(name) != nullptr && flags.on(name);
  };
  constexpr std::array<std::string_view, 6> kCommands{"decode",  "diff", "get",
                                                      "history", "txn",  "watch"};
  return std::ranges::count(kCommands, path) > 0 && !is_on("keys-only") && !is_on("count-only");
}

Result<void> apply_escaped_flag(Request& request) {
  if (request.flags.find("escaped") == nullptr || !request.flags.on("escaped")) return {};
  for (auto& word : request.arguments) {
    auto bytes = unescaped_argument(word);
    if (!bytes) {
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("--escaped: '{}' has an invalid escape; write \\xNN for a byte, "
                               "\\\\ for a backslash and \\\" for a quote",
                               printable_line(word))};
    }
    word = *std::move(bytes);
  }
  return {};
}

Result<void> open_file_flag(Request& request) {
  if (!request.flags.is_set("file")) return {};
  ETCDMON_TRY(request.file, recovery::open_database(*request.monitor, request.flags.text("file")));
  if (!request.file->has_checksum) {
    fmt::print(stderr,
               "Warning: {} is a member's database file, not a snapshot. It may be missing the "
               "latest writes, and has no checksum that would reveal damaged values.\n",
               request.file->name);
  }
  return {};
}

int run_local(const LocalCommand& command, const Request& request, Printer& printer) {
  const auto exit = command.run(request, printer);
  const bool flushed = printer.flush();
  if (!flushed && signal_that_ended_output() != 0)
    return kEndedBySignal + signal_that_ended_output();
  if (!exit.message.empty()) return print_error(exit);
  if (!flushed) return print_error(output_closed());
  return static_cast<int>(exit.code);
}

}  // namespace

int run_command_line(const std::vector<std::string>& words, Environment environment,
                     Session& session, const recovery::MonitorData& monitor,
                     const std::function<void()>& on_default_endpoint) {
  auto line = parse_command_line(words, environment);
  if (!line) {
    const int code = print_error({ExitCode::kError, line.error().message});
    fmt::print(stderr, "Run 'etcd-monitor ctl help' for usage.\n");
    return code;
  }
  for (const auto& warning : line->warnings) fmt::print(stderr, "Warning: {}\n", warning);
  if (!line->help.empty()) {
    fmt::print("{}", line->help);
    return 0;
  }
  const auto output = read_output_flags(line->command->path, line->flags);
  if (!output) return print_error(output.error());
  Printer printer(*output, {[](std::string_view text) { return write_all(os::kStdout, text); },
                            [](std::string_view text) { return write_all(os::kStderr, text); }});
  std::fflush(stdout);
  Request request{std::move(line->flags), std::move(line->arguments), line->separator, nullptr,
                  &monitor};
  if (const auto read = apply_escaped_flag(request); !read)
    return print_error({ExitCode::kBadArguments, read.error().message});
  const auto path = line->command->path;
  if (prints_stored_values(path, request)) os::make_redirected_output_private();
  const auto local = std::ranges::find(local_commands(), path, &LocalCommand::path);
  if (const auto opened = open_file_flag(request); !opened) {
    if (opened.error().code == ErrorCode::kCancelled) return kEndedBySignal + os::kSigInt;
    // For `diff`, exit code 1 means a difference.
    return print_error(
        {path == "diff" ? ExitCode::kBadConnection : ExitCode::kError, opened.error().message});
  }
  const bool connects =
      (local == local_commands().end() && !reads_only_file(path, request)) || path == "shell";
  const bool has_target =
      request.flags.is_set("endpoints") || request.flags.is_set("discovery-srv");
  if (connects && !has_target && !request.flags.is_set("at") && on_default_endpoint)
    on_default_endpoint();
  if (local != local_commands().end()) return run_local(*local, request, printer);
  const auto command = std::ranges::find(commands(), path, &CtlCommand::path);
  if (command == commands().end())
    return print_error({ExitCode::kError, fmt::format("{} is not implemented", path)});
  return session.run(*command, std::move(request), printer);
}

}  // namespace etcdmon::ctl
