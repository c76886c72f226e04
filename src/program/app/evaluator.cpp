#include "app/evaluator.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "alert/routing/accepted_loss.hpp"
#include "notify/sending/alert_notifier.hpp"

namespace etcdmon::app {

namespace {

void append_events(evaluation::Events& later, evaluation::Events& all) {
  std::ranges::move(later.cluster, std::back_inserter(all.cluster));
  std::ranges::move(later.alerts, std::back_inserter(all.alerts));
  std::ranges::move(later.incidents, std::back_inserter(all.incidents));
  std::ranges::move(later.problems, std::back_inserter(all.problems));
  std::ranges::move(later.records, std::back_inserter(all.records));
  if (later.open_causes) all.open_causes = std::move(later.open_causes);
}

evaluation::Output evaluate_once(Evaluator& evaluator, evaluation::Input input) {
  auto& state = evaluator.state;
  if (evaluator.find_recovery) {
    const bool is_whole = evaluator.damage == evaluation::DataDamage::kNone;
    input.recovery = {evaluator.damage, is_whole ? model::Advice() : evaluator.find_recovery()};
  }
  if (evaluator.on_input) evaluator.on_input(input);
  auto [after, output] = evaluate(std::move(state), std::move(input), evaluator.thresholds);
  state = std::move(after);
  evaluator.damage = output.wants.recovery;
  if (auto* const notifier = evaluator.notifier) {
    const auto& events = output.events;
    notifier->handle_step(output.view->cluster, events.alerts, events.incidents, events.records,
                          state.engine.state());
  }
  return std::move(output);
}

}  // namespace

evaluation::Output Evaluator::step(evaluation::Input input) {
  if (notifier != nullptr)
    input.accepted_loss = alert::accepted_loss(notifier->router(), state.published->cluster);
  evaluation::Input again{.monitoring = input.monitoring,
                          .is_overloaded = input.is_overloaded,
                          .series = input.series,
                          .reports = input.reports,
                          .other_work = input.other_work,
                          .accepted_loss = input.accepted_loss};
  const auto answered = damage;
  auto first = evaluate_once(*this, std::move(input));
  if (damage == answered || !find_recovery) return first;
  again.seen = first.view->observation;
  again.views = first.view->members;
  again.maintenance = first.view->maintenance;
  auto second = evaluate_once(*this, std::move(again));
  append_events(second.events, first.events);
  second.events = std::move(first.events);
  return second;
}

}  // namespace etcdmon::app
