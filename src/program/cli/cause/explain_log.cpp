// `explain-log`: what a line of etcd's log means, and what whole logs say.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/clock.hpp"
#include "base/printable_text.hpp"
#include "cli/cause/explained_log.hpp"
#include "cli/cause/log_file.hpp"
#include "cli/command/exit.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/commands.hpp"
#include "cli/output/style.hpp"
#include "distribution/distribution.hpp"
#include "etcdlog/line.hpp"
#include "etcdlog/log_reader.hpp"
#include "etcdlog/matcher.hpp"
#include "etcdlog/origin.hpp"
#include "os/file.hpp"
#include "os/paths.hpp"
#include "os/terminal.hpp"
#include "startup/explained_log.hpp"

namespace etcdmon::cli {

namespace {

using etcdlog::LogReader;

struct ExplainLogOptions : PrintOptions {
  Flag<std::size_t> limit{*this,
                          {"limit", "number", "How many findings to print; 0: all.", "20"},
                          number_in<std::size_t>(0)};
  Flag<TimeZone> zone{*this,
                      {"time-zone", "name",
                       "Time zone for timestamps that do not have one, such as Europe/Berlin or "
                       "UTC. Default: the local time zone."},
                      TimeZone::find};
  Flag<const distribution::Distribution*> named{
      *this,
      {"distribution", "name",
       "How etcd is run, for the commands that are printed: systemd, kubeadm, docker, … Default: "
       "detected from the log."},
      known_distribution};
  Switch list{*this, "list", "Print all known messages."};

  const distribution::Distribution* run_by() const {
    return named.value_or(&distribution::unknown());
  }
  LogReader reader() const {
    return LogReader({zone.value_or(TimeZone::local()), SystemClock().now().wall, run_by()});
  }
};

bool exists(const std::string& argument) {
  return argument == "-" || (argument.size() < 4096 && os::file_status(argument));
}

// So that a misspelt file is not taken for a message.
bool looks_like_path(const std::string& argument) {
  if (argument.find(' ') != std::string::npos) return false;
  return os::has_directory(argument) || argument.ends_with(".log") || argument.ends_with(".gz") ||
         argument.ends_with(".xz") || argument.ends_with(".zst") || argument.ends_with(".bz2") ||
         argument.ends_with(".txt");
}

void print_result(const startup::ExplainedLog& explanation, const ExplainLogOptions& options) {
  if (options.output.is_json())
    fmt::print("{}\n", startup::to_json(explanation, 2));
  else
    print_explained_log(explanation);
}

Exit explain_message(std::string message, const ExplainLogOptions& options) {
  std::vector<const etcdlog::KnownMessage*> found;
  etcdlog::Matcher::instance().find(message, found);
  const bool is_one_line = message.find_first_of("\r\n") == std::string::npos;
  if (found.empty() && is_one_line) {
    // A part of a message stands for the whole.
    found = etcdlog::messages_with(message);
    if (!found.empty()) {
      const auto& context = found.front()->with;
      message = fmt::format("{} {}", found.front()->name(), context.empty() ? "" : context.front());
    }
  }
  if (found.empty() && is_one_line) {
    print_unknown_message(message, options.output.is_json());
    return Exit::kFailed;
  }
  auto reader = options.reader();
  reader.add(message);
  reader.end();
  const auto explanation = startup::explain(reader, *options.limit);
  if (is_one_line && !options.output.is_json()) {
    print_meaning(found, *explanation.run_by);
    print_slow_requests(explanation);
    return Exit::kOk;
  }
  print_result(explanation, options);
  return explanation.problems.empty() ? Exit::kFailed : Exit::kOk;
}

Exit explain_files(const std::vector<std::string>& files, const ExplainLogOptions& options) {
  Interrupt interrupt;
  auto reader = options.reader();
  auto exit = Exit::kOk;
  const auto members = etcdlog::members_of_files(files);
  for (std::size_t i = 0; i < files.size(); ++i) {
    const auto& file = files[i];
    reader.begin(members[i]);
    const auto read =
        read_log_file(file, interrupt.stop(), [&](std::string_view bytes) { reader.add(bytes); });
    reader.end();
    if (!read) {
      print_warning("{}", printable_line(read.error().message));
      exit = Exit::kFailed;
    }
  }
  const auto explanation = startup::explain(reader, *options.limit);
  if (explanation.lines > 0 || options.output.is_json()) print_result(explanation, options);
  if (!interrupt.stop()) return exit;
  print_warning("interrupted; the rest was not read");
  return Exit::kInterrupted;
}

Result<Exit> explain_log(const ExplainLogOptions& options) {
  if (options.list) {
    print_known_messages(options.output.is_json(), *options.run_by());
    return Exit::kOk;
  }
  auto arguments = options.arguments;
  // `journalctl -u etcd | etcd-monitor explain-log` without "-".
  if (arguments.empty() && !os::is_terminal(os::kStdin)) arguments = {"-"};
  if (arguments.empty()) {
    return usage_error(
        "pass a quoted message, one or more files, or - for standard "
        "input; see etcd-monitor explain-log --help");
  }
  const auto is_file = [](const std::string& word) {
    return exists(word) || looks_like_path(word);
  };
  if (std::ranges::all_of(arguments, is_file)) return explain_files(arguments, options);
  // A message without quotes is several arguments, and one of its words may name a file by chance.
  auto message = fmt::format("{}", fmt::join(arguments, " "));
  std::vector<const etcdlog::KnownMessage*> found;
  etcdlog::Matcher::instance().find(message, found);
  if (found.empty() && std::ranges::any_of(arguments, exists))
    return explain_files(arguments, options);
  return explain_message(std::move(message), options);
}

}  // namespace

Command explain_log_command() {
  return {.name = "explain-log",
          .arguments = "[MESSAGE|FILE...|-]",
          .summary = "explain an etcd log message, or entire logs",
          .action = explain_log,
          .about =
              "MESSAGE: prints what an etcd log line or a client error means, how serious it is, "
              "and what to do.\nFILE..., or - for standard input: finds the relevant lines, merges "
              "the logs of several members by time, and shows\nwhat led to what.\n\nReads JSON and "
              "text logs, with the prefixes of journalctl, kubectl, docker and container runtimes. "
              "Logs can be\ncompressed with gzip, xz or zstd, or with bzip2 or lz4 if that program "
              "is installed. Does not need etcd, a monitor or a\nconfiguration; nothing leaves "
              "this machine. Times are in UTC.\n\nExit code 0: explained; 1: the message is "
              "unknown, or a file cannot be read; 2: invalid flags; 130: interrupted.",
          .examples =
              "  etcd-monitor explain-log \"mvcc: database space exceeded\"\n"
              "  journalctl -u etcd --since=-2h | etcd-monitor explain-log -\n"
              "  kubectl logs -n kube-system -l component=etcd --prefix --tail=-1 | etcd-monitor "
              "explain-log -\n"
              "  etcd-monitor explain-log m1/etcd.log m2/etcd.log m2/etcd.log.1.gz\n"
              "  etcd-monitor explain-log /var/log/pods/kube-system_etcd-*/etcd/*.log -o json\n"};
}

}  // namespace etcdmon::cli
