// alert/words/data_loss.hpp: a loss of data that waits for an operator's decision.
#pragma once

#include <optional>
#include <string>

#include "model/cluster_view.hpp"

namespace etcdmon::alert {

struct UnacceptedLoss {
  std::string id;        ///< see model::loss_id()
  std::string alert_id;  ///< of the alert that reports it
  std::string summary;
  std::string effect;  ///< what accepting it gives up
};

/// nullopt: no data is at risk.
std::optional<UnacceptedLoss> find_unaccepted_loss(const model::ClusterView& view);

}  // namespace etcdmon::alert
