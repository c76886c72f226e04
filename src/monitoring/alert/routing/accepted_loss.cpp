#include "alert/routing/accepted_loss.hpp"

#include "alert/engine/engine_state.hpp"
#include "alert/rules/loss_rules.hpp"

namespace etcdmon::alert {

std::string accepted_loss(const NotificationRouter& router, std::string_view cluster) {
  std::string id;
  for (const auto rule : kLossRules) {
    const auto* const alert = router.find_firing(fingerprint(cluster, rule, {}));
    const auto* const incident =
        alert == nullptr ? nullptr : router.incidents().find(alert->incident);
    if (incident == nullptr) continue;
    for (const auto& note : incident->notes) {
      // An incident that was reopened has the notes on its earlier losses too.
      if (!note.accepted_loss.empty() && note.at >= alert->firing_since) id = note.accepted_loss;
    }
  }
  return id;
}

}  // namespace etcdmon::alert
