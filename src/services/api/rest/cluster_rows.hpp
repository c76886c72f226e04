// api/rest/cluster_rows.hpp: the entries of /api/v1/clusters, rendered once for each view.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::api::rest {

/// Many dashboards request the page, and each cluster has a new view every second. A page is
/// therefore used again if only the times in it are out of date.
///
/// Threads: the loop only.
class ClusterRows {
 public:
  /// How much older than the newest view the times of a page may be.
  static constexpr std::chrono::milliseconds kMaxAge{500};

  /// Of all clusters; views may be null. False: pages made since the last true are current.
  bool update(std::span<const std::string> names, std::span<const model::ClusterViewPtr> views);
  /// `names`: some of those of the last update(), in the same order.
  std::string page(std::span<const std::string> names) const;

 private:
  struct Row {
    std::string name;
    std::uint64_t version = 0;
    std::string state;  ///< all but the times
    std::string text;
  };

  std::vector<Row> rows_;
  SteadyTime rendered_{};  ///< the time of the newest view then
};

}  // namespace etcdmon::api::rest
