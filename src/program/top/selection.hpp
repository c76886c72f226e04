// top/selection.hpp: which rows of a list are shown: filtered, sorted, and as many as fit.
#pragma once

#include <string>
#include <vector>

#include "top/cluster_data.hpp"
#include "top/state.hpp"

namespace etcdmon::top {

/// The most severe have the lowest rank.
int rank_of_tone(Tone tone);

std::vector<const MemberRow*> shown_members(const Scene& scene, const State& state);
std::vector<const ClusterRow*> shown_clusters(const Scene& scene, const State& state);
std::vector<const AlertRow*> shown_alerts(const Scene& scene, const State& state);
std::vector<const EventRow*> shown_events(const Scene& scene, const State& state);

/// Stays the same when other events are added.
std::string id_of(const EventRow& event);

/// The ids of the current page's rows, in the order shown.
std::vector<std::string> row_ids(const Scene& scene, const State& state);

/// The part of a list that fits on the screen.
struct ListWindow {
  std::size_t first = 0;
  std::size_t count = 0;
  std::size_t hidden = 0;  ///< not 0: one row says how many there are
};
/// `selected`: index of the row that must be visible.
ListWindow window_of(std::size_t rows, std::size_t selected, std::size_t height);

}  // namespace etcdmon::top
