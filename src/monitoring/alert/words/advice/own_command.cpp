#include "alert/words/advice/own_command.hpp"

#include <algorithm>
#include <initializer_list>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "alert/words/advice/command.hpp"
#include "base/cluster_flag.hpp"

namespace etcdmon::alert {

namespace {

constexpr std::string_view kOwnProgram = "etcd-monitor ";

bool is_one_of(std::string_view command, std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(names, [command](std::string_view name) {
    return command.starts_with(name) && (command == name || command[name.size()] == ' ');
  });
}

// The other commands ask the monitor.
bool connects_to_etcd(std::string_view command) {
  return is_one_of(command, {"backup", "bench", "check", "ctl", "member"});
}

bool needs_root_role(std::string_view command) {
  return is_one_of(command, {"ctl", "member"}) &&
         !is_one_of(command, {"ctl alarm list", "ctl endpoint health", "ctl endpoint status",
                              "ctl get health", "ctl member list", "member list"});
}

// A command that is not listed counts as a change, which is the safe side.
bool only_reads(std::string_view command) {
  return !is_one_of(command, {"check restore"}) &&
         is_one_of(command, {"backup list", "check", "ctl alarm list", "ctl deletions", "ctl diff",
                             "ctl du", "ctl endpoint", "ctl get", "ctl lease timetolive",
                             "ctl member list", "ctl top-keys", "member list"});
}

std::string without_flag(std::string words, std::string_view flag) {
  if (const auto begin = words.find(flag); begin != std::string::npos)
    words.erase(begin, words.find(" --", begin + 1) - begin);
  return words;
}

// For a command that cannot use the monitor's settings.
Invocation direct_invocation(const EtcdAccess& access, const OwnCommand& own) {
  const auto& command = own.words;
  Invocation direct{.flags = own.endpoints};
  const auto add = [&direct](std::string_view name, const std::string& value) {
    if (!value.empty()) direct.flags += fmt::format(" --{}={}", name, shell_word(value));
  };
  add("cacert", access.ca_file);
  add("cert", access.cert_file);
  add("key", access.key_file);
  if (access.insecure_skip_verify) direct.flags += " --insecure-skip-tls-verify";
  // `member` reads /metrics of the other members before it removes one.
  if (!is_one_of(command, {"ctl"})) add("metrics-url", access.metrics_url);
  const auto& user = needs_root_role(command) ? access.root_user : access.user;
  if (!user.empty()) direct.login = " --user=" + shell_word(user);
  return direct;
}

// Its flags include the name of the cluster if that is needed.
Invocation invocation_for(const EtcdAccess& access, const OwnCommand& own) {
  const auto& command = own.words;
  static const Invocations kOnlyName{.has_one_cluster = false};
  const auto& all = access.invocations ? *access.invocations : kOnlyName;
  if (!connects_to_etcd(command)) return all.api;
  if (!own.endpoints.empty() && needs_endpoints(access, command))
    return direct_invocation(access, own);
  const bool is_ctl = is_one_of(command, {"ctl"});
  // Only `ctl` can override the endpoints of one of several clusters.
  const bool names_members = !own.endpoints.empty() && (is_ctl || all.has_one_cluster);
  auto found = is_ctl ? all.ctl : is_one_of(command, {"backup"}) ? all.backup : all.cluster;
  const bool is_name_enough = all.is_service_file && only_reads(command) && !names_members &&
                              access.cluster != "default" && found.login.empty() &&
                              found.flags == " --config=" + all.config_file;
  if (is_name_enough) found.flags.clear();
  if (is_name_enough || found.needs_name || !all.has_one_cluster)
    found.flags +=
        is_ctl ? ctl_cluster_flag(access.cluster) : " --cluster=" + shell_word(access.cluster);
  if (names_members) {
    found.flags = without_flag(without_flag(found.flags, " --endpoints="), " --discovery-srv=") +
                  own.endpoints;
  }
  if (is_ctl && !access.has_root_login && needs_root_role(command))
    found.login = " --user=" + shell_word(access.root_user);
  if (command.ends_with(" --user=root")) found.login.clear();
  return found;
}

std::string line_for(const EtcdAccess& access, const Invocation& invocation, std::string command) {
  const auto flags = invocation.flags + invocation.login;
  if (is_one_of(command, {"ctl"})) return access.enter + "etcd-monitor " + command.insert(3, flags);
  return fmt::format("{}etcd-monitor {}{}", access.enter, command, flags);
}

// The parentheses keep the shell from reading the next pasted line as the secret.
std::string with_secret(std::string_view prompt, std::string_view variable,
                        std::string_view commands) {
  return fmt::format("(read -rsp {} {}; echo; export {}\n{})",
                     shell_word(fmt::format("{}: ", prompt)), variable, variable, commands);
}

// `command` has the flag that selects the cluster in a runbook. Empty: it stays as it is.
std::string runbook_command(const EtcdAccess& access, std::string command) {
  static const RE2 kSelection(R"( --cluster(-name)?=\$CLUSTER| --config=/etc/etcd-monitor/\S+)");
  static const RE2 kMembers(R"(( --endpoints=\$\w+))");
  const bool names_cluster = command.find("=$CLUSTER") != std::string::npos;
  if (!RE2::Replace(&command, kSelection, "")) return {};
  std::string endpoints;
  if (RE2::PartialMatch(command, kMembers, &endpoints)) RE2::Replace(&command, kMembers, "");
  if (!connects_to_etcd(command)) {
    if (!names_cluster) return {};
    command += " --cluster=" + shell_word(access.cluster);
  } else if (endpoints.empty() && needs_endpoints(access, command)) {
    endpoints = " --endpoints=$ALL";
  }
  auto line = own_command(access, command, std::move(endpoints));
  RE2::GlobalReplace(&line, "\n", "; ");
  return line;
}

}  // namespace

std::string own_command(const EtcdAccess& access, std::string_view command, std::string endpoints) {
  return own_commands(access, {{std::string(command), std::move(endpoints)}});
}

std::string own_commands(const EtcdAccess& access, const std::vector<OwnCommand>& commands) {
  Invocation invocation;
  std::vector<std::string> lines;
  for (const auto& command : commands) {
    invocation = invocation_for(access, command);
    lines.push_back(line_for(access, invocation, command.words));
  }
  auto text = fmt::to_string(fmt::join(lines, " &&\n"));
  const auto& login = invocation.login;
  const bool is_ctl = is_one_of(commands.front().words, {"ctl"});
  // `ctl` asks by itself, but once for each command. Variables do not enter a container.
  if (!login.empty() && login.find(" --password-file=") == std::string::npos &&
      access.enter.empty() && (!is_ctl || lines.size() > 1)) {
    text = with_secret("Password of " + login.substr(login.find('=') + 1),
                       is_ctl ? "ETCDCTL_PASSWORD" : "ETCD_MONITOR_PASSWORD", text);
  }
  for (const auto& variable : invocation.secrets) text = with_secret(variable, variable, text);
  return invocation.setup + text;
}

std::string endpoints_flag(const std::vector<std::string>& urls) {
  if (urls.empty()) return {};
  return " --endpoints=" + shell_word(fmt::to_string(fmt::join(urls, ",")));
}

// Only `ctl` accepts another user for one of several configured clusters.
bool needs_endpoints(const EtcdAccess& access, std::string_view command) {
  return access.invocations == nullptr ||
         (is_one_of(command, {"member"}) && needs_root_role(command) && !access.has_root_login &&
          access.enter.empty());
}

std::string own_command_host(const EtcdAccess& access) {
  return access.enter.empty() ? access.monitor_host : std::string();
}

std::string own_command_place(const EtcdAccess& access) {
  return access.invocations ? access.invocations->place : std::string();
}

model::Advice with_monitor_settings(model::Advice advice, const EtcdAccess& access) {
  if (advice.command.starts_with(kOwnProgram)) {
    const auto command = advice.command.substr(kOwnProgram.size());
    if (is_one_of(command, {"explain", "fleet", "history", "repair", "rules"})) {
      advice.command = own_command(access, command);
      if (!access.enter.empty()) advice.host.clear();
    }
  }
  if (access.invocations && advice.host == access.monitor_host &&
      advice.command.find(kOwnProgram) != std::string::npos)
    advice.where = "Run" + own_command_place(access);
  return advice;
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
