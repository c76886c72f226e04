// ctl/analysis/prefix_usage.hpp: counts keys and bytes by prefix, for `du`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ctl/analysis/prefix_groups.hpp"
#include "ctl/output/output_options.hpp"

namespace etcdmon::wire {
class KeyValue;
}  // namespace etcdmon::wire

namespace etcdmon::ctl {

/// Except for `old_bytes`, counts only keys that exist now.
struct PrefixUsage {
  std::string prefix{};
  std::int64_t keys = 0;
  std::int64_t bytes = 0;      ///< of keys and values
  std::int64_t largest = 0;    ///< size of the largest key with its value
  std::int64_t writes = 0;     ///< since each key was created
  std::int64_t old_bytes = 0;  ///< of replaced and deleted versions, which a compaction frees
};

struct KeySize {
  std::string key{};
  std::int64_t bytes = 0;   ///< of key and value
  std::int64_t writes = 0;  ///< since it was created
};

class UsageReport {
 public:
  explicit UsageReport(KeyGrouping grouping) : groups_(std::move(grouping)) {}

  void add(const wire::KeyValue& kv);
  void add(std::string_view key, std::size_t value_bytes, std::int64_t version);
  /// Only a file has old revisions to count.
  void show_old_revisions() { shows_old_revisions_ = true; }
  bool shows_old_revisions() const { return shows_old_revisions_; }
  void add_old(std::string_view key, std::size_t value_bytes);

  /// The `top` largest prefixes; 0: all.
  std::vector<PrefixUsage> rows(std::size_t top) const;
  /// The `top` largest keys, at most kMaxKeys; 0: that many.
  std::vector<KeySize> keys(std::size_t top) const;
  const PrefixUsage& total() const { return total_; }

  static constexpr std::size_t kMaxKeys = 1'000;

 private:
  PrefixGroups<PrefixUsage> groups_;
  std::vector<KeySize> largest_{};  ///< a heap with the smallest on top
  PrefixUsage total_{};
  bool shows_old_revisions_ = false;
};

/// A table or JSON.
std::string to_text(const UsageReport& report, std::size_t top, Format format);

}  // namespace etcdmon::ctl
