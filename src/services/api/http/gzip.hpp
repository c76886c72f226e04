// api/http/gzip.hpp: compression of responses.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "api/http/shared_text.hpp"
#include "async/task.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// The request accepts gzip.
bool takes_gzip(const net::Request& request);

/// The content of complete gzip data.
std::string gunzip(std::string_view data);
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
