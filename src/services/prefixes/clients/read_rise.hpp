// prefixes/clients/read_rise.hpp: notices a sharp rise of reads or of sent bytes. Pure.
#pragma once

#include <array>
#include <optional>

#include "alert/rules/risen_reads.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::prefixes {

/// Compares the totals of the cluster with their own averages, so that clients that move to another
/// member are no rise.
///
/// Threads: one owner.
class ReadRise {
 public:
  /// Every few seconds. `is_own_work`: the monitor itself is reading much, or running a benchmark.
  void add(const model::ClusterView& view, bool is_own_work);
  const alert::RisenReads& found() const { return found_; }

 private:
  /// Per second.
  struct Rate {
    double usual = 0;
    double now = 0;
    double peak = 0;             ///< of the present rise
    std::optional<Now> since{};  ///< of the present rise
  };

  void describe(const model::ClusterView& view);

  std::array<Rate, 2> rates_{};  ///< reads, and sent bytes
  double usual_input_ = 0;       ///< bytes from clients, per second
  std::optional<SteadyTime> last_at_{};
  Duration covered_{0};  ///< by the averages
  SteadyTime ignored_until_{};
  alert::RisenReads found_{};
};

}  // namespace etcdmon::prefixes
