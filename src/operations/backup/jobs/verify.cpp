#include "backup/jobs/verify.hpp"

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <openssl/pem.h>

#include "async/keep_value.hpp"
#include "async/subprocess.hpp"
#include "async/with_cleanup.hpp"
#include "backup/archive_reader.hpp"
#include "backup/changes/proof.hpp"
#include "backup/compression.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "backup/record.hpp"
#include "backup/restore/verification.hpp"
#include "backup/work_directory.hpp"
#include "base/openssl_pointers.hpp"
#include "base/result.hpp"
#include "etcd/client.hpp"
#include "etcd/endpoint_connection.hpp"
#include "etcd/kv.hpp"
#include "launcher/etcd_binary.hpp"
#include "launcher/local_etcd.hpp"
#include "launcher/scratch_dir.hpp"
#include "model/etcd_release.hpp"
#include "net/endpoint.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"
#include "os/platform.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/snapshot_contents.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::backup {

namespace {

using namespace std::chrono_literals;
using State = Verification::State;
using std::chrono::steady_clock;

struct Subject {
  BackupRecord record{};
  Archive* archive = nullptr;              // with the changes before it; null: they are not proven
  std::string file{};                      // empty: it is fetched from the archive
  std::string scratch{};                   // for restored data, unless `scratch_directory` is set
  std::optional<DatabaseFile> contents{};  // of `file`, if the caller has just read it
};

ChangeProof prove_change_log(Archive& archive, const BackupRecord& record,
                             const std::string& path) {
  const auto file = snapshot::MappedFile::open(path);
  if (!file) return {};
  if (record.cluster_id) archive.job().identify(*record.cluster_id);
  const auto catalogue = archive.read_catalogue(record.name);
  if (!catalogue) {
    archive.job().warn("the change log was not checked: " + catalogue.error().message);
    return {};
  }
  ArchiveReader reader(archive);
  return prove_changes(catalogue->files(), reader, record,
                       record.encryption ? std::string_view() : file->bytes());
}

// The programs of one minor release of etcd.
struct RestoreTools {
  launcher::EtcdBinary etcd{};
  std::string restore{};  // etcdutl; of 3.4 etcdctl
};

struct RestoreTest {
  BackupRecord backup{};
  std::string file{};                    // the snapshot
  std::vector<std::string> etcd_dirs{};  // searched before PATH
  std::string scratch_directory{};       // must exist
  etcd::Credentials login{};             // with the root role, if the backup has authentication
  Result<void> space{};  // whether `scratch_directory` has room for the restored member
  std::optional<DatabaseFile> contents{};  // see Subject
};

std::string last_line_of(std::string_view text) {
  while (text.ends_with('\n')) text.remove_suffix(1);
  return std::string(text.substr(text.rfind('\n') + 1));
}

Task<std::optional<Verification>> restore_files(const RestoreTools& tools, std::string file,
                                                std::string data_dir, Deadline deadline) {
  // The member never contacts its own peer URL. check_file() has compared the checksum, which a
  // member/snap/db does not have.
  async::Subprocess::Options options{
      .argv = {tools.restore, "snapshot", "restore", std::move(file), "--data-dir=" + data_dir,
               "--skip-hash-check", "--name=restored",
               "--initial-cluster=restored=https://127.0.0.1:1",
               "--initial-advertise-peer-urls=https://127.0.0.1:1"},
      .unset = {"ETCDCTL_*"},
      .environment = {{"ETCDCTL_API", "3"}}};
  const auto result = co_await async::capture(std::move(options), {}, deadline);
  if (!result) co_return not_verified(result.error().message);
  if (result->status.ok()) co_return std::nullopt;
  auto why = fmt::format("{} snapshot restore: {}",
                         std::filesystem::path(tools.restore).filename().string(),
                         last_line_of(result->err.empty() ? result->out : result->err));
  co_return judge_tool_failure(std::move(why), result->status.signal != 0);
}

// What the restored member answers.
struct RestoredData {
  std::int64_t revision = 0;
  std::int64_t keys = 0;
  etcd::HashKvReply hash{};
  SteadyTime first_read{};
};

Task<Result<RestoredData>> read_restored(etcd::Client& client, std::int64_t revision,
                                         Deadline deadline) {
  etcd::GetOptions all{.range = etcd::KeyRange::all(), .revision = revision, .count_only = true};
  const auto range = co_await etcd::Kv(client).get(std::move(all), deadline);
  if (!range) co_return range.error();
  RestoredData data{.revision = range->header().revision(),
                    .keys = range->count(),
                    .first_read = steady_clock::now()};
  auto hash = co_await client.hash_kv(revision, deadline);
  // HashKV rejects the compacted revision, even if it is the latest.
  if (!hash && hash.error().code == ErrorCode::kOutOfRange)
    hash = co_await client.hash_kv(0, deadline);
  if (!hash) co_return hash.error();
  data.hash = *std::move(hash);
  co_return data;
}

Verification compare_restored(const RestoreTest& test, const RestoredData& data) {
  const auto& expected = test.backup;
  if (auto fault = judge_restored_keys(expected, data.revision, data.keys))
    return *std::move(fault);
  const auto file = snapshot::MappedFile::open(test.file);
  if (!file) return not_verified(file.error().message);
  const auto hash = snapshot::kv_hash(file->bytes(), expected.revision, data.hash.compact_revision);
  return judge_restored_hash(hash, data.hash.hash);
}

Task<Verification> query_restored(const RestoreTest& test, const launcher::LocalEtcd& server,
                                  const launcher::LocalEtcd::Tls& tls, SteadyTime started,
                                  Deadline deadline) {
  const auto endpoint = net::parse_endpoint(server.member(0).client_url);
  auto context = net::TlsContext::client(
      {.ca_file = tls.ca, .cert_file = tls.client_cert, .key_file = tls.client_key});
  if (!endpoint || !context) co_return not_verified("cannot connect to the restored etcd");
  const auto executor = co_await async::this_executor();
  net::Resolver resolver(executor);
  const bool logs_in = test.backup.has_authentication;
  etcd::EndpointConnection connection(
      executor, resolver,
      {.endpoint = *endpoint,
       .tls = *std::move(context),
       .tokens = logs_in ? etcd::make_token_source(test.login) : nullptr},
      Logger{});
  std::optional<Result<RestoredData>> answer;
  auto reading = read_restored(connection.client(), test.backup.revision, deadline);
  co_await async::with_cleanup(async::keep_value(std::move(reading), answer), connection.close());
  const auto& data = *answer;
  if (!data) co_return judge_read_error(data.error());
  auto result = compare_restored(test, *data);
  if (result.state == State::kRestored) result.restore_time = data->first_read - started;
  co_return result;
}

using X509ExtensionPtr = std::unique_ptr<X509_EXTENSION, FunctionDeleter<X509_EXTENSION_free>>;

bool add_extension(X509* certificate, int id, const char* value) {
  const X509ExtensionPtr extension(X509V3_EXT_conf_nid(nullptr, nullptr, id, value));
  return extension && X509_add_ext(certificate, extension.get(), -1) == 1;
}

bool sign_for_loopback(X509* certificate, EVP_PKEY* key) {
  constexpr long kDay = 24L * 3600;
  auto* const name = X509_get_subject_name(certificate);
  const auto* const text = reinterpret_cast<const unsigned char*>("etcd-monitor restore");
  return X509_set_version(certificate, X509_VERSION_3) == 1 &&
         ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) == 1 &&
         X509_gmtime_adj(X509_getm_notBefore(certificate), -kDay) != nullptr &&
         X509_gmtime_adj(X509_getm_notAfter(certificate), kDay) != nullptr &&
         X509_set_pubkey(certificate, key) == 1 &&
         X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_UTF8, text, -1, -1, 0) == 1 &&
         X509_set_issuer_name(certificate, name) == 1 &&
         add_extension(certificate, NID_basic_constraints, "critical,CA:TRUE") &&
         add_extension(certificate, NID_subject_alt_name, "IP:127.0.0.1") &&
         X509_sign(certificate, key, EVP_sha256()) > 0;
}

// A new self-signed certificate for server and client on 127.0.0.1, valid for a day. A server
// that requires it from clients rejects all other users of this machine. `directory` must be
// readable by this user only. Errors: kInternal: the files cannot be written.
Result<launcher::LocalEtcd::Tls> make_one_time_certificate(const std::filesystem::path& directory) {
  const auto certificate_file = (directory / "restore.crt").string();
  const auto key_file = (directory / "restore.key").string();
  const EvpKeyPtr key(EVP_EC_gen("P-256"));
  const X509Ptr certificate(X509_new());
  const BioPtr certificate_out(BIO_new_file(certificate_file.c_str(), "w"));
  const BioPtr key_out(BIO_new_file(key_file.c_str(), "w"));
  const bool written = key && certificate && certificate_out && key_out &&
                       sign_for_loopback(certificate.get(), key.get()) &&
                       PEM_write_bio_X509(certificate_out.get(), certificate.get()) == 1 &&
                       PEM_write_bio_PrivateKey(key_out.get(), key.get(), nullptr, nullptr, 0,
                                                nullptr, nullptr) == 1;
  if (!written) {
    return Error{ErrorCode::kInternal, "cannot write a certificate to " + directory.string(),
                 Cause::kLocal};
  }
  return launcher::LocalEtcd::Tls{.ca = certificate_file,
                                  .cert = certificate_file,
                                  .key = key_file,
                                  .client_auth = true,
                                  .peers = true,
                                  .client_cert = certificate_file,
                                  .client_key = key_file};
}

Task<Verification> start_and_compare(const RestoreTest& test, const RestoreTools& tools,
                                     Deadline deadline) {
  auto scratch =
      launcher::ScratchDir::make(test.scratch_directory, launcher::ScratchDir::Fate::kRemove);
  if (!scratch) co_return not_verified(scratch.error().message);
  const auto tls = make_one_time_certificate(scratch->path());
  if (!tls) co_return not_verified(tls.error().message);
  const auto started = steady_clock::now();
  const auto data_dir = (scratch->path() / "data").string();
  auto failure = co_await restore_files(tools, test.file, data_dir, deadline);
  if (failure) co_return *std::move(failure);

  const auto executor = co_await async::this_executor();
  launcher::LocalEtcd server(executor, {.binary = tools.etcd,
                                        .members = 1,
                                        .parent_directory = scratch->path().string(),
                                        .flags = {{"data-dir", data_dir}, {"name", "restored"}},
                                        .tls = *tls,
                                        .quota_bytes = quota_for_verification(test.backup)});
  const auto ready = co_await server.start(deadline);
  if (!ready) co_return judge_start_error(ready.error());
  auto result = co_await query_restored(test, server, *tls, started, deadline);
  co_await server.stop_all(5s);
  co_return result;
}

// The file itself, before etcd's tools read it. nullopt: it is as it was written.
std::optional<Verification> check_file(RestoreTest& test) {
  const auto file = test.contents ? Result<DatabaseFile>(*test.contents)
                                  : read_database_file(test.file, Accept::kAnyDatabase);
  if (auto fault = judge_file(test.backup, test.file, file)) return fault;
  test.backup = expected_from_file(test.backup, file->record);
  return std::nullopt;
}

// Searches `directories`, then those in PATH. nullopt: this minor release is not there.
Task<std::optional<RestoreTools>> find_restore_tools(std::vector<std::string> directories,
                                                     std::string version, Deadline deadline) {
  for (auto& directory : os::program_directories()) directories.push_back(std::move(directory));
  const auto wanted = model::minor_release(version);
  for (const auto& directory : directories) {
    auto etcd = co_await launcher::query_etcd(directory, deadline);
    if (!etcd || model::minor_release(etcd->version) != wanted) continue;
    const auto folder = std::filesystem::path(etcd->etcd).parent_path();
    auto restore = etcd->at_least(3, 5) ? (folder / "etcdutl").string() : etcd->etcdctl;
    if (!os::is_executable(restore)) continue;
    co_return RestoreTools{*std::move(etcd), std::move(restore)};
  }
  co_return std::nullopt;
}

// Restores the backup into a temporary directory, starts etcd with it on loopback, and compares
// revision, number of keys and hash with those in the file. Only faults of the backup make it
// fail; without the programs, the space or the time for it, it is "not verified".
// Cancel: ends etcd and removes the directory.
Task<Verification> restore_and_compare(RestoreTest test, Deadline deadline) {
  if (auto fault = check_file(test)) co_return *std::move(fault);
  if (!os::supports(os::kRestoreTest)) co_return not_verified(os::refusal(os::kRestoreTest));
  const auto version = model::minor_release(test.backup.etcd_version);
  if (version.empty()) co_return not_verified("its etcd version is unknown");
  const auto tools = co_await find_restore_tools(test.etcd_dirs, version, deadline);
  if (!tools) co_return not_verified(std::string(kNeedsEtcd) + version);
  if (!test.space) co_return not_verified(test.space.error().message);
  co_return co_await start_and_compare(test, *tools, deadline);
}

Verification restore_in_test(Job& job, const Subject& subject, const etcd::Credentials& login) {
  RestoreTest test{
      .backup = subject.record,
      .file = subject.file,
      .etcd_dirs = job.settings().verify.etcd_dir,
      .scratch_directory = subject.scratch,
      .login = login,
      .space = job.grant_space(subject.scratch, space_for_restore(subject.record.bytes),
                               subject.record.bytes),
      .contents = subject.contents};
  return run_interruptible(job.loop(), restore_and_compare(std::move(test), job.deadline()),
                           job.stop(), job.deadline() + std::chrono::seconds(10))
      .value_or(not_verified("took longer than `backup.timeout`"));
}

bool lacks_key(const BackupRecord& record) {
  return record.encryption && age_key_file().empty();
}

// Returns the path of the snapshot, in `directory`.
Result<std::string> decrypt_and_unpack(Job& job, const Subject& subject,
                                       const std::string& directory) {
  const auto& record = subject.record;
  const auto compressed_bytes = record.compression ? record.compression->bytes : 0;
  const auto granted = job.grant_space(directory, record.bytes + compressed_bytes, record.bytes);
  if (!granted) return granted.error();
  auto path = directory + "/decrypted.db";
  const auto decrypted = record.compression ? path + record.compression->suffix() : path;
  auto done = job.wait(decrypt_backup(record, subject.file, decrypted));
  if (done && record.compression) {
    done = job.wait(decompress_file(record, decrypted, path));
    std::error_code ignored;
    std::filesystem::remove(decrypted, ignored);
  }
  if (!done) return done.error();
  return path;
}

// The backup was restored before it was encrypted. Without a key, that result holds as long as the
// stored file is unchanged.
Result<Verification> verify_encrypted(Job& job, Subject subject, const etcd::Credentials& login) {
  const auto& record = subject.record;
  if (lacks_key(record)) {
    const auto same = check_encrypted_file(record, subject.file);
    return same ? record.verification : judge_storage_error(same.error());
  }
  // The directory of the backups must not get decrypted data.
  const auto scratch = job.make_local_scratch();
  if (!scratch) return not_verified(scratch.error().message);
  subject.scratch = scratch->path().string();
  const auto file = decrypt_and_unpack(job, subject, subject.scratch);
  if (file) {
    subject.file = *file;
    return restore_in_test(job, subject, login);
  }
  // To age, a damaged header looks like a wrong key.
  if (const auto same = check_encrypted_file(record, subject.file); !same)
    return judge_storage_error(same.error());
  // The file is as it was written, so the backup is not at fault.
  if (file.error().code != ErrorCode::kPermissionDenied) return not_verified(file.error().message);
  return Error{
      ErrorCode::kPermissionDenied,
      fmt::format("AGE_KEY_FILE={} cannot decrypt {}, which needs the secret key for {}: {}",
                  age_key_file(), record.file_name(), names_of_keys(*record.encryption),
                  file.error().message),
      Cause::kLocal};
}

Result<Verification> verify_local_file(Job& job, const Subject& subject,
                                       const etcd::Credentials& login) {
  if (subject.record.encryption) return verify_encrypted(job, subject, login);
  return restore_in_test(job, subject, login);
}

// The usual place may be too full, for example if the backups share a disk with etcd.
std::string choose_scratch(Job& job, const Subject& subject) {
  if (!job.settings().scratch_directory.empty()) return job.settings().scratch_directory;
  const auto bytes = subject.record.bytes;
  const auto has_room = [&](const std::string& directory) {
    return job.grant_space(directory, space_for_restore(bytes), bytes).has_value();
  };
  if (has_room(subject.scratch)) return subject.scratch;
  const auto other = job.local_scratch_directory();
  return has_room(other) && !os::check_writable(other) ? other : subject.scratch;
}

Result<Verification> verify_subject(Job& job, Subject subject, const etcd::Credentials& login) {
  using launcher::ScratchDir;
  subject.scratch = choose_scratch(job, subject);
  if (const auto made = make_private_directory(subject.scratch); !made)
    return not_verified(made.error().message);
  job.restart_timeout();
  const auto download = ScratchDir::make(subject.scratch, ScratchDir::Fate::kRemove);
  if (!download) return not_verified(download.error().message);
  const auto file = subject.file.empty()
                        ? subject.archive->fetch(subject.record, download->path().string())
                        : Result<std::string>(subject.file);
  if (file) subject.file = *file;
  ETCDMON_TRY(auto result, file ? verify_local_file(job, subject, login)
                                : Result<Verification>(judge_storage_error(file.error())));
  // A container that stops also ends the restored etcd.
  if (job.stop() && result.state != Verification::State::kRestored) return job.check().error();
  // A difference from a doubtful backup would say nothing about the change log.
  if (subject.archive != nullptr && result.state != State::kFailed &&
      result.state != State::kDoubtful)
    result.changes = prove_change_log(*subject.archive, subject.record, subject.file);
  // Otherwise the backup would count as verified, and its proof would not be repeated.
  if (job.stop() && result.changes.state == ChangeProof::State::kNotProven)
    return job.check().error();
  if (result.state != State::kDoubtful)
    result.changes = latest_proof(subject.record.verification.changes, result.changes);
  result.at = SystemClock{}.now().wall;
  return result;
}

Result<VerifiedBackup> verify_and_record(Job& job, const Subject& subject,
                                         const etcd::Credentials& login) {
  VerifiedBackup verified{.record = subject.record, .is_checksum_only = lacks_key(subject.record)};
  ETCDMON_TRY(verified.result, verify_subject(job, subject, login));
  auto& record = verified.record;
  if (keeps_earlier_result(record, verified.result)) {
    job.warn(fmt::format("{} {} an earlier test restore, but could not be verified again: {}",
                         record.name, record.is_good() ? "passed" : "failed", verified.result.why));
    record.verification.changes = verified.result.changes;
  } else {
    record.verification = verified.result;
  }
  job.restart_timeout();
  if (subject.archive != nullptr && record != subject.record)
    verified.saved = subject.archive->update(record);
  return verified;
}

}  // namespace

Result<VerifiedBackup> verify_stored(Archive& archive, const std::string& name,
                                     const etcd::Credentials& login) {
  ETCDMON_TRY(const auto backups, archive.list_own_backups(name));
  ETCDMON_TRY(auto record, choose_for_verification(backups, name, archive.location()));
  return verify_and_record(
      archive.job(),
      {.record = std::move(record), .archive = &archive, .scratch = archive.work_directory()},
      login);
}

Result<VerifiedBackup> verify_file(Job& job, const std::string& path,
                                   const etcd::Credentials& login) {
  const auto scratch = std::filesystem::temp_directory_path().string();
  if (const auto plain = require_decrypted(path); !plain) {
    auto record = read_record_beside(path);
    if (!record || !record->encryption || lacks_key(*record)) return plain.error();
    return verify_and_record(job, {.record = *std::move(record), .file = path, .scratch = scratch},
                             login);
  }
  ETCDMON_TRY(auto found, read_database_file(path, Accept::kAnyDatabase,
                                             {job.unpack_directory(), &job.stop()}));
  auto record = read_record_beside(path).value_or(found.record);
  record.encryption.reset();  // this file is the decrypted snapshot
  const auto unpacked = std::exchange(found.unpacked, nullptr);
  auto verified = verify_and_record(job,
                                    {.record = std::move(record),
                                     .file = unpacked ? *unpacked : path,
                                     .scratch = scratch,
                                     .contents = found},
                                    login);
  if (verified) verified->has_checksum = found.has_checksum;
  return verified;
}

Result<Verification> verify_received(Archive& archive, const BackupRecord& record,
                                     const std::string& file, const etcd::Credentials& login) {
  // The record was made from this file, unless the file was compressed and decompressed since.
  std::optional<DatabaseFile> contents;
  if (!record.compression) contents = DatabaseFile{.record = record};
  return verify_subject(archive.job(),
                        {.record = record,
                         .archive = &archive,
                         .file = file,
                         .scratch = std::filesystem::path(file).parent_path().string(),
                         .contents = std::move(contents)},
                        login);
}

}  // namespace etcdmon::backup
