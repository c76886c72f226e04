#include "backup/compression.hpp"

#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/format.h>
// Makes zlib's input pointers const. NOLINTNEXTLINE(readability-identifier-naming): zlib's name
#define ZLIB_CONST
#include <zlib.h>

#include "base/file_error.hpp"
#include "os/file.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::backup {

namespace {

constexpr int kGzipWindow = 15 + 16;  // 15: the largest window; 16: a gzip header
constexpr int kGzipMemoryLevel = 8;   // zlib's default
constexpr std::size_t kGzipChunk = 256U << 10U;

// Deletes its file unless finish() has succeeded.
class UnfinishedFile {
 public:
  explicit UnfinishedFile(std::string path) : path_(std::move(path)) {}
  UnfinishedFile(const UnfinishedFile&) = delete;
  UnfinishedFile& operator=(const UnfinishedFile&) = delete;
  ~UnfinishedFile() {
    if (!file_.is_open()) return;
    auto ignored = file_.close();
    std::filesystem::remove(path_, ignored);
  }

  Result<void> create() {
    auto file = os::File::create_private(path_, os::File::IfExists::kTruncate);
    if (!file) return checked(file.error());
    file_ = std::move(*file);
    return {};
  }
  Result<void> append(std::string_view bytes) { return checked(file_.write(bytes)); }
  Result<void> sync() { return checked(file_.sync()); }
  void finish() { std::ignore = file_.close(); }

 private:
  Result<void> checked(std::error_code error) const {
    return error ? file_error("writing", path_, error) : Result<void>();
  }

  std::string path_;
  os::File file_;
};

// Passes a mapped file through zlib, one chunk of output at a time.
class GzipStream {
 public:
  enum class Direction : std::uint8_t { kCompress, kDecompress };

  GzipStream(Direction direction, std::string_view input)
      : compresses_(direction == Direction::kCompress), input_(input), output_(kGzipChunk, '\0') {
    // Higher levels take several times as long, and save little more.
    status_ = compresses_ ? deflateInit2(&stream_, Z_BEST_SPEED, Z_DEFLATED, kGzipWindow,
                                         kGzipMemoryLevel, Z_DEFAULT_STRATEGY)
                          : inflateInit2(&stream_, kGzipWindow);
  }
  GzipStream(const GzipStream&) = delete;
  GzipStream& operator=(const GzipStream&) = delete;
  ~GzipStream() { compresses_ ? deflateEnd(&stream_) : inflateEnd(&stream_); }

  std::string_view next() {
    const auto piece = input_.substr(0, kGzipChunk);
    stream_.next_in = reinterpret_cast<const Bytef*>(piece.data());
    stream_.avail_in = static_cast<uInt>(piece.size());
    stream_.next_out = reinterpret_cast<Bytef*>(output_.data());
    stream_.avail_out = static_cast<uInt>(output_.size());
    status_ = compresses_ ? deflate(&stream_, piece.size() == input_.size() ? Z_FINISH : Z_NO_FLUSH)
                          : inflate(&stream_, Z_NO_FLUSH);
    input_.remove_prefix(piece.size() - stream_.avail_in);
    return std::string_view(output_).substr(0, output_.size() - stream_.avail_out);
  }

  bool has_more() const { return status_ == Z_OK; }
  bool is_complete() const { return status_ == Z_STREAM_END && input_.empty(); }
  bool lacks_memory() const { return status_ == Z_MEM_ERROR; }
  std::string fault() const {
    if (status_ == Z_BUF_ERROR) return "it is truncated";
    if (status_ == Z_STREAM_END) return "it has trailing data";
    return stream_.msg != nullptr ? stream_.msg : zError(status_);
  }

 private:
  bool compresses_;
  std::string_view input_;
  std::string output_;
  z_stream stream_{};
  int status_ = Z_OK;
};

Error damaged_archive(const BackupRecord& record, std::string_view fault) {
  return {ErrorCode::kDataLoss, fmt::format("{} is damaged: {}", record.file_name(), fault),
          Cause::kLocal};
}

}  // namespace

Task<Result<Compression>> compress_file(std::string from, std::string to) {
  const auto input = snapshot::MappedFile::open(from);
  if (!input) co_return input.error();
  UnfinishedFile output(to);
  if (const auto created = output.create(); !created) co_return created.error();
  GzipStream stream(GzipStream::Direction::kCompress, input->bytes());
  Compression compression;
  while (stream.has_more()) {
    const auto chunk = stream.next();
    if (const auto written = output.append(chunk); !written) co_return written.error();
    compression.bytes += chunk.size();
    co_await async::yield();
  }
  if (!stream.is_complete()) {
    co_return Error{ErrorCode::kInternal, fmt::format("compressing {}: {}", from, stream.fault()),
                    Cause::kLocal};
  }
  if (const auto synced = output.sync(); !synced) co_return synced.error();
  auto sum = sha256_of_file(to);
  if (!sum) co_return sum.error();
  compression.sha256 = *std::move(sum);
  output.finish();
  co_return compression;
}

Task<Result<void>> decompress_file(BackupRecord record, std::string from, std::string to) {
  const auto input = snapshot::MappedFile::open(from);
  if (!input) co_return input.error();
  UnfinishedFile output(std::move(to));
  if (const auto created = output.create(); !created) co_return created.error();
  GzipStream stream(GzipStream::Direction::kDecompress, input->bytes());
  std::uint64_t bytes = 0;
  while (stream.has_more()) {
    const auto chunk = stream.next();
    bytes += chunk.size();
    // A small file can expand until the disk is full.
    if (bytes > record.bytes)
      co_return damaged_archive(record, fmt::format("it has more than {} bytes", record.bytes));
    if (const auto written = output.append(chunk); !written) co_return written.error();
    co_await async::yield();
  }
  if (stream.lacks_memory())
    co_return Error{ErrorCode::kResourceExhausted, "decompressing: out of memory", Cause::kLocal};
  if (!stream.is_complete()) co_return damaged_archive(record, stream.fault());
  if (bytes != record.bytes) {
    co_return damaged_archive(record,
                              fmt::format("it has {} bytes instead of {}", bytes, record.bytes));
  }
  output.finish();
  co_return Result<void>{};
}

}  // namespace etcdmon::backup
