#include "backup/record.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <functional>
#include <tuple>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "backup/database_file.hpp"
#include "base/digest.hpp"
#include "base/rfc3339.hpp"
#include "os/platform.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::backup {

namespace {

using nlohmann::json;
using State = Verification::State;

constexpr int kFormat = 1;
// Releases before 0.4 ignore such a record. With format 1 they would not find its file, and would
// delete the record from a bucket as the rest of an interrupted upload.
constexpr int kCompressedFormat = 2;
constexpr std::string_view kGzip = "gzip";
constexpr std::array kStates{State::kPending, State::kRestored, State::kNotVerified,
                             State::kFailed};

constexpr std::array<std::string_view, 4> kProofStates{"", "proven", "not_proven", "failed"};

json seconds_or_null(const std::optional<Duration>& time) {
  return time ? json(std::chrono::duration<double>(*time).count()) : json();
}

Duration duration_of(double seconds) {
  return std::chrono::round<Duration>(std::chrono::duration<double>(seconds));
}

json to_json(const model::MemberEntry& member) {
  return {{"id", to_hex(member.id)},
          {"name", member.name},
          {"peer_urls", member.peer_urls},
          {"client_urls", member.client_urls},
          {"learner", member.learner}};
}

json to_json(const ChangeProof& proof) {
  if (proof.state == ChangeProof::State::kNone) return {};
  return {{"state", kProofStates.at(static_cast<std::size_t>(proof.state))},
          {"first_revision", proof.first},
          {"last_revision", proof.last},
          {"why", proof.why.empty() ? json() : json(proof.why)}};
}

ChangeProof proof_of(const json& value) {
  const auto state = std::ranges::find(kProofStates, value.at("state").get<std::string>());
  if (state == kProofStates.end()) return {};
  return {.state = static_cast<ChangeProof::State>(state - kProofStates.begin()),
          .first = value.at("first_revision"),
          .last = value.at("last_revision"),
          .why = value.at("why").is_string() ? value.at("why").get<std::string>() : std::string()};
}

json to_json(const Verification& verification) {
  return {{"state", name_of(verification.state)},
          {"changes", to_json(verification.changes)},
          {"why", verification.why.empty() ? json() : json(verification.why)},
          {"at", verification.at ? json(to_rfc3339(*verification.at)) : json()},
          {"restore_seconds", seconds_or_null(verification.restore_time)}};
}

WallTime time_of(const json& value) {
  const auto time = parse_rfc3339(value.get<std::string>());
  if (!time) throw std::invalid_argument(time.error().message);
  return *time;
}

json to_json(const Compression& compression) {
  return {{"format", kGzip}, {"bytes", compression.bytes}, {"sha256", compression.sha256}};
}

Compression compression_of(const json& value) {
  if (value.at("format").get<std::string>() != kGzip)
    throw std::invalid_argument("unknown compression");
  return {.bytes = value.at("bytes"), .sha256 = value.at("sha256")};
}

json to_json(const Encryption& encryption) {
  return {{"recipients", encryption.recipients},
          {"bytes", encryption.bytes},
          {"sha256", encryption.sha256}};
}

json to_json(const Uptime& uptime) {
  return {{"boot", uptime.boot}, {"seconds", std::chrono::duration<double>(uptime.time).count()}};
}

Verification verification_of(const json& value) {
  Verification out;
  const auto name = value.at("state").get<std::string>();
  for (const auto state : kStates)
    if (name_of(state) == name) out.state = state;
  if (value.at("why").is_string()) out.why = value.at("why");
  if (value.at("at").is_string()) out.at = time_of(value.at("at"));
  if (value.at("restore_seconds").is_number())
    out.restore_time = duration_of(value.at("restore_seconds"));
  if (const auto proof = value.value("changes", json()); proof.is_object())
    out.changes = proof_of(proof);
  return out;
}

std::uint64_t id_of(const json& value) {
  const auto id = parse_hex(value.get<std::string>());
  if (!id) throw std::invalid_argument("not an id");
  return *id;
}

model::MemberEntry member_of(const json& value) {
  return {.id = MemberId{id_of(value.at("id"))},
          .name = value.at("name"),
          .peer_urls = value.at("peer_urls").get<std::vector<std::string>>(),
          .client_urls = value.at("client_urls").get<std::vector<std::string>>(),
          .learner = value.at("learner")};
}

// Throws exceptions of nlohmann::json and std::invalid_argument.
BackupRecord record_of(const json& value) {
  const bool is_compressed = value.at("format") == kCompressedFormat;
  if (!is_compressed && value.at("format") != kFormat)
    throw std::invalid_argument("unknown format");
  BackupRecord record{.cluster = value.at("cluster"),
                      .name = value.at("name"),
                      .taken_at = time_of(value.at("taken_at")),
                      .took = duration_of(value.at("took_seconds")),
                      .member = value.at("member"),
                      .etcd_version = value.at("etcd_version"),
                      .bytes = value.at("bytes"),
                      .sha256 = value.at("sha256"),
                      .revision = value.at("revision"),
                      .keys = value.at("keys"),
                      .has_kubernetes_keys = value.at("kubernetes"),
                      .has_authentication = value.at("authentication"),
                      .verification = verification_of(value.at("verification"))};
  if (value.contains("distribution")) record.distribution = value.at("distribution");
  if (value.contains("namespaces")) record.has_namespaces = value.at("namespaces").get<bool>();
  if (value.contains("newest_entry"))
    record.newest_entry = value.at("newest_entry").get<std::int64_t>();
  if (value.contains("cluster_id")) record.cluster_id = ClusterId{id_of(value.at("cluster_id"))};
  record.reason = parse_reason(value.value("reason", std::string()));
  if (value.value("for_change_log", false)) record.reason = Reason::kChangeLog;
  record.compact_revision = value.value("compact_revision", std::int64_t{0});
  if (value.contains("lacks_v2_data")) record.lacks_v2_data = value.at("lacks_v2_data").get<bool>();
  if (value.contains("auth_revision"))
    record.auth_revision = value.at("auth_revision").get<std::int64_t>();
  record.transient_keys = value.value("transient_keys", std::int64_t{0});
  record.has_encrypted_values = value.value("encrypted_at_rest", false);
  record.chain = parse_chain(value.value("chain", std::string()));
  if (value.contains("loss_after")) record.loss_after = value.at("loss_after");
  if (value.contains("corrected_time")) record.corrected_time = time_of(value.at("corrected_time"));
  if (value.contains("uptime")) {
    const auto& uptime = value.at("uptime");
    record.uptime = {.boot = uptime.at("boot"), .time = duration_of(uptime.at("seconds"))};
  }
  if (is_compressed) record.compression = compression_of(value.at("compression"));
  if (value.contains("encryption")) {
    const auto& encryption = value.at("encryption");
    record.encryption = Encryption{.recipients = encryption.at("recipients"),
                                   .bytes = encryption.at("bytes"),
                                   .sha256 = encryption.at("sha256")};
  }
  for (const auto& member : value.at("members")) record.members.push_back(member_of(member));
  return record;
}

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
  if (state != State::kNotVerified) return state == State::kFailed;
  return why != kVerificationIsOff && !why.starts_with(kNeedsEtcd) &&
         !why.starts_with(os::kRestoreTest.name);
}

std::string BackupRecord::file_suffix() const {
  return std::string(compression ? ".gz" : "") + (encryption ? ".age" : "");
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
  json members = json::array();
  for (const auto& member : record.members) members.push_back(to_json(member));
  json value = {{"format", record.compression ? kCompressedFormat : kFormat},
                {"cluster", record.cluster},
                {"name", record.name},
                {"taken_at", to_rfc3339(record.taken_at)},
                {"took_seconds", seconds_or_null(record.took)},
                {"member", record.member},
                {"etcd_version", record.etcd_version},
                {"bytes", record.bytes},
                {"sha256", record.sha256},
                {"revision", record.revision},
                {"keys", record.keys},
                {"members", members},
                {"kubernetes", record.has_kubernetes_keys},
                {"authentication", record.has_authentication},
                {"verification", to_json(record.verification)}};
  if (!record.distribution.empty()) value["distribution"] = record.distribution;
  if (record.has_namespaces) value["namespaces"] = *record.has_namespaces;
  if (record.newest_entry) value["newest_entry"] = *record.newest_entry;
  if (record.cluster_id) value["cluster_id"] = to_hex(*record.cluster_id);
  if (record.follows_deletion()) value["reason"] = name_of(record.reason);
  // Released programs take any `reason` for a deletion.
  if (record.is_extra()) value["for_change_log"] = true;
  if (record.compact_revision > 0) value["compact_revision"] = record.compact_revision;
  if (record.lacks_v2_data) value["lacks_v2_data"] = *record.lacks_v2_data;
  if (record.auth_revision) value["auth_revision"] = *record.auth_revision;
  if (record.transient_keys > 0) value["transient_keys"] = record.transient_keys;
  if (record.has_encrypted_values) value["encrypted_at_rest"] = true;
  if (record.chain) value["chain"] = to_string(*record.chain);
  if (!record.loss_after.empty()) value["loss_after"] = record.loss_after;
  if (record.corrected_time) value["corrected_time"] = to_rfc3339(*record.corrected_time);
  if (!record.uptime.boot.empty()) value["uptime"] = to_json(record.uptime);
  if (record.compression) value["compression"] = to_json(*record.compression);
  if (record.encryption) value["encryption"] = to_json(*record.encryption);
  // A member's name may contain any bytes.
  return value.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

Result<BackupRecord> parse_record(std::string_view text) {
  try {
    return record_of(json::parse(text));
  } catch (const std::exception& error) {
    return Error{ErrorCode::kInvalidArgument, fmt::format("not a backup record: {}", error.what()),
                 Cause::kLocal};
  }
}

Result<std::string> sha256_of_file(const std::string& path) {
  ETCDMON_TRY(const auto file, snapshot::MappedFile::open(path));
  return sha256_hex(file.bytes());
}

Result<BackupRecord> inspect_snapshot(const std::string& path) {
  ETCDMON_TRY(auto file, read_database_file(path, Accept::kSnapshot));
  return std::move(file.record);
}

}  // namespace etcdmon::backup
