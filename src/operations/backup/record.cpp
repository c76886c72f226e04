#include "backup/record.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <functional>
#include <tuple>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/digest.hpp"
#include "base/stored_codecs.hpp"
#include "launcher/failure_line.hpp"
#include "model/stored_member.hpp"
#include "os/platform.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::backup {

namespace {

using State = Verification::State;

constexpr int kFormat = 1;
// Releases before 0.4 ignore such a record. With format 1 they would not find its file, and would
// delete the record from a bucket as the rest of an interrupted upload.
constexpr int kCompressedFormat = 2;
constexpr std::array<std::string_view, 4> kProofStates{"", "proven", "not_proven", "failed"};

// Until 0.11, most failures of etcd's programs counted as damage, and replaced the earlier result.
// Only the stored reason tells them from evidence about the file.
void withdraw_unfounded_failure(Verification& stored) {
  const auto& why = stored.why;
  const bool is_of_program = why.starts_with("etcdutl snapshot restore: ") ||
                             why.starts_with("etcdctl snapshot restore: ") ||
                             why.starts_with("m1 exited during startup, ");
  if (stored.state == State::kFailed && is_of_program && !launcher::rejects_database(why))
    stored = {.changes = std::move(stored.changes)};
}

struct BackupRecordFormat {
  using Json = nlohmann::json;

  static constexpr stored::Codec<std::optional<Chain>, std::string> kChain{
      [](const std::optional<Chain>& chain) { return chain ? to_string(*chain) : std::string(); },
      [](const std::string& text) { return parse_chain(text); }};

  // These details of the verification read a value of another type as null: the backup is usable
  // without them.
  static constexpr stored::Codec<std::string, Json> kWhy{
      [](const std::string& why) { return why.empty() ? Json() : Json(why); },
      [](const Json& why) { return why.is_string() ? why.get<std::string>() : std::string(); }};
  static constexpr stored::Codec<std::optional<WallTime>, Json> kVerifiedAt{
      [](const std::optional<WallTime>& at) { return at ? Json(to_rfc3339(*at)) : Json(); },
      [](const Json& at) {
        return at.is_string() ? std::optional(stored::kRfc3339.decode(at.get<std::string>()))
                              : std::nullopt;
      }};
  static constexpr stored::Codec<std::optional<Duration>, Json> kRestoreTime{
      [](const std::optional<Duration>& time) {
        return time ? Json(stored::kSeconds.encode(*time)) : Json();
      },
      [](const Json& time) {
        return time.is_number() ? std::optional(stored::kSeconds.decode(time.get<double>()))
                                : std::nullopt;
      }};

  static void fields(model::MemberEntry& member, auto& field) {
    model::member_fields(member, field, stored::kHex<MemberId>);
  }

  static void fields(ChangeProof& proof, auto& field) {
    using enum ChangeProof::State;
    field("state", proof.state,
          stored::Names<ChangeProof::State>{.names = kProofStates, .unknown = kNone});
    if (proof.state == kNone) return;
    field("first_revision", proof.first);
    field("last_revision", proof.last);
    field("why", proof.why, kWhy);
  }

  static void fields(Verification& verification, auto& field) {
    field("state", verification.state,
          stored::kParsedBy<stored::find_by_name<State::kDoubtful, State::kPending>>);
    field("why", verification.why, kWhy);
    field("at", verification.at, kVerifiedAt);
    field("restore_seconds", verification.restore_time, kRestoreTime);
    const bool has_proof = verification.changes.state != ChangeProof::State::kNone;
    field.derived("changes", has_proof ? std::optional(verification.changes) : std::nullopt);
    field.when_read([&](const Json& saved) {
      if (const auto proof = saved.value("changes", Json()); proof.is_object())
        stored::Reader<BackupRecordFormat>::read(proof, verification.changes);
      withdraw_unfounded_failure(verification);
    });
  }

  static void fields(Compression& compression, auto& field) {
    field.derived("format", std::string(name_of(compression.format)));
    field.when_read([&](const Json& saved) {
      compression.format = stored::find_by_name<CompressionFormat::kZstd, CompressionFormat::kNone>(
          saved.at("format").get<std::string>());
      if (compression.format == CompressionFormat::kNone)
        throw std::invalid_argument("unknown compression");
    });
    field("bytes", compression.bytes);
    field("sha256", compression.sha256);
  }

  static void fields(Encryption& encryption, auto& field) {
    field("recipients", encryption.recipients);
    field("bytes", encryption.bytes);
    field("sha256", encryption.sha256);
    field.sparse("decrypted_at", encryption.decrypted_at, stored::kRfc3339);
  }

  static void fields(Uptime& uptime, auto& field) {
    field("boot", uptime.boot);
    field("seconds", uptime.time, stored::kSeconds);
  }

  static void fields(BackupRecord& record, auto& field) {
    field.derived("format", record.compression ? kCompressedFormat : kFormat);
    field.when_read([&](const Json& saved) {
      if (saved.at("format") == kCompressedFormat)
        record.compression.emplace();
      else if (saved.at("format") != kFormat)
        throw std::invalid_argument("unknown format");
    });
    if (record.compression) field("compression", *record.compression);
    field("cluster", record.cluster);
    field("name", record.name);
    field("taken_at", record.taken_at, stored::kRfc3339);
    field("took_seconds", record.took, stored::kSeconds);
    field("member", record.member);
    field("etcd_version", record.etcd_version);
    field("bytes", record.bytes);
    field("sha256", record.sha256);
    field("revision", record.revision);
    field("keys", record.keys);
    field("members", record.members);
    field("kubernetes", record.has_kubernetes_keys);
    field("authentication", record.has_authentication);
    field("verification", record.verification);
    field.sparse("distribution", record.distribution);
    field.sparse("namespaces", record.has_namespaces);
    field.sparse("newest_entry", record.newest_entry);
    field.sparse("cluster_id", record.cluster_id, stored::kHex<ClusterId>);
    field.only_if(record.follows_deletion(), "reason", record.reason,
                  stored::kParsedBy<parse_reason>);
    // Released programs take any `reason` for a deletion.
    if (record.is_extra()) field.derived("for_change_log", true);
    field.when_read([&](const Json& saved) {
      if (saved.value("for_change_log", false)) record.reason = Reason::kChangeLog;
    });
    field.only_if(record.compact_revision > 0, "compact_revision", record.compact_revision);
    field.sparse("lacks_v2_data", record.lacks_v2_data);
    field.sparse("auth_revision", record.auth_revision);
    field.only_if(record.transient_keys > 0, "transient_keys", record.transient_keys);
    field.sparse("encrypted_at_rest", record.has_encrypted_values);
    field.only_if(record.chain.has_value(), "chain", record.chain, kChain);
    field.sparse("majority", record.has_majority);
    field.sparse("hash_confirmed", record.is_hash_confirmed);
    field.sparse("began_empty", record.began_empty);
    field.sparse("loss_after", record.loss_after);
    field.sparse("corrected_time", record.corrected_time, stored::kRfc3339);
    field.only_if(!record.uptime.boot.empty(), "uptime", record.uptime);
    field.sparse("being_encrypted", record.is_being_encrypted);
    field.sparse("encryption", record.encryption);
  }
};

}  // namespace

std::string to_string(const ChangeProof& proof) {
  using enum ChangeProof::State;
  if (proof.state == kNone) return {};
  const auto head = fmt::format("change log, revisions {} to {}", proof.first, proof.last);
  if (proof.state == kProven) return head + ": proven";
  return fmt::format("{}: {}: {}", head, proof.has_failed() ? "failed" : "not proven", proof.why);
}

std::string Verification::failure() const {
  if (state == State::kFailed || !changes.has_failed()) return why;
  return fmt::format("revisions {} to {} of the change log cannot be trusted: {}", changes.first,
                     changes.last, changes.why);
}

bool Verification::has_failed() const {
  if (changes.has_failed()) return true;
  if (state != State::kNotVerified) return state == State::kFailed || state == State::kDoubtful;
  return why != kVerificationIsOff && !why.starts_with(kNeedsEtcd) &&
         !why.starts_with(os::kRestoreTest.name);
}

Verification doubtful() {
  return {
      .state = State::kDoubtful,
      .why =
          "it was taken under a CORRUPT alarm, and no majority of the members confirmed its data"};
}

std::string_view name_of(CompressionFormat format) {
  if (format == CompressionFormat::kNone) return "none";
  return format == CompressionFormat::kZstd ? "zstd" : "gzip";
}

std::string BackupRecord::file_suffix() const {
  return (compression ? compression->suffix() : "") + (encryption ? ".age" : "");
}

std::uint64_t BackupRecord::file_bytes() const {
  if (encryption) return encryption->bytes;
  return compression ? compression->bytes : bytes;
}

const std::string& BackupRecord::file_sha256() const {
  if (encryption) return encryption->sha256;
  return compression ? compression->sha256 : sha256;
}

std::string_view name_of(State state) {
  switch (state) {
    case State::kPending:
      return "pending";
    case State::kRestored:
      return "restored";
    case State::kNotVerified:
      return "not_verified";
    case State::kFailed:
      return "failed";
    case State::kDoubtful:
      return "doubtful";
  }
  return "pending";
}

std::string_view name_of(Reason reason) {
  if (reason == Reason::kNone) return {};
  if (reason == Reason::kChangeLog) return "change_log";
  return reason == Reason::kDeletion ? "deletion" : "mass_deletion";
}

Reason parse_reason(std::string_view name) {
  for (const auto reason : {Reason::kDeletion, Reason::kMassDeletion, Reason::kChangeLog})
    if (name_of(reason) == name) return reason;
  return Reason::kNone;
}

std::string to_string(const Verification& verification) {
  switch (verification.state) {
    case State::kPending:
      return "not verified yet";
    case State::kRestored:
      return "restored";
    case State::kNotVerified:
      return "not verified: " + verification.why;
    case State::kFailed:
      return "failed: " + verification.why;
    case State::kDoubtful:
      return "doubtful: " + verification.why;
  }
  return {};
}

bool is_from_future(WallTime taken_at, WallTime now) {
  return taken_at > now + std::chrono::minutes(5);
}

WallTime time_for_age(WallTime taken_at, const std::optional<WallTime>& first_seen, WallTime now) {
  if (!is_from_future(taken_at, now)) return taken_at;
  return first_seen && !is_from_future(*first_seen, now) ? *first_seen : now;
}

void correct_time(BackupRecord& added, const std::vector<BackupRecord>& earlier) {
  for (const auto& backup : earlier) {
    if (added.order_time() <= backup.order_time())
      added.corrected_time = backup.order_time() + std::chrono::seconds(1);
  }
}

void sort_by_age(std::vector<BackupRecord>& backups, WallTime now) {
  std::ranges::sort(backups, std::greater{}, [now](const BackupRecord& backup) {
    return std::tuple(!is_from_future(backup.taken_at, now), backup.taken_at, backup.revision);
  });
}

std::vector<BackupRecord> restore_candidates(std::vector<BackupRecord> backups) {
  const bool has_other = std::ranges::any_of(
      backups, [](const auto& backup) { return !backup.follows_deletion() && !backup.is_bad(); });
  if (has_other) std::erase_if(backups, std::mem_fn(&BackupRecord::follows_deletion));
  return backups;
}

std::string backup_name(std::string_view cluster, WallTime taken_at, std::int64_t revision) {
  const auto time = std::chrono::system_clock::to_time_t(
      std::chrono::time_point_cast<std::chrono::system_clock::duration>(taken_at));
  return fmt::format("{}-{:%Y%m%dT%H%M%SZ}-r{}.db", cluster, fmt::gmtime(time), revision);
}

std::string to_json_text(const BackupRecord& record) {
  return stored::to_text<BackupRecordFormat>(record, 2) + "\n";
}

Result<BackupRecord> parse_record(std::string_view text) {
  return stored::parse<BackupRecordFormat, BackupRecord>(
      text, {ErrorCode::kInvalidArgument, "not a backup record: ", Cause::kLocal});
}

Result<std::string> sha256_of_file(const std::string& path) {
  ETCDMON_TRY(const auto file, snapshot::MappedFile::open(path));
  return sha256_hex(file.bytes());
}

}  // namespace etcdmon::backup
