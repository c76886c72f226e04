// prefixes/scan/page_plans.hpp: the pages of a scan in the background, of a fast one, and of an
// estimate.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "etcd/kv.hpp"
#include "etcd/narrow_ranges.hpp"
#include "etcd/page_bound.hpp"
#include "prefixes/scan/scanner.hpp"

namespace etcdmon::prefixes {

/// All keys in small pages, for a count in the background. Each page has the latest revision,
/// because a compaction may remove an earlier one during the count.
class SmallPages final : public PagePlan {
 public:
  /// `next`: see next(); empty: the first key. `is_gentle`: pages of a quarter of the size.
  SmallPages(std::string next, bool is_gentle);

  bool done() const override { return ranges_.done(); }
  etcd::GetOptions request() const override;
  void advance(const wire::RangeResponse& page, std::int64_t limit) override;

  /// The first key that was not read yet.
  const std::string& next() const { return ranges_.next(); }

 private:
  std::int64_t scaled(std::int64_t amount) const;

  etcd::NarrowRanges ranges_;
  bool is_gentle_;
  std::string similar_{};  ///< keys with this prefix have values of similar size
  std::int64_t page_keys_;
};

/// The keys with a prefix in large pages, for a client that waits. All pages have the revision of
/// the first one.
class LargePages final : public PagePlan {
 public:
  static constexpr std::int64_t kMaxPageKeys = 20'000;

  explicit LargePages(std::string under);

  bool done() const override { return done_; }
  etcd::GetOptions request() const override { return next_; }
  void advance(const wire::RangeResponse& page, std::int64_t limit) override;

 private:
  etcd::GetOptions next_;
  std::string end_;  ///< of the whole range
  etcd::PageBound bound_{};
  std::int64_t keys_ = 0;   ///< read so far
  std::int64_t bytes_ = 0;  ///< of these
  bool done_ = false;
};

/// Two requests for each prefix below `under`: one finds its first key, and the other counts its
/// keys and reads 20 of them. No key is counted twice.
class SampledPages final : public PagePlan {
 public:
  struct Sample {
    /// Empty: keys directly below the root, or without any slash. Several samples may have the same
    /// prefix, if keys of longer prefixes lie between them.
    std::string prefix{};
    std::int64_t keys = 0;
    int read = 0;  ///< so many of them are at the beginning of the page
  };

  explicit SampledPages(std::string under);

  bool done() const override { return done_; }
  etcd::GetOptions request() const override;
  void advance(const wire::RangeResponse& page, std::int64_t limit) override;

  /// What the last page stands for; nullopt: it has only found a prefix.
  const std::optional<Sample>& sample() const { return sample_; }

 private:
  std::string under_;
  etcd::KeyRange rest_;
  std::optional<std::string> end_{};  ///< of the next sample; nullopt: its prefix is not found yet
  std::optional<Sample> sample_{};
  int sampled_ = 0;
  bool done_ = false;
};

}  // namespace etcdmon::prefixes
