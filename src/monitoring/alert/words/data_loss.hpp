// alert/words/data_loss.hpp: a loss of data that waits for an operator's decision, and that
// decision.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "alert/rules/reported.hpp"
#include "model/cluster_view.hpp"
#include "model/loss_id.hpp"

namespace etcdmon::alert {

class NotificationRouter;

inline constexpr std::array<std::string_view, 2> kLossRules{kDataLost, "DataRolledBack"};

/// Whether `alert` is a firing DataLost or DataRolledBack, and `newer`, its finding or its next
/// version, is about another loss.
bool reports_another_loss(const model::Alert& alert, const auto& newer) {
  return alert.state == model::AlertState::kFiring &&
         std::ranges::count(kLossRules, alert.rule) > 0 &&
         model::loss_id(alert) != model::loss_id(newer);
}

struct UnacceptedLoss {
  std::string id;        ///< see model::loss_id()
  std::string alert_id;  ///< of the alert that reports it
  std::string summary;
  std::string effect;  ///< what accepting it gives up
};

/// nullopt: no data is at risk.
std::optional<UnacceptedLoss> find_unaccepted_loss(const model::ClusterView& view);

/// The ID of the last loss that was accepted while its alert has been firing; empty: none. The
/// decision is a note of the alert's incident, and is saved and shared with it.
std::string accepted_loss(const NotificationRouter& router, std::string_view cluster);

}  // namespace etcdmon::alert
