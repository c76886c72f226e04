#include "backup/restore_scripts.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable_text.hpp"
#include "distribution/inspect/scripts.hpp"

namespace etcdmon::backup {

namespace {

// The hosts know how far the switch has come. The files .switching, .verified, .rolling-back and
// .rolled-back record what they cannot show after the clean-up.
constexpr std::string_view kScriptStart = R"sh(#!/bin/sh
# Written by `etcd-monitor backup restore-plan`. It stops at the first error, and continues when it is run again.
set -e
here=$(dirname "$0")
PATH=$PATH:{program_directory}
confirmed='' only_prepare='' silence='' step='' verifying=''
for argument; do
  case $argument in
    --yes) confirmed=yes ;;
    --prepare-only) only_prepare=yes ;;
    *) echo "Usage: $0 [--yes] [--prepare-only]" >&2; exit 2 ;;
  esac
done

say() {{ printf '%s\n' "$@"; }}
fail() {{ say "$@" >&2; exit 1; }}
begin() {{ step=$1; say '' "== $step"; }}
quoted() {{ printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\''/g")"; }}
variables="ETCD_SERVICE=$(quoted "$ETCD_SERVICE") RESTORE_DATA_DIR=$(quoted "$RESTORE_DATA_DIR") RESTORE_WAL_DIR=$(quoted "$RESTORE_WAL_DIR")"
{connection}# on_host HOST COMMAND: runs it as root, with this standard input.
on_host() {{
  {run_with} "$1" "\$([ \$(id -u) = 0 ] || echo sudo -n) env $variables $2"
}}
confirm() {{
  step=
  [ -z "$only_prepare" ] || {{ say '' "All members are prepared. To continue, run $0"; exit 0; }}
  say '' "$@"
  [ -z "$confirmed" ] || return 0
  printf 'Continue? [y/N] '
  read -r answer || true
  case $answer in y | Y | yes) ;; *) say 'Not confirmed. To confirm without a terminal, use --yes.' >&2; exit 2 ;; esac
}}
{silences}
finish() {{
  code=$?
  unsilence
  way_back="{way_back}"
  # A check that could not be made says nothing against the data.
  [ "$verifying $code" != 'yes 2' ] || way_back=' It continues with this check.'
  [ $code = 0 ] || [ -z "$step" ] || say '' "Stopped at: $step" "Fix the error and run $0 again.$way_back" >&2
  exit $code
}}
trap finish EXIT
trap 'exit 130' HUP INT TERM

command -v etcd-monitor >/dev/null || fail 'etcd-monitor is not in PATH.'
)sh";

// The script decides, since it may be copied to another machine. A container can have the addresses
// of its host, but does not have its systemctl.
constexpr std::string_view kLocalOrSsh =
    R"sh({}# The host that is this machine needs no ssh. If several seem to be, their addresses prove nothing.
this_host='' matches=0
for host in {}; do
  if is_this_machine "$host"; then this_host=$host matches=$((matches + 1)); fi
done
if [ $matches != 1 ] || ! command -v systemctl >/dev/null; then
  this_host=''
elif [ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null; then
  say "$this_host is this machine, so its commands run without ssh."
else
  say "$this_host is this machine. Trying ssh; to do without it, run: sudo $0"
  this_host=''
fi
local_or_ssh() {{ if [ "$1" = "$this_host" ]; then sh -c "$2"; else ssh "$@"; fi; }}
)sh";

// A failed script ends the silence at once, so that a cluster that stays down pages someone.
constexpr std::string_view kSilenceFunctions =
    R"sh(# silence_for DURATION: prints the id. A restore does not need a running monitor.
silence_for() {{
  etcd-monitor silence add {matcher} --for="$1" --comment='A restore is in progress.'{flags} -o json 2>/dev/null |
    sed -n 's/.*"id": *"\([^"]*\)".*/\1/p'
}}
unsilence() {{
  [ -z "$silence" ] || etcd-monitor silence expire "$silence"{flags} >/dev/null || true
}})sh";
constexpr std::string_view kNoSilences = "silence_for() { :; }\nunsilence() { :; }";

// An interrupted script may still run here, so each part waits for the lock. The services that it
// starts must not inherit that.
constexpr std::string_view kHostScript = R"sh(#!/bin/sh
# Written by `etcd-monitor backup restore-plan`. restore.sh and rollback.sh run its parts on one host, as root.
PATH=$PATH:/usr/local/bin
exec 9</var/tmp
flock -w 900 9 || exit 1
case $1 in
{}  *) echo "Unknown part: $1" >&2; false ;;
esac </dev/null 9<&-
)sh";

std::string text_word(std::string_view text) {
  return shell_word(printable_line(text));
}

// One command, whose exit code is that of the first line that fails.
std::string script_block(const PlanCommands& commands, std::string_view indent) {
  auto text =
      fmt::format("{}", fmt::join(as_one_command(commands.lines), fmt::format("\n{}  ", indent)));
  if (commands.done_if.empty()) return fmt::format("{}{}\n", indent, text);
  return fmt::format("{0}if {1}; then echo 'Already done.'; else\n{0}  {2}\n{0}fi\n", indent,
                     commands.done_if, text);
}

std::string upload_command(const Upload& upload) {
  const auto as_root = [&upload](const std::string& script) {
    return fmt::format("on_host {} {}", shell_word(upload.host),
                       shell_word("sh -c " + shell_word(script)));
  };
  // The file may be copied onto itself, and /var/tmp is writable for all users.
  const auto receive = fmt::format(
      "umask 077; set -C; rm -f {0}; cat >{0} && mv -fT {0} {1} || {{ rm -f {0}; false; }}",
      shell_word(upload.to + ".part"), shell_word(upload.to));
  return fmt::format("  say {}\n  {} </dev/null ||\n    {} <{}\n", text_word("-- " + upload.host),
                     as_root(upload.done_if.empty() ? "false" : upload.done_if), as_root(receive),
                     shell_word(upload.from));
}

// Empty if all commands run on this machine.
std::string connection_functions(const RestorePlan& plan) {
  std::set<std::string> hosts;
  for (const auto& step : plan.steps)
    for (const auto& commands : step.commands)
      if (!commands.member.empty()) hosts.insert(shell_word(commands.host));
  return hosts.empty() ? std::string()
                       : fmt::format(kLocalOrSsh, distribution::inspect::this_machine(),
                                     fmt::join(hosts, " "));
}

class ScriptWriter {
 public:
  ScriptWriter(const RestorePlan& plan, const ScriptOptions& options)
      : options_(options),
        silences_(options.monitor_flags && !plan.spares_old_hosts),
        connection_(options.run_with.empty() ? connection_functions(plan) : std::string()) {}

  std::string restore(const RestorePlan& plan) {
    const auto& steps = plan.steps;
    std::string warnings;
    for (const auto& warning : plan.warnings) warnings += " " + text_word("Warning: " + warning);
    auto summary = text_word(options_.summary) + warnings;
    if (!plan.precaution.empty()) summary += " " + text_word(plan.precaution);
    std::string requirements;
    for (const auto& line : plan.requirements)
      requirements += fmt::format("  {{ {}; }} || exit\n", line);
    return start(" To return to the old data, run $here/rollback.sh") +
           "[ ! -e \"$here/.rolling-back\" ] || fail 'This restore was rolled back. Run "
           "restore-plan again for new scripts.'\n" +
           functions("restore", steps) + "\nif [ ! -e \"$here/.verified\" ]; then\n" +
           requirements + main_part(steps, summary, ".switching", ".verified") +
           fmt::format(
               "fi\nclean_up\nsay '' {} \"If the members had data before, $here/rollback.sh brings "
               "it back.\"{}\n",
               text_word(options_.cluster + " is restored and verified.") + warnings,
               options_.left_out.empty() ? "" : " " + text_word(options_.left_out));
  }

  std::string rollback(const std::vector<PlanStep>& steps) {
    const auto summary = fmt::format("{} will be rolled back to its data from before the restore.",
                                     options_.cluster);
    return start("") + functions("rollback", steps) +
           "\nif [ ! -e \"$here/.switching\" ]; then\n"
           "  say 'restore.sh has not stopped any member, so only its files are deleted.'\n"
           "  [ -z \"$only_prepare\" ] || exit 0\n"
           "  : >\"$here/.rolling-back\"\n"
           "elif [ ! -e \"$here/.rolled-back\" ]; then\n" +
           main_part(steps, text_word(summary), ".rolling-back", ".rolled-back") +
           fmt::format("fi\nclean_up\nsay '' {}\n",
                       text_word(options_.cluster +
                                 " was rolled back to its data from before the restore."));
  }

  void add_host_scripts(std::vector<Script>& scripts) const {
    for (const auto& [member, script] : hosts_)
      scripts.push_back({script.name, fmt::format(kHostScript, script.text)});
  }

 private:
  std::string start(std::string_view way_back) const {
    const auto silences =
        !silences_ ? std::string(kNoSilences)
                   : fmt::format(kSilenceFunctions,
                                 fmt::arg("matcher", shell_word("cluster=" + options_.cluster)),
                                 fmt::arg("flags", *options_.monitor_flags));
    const auto& directory = options_.program_directory;
    return fmt::format(
        kScriptStart,
        fmt::arg("program_directory", shell_word(directory.empty() ? "/usr/local/bin" : directory)),
        fmt::arg("connection", connection_),
        fmt::arg("run_with", options_.run_with.empty() ? "local_or_ssh" : options_.run_with),
        fmt::arg("silences", silences), fmt::arg("way_back", way_back));
  }

  // The alerts of the switch need some seconds to resolve, so a short silence follows.
  static std::string main_part(const std::vector<PlanStep>& steps, const std::string& summary_words,
                               std::string_view begun, std::string_view ended) {
    std::vector warnings{summary_words};
    for (const auto& step : steps) {
      if (step.phase == Phase::kSwitch)
        warnings.push_back(
            text_word(fmt::format("- {}.{}{}", step.title, step.why.empty() ? "" : " ", step.why)));
    }
    return fmt::format(R"sh(  prepare
  confirm {}
  : >"$here/{}"
  silence=$(silence_for 15m)
  [ -n "$silence" ] || say 'Could not create a silence on any monitor, so the switch may trigger alerts.'
  switch
  verifying=yes
  verify
  verifying=
  : >"$here/{}"
  [ -z "$silence" ] || silence_for 30s >/dev/null
)sh",
                       fmt::join(warnings, " \\\n    "), begun, ended);
  }

  // A shell function for each phase.
  std::string functions(std::string_view script, const std::vector<PlanStep>& steps) {
    constexpr std::pair<Phase, std::string_view> kPhases[] = {{Phase::kPrepare, "prepare"},
                                                              {Phase::kSwitch, "switch"},
                                                              {Phase::kVerify, "verify"},
                                                              {Phase::kCleanUp, "clean_up"}};
    std::string text;
    for (const auto& [phase, name] : kPhases) {
      text += fmt::format("\n{}() {{\n", name);
      for (std::size_t i = 0; i < steps.size(); ++i)
        if (steps[i].phase == phase)
          text += run_step(fmt::format("{}-{}", script, i + 1), steps[i]);
      // A shell function must not be empty.
      if (text.ends_with("() {\n")) text += "  :\n";
      text += "}\n";
    }
    return text;
  }

  std::string run_step(const std::string& part, const PlanStep& step) {
    auto text = fmt::format("  begin {}\n", text_word(step.title));
    // The confirmation shows those of the switch.
    if (!step.why.empty() && step.phase != Phase::kSwitch)
      text += fmt::format("  say {}\n", text_word(step.why));
    for (const auto& commands : step.commands) {
      if (!commands.member.empty()) {
        auto& host = script_of(commands.member);
        host.text += fmt::format("  {}) # {}\n{}    ;;\n", part, printable_line(step.title),
                                 script_block(commands, "    "));
        text += fmt::format("  say {}\n  on_host {} 'sh -s {}' <\"$here/{}\"\n",
                            text_word(fmt::format("-- {} ({})", commands.member, commands.host)),
                            shell_word(commands.host), part, host.name);
      } else if (!commands.lines.empty()) {
        // `set -e` ignores a failure inside a list.
        text += fmt::format("  {{\n{}  }} || exit\n", script_block(commands, "    "));
      }
      for (const auto& upload : commands.uploads) text += upload_command(upload);
    }
    return text;
  }

  // The name of a member may contain anything.
  Script& script_of(const std::string& member) {
    const auto [found, is_new] = hosts_.try_emplace(member);
    if (is_new) {
      constexpr std::size_t kLongestName = 64;
      auto name = member.substr(0, kLongestName);
      std::ranges::replace_if(
          name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '-' && c != '.'; }, '_');
      found->second.name = fmt::format("host{}-{}.sh", hosts_.size(), name);
    }
    return found->second;
  }

  const ScriptOptions& options_;
  bool silences_;  ///< a rehearsal must not silence the alerts of the real cluster
  std::string connection_;
  std::map<std::string, Script> hosts_;  ///< by member; the text has only the parts
};

Result<void> check_hosts(const PlanStep& step) {
  std::set<std::string_view> hosts;
  for (const auto& commands : step.commands) {
    if (commands.member.empty()) continue;
    // ssh would take it for an option.
    const bool is_invalid = commands.host.starts_with('-');
    if (!is_invalid && hosts.insert(commands.host).second) continue;
    return Error{
        ErrorCode::kInvalidArgument,
        fmt::format("\"{}\" {}. Specify the members and their hosts with --initial-cluster",
                    printable_line(commands.host),
                    is_invalid ? "is not a host name"
                               : "is the host of several members, but the scripts have "
                                 "only one data directory per host")};
  }
  return {};
}

}  // namespace

Result<void> check_scriptable(const RestorePlan& plan) {
  if (plan.rollback.empty()) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("the {} procedure has manual steps and no rollback, so it cannot "
                             "run as a script. Print the plan without --scripts",
                             plan.distribution)};
  }
  for (const auto& step : plan.steps)
    if (auto usable = check_hosts(step); !usable) return usable;
  return {};
}

Result<std::vector<Script>> restore_scripts(const RestorePlan& plan, const ScriptOptions& options) {
  if (const auto usable = check_scriptable(plan); !usable) return usable.error();
  ScriptWriter writer(plan, options);
  std::vector<Script> scripts;
  scripts.push_back({std::string(kRestoreScript), writer.restore(plan)});
  scripts.push_back({std::string(kRollbackScript), writer.rollback(plan.rollback)});
  writer.add_host_scripts(scripts);
  return scripts;
}

}  // namespace etcdmon::backup
