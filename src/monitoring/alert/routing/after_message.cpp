#include "alert/routing/after_message.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

namespace etcdmon::alert {

namespace {

using State = ShownAlert::State;

constexpr std::size_t kMostAnswers = 8;
// `group_interval` counts from the last message, also without a `dedup_window`.
constexpr std::chrono::minutes kShortestKept{2};
// For this long after an outage, a message says "works again" to a reader who has missed its end.
constexpr std::chrono::hours kOutageRecalled{1};

void add_answer(const StepKey& answer, std::vector<std::string>& sent) {
  if (answer.text.empty()) return;
  // A more specific answer replaces the general one, which would agree with any other culprit too.
  if (sent.empty() || !answer.agrees_with(sent.back()))
    sent.push_back(answer.text);
  else if (sent.back().size() < answer.text.size())
    sent.back() = answer.text;
  if (sent.size() > kMostAnswers) sent.erase(sent.begin());
}

bool has_open_alert(const SentProblem& told) {
  return std::ranges::any_of(told.alerts, &ShownAlert::is_open);
}

void begin_anew(SentProblem& told, const Policy& policy, Now now) {
  const bool is_relapse =
      told.shown_as == ShownAs::kEnded && now.steady - told.at.steady < policy.dedup_window;
  told = {.shown_as = ShownAs::kListed, .since = now.wall, .at = told.at, .is_relapse = is_relapse};
}

ShownAlert& show(Item item, const Policy& policy, SentProblem& told) {
  const auto& id = item.alert->id();
  std::erase_if(told.alerts,
                [&id](const ShownAlert& one) { return !one.is_open() && one.id == id; });
  if (!policy.is_program()) {
    for (auto& shown : told.alerts) shown.group = policy.group;
  }
  const auto here = std::ranges::find_if(
      told.alerts, [&](const ShownAlert& one) { return one.id == id && one.is_in(*policy.group); });
  if (here != told.alerts.end()) return *here;
  const auto* const elsewhere = told.find_open(id);
  auto shown = elsewhere == nullptr ? ShownAlert{.id = id, .group = {}} : *elsewhere;
  shown.group = policy.group;
  return told.alerts.emplace_back(std::move(shown));
}

// People need no end of a consequence that was only listed beside its cause.
bool is_implied(Item item, const std::vector<Item>& listed, const Policy& policy) {
  if (!policy.is_conversation() || item.problem->stands_alone() ||
      !item.problem->record->is_consequence())
    return false;
  const auto& effect = item.report();
  return std::ranges::any_of(listed, [&effect](Item other) {
    const auto& cause = other.report();
    return !other.problem->record->is_consequence() && cause.incident.key == effect.incident.key &&
           cause.stage.severity >= effect.stage.severity && effect.is(&Relation::includes, cause);
  });
}

// Whether the next message about the cluster may refer to the one that `told` is from: "Not
// resolved" does, and so does "works again".
bool is_referred_to(const SentProblem& told, const ProblemRecord& own, const Reader& reader,
                    Timer& timer) {
  if (reader.last_message(own.cluster) > told.at.wall) return false;
  if (own.outage_ended_at >= told.at.wall &&
      timer.waits_until(*own.outage_ended_at + kOutageRecalled))
    return true;
  const auto had_begun = [&told](const Report& report) {
    return report.fires() && report.alert->pending_since <= told.at.wall;
  };
  return std::ranges::any_of(reader.related_in(own.cluster), [&](const RoutedProblem* other) {
    if (reader.known(*other) != nullptr) return true;
    return kinds::kOutages.has(other->record->key.family) &&
           std::ranges::any_of(other->record->reports, had_begun) &&
           timer.waits_until(timer.now().wall + kShortestKept);
  });
}

// Only the newest message counts, so it also takes back what an earlier one has left out.
model::Impact believed_after(const model::Notification& message, Item item, const ShownAlert& shown,
                             const Policy& policy) {
  const auto& report = item.report();
  const auto before = shown.stage.impact;
  if (!shown.is_open() || shown.stage.severity == model::Severity::kInfo) return before;
  if (report.impact_on_requests() <= message.impact) return std::max(before, report.stage.impact);
  return is_present(item, policy, message.created_at) ? before : std::min(before, message.impact);
}

/// The ends in one message.
class EndWriter {
 public:
  EndWriter(const Differences& difference, const Policy& policy, Now now, Reader& reader)
      : difference_(difference), policy_(policy), now_(now), reader_(reader) {
    for (const auto item : difference.listed) {
      listed_.insert(item.alert);
      listed_problems_.insert(item.problem);
    }
  }

  std::vector<End> run() {
    const auto& threads = difference_.ended_threads;
    for (const auto& problem : reader_.problems()) {
      if (problem.told == nullptr || !problem.told->is_open_in(*policy_.group)) continue;
      const auto thread = threads.find(thread_of(problem.told->incident, *policy_.group));
      if (thread != threads.end()) settle(problem, thread->second);
      // The channel shows the whole group as resolved now. Pagers close each page by itself.
      const auto* const left = reader_.known(problem);
      if (left != nullptr && difference_.listed.empty() && !policy_.is_pager() &&
          left->is_open_in(*policy_.group) && (policy_.is_program() || is_muted(problem)) &&
          !is_open_elsewhere(*left))
        reader_.change(problem).shown_as = ShownAs::kDropped;
    }
    return std::move(ends_);
  }

 private:
  bool is_muted(const RoutedProblem& problem) const {
    return std::ranges::count(problem.alerts, Placement::kMuted, &RoutedAlert::placement) > 0;
  }
  bool is_open_elsewhere(const SentProblem& told) const {
    return std::ranges::any_of(told.alerts, [this](const ShownAlert& one) {
      return one.is_open() && !one.is_in(*policy_.group);
    });
  }

  bool seems_over(Item item, bool closes) const {
    const auto& report = item.report();
    return !policy_.is_program() &&
           (closes || report.fades(now_.wall) || item.problem->record->is_consequence() ||
            report.stage.impact > model::Impact::kSlow);
  }

  void settle(const RoutedProblem& problem, bool closes) {
    auto& told = reader_.change(problem);
    const bool is_listed = listed_problems_.contains(&problem);
    bool has_ended = false;
    for (auto& shown : told.alerts) {
      const Item item{&problem, &problem.alert(shown.id)};
      if (!shown.is_open() || !shown.is_in(*policy_.group) || item.report().phase != Phase::kOver)
        continue;
      const bool goes_on = continues(item, policy_, now_.wall);
      if (goes_on && !is_listed) continue;
      shown.state = State::kClosed;
      if (told.shown_as == ShownAs::kListed || (goes_on && !policy_.is_program())) continue;
      ends_.push_back({item, shown.highest, goes_on});
      has_ended = has_ended || !goes_on;
    }
    for (auto& shown : told.alerts) {
      const Item item{&problem, &problem.alert(shown.id)};
      if (shown.is_in(*policy_.group) && !listed_.contains(item.alert) &&
          seems_over(item, closes || has_ended))
        shown.state = State::kClosed;
    }
    if (has_open_alert(told) || is_listed) return;
    told.shown_as = has_ended ? ShownAs::kEnded : ShownAs::kDropped;
    told.at = now_;
  }

  const Differences& difference_;
  const Policy& policy_;
  Now now_;
  Reader& reader_;
  std::set<const RoutedAlert*> listed_;
  std::set<const RoutedProblem*> listed_problems_;
  std::vector<End> ends_;
};

}  // namespace

SentProblem& note_listed(Item item, Listing listing, const Policy& policy, Now now,
                         Reader& reader) {
  auto& told = reader.change(*item.problem);
  if (!told.is_shown() && !has_open_alert(told)) begin_anew(told, policy, now);
  if (!listing.is_implied || told.shown_as != ShownAs::kListed) told.shown_as = ShownAs::kKnown;
  const auto& report = item.report();
  told.incident = report.incident.key;
  told.incident_id = report.incident.id;
  told.at = now;
  told.delivery = Delivery::kAssumed;
  told.is_escalated = told.is_escalated || policy.is_escalation_target;
  if (const auto& acknowledged = item.alert->acknowledged)
    told.acknowledged_at = std::max(told.acknowledged_at, acknowledged->at);
  auto& shown = show(item, policy, told);
  const auto before = std::exchange(shown.stage, report.stage);
  if (!listing.is_good_news && !item.problem->is_one_alert) {
    shown.stage.impact = std::max(shown.stage.impact, before.impact);
    shown.stage.severity = std::max(shown.stage.severity, before.severity);
  }
  shown.state = State::kOpen;
  shown.highest = std::max(shown.highest, report.stage.severity);
  add_answer(report.answer, shown.answers);
  // Alertmanager would notify again if the alert had further labels.
  if (policy.filter.takes_each_alert() &&
      (shown.labels.empty() || !std::ranges::includes(*item.alert->labels, shown.labels)))
    shown.labels = *item.alert->labels;
  return told;
}

void note_listed(const Differences& difference, const Policy& policy, Now now, Reader& reader) {
  for (const auto item : difference.listed) {
    const Listing listing{.is_implied = is_implied(item, difference.listed, policy),
                          .is_good_news = !difference.ended.empty()};
    note_listed(item, listing, policy, now, reader);
  }
}

std::vector<End> note_ends(const Differences& difference, const Policy& policy, Now now,
                           Reader& reader) {
  return EndWriter(difference, policy, now, reader).run();
}

std::vector<End> note_update(const Differences& difference, const Policy& policy, Now now,
                             Reader& reader) {
  std::vector<End> ends;
  for (const auto item : difference.updated) {
    if (item.report().fires()) {
      // Nobody has read the update.
      const auto* const before = reader.told(*item.problem);
      const auto at = before == nullptr ? Now{} : before->at;
      note_listed(item, {.is_implied = true}, policy, now, reader).at = at;
      continue;
    }
    for (auto& shown : reader.change(*item.problem).alerts) {
      if (shown.id != item.alert->id() || !shown.is_open()) continue;
      shown.state = State::kEndShown;
      if (shown.is_in(*policy.group)) ends.push_back({item, shown.highest});
    }
  }
  return ends;
}

bool is_last_word_on(const RoutedProblem& problem, const model::Notification& message,
                     const Reader& reader) {
  const auto* const told = reader.told(problem);
  return told != nullptr && told->is_shown() && !problem.stands_alone() &&
         std::ranges::count(message.alerts, problem.record->cluster,
                            &model::NotifiedAlert::cluster) > 0;
}

void note_omitted(const model::Notification& message, const Policy& policy, Reader& reader) {
  if (!policy.is_conversation() || message.kind == model::NotificationKind::kUpdated) return;
  for (const auto& problem : reader.problems()) {
    if (!is_last_word_on(problem, message, reader)) continue;
    auto alerts = reader.told(problem)->alerts;
    bool has_changed = false;
    for (auto& shown : alerts) {
      const auto impact =
          believed_after(message, {&problem, &problem.alert(shown.id)}, shown, policy);
      has_changed |= std::exchange(shown.stage.impact, impact) != impact;
    }
    if (has_changed) reader.change(problem).alerts = std::move(alerts);
  }
}

void forget_settled(const Policy& policy, Timer& timer, Reader& reader) {
  for (const auto& problem : reader.problems()) {
    const auto* const told = reader.told(problem);
    if (told == nullptr || told->is_known() || !told->is_in(*policy.group)) continue;
    const auto is_settled = [&](const ShownAlert& shown) {
      return !shown.is_open() || (told->shown_as == ShownAs::kListed &&
                                  problem.alert(shown.id).report->phase == Phase::kOver);
    };
    if (!problem.stands_alone() && is_referred_to(*told, *problem.record, reader, timer)) continue;
    const auto kept = std::max<Duration>(policy.dedup_window, kShortestKept);
    if (std::ranges::all_of(told->alerts, is_settled) && !timer.waits_until(told->at.steady + kept))
      reader.forget(problem);
  }
}

}  // namespace etcdmon::alert
