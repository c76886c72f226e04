// etcdlog/start/start_log.hpp: what a member's log says about each of its last starts.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "etcdlog/known_message.hpp"
#include "etcdlog/line.hpp"
#include "etcdlog/rejections.hpp"
#include "etcdlog/start/settings.hpp"
#include "model/peer_fault.hpp"

namespace etcdmon::etcdlog {

/// The latest error in the traffic with one peer. A fault of a certificate concerns that of the
/// peer.
struct LinkError {
  model::PeerFault fault{};
  MemberId peer{};      ///< none(): only `url` is known
  std::string url{};    ///< for a connection that the peer opened, only its address
  std::string quote{};  ///< printable
  std::optional<WallTime> at{};
  /// Its connection was rejected, and it did not retry as a running member would.
  bool is_of_visitor = false;
};

/// Who ended a process that did not fail by itself.
enum class Ending : std::uint8_t {
  kNone,
  kExited,     ///< it is gone, and the log does not say why
  kSignal,     ///< SIGTERM or SIGKILL
  kRequested,  ///< by `systemctl stop` or `restart`
  kTimedOut,   ///< by systemd, because it was not ready in time
  kOutOfMemory,
};

/// One life of a member's process. Its fields are empty or nullopt where the log does not show
/// them: a process may end at any line, and the lines at hand may begin in the middle.
struct Start {
  std::optional<WallTime> first{}, last{};
  bool has_beginning = false;

  Settings settings{};
  bool uses_variables = false;  ///< its name or member list came from the environment
  std::string version{};
  bool reads_config_file = false;  ///< etcd then ignores all flags and variables
  bool is_bitnami = false;         ///< Bitnami's scripts ran before etcd
  bool hides_log = false;          ///< they run etcd in the background, without its log

  std::optional<bool> had_data{};  ///< it found a write-ahead log
  ClusterId cluster{};
  MemberId member{};
  std::map<MemberId, std::string> peer_urls{};  ///< of all members that it knows, itself included
  /// The last index of its raft log; nullopt also if a snapshot precedes that log.
  std::optional<std::uint64_t> whole_log{};
  std::optional<std::int64_t> revision{};  ///< of its database, when it was opened

  bool was_ready = false;  ///< it has served clients
  std::optional<WallTime> ready_at{};
  std::optional<bool> has_leader{};  ///< at the end
  bool could_not_join = false;       ///< it has given up waiting for a quorum at least once
  bool waits_for_lock = false;
  std::vector<LinkError> links{};
  Rejections rejections{};
  ClusterId other_cluster{};  ///< of a peer that it rejected for that reason

  std::string failure{};        ///< the line with which it gave up, without escapes; never printed
  std::string failure_quote{};  ///< printable
  const KnownMessage* failure_message = nullptr;
  std::string last_error{};  ///< printable; of a line that did not end the process
  Ending ending = Ending::kNone;
  std::string ending_quote{};  ///< printable; the line that shows it

  bool has_failed() const { return !failure.empty(); }
  bool failed_with(std::string_view text) const { return failure.find(text) != std::string::npos; }
  /// It has found no data, and has not failed before it could create new data.
  bool began_empty() const { return had_data == false && !(has_failed() && member.none()); }
  /// It has loaded its data, and needs other members to get further.
  bool waits_for_peers() const;
};

/// Divides the log of one member into starts. It keeps the last ones, the last that began empty and
/// the last that served. Its memory does not depend on the length of the log.
class StartLog {
 public:
  static constexpr std::size_t kMostStarts = 8;
  /// A line that separates two logs of which each is one start.
  static constexpr std::string_view kSeparator = "-- start --";

  /// The following lines are from another file, which may be older than the previous one.
  void begin_file();
  /// `at`: of this line, or of the last one that had a time.
  void add(const LogLine& line, std::optional<WallTime> at);
  /// The oldest first.
  std::vector<Start> starts() const;

 private:
  void begin_start();

  std::vector<Start> starts_;
  std::string last_words_;        ///< the last line that a service has written to the journal
  bool is_open_ = false;          ///< lines belong to the last of `starts_`
  bool has_settings_ = false;     ///< the last start has logged its settings
  bool is_past_opening_ = false;  ///< a line that opens a start now belongs to the next one
};

}  // namespace etcdmon::etcdlog
