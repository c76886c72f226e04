// startup/host_report.hpp: what the scripts in distribution/inspect found out about a member.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "distribution/distribution.hpp"
#include "etcdlog/start/start_log.hpp"
#include "model/member.hpp"
#include "startup/diagnosis.hpp"

namespace etcdmon::startup {

enum class Source : std::uint8_t {
  kNone,
  kAnswer,   ///< of etcd, just now
  kFile,     ///< on the member's host
  kRuntime,  ///< systemd, the kubelet or Docker
  kLog,      ///< shows only what its level, its output and its rotation let through
  kSetting,  ///< what a member is told, which it may ignore after its first start
  kMemory,   ///< what the monitor has seen earlier
};

/// An answer that is yes, no or unknown, and where it comes from.
/// What was not found out is neither yes nor no. A Fact does not convert to `bool`, so whoever uses
/// one has to say what happens if it is unknown.
class Fact {
 public:
  /// Unknown.
  constexpr Fact() = default;
  constexpr Fact(bool value, Source source) : value_(value), source_(source) {}
  static constexpr Fact yes(Source source) { return {true, source}; }
  static constexpr Fact no(Source source) { return {false, source}; }

  constexpr bool is_known() const { return source_ != Source::kNone; }
  constexpr bool is_yes() const { return is_known() && value_; }
  constexpr bool is_no() const { return is_known() && !value_; }
  constexpr Source source() const { return source_; }

  constexpr Fact negated() const { return {!value_, source_}; }
  /// The weaker evidence counts only if this is unknown.
  constexpr Fact or_else(Fact weaker) const { return is_known() ? *this : weaker; }

 private:
  bool value_ = false;
  Source source_ = Source::kNone;
};

/// No if either is no. Otherwise unknown if either is unknown.
constexpr Fact both(Fact a, Fact b) {
  return a.is_no() || (!a.is_known() && !b.is_no()) ? a : b;
}

/// Yes if either is yes. Otherwise unknown if either is unknown.
constexpr Fact either(Fact a, Fact b) {
  return both(a.negated(), b.negated()).negated();
}

/// Continues "according to ".
constexpr std::string_view describe(Source source) {
  switch (source) {
    case Source::kAnswer:
      return "etcd's answer";
    case Source::kFile:
      return "its files";
    case Source::kRuntime:
      return "what runs it";
    case Source::kLog:
      return "its log";
    case Source::kSetting:
      return "its settings";
    case Source::kMemory:
      return "the monitor's records";
    case Source::kNone:
      break;
  }
  return "nothing";
}

// etcdlog reads the starts and their settings.
using etcdlog::Ending;
using etcdlog::LinkError;
using etcdlog::ListedPeer;
using etcdlog::PeerList;
using etcdlog::Settings;
using etcdlog::Start;

using etcdlog::are_same_peers;
using etcdlog::host_in;
using etcdlog::is_loopback_host;
using etcdlog::parse_peer_list;
using etcdlog::port_in;
using etcdlog::split_urls;

/// Where a setting is written, and in which form.
struct SettingPlace {
  using Form = SettingForm;
  Form form = Form::kFlag;
  std::string file{};  ///< empty: unknown, or a container's
};

struct HostProcess {
  std::string address{};  ///< at which it listens
  std::string pid{};
  std::string name{};
  std::string service{};  ///< of systemd; empty: none
};

struct PublishedPort {
  std::string inside;   ///< "2379/tcp"
  std::string port;     ///< of the host
  std::string address;  ///< of the host; "0.0.0.0": all
};

struct FileOwner {
  std::string user;
  std::string mode;  ///< "600"
};

/// The scripts print one fact on each line: a word, which each field names here, and its value.
/// What they could not read is missing, and must not be taken for its opposite. All texts are
/// printable.
// lint: allow(members): one for each line that report_host.sh prints
struct HostReport {
  enum class State : std::uint8_t { kUnknown, kRunning, kStopped, kMissing };
  enum class Files : std::uint8_t { kUnknown, kNone, kNoWal, kWal };

  bool is_complete = false;                                             ///< `end`
  const distribution::Distribution* run_by = &distribution::unknown();  ///< `kind NAME`
  bool is_local = false;  ///< `local`: the host is the machine on which this program runs
  std::string hostname{};
  std::string absent{};               ///< why the host has no etcd; empty: it has one
  std::vector<std::string> unread{};  ///< "its log: no permission"
  std::string service{};              ///< of systemd
  State state = State::kUnknown;      ///< `state running|stopped|missing`; missing: no container
  std::optional<int> restarts{};      ///< by systemd, the kubelet or Docker
  std::string ended{};                ///< their word for the last exit: "OOMKilled"
  std::string waiting{};              ///< `waiting REASON MESSAGE`: why they do not start it
  std::string waiting_message{};      ///< may be empty
  std::vector<std::string> events{};  ///< `event`: of the kubelet and the kernel
  std::string policy{};               ///< a StatefulSet's podManagementPolicy
  std::string user{};                 ///< as which etcd runs
  std::string memory_limit{};         ///< `memory-limit`
  Settings settings{};                ///< `setting NAME VALUE`: for the next start
  std::optional<SettingPlace> default_place{};                ///< `default-place FORM FILE`
  std::map<std::string, SettingPlace, std::less<>> places{};  ///< `place NAME FORM FILE`
  std::vector<std::string> manifest_copies{};  ///< `manifest-copy`: beside a static pod's own

  std::string data{};             ///< its data directory; on a host, as the host sees it
  std::string wal_dir{};          ///< `wal-dir`; empty: inside `data`
  Fact has_volume{};              ///< `volume kept|none|unneeded`: the data outlasts the container
  Fact is_mounted{};              ///< `mounted yes`, or `mounted no MOUNT_POINT`
  std::string unmounted{};        ///< that mount point, which should hold `data`
  std::string mount_unit{};       ///< `mount-unit`, which mounts it; empty: /etc/fstab does
  Files files = Files::kUnknown;  ///< `files none|no-wal|wal`: whether `member` exists, and has one
  std::optional<std::uint64_t> db_bytes{};    ///< `db-bytes`
  std::optional<std::int64_t> db_revision{};  ///< `db-revision`: the last one in its database
  std::optional<std::uint64_t> free_bytes{};  ///< `free-kb`
  std::vector<std::string> large_files{};     ///< `large-file BYTES PATH`, outside `member`
  Fact has_other_data{};                      ///< `other-data none|DIRECTORY`
  std::vector<std::string> other_data{};      ///< the directories or volumes with its peer URL
  std::vector<std::string> other_volumes{};   ///< `other-volume`: they may have its data
  Fact has_v2_keys{};                         ///< `v2-keys yes|no`
  Fact has_db_members{};                      ///< `db-members none|JSON`
  std::vector<model::MemberEntry> db_members{};
  std::vector<model::MemberEntry> db_hints{};  ///< `db-hints JSON`: present or former members
  Fact owns_data{};                            ///< `owned yes|no`: by `user`, with `member`
  std::vector<std::string> closed{};           ///< `closed`: directories that `user` may not enter
  std::map<std::string, FileOwner, std::less<>> owners{};  ///< `owner USER MODE PATH`
  std::vector<HostProcess> locks{};                        ///< `lock PID NAME SERVICE`, of its db

  std::vector<std::string> addresses{};            ///< `address`
  std::vector<HostProcess> listeners{};            ///< `listener ADDRESS PID NAME SERVICE`
  std::vector<PublishedPort> published{};          ///< `published PORT/tcp HOST_PORT HOST_ADDRESS`
  std::vector<std::string> container_addresses{};  ///< `container-address`

  /// From the lines `log`. If etcd logs to a file, the lines `journal` have how it ended.
  std::vector<Start> starts{};
  std::string text{};  ///< all lines, for a recording; may contain secrets
};

/// Ignores other lines, such as the banner of a login. `now` completes times without a year.
HostReport read_host_report(std::string_view text, WallTime now);

}  // namespace etcdmon::startup
