// alert/rules/loss_rules.hpp: the rules that report a loss of data.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "alert/rules/reported.hpp"
#include "model/alert.hpp"
#include "model/loss_id.hpp"

namespace etcdmon::alert {

inline constexpr std::array<std::string_view, 2> kLossRules{kDataLost, "DataRolledBack"};

/// Whether `alert` is a firing DataLost or DataRolledBack, and `newer`, its finding or its next
/// version, is about another loss.
bool reports_another_loss(const model::Alert& alert, const auto& newer) {
  return alert.state == model::AlertState::kFiring &&
         std::ranges::count(kLossRules, alert.rule) > 0 &&
         model::loss_id(alert) != model::loss_id(newer);
}

}  // namespace etcdmon::alert
