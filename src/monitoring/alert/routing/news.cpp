#include "alert/routing/news.hpp"

#include <chrono>
#include <vector>

#include "alert/problem/record/fading.hpp"

namespace etcdmon::alert {

namespace {

using model::Impact;

// Different rules measure one slowness differently, so another rule needs this multiple of its
// limit.
constexpr double kVerySlow = 10;
// How long an outage must have returned to ring again. Members that come back hold elections.
constexpr std::chrono::seconds kReturnHolds{10};

/// An alert that the reader knows, and that lets the reader expect the problem.
struct Expectation {
  const ShownAlert* shown = nullptr;
  WallTime told_at{};
  Impact most = Impact::kWrongData;
  bool is_same_rule = false;
  Impact impact = Impact::kNone;  ///< that the reader expects of it
};
using Expectations = std::vector<Expectation>;

// The measurements of effects lag behind their cause, also if a message has left it out since. A
// member that kept failing is reported for much longer than that.
bool lingers(const RoutedProblem& cause, const Report& report, Timer& timer) {
  return report.phase >= Phase::kEnding &&
         (cause.record->is_consequence() ||
          timer.waits_until(report.alert->cleared_at.value_or(timer.now().wall) + kFades));
}

void expect(const RoutedProblem& known, const SentProblem& told, Impact most, Item item,
            Timer& timer, Expectations& all) {
  for (const auto& shown : told.alerts) {
    if (!shown.is_open() && told.is_known()) continue;
    const auto& report = *known.alert(shown.id).report;
    const bool is_ending_cause = &known != item.problem && lingers(known, report, timer);
    all.push_back(
        {&shown, told.at.wall, most, report.alert->rule == item.report().alert->rule,
         is_ending_cause ? std::max(shown.stage.impact, report.stage.impact) : shown.stage.impact});
  }
}

// A member that flaps, restarts or rejects new connections still serves some requests, so a reader
// does not expect it to stay down. The exception is a message about this very absence, such as a
// crash loop in which no start succeeds.
bool stays_away(Item item, const SentProblem& told) {
  const auto& report = item.report();
  return report.stage.is_absent && std::ranges::none_of(told.alerts, [&](const ShownAlert& shown) {
           const bool covers_it = item.problem->alert(shown.id).report->phase == Phase::kPresent &&
                                  report.alert->pending_since <= told.at.wall;
           return shown.is_open() && (shown.stage.is_absent || covers_it);
         });
}

Expectations expectations_of(Item item, const Reader& reader, const Policy& policy, Timer& timer) {
  Expectations all;
  const auto& report = item.report();
  if (const auto* const own = reader.known(*item.problem);
      own != nullptr && !stays_away(item, *own))
    expect(*item.problem, *own, Impact::kWrongData, item, timer, all);
  if (item.problem->stands_alone()) return all;
  for (const auto* const other : reader.related_in(item.problem->record->cluster)) {
    const auto* const told = reader.known(*other);
    if (told == nullptr || other == item.problem) continue;
    std::optional<Impact> most;
    for (const auto& relation : report.relations) {
      if (relation.key != other->record->key) continue;
      most = std::max(most, relation.explains);
      if (relation.names && told->find_open(relation.alert_id) != nullptr &&
          report.alert->pending_since <= told->at.wall)
        most = Impact::kWrongData;
      // One outage is one page, also if its cause is found later. The page gets the new answer.
      if (relation.is_its_outage && policy.is_pager()) most = Impact::kWrongData;
    }
    if (most) expect(*other, *told, *most, item, timer, all);
  }
  return all;
}

// A consequence is critical news only for a cluster that is not known to be critical.
model::Severity severity_given(Item item, const Reader& reader) {
  auto severity = model::Severity::kInfo;
  if (item.problem->stands_alone()) return severity;
  for (const auto* const other : reader.related_in(item.problem->record->cluster)) {
    const auto* const told = reader.known(*other);
    if (told == nullptr) continue;
    for (const auto& shown : told->alerts) {
      const auto& report = *other->alert(shown.id).report;
      if (!shown.is_open() || (report.phase == Phase::kHidden && report.has_break())) continue;
      if (item.problem->record->is_consequence() ||
          item.report().is(&Relation::gives_severity, report))
        severity = std::max(severity, shown.stage.severity);
    }
  }
  return severity;
}

// A diagnosis that keeps alternating between answers is sent twice for each.
bool has_answer(const SentProblem& told, const StepKey& answer) {
  const auto agrees = [&answer](const std::string& sent) { return answer.agrees_with(sent); };
  return std::ranges::any_of(told.alerts, [&](const ShownAlert& shown) {
    const auto& sent = shown.answers;
    return (shown.is_open() || !told.is_known()) &&
           ((!sent.empty() && agrees(sent.back())) || std::ranges::count_if(sent, agrees) > 1);
  });
}

// Whether the problem has another cause, culprit or remedy than was sent with `expected`.
bool has_other_answer(Item item, const Expectations& expected, Timer& timer) {
  const auto& report = item.report();
  if (report.answer.text.empty() || timer.waits_until(report.answer_holds_from)) return false;
  return std::ranges::any_of(expected, [&report](const Expectation& one) {
    // A guess revises nothing, unless the answer was about an earlier fault.
    if (report.answer.is_tentative &&
        (!one.is_same_rule || one.told_at >= report.alert->pending_since))
      return false;
    // The next step of a worse problem comes first.
    return !one.shown->answers.empty() && one.shown->stage.impact <= report.stage.impact;
  });
}

bool knows_answer(Item item, const Reader& reader) {
  const auto& report = item.report();
  const auto has_it = [&](const RoutedProblem* problem) {
    const auto* const told = reader.known(*problem);
    const auto is_answer = [&](const Relation& relation) {
      return relation.gives_answer && relation.key == problem->record->key;
    };
    return told != nullptr &&
           (has_answer(*told, report.answer) || std::ranges::any_of(report.relations, is_answer));
  };
  if (item.problem->stands_alone()) return has_it(item.problem);
  return std::ranges::any_of(reader.related_in(item.problem->record->cluster), has_it);
}

std::optional<News> compare(Item item, const Reader& reader, const Policy& policy, Timer& timer) {
  const auto expected = expectations_of(item, reader, policy, timer);
  if (expected.empty()) return News::kNew;
  Stage worst{.severity = severity_given(item, reader)};
  double by_same_rule = 0;
  for (const auto& one : expected) {
    const auto& told = one.shown->stage;
    worst.impact = std::max(worst.impact, std::min(one.impact, one.most));
    worst.severity = std::max(worst.severity, told.severity);
    worst.slowness = std::max(worst.slowness, told.slowness);
    if (one.is_same_rule) by_same_rule = std::max(by_same_rule, told.slowness);
  }
  const auto& stage = item.report().stage;
  if (stage.impact > worst.impact || stage.severity > worst.severity) return News::kWorse;
  const double news_from = by_same_rule > 0 ? kSlowdownAsNews * by_same_rule
                                            : std::max(kVerySlow, kSlowdownAsNews * worst.slowness);
  if (stage.slowness >= news_from && worst.impact <= Impact::kSlow) return News::kSlower;
  // The cause of an outage updates its page.
  if (stage.severity == model::Severity::kCritical && policy.is_pager() &&
      reader.known(*item.problem) == nullptr && known_outage_of(item, reader) != nullptr)
    return News::kAnswer;
  if (has_other_answer(item, expected, timer) && !knows_answer(item, reader)) return News::kAnswer;
  return std::nullopt;
}

// Whoever repaired an outage has left its page. An outage that keeps returning rings once in each
// `dedup_window`, unless an acknowledgement has silenced its page.
bool has_returned(Item item, const SentProblem& told, const Policy& policy, Timer& timer) {
  const auto& returned_at = item.problem->record->returned_at;
  const auto& page = told.page;
  if (page.key.empty() || !returned_at || *returned_at <= page.opened_at) return false;
  WallTime due = *returned_at + kReturnHolds;
  if (page.is_return && told.acknowledged_at < page.opened_at)
    due = std::max<WallTime>(due, page.opened_at + policy.dedup_window);
  return !timer.waits_until(due);
}

// The same alert again, soon after its end, is news only if it lasts, applications notice it, or it
// has another cause. A proposed repair waits for an answer, so it is news each time.
bool waits_for_dedup_window(Item item, const SentProblem& told, const Policy& policy,
                            Timer& timer) {
  const auto& report = item.report();
  const auto before = std::ranges::find(told.alerts, item.alert->id(), &ShownAlert::id);
  const auto family = item.problem->record->key.family;
  if (told.shown_as != ShownAs::kEnded || before == told.alerts.end() ||
      family == ProblemKind::kProposedRepair || report.stage.impact == Impact::kWrongData ||
      report.impact_on_requests() > Impact::kNone || report.stage.severity > before->stage.severity)
    return false;
  Expectations sent;
  expect(*item.problem, told, Impact::kWrongData, item, timer, sent);
  if (has_other_answer(item, sent, timer) && !has_answer(told, report.answer)) return false;
  return timer.waits_until(told.at.steady + policy.dedup_window);
}

}  // namespace

const SentProblem* known_outage_of(Item item, const Reader& reader) {
  for (const auto& relation : item.report().relations) {
    if (!relation.is_its_outage) continue;
    if (const auto* const told = reader.known(item.problem->record->cluster, relation.key))
      return told;
  }
  return nullptr;
}

std::optional<News> news_about(Item item, const Reader& reader, const Policy& policy,
                               Timer& timer) {
  const auto* const told = reader.told(*item.problem);
  if (told == nullptr) return compare(item, reader, policy, timer);
  if (told->is_known() && has_returned(item, *told, policy, timer)) return News::kReturned;
  const auto news = compare(item, reader, policy, timer);
  if (news && waits_for_dedup_window(item, *told, policy, timer)) return std::nullopt;
  if (!news && told->is_known() && told->delivery == Delivery::kDue) return News::kUndelivered;
  return news;
}

std::optional<SteadyTime> reminder_after(Item item, std::optional<Now> last, const Policy& policy,
                                         WallTime now) {
  const auto* const told = item.problem->told;
  if (told == nullptr || !told->is_shown() || item.alert->placement != Placement::kHere ||
      item.alert->acknowledged || item.report().stage.severity == model::Severity::kInfo ||
      !is_present(item, policy, now))
    return std::nullopt;
  const bool is_later = last && last->wall > told->at.wall;
  return (is_later ? *last : told->at).steady + policy.route->repeat_interval;
}

}  // namespace etcdmon::alert
