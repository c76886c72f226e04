#include "snapshot/files/zstd_writer.hpp"

#include <utility>

#include <fmt/format.h>

#include "snapshot/files/libarchive.hpp"

namespace etcdmon::snapshot {

struct ZstdWriter::Stream {
  const Libarchive* api = nullptr;
  std::string output{};  // before `handle`, whose destruction may still write to it
  std::shared_ptr<archive> handle{};

  static la_ssize_t write(archive* /*unused*/, void* self, const void* bytes, std::size_t size) {
    static_cast<Stream*>(self)->output.append(static_cast<const char*>(bytes), size);
    return static_cast<la_ssize_t>(size);
  }

  Error failure() const {
    const char* const why = handle ? api->error(handle.get()) : nullptr;
    return {ErrorCode::kUnavailable,
            fmt::format("libarchive cannot write zstd: {}. Set `backup.compression` to gzip",
                        why == nullptr ? "out of memory" : why),
            Cause::kLocal};
  }
};

Result<ZstdWriter> ZstdWriter::create() {
  const auto& api = libarchive();
  if (!api) return api.error();
  ZstdWriter writer;
  writer.stream_ = std::make_shared<Stream>();
  auto& stream = *writer.stream_;
  stream.api = &*api;
  stream.handle = {api->create_writer(), api->destroy_writer};
  const std::shared_ptr<archive_entry> entry(api->create_entry(), api->destroy_entry);
  if (!stream.handle || !entry) return stream.failure();
  auto* const handle = stream.handle.get();
  api->set_file_type(entry.get(), AE_IFREG);
  // Higher levels take several times as long. A block size would pad the end with zeros.
  const bool is_open =
      api->write_zstd(handle) == ARCHIVE_OK && api->write_raw(handle) == ARCHIVE_OK &&
      api->set_filter_option(handle, "zstd", "compression-level", "1") == ARCHIVE_OK &&
      api->set_block_size(handle, 0) == ARCHIVE_OK &&
      api->open_writer(handle, &stream, nullptr, &Stream::write, nullptr) == ARCHIVE_OK &&
      api->write_header(handle, entry.get()) == ARCHIVE_OK;
  if (!is_open) return stream.failure();
  return writer;
}

Result<std::string> ZstdWriter::add(std::string_view bytes) {
  if (stream_->api->write(stream_->handle.get(), bytes.data(), bytes.size()) < 0)
    return stream_->failure();
  return std::exchange(stream_->output, {});
}

Result<std::string> ZstdWriter::finish() {
  if (stream_->api->close_writer(stream_->handle.get()) != ARCHIVE_OK) return stream_->failure();
  return std::exchange(stream_->output, {});
}

}  // namespace etcdmon::snapshot
