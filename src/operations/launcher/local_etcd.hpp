// launcher/local_etcd.hpp: starts a real etcd cluster on this machine, for `demo` and for tests.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "launcher/etcd_binary.hpp"
#include "launcher/etcdctl.hpp"

namespace etcdmon::launcher {

/// A cluster of etcd processes in a temporary folder. Members are numbered from 0 in the order of
/// their creation; a removed member keeps its number.
///
/// Threads:  the loop only; the members end with the thread that started them. Lifetime: the
/// destructor kills all members and removes the folder, unless it is kept. Must outlive its
/// coroutines. Errors:   kDeadlineExceeded: a condition was not met in time; kUnavailable: a member
/// ended while waiting for it (with failure_line()); otherwise etcdctl's message. Cancel: steps
/// that were started (a new member, a removal) are not undone.
class LocalEtcd {
 public:
  enum class Role { kVoter, kLearner };

  /// PEM files.
  struct Tls {
    std::string ca{};
    std::string cert{};  ///< of the members, for clients and for each other
    std::string key{};
    bool client_auth = false;   ///< members require client certificates
    bool peers = false;         ///< members also use TLS between each other
    std::string client_cert{};  ///< for etcdctl, if client_auth is set
    std::string client_key{};
  };

  struct Member {
    std::string name{};
    std::string client_url{};             ///< where it listens
    std::string advertised_client_url{};  ///< the URL that other members and clients learn
    std::string peer_url{};
    std::string advertised_peer_url{};
    std::string metrics_url{};  ///< of the additional plain listener; empty without it
    std::string data_dir{};
    std::string log_file{};
    bool removed = false;  ///< from the cluster
  };

  /// Address and command of a member.
  struct Place {
    std::string host = "127.0.0.1";
    std::uint16_t client_port = 0;  ///< 0: a free port of this machine
    std::uint16_t peer_port = 0;
    std::uint16_t metrics_port = 0;
    std::vector<std::string> command{};          ///< prefix of the command line: nsenter, strace
    std::map<std::string, std::string> flags{};  ///< in addition to the common flags
    std::optional<Tls> tls{};                    ///< replaces the common one
  };

  struct Options {
    EtcdBinary binary{};
    std::size_t members = 3;
    std::string parent_directory{};  ///< empty: the system's folder for temporary files
    bool keep = false;               ///< keep data and logs afterwards
    /// Further flags of etcd, without dashes: {"auto-compaction-retention", "1h"}.
    std::map<std::string, std::string> flags{};
    std::optional<Tls> tls{};
    std::chrono::milliseconds heartbeat{100};
    std::chrono::milliseconds election{1000};
    std::uint64_t quota_bytes = 0;  ///< 0: etcd's default
    bool metrics_listener = false;  ///< --listen-metrics-urls, with plain HTTP
    bool fsync = true;              ///< false: fast and unsafe, if the version supports it
    std::function<Place(std::size_t)> place{};  ///< empty: all members on 127.0.0.1
    /// Advertised instead of the real address: a proxy or a wrong address.
    std::function<std::string(const Member&)> advertise_client{};
    std::function<std::string(const Member&)> advertise_peer{};
    std::vector<std::string> ctl_command{};  ///< prefix of etcdctl's command line
    std::function<void(std::string_view)> progress{};
  };

  LocalEtcd(Executor executor, Options options);
  ~LocalEtcd();
  LocalEtcd(const LocalEtcd&) = delete;
  LocalEtcd& operator=(const LocalEtcd&) = delete;

  /// Starts all members and returns when each has joined and serves clients.
  Task<Result<void>> start(Deadline deadline);
  /// Sends SIGTERM to all at once, and SIGKILL after `grace`.
  Task<> stop_all(std::chrono::nanoseconds grace);

  std::size_t size() const;
  const Member& member(std::size_t i) const;
  std::string directory() const;  ///< empty before start()
  /// Client URLs of the members that were not removed, where they listen.
  std::vector<std::string> endpoints() const;
  bool running(std::size_t i);
  /// Process id, or 0. A process stopped by SIGSTOP counts as running.
  int pid(std::size_t i);

  /// Sends SIGKILL and waits until the process and its connections are gone.
  Task<> kill(std::size_t i);
  /// Sends SIGTERM, then SIGKILL after `grace`; waits until the process is gone.
  Task<> terminate(std::size_t i, std::chrono::nanoseconds grace);
  Result<void> stop(std::size_t i);  ///< SIGSTOP; blocks until it has stopped
  Result<void> cont(std::size_t i);  ///< SIGCONT
  /// Starts a member without waiting for it.
  Result<void> launch(std::size_t i);
  /// Waits until a started member has joined, which needs a quorum.
  Task<Result<void>> ready(std::size_t i, Deadline deadline);
  /// terminate() if it runs, then launch() and ready().
  Task<Result<void>> restart(std::size_t i, Deadline deadline);
  /// For its next start: another version or flag.
  void use_binary(std::size_t i, EtcdBinary binary);
  void set_flag(std::size_t i, std::string name, std::string value);

  /// Adds a member to the cluster and starts it. Waits until the cluster allows it (etcd requires 5
  /// s of stable connections). `name` empty: a generated name.
  Task<Result<std::size_t>> add_member(Role role, std::string name, Deadline deadline);
  Task<Result<void>> promote(std::size_t i, Deadline deadline);
  Task<Result<void>> remove_member(std::size_t i, Deadline deadline);
  Task<Result<std::vector<ListedMember>>> member_list(Deadline deadline);
  Task<Result<MemberId>> member_id(std::size_t i, Deadline deadline);
  /// The leader, according to the members that answer. kUnavailable: there is none.
  Task<Result<std::size_t>> leader(Deadline deadline);

  /// Sets root's password and enables authentication; etcdctl then logs in as root.
  Task<Result<void>> enable_auth(Secret root_password, Deadline deadline);

  /// Returns the output of `etcdctl ARGS`, sent to one member or to all that run (not stopped
  /// ones). If it fails: kUnknown with its message.
  Task<Result<std::string>> etcdctl(std::vector<std::string> args, std::string input,
                                    Deadline deadline);
  Task<Result<std::string>> etcdctl_at(std::size_t i, std::vector<std::string> args,
                                       std::string input, Deadline deadline);

 private:
  struct Slot;
  struct State;

  Result<void> add_slot(std::string name);
  std::string initial_cluster() const;
  std::vector<std::string> arguments(const Slot& slot) const;
  Task<Result<void>> start_once(Deadline deadline);
  Task<int> terminated(std::size_t i, std::chrono::nanoseconds grace);
  Result<void> set_suspended(std::size_t i, bool suspended);
  std::vector<std::string> answering();

  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::launcher
