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
#include "os/file.hpp"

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

// The limit of DeleteObjects.
constexpr std::size_t kDeletedAtOnce = 1'000;

std::string as_xml_text(std::string_view text) {
  std::string xml;
  for (const char c : text) xml += c == '&' ? "&amp;" : c == '<' ? "&lt;" : std::string(1, c);
  return xml;
}

BucketClient::Options for_small_files(BucketClient::Options options) {
  options.max_body = kMaxSmallFile;
  return options;
}

}  // namespace

BucketFiles::BucketFiles(Executor executor, Options options)
    : options_(std::move(options)),
      folder_(options_.client.bucket.prefix +
              (options_.cluster.empty() ? "" : options_.cluster + "/")),
      client_(executor, for_small_files(options_.client)),
      copies_(options_.use.copies_directory) {}

std::string BucketFiles::location() const {
  const auto& bucket = options_.client.bucket;
  return fmt::format("s3://{}/{}{}", bucket.bucket, bucket.prefix, options_.cluster);
}

std::string BucketFiles::download_command(const std::string& name, const std::string& path) const {
  const auto& [url, region] = client_.address();
  // Before 7.87, curl ignores UNSIGNED-PAYLOAD, and may sign neither the port nor the token.
  return fmt::format(
      "if [ -z \"$S3_KEY\" ]; then S3_KEY=$AWS_ACCESS_KEY_ID S3_SECRET=$AWS_SECRET_ACCESS_KEY "
      "S3_TOKEN=$AWS_SESSION_TOKEN; fi && "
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

// Ceph answers 404 for a missing object only if the user may list the whole bucket, and otherwise
// 403. A policy for one prefix does not allow that.
Task<Result<net::HttpReply>> BucketFiles::read_object(std::string name, std::string range) {
  Request request{.method = "GET", .key = folder_ + name, .range = std::move(range)};
  auto reply = co_await send(std::move(request));
  if (reply || reply.error().code != ErrorCode::kPermissionDenied) co_return reply;
  const auto listed = co_await list_objects(name);
  if (!listed || listed->sizes.contains(folder_ + name)) co_return reply;
  co_return Error{ErrorCode::kNotFound, fmt::format("{}/{} does not exist", location(), name)};
}

Task<Result<detail::ObjectList>> BucketFiles::list_objects(std::string prefix) {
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
    all.etags.merge(page->etags);
    all.folders.merge(page->folders);
    all.next_token = std::move(page->next_token);
  } while (!all.next_token.empty());
  co_return all;
}

Task<Result<std::vector<std::string>>> BucketFiles::list_folders() {
  const auto all = co_await list_objects(std::string());
  if (!all) co_return all.error();
  std::vector<std::string> names;
  for (const auto& folder : all->folders) {
    if (folder.starts_with(folder_) && folder.size() > folder_.size() + 1)
      names.push_back(folder.substr(folder_.size(), folder.size() - folder_.size() - 1));
  }
  std::ranges::sort(names);
  co_return names;
}

Task<Result<std::vector<StoredFile>>> BucketFiles::list(std::string prefix) {
  const auto objects = co_await list_objects(prefix);
  if (!objects) co_return objects.error();
  const auto& all = *objects;
  const auto is_listed = [&prefix](std::string_view name) {
    return name.starts_with(prefix) && name.find('/', prefix.size()) == std::string_view::npos;
  };
  std::erase_if(copied_, [&is_listed](const auto& each) { return is_listed(each.first); });
  const auto copies = copies_.names();
  std::vector<StoredFile> files;
  for (const auto& [key, bytes] : all.sizes) {
    if (!key.starts_with(folder_) || !is_listed(key.substr(folder_.size()))) continue;
    files.push_back({.name = key.substr(folder_.size()), .bytes = bytes});
    const auto etag = all.etags.find(key);
    if (copies.empty() || etag == all.etags.end()) continue;
    auto copy = LocalCopies::name_of(location() + key, etag->second, bytes);
    if (copies.contains(copy)) copied_[files.back().name] = std::move(copy);
  }
  co_return files;
}

Task<Result<std::string>> BucketFiles::get(std::string name) {
  if (const auto copy = copied_.find(name); copy != copied_.end()) {
    if (options_.use.adds_copies) copies_.note_use(copy->second);
    if (auto bytes = copies_.read(copy->second)) co_return *std::move(bytes);
  }
  auto reply = co_await read_object(name, std::string());
  if (!reply) co_return std::move(reply).error();
  keep_copy(name, *reply, reply->body);
  co_return std::move(reply->body);
}

Task<Result<void>> BucketFiles::put(std::string name, std::string bytes) {
  Request request{.method = "PUT", .key = folder_ + name, .body = bytes};
  copied_.erase(name);
  const auto stored = co_await send(std::move(request));
  if (!stored) co_return stored.error();
  keep_copy(name, *stored, bytes);
  co_return Result<void>{};
}

// The monitor never reads an encrypted file again.
void BucketFiles::keep_copy(const std::string& name, const net::HttpReply& reply,
                            std::string_view bytes) {
  const auto etag = reply.header("etag");
  if (!options_.use.adds_copies || etag.empty() || name.ends_with(".age")) return;
  copies_.add(LocalCopies::name_of(location() + folder_ + name, etag, bytes.size()), bytes);
}

// Not every service has this request. A single deletion also gives the reason for a refusal.
Task<bool> BucketFiles::remove_together(std::span<const std::string> names) {
  Request request{.method = "POST", .query = "delete=", .attempts = 1};
  request.body = "<Delete><Quiet>true</Quiet>";
  for (const auto& name : names)
    request.body += fmt::format("<Object><Key>{}</Key></Object>", as_xml_text(folder_ + name));
  request.body += "</Delete>";
  const auto reply = co_await send(std::move(request));
  co_return reply && reply->body.find("<DeleteResult") !=
                         std::string::npos&& elements_of(reply->body, "Error").empty();
}

Task<Result<void>> BucketFiles::remove(std::vector<std::string> names) {
  for (const auto& name : names) copied_.erase(name);
  std::span<const std::string> rest(names);
  while (rest.size() > 2) {
    const auto batch = rest.first(std::min(rest.size(), kDeletedAtOnce));
    const bool is_done = co_await remove_together(batch);
    if (!is_done) break;
    rest = rest.subspan(batch.size());
  }
  for (const auto& name : rest) {
    Request request{.method = "DELETE", .key = folder_ + name};
    const auto removed = co_await send(std::move(request));
    if (!removed && removed.error().code != ErrorCode::kNotFound) co_return removed.error();
    if (removed && removed->header("x-amz-delete-marker") == "true") keeps_deleted_ = true;
  }
  co_return Result<void>{};
}

Task<Result<std::string>> BucketFiles::get_file(StoredFile file, std::string directory) {
  auto path = (std::filesystem::path(directory) / file.name).string();
  auto out = os::File::create_private(path, os::File::IfExists::kTruncate);
  auto failure = out ? std::error_code() : out.error();
  for (std::uint64_t at = 0; at < file.bytes && !failure;) {
    const auto end = std::min<std::uint64_t>(at + options_.part_size, file.bytes);
    auto range = fmt::format("bytes={}-{}", at, end - 1);
    const auto part = co_await read_object(file.name, std::move(range));
    if (!part) co_return part.error();
    if (part->body.size() != end - at)
      co_return Error{ErrorCode::kUnavailable, location() + " sent an incomplete part"};
    failure = out->write(part->body);
    at = end;
  }
  if (!failure) failure = out->close();
  if (!failure) co_return path;
  co_return Error{ErrorCode::kResourceExhausted,
                  fmt::format("cannot write {}: {}", path, failure.message()), Cause::kLocal};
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
