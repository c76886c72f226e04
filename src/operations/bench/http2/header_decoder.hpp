// bench/http2/header_decoder.hpp: decodes the header blocks of responses, with a cache for repeated
// ones.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "rpc/status.hpp"

struct nghttp2_hd_inflater;

namespace etcdmon::bench {

/// Decodes HPACK with nghttp2. Short blocks that only refer to the HPACK table are cached, because
/// they have the same meaning until the table changes. From the second response on, etcd's headers
/// and trailers are such blocks.
class HeaderDecoder {
 public:
  explicit HeaderDecoder(std::size_t max_header_list);

  enum class Outcome : std::uint8_t {
    kOk,
    kInvalidField,  ///< ends the stream
    kTooLarge,
    kInvalidBlock,  ///< ends the connection
  };

  /// Decodes a complete block into `head`. `trailers`: pseudo-header fields are invalid.
  Outcome read(std::span<const std::byte> block, bool trailers, rpc::ResponseHead& head);

 private:
  struct Deleter {
    void operator()(nghttp2_hd_inflater* inflater) const;
  };
  struct CachedBlock {
    std::array<std::byte, 8> block{};
    std::uint8_t size = 0;  // 0: unused
    bool trailers = false;
    std::int16_t http_status = 0;  // 0: not in the block
    bool grpc_content = false;
    std::optional<ErrorCode> grpc_status;
  };

  const CachedBlock* find_cached(std::span<const std::byte> block, bool trailers) const;
  void cache(std::span<const std::byte> block, bool trailers, const rpc::ResponseHead& head);
  Outcome inflate(std::span<const std::byte> block, bool trailers, rpc::ResponseHead& head);

  std::unique_ptr<nghttp2_hd_inflater, Deleter> inflater_;
  std::size_t max_header_list_;
  std::array<CachedBlock, 4> cache_;
  std::size_t next_slot_ = 0;
};

}  // namespace etcdmon::bench
