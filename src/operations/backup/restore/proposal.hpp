// backup/restore/proposal.hpp: what a restore creates, and what it loses. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/restore/current_members.hpp"
#include "backup/restore/source.hpp"
#include "backup/restore_plan.hpp"

namespace etcdmon::backup {

/// Data that could be restored.
struct RestoreCandidate {
  std::string name{};
  bool is_member = false;
  bool is_chosen = false;
  std::optional<WallTime> time{};
  std::optional<std::int64_t> revision{};
  std::optional<std::int64_t> keys{};
  std::string state{};
};

/// A survivor first, then the newest backups and the chosen one.
std::vector<RestoreCandidate> list_candidates(const RestoreSource& source,
                                              const CurrentMembers& current);

/// `taken_at`: the time of the source, formatted for the user; ignored if the time is unknown.
std::string describe_loss(const std::string& cluster, const RestoreSource& source,
                          const CurrentMembers& current, const std::string& taken_at);

/// The same for a restore on other hosts, at which nothing is lost. `purpose`: "Restore a copy of".
std::string describe_copy(std::string_view purpose, const std::string& cluster,
                          const RestoreSource& source, const std::string& taken_at);

/// Adds the file, the members, the etcd version and the last revision to the user's `options`. For
/// a rehearsal, it adds the members of all backups to the real cluster.
RestorePlanOptions complete_options(RestorePlanOptions options, const RestoreSource& source,
                                    const CurrentMembers& current);

/// The notes about the data and the members, followed by those of `plan`.
std::vector<std::string> restore_notes(const RestoreSource& source, const CurrentMembers& current,
                                       const RestorePlan& plan);

}  // namespace etcdmon::backup
