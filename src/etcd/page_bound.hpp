// etcd/page_bound.hpp: guesses where the next page of a range ends.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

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

  /// A page had `keys` from `first` to `last`, and `remaining` more are before end().
  void narrow(std::string_view first, std::string_view last, std::int64_t keys,
              std::int64_t remaining);
  /// The last `keys` before end() were read, in a page with room for `page_keys`.
  void advance(std::int64_t keys, std::int64_t page_keys);

 private:
  void step_from(std::string key);

  std::string end_;
  int stride_ = 1;         ///< is added to the last byte
  bool was_full_ = false;  ///< the keys before end() needed several pages
};

}  // namespace etcdmon::etcd
