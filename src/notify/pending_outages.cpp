#include "notify/pending_outages.hpp"

#include "alert/headline/headline.hpp"
#include "alert/rule.hpp"

namespace etcdmon::notify {

void note_pending_outages(const alert::EngineState& state, Now now,
                          alert::NotificationRouter& router) {
  for (const auto& [id, record] : state) {
    const auto& alert = record.alert;
    if (alert.state != model::AlertState::kPending || record.remembered) continue;
    // Only a check proves an outage. A rule that counts members may have lost sight of some.
    if (alert::stops_writes(alert.rule) && alert::find_rule(alert.rule)->check)
      router.note_pending_outage(alert, now);
  }
}

}  // namespace etcdmon::notify
