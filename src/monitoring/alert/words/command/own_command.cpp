#include "alert/words/command/own_command.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "base/cluster_flag.hpp"
#include "base/shell_word.hpp"

namespace etcdmon::alert {

namespace {

using model::Command;
using model::CommandFamily;

constexpr std::string_view kOwnProgram = "etcd-monitor ";

model::Argument endpoints_flag(const Command& command) {
  return model::flag("endpoints", fmt::to_string(fmt::join(command.endpoints, ",")));
}

// For a command that cannot use the monitor's settings.
Invocation direct_invocation(const EtcdAccess& access, const Command& command) {
  const auto& verb = definition_of(command.verb);
  Invocation direct{.flags = {endpoints_flag(command)}};
  const auto add = [](model::Arguments& to, std::string_view name, const std::string& value) {
    if (!value.empty()) to.push_back(model::flag(name, value));
  };
  add(direct.flags, "cacert", access.ca_file);
  add(direct.flags, "cert", access.cert_file);
  add(direct.flags, "key", access.key_file);
  if (access.insecure_skip_verify) direct.flags.emplace_back("--insecure-skip-tls-verify");
  // `member` reads /metrics of the other members before it removes one.
  if (verb.family != CommandFamily::kCtl) add(direct.flags, "metrics-url", access.metrics_url);
  add(direct.login, "user", verb.needs_root_role ? access.root_user : access.user);
  return direct;
}

// Its flags include the name of the cluster if that is needed.
Invocation invocation_for(const EtcdAccess& access, const Command& command) {
  static const Invocations kOnlyName{.has_one_cluster = false};
  const auto& all = access.invocations ? *access.invocations : kOnlyName;
  const auto& verb = definition_of(command.verb);
  if (verb.family == CommandFamily::kApi) return all.api;
  if (!command.endpoints.empty() && needs_endpoints(access, command.verb))
    return direct_invocation(access, command);
  const bool is_ctl = verb.family == CommandFamily::kCtl;
  // Only `ctl` can override the endpoints of one of several clusters.
  const bool names_members = !command.endpoints.empty() && (is_ctl || all.has_one_cluster);
  auto found = is_ctl ? all.ctl : verb.family == CommandFamily::kBackup ? all.backup : all.cluster;
  const bool is_name_enough =
      all.is_service_file && verb.only_reads && !names_members && access.cluster != "default" &&
      found.login.empty() &&
      found.flags == model::Arguments{model::flag("config", all.config_file)};
  if (is_name_enough) found.flags.clear();
  if (is_name_enough || found.needs_name || !all.has_one_cluster)
    found.flags.push_back(
        model::flag(is_ctl ? ctl_cluster_flag_name(access.cluster) : "cluster", access.cluster));
  if (names_members) {
    std::erase_if(found.flags, [](const model::Argument& each) {
      return each.flag == "endpoints" || each.flag == "discovery-srv";
    });
    found.flags.push_back(endpoints_flag(command));
  }
  if (is_ctl && !access.has_root_login && verb.needs_root_role)
    found.login = {model::flag("user", access.root_user)};
  if (find_flag(command.arguments, "user") != nullptr) found.login.clear();
  return found;
}

std::string line_for(const EtcdAccess& access, const Invocation& invocation,
                     const Command& command) {
  const auto& verb = definition_of(command.verb);
  const auto flags = to_text(invocation.flags) + to_text(invocation.login);
  const auto words =
      fmt::format("{}{}{}", verb.words.empty() ? "" : " ", verb.words, to_text(command.arguments));
  return access.enter + (verb.family == CommandFamily::kCtl ? "etcd-monitor ctl" + flags + words
                                                            : "etcd-monitor" + words + flags);
}

// The parentheses keep the shell from reading the next pasted line as the secret.
std::string with_secret(std::string_view prompt, std::string_view variable,
                        std::string_view commands) {
  return fmt::format("(read -rsp {} {}; echo; export {}\n{})",
                     shell_word(fmt::format("{}: ", prompt)), variable, variable, commands);
}

// `written` has the flag that selects the cluster in a runbook. Empty: it stays as it is.
std::string runbook_command(const EtcdAccess& access, std::string written) {
  static const RE2 kSelection(R"( --cluster(-name)?=\$CLUSTER| --config=/etc/etcd-monitor/\S+)");
  static const RE2 kMembers(R"( --endpoints=(\$\w+))");
  const bool names_cluster = written.find("=$CLUSTER") != std::string::npos;
  if (!RE2::Replace(&written, kSelection, "")) return {};
  std::string variable;
  if (RE2::PartialMatch(written, kMembers, &variable)) RE2::Replace(&written, kMembers, "");
  auto command = model::parse_command(written);
  if (definition_of(command.verb).family == CommandFamily::kApi) {
    if (!names_cluster) return {};
    command.arguments.push_back(model::flag("cluster", access.cluster));
  } else if (variable.empty() && needs_endpoints(access, command.verb)) {
    variable = "$ALL";
  }
  if (!variable.empty()) command.endpoints = {variable};
  auto line = own_command(access, command);
  // The shell has to expand the variable.
  if (!variable.empty()) boost::algorithm::replace_all(line, shell_word(variable), variable);
  RE2::GlobalReplace(&line, "\n", "; ");
  return line;
}

}  // namespace

std::string own_command(const EtcdAccess& access, const Command& command) {
  return own_commands(access, {&command, 1});
}

std::string own_commands(const EtcdAccess& access, std::span<const Command> commands) {
  Invocation invocation;
  std::vector<std::string> lines;
  for (const auto& command : commands) {
    invocation = invocation_for(access, command);
    lines.push_back(line_for(access, invocation, command));
  }
  auto text = fmt::to_string(fmt::join(lines, " &&\n"));
  const auto* const user = find_flag(invocation.login, "user");
  const bool is_ctl = definition_of(commands.front().verb).family == CommandFamily::kCtl;
  // `ctl` asks by itself, but once for each command. Variables do not enter a container.
  if (user != nullptr && find_flag(invocation.login, "password-file") == nullptr &&
      access.enter.empty() && (!is_ctl || lines.size() > 1)) {
    text = with_secret("Password of " + shell_word(user->value),
                       is_ctl ? "ETCDCTL_PASSWORD" : "ETCD_MONITOR_PASSWORD", text);
  }
  for (const auto& variable : invocation.secrets) text = with_secret(variable, variable, text);
  return invocation.setup + text;
}

// Only `ctl` accepts another user for one of several configured clusters.
bool needs_endpoints(const EtcdAccess& access, model::Verb verb) {
  const auto& definition = definition_of(verb);
  return access.invocations == nullptr ||
         (definition.family == CommandFamily::kCluster && definition.needs_root_role &&
          !access.has_root_login && access.enter.empty());
}

std::string own_command_host(const EtcdAccess& access) {
  return access.enter.empty() ? access.monitor_host : std::string();
}

std::string curl_flags(const EtcdAccess& access) {
  std::string flags;
  if (!access.ca_file.empty()) flags += " --cacert " + shell_word(access.ca_file);
  if (!access.cert_file.empty())
    flags += fmt::format(" --cert {} --key {}", shell_word(access.cert_file),
                         shell_word(access.key_file));
  if (access.insecure_skip_verify) flags += " --insecure";
  return flags;
}

std::string with_own_commands(std::string_view runbook, const EtcdAccess& access) {
  // A command ends before a comment, a pipe, `&&`, or the end of its line or code span.
  static const RE2 kCommand(R"((?s)(.*?)(etcd-monitor [a-z][^`#|&\n]*[^`#|&\s]))");
  std::string page;
  std::string before;
  std::string written;
  for (re2::StringPiece rest(runbook.data(), runbook.size());;) {
    if (!RE2::Consume(&rest, kCommand, &before, &written)) {
      page.append(rest.data(), rest.size());
      break;
    }
    const auto own = runbook_command(access, written.substr(kOwnProgram.size()));
    // "$((" would begin an arithmetic expression.
    if (before.ends_with('(') && own.starts_with('(')) before += ' ';
    page += before + (own.empty() ? written : own);
  }
  constexpr std::string_view kCurl = "curl -s $MEMBER_URL";
  const auto flags = curl_flags(access);
  for (auto at = page.find(kCurl); at != std::string::npos; at = page.find(kCurl, at + 1))
    page.insert(at + kCurl.rfind(' '), flags);
  return page;
}

}  // namespace etcdmon::alert
