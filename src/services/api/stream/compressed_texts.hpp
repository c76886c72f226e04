// api/stream/compressed_texts.hpp: compresses texts of the event stream once for all clients.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

namespace etcdmon::api {

/// Each text is compressed on its own, so that the stream of a client can contain any of them in
/// any order.
///
/// Threads: the loop only.
class CompressedTexts {
 public:
  using Text = std::shared_ptr<const std::string>;

  CompressedTexts();
  ~CompressedTexts();
  CompressedTexts(const CompressedTexts&) = delete;
  CompressedTexts& operator=(const CompressedTexts&) = delete;

  /// Begins the gzip data of a client (RFC 1952), which have no end: the connection ends.
  static constexpr std::string_view kHeader{"\x1f\x8b\x08\0\0\0\0\0\0\xff", 10};
  /// All clients share the result while `plain` exists.
  Text of(const Text& plain);
  /// Frees the memory of those whose plain text no longer exists.
  void clean_up();

 private:
  struct Compressed {
    std::weak_ptr<const std::string> plain;
    Text text;
  };
  struct Stream;

  std::string compress(const std::string& plain);

  std::unique_ptr<Stream> stream_;
  std::unordered_map<const std::string*, Compressed> known_;
};

}  // namespace etcdmon::api
