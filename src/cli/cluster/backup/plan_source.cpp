// Fetches and reads the data of `backup restore-plan` and `backup fetch`.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <set>

#include <fmt/format.h>

#include "async/blocking_pool.hpp"
#include "async/run_on.hpp"
#include "backup/encryption.hpp"
#include "backup/restore/snapshot_search.hpp"
#include "backup/restore_choice.hpp"
#include "backup/snapshot_directory.hpp"
#include "backup/work_directory.hpp"
#include "cli/cluster/backup/plan.hpp"
#include "cli/command/command.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/command/interruptible.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/v2_store.hpp"
#include "ctl/terminal/transfer_progress.hpp"
#include "etcd/kv.hpp"
#include "etcd/snapshot.hpp"
#include "launcher/scratch_dir.hpp"
#include "os/paths.hpp"
#include "os/temporary_file.hpp"
#include "os/terminal.hpp"
#include "snapshot/bolt_file.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::cli {

namespace {

using backup::BackupRecord;
using backup::CurrentMembers;
using backup::DatabaseFile;
using backup::RestoreSource;
using launcher::ScratchDir;
namespace fs = std::filesystem;

// Reads the whole file, so that the plan does not begin with a damaged one. `known`: its record.
Result<DatabaseFile> inspect_file(const std::string& path, const BackupRecord* known,
                                  const snapshot::UnpackOptions& options = {}) {
  ETCDMON_TRY(auto found, backup::read_database_file(path, backup::Accept::kAnyDatabase, options));
  if (known == nullptr) return found;
  return backup::merge_with_record(std::move(found), *known, path);
}

Result<RestoreSource> use_file(const std::string& path,
                               const snapshot::UnpackOptions& options = {}) {
  if (const auto plain = require_decrypted(path); !plain) return plain.error();
  auto record = backup::read_record_beside(path);
  if (record) record->encryption.reset();  // this file is the decrypted snapshot
  if (const auto intact = backup::refuse_known_damage(record, path); !intact) return intact.error();
  ETCDMON_TRY(auto found, inspect_file(path, record ? &*record : nullptr, options));
  return RestoreSource{.contents = std::move(found),
                       .file = fs::absolute(path).lexically_normal().string()};
}

// The backups of one cluster, with a temporary directory for those that are not plain local files.
class StoredBackups {
 public:
  StoredBackups(const BackupRequest& request, backup::BackupStorage& storage,
                const std::atomic<bool>& stop)
      : request_(request), storage_(storage), stop_(stop) {}

  /// A backup that proves to be damaged is marked, and the next one chosen. The file is encrypted
  /// if the record says so. `parent`: of the temporary directory; empty: the usual one.
  Result<RestoreSource> fetch_best(const std::string& parent) {
    ETCDMON_TRY(auto backups, wait_for(storage_.list()));
    warn_about_unreadable_records(storage_);
    while (true) {
      auto choice = backup::choose_for_restore(backups, request_.backup);
      if (!choice) return with_context(std::move(choice).error(), storage_.location());
      ETCDMON_TRY(scratch_, make_fetch_scratch(request_, storage_, parent));
      auto source = fetch_and_inspect(choice->backup);
      if (source) {
        source->notes = std::move(choice->notes);
        source->backups = std::move(backups);
        return source;
      }
      if (!backup::mark_if_damaged(backups, choice->backup.name, source.error())) return source;
    }
  }

 private:
  template <class T>
  Result<T> wait_for(Task<Result<T>> task) {
    const auto deadline = std::chrono::steady_clock::now() + request_.settings.backup.timeout;
    auto result = run_interruptible(request_.loop, std::move(task), stop_, deadline);
    if (result) return *std::move(result);
    return stop_ ? Error{ErrorCode::kCancelled, "interrupted"} : backup_timed_out(storage_);
  }

  Result<RestoreSource> fetch_and_inspect(const BackupRecord& record) {
    const auto directory = scratch_->path().string();
    if (!request_.settings.backup.s3.bucket.empty() && os::is_terminal(os::kStderr))
      fmt::print(stderr, "Downloading {} to check it.\n", record.name);
    ETCDMON_TRY(const auto file, wait_for(storage_.fetch(record, directory)));
    RestoreSource source{.contents = {.record = record},
                         .file = fs::absolute(file).string(),
                         .is_copy = file.starts_with(directory)};
    if (record.encryption) {
      if (const auto same = backup::check_encrypted_file(record, file); !same) return same.error();
    } else {
      ETCDMON_TRY(source.contents, inspect_file(file, &record));
    }
    return source;
  }

  const BackupRequest& request_;
  backup::BackupStorage& storage_;
  const std::atomic<bool>& stop_;
  std::optional<ScratchDir> scratch_;
};

Result<RestoreSource> use_stored(const BackupRequest& request, const std::string& cluster,
                                 const std::string& directory, const std::atomic<bool>& stop) {
  const auto opened = open_backup_storage(request, cluster);
  if (!opened) return Error{ErrorCode::kNotFound, opened.error().message};
  const auto& storage = *opened;
  StoredBackups stored(request, *storage, stop);
  ETCDMON_TRY(auto source, stored.fetch_best(directory));
  const auto& record = source.contents.record;
  const auto delivery = backup::delivery_of(source, directory);
  if (delivery == backup::Delivery::kInPlace) return source;
  const auto copy = backup::copy_path(directory, record.name);
  if (delivery == backup::Delivery::kDownload) {
    source.download = storage->download_command(record, copy);
    if (!request.settings.backup.s3.bucket.empty()) {
      source.notes.emplace_back(
          "The download requires the bucket's credentials: set S3_KEY, S3_SECRET and, if they "
          "are temporary, S3_TOKEN.");
    }
  } else {
    std::error_code failure;
    fs::rename(source.file, copy, failure);
    if (failure)
      return Error{ErrorCode::kPermissionDenied, fmt::format("{}: {}", copy, failure.message())};
  }
  source.file = copy;
  return source;
}

// The files of other programs in `backup_directory`.
class OtherBackups {
 public:
  OtherBackups(const std::string& directory, snapshot::UnpackOptions options)
      : listing_(backup::list_backup_directory(directory)),
        search_(directory, listing_.trouble),
        options_(std::move(options)) {}

  Result<RestoreSource> choose(const CurrentMembers& current) {
    if (const auto done = read_files(); !done) return done.error();
    const auto continues = [this](const RestoreSource& later, const RestoreSource& earlier) {
      return backup::continues_history(later.file, earlier.file, options_);
    };
    ETCDMON_TRY(auto chosen, search_.choose(current, continues));
    if (!packed_.contains(chosen.file)) return chosen;
    ETCDMON_TRY(const auto database, snapshot::map_database(chosen.file, options_));
    chosen.contents.unpacked = database.unpacked;
    return chosen;
  }

  /// Names the files that may have newer data than the monitor's own backup.
  std::vector<std::string> compare_with(const BackupRecord& stored) {
    std::erase_if(listing_.files, [&stored](const backup::DirectoryFile& file) {
      return file.changed <= stored.taken_at || backup::read_record_beside(file.path);
    });
    const auto done = read_files();
    auto notes = search_.notes_for(stored);
    if (!done) notes.push_back("A newer file cannot be read: " + done.error().message);
    return notes;
  }

 private:
  Result<void> read_files() {
    auto unread = listing_.files.size();
    for (const auto& file : listing_.files) {
      if (*options_.stop) return Error{ErrorCode::kCancelled, "interrupted"};
      if (search_.has_read_enough()) break;
      --unread;
      const auto kind = snapshot::check_database_file(file.path, options_);
      auto source = kind ? use_file(file.path, options_) : kind.error();
      // The unpacked copies of all files together could fill the disk.
      if (source && std::exchange(source->contents.unpacked, nullptr)) packed_.insert(source->file);
      if (auto added = search_.add(file, kind.has_value(), std::move(source)); !added) return added;
    }
    search_.set_unread(unread);
    return {};
  }

  backup::DirectoryListing listing_;
  backup::SnapshotSearch search_;
  snapshot::UnpackOptions options_;
  std::set<std::string> packed_;
};

Result<RestoreSource> with_unpacked_copy(RestoreSource source, const std::string& directory) {
  const auto unpacked = std::exchange(source.contents.unpacked, nullptr);
  if (!unpacked) return source;
  auto copy = backup::as_unpacked_copy(std::move(source), directory);
  if (std::error_code failure; !directory.empty() && !fs::copy_file(*unpacked, copy.file, failure))
    return Error{ErrorCode::kUnavailable, fmt::format("{}: {}", copy.file, failure.message())};
  return copy;
}

Result<RestoreSource> find_backup(const BackupRequest& request, const app::ClusterSettings& cluster,
                                  const CurrentMembers& current, const std::string& directory,
                                  const std::atomic<bool>& stop) {
  if (os::has_directory(request.backup))
    return use_file(request.backup, {unpack_directory(request.settings), &stop});
  auto stored = use_stored(request, cluster.name, directory, stop);
  if (stop || !request.backup.empty() || cluster.backup_directory.empty()) return stored;
  OtherBackups others(cluster.backup_directory, {unpack_directory(request.settings), &stop});
  if (stored) {
    for (auto& note : others.compare_with(stored->contents.record))
      stored->notes.push_back(std::move(note));
    return stored;
  }
  if (!backup::allows_fallback(stored.error())) return stored;
  return backup::as_fallback(others.choose(current), stored.error());
}

// Also for the backups of other programs, and for v2 keys that were written after the backup.
void add_v2_data(const app::ClusterSettings& cluster, const CurrentMembers& current,
                 RestoreSource& source) {
  using membership::V2Store;
  auto& record = source.contents.record;
  const auto store = current.has_answer ? ask_v2_store(cluster) : V2Store::kUnknown;
  if (store == V2Store::kHasData) record.lacks_v2_data = true;
  if (store == V2Store::kNotServed) return;
  if (auto note = backup::about_unknown_v2_data(record); !note.empty())
    source.notes.push_back(std::move(note));
}

// The read comes first, so that a login without a quorum fails within seconds.
Task<Result<etcd::SavedSnapshot>> receive_from_survivor(etcd::ClusterConnection& connection,
                                                        async::BlockingPool& pool,
                                                        etcd::SaveSnapshotOptions options) {
  etcd::Kv kv(connection);
  etcd::GetOptions any{.range = etcd::KeyRange::one("health"),
                       .consistency = etcd::Consistency::kSerializable};
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  const auto read = co_await kv.get(std::move(any), deadline);
  if (!read) co_return read.error();
  co_return co_await etcd::save_snapshot(connection, pool, std::move(options));
}

Result<RestoreSource> save_survivor(const BackupRequest& request, app::ClusterSettings cluster,
                                    const backup::SourceMember& member,
                                    const std::string& directory, const std::atomic<bool>& stop) {
  auto& loop = request.loop;
  const auto now = SystemClock{}.now();
  const auto path = directory + "/" + backup::backup_name(cluster.name, now.wall, member.revision);
  cluster.endpoints = {member.endpoint};
  ETCDMON_TRY(const auto options, root_connection(cluster));
  net::Resolver resolver(loop.get_executor());
  etcd::ClusterConnection connection(loop.get_executor(), resolver, options, Logger{});
  async::BlockingPool pool({.name = "survivor", .threads = 1});
  ctl::TransferProgress progress;
  etcd::SaveSnapshotOptions save{.path = path};
  if (os::is_terminal(os::kStderr)) save.on_progress = std::ref(progress);
  const auto saved =
      run_interruptible(loop, receive_from_survivor(connection, pool, std::move(save)), stop,
                        now.steady + request.settings.backup.timeout);
  progress.clear();
  run_on(loop, pool.close(std::chrono::steady_clock::now() + std::chrono::seconds(10)));
  run_on(loop, connection.close());
  if (!saved) return Error{ErrorCode::kDeadlineExceeded, "timed out waiting for the snapshot"};
  if (!*saved) return saved->error();
  ETCDMON_TRY(auto source, use_file(path));
  auto& record = source.contents.record;
  record.taken_at = now.wall;
  record.member = member.name;
  record.etcd_version = member.version;
  source.is_copy = true;
  source.is_survivor = true;
  return source;
}

Result<RestoreSource> choose_backup_or_survivor(const BackupRequest& request,
                                                const app::ClusterSettings& cluster,
                                                const CurrentMembers& current,
                                                const std::string& directory,
                                                const std::atomic<bool>& stop) {
  auto stored = find_backup(request, cluster, current, directory, stop);
  ETCDMON_TRY(const bool uses_survivor,
              backup::prefers_survivor(current.survivor, stored, request.backup, directory));
  if (!uses_survivor) return stored;
  const auto& survivor = *current.survivor;
  auto saved = save_survivor(request, cluster, *survivor.source, directory, stop);
  ETCDMON_TRY(auto source, backup::accept_survivor(survivor, std::move(saved), stored));
  std::error_code ignored;
  if (stored && stored->is_copy && stored->file != source.file) fs::remove(stored->file, ignored);
  return source;
}

constexpr std::size_t kFetchedPiece = 1U << 20U;

Result<void> print_snapshot(std::string_view rest, const std::atomic<bool>& stop) {
  while (!rest.empty() && !stop) {
    rest.remove_prefix(std::fwrite(rest.data(), 1, std::min(rest.size(), kFetchedPiece), stdout));
    if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0)
      return Error{ErrorCode::kUnavailable, "cannot write to standard output"};
  }
  return {};
}

// The file appears only when it is complete, and only its owner can read it.
Result<void> save_snapshot_as(const std::string& path, std::string_view rest,
                              const std::atomic<bool>& stop) {
  auto part = os::TemporaryFile::create(path + ".part-");
  auto error = part ? std::error_code() : part.error();
  while (!error && !rest.empty() && !stop) {
    const auto piece = rest.substr(0, kFetchedPiece);
    error = part->file().write(piece);
    rest.remove_prefix(piece.size());
  }
  if (!error && !stop) error = part->commit(path);
  if (!error) return {};
  return Error{ErrorCode::kUnavailable, fmt::format("cannot write {}: {}", path, error.message())};
}

// `path`: empty for standard output.
Exit write_fetched(const std::string& cluster, const Result<RestoreSource>& source,
                   const std::string& path, const std::atomic<bool>& stop) {
  if (stop) return Exit::kInterrupted;
  if (!source) return backup_failed(cluster, source.error());
  const auto& unpacked = source->contents.unpacked;
  const auto file = snapshot::MappedFile::open(unpacked ? *unpacked : source->file);
  if (!file) return backup_failed(cluster, file.error());
  const auto written = path.empty() ? print_snapshot(file->bytes(), stop)
                                    : save_snapshot_as(path, file->bytes(), stop);
  if (!written) return backup_failed(cluster, written.error());
  if (stop) return Exit::kInterrupted;
  const auto& record = source->contents.record;
  fmt::print(stderr, "{}: wrote {}, with revision {} and {} keys\n", cluster,
             record.encryption ? record.file_name() + ", which is encrypted" : record.name,
             record.revision, record.keys);
  for (const auto& note : source->notes) fmt::print(stderr, "- {}\n", note);
  return Exit::kOk;
}

}  // namespace

Result<RestoreSource> choose_restore_source(const BackupRequest& request,
                                            const app::ClusterSettings& cluster,
                                            const CurrentMembers& current,
                                            const std::string& directory,
                                            const std::atomic<bool>& stop) {
  ETCDMON_TRY(auto source,
              request.point
                  ? extract_restore_source(request, cluster.name, directory, stop)
                  : choose_backup_or_survivor(request, cluster, current, directory, stop));
  add_v2_data(cluster, current, source);
  return with_unpacked_copy(std::move(source), directory);
}

Result<Exit> fetch_backup(const BackupRequest& request) {
  const auto& cluster = request.clusters.front()->name;
  if (request.file.empty() && os::is_terminal(os::kStdout)) {
    return usage_error(
        "`fetch` writes a snapshot to standard output. Redirect it to a file, and do not use -t "
        "with kubectl or docker; or name a file with --output.");
  }
  if (!request.file.empty() && os::file_status(request.file))
    return usage_error("{} already exists: name another file with --output", request.file);
  Interrupt interrupt;
  const auto& stop = interrupt.stop();
  if (os::has_directory(request.backup))
    return write_fetched("fetch",
                         use_file(request.backup, {unpack_directory(request.settings), &stop}),
                         request.file, stop);
  const auto storage = open_backup_storage(request, cluster);
  if (!storage) return backup_failed(cluster, storage.error());
  StoredBackups stored(request, **storage, stop);
  return write_fetched(cluster, stored.fetch_best({}), request.file, stop);
}

}  // namespace etcdmon::cli
