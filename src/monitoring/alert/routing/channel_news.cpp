#include "alert/routing/channel_news.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "alert/headline/problem.hpp"

namespace etcdmon::alert {

using model::Evidence;
using model::Impact;
using model::Severity;

namespace {

// How long requests must work again if they failed twice within a short time.
constexpr std::chrono::minutes kEmergencyIsOver{1};
// How long an end waits for other alerts of its incident that are about to end.
constexpr std::chrono::seconds kEndTogether{30};
// How soon it is known whether a problem that has just ended returns.
constexpr std::chrono::seconds kRecheckEnd{10};
// How long a new answer must last to be news. A diagnosis wavers while its problem begins or ends.
constexpr std::chrono::seconds kAnswerHolds{30};
// How long an outage must have returned to ring again. Members that come back hold elections.
constexpr std::chrono::seconds kReturnHolds{10};

struct Thread {
  bool is_open = false;  ///< the channel was notified of it, and not of its end
  /// Those that are open or have news. Only pagers tell pages apart.
  std::set<std::string_view> pages;
  bool is_shown = false;  ///< a notification would show one of its alerts as firing
  bool has_ending_alert = false;
  Impact unconfirmed = Impact::kNone;  ///< the worst of its alerts that may or may not continue
  NotifiedProblems present;
  ChannelNews::Entries ends;  ///< that are news
  WallTime ends_due{};        ///< they are sent together
};

class NewsFinder {
 public:
  NewsFinder(NotificationGroup& group, const ChannelView& view, const Contexts& contexts)
      : group_(group), view_(view), contexts_(contexts), news_{.channel = view.channel} {}

  ChannelNews run() {
    for (const auto& [id, entry] : group_.entries) note_sent(entry);
    for (auto* entry : worst_first()) find_bad_news(*entry);
    for (auto& [id, entry] : group_.entries) find_state(entry);
    for (auto& [id, entry] : group_.entries) find_good_news(entry);
    for (const auto& [key, thread] : threads_) {
      if (!thread.ends.empty() && !delay(thread.ends_due - view_.now.wall) && news_.worse.empty())
        news_.better.insert(news_.better.end(), thread.ends.begin(), thread.ends.end());
    }
    return std::move(news_);
  }

 private:
  const AlertContext& context_of(const GroupEntry& entry) const {
    return contexts_.at(entry.alert.id);
  }
  const SentAlert* sent_about(const GroupEntry& entry) const {
    return entry.sent_to(view_.channel);
  }
  bool is_known(const GroupEntry& entry) const { return entry.is_known_to(view_.channel); }
  Thread& thread_of(const GroupEntry& entry) { return threads_[alert::thread_of(group_, entry)]; }

  std::string_view page_of(const GroupEntry& entry) const {
    return view_.filter.keeps_incidents ? entry.alert.page : std::string_view();
  }

  // Alertmanager, and routes with a message for each alert, compare plain sets of alerts.
  bool wants_each_alert() const {
    return group_.single_alert || (view_.filter.keeps_groups && view_.filter.takes_updates);
  }
  bool stands_alone(const GroupEntry& entry) const {
    return wants_each_alert() || find_rule(entry.alert.rule) == nullptr;
  }
  bool is_muted(const GroupEntry& entry) const {
    return context_of(entry).muted || (wants_each_alert() && context_of(entry).is_consequence);
  }
  // It fires, and the channel may receive it.
  bool is_visible(const GroupEntry& entry) const {
    return !entry.alert.resolved && view_.in_route &&
           view_.filter.accepts_firing(entry.alert.severity) && !is_muted(entry);
  }
  // Programs need the real end of each alert that they know.
  bool is_fading(const GroupEntry& entry) const {
    return context_of(entry).fades_until && !wants_each_alert() &&
           !(view_.filter.keeps_groups && is_known(entry));
  }
  bool is_present(const GroupEntry& entry) const {
    return is_visible(entry) && context_of(entry).evidence == Evidence::kFound && !is_fading(entry);
  }

  NotifiedProblems& known_of(const std::string& cluster) {
    const auto [known, is_new] = known_.try_emplace(cluster);
    if (is_new && view_.elsewhere != nullptr)
      known->second = (*view_.elsewhere)(cluster, view_.channel);
    return known->second;
  }

  void note_sent(const GroupEntry& entry) {
    if (!is_known(entry)) return;
    const auto problem = known_problem(entry, *sent_about(entry));
    const auto& context = context_of(entry);
    const auto holds =
        what_still_holds(problem, entry.alert.resolved ? Evidence::kEnding : context.evidence);
    // What has refuted an end is a new problem, which needs its own reminders and escalation.
    if (holds && !stands_alone(entry) && !context.is_end_refuted)
      known_of(entry.alert.cluster).push_back(*holds);
    thread_of(entry).is_open = true;
    thread_of(entry).pages.insert(page_of(entry));
    knows_any_ = true;
    worst_known_.impact = std::max(worst_known_.impact, problem.impact);
    worst_known_.severity = std::max(worst_known_.severity, problem.severity);
  }

  std::optional<Reason> reason_for(const GroupEntry& entry, const NotifiedProblem& problem) {
    if (!stands_alone(entry)) return reason_to_send(problem, known_of(entry.alert.cluster));
    return reason_to_send(problem, is_known(entry)
                                       ? NotifiedProblems{known_problem(entry, *sent_about(entry))}
                                       : NotifiedProblems{});
  }

  // The alerts that may be bad news. Those that an earlier one implies are none.
  ChannelNews::Entries worst_first() {
    std::vector<const model::NotifiedAlert*> present;
    for (auto& [id, entry] : group_.entries) {
      if (const auto& fades = context_of(entry).fades_until) delay(*fades - view_.now.wall);
      if (is_present(entry) && entry.handed_to.empty()) present.push_back(&entry.alert);
    }
    std::ranges::sort(present, {},
                      [](const auto* one) { return std::tie(one->subject, one->rule); });
    sort_like_headline(present);
    ChannelNews::Entries entries;
    for (const auto* alert : present) entries.push_back(&group_.entries.at(alert->id));
    return entries;
  }

  void find_bad_news(GroupEntry& entry) {
    auto problem = notified_problem_of(entry.alert);
    const auto& context = context_of(entry);
    const auto& basis = context.basis;
    if (!basis.text.empty() && !delay(context.basis_since + kAnswerHolds - view_.now.steady))
      problem.basis = &basis;
    const auto reason = reason_for(entry, problem);
    const bool is_return = has_returned(entry, problem);
    if (!is_return && (!reason || waits_for_dedup_window(entry, problem))) return;
    if (is_return || needs_new_page(reason))
      news_.ringing[entry.alert.id] = is_return ? Ringing::kOutageReturned : Ringing::kBadNews;
    const bool is_revision = !is_return && reason == Reason::kAnswerChanged;
    news_.is_revision = is_revision && (news_.worse.empty() || news_.is_revision);
    news_.worse.push_back(&entry);
    problem.sent_at = view_.now.wall;
    if (!basis.text.empty()) problem.sent_bases = {&basis.text, 1};
    if (!stands_alone(entry)) known_of(entry.alert.cluster).push_back(problem);
    thread_of(entry).pages.insert(page_of(entry));
    const bool continues = thread_of(entry).is_open;
    news_.got_worse = news_.got_worse || continues;
    const bool is_worst =
        problem.impact > worst_known_.impact || problem.severity > worst_known_.severity;
    const bool has_worsened = continues && reason != Reason::kNewProblem && !is_revision;
    news_.is_urgent = news_.is_urgent || has_worsened || (is_worst && knows_any_);
  }

  // Whoever repaired an outage has left its page. An outage that keeps returning rings once in each
  // `dedup_window`.
  bool has_returned(const GroupEntry& entry, const NotifiedProblem& problem) {
    if (!view_.filter.keeps_incidents || !kinds::kOutages.has(problem.kind)) return false;
    const auto ended = std::ranges::find_if(group_.entries, [&](const auto& item) {
      const GroupEntry& other = item.second;
      return is_known(other) && sent_about(other)->page.outage_ended &&
             other.alert.cluster == entry.alert.cluster &&
             is_same_problem(problem, notified_problem_of(other.alert));
    });
    if (ended == group_.entries.end()) return false;
    const auto& page = sent_about(ended->second)->page;
    WallTime due = context_of(entry).found_since + kReturnHolds;
    if (page.is_return) due = std::max<WallTime>(due, page.opened_at + view_.dedup_window);
    return !delay(due - view_.now.wall);
  }

  // The same problem again, soon after its end, is news only if it lasts, makes requests fail, or
  // has another cause. A proposed repair waits for an answer, so it is news each time.
  bool waits_for_dedup_window(const GroupEntry& entry, const NotifiedProblem& problem) {
    const auto* const sent = sent_about(entry);
    if (sent == nullptr || sent->is_firing() || sent->is_implied || is_proposal(entry.alert.rule) ||
        entry.alert.impact > Impact::kSlow || entry.alert.severity > sent->severity ||
        revises(problem, {known_problem(entry, *sent)}))
      return false;
    return delay(sent->at.steady + view_.dedup_window - view_.now.steady);
  }

  void find_state(GroupEntry& entry) {
    auto& thread = thread_of(entry);
    const auto* const sent = sent_about(entry);
    const bool is_followed = sent != nullptr && sent->is_firing();
    if (entry.alert.resolved) {
      if (!context_of(entry).is_end_refuted) {
        if (is_followed && !sent->end_shown) news_.updated.push_back(&entry);
      } else if (is_known(entry)) {
        thread.unconfirmed = std::max(thread.unconfirmed, sent->impact);
      }
      return;
    }
    const auto evidence = context_of(entry).evidence;
    if (is_known(entry) && !is_fading(entry)) {
      thread.has_ending_alert = thread.has_ending_alert || evidence == Evidence::kEnding;
      if (evidence != Evidence::kFound)
        thread.unconfirmed = std::max(thread.unconfirmed, sent->impact);
    }
    const bool is_shown = is_present(entry)
                              ? thread.pages.contains(page_of(entry)) && is_routed_here(entry)
                              : view_.filter.keeps_groups && is_known(entry) && is_visible(entry);
    const auto problem = notified_problem_of(entry.alert);
    // The large database of a member that is down does not delay the end for the others.
    const bool may_hold = evidence != Evidence::kHidden || kinds::kLostMember.has(problem.kind);
    if (may_hold && (is_shown || (is_known(entry) && !is_fading(entry))))
      thread.present.push_back(problem);
    if (!is_shown) return;
    thread.is_shown = true;
    news_.firing.push_back(&entry);
    if (!is_followed && news_.worse.empty() && !reason_for(entry, problem))
      news_.updated.push_back(&entry);
    if (is_followed && entry.newly_acknowledged && !sent->acknowledgement_shown &&
        is_present(entry))
      news_.acknowledged.push_back(&entry);
  }

  bool is_routed_here(const GroupEntry& entry) const {
    return entry.handed_to.empty() || is_known(entry);
  }

  void find_good_news(GroupEntry& entry) {
    const auto* const sent = sent_about(entry);
    if (!entry.alert.resolved || sent == nullptr || !sent->needs_resolved_message()) return;
    if (context_of(entry).is_end_refuted && delay(kRecheckEnd)) return;
    auto& thread = thread_of(entry);
    const auto problem = known_problem(entry, *sent);
    if (!stands_alone(entry) && !is_over(problem, thread.present)) return;
    // Without an alert that fires, the notification would close the incident.
    if (!thread.is_shown && thread.unconfirmed > problem.impact) return;
    auto due = entry.alert.ends_at.value_or(view_.now.wall) + wait_after_end(entry, *sent, thread);
    if (context_of(entry).is_end_in_doubt) {
      if (is_consequence(problem) && delay(kRecheckEnd)) return;
      due = view_.now.wall + kRecheckEnd;
    }
    thread.ends.push_back(&entry);
    thread.ends_due = std::max<WallTime>(thread.ends_due, due);
  }

  // The end of a problem that has returned before is sent when it lasts.
  Duration wait_after_end(const GroupEntry& entry, const SentAlert& sent,
                          const Thread& thread) const {
    const auto& alert = entry.alert;
    const auto lasted = alert.ends_at.value_or(alert.starts_at) - alert.starts_at;
    if (!sent.returned || is_proposal(entry.alert.rule) || lasted > 2 * view_.dedup_window)
      return thread.has_ending_alert ? kEndTogether : Duration(0);
    return sent.impact > Impact::kSlow ? std::min<Duration>(kEmergencyIsOver, view_.dedup_window)
                                       : view_.dedup_window;
  }

  // False: the time is over.
  bool delay(Duration by) {
    if (by <= Duration(0)) return false;
    const SteadyTime until = view_.now.steady + by;
    news_.delayed_until = std::min(news_.delayed_until.value_or(until), until);
    return true;
  }

  NotificationGroup& group_;
  const ChannelView& view_;
  const Contexts& contexts_;
  ChannelNews news_;
  std::map<std::string_view, NotifiedProblems> known_;  ///< by cluster
  std::map<std::string_view, Thread> threads_;
  bool knows_any_ = false;
  NotifiedProblem worst_known_;  ///< in this group
};

}  // namespace

const std::string& thread_of(const NotificationGroup& group, const GroupEntry& entry) {
  return group.single_alert ? entry.alert.id : entry.incident();
}

ChannelNews find_news(NotificationGroup& group, const ChannelView& view, const Contexts& contexts) {
  return NewsFinder(group, view, contexts).run();
}

}  // namespace etcdmon::alert
