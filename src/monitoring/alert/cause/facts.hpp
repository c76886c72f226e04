// alert/cause/facts.hpp: the facts about a cluster that decide what to do next.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/cause/observations.hpp"
#include "alert/cause/space_plan.hpp"
#include "alert/rules/circumstances.hpp"
#include "distribution/distribution.hpp"
#include "model/advice.hpp"
#include "model/diagnosis.hpp"
#include "model/observation.hpp"
#include "model/rejections.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {

struct AdvisedMember {
  MemberId id;
  std::string name;  ///< printable; its id if it has no name
  std::string host;  ///< its machine: "10.0.0.3"; `name` if no address is known
  std::string url;   ///< where it answers clients
  std::string metrics_url;
  std::vector<std::string> peer_urls;
  model::Reach reach = model::Reach::kUnknown;
  model::MemberState state{};
  Cause cause = Cause::kNone;
  bool voter = true;
  bool leader = false;
  bool claims_leadership = false;  ///< by its own answer
  bool runs = false;               ///< it answers the monitor, or its peers reach it
  bool is_undecided = false;       ///< only the monitor is known to have lost it
  bool advertises_url = true;      ///< false: `url` is a published port, or the host of a peer URL
  bool has_other_data = false;     ///< its hash or its revision differs
  bool waits_for_leader = false;   ///< see Measurements::waits_for_leader()
  /// Why it keeps dropping out, if it does; without the evidence.
  model::Diagnosis flaps_because{};
  bool stopped_while_full = false;  ///< its process has ended since the NOSPACE alarm was raised
  bool stays_away = false;          ///< its host has not answered for about a minute
  bool may_be_lost = false;  ///< its host has not answered for an hour: it may never come back
  /// Why new connections to it fail, if they do.
  Cause new_connection = Cause::kNone;

  bool operator==(const AdvisedMember&) const = default;
};

/// The live keys that take up most of a nearly full database.
struct Filling {
  std::string prefix{};  ///< "/registry/events/payments/"; empty: unknown, or there is none
  std::string text{};    ///< a sentence with its size, and who writes it
  /// Instead, if old revisions fill it: a sentence on who has written most of the last ones.
  std::string last_writes{};
  std::string last_written{};  ///< the group of keys that this sentence names
  /// What the monitor does when the database is full. A command replaces the manual steps.
  model::Advice repair{};
  std::int64_t live_bytes = 0;  ///< see SpaceFacts
  /// The keys were read, and take up only a small part of the space in use.
  bool are_keys_small = false;

  bool operator==(const Filling&) const = default;
};

struct LossFacts {
  /// The rule that reports the loss while data is at risk (see Verdict); otherwise empty.
  std::string_view rule{};
  std::string id{};
  bool is_suspected = false;  ///< as RuleInput::is_loss_suspected
  /// How to get the data back, if the cluster has lost it. No text: the backups are unknown.
  std::optional<model::Advice> recovery{};

  bool operator==(const LossFacts&) const = default;
};

struct AdviceFacts {
  std::string cluster;
  ClusterId cluster_id{};              ///< none(): unknown
  std::vector<AdvisedMember> members;  ///< by name
  std::vector<std::string> endpoints;  ///< configured: for commands while no member is known
  int voters = 0;
  int quorum_size = 0;
  std::optional<bool> has_quorum;
  bool corrupt = false;                 ///< the alarm CORRUPT is active
  bool is_corruption_repaired = false;  ///< since that alarm, all voters had the same hash
  std::vector<std::pair<MemberId, MemberId>> cut_links;
  std::vector<std::string> tls_faults;  ///< endpoints at which TLS fails
  /// Endpoints at which etcd may be stopped, starting or hung.
  std::vector<std::string> dead_endpoints{};
  model::PeerFindingsPtr peer_findings{};
  std::vector<std::string> grpc_proxies;  ///< endpoints at which etcd's gRPC proxy answers
  /// Endpoints, and names of members, that fail because of a setting, each with its fix.
  std::vector<std::pair<std::string, std::string>> endpoint_fixes{};
  std::string login_fix{};  ///< the same for a login that fails
  /// One server of each second cluster that has the id of this one; only name and URL are known.
  std::vector<AdvisedMember> rivals{};
  /// The same for each of several clusters with different ids, including this one.
  std::vector<AdvisedMember> clusters{};
  Filling filling{};
  SpacePlan space{};
  LossFacts loss{};
  /// Why requests are slow or hang, without its evidence, which changes all the time.
  model::Diagnosis cause{};
  std::vector<model::Diagnosis> stated{};  ///< see stated_causes()
  SideObservations observations{};         ///< see observe()
  std::vector<ReportedKeys> growing{};     ///< as in Circumstances
  /// While RequestsRejected is found: the reason, and the member that rejects most.
  std::optional<std::pair<model::RejectionReason, MemberId>> rejection{};
  bool never_compacted = false;
  bool has_few_old_revisions = false;  ///< about one for each key, or fewer
  const distribution::Distribution* run_by = &distribution::unknown();  ///< never null

  /// The first member whose `field` has this value; nullptr: there is none.
  template <class Value>
  const AdvisedMember* find_member(Value AdvisedMember::* field, const Value& value) const {
    const auto found = std::ranges::find(members, value, field);
    return found == members.end() ? nullptr : &*found;
  }
  /// No step may start, wipe or replace a member before its data is copied.
  bool protects_data() const { return !loss.rule.empty() || loss.is_suspected; }
  /// The leader, or else any member that runs; nullptr: none does.
  const AdvisedMember* leader_or_running() const {
    const auto* const leader = find_member(&AdvisedMember::leader, true);
    return leader != nullptr ? leader : find_member(&AdvisedMember::runs, true);
  }

  bool operator==(const AdviceFacts&) const = default;
};

AdviceFacts advice_facts(const model::Observation& seen, const model::Assessment& assessment);

/// The revision up to which every voter has applied the log; 0: unknown.
std::int64_t common_revision(const model::Observation& seen);

}  // namespace etcdmon::alert
