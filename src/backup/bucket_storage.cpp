#include "backup/bucket_storage.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <utility>

#include <fmt/format.h>

#include "backup/detail/xml.hpp"
#include "backup/restore_plan.hpp"
#include "base/digest.hpp"
#include "net/percent_encoding.hpp"

namespace etcdmon::backup {

namespace {

using detail::element_of;
using detail::elements_of;
using net::percent_encoded;

// No backup takes longer, so what is older was interrupted.
constexpr std::chrono::hours kLongestUpload{48};
constexpr std::size_t kMaxPage = 4U << 20U;
constexpr std::string_view kRecordSuffix = ".json";

std::string read_part(std::ifstream& file, std::size_t size) {
  std::string part(size, '\0');
  file.read(part.data(), static_cast<std::streamsize>(size));
  part.resize(static_cast<std::size_t>(file.gcount()));
  return part;
}

}  // namespace

BucketStorage::BucketStorage(Executor executor, Options options)
    : options_(std::move(options)),
      client_(executor, {.bucket = options_.bucket,
                         .first_retry = options_.first_retry,
                         .max_body = std::max(kMaxPage, options_.part_size)}) {}

std::string BucketStorage::folder() const {
  return fmt::format("{}{}/", options_.bucket.prefix, options_.cluster);
}

std::string BucketStorage::location() const {
  return fmt::format("s3://{}/{}{}", options_.bucket.bucket, options_.bucket.prefix,
                     options_.cluster);
}

std::string BucketStorage::key_of(const BackupRecord& record) const {
  return folder() + record.file_name();
}

std::string BucketStorage::record_key_of(const BackupRecord& record) const {
  return folder() + record.name + std::string(kRecordSuffix);
}

std::string BucketStorage::download_command(const BackupRecord& record,
                                            const std::string& path) const {
  const auto& [url, region] = client_.address();
  const auto file = path + record.file_suffix();
  // Before 7.87, curl ignores UNSIGNED-PAYLOAD, and may sign neither the port nor the token.
  auto command = fmt::format(
      // Written as one word, -H"...", since zsh does not split an expansion.
      "curl --fail --aws-sigv4 {} --user \"$S3_KEY:$S3_SECRET\" "
      "${{S3_TOKEN:+-H\"x-amz-security-token: $S3_TOKEN\"}} "
      "--header 'x-amz-content-sha256: {}' --output {} {} || "
      "{{ echo 'The download needs curl 7.87 or newer, and valid credentials.' >&2; false; }}",
      shell_word(fmt::format("aws:amz:{}:s3", region)), sha256_hex({}), shell_word(file),
      shell_word(fmt::format("{}/{}", url, percent_encoded(key_of(record), "/"))));
  if (file == path) return command;
  return fmt::format("{} && {} && rm -f {}", command, unpack_command(record, file, path),
                     shell_word(file));
}

Task<Result<net::HttpReply>> BucketStorage::send(Request request) {
  auto reply = co_await client_.send(std::move(request));
  if (reply) co_return reply;
  co_return with_context(std::move(reply).error(), location());
}

Task<Result<std::map<std::string, std::uint64_t>>> BucketStorage::list_objects(std::string prefix) {
  auto sizes = co_await client_.list(std::move(prefix));
  if (sizes) co_return sizes;
  co_return with_context(std::move(sizes).error(), location());
}

Task<Result<BackupRecord>> BucketStorage::read_record(std::string key) {
  Request request{.method = "GET", .key = key};
  const auto text = co_await send(std::move(request));
  if (!text) co_return text.error();
  auto record = parse_record(text->body);
  // fetch() writes to a file of this name.
  if (record && (record_key_of(*record) != key || record->name.find('/') != std::string::npos))
    co_return Error{ErrorCode::kInvalidArgument, key + " is the record of a different object"};
  co_return record;
}

Task<Result<std::vector<BackupRecord>>> BucketStorage::list() {
  const auto sizes = co_await list_objects(folder());
  if (!sizes) co_return sizes.error();
  std::vector<BackupRecord> records;
  unreadable_.clear();
  for (const auto& [key, size] : *sizes) {
    if (!key.ends_with(kRecordSuffix)) continue;
    auto record = co_await read_record(key);
    if (!record) {
      const auto code = record.error().code;
      if (code == ErrorCode::kInvalidArgument && is_named_like_record(key))
        unreadable_.push_back(key.substr(folder().size()));
      // Deleted meanwhile, or a file of another program.
      if (code == ErrorCode::kNotFound || code == ErrorCode::kInvalidArgument) continue;
      co_return std::move(record).error();
    }
    const auto found = sizes->find(key_of(*record));
    if (found == sizes->end()) continue;  // its upload has not ended
    if (found->second != record->file_bytes()) {
      record->verification = {.state = Verification::State::kFailed,
                              .why = fmt::format("the object has {} bytes instead of {}",
                                                 found->second, record->file_bytes())};
    }
    records.push_back(*std::move(record));
  }
  sort_by_age(records, SystemClock{}.now().wall);
  co_return records;
}

// The record comes first: a snapshot without one would never be deleted.
Task<Result<void>> BucketStorage::add(BackupRecord record, std::string file) {
  unfinished_ = {.record = record};
  auto stored = co_await update(record);
  if (stored) stored = co_await upload(key_of(record), std::move(file), record.file_bytes());
  if (!stored) co_await discard_unfinished();
  unfinished_ = {};
  co_return stored;
}

Task<> BucketStorage::discard_unfinished() {
  const auto unfinished = std::exchange(unfinished_, {});
  if (!unfinished.record) co_return;
  std::vector<std::string> uploads;
  if (!unfinished.upload.empty()) uploads.push_back(unfinished.upload);
  co_await discard(*unfinished.record, std::move(uploads));
}

// The record is deleted last, so that remove_leftovers() finds what could not be deleted now.
Task<> BucketStorage::discard(BackupRecord record, std::vector<std::string> uploads) {
  const auto key = key_of(record);
  std::vector<Request> requests;
  for (const auto& id : uploads) requests.push_back({.key = key, .query = "uploadId=" + id});
  requests.push_back({.key = key});
  requests.push_back({.key = record_key_of(record)});
  for (auto& request : requests) {
    request.method = "DELETE";
    request.attempts = 2;
    const auto removed = co_await send(std::move(request));
    if (!removed && removed.error().code != ErrorCode::kNotFound) co_return;
  }
}

Task<Result<std::vector<std::string>>> BucketStorage::list_uploads(std::string key) {
  Request request{.method = "GET",
                  .query = fmt::format("prefix={}&uploads=", percent_encoded(key))};
  const auto page = co_await send(std::move(request));
  if (!page) co_return page.error();
  std::vector<std::string> ids;
  for (const auto& upload : elements_of(page->body, "Upload")) {
    if (element_of(upload, "Key") == key)
      ids.push_back(percent_encoded(element_of(upload, "UploadId")));
  }
  co_return ids;
}

Task<Result<void>> BucketStorage::remove_leftovers(WallTime now) {
  const auto sizes = co_await list_objects(folder());
  if (!sizes) co_return sizes.error();
  std::size_t objects = 0;
  for (const auto& [key, size] : *sizes) objects += key.ends_with(kRecordSuffix) ? 0 : 1;
  // Usually each record has its object, and none must be read.
  if (2 * objects == sizes->size()) co_return Result<void>{};
  for (const auto& [key, size] : *sizes) {
    if (!key.ends_with(kRecordSuffix)) continue;
    const auto record = co_await read_record(key);
    if (!record || sizes->contains(key_of(*record)) || now - record->taken_at < kLongestUpload)
      continue;
    auto uploads = co_await list_uploads(key_of(*record));
    if (!uploads) co_return uploads.error();
    co_await discard(*record, *std::move(uploads));
  }
  co_return Result<void>{};
}

Task<Result<void>> BucketStorage::update(BackupRecord record) {
  Request request{.method = "PUT", .key = record_key_of(record), .body = to_json_text(record)};
  const auto stored = co_await send(std::move(request));
  if (!stored) co_return stored.error();
  co_return Result<void>{};
}

Task<Result<void>> BucketStorage::upload(std::string key, std::string file, std::uint64_t bytes) {
  if (bytes <= options_.part_size) {
    std::ifstream in(file, std::ios::binary);
    Request whole{.method = "PUT", .key = key, .body = read_part(in, options_.part_size)};
    const auto stored = co_await send(std::move(whole));
    if (!stored) co_return stored.error();
    co_return Result<void>{};
  }
  Request begin{.method = "POST", .key = key, .query = "uploads="};
  const auto begun = co_await send(std::move(begin));
  if (!begun) co_return begun.error();
  const auto id = percent_encoded(element_of(begun->body, "UploadId"));
  unfinished_.upload = id;
  const auto parts = co_await upload_parts(key, id, std::move(file));
  if (!parts) co_return parts.error();
  Request end{.method = "POST",
              .key = key,
              .query = "uploadId=" + id,
              .body = "<CompleteMultipartUpload>" + *parts + "</CompleteMultipartUpload>"};
  const auto ended = co_await send(std::move(end));
  // The service may report an error after it has begun to answer with 200.
  if (ended && element_of(ended->body, "Code").empty()) co_return Result<void>{};
  // If the answer to the first attempt was lost, the second one finds no upload.
  const auto sizes = co_await list_objects(key);
  const auto found =
      sizes ? sizes->find(key) : std::map<std::string, std::uint64_t>::const_iterator();
  if (sizes && found != sizes->end() && found->second == bytes) co_return Result<void>{};
  co_return ended ? with_context(refusal_of(*ended), location()) : ended.error();
}

Task<Result<std::string>> BucketStorage::upload_parts(std::string key, std::string id,
                                                      std::string file) {
  std::ifstream in(file, std::ios::binary);
  std::string list;
  for (int number = 1;; ++number) {
    Request part{.method = "PUT",
                 .key = key,
                 .query = fmt::format("partNumber={}&uploadId={}", number, id),
                 .body = read_part(in, options_.part_size)};
    if (part.body.empty()) co_return list;
    const auto stored = co_await send(std::move(part));
    if (!stored) co_return stored.error();
    list += fmt::format("<Part><PartNumber>{}</PartNumber><ETag>{}</ETag></Part>", number,
                        stored->header("etag"));
  }
}

Task<Result<void>> BucketStorage::remove(BackupRecord record) {
  const auto key = key_of(record);
  const auto sizes = co_await list_objects(key);
  if (!sizes) co_return sizes.error();
  const auto found = sizes->find(key);
  if (found != sizes->end() && found->second != record.file_bytes()) {
    co_return Error{ErrorCode::kFailedPrecondition,
                    key + " was changed by another program; delete it manually"};
  }
  for (const auto& name : {key, record_key_of(record)}) {
    Request request{.method = "DELETE", .key = name};
    const auto removed = co_await send(std::move(request));
    if (!removed) co_return removed.error();
    if (removed->header("x-amz-delete-marker") == "true") keeps_deleted_ = true;
  }
  co_return Result<void>{};
}

Task<Result<std::string>> BucketStorage::fetch(BackupRecord record, std::string directory) {
  const auto path = (std::filesystem::path(directory) / record.file_name()).string();
  const auto downloaded = co_await download(record, path);
  if (!downloaded) co_return downloaded.error();
  auto snapshot = co_await unpack(std::move(record), path, std::move(directory));
  std::error_code ignored;
  if (!snapshot || *snapshot != path) std::filesystem::remove(path, ignored);
  co_return snapshot;
}

Task<Result<void>> BucketStorage::download(BackupRecord record, std::string path) {
  std::ofstream out(path, std::ios::binary);
  for (std::uint64_t at = 0; at < record.file_bytes() && out;) {
    const auto end = std::min<std::uint64_t>(at + options_.part_size, record.file_bytes());
    Request request{
        .method = "GET", .key = key_of(record), .range = fmt::format("bytes={}-{}", at, end - 1)};
    const auto part = co_await send(std::move(request));
    if (!part) co_return part.error();
    if (part->body.size() != end - at)
      co_return Error{ErrorCode::kUnavailable, location() + " sent an incomplete part"};
    out << part->body;
    at = end;
  }
  out.close();
  if (out) co_return Result<void>{};
  co_return Error{ErrorCode::kResourceExhausted, "cannot write " + path, Cause::kLocal};
}

}  // namespace etcdmon::backup
