#include "api/stream/compressed_texts.hpp"

#include <new>

// Makes zlib's input pointers const. NOLINTNEXTLINE(readability-identifier-naming): zlib's name
#define ZLIB_CONST
#include <zlib.h>

namespace etcdmon::api {

namespace {

constexpr int kFastest = 1;
constexpr int kWithoutHeader = -15;  // the largest window
constexpr int kStreamMemory = 8;
// The empty block that ends each text, and some more for texts that do not become smaller.
constexpr std::size_t kFlushSize = 64;

}  // namespace

struct CompressedTexts::Stream {
  z_stream deflate{};
};

CompressedTexts::CompressedTexts() : stream_(std::make_unique<Stream>()) {
  if (::deflateInit2(&stream_->deflate, kFastest, Z_DEFLATED, kWithoutHeader, kStreamMemory,
                     Z_DEFAULT_STRATEGY) != Z_OK)
    throw std::bad_alloc();
}

CompressedTexts::~CompressedTexts() {
  ::deflateEnd(&stream_->deflate);
}

std::string CompressedTexts::compress(const std::string& plain) {
  auto& stream = stream_->deflate;
  ::deflateReset(&stream);
  std::string out(::deflateBound(&stream, static_cast<uLong>(plain.size())) + kFlushSize, '\0');
  stream.next_in = reinterpret_cast<const Bytef*>(plain.data());
  stream.avail_in = static_cast<uInt>(plain.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  // Ends at a whole byte, and the client can read all of it.
  ::deflate(&stream, Z_SYNC_FLUSH);
  out.resize(out.size() - stream.avail_out);
  out.shrink_to_fit();
  return out;
}

CompressedTexts::Text CompressedTexts::of(const Text& plain) {
  auto& known = known_[plain.get()];
  if (known.plain.lock() != plain)
    known = {plain, std::make_shared<const std::string>(compress(*plain))};
  return known.text;
}

void CompressedTexts::clean_up() {
  std::erase_if(known_, [](const auto& entry) { return entry.second.plain.expired(); });
}

}  // namespace etcdmon::api
