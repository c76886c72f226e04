// `backup now`.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "async/run_on.hpp"
#include "backup/changes/segment_store.hpp"
#include "backup/compression.hpp"
#include "backup/encryption.hpp"
#include "backup/take_backup.hpp"
#include "backup/uptime.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/command/command.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/interruptible.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/inspection.hpp"
#include "cli/target/v2_store.hpp"
#include "collect/membership.hpp"
#include "ctl/terminal/transfer_progress.hpp"
#include "etcd/cluster_connection.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

// Waits while another process backs up the same cluster.
Result<backup::WorkDirectory> claim_work_directory(const std::string& cluster,
                                                   const std::string& path,
                                                   const std::atomic<bool>& stop,
                                                   Deadline deadline) {
  // `backup list` uses it for some milliseconds.
  const auto report_at = steady_clock::now() + 1s;
  for (bool reported = false; !stop && steady_clock::now() < deadline;) {
    ETCDMON_TRY(auto claimed, backup::WorkDirectory::claim(path));
    if (claimed) return *std::move(claimed);
    if (steady_clock::now() > report_at && !std::exchange(reported, true))
      print_warning("{}: waiting for another backup of this cluster to finish", cluster);
    std::this_thread::sleep_for(100ms);
  }
  return Error{ErrorCode::kAborted, "another process is still taking a backup"};
}

Result<etcd::ClusterConnectionOptions> connection_to(const app::ClusterSettings& cluster,
                                                     const backup::SourceMember& source) {
  etcd::ClusterConnectionOptions options{.dial_timeout = cluster.dial_timeout};
  ETCDMON_TRY(auto endpoint, net::parse_endpoint(source.endpoint));
  if (endpoint.tls) {
    ETCDMON_TRY(options.tls, net::TlsContext::client(cluster.tls));
  }
  options.endpoints = {std::move(endpoint)};
  // Snapshots need the root role.
  if (const auto login = root_login(cluster); !login.user.empty())
    options.tokens = etcd::make_token_source(login);
  return options;
}

// False: the last write did not end in time.
Task<bool> close_both(async::BlockingPool& pool, etcd::ClusterConnection& connection) {
  const bool closed = co_await pool.close(steady_clock::now() + 10s);
  co_await connection.close();
  co_return closed;
}

Result<backup::Deletion> delete_expired(Loop& loop, backup::BackupStorage& storage,
                                        const backup::BackupSettings& settings,
                                        const std::string& cluster, const std::atomic<bool>& stop,
                                        Deadline deadline) {
  const auto changes = backup::open_segment_store(loop.get_executor(), settings, cluster);
  auto deletion = backup::delete_expired(storage, *changes, settings, SystemClock{}.now().wall,
                                         backup::read_uptime());
  auto deleted = run_interruptible(loop, std::move(deletion), stop, deadline);
  if (deleted) return *std::move(deleted);
  return backup_timed_out(storage);
}

void make_space(const BackupRequest& request, backup::BackupStorage& storage,
                const std::string& cluster, std::uint64_t database_bytes) {
  const auto& settings = request.settings.backup;
  const auto changes = backup::open_segment_store(request.loop.get_executor(), settings, cluster);
  const auto deleted =
      run_on(request.loop, backup::make_space(storage, *changes, settings, database_bytes));
  if (!deleted.empty()) print_warning("{}: {}", cluster, deleted);
}

// The monitor kills a child that does not end within 1.5 s.
void discard_unfinished(Loop& loop, backup::BackupStorage& storage) {
  const std::atomic<bool> stop = false;
  run_interruptible(loop, storage.discard_unfinished(), stop, steady_clock::now() + 1s);
}

struct BackupResult {
  backup::BackupRecord record;
  std::string location;
  std::vector<std::string> deleted;
  std::string notice;  ///< see backup::clock_notice()
  std::string deletion_warning;
  bool storage_keeps_deleted = false;
};

Error interrupted() {
  return {ErrorCode::kCancelled, "interrupted; nothing was stored"};
}

Result<backup::BackupRecord> receive_backup(Loop& loop, const app::ClusterSettings& cluster,
                                            const backup::WorkDirectory& work,
                                            backup::TakeBackupOptions options,
                                            const std::atomic<bool>& stop, Deadline deadline) {
  ETCDMON_TRY(const auto connection_options, connection_to(cluster, options.source));
  net::Resolver resolver(loop.get_executor());
  etcd::ClusterConnection connection(loop.get_executor(), resolver, connection_options, Logger{});
  async::BlockingPool pool({.name = "backup", .threads = 1});
  ctl::TransferProgress progress;
  if (os::is_terminal(os::kStderr)) options.on_progress = std::ref(progress);
  auto record = run_interruptible(
      loop, backup::take_backup(connection, pool, work, std::move(options)), stop, deadline);
  progress.clear();
  run_on(loop, close_both(pool, connection));
  if (record) return *std::move(record);
  return stop ? interrupted()
              : Error{ErrorCode::kDeadlineExceeded,
                      "took longer than `backup.timeout`; nothing was stored"};
}

// A rejected login or a full local disk would be the same with every member.
bool is_fault_of_member(const Error& error) {
  using enum ErrorCode;
  return error.cause != Cause::kLocal &&
         (error.code == kUnavailable || error.code == kDeadlineExceeded || error.code == kDataLoss);
}

// nullopt: unknown.
std::optional<bool> serves_v2_data(app::ClusterSettings cluster,
                                   const backup::SourceMember& source) {
  cluster.endpoints = {source.endpoint};
  const auto store = ask_v2_store(cluster);
  if (store == membership::V2Store::kUnknown) return std::nullopt;
  return store == membership::V2Store::kHasData;
}

// Tries `sources`, of which there is at least one, in their order.
Result<backup::BackupRecord> receive_from_any(const BackupRequest& request,
                                              const app::ClusterSettings& cluster,
                                              const backup::WorkDirectory& work,
                                              const std::vector<backup::SourceMember>& sources,
                                              const std::atomic<bool>& stop, Deadline deadline) {
  backup::TakeBackupOptions options{.cluster = cluster.name};
  if (!request.settings.backup.verify.enabled) {
    options.verification = {.state = backup::Verification::State::kNotVerified,
                            .why = std::string(backup::kVerificationIsOff)};
  }
  for (std::size_t i = 0;; ++i) {
    const auto& source = sources[i];
    options.source = source;
    auto record = receive_backup(request.loop, cluster, work, options, stop, deadline);
    if (record && !stop) record->lacks_v2_data = serves_v2_data(cluster, source);
    if (record && !source.caveat.empty())
      print_warning("{}: taken from {}: {}", cluster.name, source.name, source.caveat);
    const bool is_last = i + 1 == sources.size() || steady_clock::now() >= deadline;
    if (record || is_last || !is_fault_of_member(record.error())) return record;
    print_warning("{}: {} failed to send a snapshot, trying {}: {}", cluster.name, source.name,
                  sources[i + 1].name, record.error().message);
  }
}

// Runs one step of making the stored file.
template <class T>
Result<T> run_packing(Loop& loop, Task<Result<T>> step, std::string_view doing,
                      const std::atomic<bool>& stop, Deadline deadline) {
  auto result = run_interruptible(loop, std::move(step), stop, deadline);
  if (stop) return interrupted();
  if (result) return *std::move(result);
  return Error{ErrorCode::kDeadlineExceeded,
               fmt::format("{} took longer than `backup.timeout`", doing)};
}

struct PackingPlaces {
  const backup::WorkDirectory& work;    // has the snapshot
  const backup::WorkDirectory& target;  // gets the encrypted file
};

// Compresses, verifies and encrypts the snapshot, as far as that is configured. Returns the path of
// the file to store. `deadline` is extended after each step that has a time limit of its own.
Result<std::string> pack_backup(const BackupRequest& request, const app::ClusterSettings& cluster,
                                PackingPlaces places, backup::BackupRecord& record,
                                const std::atomic<bool>& stop, Deadline& deadline) {
  const auto& settings = request.settings.backup;
  auto& loop = request.loop;
  const auto snapshot = places.work.snapshot();
  auto file = snapshot;
  // An encrypted backup cannot be verified later.
  const bool verifies =
      settings.verify.enabled && (request.verifies || settings.encryption.enabled);
  if (settings.compression == backup::CompressionFormat::kGzip) {
    file = places.work.compressed_snapshot();
    ETCDMON_TRY(record.compression, run_packing(loop, backup::compress_file(snapshot, file),
                                                "compressing", stop, deadline));
  }
  if (verifies && record.compression) {
    // The verification must test what is stored.
    auto unpacked = run_packing(loop, backup::decompress_file(record, file, snapshot),
                                "decompressing", stop, deadline);
    if (!unpacked) return std::move(unpacked).error();
  }
  if (verifies) {
    auto verification = verify_snapshot(request, cluster, record, snapshot, stop);
    if (!verification) return interrupted();
    record.verification = *std::move(verification);
  }
  if (settings.encryption.enabled) {
    const auto plain = std::exchange(file, places.target.encrypted_snapshot());
    ETCDMON_TRY(record.encryption,
                run_packing(loop, backup::encrypt_file(settings.encryption.recipients, plain, file),
                            "encrypting", stop, steady_clock::now() + settings.timeout));
  }
  if (request.verifies || record.encryption) deadline = steady_clock::now() + settings.timeout;
  std::error_code ignored;
  for (const auto& earlier : {snapshot, places.work.compressed_snapshot()})
    if (earlier != file) std::filesystem::remove(earlier, ignored);
  return file;
}

// A snapshot loads its member, so it is not taken while the storage does not answer.
Result<void> check_storage(Loop& loop, backup::BackupStorage& storage,
                           const std::atomic<bool>& stop, Deadline deadline) {
  auto removal = storage.remove_leftovers(SystemClock{}.now().wall);
  const auto removed = run_interruptible(loop, std::move(removal), stop, deadline);
  if (stop) return interrupted();
  if (!removed) return backup_timed_out(storage);
  // Without the right to list objects, the backup is still possible.
  const bool answers = *removed || removed->error().code == ErrorCode::kPermissionDenied;
  return answers ? Result<void>() : removed->error();
}

Result<backup::BackupRecord> store_backup(const BackupRequest& request,
                                          backup::BackupStorage& storage,
                                          backup::BackupRecord record, std::string file,
                                          const std::atomic<bool>& stop, Deadline deadline) {
  auto stored = run_interruptible(request.loop,
                                  backup::store_backup(storage, std::move(record), std::move(file)),
                                  stop, deadline);
  if (stored) return *std::move(stored);
  const auto timed_out = backup_timed_out(storage);
  discard_unfinished(request.loop, storage);
  return stop ? interrupted() : with_context(timed_out, "nothing was stored");
}

Result<BackupResult> back_up(const BackupRequest& request, const app::ClusterSettings& cluster,
                             const std::atomic<bool>& stop) {
  const auto& settings = request.settings;
  auto& loop = request.loop;
  Deadline deadline = steady_clock::now() + settings.backup.timeout;
  ETCDMON_TRY(const auto storage, open_backup_storage(request, cluster.name));
  const auto directory = receiving_directory(request, cluster.name, *storage);
  ETCDMON_TRY(const auto work, claim_work_directory(cluster.name, directory, stop, deadline));
  // The encrypted file is moved to its place, so it must be on the same disk.
  std::optional<backup::WorkDirectory> target;
  const auto& encryption = settings.backup.encryption;
  if (encryption.enabled) {
    if (auto valid = run_on(loop, backup::check_recipients(encryption.recipients)); !valid)
      return std::move(valid).error();
    if (storage->work_directory() != directory) {
      ETCDMON_TRY(target,
                  claim_work_directory(cluster.name, storage->work_directory(), stop, deadline));
    }
  }
  std::vector<std::string> warnings;
  ETCDMON_TRY(const auto view, inspect_cluster(settings, as_root(cluster), stop, warnings));
  ETCDMON_TRY(const auto sources, backup::choose_sources(*view));
  if (collect::has_other_cluster(view->observation)) {
    warnings.push_back(
        fmt::format("{}: the endpoints lead to different clusters, and this backup is of the one "
                    "with {}, which "
                    "may not have your data. `etcd-monitor check` shows the keys of each",
                    cluster.name, sources.front().name));
  }
  for (const auto& warning : warnings) print_warning("{}", warning);
  if (auto usable = check_storage(loop, *storage, stop, deadline); !usable)
    return std::move(usable).error();
  // Also before the backup, so that a full disk does not keep expired ones.
  auto deleted = delete_expired(loop, *storage, settings.backup, cluster.name, stop, deadline);
  BackupResult result{.location = storage->location()};
  if (deleted) result.deleted = std::move(deleted->names);
  make_space(request, *storage, cluster.name, sources.front().db_size);
  ETCDMON_TRY(auto record, receive_from_any(request, cluster, work, sources, stop, deadline));
  record.reason = request.reason;
  ETCDMON_TRY(auto file, pack_backup(request, cluster, {work, target ? *target : work}, record,
                                     stop, deadline));
  ETCDMON_TRY(result.record,
              store_backup(request, *storage, std::move(record), std::move(file), stop, deadline));
  deleted = delete_expired(loop, *storage, settings.backup, cluster.name, stop, deadline);
  result.storage_keeps_deleted = storage->keeps_deleted();
  if (deleted) {
    result.deleted.insert(result.deleted.end(), deleted->names.begin(), deleted->names.end());
    result.notice = std::move(deleted->notice);
    result.deletion_warning = std::move(deleted->warning);
  } else {
    result.deletion_warning = "failed to delete an expired backup: " + deleted.error().message;
  }
  return result;
}

void print_backup(const BackupResult& result) {
  const auto& record = result.record;
  fmt::print("{}: saved {}/{}\n  {} from {} in {}, revision {}, {} keys\n", record.cluster,
             result.location, record.file_name(), human_bytes(record.bytes), record.member,
             human_duration(record.took), human_number(static_cast<double>(record.revision)),
             human_number(static_cast<double>(record.keys)));
  fmt::print("  {}{}", record.is_good() ? "verified: " : "", to_string(record.verification));
  if (record.compression) fmt::print("; compressed to {}", human_bytes(record.compression->bytes));
  if (record.encryption)
    fmt::print("; encrypted for {}", fmt::join(record.encryption->recipients, ", "));
  fmt::print("\n");
  if (const auto proof = to_string(record.verification.changes); !proof.empty())
    fmt::print("  {}\n", proof);
  for (const auto& name : result.deleted) fmt::print("  deleted expired backup {}\n", name);
  if (!result.notice.empty()) fmt::print("  {}\n", result.notice);
}

}  // namespace

Result<Exit> make_backups(const BackupRequest& request) {
  Interrupt interrupt;
  auto code = Exit::kOk;
  auto all = nlohmann::json::array();
  for (const auto* const cluster : request.clusters) {
    const auto result = back_up(request, *cluster, interrupt.stop());
    if (!result) {
      code = backup_failed(cluster->name, result.error());
      if (interrupt.stop()) return Exit::kInterrupted;
      continue;
    }
    if (!result->deletion_warning.empty())
      print_warning("{}: {}", cluster->name, result->deletion_warning);
    if (result->record.lacks_v2_data.value_or(false))
      print_warning("{}: {}", cluster->name, backup::kLacksV2Data);
    if (result->storage_keeps_deleted)
      print_warning("{}: {}", cluster->name, backup::kKeepsDeleted);
    // The monitor reads the result of a verification from the record.
    if (result->record.is_bad() && request.verifies) {
      code =
          backup_failed(cluster->name, {ErrorCode::kDataLoss, "the backup cannot be restored: " +
                                                                  result->record.verification.why});
    }
    if (const auto& verification = result->record.verification;
        verification.changes.has_failed() && request.verifies)
      code = backup_failed(cluster->name, {ErrorCode::kDataLoss, verification.failure()});
    if (request.json) {
      if (!result->notice.empty()) print_warning("{}: {}", cluster->name, result->notice);
      all.push_back(nlohmann::json::parse(to_json_text(result->record)));
      if (result->storage_keeps_deleted) all.back()["warning"] = backup::kKeepsDeleted;
    } else {
      print_backup(*result);
    }
  }
  if (request.json && !all.empty())
    fmt::print("{}\n", (request.clusters.size() == 1 ? all[0] : all).dump(2));
  return code;
}

}  // namespace etcdmon::cli
