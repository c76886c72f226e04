#include "alert/words/command/step.hpp"

#include <fmt/format.h>

#include "alert/words/command/own_command.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

model::Advice to_advice(const Step& step, const EtcdAccess& access) {
  const bool has_commands = !step.commands.empty();
  model::Advice advice{
      .text = step.instruction,
      .host = has_commands ? own_command_host(access) : model::join_names(step.script.hosts),
      .command = has_commands ? own_commands(access, step.commands) : step.script.lines,
      .touches = step.touches,
      .then = step.then.text,
      .then_command = step.then.script};
  if (!step.cause.empty()) {
    advice.text.insert(0, step.cause + ' ');
    advice.instruction = step.instruction;
  }
  const auto place = access.invocations ? access.invocations->place : std::string();
  if (access.invocations && advice.host == access.monitor_host &&
      (has_commands || step.script.calls_this_program))
    advice.where = "Run" + place;
  if (!step.then.commands.empty()) {
    advice.then += fmt::format(", run{}:", place);
    advice.then_command = own_commands(access, step.then.commands);
  }
  return advice;
}

Step to_step(const model::Advice& printed) {
  Step step{.instruction = printed.text,
            .script = {.lines = printed.command, .calls_this_program = !printed.command.empty()},
            .touches = printed.touches};
  if (!printed.host.empty()) step.script.hosts = {printed.host};
  return step;
}

}  // namespace etcdmon::alert
