#include "etcdlog/next_step.hpp"

#include <fmt/format.h>

namespace etcdmon::etcdlog {

NextStep next_step(const KnownMessage& message, const distribution::Distribution& run_by,
                   std::string_view host) {
  NextStep step{std::string(message.next), {}};
  if (message.lookup == Lookup::kNone) {
    // All other programs are those of the member's host.
    if (run_by.has_shell || message.command.starts_with("etcd-monitor "))
      step.command = message.command;
    return step;
  }
  if (run_by.name.empty()) {
    step = next_step(message, distribution::find("systemd"), host);
    step.text += " The command is for systemd, because it is unknown how etcd is run.";
    return step;
  }
  constexpr std::string_view kPlaceholder = "MEMBER";
  constexpr int kLines = 50;
  const std::string name(host.empty() ? kPlaceholder : host);
  const distribution::Member member{name, name};
  if (message.lookup == Lookup::kLog && run_by.log != nullptr)
    step.command = run_by.log(member, kLines);
  if (message.lookup == Lookup::kStatus && run_by.status != nullptr)
    step.command = run_by.status(member);
  if (host.empty() && step.command.find(kPlaceholder) != std::string::npos)
    step.text += fmt::format(" Replace {} with the member's pod, service or node.", kPlaceholder);
  if (!run_by.note.empty()) step.text += fmt::format(" {}", run_by.note);
  return step;
}

}  // namespace etcdmon::etcdlog
