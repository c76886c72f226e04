#include "backup/compression.hpp"

#include <functional>
#include <memory>
#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/format.h>
// Makes zlib's input pointers const. NOLINTNEXTLINE(readability-identifier-naming): zlib's name
#define ZLIB_CONST
#include <zlib.h>

#include "base/digest.hpp"
#include "base/file_error.hpp"
#include "os/file.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/files/decompress.hpp"
#include "snapshot/files/zstd_writer.hpp"
#include "snapshot/running_sha256.hpp"

namespace etcdmon::backup {

namespace {

constexpr int kGzipWindow = 15 + 16;  // 15: the largest window; 16: a gzip header
constexpr int kGzipMemoryLevel = 8;   // zlib's default
constexpr std::size_t kChunkSize = 256U << 10U;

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
      : compresses_(direction == Direction::kCompress), input_(input), output_(kChunkSize, '\0') {
    // Higher levels take several times as long, and save little more.
    status_ = compresses_ ? deflateInit2(&stream_, Z_BEST_SPEED, Z_DEFLATED, kGzipWindow,
                                         kGzipMemoryLevel, Z_DEFAULT_STRATEGY)
                          : inflateInit2(&stream_, kGzipWindow);
  }
  GzipStream(const GzipStream&) = delete;
  GzipStream& operator=(const GzipStream&) = delete;
  ~GzipStream() { compresses_ ? deflateEnd(&stream_) : inflateEnd(&stream_); }

  std::string_view next() {
    const auto piece = input_.substr(0, kChunkSize);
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

// Returns the next chunk of output, which is valid until the next call. nullopt: the end.
using NextChunk = std::function<Result<std::optional<std::string_view>>()>;
using ChunkResult = NextChunk::result_type;

NextChunk gzip_chunks(GzipStream::Direction direction, std::string_view input) {
  return [stream = std::make_shared<GzipStream>(direction, input)]() -> ChunkResult {
    if (stream->has_more()) return std::optional(stream->next());
    if (stream->is_complete()) return std::optional<std::string_view>();
    if (stream->lacks_memory())
      return Error{ErrorCode::kResourceExhausted, "gzip: out of memory", Cause::kLocal};
    return Error{ErrorCode::kDataLoss, stream->fault(), Cause::kLocal};
  };
}

Result<NextChunk> compressed_chunks(CompressionFormat format, std::string_view input) {
  if (format == CompressionFormat::kGzip)
    return gzip_chunks(GzipStream::Direction::kCompress, input);
  ETCDMON_TRY(auto writer, snapshot::ZstdWriter::create());
  return NextChunk(
      [writer, input, output = std::string(), has_ended = false]() mutable -> ChunkResult {
        if (has_ended) return std::optional<std::string_view>();
        const auto piece = input.substr(0, kChunkSize);
        input.remove_prefix(piece.size());
        has_ended = piece.empty();
        ETCDMON_TRY(output, has_ended ? writer.finish() : writer.add(piece));
        return std::optional<std::string_view>(output);
      });
}

Result<NextChunk> decompressed_chunks(CompressionFormat format, std::string_view input) {
  if (format == CompressionFormat::kGzip)
    return gzip_chunks(GzipStream::Direction::kDecompress, input);
  const auto read_input = [input](char* into, std::size_t size) mutable -> Result<std::size_t> {
    const auto copied = input.copy(into, size);
    input.remove_prefix(copied);
    return copied;
  };
  ETCDMON_TRY(auto read, snapshot::zstd_or_xz_reader(read_input));
  return NextChunk([read, output = std::string(kChunkSize, '\0')]() mutable -> ChunkResult {
    ETCDMON_TRY(const auto size, read(output.data(), output.size()));
    return size == 0 ? std::nullopt : std::optional(std::string_view(output.data(), size));
  });
}

Error damaged_archive(const BackupRecord& record, std::string_view fault) {
  return {ErrorCode::kDataLoss, fmt::format("{} is damaged: {}", record.file_name(), fault),
          Cause::kLocal};
}

Error decompression_error(const BackupRecord& record, const Error& error) {
  return error.code == ErrorCode::kDataLoss ? damaged_archive(record, error.message) : error;
}

}  // namespace

Task<Result<Compression>> compress_file(CompressionFormat format, std::string from,
                                        std::string to) {
  const auto input = snapshot::MappedFile::open(from);
  if (!input) co_return input.error();
  const auto next = compressed_chunks(format, input->bytes());
  if (!next) co_return next.error();
  UnfinishedFile output(std::move(to));
  if (const auto created = output.create(); !created) co_return created.error();
  Compression compression{.format = format};
  snapshot::RunningSha256 sum;
  while (true) {
    const auto chunk = (*next)();
    if (!chunk) co_return with_context(chunk.error(), "compressing " + from);
    if (!*chunk) break;
    if (const auto written = output.append(**chunk); !written) co_return written.error();
    sum.add(**chunk);
    compression.bytes += (*chunk)->size();
    co_await async::yield();
  }
  if (const auto synced = output.sync(); !synced) co_return synced.error();
  compression.sha256 = hex_digits(snapshot::bytes_of(sum.take()));
  output.finish();
  co_return compression;
}

Task<Result<void>> decompress_file(BackupRecord record, std::string from, std::string to) {
  const auto input = snapshot::MappedFile::open(from);
  if (!input) co_return input.error();
  const auto next = decompressed_chunks(record.compression->format, input->bytes());
  if (!next) co_return decompression_error(record, next.error());
  UnfinishedFile output(std::move(to));
  if (const auto created = output.create(); !created) co_return created.error();
  std::uint64_t bytes = 0;
  while (true) {
    const auto chunk = (*next)();
    if (!chunk) co_return decompression_error(record, chunk.error());
    if (!*chunk) break;
    bytes += (*chunk)->size();
    // A small file can expand until the disk is full.
    if (bytes > record.bytes)
      co_return damaged_archive(record, fmt::format("it has more than {} bytes", record.bytes));
    if (const auto written = output.append(**chunk); !written) co_return written.error();
    co_await async::yield();
  }
  if (bytes != record.bytes) {
    co_return damaged_archive(record,
                              fmt::format("it has {} bytes instead of {}", bytes, record.bytes));
  }
  output.finish();
  co_return Result<void>{};
}

}  // namespace etcdmon::backup
