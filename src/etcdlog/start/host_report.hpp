// etcdlog/start/host_report.hpp: what the scripts in backup/inspect found out about a member.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "distribution/distribution.hpp"
#include "etcdlog/start/start_log.hpp"

namespace etcdmon::etcdlog {

/// Where a setting is written, and in which form.
struct SettingPlace {
  enum class Form : std::uint8_t { kFlag, kVariable, kYaml };
  Form form = Form::kFlag;
  std::string file{};  ///< empty: unknown, or a container's
};

struct HostProcess {
  std::string address{};  ///< at which it listens
  std::string pid{};
  std::string name{};
  std::string service{};  ///< of systemd; empty: none
};

struct FileOwner {
  std::string user;
  std::string mode;  ///< "600"
};

/// The scripts print one fact on each line: a word, which each field names here, and its value.
/// What they could not read is missing, and must not be taken for its opposite. All texts are
/// printable.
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
  int restarts = 0;                   ///< by systemd, the kubelet or Docker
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

  std::string data{};             ///< its data directory; on a host, as the host sees it
  std::string wal_dir{};          ///< `wal-dir`; empty: inside `data`
  bool lacks_volume = false;      ///< `volume none`: the data ends with the container
  std::string unmounted{};        ///< a mount point of /etc/fstab that should hold `data`
  Files files = Files::kUnknown;  ///< `files none|no-wal|wal`: whether `member` exists, and has one
  std::optional<std::uint64_t> db_bytes{};    ///< `db-bytes`
  std::optional<std::uint64_t> free_bytes{};  ///< `free-kb`
  std::vector<std::string> large_files{};     ///< `large-file BYTES PATH`, outside `member`
  std::vector<std::string> other_data{};      ///< `other-data`: directories with its peer URL
  std::map<std::string, FileOwner, std::less<>> owners{};  ///< `owner USER MODE PATH`
  std::vector<HostProcess> locks{};                        ///< `lock PID NAME SERVICE`, of its db

  std::vector<std::string> addresses{};  ///< `address`
  std::vector<HostProcess> listeners{};  ///< `listener ADDRESS PID NAME SERVICE`

  std::vector<Start> starts{};  ///< from the lines `log`
};

/// Ignores other lines, such as the banner of a login. `now` completes times without a year.
HostReport read_host_report(std::string_view text, WallTime now);

}  // namespace etcdmon::etcdlog
