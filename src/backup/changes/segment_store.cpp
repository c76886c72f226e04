#include "backup/changes/segment_store.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "backup/bucket_client.hpp"
#include "backup/directory_storage.hpp"
#include "backup/encryption.hpp"
#include "backup/work_directory.hpp"
#include "base/file_error.hpp"
#include "base/printable_text.hpp"
#include "os/file.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::string_view kDraftPrefix = ".unfinished.";

class SegmentDirectory final : public SegmentStore {
 public:
  explicit SegmentDirectory(std::filesystem::path path) : path_(std::move(path)) {}

  std::string location() const override { return path_.string(); }
  Task<Result<std::vector<StoredSegment>>> list() override { co_return read_names(); }
  Task<Result<void>> add(SegmentName name, std::string bytes) override {
    co_return write(name, bytes);
  }
  Task<Result<std::string>> fetch(StoredSegment segment) override {
    co_return read(path_ / to_string(segment.name));
  }
  Task<Result<void>> remove(SegmentName name) override {
    const auto file = path_ / to_string(name);
    std::error_code failure;
    std::filesystem::remove(file, failure);
    if (failure) co_return file_error("deleting", file, failure);
    co_return Result<void>{};
  }

 private:
  Result<std::vector<StoredSegment>> read_names() const {
    std::vector<StoredSegment> segments;
    std::error_code failure;
    if (!std::filesystem::exists(path_, failure) && !failure) return segments;
    for (std::filesystem::directory_iterator entry(path_, failure), end; !failure && entry != end;
         entry.increment(failure)) {
      auto name = parse_segment_name(entry->path().filename().string());
      if (!name) continue;
      std::error_code unreadable;
      const auto bytes = entry->file_size(unreadable);
      if (unreadable == std::errc::no_such_file_or_directory) continue;
      // Retention would take an incomplete list for the whole log.
      if (unreadable) return file_error("reading", entry->path(), unreadable);
      segments.push_back({.name = *std::move(name), .bytes = bytes});
    }
    if (failure) return file_error("reading", path_, failure);
    std::ranges::sort(segments);
    return segments;
  }

  Result<void> write(const SegmentName& name, std::string_view bytes) {
    if (auto made = make_private_directory(path_); !made) return made;
    if (!std::exchange(has_written_, true)) remove_drafts();
    const auto file = path_ / to_string(name);
    const auto failure = os::write_atomically(
        file, bytes,
        {.temporary_prefix = (path_ / kDraftPrefix).string(), .for_owner_of_parent = true});
    if (failure) return file_error("writing to", path_, failure);
    std::ignore = os::sync_directory(path_);
    return {};
  }

  // Left by a process that was killed. If another one is still writing its draft, it retries.
  void remove_drafts() const {
    std::error_code failure;
    for (std::filesystem::directory_iterator entry(path_, failure), end; !failure && entry != end;
         entry.increment(failure)) {
      std::error_code ignored;
      if (entry->path().filename().string().starts_with(kDraftPrefix))
        std::filesystem::remove(entry->path(), ignored);
    }
  }

  static Result<std::string> read(const std::filesystem::path& path) {
    const auto file = os::File::open(path);
    if (!file) return file_error("opening", path, file.error());
    auto bytes = file->read_to_end(snapshot::kMaxSegmentBytes);
    if (!bytes) return file_error("reading", path, bytes.error());
    return *std::move(bytes);
  }

  std::filesystem::path path_;
  bool has_written_ = false;
};

class SegmentBucket final : public SegmentStore {
 public:
  SegmentBucket(Executor executor, const BucketSettings& bucket, const std::string& cluster)
      : folder_(fmt::format("{}{}/{}/", bucket.prefix, cluster, kChangesFolder)),
        location_(
            fmt::format("s3://{}/{}{}/{}", bucket.bucket, bucket.prefix, cluster, kChangesFolder)),
        client_(executor, {.bucket = bucket, .max_body = kMaxSegmentFile}) {}

  std::string location() const override { return location_; }
  std::string trouble() const override { return client_.trouble(); }

  Task<Result<std::vector<StoredSegment>>> list() override {
    const auto sizes = co_await client_.list(folder_);
    if (!sizes) co_return with_context(sizes.error(), location_);
    std::vector<StoredSegment> segments;
    for (const auto& [key, bytes] : *sizes) {
      if (!key.starts_with(folder_)) continue;
      if (auto name = parse_segment_name(std::string_view(key).substr(folder_.size())))
        segments.push_back({.name = *std::move(name), .bytes = bytes});
    }
    std::ranges::sort(segments);
    co_return segments;
  }

  Task<Result<void>> add(SegmentName name, std::string bytes) override {
    const auto stored = co_await send("PUT", std::move(name), std::move(bytes));
    if (!stored) co_return stored.error();
    co_return Result<void>{};
  }

  Task<Result<std::string>> fetch(StoredSegment segment) override {
    co_return co_await send("GET", std::move(segment.name), std::string());
  }

  Task<Result<void>> remove(SegmentName name) override {
    const auto removed = co_await send("DELETE", std::move(name), std::string());
    if (!removed && removed.error().code != ErrorCode::kNotFound) co_return removed.error();
    co_return Result<void>{};
  }

 private:
  Task<Result<std::string>> send(const char* method, SegmentName name, std::string body) {
    BucketClient::Request request{
        .method = method, .key = folder_ + to_string(name), .body = std::move(body), .attempts = 4};
    auto reply = co_await client_.send(std::move(request));
    if (!reply) co_return with_context(std::move(reply).error(), location_);
    co_return std::move(reply->body);
  }

  std::string folder_;
  std::string location_;
  BucketClient client_;
};

Result<snapshot::Segment> checked_segment(const SegmentName& name, std::string_view file) {
  ETCDMON_TRY(auto segment, snapshot::Segment::read(file));
  const auto& header = segment.header();
  if (header.cluster != name.chain.cluster || header.chain != to_string(name.chain)) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("it belongs to another change log (cluster {}, chain {})",
                             to_hex(header.cluster), printable_line(header.chain)),
                 Cause::kLocal};
  }
  if (segment.first().revision != name.first || segment.last().revision != name.last) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("it has the revisions {} to {}, not those of its name",
                             segment.first().revision, segment.last().revision),
                 Cause::kLocal};
  }
  return segment;
}

}  // namespace

std::unique_ptr<SegmentStore> open_segment_store(Executor executor, const BackupSettings& settings,
                                                 const std::string& cluster) {
  if (!settings.s3.bucket.empty())
    return std::make_unique<SegmentBucket>(executor, settings.s3, cluster);
  const std::filesystem::path backups = DirectoryStorage(settings.directory, cluster).location();
  return std::make_unique<SegmentDirectory>(backups / kChangesFolder);
}

Task<Result<std::string>> fetch_decrypted(SegmentStore& store, StoredSegment segment,
                                          std::string key_file) {
  const auto file = fmt::format("{}/{}", store.location(), to_string(segment.name));
  if (segment.name.is_encrypted && key_file.empty())
    co_return Error{ErrorCode::kFailedPrecondition, file + " is encrypted", Cause::kLocal};
  auto bytes = co_await store.fetch(segment);
  if (!bytes) co_return with_context(std::move(bytes).error(), to_string(segment.name));
  if (segment.name.is_encrypted)
    bytes = co_await decrypt_bytes(std::move(key_file), *std::move(bytes));
  if (!bytes) co_return with_context(std::move(bytes).error(), file);
  co_return bytes;
}

Result<snapshot::Segment> check_segment(const std::string& location, const SegmentName& name,
                                        const Result<std::string>& decrypted) {
  if (!decrypted) return decrypted.error();
  auto segment = checked_segment(name, *decrypted);
  if (segment) return segment;
  return with_context(std::move(segment).error(), fmt::format("{}/{}", location, to_string(name)));
}

Task<Result<snapshot::Segment>> read_segment(SegmentStore& store, StoredSegment segment,
                                             std::string key_file) {
  const auto decrypted = co_await fetch_decrypted(store, segment, std::move(key_file));
  co_return check_segment(store.location(), segment.name, decrypted);
}

}  // namespace etcdmon::backup
