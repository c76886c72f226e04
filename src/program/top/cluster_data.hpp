// top/cluster_data.hpp: everything that the screen shows, without its layout.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "model/advice.hpp"
#include "model/headline.hpp"
#include "top/detail/history.hpp"

namespace etcdmon::top {

/// What a sign before a row says.
enum class Tone : std::uint8_t { kNone, kGood, kWarning, kCritical, kUnknown };

struct Quorum {
  int voters = 0;  ///< 0: not known
  int up = 0;
  int cut_off = 0;  ///< alive, but cut off from the leader; not part of `up`
};

/// Short texts; empty if there is nothing to say.
struct ClusterFacts {
  std::string leader;        ///< "leader infra2 since 14 Dec"
  std::string version;       ///< "3.6.12"
  std::string alarms;        ///< "no alarms"
  std::string database;      ///< "38 % of quota"
  std::string backup;        ///< "backup 3 h ago"
  std::string certificates;  ///< "TLS 212 d left"
  std::string read;          ///< "last linearizable read 12 s ago"
  std::string monitors{};    ///< "mon-1 active, mon-2 standby"; empty: there is one
  std::string rejected{};    ///< the rejected requests; empty: there are none
};

/// Sizes in bytes, times in seconds, `lag` in raft entries.
struct MemberValues {
  std::optional<double> db_size, db_quota, lag;
  std::optional<double> read, fsync, commit, peer;
  std::optional<double> cpu, memory;
};

struct MemberRow {
  std::string id;  ///< in hex
  std::string name;
  std::string role;
  std::string version;
  Tone tone = Tone::kUnknown;
  std::string state;                  ///< "up", "refused"
  std::optional<double> state_since;  ///< seconds
  bool down = false;
  MemberValues values;
  std::vector<std::pair<std::string, std::string>> details;
  /// The metrics, and "lag", that exceed a limit of the rules, with its severity; kNone: info.
  std::map<std::string, Tone, std::less<>> above_limit{};
};

struct PeerCell {
  std::string text;
  Tone tone = Tone::kNone;
  bool up = false;
};
struct PeerRow {
  std::string name;
  std::vector<PeerCell> cells;  ///< in the order of the rows
};

struct AlertRow {
  std::string id;
  std::string incident;  ///< id; empty: none
  Tone tone = Tone::kWarning;
  std::string rule;
  std::string summary;
  std::string detail;
  std::string comment;                ///< of the acknowledgement
  std::vector<std::string> notified;  ///< names of channels
  std::string not_notified{};         ///< why nobody was, as a sentence
  std::string acknowledged_by;        ///< empty: not acknowledged
  bool pending = false;
  bool is_folded = false;   ///< another alert leads its problem, or that has ended
  bool is_planned = false;  ///< a maintenance expects it, so it is not sent
  std::optional<WallTime> since;
  model::Advice next;
};

struct EventRow {
  WallTime at;
  Tone tone = Tone::kNone;
  std::string text;
  std::string mark;  ///< its label in charts; empty: charts do not show it
};

struct ClusterRow {
  std::string name;
  Quorum quorum;
  Tone tone = Tone::kUnknown;
  std::string text;
  std::string version;
};

/// The worst incident that is open.
struct IncidentStory {
  bool is_known = false;   ///< false: the monitor did not say whether there is one
  std::string id{};        ///< empty: there is none
  std::string headline{};  ///< both sentences, with their times
  std::string handling{};  ///< "ann is working on it: “Starting infra3 again.”"
  std::string cause{};     ///< empty: not known
  model::Advice next{};
  std::vector<EventRow> timeline{};  ///< the newest first
};

/// Texts, since values that are not known have one too.
struct MaintainedRow {
  std::string name, role, state, stopped, down, behind, version;
};

/// The maintenance that is planned or runs, or else the last one.
struct Maintenance {
  bool is_known = false;       ///< false: the monitor did not say whether there is one
  model::Headline headline{};  ///< with the times in its texts
  std::string about{};         ///< "by ann until 15:05: etcd 3.6.13. 2 of 3 members done."
  std::vector<MaintainedRow> members{};  ///< in the order of the work; empty: there is none
  std::vector<model::Advice> steps{};
  std::vector<std::string> unsent{};  ///< alerts that were not sent, the newest first
};

/// The number next to a chart.
struct CurrentValue {
  std::optional<double> value{};
  std::optional<double> window{};  ///< seconds
  bool is_failing = false;         ///< the requests that it counts are only attempts
  bool is_median = false;          ///< of probes that are too few for p99
};
struct CurrentValues {
  CurrentValue reads{}, writes{}, read_latency{}, fsync{};
};

struct ClusterData {
  std::string name;
  Quorum quorum;
  model::Headline headline;  ///< with the times in its texts
  std::string ended{};       ///< the problem that has just ended; empty: none
  ClusterFacts facts;
  std::string cause;  ///< why requests are slow, with the first evidence; empty: nothing is slow
  model::Advice next;
  std::vector<MemberRow> members;  ///< by name
  std::vector<PeerRow> peers;
  std::vector<AlertRow> alerts;  ///< in the order of their ranks
  std::vector<EventRow> events;  ///< the newest first
  IncidentStory incident{};
  Maintenance maintenance{};
  History history;
  CurrentValues current{};
  WallTime at;  ///< of the data, by the clock of the monitor
};

/// What a frame is made of.
struct Scene {
  std::vector<ClusterRow> clusters;  ///< those with problems first
  ClusterData cluster;
  WallTime now;               ///< local
  std::optional<double> age;  ///< seconds; set if the data is out of date
  std::string problem;        ///< why it is out of date
};

}  // namespace etcdmon::top
