#include "backup/compression.hpp"

#include <functional>
#include <memory>
#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/digest.hpp"
#include "base/file_error.hpp"
#include "os/file.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/files/decompress.hpp"
#include "snapshot/files/gzip.hpp"
#include "snapshot/files/zstd_writer.hpp"
#include "snapshot/running_sha256.hpp"

namespace etcdmon::backup {

namespace {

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

// Returns the next chunk of output, which is valid until the next call. nullopt: the end.
using NextChunk = std::function<Result<std::optional<std::string_view>>()>;
using ChunkResult = NextChunk::result_type;

NextChunk deflated_chunks(std::string_view input) {
  return [deflater = std::make_shared<snapshot::Deflater>(), input, output = std::string(),
          has_ended = false]() mutable -> ChunkResult {
    if (has_ended) return std::optional<std::string_view>();
    const auto piece = input.substr(0, kChunkSize);
    input.remove_prefix(piece.size());
    has_ended = input.empty();
    output.clear();
    has_ended ? deflater->finish(piece, output) : deflater->add(piece, output);
    return std::optional<std::string_view>(output);
  };
}

NextChunk inflated_chunks(std::string_view input) {
  return [inflater = std::make_shared<snapshot::Inflater>(), input,
          output = std::string(kChunkSize, '\0')]() mutable -> ChunkResult {
    if (const auto size = inflater->read(input, output); size > 0)
      return std::optional(std::string_view(output.data(), size));
    if (inflater->has_ended() && input.empty()) return std::optional<std::string_view>();
    std::string fault(inflater->damage());
    if (fault.empty()) fault = inflater->has_ended() ? "it has trailing data" : "it is truncated";
    return Error{ErrorCode::kDataLoss, std::move(fault), Cause::kLocal};
  };
}

Result<NextChunk> compressed_chunks(CompressionFormat format, std::string_view input) {
  if (format == CompressionFormat::kGzip) return deflated_chunks(input);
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
  if (format == CompressionFormat::kGzip) return inflated_chunks(input);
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
