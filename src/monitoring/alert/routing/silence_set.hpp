// alert/routing/silence_set.hpp: all silences, with a fast search for those that match an alert.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/routing/silence.hpp"
#include "base/result.hpp"

namespace etcdmon::alert {

/// Threads: the loop only.
class SilenceSet {
 public:
  /// How long an expired silence is listed.
  static constexpr std::chrono::hours kKept{24};
  static constexpr std::size_t kMost = 10'000;

  /// Replaces a silence with the same id.
  void put(Silence silence);
  /// Removes silences that ended more than kKept ago.
  void remove_old(WallTime now) { remove_ended(now - kKept); }
  /// Removes all that have ended if there are kMost. Errors: kInvalidArgument: there are kMost that
  /// have not ended, so that no other may be added.
  Result<void> make_room(WallTime now);
  /// Ends it now. Errors: kNotFound.
  Result<Silence> expire(std::string_view id, WallTime now);
  /// nullptr: unknown. Valid until the next change.
  const Silence* find(std::string_view id) const;
  /// The active silences that match. Valid until the next change.
  std::vector<const Silence*> matching(const promql::Labels& labels, WallTime at) const;
  /// Sorted by start.
  std::vector<Silence> all() const;

 private:
  void remove_ended(WallTime before);
  void remove(std::string_view id);

  /// Label and value that an alert must have.
  using Key = std::pair<std::string, std::string>;
  /// Of its first matcher with `=`; empty if there is none.
  static Key key_of(const Silence& silence);

  std::map<std::string, Silence, std::less<>> silences_;  ///< by id
  std::map<Key, std::set<std::string>> ids_;              ///< by key
  std::set<std::pair<WallTime, std::string>> ends_;
};

}  // namespace etcdmon::alert
