#include "alert/words/advice/command.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/words/advice/own_command.hpp"
#include "base/url.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

using model::Advice;

namespace {

constexpr int kLinesAfterStart = 20;

distribution::Member target_of(const AdvisedMember& member) {
  return {.name = member.name, .host = member.host};
}

// The note of the unknown distribution labels these commands.
const distribution::Distribution& commands_of(const AdviceFacts& facts) {
  return facts.run_by->name.empty() ? distribution::find("systemd") : *facts.run_by;
}

// Where members have a shell, each of their hosts runs the same command.
template <class Line>
Advice with_command(const AdviceFacts& facts, const Members& members, std::string text,
                    const Line& line, bool changes) {
  const auto& run_by = *facts.run_by;
  if (!run_by.note.empty()) text += fmt::format(" {}", run_by.note);
  std::vector<std::string> lines;
  for (const auto* const member : members) {
    auto next = line(target_of(*member));
    if (next.empty()) return {.text = std::move(text)};
    if (std::ranges::find(lines, next) == lines.end()) lines.push_back(std::move(next));
  }
  return {.text = std::move(text),
          .host = run_by.has_shell ? hosts_of(members) : std::string(),
          .command = fmt::to_string(fmt::join(lines, changes ? " &&\n" : "\n")),
          .touches = changes ? names_of(members) + " only" : "nothing"};
}

Advice change_members(const AdviceFacts& facts, const Members& members, std::string text,
                      std::string (*command)(const distribution::Member&)) {
  const auto change = [&](const distribution::Member& member) {
    auto line = command == nullptr ? std::string() : command(member);
    // systemctl would wait on the first host for a quorum that needs the others.
    if (members.size() > 1 && line.starts_with("systemctl "))
      line.insert(line.rfind(' '), " --no-block");
    return line;
  };
  const auto log = [&facts](const distribution::Member& member) {
    auto line = commands_of(facts).log(member, kLinesAfterStart);
    // A pod that has not started may have no log.
    if (facts.run_by->is_started_by_kubelet)
      line += fmt::format(" || journalctl -u kubelet -n {} --no-pager", kLinesAfterStart);
    return line;
  };
  auto step = with_command(facts, members, std::move(text), change, true);
  if (step.command.empty()) return step;
  step.then = "If etcd does not come up, read its log:";
  step.then_command = with_command(facts, members, {}, log, false).command;
  return step;
}

bool names_host(const std::string& hosts, const std::string& host) {
  return hosts == host || hosts.starts_with(host + ", ") || hosts.starts_with(host + " and ");
}

}  // namespace

Address address_of(std::string_view url) {
  const auto parts = split_url(url);
  return {std::string(parts.host), std::string(parts.port)};
}

bool is_local_host(std::string_view host) {
  return host.empty() || host == "localhost" || host.starts_with("127.") || host == "::1" ||
         host == "0.0.0.0" || host == "::";
}

std::string host_in_url(const std::string& host) {
  return host.find(':') == std::string::npos ? host : fmt::format("[{}]", host);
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

std::string curl(const EtcdAccess& access, std::string_view url) {
  return fmt::format("curl -sS{} {}", url.starts_with("https://") ? curl_flags(access) : "",
                     shell_word(url));
}

std::string hosts_of(const Members& members) {
  std::vector<std::string> hosts;
  for (const auto* member : members) {
    if (std::ranges::find(hosts, member->host) == hosts.end()) hosts.push_back(member->host);
  }
  return model::join_names(hosts);
}

std::string names_of(const Members& members) {
  std::vector<std::string> names;
  for (const auto* member : members) names.push_back(member->name);
  return model::join_names(names);
}

Advice start_etcd(const AdviceFacts& facts, const Members& members, std::string text) {
  const auto& run_by = commands_of(facts);
  if (run_by.start != nullptr || run_by.status == nullptr)
    return change_members(facts, members, std::move(text), run_by.start);
  text += " etcd is started automatically here, and this command shows why it is not starting.";
  const auto line = [&run_by](const distribution::Member& member) {
    return fmt::format("{}; {}", run_by.status(member), run_by.log(member, kLinesAfterStart));
  };
  return with_command(facts, members, std::move(text), line, false);
}

Advice restart_etcd(const AdviceFacts& facts, const Members& members, std::string text) {
  return change_members(facts, members, std::move(text), commands_of(facts).restart);
}

Advice read_log(const AdviceFacts& facts, const AdvisedMember& member, std::string text, int lines,
                std::string_view filter) {
  const auto line = [&](const distribution::Member& target) {
    const auto log = commands_of(facts).log;
    return log == nullptr ? std::string() : log(target, lines) + std::string(filter);
  };
  return with_command(facts, {&member}, std::move(text), line, false);
}

// The member's host may not have this program.
Advice explain_log(const AdviceFacts& facts, const AdvisedMember& member, std::string text) {
  return read_log(facts, member, std::move(text), 2000,
                  " | (etcd-monitor explain-log - 2>/dev/null || tail -n 40)");
}

Advice fit_to_host(Advice advice, const AdviceFacts& facts, const EtcdAccess& access) {
  if (advice.host.empty()) return advice;
  if (advice.host == access.monitor_host && !access.enter.empty()) {
    advice.host.clear();
    if (advice.command.find(access.enter) != std::string::npos) return advice;
    // `check` makes the same connections as the missing programs would.
    advice.command = advice.command.starts_with("etcd-monitor ") ? access.enter + advice.command
                                                                 : own_command(access, "check");
    return advice;
  }
  const auto member = std::ranges::find_if(facts.members, [&advice](const AdvisedMember& each) {
    return names_host(advice.host, each.host);
  });
  if (facts.run_by->has_shell || member == facts.members.end()) return advice;
  auto step = read_log(
      facts, *member,
      advice.text + " No shell is available where etcd runs, so this command shows its log.",
      kLinesAfterStart);
  step.instruction_at = advice.instruction_at;
  return step;
}

}  // namespace etcdmon::alert
