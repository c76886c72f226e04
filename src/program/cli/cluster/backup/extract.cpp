// `backup extract` and `backup fetch`.
#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "backup/changes/capture_directory.hpp"
#include "backup/jobs/extract_file.hpp"
#include "backup/jobs/find_source.hpp"
#include "backup/new_file.hpp"
#include "base/printable_text.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"
#include "os/temporary_file.hpp"
#include "os/terminal.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::cli {

namespace {

nlohmann::json extraction_json(const std::string& cluster, const backup::ExtractedFile& file) {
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
          {"verdict", name_of(extraction.verdict)},
          {"notes", extraction.notes}};
}

Result<Exit> extract_one(const BackupRequest& request, backup::Job& job,
                         const app::ClusterSettings& cluster, nlohmann::json& all) {
  const auto directory = std::filesystem::path(request.file).parent_path().string();
  ETCDMON_TRY(auto archive, backup::Archive::open(job));
  ETCDMON_TRY(const auto catalogue, archive.read_catalogue_for(*request.point, request.backup));
  backup::ExtractOrder order{*request.point, request.backup, directory.empty() ? "." : directory,
                             request.file};
  backup::LatestState latest;
  const backup::Wording wording{repeat_command(request, job.cluster(), {}, {"at"}).text,
                                [](WallTime time) { return exact_time(time); },
                                repeat_command(request, job.cluster(), {}, {"at", "file"}).text};
  if (request.point->is_latest) {
    ETCDMON_TRY(latest, backup::resolve_latest(archive, catalogue, wording, order));
  }
  ETCDMON_TRY(auto file, backup::extract_to_file(archive, catalogue, order));
  auto& notes = file.extraction.notes;
  notes.insert(notes.end(), latest.notes.begin(), latest.notes.end());
  if (request.point->is_latest && request.backup.empty()) {
    const auto earlier = find_rolled_back_changes(catalogue, file.extraction.time, wording);
    notes.insert(notes.end(), earlier.offer.begin(), earlier.offer.end());
  }
  if (request.point->is_latest) {
    auto stall = backup::CaptureDirectory(job.options()).read_unstored();
    if (!stall) stall = ask_about_log(request, cluster.name).stall;
    if (stall) {
      const auto unstored =
          find_unstored_changes(*stall, file.extraction.revision, cluster.known.revision);
      if (!unstored.left_out.empty()) notes.push_back(unstored.left_out);
      notes.insert(notes.end(), unstored.offer.begin(), unstored.offer.end());
    }
  }
  all.push_back(extraction_json(job.cluster(), file));
  if (request.json) return Exit::kOk;
  const auto& extraction = file.extraction;
  fmt::print("{}: wrote {} ({}, {} key{}, not encrypted)\n  {}\n", job.cluster(), file.path,
             human_bytes(file.bytes), human_number(static_cast<double>(extraction.keys)),
             extraction.keys == 1 ? "" : "s", describe_extraction(extraction));
  for (const auto& note : notes)
    fmt::print("{}{}\n", note.starts_with(' ') ? "" : "- ", printable_line(note));
  return Exit::kOk;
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
  if (!error) return stop ? Result<void>() : backup::commit_as_new_file(*part, path);
  return Error{ErrorCode::kUnavailable, fmt::format("cannot write {}: {}", path, error.message())};
}

// `path`: empty for standard output.
Result<Exit> write_fetched(const backup::Job& job, const backup::RestoreSource& source,
                           const std::string& path) {
  const auto& unpacked = source.contents.unpacked;
  ETCDMON_TRY(const auto file, snapshot::MappedFile::open(unpacked ? *unpacked : source.file));
  const auto written = path.empty() ? print_snapshot(file.bytes(), job.stop())
                                    : save_snapshot_as(path, file.bytes(), job.stop());
  if (!written) return written.error();
  if (job.stop()) return Exit::kInterrupted;
  const auto& record = source.contents.record;
  fmt::print(stderr, "{}: wrote {}, with revision {} and {} keys\n", job.cluster(),
             record.encryption ? record.file_name() + ", which is encrypted" : record.name,
             record.revision, record.keys);
  for (const auto& note : source.notes) fmt::print(stderr, "- {}\n", note);
  return Exit::kOk;
}

Result<Exit> fetch_one(const BackupRequest& request, backup::Job& job, const app::ClusterSettings&,
                       nlohmann::json&) {
  if (os::has_directory(request.backup)) {
    ETCDMON_TRY(const auto source, backup::use_file(job, request.backup));
    return write_fetched(job, source, request.file);
  }
  ETCDMON_TRY(auto archive, backup::Archive::open(job));
  ETCDMON_TRY(const auto fetched,
              backup::fetch_best(archive, request.backup, backup::Inspection::kChecksum));
  return write_fetched(job, fetched.source, request.file);
}

}  // namespace

Result<Exit> extract_backup(const BackupRequest& request) {
  return for_each_cluster(request, std::bind_front(extract_one, std::cref(request)));
}

Result<Exit> fetch_backup(const BackupRequest& request) {
  if (request.file.empty() && os::is_terminal(os::kStdout)) {
    return usage_error(
        "`fetch` writes a snapshot to standard output. Redirect it to a file, and do not use -t "
        "with kubectl or docker; or name a file with --file.");
  }
  if (request.file.empty()) os::make_redirected_output_private();
  if (const auto is_new = backup::refuse_existing_file(request.file); !is_new)
    return usage_error("{}", is_new.error().message);
  // A path only has to be unpacked, whatever the clusters are.
  const app::ClusterSettings none{.name = "fetch"};
  auto one = request;
  if (os::has_directory(request.backup)) one.clusters = {&none};
  return for_each_cluster(one, std::bind_front(fetch_one, std::cref(request)));
}

}  // namespace etcdmon::cli
