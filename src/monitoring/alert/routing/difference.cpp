#include "alert/routing/difference.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <tuple>

#include "alert/routing/after_message.hpp"
#include "alert/routing/message.hpp"

namespace etcdmon::alert {

namespace {

using model::Impact;

// How long requests must work again if they failed twice within a short time.
constexpr std::chrono::minutes kEmergencyIsOver{1};
// How long an end waits for other alerts of its incident that are about to end.
constexpr std::chrono::seconds kEndTogether{30};

struct Thread {
  bool is_open = false;    ///< the channel knows one of its problems
  bool is_listed = false;  ///< a message would show one of its alerts as firing
  bool has_bad_news = false;
  bool has_ending_alert = false;
  Impact unconfirmed = Impact::kNone;  ///< the worst of its alerts that may or may not continue
  std::vector<const Report*> holding;
  std::vector<Item> ends;
  WallTime ends_due{};  ///< they are sent together
};

bool is_known_alert(Item item) {
  const auto* const told = item.problem->told;
  return told != nullptr && told->is_known() && told->find_open(item.alert->id()) != nullptr;
}

// Programs need the real end of each alert that they know.
bool is_fading(Item item, const Policy& policy, WallTime now) {
  return item.report().fades(now) && !item.problem->is_one_alert &&
         !(policy.is_program() && is_known_alert(item));
}

// A rule that counts events finds its problem also between two of them. A reader who would have
// been told of it, had it not been muted, is told then.
bool is_owed(Item item) {
  const auto& alert = *item.report().alert;
  const auto* const told = item.problem->told;
  return item.alert->was_muted && counts_past(item.problem->record->key.family) &&
         !alert.cleared_at && (told == nullptr || told->at.wall < alert.firing_since);
}

// The large database of a member that is down does not delay the end for the others.
bool may_hold(Item item, const Policy& policy, WallTime now) {
  const auto phase = item.report().phase;
  return phase != Phase::kHidden && phase != Phase::kOver && !is_fading(item, policy, now);
}

class Comparison {
 public:
  Comparison(std::span<const RoutedProblem> problems, const Policy& policy, Timer& timer)
      : problems_(problems), policy_(policy), timer_(timer), reader_(problems) {}

  Differences run() {
    for (const auto& problem : problems_) note_known(problem);
    for (const auto item : present_worst_first()) find_bad_news(item);
    for (const auto& problem : problems_) {
      for (const auto& alert : problem.alerts) find_state({&problem, &alert});
    }
    for (const auto& problem : problems_) find_ends(problem);
    for (const auto& [key, thread] : threads_) {
      if (thread.ends.empty() || timer_.waits_until(thread.ends_due) || !found_.worse.empty())
        continue;
      found_.ended.insert(found_.ended.end(), thread.ends.begin(), thread.ends.end());
      found_.ended_threads.emplace(key, !thread.is_listed);
    }
    keep_muted_open();
    hold_during_pause();
    return std::move(found_);
  }

 private:
  WallTime now() const { return timer_.now().wall; }
  const Group& group() const { return *policy_.group; }
  Thread& thread(const std::string& incident) { return threads_[thread_of(incident, group())]; }

  void note_known(const RoutedProblem& problem) {
    const auto* const told = problem.told;
    if (told == nullptr || !told->is_known()) return;
    bool is_here = told->is_open_in(group());
    if (is_here) thread(told->incident).is_open = true;
    // It may have moved to this route, or to another incident.
    for (const auto& alert : problem.alerts) {
      if (alert.placement != Placement::kHere) continue;
      thread(alert.report->incident.key).is_open = is_here = true;
    }
    if (!is_here) return;
    pages_.insert(told->page.first_key);
    auto& worst = worst_known_ ? *worst_known_ : worst_known_.emplace();
    for (const auto& shown : told->alerts) {
      if (!shown.is_open()) continue;
      worst.impact = std::max(worst.impact, shown.stage.impact);
      worst.severity = std::max(worst.severity, shown.stage.severity);
    }
  }

  // What an earlier one explains is no news.
  std::vector<Item> present_worst_first() {
    std::vector<Item> items;
    for (const auto& problem : problems_) {
      for (const auto& alert : problem.alerts) {
        if (alert.placement != Placement::kHere) continue;
        if (const auto& fades = alert.report->fades_until) timer_.waits_until(*fades);
        if (is_present({&problem, &alert}, policy_, now())) items.push_back({&problem, &alert});
      }
    }
    sort_worst_first(items);
    return items;
  }

  void find_bad_news(Item item) {
    const auto news = news_about(item, reader_, policy_, timer_);
    if (!news) return;
    found_.worse.push_back({item, *news});
    // Only other problems read this, so it need not be complete.
    if (!item.problem->stands_alone()) {
      auto& told = note_listed(item, {}, policy_, timer_.now(), reader_);
      if (needs_new_page(*news)) told.page = {};
    }
    const auto& report = item.report();
    auto& own = thread(report.incident.key);
    own.has_bad_news = true;
    pages_.insert(report.incident.first_page());
    const bool is_resent = news == News::kUndelivered;
    found_.got_worse = found_.got_worse || (own.is_open && !is_resent);
    const bool is_lost = kinds::kLostMember.has(item.problem->record->key.family);
    const bool has_worsened =
        own.is_open && news != News::kAnswer && (news != News::kNew || is_lost);
    const bool is_worst = worst_known_ && (report.stage.impact > worst_known_->impact ||
                                           report.stage.severity > worst_known_->severity);
    found_.is_urgent = found_.is_urgent || has_worsened || is_worst;
  }

  bool is_listed(Item item) {
    if (item.alert->placement != Placement::kHere) return false;
    if (!is_present(item, policy_, now())) return policy_.is_program() && is_known_alert(item);
    if (is_known_alert(item)) return true;
    if (policy_.is_pager()) return pages_.contains(item.report().incident.first_page());
    const auto& own = thread(item.report().incident.key);
    return own.is_open || own.has_bad_news;
  }

  void find_state(Item item) {
    const auto& report = item.report();
    const auto* const told = item.problem->told;
    const auto* const shown = told == nullptr ? nullptr : told->find_open(item.alert->id());
    const bool is_followed = shown != nullptr && told->is_shown();
    if (report.phase == Phase::kOver) {
      if (is_followed && shown->state == ShownAlert::State::kOpen && told->is_open_in(group()))
        found_.updated.push_back(item);
      return;
    }
    if (is_known_alert(item) && told->is_open_in(group()) && !is_fading(item, policy_, now())) {
      auto& own = thread(told->incident);
      own.has_ending_alert = own.has_ending_alert || report.phase == Phase::kEnding;
      if (report.phase != Phase::kPresent)
        own.unconfirmed = std::max(own.unconfirmed, shown->stage.impact);
      if (report.fires() && may_hold(item, policy_, now())) own.holding.push_back(&report);
    }
    if (!is_listed(item)) return;
    auto& own = thread(report.incident.key);
    own.is_listed = true;
    if (may_hold(item, policy_, now())) own.holding.push_back(&report);
    found_.listed.push_back(item);
    if (!is_followed && found_.worse.empty() &&
        (told == nullptr || told->shown_as != ShownAs::kEnded))
      found_.updated.push_back(item);
    // What was not present when somebody acknowledged it has been reported as it is since.
    const auto& acknowledged = item.alert->acknowledged;
    if (told != nullptr && told->is_shown() && acknowledged &&
        acknowledged->own_at > told->acknowledged_at && is_present(item, policy_, now()) &&
        acknowledged->own_at >= report.present_since)
      found_.acknowledged.push_back(item);
  }

  void find_ends(const RoutedProblem& problem) {
    const auto* const told = problem.told;
    if (told == nullptr || told->shown_as == ShownAs::kListed) return;
    for (const auto& shown : told->alerts) {
      const Item item{&problem, &problem.alert(shown.id)};
      const auto& report = item.report();
      if (!shown.is_open() || !shown.is_in(group()) || report.phase != Phase::kOver) continue;
      auto& own = thread(told->incident);
      const auto includes_it = [&report](const Report* other) {
        return report.is(&Relation::includes, *other);
      };
      if (continues(item, policy_, now()) ||
          (!problem.stands_alone() && std::ranges::any_of(own.holding, includes_it)))
        continue;
      // Without an alert that fires, the message would close the incident.
      if (!own.is_listed && own.unconfirmed > shown.stage.impact) continue;
      own.ends.push_back(item);
      own.ends_due = std::max<WallTime>(
          own.ends_due, *report.alert->resolved_at + wait_after_end(item, shown, own));
    }
  }

  // People must not take a problem for over because it is muted, so good news still lists it.
  void keep_muted_open() {
    if (!policy_.is_conversation()) return;
    for (const auto& problem : problems_) {
      for (const auto& alert : problem.alerts) {
        const Item item{&problem, &alert};
        if (alert.placement != Placement::kMuted || !is_known_alert(item) ||
            !problem.told->is_open_in(group()) || !is_present(item, policy_, now()))
          continue;
        const auto own = found_.ended_threads.find(thread_of(problem.told->incident, group()));
        if (own == found_.ended_threads.end()) continue;
        own->second = false;
        found_.listed.push_back(item);
      }
    }
  }

  // A message that lacks a known outage tells people that it is over. If the outage has returned
  // before, that would soon need a correction, so milder news waits for its end or its return.
  void hold_during_pause() {
    const auto is_emergency = [](const BadNews& bad) {
      return bad.item.report().stage.impact >= Impact::kWritesFail;
    };
    if (!policy_.is_conversation() || std::ranges::any_of(found_.worse, is_emergency)) return;
    for (const auto& problem : problems_) {
      const auto& record = *problem.record;
      const auto* const told = problem.told;
      if (told == nullptr || !told->is_known() || !record.paused_at || problem.stands_alone() ||
          told->impact() < Impact::kWritesFail ||
          (!told->is_relapse && record.returned_at <= told->since))
        continue;
      found_.held_until = std::max<WallTime>(
          found_.held_until,
          *record.paused_at + std::min<Duration>(kEmergencyIsOver, policy_.dedup_window));
    }
  }

  // The end of a problem that has returned before is sent when it lasts.
  Duration wait_after_end(Item item, const ShownAlert& shown, const Thread& own) const {
    const auto& alert = *item.report().alert;
    const auto window = policy_.dedup_window;
    if (!item.problem->told->is_relapse || *alert.resolved_at - alert.pending_since > 2 * window ||
        item.problem->record->key.family == ProblemKind::kProposedRepair)
      return own.has_ending_alert ? kEndTogether : Duration(0);
    const auto impact = std::max(shown.stage.impact, item.report().stage.impact);
    return impact > Impact::kSlow ? std::min<Duration>(kEmergencyIsOver, window) : window;
  }

  std::span<const RoutedProblem> problems_;
  const Policy& policy_;
  Timer& timer_;
  Reader reader_;  ///< has also read the bad news that was found so far
  Differences found_;
  std::map<std::string_view, Thread> threads_;
  std::set<std::string_view> pages_;  ///< the first keys of those that are open or have news
  std::optional<Stage> worst_known_;  ///< in this group
};

}  // namespace

bool is_present(Item item, const Policy& policy, WallTime now) {
  return (item.report().phase == Phase::kPresent || is_owed(item)) && !is_fading(item, policy, now);
}

bool continues(Item ended, const Policy& policy, WallTime now) {
  const auto& problem = *ended.problem;
  return std::ranges::any_of(problem.alerts, [&](const RoutedAlert& other) {
    const bool counts =
        other.placement >= Placement::kElsewhere || problem.told->find_open(other.id()) != nullptr;
    return counts && may_hold({&problem, &other}, policy, now) &&
           ended.report().is(&Relation::includes, *other.report);
  });
}

Differences find_difference(std::span<const RoutedProblem> problems, const Policy& policy,
                            Timer& timer) {
  return Comparison(problems, policy, timer).run();
}

}  // namespace etcdmon::alert
