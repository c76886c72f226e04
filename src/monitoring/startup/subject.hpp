// startup/subject.hpp: what follows from the facts about one site.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "distribution/installation.hpp"
#include "startup/diagnosis.hpp"
#include "startup/facts.hpp"

namespace etcdmon::startup {

/// A site with one answer to each question that several of its facts bear on. What it answers now
/// outweighs its log, and its log outweighs its files, which may have been edited since.
///
/// Lifetime: refers to the site.
class Subject {
 public:
  Subject(const Site& site, const distribution::Distribution& usual);

  const Site& site() const { return *site_; }
  const HostReport& report() const { return site_->report; }
  /// The start that shows the problem: the last one, unless it is only the next round of a loop.
  const Start& start() const { return *start_; }
  const distribution::Distribution& run_by() const { return *run_by_; }
  const std::string& name() const { return name_; }
  Progress progress() const { return progress_; }
  bool is_running() const { return progress_ > Progress::kDown; }
  bool is_serving() const { return progress_ == Progress::kServing; }
  bool is_in_trouble() const { return progress_ < Progress::kUnasked; }
  /// False: it may be serving, although it has not told this machine.
  bool was_asked() const;

  /// With which it last started. Empty: not set, or unknown.
  std::string setting(std::string_view name) const;
  /// With which it will start next.
  std::string next_setting(std::string_view name) const;
  PeerList initial_cluster() const { return parse_peer_list(next_setting("initial-cluster")); }
  /// The first one that it advertises.
  std::string peer_url() const;
  /// On its host, or in its container. Empty: unknown.
  std::string data_dir() const;
  distribution::Installation installation() const;

  /// none(): unknown, or it has no data.
  ClusterId cluster() const;
  MemberId id() const;
  /// The peer URLs of the members that it has answered with or logged; empty: unknown.
  std::vector<std::string> known_peers() const;
  /// The list that it has just answered with, on either port; empty: none.
  const std::vector<model::MemberEntry>& answered_members() const;
  /// Its present one, or else that of its last start. The real one may be higher.
  std::optional<std::int64_t> revision() const;
  /// The same, or that in its database if the member stays down and that one is higher.
  std::optional<std::int64_t> stored_revision() const;
  /// Whether revision() is more than a lower bound: the member has just answered with it, or has
  /// read it from its database and has not been part of a quorum since.
  bool is_revision_exact() const;

  /// Whether the directory that it uses has a write-ahead log.
  Fact has_data() const;
  /// In the v2 store too. A data directory alone proves neither this nor the opposite.
  Fact has_keys() const;
  /// Whether the volume that should hold its data is mounted.
  Fact is_mounted() const;
  /// Whether its host has its data in a directory or volume that it does not use.
  Fact has_other_data() const;
  /// Whether something ends it soon after each start, and starts it again.
  Fact is_restarted_repeatedly() const;
  /// The scripts of Bitnami's image change the member list themselves, and may delete whatever is
  /// in the data directory.
  bool is_bitnami() const;
  bool has_address(std::string_view host) const;

  Evidence quote(std::string text) const { return {std::move(text), name_}; }

 private:
  Progress find_progress() const;
  Fact has_v3_keys() const;

  const Site* site_;
  const Start* start_;
  const distribution::Distribution* run_by_;
  std::string name_;
  Progress progress_ = Progress::kUnknown;
};

using Subjects = std::vector<const Subject*>;

/// "m1", "m1 and m2", "m1, m2 and m3".
std::string names_of(const Subjects& subjects);

/// Its entry in a member list, by its peer URL, else by its id, else by its name.
const model::MemberEntry* entry_of(const Subject& subject,
                                   const std::vector<model::MemberEntry>& members);
/// Whether the settings or the member list of one name the other.
bool are_meant_together(const Subject& a, const Subject& b);

}  // namespace etcdmon::startup
