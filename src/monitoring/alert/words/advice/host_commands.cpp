#include "alert/words/advice/host_commands.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/words/command/own_command.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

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
Step with_script(const AdviceFacts& facts, const Members& members, std::string text,
                 const Line& line, bool changes) {
  const auto& run_by = *facts.run_by;
  if (!run_by.note.empty()) text += fmt::format(" {}", run_by.note);
  std::vector<std::string> lines;
  for (const auto* const member : members) {
    auto next = line(target_of(*member));
    if (next.empty()) return {.instruction = std::move(text)};
    if (std::ranges::find(lines, next) == lines.end()) lines.push_back(std::move(next));
  }
  return {.instruction = std::move(text),
          .script = {run_by.has_shell ? hosts_of(members) : std::vector<std::string>(),
                     fmt::to_string(fmt::join(lines, changes ? " &&\n" : "\n"))},
          .touches = changes ? names_of(members) + " only" : "nothing"};
}

Step change_members(const AdviceFacts& facts, const Members& members, std::string text,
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
  auto step = with_script(facts, members, std::move(text), change, true);
  if (step.script.lines.empty()) return step;
  step.then = {.text = "If etcd does not come up, read its log:",
               .script = with_script(facts, members, {}, log, false).script.lines};
  return step;
}

}  // namespace

std::string curl(const EtcdAccess& access, std::string_view url) {
  return fmt::format("curl -sS{} {}", url.starts_with("https://") ? curl_flags(access) : "",
                     shell_word(url));
}

std::vector<std::string> hosts_of(const Members& members) {
  std::vector<std::string> hosts;
  for (const auto* member : members) {
    if (std::ranges::find(hosts, member->host) == hosts.end()) hosts.push_back(member->host);
  }
  return hosts;
}

std::string names_of(const Members& members) {
  std::vector<std::string> names;
  for (const auto* member : members) names.push_back(member->name);
  return model::join_names(names);
}

Step start_etcd(const AdviceFacts& facts, const Members& members, std::string text) {
  const auto& run_by = commands_of(facts);
  if (run_by.start != nullptr || run_by.status == nullptr)
    return change_members(facts, members, std::move(text), run_by.start);
  text += " etcd is started automatically here, and this command shows why it is not starting.";
  const auto line = [&run_by](const distribution::Member& member) {
    return fmt::format("{}; {}", run_by.status(member), run_by.log(member, kLinesAfterStart));
  };
  return with_script(facts, members, std::move(text), line, false);
}

Step restart_etcd(const AdviceFacts& facts, const Members& members, std::string text) {
  return change_members(facts, members, std::move(text), commands_of(facts).restart);
}

Step read_log(const AdviceFacts& facts, const AdvisedMember& member, std::string text, int lines,
              std::string_view filter) {
  const auto line = [&](const distribution::Member& target) {
    const auto log = commands_of(facts).log;
    return log == nullptr ? std::string() : log(target, lines) + std::string(filter);
  };
  return with_script(facts, {&member}, std::move(text), line, false);
}

// The member's host may not have this program.
Step explain_log(const AdviceFacts& facts, const AdvisedMember& member, std::string text) {
  auto step = read_log(facts, member, std::move(text), 2000,
                       " | (etcd-monitor explain-log - 2>/dev/null || tail -n 40)");
  step.script.calls_this_program = !step.script.lines.empty();
  return step;
}

Step fit_to_host(Step step, const AdviceFacts& facts, const EtcdAccess& access) {
  const auto& hosts = step.script.hosts;
  if (hosts.empty()) return step;
  if (hosts == std::vector{access.monitor_host} && !access.enter.empty()) {
    // `check` makes the same connections as the missing programs would.
    step.commands = {{model::Verb::kCheck}};
    step.script = {};
    return step;
  }
  const auto* const member = facts.find_member(&AdvisedMember::host, hosts.front());
  if (facts.run_by->has_shell || member == nullptr) return step;
  auto with_log = read_log(
      facts, *member,
      step.instruction + " No shell is available where etcd runs, so this command shows its log.",
      kLinesAfterStart);
  with_log.cause = std::move(step.cause);
  return with_log;
}

}  // namespace etcdmon::alert
