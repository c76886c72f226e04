// prefixes/scan/prefix_sizes.hpp: the present number and size of the keys of each prefix.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "prefixes/scan/scanner.hpp"

namespace etcdmon::prefixes {

struct PrefixSize {
  std::string prefix{};  ///< ends with "/", or is a whole key
  std::int64_t keys = 0;
  std::int64_t bytes = 0;  ///< of keys and values, without older revisions
};

struct PrefixSizes {
  std::int64_t revision = 0;
  MemberId read_from;
  PrefixSize total;
  std::vector<PrefixSize> prefixes;  ///< the largest first, and at most 1000
};

/// Which keys are read, and how many path segments below `under` are distinguished.
struct PrefixQuery {
  std::string under{};
  std::size_t depth = 1;
};

/// Reads all keys that begin with `under`, and groups them by the next segments of their path.
/// Spares the cluster: without the quorum, and a limited number of keys a second.
/// Errors: those of `read`; kDeadlineExceeded says how many keys there are.
Task<Result<PrefixSizes>> read_prefix_sizes(ReadKeys read, PrefixQuery query, Deadline deadline);

}  // namespace etcdmon::prefixes
