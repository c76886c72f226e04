// prefixes/key_segments.hpp: the segments of keys that do not belong to Kubernetes, and which of
// their prefixes are worth showing. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

namespace etcdmon::prefixes {

/// The position after the segment that starts at `begin`; npos: it is the last one. A segment ends
/// with a slash, or with a colon after a word: "session:", but not "10.0.0.1:".
std::size_t end_of_segment(std::string_view key, std::size_t begin);

/// The prefixes of `key` that users without the permission `keys` may see: at most four, the
/// shortest first. `shared` is the length of the longest prefix that it has in common with another
/// key.
///
/// A key may be a token, so a segment must give some sign that it is structure: it is a word, or
/// several keys have it. Up to the second slash one sign is enough, and beyond it both are needed.
/// The segment before the first slash is always visible.
std::vector<std::string_view> visible_prefixes(std::string_view key, std::size_t shared);

/// The keys of a sample, to find out which prefixes they share.
///
/// Lifetime: the text of the keys outlives it.
class KeySet {
 public:
  explicit KeySet(std::vector<std::string_view> keys);

  /// The length of the longest prefix that `key` has in common with a different key.
  std::size_t shared_length(std::string_view key) const;

 private:
  std::vector<std::string_view> keys_;  ///< sorted
};

/// A prefix with two measures, such as writes and bytes. They include those of longer prefixes.
struct MeasuredPrefix {
  std::string_view prefix{};
  std::array<double, 2> amounts{};
};

/// Replaces each prefix by the longer ones below it if a few of them have most of its amount, since
/// it says less than they do: "by-dev/meta/" by "by-dev/meta/session/". If that holds for only one
/// of the measures, the prefix is listed too. `all` and the result are sorted by prefix.
std::vector<std::string_view> most_specific(std::span<const MeasuredPrefix> all);

}  // namespace etcdmon::prefixes
