// backup/record.hpp: what is known about one backup. It is stored beside the snapshot as JSON.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/changes/segment_name.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/member.hpp"
#include "os/machine.hpp"

namespace etcdmon::backup {

using os::read_uptime;
using os::Uptime;

/// Whether the previous backup and the change log lead to the keys of a backup.
struct ChangeProof {
  enum class State : std::uint8_t {
    kNone,  ///< not tried, or there are no such changes
    kProven,
    kNotProven,  ///< could not be tried, for example with encryption
    kFailed,     ///< a segment is damaged or missing, or has other data
  };

  State state = State::kNone;
  std::int64_t first = 0;  ///< the revisions that it concerns
  std::int64_t last = 0;
  std::string why{};  ///< of kNotProven and kFailed

  bool has_failed() const { return state == State::kFailed; }
  bool operator==(const ChangeProof&) const = default;
};
/// "change log, revisions 5 to 9: proven", "…: not proven: …", "…: failed: …"; empty for kNone.
std::string to_string(const ChangeProof& proof);

/// The result of restoring a backup.
struct Verification {
  enum class State : std::uint8_t {
    kPending,      ///< not tried yet
    kRestored,     ///< an etcd that was started with it had the expected data
    kNotVerified,  ///< could not be tried, for example without the programs of etcd
    kFailed,       ///< the backup is damaged or has other data
    kDoubtful,     ///< it may have the data of a corrupt member, which no test restore can show
  };

  State state = State::kPending;
  std::string why{};  ///< of kNotVerified, kFailed and kDoubtful
  std::optional<WallTime> at{};
  /// From the start of the restore until etcd answered the first read.
  std::optional<Duration> restore_time{};
  /// Does not affect `state`: the backup itself can be restored without the change log.
  ChangeProof changes{};

  /// It or the proof failed, or it was begun and could not be finished. False if it is not set up.
  bool has_failed() const;
  /// The reason for has_failed().
  std::string failure() const;
  bool operator==(const Verification&) const = default;
};
/// For data from a cluster with a CORRUPT alarm, unless it had the hash of a majority.
Verification doubtful();
/// The reasons of kNotVerified that are no failure. The version follows the second one.
inline constexpr std::string_view kVerificationIsOff = "`backup.verify.enabled` is false";
inline constexpr std::string_view kNeedsEtcd = "needs etcd ";
std::string_view name_of(Verification::State state);  ///< "pending", "restored", "not_verified", …
/// "restored", "not verified: needs etcd 3.5", "failed: …".
std::string to_string(const Verification& verification);

enum class CompressionFormat : std::uint8_t { kNone, kGzip, kZstd };
std::string_view name_of(CompressionFormat format);  ///< "gzip", which is also its program

/// Of the compressed file with the snapshot, before any encryption.
struct Compression {
  std::uint64_t bytes = 0;
  std::string sha256{};
  CompressionFormat format = CompressionFormat::kGzip;

  std::string suffix() const { return format == CompressionFormat::kZstd ? ".zst" : ".gz"; }
  bool operator==(const Compression&) const = default;
};

/// Of the file that is stored instead of the snapshot.
struct Encryption {
  std::vector<std::string> recipients{};  ///< the public keys that it is encrypted for
  std::uint64_t bytes = 0;
  std::string sha256{};
  std::optional<WallTime> decrypted_at{};  ///< by `backup verify`, which had a secret key

  bool operator==(const Encryption&) const = default;
};

/// What made the monitor take a backup outside its schedule.
enum class Reason : std::uint8_t {
  kNone,
  kDeletion,  ///< of a Kubernetes namespace or custom resource definition
  kMassDeletion,
  kChangeLog,  ///< an extra backup: the log needed one to continue from, or to make room
};
std::string_view name_of(Reason reason);     ///< "", "deletion", "mass_deletion", "change_log"
Reason parse_reason(std::string_view name);  ///< kNone: unknown

// lint: allow(members): the fields of a stored format
struct BackupRecord {
  std::string cluster{};
  std::string name{};  ///< of the snapshot file: "prod-20261220T233117Z-r48211.db"
  WallTime taken_at{};
  Uptime uptime{};                           ///< of the machine that made it, at that time
  std::optional<WallTime> corrected_time{};  ///< see correct_time()
  Duration took{0};
  std::string member{};           ///< that sent it
  std::string etcd_version{};     ///< of that member: "3.5.16"; empty: unknown
  std::string cluster_version{};  ///< "3.5.0", from the snapshot; not stored
  std::uint64_t bytes = 0;        ///< size of the snapshot
  std::string sha256{};           ///< of the snapshot, as printed by sha256sum
  std::int64_t revision = 0;
  /// Of the newest stored change, if a compaction has deleted the one with `revision`.
  std::optional<std::int64_t> newest_entry{};
  std::int64_t keys = 0;
  std::optional<ClusterId> cluster_id{};
  std::vector<model::MemberEntry> members{};
  bool has_kubernetes_keys = false;
  std::string distribution{};  ///< of Kubernetes, see distributions(); empty: unknown
  /// Whether it has the namespaces of Kubernetes: an etcd for events or leases does not. nullopt:
  /// unknown.
  std::optional<bool> has_namespaces{};
  bool has_authentication = false;
  Verification verification{};
  std::optional<Compression> compression{};  ///< nullopt: the snapshot is not compressed
  std::optional<Encryption> encryption{};    ///< nullopt: the snapshot is not encrypted
  std::string loss_after{};  ///< what happened to the cluster afterwards: see find_losses()
  Reason reason = Reason::kNone;
  std::int64_t compact_revision = 0;  ///< its history begins here; 0: complete, or unknown
  /// The cluster served data of the v2 API, which no snapshot contains. nullopt: unknown.
  std::optional<bool> lacks_v2_data{};
  /// etcd raises it with each change of a user or role. nullopt: unknown.
  std::optional<std::int64_t> auth_revision{};
  std::int64_t transient_keys = 0;    ///< among `keys`; see backup/mass_deletion.hpp
  bool has_encrypted_values = false;  ///< Kubernetes has encrypted them at rest
  /// The last one that the monitor which took the backup had written for this ID; nullopt: unknown.
  std::optional<Chain> chain{};
  /// It was taken under a CORRUPT alarm, from a member that had the hash of a majority.
  bool has_majority = false;
  /// Its keys had the hash of a majority of the voters. False also if they were not compared.
  bool is_hash_confirmed = false;
  /// Nothing showed that its cluster had been restored from a snapshot. False also if unknown.
  bool began_empty = false;
  /// The plain and the encrypted file may both exist, and both belong to this backup.
  bool is_being_encrypted = false;

  /// What the name of the stored file has after `name`: "", ".gz", ".zst", ".age", ".gz.age", ….
  std::string file_suffix() const;
  /// Name, size and hash of the file that is stored.
  std::string file_name() const { return name + file_suffix(); }
  std::uint64_t file_bytes() const;
  const std::string& file_sha256() const;
  bool has_plain_file() const { return !encryption || is_being_encrypted; }
  /// Orders backups as they were made.
  WallTime order_time() const { return corrected_time.value_or(taken_at); }
  bool follows_deletion() const { return reason != Reason::kNone && !is_extra(); }
  bool is_extra() const { return reason == Reason::kChangeLog; }
  bool is_good() const { return verification.state == Verification::State::kRestored; }
  bool is_damaged() const { return verification.state == Verification::State::kFailed; }
  bool is_doubtful() const { return verification.state == Verification::State::kDoubtful; }
  /// No command chooses such a backup. A doubtful one is used if the user names it.
  bool is_bad() const { return is_damaged() || is_doubtful(); }
  /// It was restored, or could not be verified.
  bool is_usable() const {
    return is_good() || verification.state == Verification::State::kNotVerified;
  }
  bool operator==(const BackupRecord&) const = default;
};

inline constexpr std::string_view kLacksV2Data =
    "The cluster has keys of the v2 API. They are not in the backup, and a restore does not bring "
    "them back.";

/// Such a backup was made before the clock was set back, so its time says nothing. Differences
/// between the clocks of two hosts do not count.
bool is_from_future(WallTime taken_at, WallTime now);
/// The time from which the age of a backup counts. One from the future counts from when it was
/// first seen, else from now, so that it does not hide for months that newer backups are missing.
WallTime time_for_age(WallTime taken_at, const std::optional<WallTime>& first_seen, WallTime now);
/// Sets `corrected_time` of a new backup if the clock was set back since one of the `earlier` ones.
void correct_time(BackupRecord& added, const std::vector<BackupRecord>& earlier);
/// The newest first. Those from the future come last.
void sort_by_age(std::vector<BackupRecord>& backups, WallTime now);

/// Those that a restore may use by default: backups that follow a deletion lack the deleted keys,
/// so they count only if no other backup is intact.
std::vector<BackupRecord> restore_candidates(std::vector<BackupRecord> backups);

std::string backup_name(std::string_view cluster, WallTime taken_at, std::int64_t revision);

/// Indented, for people who read the file beside a snapshot.
std::string to_json_text(const BackupRecord& record);
/// Errors: kInvalidArgument: not written by this program.
Result<BackupRecord> parse_record(std::string_view text);

/// In hexadecimal digits. Errors: kNotFound, kPermissionDenied.
Result<std::string> sha256_of_file(const std::string& path);

}  // namespace etcdmon::backup
