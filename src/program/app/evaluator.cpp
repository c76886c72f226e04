#include "app/evaluator.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "alert/rules/reported.hpp"
#include "notify/sending/alert_notifier.hpp"

namespace etcdmon::app {

namespace {

// One finds a loss, one fires its alert, and one shows the incident.
constexpr int kMostEvaluations = 3;

std::optional<WallTime> loss_accepted_at(
    std::string_view cluster, const std::map<std::string, alert::Acknowledgement>& acknowledgements,
    WallTime now) {
  if (acknowledgements.empty()) return std::nullopt;
  for (const auto rule : {alert::kDataLost, name_of(model::Check::kDataRolledBack)}) {
    const auto found = acknowledgements.find(alert::fingerprint(cluster, rule, {}));
    if (found != acknowledgements.end() && found->second.active(now)) return found->second.at;
  }
  return std::nullopt;
}

void append_events(evaluation::Events& later, evaluation::Events& all) {
  std::ranges::move(later.cluster, std::back_inserter(all.cluster));
  std::ranges::move(later.alerts, std::back_inserter(all.alerts));
  std::ranges::move(later.problems, std::back_inserter(all.problems));
  if (later.open_causes) all.open_causes = std::move(later.open_causes);
}

}  // namespace

evaluation::Output Evaluator::step(evaluation::Input input) {
  const auto cluster = state.published->cluster;
  if (notifier != nullptr) {
    input.loss_accepted_at =
        loss_accepted_at(cluster, notifier->router().acknowledgements(), input.seen.at.wall);
  }
  auto seen = std::exchange(input.seen, {});
  auto views = std::exchange(input.views, {});
  evaluation::Events all;
  for (int count = 1;; ++count) {
    auto next = input;
    next.seen = std::move(seen);
    next.views = std::move(views);
    if (notifier != nullptr) next.incidents = std::exchange(joined, {});
    if (find_recovery) {
      next.recovery = {damage,
                       damage == evaluation::DataDamage::kNone ? model::Advice() : find_recovery()};
    }
    if (on_input) on_input(next);
    auto [after, output] = evaluate(std::move(state), std::move(next), thresholds);
    state = std::move(after);
    if (notifier != nullptr) {
      notifier->handle_judgement(cluster, output.view->assessment, output.events.cluster);
      joined = notifier->handle_step(cluster, output.events.alerts, state.engine.state());
    }
    append_events(output.events, all);
    const bool has_new_damage = damage != output.wants.recovery;
    damage = output.wants.recovery;
    if (count == kMostEvaluations || (joined.empty() && !(has_new_damage && find_recovery))) {
      output.events = std::move(all);
      return std::move(output);
    }
    seen = output.view->observation;
    views = output.view->members;
    input.maintenance = output.view->maintenance;
    input.lost_revision = 0;
  }
}

}  // namespace etcdmon::app
