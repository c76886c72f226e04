// alert/cause/testing/timed_scene.hpp: for tests: a cluster whose members have given latencies.
#pragma once

#include <chrono>
#include <vector>

#include "alert/testing/scene.hpp"

namespace etcdmon::alert {

/// Milliseconds that operations of a member take.
struct Times {
  double read = 2;
  double sync = 3;
  double usual_sync = 0;  ///< the median; 0: as `sync`
  double metrics = 5;
  double handshake = 0;  ///< 0: not measured
};

inline Duration of_ms(double ms) {
  return std::chrono::duration_cast<Duration>(std::chrono::duration<double, std::milli>(ms));
}

inline model::RecentTimes recent_times(double count, double median_ms, double ms) {
  return {count, median_ms / 1e3, ms / 1e3, ms / 1e3, ms / 1e3};
}

inline Scene scene_of(const std::vector<Times>& times) {
  auto scene = Scene::of(static_cast<int>(times.size()));
  const auto now = scene.assessment.at.steady;
  auto& peers = scene.assessment.peers;
  peers = {};
  for (std::size_t i = 0; i < times.size(); ++i) {
    const auto& [read, sync, usual_sync, metrics, handshake] = times[i];
    auto& facts = scene.seen.members[i];
    facts.linearizable_read = {now - of_ms(read), now, {}};
    facts.scrape = {now - of_ms(metrics), now, {}};
    facts.metrics.emplace().has_leader = true;
    if (handshake > 0) facts.path.round_trip = of_ms(handshake);
    scene.members[i].read_probe_median_1m_ms = read;
    scene.members[i].metrics_time_1m = metrics / 1e3;
    scene.members[i].scrapes = 6;
    scene.members[i].recent.cpu_cores = 0.02;
    scene.members[i].recent.syncs = recent_times(60, usual_sync > 0 ? usual_sync : sync, sync);
    scene.assessment.members[i].since = now - std::chrono::hours(1);
    peers.members.push_back(scene.assessment.members[i].id);
  }
  peers.rtt_ms.assign(times.size() * times.size(), 1.0);
  return scene;
}

inline void set_link(Scene& scene, std::size_t a, std::size_t b, double ms) {
  auto& peers = scene.assessment.peers;
  peers.rtt_ms[a * peers.members.size() + b] = ms;
}

}  // namespace etcdmon::alert
