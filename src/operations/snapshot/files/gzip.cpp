#include "snapshot/files/gzip.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <new>

#include <libdeflate.h>

// Makes zlib's input pointers const. NOLINTNEXTLINE(readability-identifier-naming): zlib's name
#define ZLIB_CONST
#include <zlib.h>

namespace etcdmon::snapshot {

namespace {

// zlib takes the framing from the size of the window.
constexpr int kWindowWithGzipHeader = MAX_WBITS + 16;
constexpr int kWindowWithoutHeader = -MAX_WBITS;
constexpr int kDefaultMemoryLevel = 8;
constexpr std::size_t kGzipBufferBytes = 16U << 10U;

uInt zlib_size(std::size_t size) {
  return static_cast<uInt>(std::min<std::size_t>(size, std::numeric_limits<uInt>::max()));
}

struct ZlibStep {
  int status = Z_OK;
  std::size_t written = 0;
};

ZlibStep call_zlib(decltype(&inflate) call, z_stream& stream, int flush, std::string_view& input,
                   std::span<char> output) {
  stream.next_in = reinterpret_cast<const Bytef*>(input.data());
  stream.avail_in = zlib_size(input.size());
  stream.next_out = reinterpret_cast<Bytef*>(output.data());
  stream.avail_out = zlib_size(output.size());
  const bool has_all_input = stream.avail_in == input.size();
  const int status = call(&stream, has_all_input ? flush : Z_NO_FLUSH);
  if (status == Z_MEM_ERROR) throw std::bad_alloc();
  input.remove_prefix(zlib_size(input.size()) - stream.avail_in);
  return {status, zlib_size(output.size()) - stream.avail_out};
}

}  // namespace

Deflater::Deflater(Framing framing) : stream_(std::make_unique<z_stream>()) {
  const int window = framing == Framing::kGzip ? kWindowWithGzipHeader : kWindowWithoutHeader;
  if (deflateInit2(stream_.get(), Z_BEST_SPEED, Z_DEFLATED, window, kDefaultMemoryLevel,
                   Z_DEFAULT_STRATEGY) != Z_OK)
    throw std::bad_alloc();
}

Deflater::~Deflater() {
  deflateEnd(stream_.get());
}

void Deflater::run(std::string_view bytes, int flush, std::string& out) {
  std::array<char, kGzipBufferBytes> buffer{};
  for (bool has_more = true; has_more;) {
    const auto step = call_zlib(&deflate, *stream_, flush, bytes, buffer);
    out.append(buffer.data(), step.written);
    has_more = step.status == Z_OK && (step.written == buffer.size() || !bytes.empty());
  }
}

void Deflater::add(std::string_view bytes, std::string& out) {
  run(bytes, Z_NO_FLUSH, out);
}

void Deflater::finish(std::string_view bytes, std::string& out) {
  run(bytes, Z_FINISH, out);
}

std::string Deflater::independent_blocks(std::string_view bytes) {
  deflateReset(stream_.get());
  std::string out;
  run(bytes, Z_SYNC_FLUSH, out);
  return out;
}

Inflater::Inflater() : stream_(std::make_unique<z_stream>()) {
  if (inflateInit2(stream_.get(), kWindowWithGzipHeader) != Z_OK) throw std::bad_alloc();
}

Inflater::~Inflater() {
  inflateEnd(stream_.get());
}

std::size_t Inflater::read(std::string_view& input, std::span<char> output) {
  std::size_t filled = 0;
  for (int status = Z_OK; status == Z_OK && !has_ended_ && filled < output.size();) {
    const auto step = call_zlib(&inflate, *stream_, Z_NO_FLUSH, input, output.subspan(filled));
    filled += step.written;
    status = step.status;
    has_ended_ = status == Z_STREAM_END;
    if (status < Z_OK && status != Z_BUF_ERROR)
      damage_ = stream_->msg != nullptr ? stream_->msg : zError(status);
  }
  return filled;
}

void Inflater::begin_next_member() {
  inflateReset(stream_.get());
  has_ended_ = false;
}

std::optional<std::string> inflate_at_once(std::string_view& input, std::size_t size) {
  const std::unique_ptr<libdeflate_decompressor, decltype(&libdeflate_free_decompressor)> reader(
      libdeflate_alloc_decompressor(), &libdeflate_free_decompressor);
  if (!reader) throw std::bad_alloc();
  std::string content(size, '\0');
  std::size_t used = 0;
  if (libdeflate_gzip_decompress_ex(reader.get(), input.data(), input.size(), content.data(), size,
                                    &used, nullptr) != LIBDEFLATE_SUCCESS)
    return std::nullopt;
  input.remove_prefix(used);
  return content;
}

std::string gunzip(std::string_view data) {
  Inflater inflater;
  std::string out;
  std::array<char, kGzipBufferBytes> buffer{};
  while (const auto size = inflater.read(data, buffer)) out.append(buffer.data(), size);
  return out;
}

}  // namespace etcdmon::snapshot
