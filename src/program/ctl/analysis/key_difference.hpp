// ctl/analysis/key_difference.hpp: describes how a key differs between two clusters or members.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "ctl/output/output_options.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::ctl {

/// Which fields are compared.
enum class CompareMode : std::uint8_t {
  kValue,      ///< between clusters, whose revisions and leases are independent
  kAllFields,  ///< between members of one cluster
};

/// A key in both places; null: the key does not exist there.
struct KeyPair {
  std::string_view key{};
  const snapshot::KeyEntry* first = nullptr;
  const snapshot::KeyEntry* second = nullptr;
};

/// Describes the difference without printing values: `~ "/a"  value (5 B, 6 B), version (1, 2)`, or
/// a line of JSON. A line begins with "-" if only the first place has the key, and with "+" if only
/// the second one does. Empty if there is no difference.
std::string describe_difference(const KeyPair& pair, CompareMode mode, Format format);

}  // namespace etcdmon::ctl
