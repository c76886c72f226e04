// Which alert fires when two rules report the same problem.
#include <algorithm>

#include "alert/engine/engine.hpp"
#include "alert/rules/explains.hpp"

namespace etcdmon::alert {

using model::Alert;
using model::AlertState;

namespace {

// An alert that is hidden for this long no longer holds back others. When a quorum returns, it is
// hidden until enough members answer.
constexpr std::chrono::minutes kHidden{1};

// An alert waits this long for a better one, so that a few seconds do not cause a second page.
constexpr std::chrono::seconds kSoon{10};

bool is_about_to_fire(const AlertRecord& pending, const Tuning& tuning, SteadyTime now) {
  const auto due =
      pending.pending_since + tuning.wait[static_cast<std::size_t>(pending.alert.severity)];
  return now < due && due <= now + kSoon;
}

}  // namespace

bool Engine::yields(const Slot& slot, const Alert& alert) const {
  const auto& yields_to = slot.active.rule->relations.yields_to;
  if (yields_to.empty()) return false;
  const auto own = ref_of(alert.rule, alert.subject).subject;
  return std::ranges::any_of(slots_, [&](const Slot& other) {
    if (other.records.empty() ||
        std::ranges::find(yields_to, other.active.rule->name) == yields_to.end())
      return false;
    return std::ranges::any_of(other.records, [&](const AlertRecord* record) {
      // A value below the limit does not count as one beyond it.
      const bool is_less_severe =
          other.active.rule->measures() && record->alert.severity < alert.severity;
      const bool is_hidden = record->alert.evidence == model::Evidence::kHidden &&
                             last_step_ - record->last_true >= kHidden;
      const bool fires = record->alert.state == AlertState::kFiring ||
                         is_about_to_fire(*record, other.active.tuning, last_step_);
      const auto subject = ref_of(record->alert.rule, record->alert.subject).subject;
      return fires && !is_hidden && !is_less_severe &&
             (own.empty() || subject.empty() || own == subject);
    });
  });
}

}  // namespace etcdmon::alert
