#include "alert/advice/own_command.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/shell_word.hpp"

namespace etcdmon::alert {

namespace {

std::string_view family_of(std::string_view command) {
  return command.substr(0, command.find(' '));
}

std::string invoke(const EtcdAccess& access, const Invocation& invocation,
                   std::string_view arguments) {
  auto line = fmt::format("{}etcd-monitor {}", access.enter, arguments);
  for (const auto& variable : invocation.secrets) line = with_secret(variable, variable, line);
  return invocation.setup + line;
}

}  // namespace

std::string own_command(const EtcdAccess& access, std::string_view command) {
  static const Invocations kNone;
  const auto& all = access.invocations ? *access.invocations : kNone;
  const auto family = family_of(command);
  const auto cluster = shell_word(access.cluster);
  if (family == "ctl") {
    const auto login =
        access.has_root_login ? all.ctl.login : " --user=" + shell_word(access.root_user);
    return invoke(access, all.ctl,
                  fmt::format("ctl{}{} --cluster-name={}{}", all.ctl.flags, login, cluster,
                              command.substr(family.size())));
  }
  if (family != "backup" && family != "check" && family != "member")
    return invoke(access, all.api, fmt::format("{}{}", command, all.api.flags));
  const auto& invocation = family == "backup" ? all.backup : all.cluster;
  return invoke(access, invocation,
                fmt::format("{}{} --cluster={}", command, invocation.flags, cluster));
}

std::string own_command_host(const EtcdAccess& access) {
  return access.enter.empty() ? access.monitor_host : std::string();
}

model::Advice with_monitor_address(model::Advice advice, const EtcdAccess& access) {
  constexpr std::string_view kProgram = "etcd-monitor ";
  constexpr auto kAskMonitor =
      std::to_array<std::string_view>({"explain", "fleet", "history", "repair", "rules"});
  if (!advice.command.starts_with(kProgram)) return advice;
  const auto command = advice.command.substr(kProgram.size());
  if (std::ranges::count(kAskMonitor, family_of(command)) == 0) return advice;
  advice.command = own_command(access, command);
  if (!access.enter.empty()) advice.host.clear();
  return advice;
}

// The parentheses keep the shell from reading the next pasted line as the secret.
std::string with_secret(std::string_view prompt, std::string_view variable,
                        std::string_view commands) {
  return fmt::format("(read -rsp {} {}; echo; export {}\n{})",
                     shell_word(fmt::format("{}: ", prompt)), variable, variable, commands);
}

}  // namespace etcdmon::alert
