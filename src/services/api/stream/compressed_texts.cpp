#include "api/stream/compressed_texts.hpp"

#include "snapshot/files/gzip.hpp"

namespace etcdmon::api {

struct CompressedTexts::Stream {
  snapshot::Deflater deflater{snapshot::Deflater::Framing::kNone};
};

CompressedTexts::CompressedTexts() : stream_(std::make_unique<Stream>()) {}

CompressedTexts::~CompressedTexts() = default;

std::string CompressedTexts::compress(const std::string& plain) {
  return stream_->deflater.independent_blocks(plain);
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
