// etcdlog/start/facts.hpp: everything that is known about members that may not have started.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distribution/distribution.hpp"
#include "etcdlog/start/host_report.hpp"
#include "model/member.hpp"

namespace etcdmon::etcdlog {

/// How a port answered this machine. The network between the members may differ.
enum class PortState : std::uint8_t {
  kUnknown,  ///< not asked, not reached, or we were rejected
  kRefuses,
  kSilent,  ///< it accepts connections, but does not answer
  kAnswers,
};

/// What a member says about its cluster, on either port. Members have their own opinions.
struct ClusterAnswer {
  std::string url{};
  PortState port = PortState::kUnknown;
  std::string error{};  ///< why it did not answer
  ClusterId cluster{};
  std::vector<model::MemberEntry> members{};
};

struct ClientAnswer : ClusterAnswer {
  MemberId member{};
  MemberId leader{};
  bool is_learner = false;
  bool has_quorum = false;  ///< it has just served a linearizable read
  std::int64_t revision = 0;
  std::optional<std::int64_t> keys{};
};

struct PeerPortAnswer : ClusterAnswer {
  bool has_wrong_scheme = false;
  std::vector<LinkError> certificate_faults{};  ///< of the certificate in the handshake
};

/// One installation of etcd. It need not be a member: it may never have been added, or belong to a
/// cluster of its own. So a site is known by where it is, and its ids are only facts about it.
struct Site {
  std::string host{};      ///< a machine, a pod's DNS name, or a service; empty: unknown
  std::string name{};      ///< from a member list or a file name; its own settings take precedence
  std::string peer_url{};  ///< from a member list
  ClientAnswer client{};
  PeerPortAnswer peer{};
  /// `explain-log` has only its `starts`. If the host was not read, `unread` says why.
  HostReport report{};
};

/// The commands of this program that a fix needs, as the user would type them.
struct OwnCommands {
  /// `etcd-monitor COMMAND` with the user's settings, for the cluster at `endpoints`. If that is
  /// empty, the user's endpoints apply.
  std::function<std::string(std::string_view command, std::span<const std::string> endpoints)> run;
  std::string run_with{};  ///< the value of --run-with; empty: ssh
};

struct StartFacts {
  std::vector<Site> sites{};
  /// For the sites whose reports do not say it.
  const distribution::Distribution* run_by = &distribution::unknown();
  /// False: there are only logs, so it is unknown which other members exist and work.
  bool was_asked = false;
  OwnCommands commands{};
};

}  // namespace etcdmon::etcdlog
