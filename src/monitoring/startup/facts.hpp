// startup/facts.hpp: everything that is known about members that may not have started.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distribution/distribution.hpp"
#include "model/command.hpp"
#include "model/known_cluster.hpp"
#include "startup/host_report.hpp"

namespace etcdmon::startup {

/// How a port answered this machine. The network between the members may differ.
/// Of several attempts, the one with the highest value says most.
enum class PortState : std::uint8_t {
  kUnknown,  ///< not asked, or not reached
  kRefuses,
  kSilent,   ///< it accepts connections, but does not answer
  kRejects,  ///< our certificate or login, or we reject its certificate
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
  std::optional<std::int64_t> keys{};  ///< at `revision`
  Fact has_v2_keys{};
  bool is_guess = false;  ///< nothing says that the member listens at `url`
  /// A revision that another member had served before this one answered with a lower one; else 0.
  std::int64_t missed_revision = 0;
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
  std::string named_as{};  ///< the user's endpoint or --host; empty: something else has led here
  std::vector<std::string> client_urls{};  ///< from member lists
  std::vector<ClusterId> listed_by{};      ///< the clusters that have answered with an entry for it
  bool is_only_address = false;  ///< a published port, or a second address of another site
  ClientAnswer client{};
  PeerPortAnswer peer{};
  /// `explain-log` has only its `starts`. If the host was not read, `unread` says why.
  HostReport report{};
};

/// The commands of this program that a fix needs, as the user would type them.
struct OwnCommands {
  /// Prints one with the user's settings.
  std::function<std::string(const model::Command& command)> run;
  std::string run_with{};        ///< the value of --run-with; empty: ssh
  bool has_certificate = false;  ///< the user's settings name a client certificate
};

/// The cluster as a backup or the monitor has seen it.
struct EarlierState {
  std::string backup{};  ///< its name; empty: this is what the monitor remembers
  ClusterId id{};
  std::vector<model::MemberEntry> members{};
  std::int64_t revision = 0;
  std::optional<std::int64_t> keys{};
  std::optional<WallTime> at{};
};

/// The monitor's alert DataLost. It outlasts what the monitor remembers of the earlier revision.
struct ReportedLoss {
  std::string summary{};
  WallTime since{};
};

struct StartFacts {
  std::vector<Site> sites{};
  /// For the sites whose reports do not say it.
  const distribution::Distribution* run_by = &distribution::unknown();
  /// False: there are only logs, so it is unknown which other members exist and work.
  bool was_asked = false;
  OwnCommands commands{};
  std::string first_endpoint{};
  model::KnownCluster known{};  ///< what the monitor remembers
  std::optional<WallTime> now{};
  std::optional<EarlierState> backup{};  ///< the newest one from before the members were asked
  std::optional<ReportedLoss> loss{};
  /// The user's endpoints at which no etcd has answered, even if their members have done so at
  /// another address.
  std::vector<ClientAnswer> unanswered{};
  bool is_rolled_back = false;  ///< the monitor's alert DataRolledBack fires
};

}  // namespace etcdmon::startup
