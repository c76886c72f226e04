#include "app/daemon/repair_alerts.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/words/command/step.hpp"

namespace etcdmon::app {

namespace {

constexpr auto kReportFailureFor = std::chrono::hours(24);

// The last repair, if it failed. What an operator requests afterwards does not resolve the alert.
const repair::Plan* find_failure(const repair::Memory& memory) {
  // While the monitor tries again, the problem remains.
  const auto& current = memory.current;
  if (current && !current->requested && current->state == repair::Plan::State::kProposed)
    return nullptr;
  const auto last =
      std::find_if(memory.ended.rbegin(), memory.ended.rend(), [](const repair::Plan& plan) {
        return !plan.requested || plan.state == repair::Plan::State::kFailed;
      });
  const bool failed =
      last != memory.ended.rend() && last->state == repair::Plan::State::kFailed && last->ended;
  return failed ? &*last : nullptr;
}

model::Advice look_at_repairs(std::string text, model::Verb verb, const alert::EtcdAccess& access) {
  return alert::to_advice({.instruction = std::move(text),
                           .commands = {{verb, {model::flag("cluster", access.cluster)}}},
                           .touches = "nothing"},
                          access);
}

model::Advice approve_repair(std::string text, model::Arguments arguments,
                             const alert::EtcdAccess& access) {
  return alert::to_advice({.instruction = std::move(text),
                           .commands = {{model::Verb::kRepairApprove, std::move(arguments)}},
                           .touches = "one member at a time"},
                          access);
}

}  // namespace

std::vector<alert::Finding> blocked_findings(const alert::EtcdAccess& access,
                                             const repair::Readiness& readiness) {
  const auto& warning = readiness.warning;
  if (!warning) return {};
  const auto& cluster = access.cluster;
  const auto& [reason, text] = warning->obstacle;
  return {{.subject = cluster,
           .summary =
               warning->blocks()
                   ? fmt::format("The monitor cannot repair {}: {}.", cluster, text)
                   : fmt::format("The monitor needs approval to repair a full database on {}: {}.",
                                 cluster, text),
           .detail = {},
           .next = look_at_repairs(std::string(definition_of(reason).fix), model::Verb::kRepairPlan,
                                   access)}};
}

model::Advice recovery_advice(const alert::EtcdAccess& access,
                              const repair::RemediationSettings& settings,
                              const repair::Memory& memory, const repair::Readiness& readiness) {
  using repair::Wait;
  const auto* const plan =
      memory.current && ends_nospace(memory.current->kind) ? &*memory.current : nullptr;
  if (!is_active(settings.mode) ||
      (plan == nullptr && !settings.allows(repair::Kind::kRecoverSpace)))
    return {.text = "Automatic repair is off."};
  const bool runs = plan != nullptr && plan->state == repair::Plan::State::kRunning;
  const auto& wait = readiness.recovery_waits_for;
  if (!wait || (wait->reason == Wait::kOtherMonitor && runs))
    return look_at_repairs(
        fmt::format("{} Do not defragment manually in the meantime.",
                    runs
                        ? "The monitor is repairing the database."
                        : "The monitor will repair the database as soon as all members are ready."),
        model::Verb::kRepairList, access);
  if (wait->reason == Wait::kApproval && plan != nullptr && !runs)
    return approve_repair(
        "Approve the repair. It discards old revisions, defragments where that frees "
        "space, and disarms the alarm.",
        {plan->id, model::flag("cluster", access.cluster)}, access);
  auto text = fmt::format("The monitor's repair is waiting: {}.", wait->text);
  if (const auto fix = definition_of(wait->reason).fix; !fix.empty())
    text += fmt::format(" {}", fix);
  // Manual steps could overlap with those of a repair that is about to continue.
  if (runs || wait->reason == Wait::kApproval || wait->reason == Wait::kOtherMonitor ||
      wait->reason == Wait::kOtherWork)
    return look_at_repairs(std::move(text), model::Verb::kRepairList, access);
  return {.text = std::move(text)};
}

std::vector<alert::Finding> proposal_findings(const alert::EtcdAccess& access, repair::Mode mode,
                                              const repair::Memory& memory,
                                              const std::vector<std::string>& next_steps, Now now) {
  const auto& current = memory.current;
  if (!is_active(mode) || !current || current->state != repair::Plan::State::kProposed) return {};
  const auto& cluster = access.cluster;
  return {
      {.subject = cluster,
       .summary =
           fmt::format("A repair of {} is waiting for your approval. {}", cluster, current->reason),
       .detail = next_steps.empty() ? "" : fmt::format("Steps: {}.", fmt::join(next_steps, ", ")),
       .since = now.steady - (now.wall - current->created),
       .next = approve_repair("Approve or reject the repair.", {current->id}, access)}};
}

std::vector<alert::Finding> failure_findings(const std::string& cluster, repair::Mode mode,
                                             const repair::Memory& memory, Now now) {
  const auto* const failure = find_failure(memory);
  if (mode == repair::Mode::kOff || failure == nullptr) return {};
  const auto age = now.wall - *failure->ended;
  if (age >= kReportFailureFor) return {};
  return {{.subject = cluster,
           .severity = model::Severity::kCritical,
           .summary = fmt::format("A repair of {} has stopped. {}", cluster, failure->result),
           .detail = "The next repair starts after a pause. `etcd-monitor repair list` shows the "
                     "pause, and `etcd-monitor repair resume` ends it.",
           .since = now.steady - age}};
}

}  // namespace etcdmon::app
