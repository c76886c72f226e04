#include "alert/routing/ended_outages.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

namespace etcdmon::alert {

namespace {

// A shorter pause does not end an outage.
constexpr std::chrono::seconds kOutageIsOver{5};

// Another outage may keep the alert firing after that, since its resolved notification says that
// the cluster is available.
bool has_ended(const AlertContext& context) {
  return context.cleared_at && context.evidence != model::Evidence::kFound;
}

// Several rules and members may report one outage. nullopt: one of them still does.
std::optional<WallTime> end_of_outage(const GroupEntry& entry,
                                      const std::vector<GroupEntry*>& outages,
                                      const Contexts& contexts) {
  WallTime end{};
  for (const auto* other : outages) {
    const auto& alert = other->alert;
    if (alert.cluster != entry.alert.cluster ||
        !is_same_problem(notified_problem_of(alert), notified_problem_of(entry.alert)))
      continue;
    const auto& context = contexts.at(alert.id);
    if (alert.resolved && !context.is_end_refuted) continue;
    if (!has_ended(context)) return std::nullopt;
    end = std::max(end, *context.cleared_at);
  }
  return end;
}

}  // namespace

std::optional<WallTime> mark_ended_outages(NotificationGroup& group, const Contexts& contexts,
                                           WallTime now, bool& changed) {
  std::vector<GroupEntry*> outages;
  for (auto& [id, entry] : group.entries) {
    if (entry.alert.impact >= model::Impact::kWritesFail &&
        kinds::kOutages.has(ref_of(entry.alert.rule, {}).kind))
      outages.push_back(&entry);
  }
  std::optional<WallTime> next;
  for (auto* entry : outages) {
    const auto end = end_of_outage(*entry, outages, contexts);
    if (!end) continue;
    const WallTime due = *end + kOutageIsOver;
    for (auto& [channel, sent] : entry->sent) {
      if (!sent.is_known() || sent.page.key.empty() || sent.page.outage_ended) continue;
      if (due > now)
        next = std::min(next.value_or(due), due);
      else
        changed = sent.page.outage_ended = true;
    }
  }
  return next;
}

}  // namespace etcdmon::alert
