#include "backup/restore/cluster_check.hpp"

#include <fmt/format.h>

#include "etcd/errors.hpp"

namespace etcdmon::backup {

namespace {

using Outcome = RestoreVerdict::Outcome;

RestoreVerdict not_restored(const std::string& why) {
  return {Outcome::kFailed,
          fmt::format("The restore has FAILED: {}. Do not start the clients.", why)};
}

// Other handshakes may fail only because a member is starting.
bool is_about_certificate(const Error& error) {
  return error.cause == Cause::kTls && is_certificate_error(error);
}

}  // namespace

void RestoreVerdict::add(const RestoreVerdict& step) {
  if (!step.text.empty()) text += " " + step.text;
  if (step.outcome != Outcome::kPassed) outcome = step.outcome;
  has_equal_hashes = has_equal_hashes || step.has_equal_hashes;
}

std::optional<RestoreVerdict> judge_identity(const ExpectedCluster& expected, const KeyCount& now) {
  if (expected.cluster_id && now.cluster_id != *expected.cluster_id) {
    return not_restored(
        fmt::format("the cluster that responded is not the restored one: its id is {}, not {}, and "
                    "it has {} keys",
                    to_hex(now.cluster_id), to_hex(*expected.cluster_id), now.keys));
  }
  if (now.revision < expected.revision) {
    return not_restored(fmt::format(
        "the cluster has revision {} and {} keys, but should have revision {} and {} keys",
        now.revision, now.keys, expected.revision, expected.keys));
  }
  return std::nullopt;
}

Result<void> require_all_voters(const etcd::ClusterState& state) {
  for (const auto& member : state.members) {
    if (!member.learner && !member.up)
      return Error{ErrorCode::kUnavailable, member.title() + " is not responding"};
  }
  return {};
}

Result<RestoreVerdict> judge_key_count(const ExpectedCluster& expected, const KeyCount& now,
                                       const Result<KeyCount>& then) {
  if (!then && then.error().code != ErrorCode::kOutOfRange) return then.error();
  if (!then) {
    // Only the restore gives a cluster this id.
    return RestoreVerdict{
        expected.cluster_id ? Outcome::kPassed : Outcome::kUnknown,
        fmt::format(
            "{}. Revision {} has been compacted, so the keys cannot be compared exactly: the "
            "cluster has {} now, and the backup has {}.",
            expected.cluster_id ? "This is the restored cluster"
                                : "It is unknown whether the restore succeeded",
            expected.revision, now.keys, expected.keys)};
  }
  if (then->keys != expected.keys) {
    return not_restored(fmt::format("the cluster has {} keys at revision {}, but the backup has {}",
                                    then->keys, expected.revision, expected.keys));
  }
  return RestoreVerdict{Outcome::kPassed,
                        fmt::format("The cluster has the {} keys of the backup at revision {}.",
                                    expected.keys, expected.revision)};
}

RestoreVerdict hash_not_compared(const std::string& why) {
  return {Outcome::kPassed, fmt::format("The hash was not compared: {}.", why)};
}

std::optional<RestoreVerdict> judge_hash_revision(std::int64_t of_file, std::int64_t expected) {
  if (of_file == expected) return std::nullopt;
  return hash_not_compared("etcd cannot hash the old revision after a revision bump");
}

Result<RestoreVerdict> judge_hash_error(const Error& error) {
  if (error.code != ErrorCode::kOutOfRange) return error;
  return hash_not_compared("the revision has been compacted");
}

std::optional<RestoreVerdict> judge_member_hash(const etcd::MemberState& member, std::uint32_t hash,
                                                const Result<std::uint32_t>& of_file) {
  if (!of_file) return hash_not_compared(of_file.error().message);
  if (*of_file == hash) return std::nullopt;
  return not_restored(fmt::format("the keys on {} have hash {:08x}, but the backup has hash {:08x}",
                                  member.title(), hash, *of_file));
}

std::vector<model::AlarmEntry> alarms_from_backup(const etcd::ClusterState& state) {
  auto alarms = state.alarms;
  std::erase_if(alarms,
                [&state](const auto& alarm) { return state.find(alarm.member) != nullptr; });
  return alarms;
}

Result<RestoreVerdict> judge_quota(const Result<void>& write, bool has_disarmed) {
  if (write) {
    return RestoreVerdict{
        .text = has_disarmed ? "The alarms carried over from the backup were disarmed." : ""};
  }
  if (write.error().code != ErrorCode::kResourceExhausted) return write.error();
  return RestoreVerdict{Outcome::kFailed,
                        "However, the database is full, so the cluster is read-only: compact and "
                        "defragment it (`etcd-monitor check` shows how), and check again."};
}

RestoreVerdict v2_not_restored() {
  return {Outcome::kPassed, "Keys of the v2 API were NOT restored: no snapshot contains them."};
}

bool is_wrong_password(const Error& error) {
  return error.reason == ErrorReason::kWrongPassword;
}

RestoreVerdict judge_wrong_password(const std::string& user) {
  return {Outcome::kUnknown,
          fmt::format("The cluster refuses the password of {0}, because a restore also brings back "
                      "the users and passwords of the backup. Log in with root's password of that "
                      "time, set the current one with `etcdctl user passwd {0}` (or add the user "
                      "again), and repeat this check. Do the same for your applications' users.",
                      user)};
}

bool is_worth_waiting(const Error& error) {
  return !etcd::is_not_authorised(error) && !is_about_certificate(error);
}

RestoreVerdict judge_last_error(const Error& error) {
  if (is_about_certificate(error)) {
    return RestoreVerdict{Outcome::kUnknown,
                          fmt::format("The keys cannot be counted: {}. Run this check again with "
                                      "the cluster's --cacert, --cert and --key.",
                                      error.message)};
  }
  if (!etcd::is_not_authorised(error)) return not_restored(error.message);
  return RestoreVerdict{
      Outcome::kUnknown,
      fmt::format("The keys cannot be counted: {}. Set `clusters[].privileged`, or pass a "
                  "--user with the root role.",
                  error.message)};
}

}  // namespace etcdmon::backup
