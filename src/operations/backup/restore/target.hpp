// backup/restore/target.hpp: whether a cluster is still the one that a restore was planned for.
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/result.hpp"
#include "model/member.hpp"

namespace etcdmon::backup {

/// A cluster as a plan knows it.
struct TargetState {
  std::optional<ClusterId> id{};         ///< nullopt: no member has responded
  std::int64_t revision = 0;             ///< 0: it had no quorum
  std::vector<std::string> peer_urls{};  ///< one for each member, sorted

  bool operator==(const TargetState&) const = default;
};
std::vector<std::string> peer_urls_of(const std::vector<model::MemberEntry>& members);
/// "cdf818194e3a8c32/48211/http://a:2380,http://b:2380"; "any" for an unknown ID.
std::string to_string(const TargetState& state);
/// Errors: kInvalidArgument.
Result<TargetState> parse_target_state(std::string_view text);

/// What a server reports about itself and its cluster.
struct Sighting {
  std::string endpoint{};
  ClusterId id{};
  std::int64_t revision = 0;
  bool has_leader = false;
  std::vector<std::string> peer_urls{};  ///< see peer_urls_of()
  std::string version{};
};

struct Survey {
  std::vector<Sighting> sightings{};
  /// Why a server that runs did not report, such as a refused login. Empty: there is none.
  std::string denial{};
};

/// One state for each cluster and member list. A broken cluster can have several.
std::vector<TargetState> states_of(const Survey& survey);

struct ExpectedTarget {
  std::string cluster{};  ///< its name
  std::vector<TargetState> states{};
  /// The plan is for new hosts, so none of `states` should be found there.
  bool is_elsewhere = false;
  std::int64_t backup_revision = 0;  ///< 0: a rollback, which expects a working cluster
  std::string needed_release{};      ///< "3.7"; empty: any
};

struct TargetVerdict {
  enum class Outcome : std::uint8_t {
    kAsPlanned,
    kDiffers,  ///< the plan must not be used
    kMayWork,  ///< only a person can decide to replace its data
  };

  Outcome outcome = Outcome::kAsPlanned;
  std::string text{};  ///< whole sentences
};

struct BackupRecord;
struct CurrentMembers;

/// The endpoints may lead to another cluster, whose data the plan would replace.
/// Errors: kFailedPrecondition if the cluster that responds has data, but neither the ID nor a
/// member of the backup, and the user has not named the members.
Result<void> require_related(const BackupRecord& backup, const CurrentMembers& current);

/// A cluster that is down passes, and so does one that has started empty.
TargetVerdict judge_target(const ExpectedTarget& expected, const Survey& survey);

}  // namespace etcdmon::backup
