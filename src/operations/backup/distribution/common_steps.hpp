// backup/distribution/common_steps.hpp: steps that several distributions share.
#pragma once

#include <functional>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "backup/distribution/distribution.hpp"

namespace etcdmon::backup {

/// The address at which the monitor reaches the member's host: "10.0.0.1", "fd00::1".
std::string host_of(const model::MemberEntry& member);
/// Path of the snapshot on the hosts.
std::string copy_of(const PlanFacts& facts);

std::vector<std::string> concatenated(std::initializer_list<std::vector<std::string>> parts);

using LinesOfMember = std::function<std::vector<std::string>(const model::MemberEntry&)>;
/// The commands for each of the members.
std::vector<PlanCommands> on_each(std::span<const model::MemberEntry> members,
                                  const LinesOfMember& lines);

/// A line that prints `message` and fails unless `condition` holds.
std::string require(std::string_view condition, std::string_view message);
/// `source`: "util-linux".
std::string require_program(std::string_view program, std::string_view source);
/// A line that fails unless `file` is the backup.
std::string check_hash(const PlanFacts& facts, const std::string& file);
/// For procedures that replace the main etcd of Kubernetes. Errors: kFailedPrecondition.
Result<void> require_main_etcd(const PlanFacts& facts, std::string_view distribution);

/// The step that runs a script of distribution/inspect for each member.
PlanStep inspection_step(std::vector<PlanCommands> commands);
/// Copies the snapshot to the hosts of these members.
PlanStep copy_step(const PlanFacts& facts, std::span<const model::MemberEntry> members);

/// What the restore does to the revision, and what clients must do.
std::string about_revision(const PlanFacts& facts, const std::string& program);
/// For RestorePlan::clients.
std::string about_clients(const PlanFacts& facts);
/// Creates the data of a member from `file`. `directory`: a word for the shell.
std::string restore_command(const PlanFacts& facts, const std::string& program,
                            const model::MemberEntry& member, const std::string& file,
                            const std::string& directory);
/// A line that fails unless `program` belongs to the release of the cluster, or to the next one.
std::string require_release(const PlanFacts& facts, const std::string& program);
/// A condition that waits up to `seconds` for `condition`.
std::string wait_until(std::string_view condition, int seconds);

/// The ID that restore_command() gives the member. nullopt: this system does not allow SHA-1.
std::optional<MemberId> restored_id(const PlanFacts& facts, const model::MemberEntry& member);

/// What the restored cluster must have.
struct Expected {
  std::int64_t revision = 0;
  std::optional<ClusterId> cluster_id{};  ///< nullopt: the procedure chooses it
};
/// If the plan runs restore_command() for every member.
Expected expected_after_prepare(const PlanFacts& facts);
PlanStep check_step(const PlanFacts& facts, const Expected& expected, const std::string& why = {});
/// The copies contain all data of the cluster.
PlanStep delete_copies_step(const PlanFacts& facts, std::span<const model::MemberEntry> members);
/// Waits for the cluster after a rollback.
PlanStep check_rollback_step(const PlanFacts& facts);

/// Whether the restore programs of this release have --bump-revision.
bool can_raise_revision(const std::string& etcd_version);
/// True for 3.4 and earlier, if `minor` is 5.
bool is_before(const std::string& etcd_version, int minor);

}  // namespace etcdmon::backup
