#include "top/testing/scenes.hpp"

#include <cstdlib>
#include <ctime>

#include "base/rfc3339.hpp"
#include "os/process.hpp"

namespace etcdmon::top::testing_scenes {

namespace {

using std::chrono::minutes;
using std::chrono::seconds;

constexpr double kGigabyte = 1e9;
constexpr double kDay = 86'400;

WallTime at(std::string_view time) {
  return *parse_rfc3339(time);
}

MemberRow member(std::string name, std::string id, std::string role, double days,
                 MemberValues values) {
  return {.id = std::move(id),
          .name = std::move(name),
          .role = std::move(role),
          .version = "3.6.12",
          .tone = Tone::kGood,
          .state = "up",
          .state_since = days * kDay,
          .values = values,
          .details = {{"endpoint", "https://10.20.3.12:2379"}}};
}

// One point a minute; `peak` for three minutes after `from`.
Series hour_before(WallTime end, double value, double peak = 0, WallTime from = {}) {
  Series out;
  for (int i = 60; i >= 0; --i) {
    const auto time = end - minutes(i);
    const bool high = peak > 0 && time >= from && time < from + minutes(3);
    out.push_back({time, high ? peak : value});
  }
  return out;
}

History load(WallTime end) {
  History out{.step = minutes(1)};
  for (const auto* name : {"infra1", "infra2", "infra3"}) {
    out.metrics["up"].members[name] = hour_before(end, 1);
    out.metrics["is_leader"].members[name] = hour_before(end, std::string(name) == "infra2");
  }
  out.metrics["read_requests_per_second"].cluster = hour_before(end, 1'840);
  out.metrics["write_requests_per_second"].cluster = hour_before(end, 312);
  out.metrics["probe_read_p99_seconds"].cluster = hour_before(end, 0.0039);
  out.metrics["wal_fsync_p99_seconds"].cluster = hour_before(end, 0.0031);
  return out;
}

PeerRow peers(std::string name, std::vector<std::string> texts) {
  PeerRow out{.name = std::move(name)};
  for (auto& text : texts) {
    const bool down = text == "down";
    out.cells.push_back({.text = std::move(text), .tone = down ? Tone::kUnknown : Tone::kNone});
  }
  return out;
}

}  // namespace

void use_utc() {
  os::set_variable("TZ", "UTC0");
}

Scene healthy() {
  ClusterData cluster{.name = "prod-eu",
                      .quorum = {.voters = 3, .up = 3},
                      .headline = {.text = "Healthy.",
                                   .impact = "One more member can fail.",
                                   .tone = model::Tone::kOk},
                      .facts = {.leader = "leader infra2 since 14 Dec",
                                .version = "3.6.12",
                                .alarms = "no alarms",
                                .database = "38 % of quota",
                                .backup = "backup 3 h ago",
                                .certificates = "TLS 212 d left",
                                .read = "last linearizable read 12 s ago"},
                      .at = at("2026-12-20T14:32:07Z")};
  cluster.current = {.reads = {.value = 1'840, .window = 30},
                     .writes = {.value = 312, .window = 30},
                     .read_latency = {.value = 0.0039, .window = 60},
                     .fsync = {.value = 0.0031, .window = 60}};
  cluster.members = {member("infra1", "8211f1d0f64f3269", "follower", 41,
                            {.db_size = 3.28 * kGigabyte,
                             .db_quota = 8.59 * kGigabyte,
                             .lag = 0,
                             .read = 0.0039,
                             .fsync = 0.0026,
                             .commit = 0.0058,
                             .peer = 0.0011,
                             .cpu = 0.31,
                             .memory = 1.92 * kGigabyte}),
                     member("infra2", "91bc3c398fb3c146", "leader", 41,
                            {.db_size = 3.30 * kGigabyte,
                             .db_quota = 8.59 * kGigabyte,
                             .lag = 0,
                             .read = 0.0034,
                             .fsync = 0.0029,
                             .commit = 0.0064,
                             .peer = 0.0012,
                             .cpu = 0.47,
                             .memory = 2.08 * kGigabyte}),
                     member("infra3", "fd422379fda50e48", "follower", 12,
                            {.db_size = 2.57 * kGigabyte,
                             .db_quota = 8.59 * kGigabyte,
                             .lag = 1,
                             .read = 0.0042,
                             .fsync = 0.0031,
                             .commit = 0.0069,
                             .peer = 0.0012,
                             .cpu = 0.29,
                             .memory = 1.88 * kGigabyte})};
  cluster.peers = {peers("infra1", {"·", "0.8", "1.1"}), peers("infra2", {"0.8", "·", "1.2"}),
                   peers("infra3", {"1.1", "1.2", "·"})};
  cluster.events = {{.at = at("2026-12-20T14:14:58Z"), .text = "Benchmark ended: no difference."},
                    {.at = at("2026-12-20T11:42:10Z"),
                     .tone = Tone::kGood,
                     .text = "infra3 is responding again."},
                    {.at = at("2026-12-19T09:41:00Z"),
                     .text = "The leader changed from infra1 to infra2.",
                     .mark = "leader changed"}};
  cluster.history = load(cluster.at);
  return {.clusters = {{.name = "prod-eu",
                        .quorum = cluster.quorum,
                        .tone = Tone::kGood,
                        .text = "healthy",
                        .version = "3.6.12"}},
          .cluster = cluster,
          .now = cluster.at};
}

Scene member_down() {
  auto scene = healthy();
  auto& cluster = scene.cluster;
  cluster.at = scene.now = at("2026-12-20T03:25:12Z");
  cluster.quorum.up = 2;
  cluster.headline = {.text = "One more failure stops the cluster.",
                      .impact = "Applications work. infra3 has been down since 03:08.",
                      .tone = model::Tone::kCritical};
  cluster.next = {.text = "Start infra3, and restart nothing else.",
                  .host = "10.20.3.14",
                  .command = "sudo systemctl start etcd",
                  .touches = "infra3 only"};
  auto& dead = cluster.members[2];
  dead.tone = Tone::kCritical;
  dead.state = "refused";
  dead.state_since = 17 * 60;
  dead.down = true;
  dead.values = {.db_size = dead.values.db_size, .db_quota = dead.values.db_quota};
  cluster.peers = {peers("infra1", {"·", "0.8", "down"}), peers("infra2", {"0.8", "·", "down"}),
                   peers("infra3", {"down", "down", "·"})};
  const auto went_down = at("2026-12-20T03:08:04Z");
  cluster.alerts = {{.id = "a1",
                     .incident = "i1",
                     .tone = Tone::kCritical,
                     .rule = "QuorumAtRisk",
                     .summary = "infra3 of prod-eu is down. One more failure stops the cluster.",
                     .since = went_down},
                    {.id = "a2",
                     .incident = "i1",
                     .tone = Tone::kWarning,
                     .rule = "MemberUnreachable",
                     .summary = "infra3 of prod-eu is down.",
                     .since = went_down}};
  cluster.events = {
      {.at = at("2026-12-20T03:23:04Z"),
       .tone = Tone::kCritical,
       .text = "QuorumAtRisk is critical now"},
      {.at = at("2026-12-20T03:10:04Z"), .tone = Tone::kWarning, .text = "MemberUnreachable fires"},
      {.at = went_down,
       .tone = Tone::kCritical,
       .text = "infra3 is unreachable (refused)",
       .mark = "infra3 went down"}};
  cluster.history = load(cluster.at);
  auto& up = cluster.history.metrics["up"].members["infra3"];
  auto& states = cluster.history.metrics["state_code"].members["infra3"];
  for (auto& point : up) {
    point.value = point.at < went_down ? 1 : 0;
    states.push_back({point.at, point.at < went_down ? 1.0 : 6.0});
  }
  cluster.history.metrics["probe_read_p99_seconds"].cluster =
      hour_before(cluster.at, 0.0044, 0.0178, went_down);
  cluster.current.read_latency.value = 0.0044;
  return scene;
}

}  // namespace etcdmon::top::testing_scenes
