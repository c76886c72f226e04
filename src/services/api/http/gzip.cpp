#include "api/http/gzip.hpp"

#include <algorithm>
#include <utility>

#include "api/http/time_slice.hpp"
#include "base/trim.hpp"
#include "net/body_stream.hpp"
#include "snapshot/files/gzip.hpp"

namespace etcdmon::api {

namespace {

constexpr std::size_t kChunk = 32U << 10U;

class DeflatedStream final : public net::BodyStream {
 public:
  explicit DeflatedStream(std::shared_ptr<net::BodyStream> plain) : plain_(std::move(plain)) {}

  std::optional<std::string> next() override {
    std::string out;
    while (plain_ && out.empty()) {
      const auto piece = plain_->next();
      if (!piece) return std::nullopt;
      piece->empty() ? deflater_.finish({}, out) : deflater_.add(*piece, out);
      if (piece->empty()) plain_.reset();
    }
    return out;
  }

 private:
  std::shared_ptr<net::BodyStream> plain_;  ///< null: it has ended
  snapshot::Deflater deflater_;
};

Task<std::string> deflated(std::string_view text) {
  snapshot::Deflater deflater;
  std::string out;
  TimeSlice slice;
  for (; text.size() > kChunk; text.remove_prefix(kChunk)) {
    deflater.add(text.substr(0, kChunk), out);
    if (!slice.is_over()) continue;
    co_await async::yield();
    slice = {};
  }
  deflater.finish(text, out);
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

net::Response uncompressed(net::Response response) {
  const auto removed = std::erase_if(response.headers, [](const net::HttpField& field) {
    return field.name == "Content-Encoding" && field.value == "gzip";
  });
  if (removed > 0) response.body = snapshot::gunzip(response.body);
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
