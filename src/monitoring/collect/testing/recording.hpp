// collect/testing/recording.hpp: for tests: what the members of a real cluster answered before,
// during and after a fault. tests/data/recordings/README.md lists the recordings.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/member.hpp"

namespace etcdmon::collect::test {

/// When recordings begin.
inline constexpr SteadyTime kRecordingStart{std::chrono::seconds(1'000)};

template <class T>
struct RecordedAnswer {
  SteadyTime at;
  std::optional<T> value;  ///< nullopt: the connection was refused
};

struct RecordedMember {
  std::string name;
  std::string url;  ///< the client URL that it advertises at first
  std::vector<RecordedAnswer<model::StatusSample>> status;    ///< each second
  std::vector<RecordedAnswer<std::string>> pages;             ///< of /metrics, each 2 s
  std::vector<RecordedAnswer<model::MemberListPtr>> members;  ///< its member list, each 5 s
};

/// Something that was done to the cluster.
struct RecordedEvent {
  SteadyTime at;
  std::string text;  ///< "m0 and m1 are cut off from one another", "healed"
};

struct Recording {
  std::vector<RecordedMember> members;
  std::vector<RecordedEvent> events;
  SteadyTime end;
  WallTime start_wall;

  /// The time of the first event whose text contains `text`. Throws if there is none.
  SteadyTime time_of(std::string_view text) const;
};

/// `name` is that of the file without ".txt.gz". Throws if it cannot be read.
Recording load_recording(const std::string& name);

}  // namespace etcdmon::collect::test
