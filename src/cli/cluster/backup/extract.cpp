// `backup extract`.
#include <filesystem>
#include <optional>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/file_error.hpp"
#include "base/printable_text.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/stored_changes.hpp"
#include "cli/command/interrupt.hpp"
#include "ctl/terminal/transfer_progress.hpp"
#include "os/paths.hpp"
#include "os/temporary_file.hpp"
#include "os/terminal.hpp"
#include "snapshot/files/database.hpp"

namespace etcdmon::cli {

namespace {

namespace fs = std::filesystem;

Result<void> refuse_existing_file(const std::string& path) {
  std::error_code unknown;
  if (!fs::exists(fs::symlink_status(path, unknown))) return {};
  return Error{ErrorCode::kAlreadyExists,
               fmt::format("{} exists. Delete it, or name a new file with --file", path),
               Cause::kLocal};
}

// It has no meta pages and a temporary name until it is complete.
class UnfinishedSnapshot {
 public:
  UnfinishedSnapshot(std::string directory, const std::atomic<bool>& stop)
      : directory_(std::move(directory)), stop_(stop) {}

  Result<snapshot::BoltWriter::Append> begin() {
    file_.reset();
    bytes_ = 0;
    auto created = os::TemporaryFile::create(directory_ + "/.etcd-monitor-unfinished-");
    if (!created) return file_error("creating a file in", directory_, created.error());
    file_.emplace(std::move(*created));
    return [this](std::string_view bytes) { return append(bytes); };
  }

  Result<void> complete(ExtractedFile& extracted) {
    auto sum = snapshot::seal_snapshot(file_->file(), extracted.extraction.database);
    if (!sum) return file_error("writing", extracted.path, sum.error());
    if (stop_) return Error{ErrorCode::kCancelled, "interrupted"};
    if (auto is_new = refuse_existing_file(extracted.path); !is_new) return is_new;
    if (const auto error = file_->commit(extracted.path))
      return file_error("writing", extracted.path, error);
    extracted.bytes = bytes_ + sum->size() / 2;
    extracted.sha256 = *std::move(sum);
    return {};
  }

 private:
  Result<void> append(std::string_view bytes) {
    if (stop_) return Error{ErrorCode::kCancelled, "interrupted"};
    bytes_ += bytes.size();
    const auto error = snapshot::is_nearly_full(directory_)
                           ? make_error_code(std::errc::no_space_on_device)
                           : file_->file().write(bytes);
    return error ? file_error("writing to", directory_, error) : Result<void>();
  }

  std::string directory_;
  const std::atomic<bool>& stop_;
  std::optional<os::TemporaryFile> file_;
  std::uint64_t bytes_ = 0;
};

nlohmann::json extraction_json(const std::string& cluster, const ExtractedFile& file) {
  const auto& extraction = file.extraction;
  return {{"cluster", cluster},
          {"file", file.path},
          {"bytes", file.bytes},
          {"sha256", file.sha256},
          {"time", exact_time(extraction.time)},
          {"revision", extraction.revision},
          {"compact_revision", extraction.database.compact_revision},
          {"keys", extraction.keys},
          {"backup", extraction.base.name},
          {"segments", extraction.segments},
          {"changes", extraction.changes},
          {"notes", extraction.notes}};
}

}  // namespace

Result<ExtractedFile> extract_to_file(const BackupRequest& request, const std::string& cluster,
                                      const std::string& directory, const std::string& file,
                                      const std::atomic<bool>& stop) {
  if (auto is_new = refuse_existing_file(file); !is_new) return is_new.error();
  if (const auto& time = request.point->time) {
    fmt::print(stderr, "--at is {}.\n",
               explain_time(*time, SystemClock{}.now().wall, TimeZone::local()));
  }
  ETCDMON_TRY(const auto storage, open_backup_storage(request, cluster));
  StoredChanges changes(request, cluster, *storage, stop,
                        std::chrono::steady_clock::now() + request.settings.backup.timeout);
  ETCDMON_TRY(const auto stored, changes.list());
  warn_about_unreadable_records(*storage);
  ctl::TransferProgress progress;
  if (os::is_terminal(os::kStderr)) changes.report_to(std::ref(progress));
  UnfinishedSnapshot output(directory, stop);
  auto extraction = backup::extract(stored, changes, *request.point, request.backup,
                                    [&output] { return output.begin(); });
  if (!extraction) {
    progress.clear();
    return std::move(extraction).error();
  }
  const auto name = backup::backup_name(cluster, extraction->time, extraction->revision);
  ExtractedFile extracted{.extraction = *std::move(extraction),
                          .path = file.empty() ? (fs::path(directory) / name).string() : file,
                          .backups = stored.backups};
  const auto done = output.complete(extracted);
  progress.clear();
  if (!done) return done.error();
  return extracted;
}

std::string describe_extraction(const backup::Extraction& extraction) {
  return fmt::format("revision {} ({}), from {} and {} later change{}", extraction.revision,
                     exact_time(extraction.time), extraction.base.name,
                     human_number(static_cast<double>(extraction.changes)),
                     extraction.changes == 1 ? "" : "s");
}

Result<Exit> extract_backup(const BackupRequest& request) {
  const auto& cluster = request.clusters.front()->name;
  const auto directory = fs::path(request.file).parent_path();
  Interrupt interrupt;
  const auto file = extract_to_file(request, cluster, directory.empty() ? "." : directory.string(),
                                    request.file, interrupt.stop());
  if (!file) return interrupt.stop() ? Exit::kInterrupted : backup_failed(cluster, file.error());
  if (request.json) {
    fmt::print("{}\n", extraction_json(cluster, *file)
                           .dump(2, ' ', false, nlohmann::json::error_handler_t::replace));
    return Exit::kOk;
  }
  const auto& extraction = file->extraction;
  fmt::print("{}: wrote {} ({}, {} keys, not encrypted)\n  {}\n", cluster, file->path,
             human_bytes(file->bytes), human_number(static_cast<double>(extraction.keys)),
             describe_extraction(extraction));
  for (const auto& note : extraction.notes) fmt::print("- {}\n", printable_line(note));
  return Exit::kOk;
}

}  // namespace etcdmon::cli
