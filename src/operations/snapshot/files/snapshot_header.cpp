#include "snapshot/files/snapshot_header.hpp"

#include <cstdint>
#include <cstring>

namespace etcdmon::snapshot {

bool has_snapshot_header(std::string_view bytes) {
  // The fields between these offsets are the page size, flags, root, free list and page count.
  constexpr std::size_t kPageSizeAt = 24;
  constexpr std::size_t kTransactionAt = 64;
  constexpr auto kCompared = kTransactionAt - kPageSizeAt;
  if (bytes.size() < kTransactionAt) return false;
  std::uint32_t page_size = 0;
  std::memcpy(&page_size, bytes.data() + kPageSizeAt, sizeof page_size);
  return bytes.size() >= page_size + kTransactionAt &&
         bytes.substr(kPageSizeAt, kCompared) == bytes.substr(page_size + kPageSizeAt, kCompared);
}

}  // namespace etcdmon::snapshot
