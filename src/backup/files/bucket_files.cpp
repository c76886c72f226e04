#include "backup/files/bucket_files.hpp"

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

std::string read_part(std::ifstream& file, std::size_t size) {
  std::string part(size, '\0');
  file.read(part.data(), static_cast<std::streamsize>(size));
  part.resize(static_cast<std::size_t>(file.gcount()));
  return part;
}

BucketClient::Options for_small_files(BucketClient::Options options) {
  options.max_body = kMaxSmallFile;
  return options;
}

}  // namespace

BucketFiles::BucketFiles(Executor executor, Options options)
    : options_(std::move(options)),
      folder_(fmt::format("{}{}/", options_.client.bucket.prefix, options_.cluster)),
      client_(executor, for_small_files(options_.client)) {}

std::string BucketFiles::location() const {
  const auto& bucket = options_.client.bucket;
  return fmt::format("s3://{}/{}{}", bucket.bucket, bucket.prefix, options_.cluster);
}

std::string BucketFiles::download_command(const std::string& name, const std::string& path) const {
  const auto& [url, region] = client_.address();
  // Before 7.87, curl ignores UNSIGNED-PAYLOAD, and may sign neither the port nor the token.
  return fmt::format(
      // Written as one word, -H"...", since zsh does not split an expansion.
      "curl --fail --aws-sigv4 {} --user \"$S3_KEY:$S3_SECRET\" "
      "${{S3_TOKEN:+-H\"x-amz-security-token: $S3_TOKEN\"}} "
      "--header 'x-amz-content-sha256: {}' --output {} {} || "
      "{{ echo 'The download needs curl 7.87 or newer, and valid credentials.' >&2; false; }}",
      shell_word(fmt::format("aws:amz:{}:s3", region)), sha256_hex({}), shell_word(path),
      shell_word(fmt::format("{}/{}", url, percent_encoded(folder_ + name, "/"))));
}

Task<Result<net::HttpReply>> BucketFiles::send(Request request) {
  request.attempts = std::min(request.attempts, options_.use.attempts);
  auto reply = co_await client_.send(std::move(request));
  if (reply) co_return reply;
  co_return with_context(std::move(reply).error(), location());
}

Task<Result<std::vector<StoredFile>>> BucketFiles::list(std::string prefix) {
  detail::ObjectList all;
  do {
    Request request{.method = "GET"};
    if (!all.next_token.empty())
      request.query = "continuation-token=" + percent_encoded(all.next_token) + "&";
    request.query += "delimiter=%2F&list-type=2&prefix=" + percent_encoded(folder_ + prefix);
    const auto reply = co_await send(std::move(request));
    if (!reply) co_return reply.error();
    auto page = detail::parse_object_list(reply->body);
    if (page && !all.next_token.empty() && page->next_token == all.next_token) {
      page = Error{ErrorCode::kUnavailable,
                   "the service returned the same page of its object list twice"};
    }
    if (!page) co_return with_context(std::move(page).error(), location());
    all.sizes.merge(page->sizes);
    all.next_token = std::move(page->next_token);
  } while (!all.next_token.empty());
  std::vector<StoredFile> files;
  for (const auto& [key, bytes] : all.sizes) {
    if (!key.starts_with(folder_ + prefix) ||
        key.find('/', folder_.size() + prefix.size()) != std::string::npos)
      continue;
    files.push_back({.name = key.substr(folder_.size()), .bytes = bytes});
  }
  co_return files;
}

Task<Result<std::string>> BucketFiles::get(std::string name) {
  Request request{.method = "GET", .key = folder_ + name};
  auto reply = co_await send(std::move(request));
  if (!reply) co_return std::move(reply).error();
  co_return std::move(reply->body);
}

Task<Result<void>> BucketFiles::put(std::string name, std::string bytes) {
  Request request{.method = "PUT", .key = folder_ + name, .body = std::move(bytes)};
  const auto stored = co_await send(std::move(request));
  if (!stored) co_return stored.error();
  co_return Result<void>{};
}

Task<Result<void>> BucketFiles::remove(std::vector<std::string> names) {
  for (const auto& name : names) {
    Request request{.method = "DELETE", .key = folder_ + name};
    const auto removed = co_await send(std::move(request));
    if (!removed && removed.error().code != ErrorCode::kNotFound) co_return removed.error();
    if (removed && removed->header("x-amz-delete-marker") == "true") keeps_deleted_ = true;
  }
  co_return Result<void>{};
}

Task<Result<std::string>> BucketFiles::get_file(StoredFile file, std::string directory) {
  auto path = (std::filesystem::path(directory) / file.name).string();
  std::ofstream out(path, std::ios::binary);
  for (std::uint64_t at = 0; at < file.bytes && out;) {
    const auto end = std::min<std::uint64_t>(at + options_.part_size, file.bytes);
    Request request{.method = "GET",
                    .key = folder_ + file.name,
                    .range = fmt::format("bytes={}-{}", at, end - 1)};
    const auto part = co_await send(std::move(request));
    if (!part) co_return part.error();
    if (part->body.size() != end - at)
      co_return Error{ErrorCode::kUnavailable, location() + " sent an incomplete part"};
    out << part->body;
    at = end;
  }
  out.close();
  if (out) co_return path;
  co_return Error{ErrorCode::kResourceExhausted, "cannot write " + path, Cause::kLocal};
}

Task<Result<void>> BucketFiles::put_file(StoredFile file, std::string path) {
  uploads_[file.name].clear();
  Result<void> stored;
  if (file.bytes > options_.part_size) {
    stored = co_await upload_in_parts(file, std::move(path));
  } else {
    std::ifstream in(path, std::ios::binary);
    Request whole{
        .method = "PUT", .key = folder_ + file.name, .body = read_part(in, options_.part_size)};
    const auto reply = co_await send(std::move(whole));
    if (!reply) stored = reply.error();
  }
  if (stored) uploads_.erase(file.name);
  co_return stored;
}

Task<Result<void>> BucketFiles::upload_in_parts(StoredFile file, std::string path) {
  const auto key = folder_ + file.name;
  Request begin{.method = "POST", .key = key, .query = "uploads="};
  const auto begun = co_await send(std::move(begin));
  if (!begun) co_return begun.error();
  const auto id = percent_encoded(element_of(begun->body, "UploadId"));
  uploads_[file.name] = id;
  const auto parts = co_await upload_parts(key, id, std::move(path));
  if (!parts) co_return parts.error();
  Request end{.method = "POST",
              .key = key,
              .query = "uploadId=" + id,
              .body = "<CompleteMultipartUpload>" + *parts + "</CompleteMultipartUpload>"};
  const auto ended = co_await send(std::move(end));
  // The service may report an error after it has begun to answer with 200.
  if (ended && element_of(ended->body, "Code").empty()) co_return Result<void>{};
  // If the answer to the first attempt was lost, the second one finds no upload.
  const auto found = co_await list(file.name);
  if (found && !found->empty() && found->front().name == file.name &&
      found->front().bytes == file.bytes)
    co_return Result<void>{};
  co_return ended ? with_context(refusal_of(*ended), location()) : ended.error();
}

Task<Result<std::string>> BucketFiles::upload_parts(std::string key, std::string id,
                                                    std::string path) {
  std::ifstream in(path, std::ios::binary);
  std::string parts;
  for (int number = 1;; ++number) {
    Request part{.method = "PUT",
                 .key = key,
                 .query = fmt::format("partNumber={}&uploadId={}", number, id),
                 .body = read_part(in, options_.part_size)};
    if (part.body.empty()) co_return parts;
    const auto stored = co_await send(std::move(part));
    if (!stored) co_return stored.error();
    parts += fmt::format("<Part><PartNumber>{}</PartNumber><ETag>{}</ETag></Part>", number,
                         stored->header("etag"));
  }
}

Task<Result<std::vector<std::string>>> BucketFiles::list_uploads(std::string key) {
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

Task<Result<void>> BucketFiles::abort_upload(std::string name) {
  Result<std::vector<std::string>> ids = std::vector<std::string>();
  if (const auto own = uploads_.extract(name); own.empty()) {
    ids = co_await list_uploads(folder_ + name);
  } else if (!own.mapped().empty()) {
    ids->push_back(own.mapped());
  }
  if (!ids) co_return ids.error();
  for (const auto& id : *ids) {
    Request request{
        .method = "DELETE", .key = folder_ + name, .query = "uploadId=" + id, .attempts = 2};
    const auto removed = co_await send(std::move(request));
    if (!removed && removed.error().code != ErrorCode::kNotFound) co_return removed.error();
  }
  co_return Result<void>{};
}

}  // namespace etcdmon::backup
