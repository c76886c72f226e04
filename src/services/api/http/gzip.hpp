// api/http/gzip.hpp: compression of responses, which concurrent requests share.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>

#include "async/event.hpp"
#include "async/task.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// The first request renders the text, the others wait for it.
///
/// Threads:  the loop only.
/// Lifetime: shared by all of them.
class SharedText {
 public:
  using Text = std::shared_ptr<const std::string>;

  /// Held by the request that renders the text. Its end wakes the others, even without a text.
  class Renderer {
   public:
    explicit Renderer(std::shared_ptr<SharedText> shared) : shared_(std::move(shared)) {}
    ~Renderer() { shared_->done_.set(); }
    Renderer(const Renderer&) = delete;
    Renderer& operator=(const Renderer&) = delete;

    void set(Text text) { shared_->text_ = std::move(text); }

   private:
    std::shared_ptr<SharedText> shared_;
  };

  /// Null once it is done: rendering was cancelled.
  const Text& text() const { return text_; }
  bool done() const { return done_.is_set(); }
  Task<> wait() { return done_.wait(); }

 private:
  async::Event done_;
  Text text_;
};

/// The request accepts gzip.
bool takes_gzip(const net::Request& request);

/// For a client that does not accept gzip.
net::Response uncompressed(net::Response response);

/// A body that several responses share is compressed once. Compression of large bodies yields to
/// other tasks in between.
///
/// Threads:  the loop only.
/// Lifetime: outlives its tasks.
class Gzip {
 public:
  /// Compressing smaller bodies would not save a packet.
  static constexpr std::size_t kMinSize = 1'400;

  /// Returns small and encoded responses, and event streams, unchanged.
  Task<net::Response> compress(net::Response response);

 private:
  struct Compressed {
    std::weak_ptr<const std::string> plain;
    std::shared_ptr<SharedText> compressed;
  };

  Task<SharedText::Text> shared(SharedText::Text plain);

  std::unordered_map<const std::string*, Compressed> known_;
};

}  // namespace etcdmon::api
