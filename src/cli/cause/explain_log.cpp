// `explain-log`: what a line of etcd's log means, and what whole logs say.
#include <algorithm>
#include <charconv>
#include <cstdio>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/clock.hpp"
#include "base/printable_text.hpp"
#include "cli/cause/explained_log.hpp"
#include "cli/cause/log_file.hpp"
#include "cli/command/command.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/start_up.hpp"
#include "distribution/distribution.hpp"
#include "etcdlog/log_reader.hpp"
#include "etcdlog/matcher.hpp"
#include "etcdlog/origin.hpp"
#include "os/file.hpp"
#include "os/paths.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace {

using etcdlog::Explanation;
using etcdlog::LogReader;

const Usage& explain_log_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor explain-log MESSAGE|FILE...|- [flags]",
      .about =
          "MESSAGE: prints what an etcd log line or a client error means, how serious it is, "
          "and what to do.\nFILE..., or - for standard input: finds the relevant lines, merges the "
          "logs of several members by time, and shows\nwhat led to what.\n\nReads JSON and text "
          "logs, with the prefixes of journalctl, kubectl, docker and container runtimes. Logs can "
          "be\ncompressed with gzip, or with xz, zstd, bzip2 or lz4 if that program is installed. "
          "Does not need etcd, a monitor or a\nconfiguration; nothing leaves "
          "this machine. Times are in UTC.\n\nExit code 0: explained; 1: the message is unknown, "
          "or a file cannot be read; 2: invalid flags; 130: interrupted.",
      .examples =
          "  etcd-monitor explain-log \"mvcc: database space exceeded\"\n"
          "  journalctl -u etcd --since=-2h | etcd-monitor explain-log -\n"
          "  kubectl logs -n kube-system -l component=etcd --prefix --tail=-1 | etcd-monitor "
          "explain-log -\n"
          "  etcd-monitor explain-log m1/etcd.log m2/etcd.log m2/etcd.log.1.gz\n"
          "  etcd-monitor explain-log /var/log/pods/kube-system_etcd-*/etcd/*.log -w json\n",
      .settings = {"version"},
      .reads_configuration = false};
  return kUsage;
}

std::vector<config::FlagSpec> explain_log_flags() {
  return {{"w", "format", "Output format: simple or json.", "simple", "", "Explain log"},
          {"write-out", "format", "Same as -w.", "simple", "", "Explain log"},
          {"limit", "number", "How many findings to print; 0: all.", "20", "", "Explain log"},
          {"time-zone", "name",
           "Time zone for timestamps that do not have one, such as Europe/Berlin or UTC.",
           "the local time zone", "", "Explain log"},
          {"distribution", "name",
           "How etcd is run, for the commands that are printed: systemd, kubeadm, docker, …",
           "detected from the log", "", "Explain log"},
          {"list", "", "Print all known messages.", "", "", "Explain log"}};
}

struct ExplainLogOptions {
  bool as_json = false;
  bool list = false;
  std::size_t limit = 20;
  TimeZone zone = TimeZone::local();
  const distribution::Distribution* run_by = &distribution::unknown();
};

ExplainLogOptions log_options_of(const config::ParsedFlags& flags,
                                 std::vector<config::Issue>& issues) {
  ExplainLogOptions options;
  const auto refuse = [&](const char* flag, std::string reason) {
    issues.push_back({{fmt::format("--{}", flag), 0}, {}, std::move(reason)});
  };
  for (const auto* name : {"w", "write-out"}) {
    const auto* value = flags.last(name);
    if (value == nullptr) continue;
    options.as_json = *value == "json";
    if (*value != "json" && *value != "simple")
      refuse(name, fmt::format("unknown format \"{}\"; use simple or json", *value));
  }
  if (const auto* limit = flags.last("limit")) {
    const auto* const end = limit->data() + limit->size();
    const auto [last, error] = std::from_chars(limit->data(), end, options.limit);
    if (error != std::errc{} || last != end)
      refuse("limit", fmt::format("\"{}\" is not a non-negative number", *limit));
  }
  if (const auto* name = flags.last("time-zone")) {
    auto zone = TimeZone::find(*name);
    if (zone)
      options.zone = *std::move(zone);
    else
      refuse("time-zone", zone.error().message);
  }
  if (const auto* name = flags.last("distribution")) {
    options.run_by = &distribution::find(*name);
    if (options.run_by->name.empty()) refuse("distribution", distribution::describe_unknown(*name));
  }
  options.list = flags.last("list") != nullptr;
  return options;
}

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

void print_result(const Explanation& explanation, const ExplainLogOptions& options) {
  if (options.as_json)
    fmt::print("{}\n", etcdlog::to_json(explanation, 2));
  else
    print_explained_log(explanation);
}

int explain_message(std::string message, const ExplainLogOptions& options) {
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
    print_unknown_message(message, options.as_json);
    return kUnhealthy;
  }
  LogReader reader({options.zone, SystemClock().now().wall, options.run_by});
  reader.add(message);
  reader.end();
  const auto explanation = reader.explain(options.limit);
  if (is_one_line && !options.as_json) {
    print_meaning(found, *explanation.run_by);
    print_slow_requests(explanation);
    return kOk;
  }
  print_result(explanation, options);
  return explanation.problems.empty() ? kUnhealthy : kOk;
}

int explain_files(const std::vector<std::string>& files, const ExplainLogOptions& options) {
  Interrupt interrupt;
  LogReader reader({options.zone, SystemClock().now().wall, options.run_by});
  int exit = kOk;
  const auto members = etcdlog::members_of_files(files);
  for (std::size_t i = 0; i < files.size(); ++i) {
    const auto& file = files[i];
    reader.begin(members[i]);
    const auto read =
        read_log_file(file, interrupt.stop(), [&](std::string_view bytes) { reader.add(bytes); });
    reader.end();
    if (!read) {
      fmt::print(stderr, "etcd-monitor explain-log: {}\n", printable_line(read.error().message));
      exit = kUnhealthy;
    }
  }
  const auto explanation = reader.explain(options.limit);
  if (explanation.lines > 0 || options.as_json) print_result(explanation, options);
  if (!interrupt.stop()) return exit;
  fmt::print(stderr, "etcd-monitor explain-log: interrupted; the rest was not read\n");
  return kInterrupted;
}

int explain_arguments(std::vector<std::string> arguments, const ExplainLogOptions& options) {
  // `journalctl -u etcd | etcd-monitor explain-log` without "-".
  if (arguments.empty() && !os::is_terminal(os::kStdin)) arguments = {"-"};
  if (arguments.empty()) {
    fmt::print(
        stderr,
        "etcd-monitor explain-log: pass a quoted message, one or more files, or - for standard "
        "input; see etcd-monitor explain-log --help\n");
    return kUsage;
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

int run_explain_log(const std::vector<std::string>& arguments) {
  const auto asks = [](const std::string& word) {
    return word == "--help" || word == "-help" || word == "-h" || word == "--version";
  };
  if (std::ranges::any_of(arguments, asks))
    return start_up(arguments, explain_log_usage(), explain_log_flags(), true).exit;
  // Without settings, so that it works on any machine, whatever its configuration is.
  const auto flags = config::parse_flags(explain_log_flags(), arguments);
  auto issues = flags.issues;
  const auto options = log_options_of(flags, issues);
  if (!issues.empty()) return report_flag_issues(std::move(issues), arguments);
  if (!options.list) return explain_arguments(flags.arguments, options);
  print_known_messages(options.as_json, *options.run_by);
  return kOk;
}

}  // namespace etcdmon::cli
