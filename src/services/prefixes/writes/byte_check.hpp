// prefixes/writes/byte_check.hpp: compares the estimated bytes with those that etcd has counted.
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::prefixes {

/// Samples and pages of /metrics are taken at different times, so it aligns them by revision.
class ByteCheck {
 public:
  struct Page {
    WallTime at{};
    std::int64_t revision = 0;
    double put_bytes = 0;  ///< etcd's counter
  };
  struct Difference {
    WallTime at{};
    double missed_bytes = 0;  ///< negative: the estimate was too high
  };

  void add(const Page& page);
  /// The estimate for the revisions after `after`, up to `last`.
  void add_sample(std::int64_t after, std::int64_t last, double put_bytes);
  /// The difference between the two oldest pages; nullopt: samples do not cover them yet.
  std::optional<Difference> take();
  /// Average bytes of a revision between the last two pages; 0: unknown.
  double revision_size() const { return revision_size_; }

 private:
  struct RunningTotal {
    std::int64_t revision = 0;
    double bytes = 0;
  };

  double estimate_at(std::int64_t revision) const;

  std::vector<Page> pages_{};
  std::vector<RunningTotal> totals_{};  ///< of samples without a gap between them
  double revision_size_ = 0;
};

}  // namespace etcdmon::prefixes
