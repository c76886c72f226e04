#include "backup/jobs/extract_file.hpp"

#include <filesystem>
#include <future>
#include <optional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "backup/archive_reader.hpp"
#include "backup/new_file.hpp"
#include "base/file_error.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"
#include "os/temporary_file.hpp"
#include "snapshot/files/database.hpp"

namespace etcdmon::backup {

namespace {

namespace fs = std::filesystem;

// It has no meta pages and a temporary name until it is complete.
class UnfinishedSnapshot {
 public:
  UnfinishedSnapshot(std::string directory, const std::atomic<bool>& stop)
      : directory_(std::move(directory)), stop_(stop) {}

  Result<snapshot::BoltWriter::Append> begin() {
    std::ignore = wait_for_write();
    file_.reset();
    bytes_ = 0;
    auto created = os::TemporaryFile::create(directory_ + "/.etcd-monitor-unfinished-");
    if (!created) return file_error("creating a file in", directory_, created.error());
    file_.emplace(std::move(*created));
    return [this](std::string_view bytes) { return append(bytes); };
  }

  Result<void> complete(ExtractedFile& extracted) {
    if (auto written = wait_for_write(); !written) return written;
    auto sum = snapshot::seal_snapshot(file_->file(), extracted.extraction.database);
    if (!sum) return file_error("writing", extracted.path, sum.error());
    if (stop_) return Error{ErrorCode::kCancelled, "interrupted"};
    if (auto saved = commit_as_new_file(*file_, extracted.path); !saved) return saved;
    extracted.bytes = bytes_ + sum->size() / 2;
    extracted.sha256 = *std::move(sum);
    return {};
  }

 private:
  Result<void> append(std::string_view bytes) {
    if (stop_) return Error{ErrorCode::kCancelled, "interrupted"};
    if (auto written = wait_for_write(); !written) return written;
    being_written_ = bytes;
    // The kernel and the disk work while the next pages are computed.
    write_ = std::async(std::launch::async, [this, size = bytes_] {
      return snapshot::is_nearly_full(directory_)
                 ? make_error_code(std::errc::no_space_on_device)
                 : os::append_uncached(file_->file(), size, being_written_);
    });
    bytes_ += bytes.size();
    return {};
  }

  Result<void> wait_for_write() {
    const auto error = write_.valid() ? write_.get() : std::error_code();
    return error ? file_error("writing to", directory_, error) : Result<void>();
  }

  std::string directory_;
  const std::atomic<bool>& stop_;
  std::optional<os::TemporaryFile> file_;
  std::uint64_t bytes_ = 0;
  std::string being_written_;
  std::future<std::error_code> write_;  ///< last, since its destructor waits for the others' use
};

}  // namespace

Result<LatestState> resolve_latest(Archive& archive, const Catalogue& catalogue,
                                   const Wording& wording, ExtractOrder& order) {
  ArchiveReader reader(archive);
  ETCDMON_TRY(auto latest, find_latest(catalogue, reader, order.backup, wording));
  order.point = {.revision = latest.revision};
  order.backup = latest.backup;
  return latest;
}

Result<ExtractedFile> extract_to_file(Archive& archive, const Catalogue& catalogue,
                                      const ExtractOrder& order) {
  auto& job = archive.job();
  if (auto is_new = refuse_existing_file(order.file); !is_new) return is_new.error();
  ArchiveReader reader(archive);
  UnfinishedSnapshot output(order.directory, job.stop());
  auto extraction = extract(
      catalogue, reader, order.point, order.backup,
      {.open = [&output] { return output.begin(); }, .on_progress = job.options().progress});
  job.end_progress();
  if (!extraction) return std::move(extraction).error();
  const auto name = backup_name(job.cluster(), extraction->time, extraction->revision);
  ExtractedFile extracted{
      .extraction = *std::move(extraction),
      .path = order.file.empty() ? (fs::path(order.directory) / name).string() : order.file};
  if (const auto done = output.complete(extracted); !done) return done.error();
  return extracted;
}

std::string describe_extraction(const Extraction& extraction) {
  return fmt::format("revision {} ({}), from {} and {} later change{}", extraction.revision,
                     exact_time(extraction.time), extraction.base.name,
                     human_number(static_cast<double>(extraction.changes)),
                     extraction.changes == 1 ? "" : "s");
}

}  // namespace etcdmon::backup
