#include "alert/routing/reconcile.hpp"

#include <algorithm>
#include <chrono>

#include "alert/routing/after_message.hpp"
#include "alert/routing/difference.hpp"
#include "alert/routing/message.hpp"
#include "alert/routing/pages.hpp"

namespace etcdmon::alert {

namespace {

using model::NotificationKind;

constexpr std::chrono::seconds kBetweenMessages{1};
// A person who acknowledges several alerts causes one message.
constexpr std::chrono::seconds kMoreAcknowledgements{5};

// The last message about the group; nullopt: none lately.
std::optional<Now> last_message(std::span<const RoutedProblem> problems, const Group& group) {
  std::optional<Now> last;
  for (const auto& problem : problems) {
    const auto* const told = problem.told;
    if (told != nullptr && (!last || told->at.wall > last->wall) && told->is_in(group))
      last = told->at;
  }
  return last;
}

// What the group's messages have said about requests.
model::Impact believed_impact(std::span<const RoutedProblem> problems, const Group& group) {
  auto worst = model::Impact::kNone;
  for (const auto& problem : problems) {
    if (problem.told == nullptr || !problem.told->is_known()) continue;
    for (const auto& shown : problem.told->alerts) {
      if (!shown.is_open() || !shown.is_in(group)) continue;
      const auto own = problem.alert(shown.id).report->impact_on_requests();
      worst = std::max(worst, std::min(shown.stage.impact, own));
    }
  }
  return worst;
}

bool waits(const Differences& difference, std::span<const RoutedProblem> problems,
           std::optional<Now> last, const Policy& policy, Timer& timer) {
  if (timer.waits_until(difference.held_until)) return true;
  if (difference.is_urgent) return false;
  if (difference.worse.empty() && difference.ended.empty()) {
    WallTime latest{};
    for (const auto item : difference.acknowledged)
      latest = std::max(latest, *item.alert->acknowledged->own_at);
    // Another monitor, whose clock may be ahead, can have received the acknowledgement.
    return latest <= timer.now().wall && timer.waits_until(latest + kMoreAcknowledgements);
  }
  if (!last) return timer.waits_until(policy.first_message_at);
  const auto believed = std::max(model::Impact::kSlow, believed_impact(problems, *policy.group));
  if (std::ranges::any_of(difference.worse, [believed](const BadNews& bad) {
        return bad.item.report().impact_on_requests() > believed;
      }))
    return false;
  // Good news has already waited for the bad news of the last message.
  const bool has_waited = std::ranges::any_of(difference.ended, [&last](Item item) {
    return item.report().alert->resolved_at <= last->wall;
  });
  return timer.waits_until(last->steady +
                           (has_waited ? kBetweenMessages : policy.route->group_interval));
}

// nullopt: no message is due.
std::optional<NotificationKind> due_message(const Differences& difference,
                                            std::span<const RoutedProblem> problems,
                                            const Policy& policy, Timer& timer) {
  using enum NotificationKind;
  const bool lists = !difference.listed.empty();
  if (policy.escalates && lists && difference.ended.empty() &&
      (policy.is_escalation_target || difference.has_news()))
    return kEscalated;
  const auto last = last_message(problems, *policy.group);
  if (difference.has_news()) {
    if (waits(difference, problems, last, policy, timer)) return std::nullopt;
    if (!difference.worse.empty() && !difference.got_worse) return kNew;
    return lists ? kChanged : kResolved;
  }
  if (lists && !difference.updated.empty() && policy.filter.takes_updates) return kUpdated;
  for (const auto item : difference.listed) {
    const auto reminder = reminder_after(item, last, policy, timer.now().wall);
    if (reminder && !timer.waits_until(*reminder)) return kRepeat;
  }
  return std::nullopt;
}

}  // namespace

Reconciled reconcile(std::span<const RoutedProblem> problems, const Policy& policy, Now now) {
  Timer timer(now);
  Reader reader(problems);
  Reconciled result;
  const auto difference = find_difference(problems, policy, timer);
  if (const auto kind = due_message(difference, problems, policy, timer)) {
    std::vector<End> ends;
    if (kind == NotificationKind::kUpdated) {
      ends = note_update(difference, policy, now, reader);
    } else {
      if (!difference.ended.empty()) ends = note_ends(difference, policy, now, reader);
      note_listed(difference, policy, now, reader);
    }
    if (policy.is_pager()) assign_pages(difference, policy, now.wall, reader);
    auto message = make_message(*kind, difference, ends, reader, policy, now.wall);
    if (!message.alerts.empty()) {
      if (policy.is_pager()) resolve_pages(reader, policy, message);
      note_omitted(message, policy, reader);
      result.message = std::move(message);
    }
    // Other news may have waited for this message.
    timer.waits_until(now.steady + kBetweenMessages);
  }
  forget_settled(policy, timer, reader);
  result.told = reader.take_changes();
  result.next_due = timer.next_due();
  return result;
}

std::optional<SteadyTime> reminder_of(Item item, std::span<const RoutedProblem> problems,
                                      const Policy& policy, Now now) {
  return reminder_after(item, last_message(problems, *policy.group), policy, now.wall);
}

}  // namespace etcdmon::alert
