// backup/restore/cluster_check.hpp: whether a restored cluster has the data of the backup. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "etcd/cluster_state.hpp"

namespace etcdmon::backup {

struct ExpectedCluster {
  std::int64_t revision = 0;
  std::int64_t keys = 0;                  ///< at that revision
  std::optional<ClusterId> cluster_id{};  ///< nullopt: any
};

struct KeyCount {
  ClusterId cluster_id{};
  std::int64_t revision = 0;  ///< the current one
  std::int64_t keys = 0;
};

struct RestoreVerdict {
  enum class Outcome : std::uint8_t { kPassed, kFailed, kUnknown };

  Outcome outcome = Outcome::kPassed;
  std::string text{};             ///< whole sentences
  bool has_equal_hashes = false;  ///< they were compared on all members

  bool has_failed() const { return outcome == Outcome::kFailed; }
  /// Appends a later step. A step that has passed does not change the outcome.
  void add(const RestoreVerdict& step);
};

// The steps of the check, in their order. An error means that it is too early to tell; nullopt
// means that the comparison continues.

/// Compares the cluster id and the current revision.
std::optional<RestoreVerdict> judge_identity(const ExpectedCluster& expected, const KeyCount& now);
Result<void> require_all_voters(const etcd::ClusterState& state);
/// `then`: counted at the expected revision.
Result<RestoreVerdict> judge_key_count(const ExpectedCluster& expected, const KeyCount& now,
                                       const Result<KeyCount>& then);

/// A hash that cannot be compared does not fail the check.
RestoreVerdict hash_not_compared(const std::string& why);
std::optional<RestoreVerdict> judge_hash_revision(std::int64_t of_file, std::int64_t expected);
/// `error`: of a member's HashKV call.
Result<RestoreVerdict> judge_hash_error(const Error& error);
std::optional<RestoreVerdict> judge_member_hash(const etcd::MemberState& member, std::uint32_t hash,
                                                const Result<std::uint32_t>& of_file);

/// A restore gives the members new ids, so the alarms from the backup are those of other members.
std::vector<model::AlarmEntry> alarms_from_backup(const etcd::ClusterState& state);
/// `write`: the result of a write request after those alarms were disarmed.
Result<RestoreVerdict> judge_quota(const Result<void>& write, bool has_disarmed);

/// For a restored cluster that serves the v2 API, whether or not clients have written keys again.
RestoreVerdict v2_not_restored();

/// Whether etcd has rejected the user's name or password.
bool is_wrong_password(const Error& error);
/// Says nothing against the restore: the backup has the passwords of its time.
RestoreVerdict judge_wrong_password(const std::string& user);

/// Whether to repeat the check after this error.
bool is_worth_waiting(const Error& error);
/// The verdict if the last attempt has ended with this error.
RestoreVerdict judge_last_error(const Error& error);

}  // namespace etcdmon::backup
