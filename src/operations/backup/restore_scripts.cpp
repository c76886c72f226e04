#include "backup/restore_scripts.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable_text.hpp"
#include "distribution/inspect/scripts.hpp"

namespace etcdmon::backup {

namespace {

// The hosts know how far the switch has come. The files .switching, .switched, .verified,
// .rolling-back and .rolled-back record what they cannot show after the clean-up, and .seconds that
// a script has begun. read_plan_progress() reads them too.
constexpr std::string_view kScriptStart = R"sh(#!/bin/sh
# Written by `etcd-monitor backup restore-plan`. It stops at the first error, and continues when it is run again.
set -e
here=$(dirname "$0")
PATH=$PATH:{program_directory}
{own_settings}cluster={cluster} found=''
confirmed='' only_prepare='' may_replace='' doubt='' silence='' step='' phase='' undecided=''
for argument; do
  case $argument in
    --yes) confirmed=yes ;;
    --prepare-only) only_prepare=yes ;;
    --replace-working-cluster) may_replace=yes ;;
    *) echo "Usage: $0 [--yes] [--prepare-only] [--replace-working-cluster]" >&2; exit 2 ;;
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
{check_target}
not_confirmed() {{ say "Not confirmed. $*" >&2; exit 2; }}
confirm() {{
  step=
  [ -z "$only_prepare" ] || {{ say '' "All members are prepared. To continue, run $0"{if_only_prepared}; exit 0; }}
  undecided=yes
  check_target
  say '' ${{found:+"$found"}} "$@"
  if [ -n "$doubt" ] && [ -z "$may_replace" ]; then
    [ -z "$confirmed" ] || not_confirmed '--yes is not enough here. To restore anyway, add --replace-working-cluster.'
    printf 'To restore anyway, type the name of the cluster (%s): ' "$cluster"
    read -r answer || true
    [ "$answer" = "$cluster" ] || not_confirmed 'No member was stopped in this run.'
    may_replace=yes
  elif [ -n "$confirmed" ]; then
    return 0
  else
    printf 'Continue? [y/N] '
    read -r answer || true
    case $answer in y | Y | yes) ;; *) not_confirmed 'To confirm without a terminal, use --yes.' ;; esac
  fi
  # The question may have been open for a long time.
  check_target
  [ -z "$doubt" ] || [ -n "$may_replace" ] || confirm "$@"
}}
# run PHASE: .seconds gets its duration, also if it fails.
run() {{ phase=$1 began=$(date +%s); true >>"$here/.seconds" || true; "$1"; end_phase; }}
end_phase() {{ [ -z "$phase" ] || echo "$phase $(($(date +%s) - began))" >>"$here/.seconds" || true; phase=; }}
{silences}
finish() {{
  code=$?
  unsilence
  way_back="{way_back}"{before_switch}
  # A check that could not be made says nothing against the data.
  [ "$phase $code" != 'verify 2' ] || way_back=' It continues with this check.'
  end_phase
  [ $code = 0 ] || [ -z "$step" ] || say '' "Stopped at: $step" "Fix the error and run $0 again.$way_back" >&2
  exit $code
}}
trap finish EXIT
trap 'exit 130' HUP INT TERM

command -v etcd-monitor >/dev/null || fail 'etcd-monitor is not in PATH.'
)sh";

// The prepared data is not encrypted, so a restore that is called off takes it back. After a switch
// has begun, the members need it. `set -e` has no effect in a subshell whose status is tested.
constexpr std::string_view kEndBeforeSwitch = R"sh(
  if [ ! -e "$here/.switching" ]; then
    way_back=" {0}"
    if [ -n "$undecided" ]; then
      set +e
      # The terminal may be gone.
      (say() {{ printf '%s\n' "$@" || true; }}; set -e; discard)
      [ $? = 0 ] || say '' "Unencrypted copies of the data are left. {0}" >&2
    fi
  fi)sh";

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

// Without --config, the checks would read ./config.yaml, which may describe the old cluster.
constexpr std::string_view kNoDefaultConfig = "export ETCD_MONITOR_CONFIG=/dev/null\n";

// After the switch, the hosts skip all that would stop a member, and the passwords may be others.
constexpr std::string_view kCheckBeforeRestore =
    R"sh(# Sets $found to what the question must say first, and $doubt if the cluster may work.
check_target() {{
  found='' doubt=''
  [ ! -e "$here/.switched" ] || return 0
  result=0
  found=$({} </dev/null) || result=$?
  [ $result != 1 ] || fail "$found" 'No member was stopped in this run. Run restore-plan again, with --config or --endpoints for this cluster and a new --scripts directory.'
  [ $result = 0 ] || doubt=yes found=${{found:-The state of $cluster could not be checked.}}
}})sh";

// A refused login may be the reason for the rollback, so only a difference stops it. Each member
// also checks that its data is that of this restore.
constexpr std::string_view kCheckBeforeRollback = R"sh(check_target() {{
  [ -e "$here/.switched" ] && [ ! -e "$here/.rolling-back" ] || return 0
  result=0
  difference=$({} </dev/null) || result=$?
  [ $result != 1 ] || fail "$difference" "No member was stopped. To return to the old data anyway, pass a member's member.before-restored-*/snap/db to restore-plan."
}})sh";

// Before any connection to a test host. Its inspection finds what names and addresses do not show.
constexpr std::string_view kCheckBeforeRehearsal =
    R"sh({this_machine}addresses() {{ for name; do say "$name"; getent ahosts "$name" 2>/dev/null | cut -d ' ' -f 1; done; }}
check_target() {{
  real=$(addresses {real})
  for host in {tested}; do
    if addresses "$host" | grep -qxF "$real"; then fail "$host has an address of the real cluster. Rehearse on other hosts."; fi
    if {may_be_local} && is_this_machine "$host"; then fail "$host is this machine, on which the real cluster may run. Rehearse on other hosts."; fi
  done
}})sh";

constexpr std::string_view kQuoteIfNeeded =
    R"sh(word() { case $1 in *[!A-Za-z0-9_./-]*) quoted "$1" ;; *) printf %s "$1" ;; esac; }
)sh";

constexpr std::string_view kPrintTimes = R"sh(awk -v plan={} '{{ took[$1] += $2 }} END {{
  printf "  Duration:   %d s (plan %d s, prepare %d s, switch %d s, verify %d s)\n", plan + took["prepare"] + took["switch"] + took["verify"], plan, took["prepare"], took["switch"], took["verify"]
}}' "$here/.seconds"
)sh";

// An interrupted script may still run here, so each part waits for the lock. The services that it
// starts must not inherit that.
constexpr std::string_view kHostScript = R"sh(#!/bin/sh
# Written by `etcd-monitor backup restore-plan`. The other scripts run its parts on one host, as root.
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

// As words for the shell.
std::set<std::string> hosts_of_plan(const RestorePlan& plan) {
  std::set<std::string> hosts;
  for (const auto& step : plan.steps)
    for (const auto& commands : step.commands)
      if (!commands.member.empty()) hosts.insert(shell_word(commands.host));
  return hosts;
}

std::string target_command(const PlanTarget& target, const std::vector<TargetState>& states) {
  auto command =
      fmt::format("etcd-monitor check restore-target{} --new-endpoints={}", target.check_flags,
                  shell_word(fmt::format("{}", fmt::join(target.endpoints, ","))));
  for (const auto& state : states) command += " --expect=" + shell_word(to_string(state));
  return command;
}

std::string check_before_restore(const RestorePlan& plan, const std::string& cluster) {
  const auto& target = plan.target;
  auto states = target.before;
  // An interrupted switch has started some of the members.
  if (!plan.spares_old_hosts && target.restored.id) states.push_back(target.restored);
  auto command = fmt::format("{} --name={} --revision={}", target_command(target, states),
                             text_word(cluster), target.backup_revision);
  if (plan.spares_old_hosts) command += " --new-hosts";
  if (!target.needed_release.empty()) command += " --etcd-version=" + target.needed_release;
  return fmt::format(kCheckBeforeRestore, command);
}

std::string check_before_rehearsal(const RestorePlan& plan, const RealCluster& real) {
  std::vector<std::string> names;
  for (const auto& host : real.hosts()) names.push_back(shell_word(host));
  return fmt::format(kCheckBeforeRehearsal,
                     fmt::arg("this_machine", distribution::inspect::this_machine()),
                     fmt::arg("real", fmt::format("{}", fmt::join(names, " "))),
                     fmt::arg("tested", fmt::format("{}", fmt::join(hosts_of_plan(plan), " "))),
                     fmt::arg("may_be_local", real.may_be_local()));
}

// Empty if all commands run on this machine.
std::string connection_functions(const RestorePlan& plan) {
  const auto hosts = hosts_of_plan(plan);
  return hosts.empty() ? std::string()
                       : fmt::format(kLocalOrSsh, distribution::inspect::this_machine(),
                                     fmt::join(hosts, " "));
}

struct ProgressFiles {
  std::string_view begun;
  std::string_view switched;
  std::string_view ended;
};

class ScriptWriter {
 public:
  ScriptWriter(const RestorePlan& plan, const ScriptOptions& options)
      : options_(options),
        spares_old_hosts_(plan.spares_old_hosts),
        silences_(options.monitor_flags && !plan.spares_old_hosts),
        connection_(options.run_with.empty() ? connection_functions(plan) : std::string()) {}

  std::string restore(const RestorePlan& plan) {
    const auto ending = fmt::format(
        "say '' {}{} \"If the members had data before, $here/rollback.sh brings it back.\"{}{}\n",
        text_word(fmt::format("{}{} is restored and verified.",
                              plan.spares_old_hosts ? "A copy of " : "", options_.cluster)),
        warning_words(plan), left_out_word(),
        plan.clients.empty() ? "" : " '' " + text_word("Next: " + plan.clients));
    return start(check_before_restore(plan, options_.cluster),
                 " To return to the old data, run $here/rollback.sh", script_names(plan).rollback) +
           restore_part(plan, "This restore was rolled back.") + ending;
  }

  std::string rollback(const RestorePlan& plan) {
    const auto check =
        fmt::format(kCheckBeforeRollback, target_command(plan.target, {plan.target.restored}));
    const auto subject = plan.spares_old_hosts ? "The new cluster" : options_.cluster;
    return start(check, "") +
           rollback_part(
               plan, subject + " will be rolled back to its data from before the restore.",
               subject + " was rolled back to its data from before the restore." +
                   (plan.clients.empty() ? "" : " Restart the clients that have used it since."));
  }

  std::string rehearsal(const RestorePlan& plan, const RealCluster& real) {
    auto ending =
        "say '' " +
        text_word(fmt::format("The rehearsal succeeded. {} was not contacted.", options_.cluster));
    for (const auto& line : options_.results) ending += " " + text_word(line);
    ending +=
        "\n" + fmt::format(kPrintTimes,
                           std::chrono::ceil<std::chrono::seconds>(options_.planning_time).count());
    ending += fmt::format(
        "say{}{} '' \"The test hosts now have all of $cluster's data, including its secrets. To "
        "delete it, run:\" \"  $(word \"$here/clean-up.sh\")\"\n",
        warning_words(plan), left_out_word());
    return start(check_before_rehearsal(plan, real),
                 " To delete the data from the test hosts, run $here/clean-up.sh",
                 script_names(plan).rollback) +
           restore_part(plan, "This rehearsal was cleaned up.") + std::string(kQuoteIfNeeded) +
           ending;
  }

  std::string clean_up(const RestorePlan& plan, const RealCluster& real) {
    return start(check_before_rehearsal(plan, real), "") + "check_target\n" +
           rollback_part(
               plan,
               fmt::format("The copy of {}'s data will be deleted from the test hosts.",
                           options_.cluster),
               fmt::format("The test hosts no longer have the data of {}.", options_.cluster));
  }

  void add_host_scripts(std::vector<Script>& scripts) const {
    for (const auto& [member, script] : hosts_)
      scripts.push_back({script.name, fmt::format(kHostScript, script.text)});
  }

 private:
  static std::string warning_words(const RestorePlan& plan) {
    std::string words;
    for (const auto& warning : plan.warnings) words += " " + text_word("Warning: " + warning);
    return words;
  }

  std::string left_out_word() const {
    return options_.left_out.empty() ? "" : " " + text_word(options_.left_out);
  }

  // A rehearsal runs the same phases as a real restore.
  std::string restore_part(const RestorePlan& plan, std::string_view if_undone) {
    auto summary = text_word(options_.summary) + warning_words(plan);
    if (!plan.precaution.empty()) summary += " " + text_word(plan.precaution);
    std::string requirements;
    for (const auto& line : plan.requirements)
      requirements += fmt::format("  {{ {}; }} || exit\n", line);
    return fmt::format(
        "[ ! -e \"$here/.rolling-back\" ] || fail '{} Run restore-plan again for new scripts.'\n"
        "{}\nif [ ! -e \"$here/.verified\" ]; then\n{}{}fi\nclean_up\n",
        if_undone, functions("restore", plan.steps), requirements,
        main_part(plan.steps, summary, {".switching", ".switched", ".verified"}));
  }

  std::string rollback_part(const RestorePlan& plan, const std::string& summary,
                            const std::string& ending) {
    return fmt::format(
        R"sh({}
if [ ! -e "$here/.switching" ]; then
  say '{} has not stopped any member, so only its files are deleted.'
  [ -z "$only_prepare" ] || exit 0
  : >"$here/.rolling-back"
elif [ ! -e "$here/.rolled-back" ]; then
{}fi
clean_up
say '' {}
)sh",
        functions("rollback", plan.rollback), script_names(plan).restore,
        main_part(plan.rollback, text_word(summary),
                  {".rolling-back", ".switched-back", ".rolled-back"}),
        text_word(ending));
  }

  // `deleter`: the script that deletes what this one has prepared; empty: it prepares nothing.
  std::string start(const std::string& check_target, std::string_view way_back,
                    std::string_view deleter = {}) const {
    const auto to_delete = fmt::format("To delete the prepared data, run $here/{}", deleter);
    const auto silences =
        !silences_ ? std::string(kNoSilences)
                   : fmt::format(kSilenceFunctions,
                                 fmt::arg("matcher", shell_word("cluster=" + options_.cluster)),
                                 fmt::arg("flags", *options_.monitor_flags));
    const auto& directory = options_.program_directory;
    return fmt::format(
        kScriptStart,
        fmt::arg("program_directory", shell_word(directory.empty() ? "/usr/local/bin" : directory)),
        fmt::arg("own_settings", spares_old_hosts_ ? kNoDefaultConfig : ""),
        fmt::arg("cluster", text_word(options_.cluster)), fmt::arg("check_target", check_target),
        fmt::arg("connection", connection_),
        fmt::arg("run_with", options_.run_with.empty() ? "local_or_ssh" : options_.run_with),
        fmt::arg("silences", silences), fmt::arg("way_back", way_back),
        fmt::arg("if_only_prepared", deleter.empty() ? "" : fmt::format(R"( "{}")", to_delete)),
        fmt::arg("before_switch", deleter.empty() ? "" : fmt::format(kEndBeforeSwitch, to_delete)));
  }

  // The alerts of the switch need some seconds to resolve, so a short silence follows.
  std::string main_part(const std::vector<PlanStep>& steps, const std::string& summary_words,
                        const ProgressFiles& files) const {
    std::vector warnings{summary_words};
    for (const auto& step : steps) {
      if (step.phase == Phase::kSwitch)
        warnings.push_back(
            text_word(fmt::format("- {}.{}{}", step.title, step.why.empty() ? "" : " ", step.why)));
    }
    constexpr std::string_view kSilence = R"sh(  silence=$(silence_for 15m)
  [ -n "$silence" ] || say 'Could not create a silence on any monitor, so the switch may trigger alerts.'
)sh";
    return fmt::format(R"sh(  check_target
  run prepare
  confirm {}
  : >"$here/{}"
  undecided=
{}  run switch
  : >"$here/{}"
  run verify
  : >"$here/{}"
  [ -z "$silence" ] || silence_for 30s >/dev/null
)sh",
                       fmt::join(warnings, " \\\n    "), files.begun,
                       spares_old_hosts_ ? "" : kSilence, files.switched, files.ended);
  }

  // A shell function for each phase. `discard` is the part of the clean-up after which the script
  // can begin again.
  std::string functions(std::string_view script, const std::vector<PlanStep>& steps) {
    const auto commands_of = [&](Phase phase, bool deletes_source = false) {
      std::string text;
      for (std::size_t i = 0; i < steps.size(); ++i)
        if (steps[i].phase == phase && steps[i].deletes_source == deletes_source)
          text += run_step(fmt::format("{}-{}", script, i + 1), steps[i]);
      return text;
    };
    const std::pair<std::string_view, std::string> bodies[] = {
        {"prepare", commands_of(Phase::kPrepare)},
        {"switch", commands_of(Phase::kSwitch)},
        {"verify", commands_of(Phase::kVerify)},
        {"discard", commands_of(Phase::kCleanUp)},
        {"clean_up", "  discard\n" + commands_of(Phase::kCleanUp, true)}};
    std::string text;
    // A shell function must not be empty.
    for (const auto& [name, body] : bodies)
      text += fmt::format("\n{}() {{\n{}}}\n", name, body.empty() ? "  :\n" : body);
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
  bool spares_old_hosts_;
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
        fmt::format("\"{}\" {}. Specify the members and their hosts with --initial-cluster{}",
                    printable_line(commands.host),
                    is_invalid ? "is not a host name"
                               : "is the host of several members, but the scripts have "
                                 "only one data directory per host",
                    is_invalid ? "" : ", or omit --scripts to get steps that you can adapt")};
  }
  return {};
}

}  // namespace

ScriptNames script_names(const RestorePlan& plan) {
  if (plan.rehearsal) return {"rehearse.sh", "clean-up.sh"};
  return {"restore.sh", "rollback.sh"};
}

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
  const auto names = script_names(plan);
  const auto& real = plan.rehearsal;
  scripts.push_back(
      {std::string(names.restore), real ? writer.rehearsal(plan, *real) : writer.restore(plan)});
  scripts.push_back(
      {std::string(names.rollback), real ? writer.clean_up(plan, *real) : writer.rollback(plan)});
  writer.add_host_scripts(scripts);
  return scripts;
}

}  // namespace etcdmon::backup
