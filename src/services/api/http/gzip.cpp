#include "api/http/gzip.hpp"

#include <algorithm>
#include <new>
#include <utility>

// Makes zlib's input pointers const. NOLINTNEXTLINE(readability-identifier-naming): zlib's name
#define ZLIB_CONST
#include <zlib.h>

#include "api/http/time_slice.hpp"
#include "base/trim.hpp"
#include "net/body_stream.hpp"

namespace etcdmon::api {

namespace {

// Saves three quarters of what the best level saves, in a fifth of the time.
constexpr int kLevel = 1;
constexpr int kGzipWindow = 15 + 16;  // 15: largest window; 16: gzip header
constexpr int kMemory = 8;
constexpr std::size_t kChunk = 32U << 10U;

class Deflater {
 public:
  Deflater() {
    if (::deflateInit2(&stream_, kLevel, Z_DEFLATED, kGzipWindow, kMemory, Z_DEFAULT_STRATEGY) !=
        Z_OK) {
      throw std::bad_alloc();
    }
  }
  ~Deflater() { ::deflateEnd(&stream_); }
  Deflater(const Deflater&) = delete;
  Deflater& operator=(const Deflater&) = delete;

  void add(std::string_view chunk, bool last, std::string& out) {
    stream_.next_in = reinterpret_cast<const Bytef*>(chunk.data());
    stream_.avail_in = static_cast<uInt>(chunk.size());
    bool full = true;  // the output buffer: there may be more
    while (full) {
      const auto before = out.size();
      out.resize(before + kChunk);
      stream_.next_out = reinterpret_cast<Bytef*>(out.data() + before);
      stream_.avail_out = kChunk;
      ::deflate(&stream_, last ? Z_FINISH : Z_NO_FLUSH);
      full = stream_.avail_out == 0;
      out.resize(out.size() - stream_.avail_out);
    }
  }

 private:
  z_stream stream_{};
};

class DeflatedStream final : public net::BodyStream {
 public:
  explicit DeflatedStream(std::shared_ptr<net::BodyStream> plain) : plain_(std::move(plain)) {}

  std::optional<std::string> next() override {
    std::string out;
    while (plain_ && out.empty()) {
      const auto piece = plain_->next();
      if (!piece) return std::nullopt;
      deflater_.add(*piece, piece->empty(), out);
      if (piece->empty()) plain_.reset();
    }
    return out;
  }

 private:
  std::shared_ptr<net::BodyStream> plain_;  ///< null: it has ended
  Deflater deflater_;
};

Task<std::string> deflated(std::string_view text) {
  Deflater deflater;
  std::string out;
  TimeSlice slice;
  while (true) {
    const auto chunk = text.substr(0, kChunk);
    text.remove_prefix(chunk.size());
    deflater.add(chunk, text.empty(), out);
    if (text.empty()) break;
    if (!slice.is_over()) continue;
    co_await async::yield();
    slice = {};
  }
  co_return out;
}

// "q=0", "q=0.000"
bool refuses(std::string_view parameters) {
  parameters = trim(parameters);
  return parameters.starts_with("q=0") &&
         parameters.substr(2).find_first_not_of("0.") == std::string_view::npos;
}

}  // namespace

bool takes_gzip(const net::Request& request) {
  auto accepted = request.header("accept-encoding").value_or("");
  while (!accepted.empty()) {
    const auto comma = std::min(accepted.find(','), accepted.size());
    const auto coding = accepted.substr(0, comma);
    accepted.remove_prefix(std::min(comma + 1, accepted.size()));
    // Not string_view::find(): g++ 12 -O2 warns about its bound.
    const auto semicolon =
        static_cast<std::size_t>(std::ranges::find(coding, ';') - coding.begin());
    const auto name = trim(coding.substr(0, semicolon));
    if (name != "gzip" && name != "x-gzip") continue;
    return !refuses(coding.substr(std::min(semicolon + 1, coding.size())));
  }
  return false;
}

std::string gunzip(std::string_view data) {
  z_stream stream{};
  if (::inflateInit2(&stream, kGzipWindow) != Z_OK) throw std::bad_alloc();
  stream.next_in = reinterpret_cast<const Bytef*>(data.data());
  stream.avail_in = static_cast<uInt>(data.size());
  std::string out;
  int status = Z_OK;
  while (status == Z_OK) {
    const auto before = out.size();
    out.resize(before + kChunk);
    stream.next_out = reinterpret_cast<Bytef*>(out.data() + before);
    stream.avail_out = kChunk;
    status = ::inflate(&stream, Z_NO_FLUSH);
    out.resize(out.size() - stream.avail_out);
  }
  ::inflateEnd(&stream);
  return out;
}

net::Response uncompressed(net::Response response) {
  const auto removed = std::erase_if(response.headers, [](const net::HttpField& field) {
    return field.name == "Content-Encoding" && field.value == "gzip";
  });
  if (removed > 0) response.body = gunzip(response.body);
  return response;
}

Task<SharedText::Text> Gzip::shared(SharedText::Text plain) {
  const auto known = known_.find(plain.get());
  if (known != known_.end() && known->second.plain.lock() == plain) {
    const auto other = known->second.compressed;
    if (!other->done()) co_await other->wait();
    if (other->text()) co_return other->text();
  }
  std::erase_if(known_, [](const auto& entry) { return entry.second.plain.expired(); });
  const auto shared = std::make_shared<SharedText>();
  known_[plain.get()] = {plain, shared};
  SharedText::Renderer renderer(shared);
  auto compressed = co_await deflated(*plain);
  auto text = std::make_shared<const std::string>(std::move(compressed));
  renderer.set(text);
  co_return text;
}

Task<net::Response> Gzip::compress(net::Response response) {
  const bool encoded = std::ranges::any_of(response.headers, [](const net::HttpField& field) {
    return field.name == "Content-Encoding";
  });
  const bool is_small = !response.stream && response.bytes().size() < kMinSize;
  if (response.status != 200 || response.events || encoded || is_small) co_return response;
  if (response.stream) {
    response.stream = std::make_shared<DeflatedStream>(std::move(response.stream));
  } else if (response.shared_body) {
    response.shared_body = co_await shared(response.shared_body);
  } else {
    auto text = co_await deflated(response.body);
    response.body = std::move(text);
  }
  response.headers.push_back({"Content-Encoding", "gzip"});
  response.headers.push_back({"Vary", "Accept-Encoding"});
  // A strong ETag promises identical bytes.
  for (auto& field : response.headers) {
    if (field.name == "ETag" && !field.value.starts_with("W/")) field.value.insert(0, "W/");
  }
  co_return response;
}

}  // namespace etcdmon::api
