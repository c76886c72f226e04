// startup/situation.hpp: what follows from the facts about all sites together, before any cause.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "startup/subject.hpp"

namespace etcdmon::startup {

/// The members of the cluster to which a subject belongs.
struct Census {
  /// Yes, or unknown: nothing can prove that a list is incomplete without completing it.
  Fact is_complete{};
  std::vector<model::MemberEntry> members{};  ///< empty unless it is complete
};

/// Sorts the sites into the subjects of the diagnosis and mere addresses, and answers the questions
/// that concern several subjects.
///
/// Lifetime: refers to `facts`.
class Situation {
 public:
  explicit Situation(const StartFacts& facts);

  const StartFacts& facts() const { return *facts_; }
  /// The members, and the installations that are meant to be members.
  const std::vector<Subject>& subjects() const { return subjects_; }
  /// The places that the user has named, and at which none of the subjects was found.
  const std::vector<OtherAddress>& addresses() const { return addresses_; }
  bool was_asked() const { return facts_->was_asked; }
  const std::string& run_with() const { return facts_->commands.run_with; }

  /// nullptr: none of the sites is known to have this peer URL.
  const Subject* at_peer_url(std::string_view url) const;
  /// nullptr: no subject is there, or it is unclear which one.
  const Subject* at(const MemberPlace& place) const;
  /// Another site that has just answered with a quorum, for the cluster that `subject` belongs to
  /// or is meant to join. nullptr: there is none, so its data may be the only copy.
  const Subject* quorum_for(const Subject& subject) const;
  /// The quorum that it would join if it started. Unlike quorum_for(), that need not have its data.
  const Subject* quorum_that_lists(const Subject& subject) const;
  /// Another site that has just answered with the list of that cluster, with or without a quorum.
  const Subject* lister_for(const Subject& subject) const;

  Census census_for(const Subject& subject) const;
  Fact is_only_member(const Subject& subject) const;
  /// The subjects that may be serving, although they have not said so.
  Subjects unasked() const;
  /// Yes if the census is complete, and the state of each member is known. Otherwise unknown.
  Fact were_all_asked(const Subject& subject) const;
  /// Whether it has been part of a working cluster, whatever its data directory has now.
  Fact had_data(const Subject& subject) const;
  /// The last revision that the cluster of `keeper` can have in common with a former member: its
  /// present one, or the one at which a log shows that it was forced.
  std::int64_t shared_revision(const Subject& subject, const Subject& keeper) const;
  /// Whether it is a former member with writes that the cluster of `keeper` never got, as after
  /// --force-new-cluster on a member that lagged.
  Fact has_unshared_writes(const Subject& subject, const Subject& keeper) const;

  /// Whether the members that serve have created their cluster again since `subject` last served.
  /// With the same settings, the new cluster has the ids of the old one, and its leader would
  /// overwrite the data of `subject`. No: neither their logs, their member list, a backup nor the
  /// monitor gives a sign of that.
  Fact is_older_than_quorum(const Subject& subject, const Subject& keeper) const;
  /// Whether it is known to have data that the cluster of `keeper` lacks, for any of these reasons.
  bool has_more_than(const Subject& subject, const Subject& keeper) const;
  /// The subjects whose database may have keys, even if they cannot start with it.
  Subjects with_database() const;

  /// What the newest backup and the monitor know of the cluster in which `subject` serves.
  std::vector<EarlierState> past_of(const Subject& subject) const;

  /// The command for the members that answer together with `quorum`; for nullptr, with its own
  /// endpoints, or else the user's.
  model::Command addressed(model::Command command, const Subject* quorum) const;
  /// Prints that.
  std::string own_command(model::Command command, const Subject* quorum = nullptr) const;

 private:
  void add_unanswered(const ClientAnswer& endpoint);
  Census census_of_empty_hosts() const;
  Fact is_older_by_logs(const Subject& subject, const Subject& keeper) const;
  Fact is_older_by_records(const Subject& subject, const Subject& keeper) const;

  const StartFacts* facts_;
  std::vector<Subject> subjects_;
  std::vector<OtherAddress> addresses_;
};

}  // namespace etcdmon::startup
