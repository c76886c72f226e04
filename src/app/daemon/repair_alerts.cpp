#include "app/daemon/repair_alerts.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/host_name.hpp"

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

}  // namespace

std::vector<alert::Finding> proposal_findings(const std::string& cluster, repair::Mode mode,
                                              const repair::Memory& memory,
                                              const std::vector<std::string>& next_steps, Now now) {
  const auto& current = memory.current;
  if (mode != repair::Mode::kApprove || !current ||
      current->state != repair::Plan::State::kProposed)
    return {};
  return {
      {.subject = cluster,
       .summary =
           fmt::format("A repair of {} waits for your approval. {}", cluster, current->reason),
       .detail = next_steps.empty() ? "" : fmt::format("Steps: {}.", fmt::join(next_steps, ", ")),
       .since = now.steady - (now.wall - current->created),
       .next = model::Advice{.text = "Approve the repair, or reject it.",
                             .host = host_name(),
                             .command = fmt::format("etcd-monitor repair approve {}", current->id),
                             .touches = "one member at a time"}}};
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
           .detail =
               "The next one begins after a pause, which `etcd-monitor repair list` shows and "
               "`etcd-monitor repair resume` ends.",
           .since = now.steady - age}};
}

}  // namespace etcdmon::app
