// etcdlog/start/situation.hpp: what follows from the facts about each site, before any cause.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "etcdlog/start/diagnosis.hpp"
#include "etcdlog/start/facts.hpp"

namespace etcdmon::etcdlog {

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
  bool is_in_trouble() const { return progress_ != Progress::kServing; }

  /// With which it last started. Empty: not set, or unknown.
  std::string setting(std::string_view name) const;
  /// With which it will start next.
  std::string next_setting(std::string_view name) const;
  PeerList initial_cluster() const { return parse_peer_list(next_setting("initial-cluster")); }
  /// The first one that it advertises.
  std::string peer_url() const;
  /// On its host, or in its container. Empty: unknown.
  std::string data_dir() const;
  /// For the commands of its distribution.
  distribution::Member as_member() const;

  /// none(): unknown, or it has no data.
  ClusterId cluster() const;
  MemberId id() const;
  /// The peer URLs of the members in its own data; empty: unknown.
  std::vector<std::string> known_peers() const;
  /// Whether it has a write-ahead log.
  std::optional<bool> has_data() const;
  /// True only if that is proven. A data directory alone proves neither this nor the opposite.
  bool has_no_keys() const;
  /// The scripts of Bitnami's image change the member list themselves, and may delete whatever is
  /// in the data directory.
  bool is_bitnami() const;
  bool has_address(std::string_view host) const;

  Evidence quote(std::string text) const { return {std::move(text), name_}; }

 private:
  Progress find_progress() const;

  const Site* site_;
  const Start* start_;
  const distribution::Distribution* run_by_;
  std::string name_;
  Progress progress_ = Progress::kUnknown;
};

using Subjects = std::vector<const Subject*>;

/// "m1", "m1 and m2", "m1, m2 and m3".
std::string names_of(const Subjects& subjects);

class Situation {
 public:
  /// Lifetime: refers to `facts`.
  explicit Situation(const StartFacts& facts);

  const std::vector<Subject>& subjects() const { return subjects_; }
  bool was_asked() const { return facts_->was_asked; }
  const std::string& run_with() const { return facts_->commands.run_with; }

  /// nullptr: none of the sites is known to have this peer URL.
  const Subject* at_peer_url(std::string_view url) const;
  /// Another site that has just answered with a quorum, for the cluster that `subject` belongs to
  /// or is meant to join. nullptr: there is none, so its data may be the only copy.
  const Subject* quorum_for(const Subject& subject) const;
  /// Whether every member of `list` is a site of which the log or the files were read.
  bool knows_all(const PeerList& list) const;

  /// `etcd-monitor COMMAND` for the members that answer together with `quorum`; for nullptr, with
  /// the user's endpoints.
  std::string own_command(std::string_view command, const Subject* quorum = nullptr) const;
  std::string own_command(std::string_view command,
                          const std::vector<std::string>& endpoints) const {
    return facts_->commands.run(command, endpoints);
  }

 private:
  const StartFacts* facts_;
  std::vector<Subject> subjects_;
};

/// Its entry in a member list, by its peer URL, else by its id, else by its name.
const model::MemberEntry* entry_of(const Subject& subject,
                                   const std::vector<model::MemberEntry>& members);
/// Whether the settings or the member list of one name the other.
bool are_meant_together(const Subject& a, const Subject& b);

}  // namespace etcdmon::etcdlog
