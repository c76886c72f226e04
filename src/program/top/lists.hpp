// top/lists.hpp: rows for alerts, events, clusters and the links between members.
#pragma once

#include <string>
#include <vector>

#include "top/cluster_data.hpp"
#include "top/row.hpp"
#include "top/size.hpp"
#include "top/state.hpp"

namespace etcdmon::top {

/// A block of rows that may stand beside another one. Its first row is the heading.
using Block = std::vector<Row>;

/// Mean round trips in milliseconds, from the member of the row to that of the column. Empty if it
/// is wider than `width`.
Block peer_block(const std::vector<PeerRow>& peers, std::size_t width);
/// The newest events.
Block event_block(const ClusterData& cluster, std::size_t width, std::size_t height);
Block alert_block(const ClusterData& cluster, std::size_t width, std::size_t height);

// Pages with a list. The heading, then at most `height` rows.

std::vector<Row> alert_list(const Scene& scene, const State& state, const Size& size,
                            std::size_t height);
std::vector<Row> event_list(const Scene& scene, const State& state, const Size& size,
                            std::size_t height);
std::vector<Row> cluster_list(const Scene& scene, const State& state, const Size& size,
                              std::size_t height);

}  // namespace etcdmon::top
