// cli/target/reported_losses.hpp: the losses of data that a monitor has seen, and that one look at
// the cluster cannot show.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "cli/command/options.hpp"
#include "model/alert.hpp"

namespace etcdmon::cli {

/// The firing alerts DataLost and DataRolledBack.
class ReportedLosses {
 public:
  /// Those that a monitor with these settings has saved, and those of the monitor that `status`
  /// would ask. Only a monitor that answers can say that a loss was accepted. Blocks.
  static ReportedLosses read(const StartUp& start);

  /// The monitor may know the cluster by another name. `id`: none() if no member has answered.
  std::optional<model::Alert> find(const app::ClusterSettings& cluster, ClusterId id) const;

  struct Loss {
    model::Alert alert;
    ClusterId id{};                        ///< none(): unknown
    std::vector<std::string> endpoints{};  ///< where the monitor reaches the cluster
    bool is_saved = false;  ///< under these settings, so the cluster's name identifies it
  };

 private:
  std::vector<Loss> losses_;
};

}  // namespace etcdmon::cli
