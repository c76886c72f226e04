// etcd/page_bound.hpp: guesses where the next page of a range ends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "etcd/kv.hpp"

namespace etcdmon::etcd {

/// For each page, a member walks over all keys of the requested range, so paging with a fixed end
/// takes quadratic time. With this end, it walks over each key a few times. Unlike NarrowRanges, it
/// does not keep to prefixes, and so does not walk over all later siblings of each one.
///
/// Pure.
class PageBound {
 public:
  /// Walking over them costs a member about as much as another request.
  static constexpr std::int64_t kFewKeys = 2'000;

  /// The end of the next request; empty: that of the whole range.
  const std::string& end() const { return end_; }

  /// What a member has answered.
  struct Page {
    std::string_view first{}, last{};  ///< keys; needed only if there are `more`
    std::int64_t keys = 0;
    std::int64_t limit = 0;  ///< of the request
    std::int64_t count = 0;  ///< keys in the requested range
    bool more = false;
  };
  /// The range to request after `page`; nullopt: all keys before `whole_end` were read.
  std::optional<KeyRange> after(const Page& page, const std::string& whole_end);

 private:
  /// A page had `keys` from `first` to `last`, and `remaining` more are before end().
  void narrow(std::string_view first, std::string_view last, std::int64_t keys,
              std::int64_t remaining);
  /// The last `keys` before end() were read, in a page with room for `page_keys`.
  void advance(std::int64_t keys, std::int64_t page_keys);
  /// Nothing was left before end(), so the next keys differ in an earlier byte.
  void leave_prefix();
  void step_from(std::string key);

  std::string end_;
  int stride_ = 1;         ///< is added to the last byte
  bool was_full_ = false;  ///< the keys before end() needed several pages
  std::string first_end_;  ///< of the first page of the last prefix that had many; empty: none
  int first_stride_ = 1;   ///< in that prefix
  std::int64_t keys_since_first_ = 0;  ///< read since the first page of a prefix
  std::size_t sibling_size_ = 0;  ///< of the prefix of end() if the rest is from `first_end_`; or 0
};

/// `limit`: of the request. The keys are views into `page`.
PageBound::Page outline_of(const wire::RangeResponse& page, std::int64_t limit);

}  // namespace etcdmon::etcd
