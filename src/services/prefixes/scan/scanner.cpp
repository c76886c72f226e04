#include "prefixes/scan/scanner.hpp"

#include <algorithm>

#include "wire/rpc.pb.h"

namespace etcdmon::prefixes {

Task<Result<wire::RangeResponse>> PrefixScanner::next() {
  constexpr std::int64_t kShrinkFactor = 8;
  auto options = plan_.request();
  options.consistency = etcd::Consistency::kSerializable;
  while (true) {
    auto page = co_await read_(options);
    if (page) plan_.advance(*page, options.limit);
    const bool is_too_large = !page && page.error().code == ErrorCode::kResourceExhausted;
    if (!is_too_large || options.limit <= 1) co_return page;
    options.limit = std::max<std::int64_t>(1, options.limit / kShrinkFactor);
  }
}

std::int64_t stored_bytes(const wire::KeyValue& kv) {
  return static_cast<std::int64_t>(kv.key().size() + kv.value().size());
}

}  // namespace etcdmon::prefixes
