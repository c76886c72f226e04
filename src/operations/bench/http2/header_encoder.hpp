// bench/http2/header_encoder.hpp: encodes the header block of a request once for each path, and
// reuses it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bench/http2/transport.hpp"

namespace etcdmon::bench {

/// HPACK (RFC 7541) for requests that differ only in their path. The first request with a path adds
/// its fields to the server's table; later ones refer to the table. Fields for which the table has
/// no room are sent as text each time.
class HeaderEncoder {
 public:
  explicit HeaderEncoder(const TransportOptions& options);

  /// SETTINGS_HEADER_TABLE_SIZE; the initial value is 4096.
  void limit_table(std::uint32_t size);

  /// Every returned block must be sent, in the same order. Valid until the next call. `path` must
  /// be the same string object each time.
  std::string_view block(std::string_view path);

 private:
  struct Field {
    std::string name;
    std::string value;
  };
  struct PathBlock {
    std::string_view path;
    std::string block;
    std::size_t table_entries = 0;  // when `block` was encoded
  };

  std::string encode(std::string_view path);
  void append_field(std::string& block, std::string_view name, std::string_view value);

  std::string static_fields_;  // those of HPACK's static table
  std::vector<Field> common_fields_;
  std::vector<PathBlock> blocks_;
  std::vector<Field> table_;  // the server's dynamic table, oldest first; no entry is ever evicted
  std::size_t table_size_ = 0;
  std::uint32_t table_limit_ = 4'096;
  bool announce_limit_ = false;
  std::string first_block_;  // which adds the path to the table
};

}  // namespace etcdmon::bench
