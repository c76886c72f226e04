// alert/routing/news.hpp: the one place that decides whether a reader is told of a present problem
// again. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "alert/routing/reader.hpp"

namespace etcdmon::alert {

/// Why a present problem needs a message. docs/reference/routing.md has the same table.
enum class News : std::uint8_t {
  kNew,
  kWorse,        ///< its impact or severity has risen, or a member that kept failing stays away
  kReturned,     ///< an outage is back after a repair, and its page is still open
  kSlower,       ///< by kSlowdownAsNews
  kAnswer,       ///< it has another cause, culprit or remedy
  kUndelivered,  ///< its last message has not arrived
};

/// Whether a pager must ring: the problem is new or worse, and not only measured or explained anew.
inline bool needs_new_page(News news) {
  return news <= News::kReturned;
}

/// The time of one reconciliation, and the earliest at which its result changes without an event.
class Timer {
 public:
  explicit Timer(Now now) : now_(now) {}

  Now now() const { return now_; }
  std::optional<SteadyTime> next_due() const { return next_due_; }

  /// False: the time has come.
  bool waits_until(SteadyTime at) {
    if (at <= now_.steady) return false;
    next_due_ = std::min(next_due_.value_or(at), at);
    return true;
  }
  bool waits_until(WallTime at) { return waits_until(now_.steady + (at - now_.wall)); }

 private:
  Now now_;
  std::optional<SteadyTime> next_due_;
};

/// What the reader knows of an outage that this problem can have caused; nullptr: nothing.
const SentProblem* known_outage_of(Item item, const Reader& reader);

/// nullopt: the reader would learn nothing from this alert, or not yet.
/// Precondition: its problem is present.
std::optional<News> news_about(Item item, const Reader& reader, const Policy& policy, Timer& timer);

/// When the reader is reminded of a problem without news; nullopt: never. `last`: the last message
/// about its group.
std::optional<SteadyTime> reminder_after(Item item, std::optional<Now> last, const Policy& policy,
                                         WallTime now);

}  // namespace etcdmon::alert
