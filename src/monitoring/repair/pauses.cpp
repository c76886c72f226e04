#include "repair/pauses.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "repair/wait.hpp"

namespace etcdmon::repair {

namespace {

using namespace std::chrono_literals;

constexpr Duration kDay = 24h;
// An operator who rejects a repair needs this time for what the repair would disturb.
constexpr Duration kAfterRejection = kDay;
constexpr Duration kAfterRejectionWhileFull = 1h;

struct GrowingPause {
  Duration first;
  Duration longest;

  Duration after(std::size_t attempts) const {
    auto pause = first;
    for (; attempts > 1 && pause < longest; --attempts) pause *= 2;
    return std::min(pause, longest);
  }
};
constexpr GrowingPause kAfterFailure{30min, kDay};
constexpr GrowingPause kWhileFull{5min, 2h};

/// Finds the pause that ends last.
class PauseSearch {
 public:
  PauseSearch(const RemediationSettings& settings, Kind kind, WallTime now)
      : settings_(settings), is_urgent_(ends_nospace(kind)), now_(now), longest_{.kind = kind} {}

  /// From the oldest to the newest.
  void add(const Plan& past) {
    const bool failed = past.state == Plan::State::kFailed;
    // An operator who asks for repairs decides how many there are.
    if (past.pause_lifted || (past.requested && !failed)) return;
    const auto ended = past.ended.value_or(past.created);
    // The clock was set back since.
    if (ended - now_ > kDay) return;
    const bool ran = !past.steps.empty();
    const bool is_recent = now_ - ended < kDay;
    if (is_recent && ran) recent_.push_back(ended);
    if (past.state == Plan::State::kRejected) add_rejection(ended);
    if (is_urgent_) {
      // The successor of a withdrawn proposal finishes the same work.
      if (is_recent && (failed || (ran && ends_nospace(past.kind) && !past.withdrawn)))
        extend(ended + kWhileFull.after(++attempts_), end_of(failed));
    } else if (failed && is_recent) {
      extend(ended + kAfterFailure.after(++attempts_), end_of(failed));
    } else if (ran && past.kind == longest_.kind) {
      extend(ended + settings_.cool_down, end_of(failed));
    }
  }

  std::optional<Pause> result() {
    if (!is_urgent_ && recent_.size() >= settings_.max_per_day) {
      std::ranges::sort(recent_);
      extend(recent_[recent_.size() - settings_.max_per_day] + kDay,
             fmt::format("{} repairs ran within 24 hours, and `max_per_day` is {}", recent_.size(),
                         settings_.max_per_day));
    }
    if (longest_.until <= now_) return std::nullopt;
    return longest_;
  }

 private:
  static std::string end_of(bool failed) {
    return failed ? "the last repair failed" : "the last repair ended recently";
  }

  void add_rejection(WallTime ended) {
    const auto pause = is_urgent_ ? kAfterRejectionWhileFull
                                  : std::max<Duration>(kAfterRejection, settings_.cool_down);
    extend(ended + pause, "an operator rejected the last repair");
  }

  void extend(WallTime until, std::string reason) {
    if (until <= longest_.until) return;
    longest_.until = until;
    longest_.reason = std::move(reason);
  }

  const RemediationSettings& settings_;
  bool is_urgent_;
  WallTime now_;
  Pause longest_;
  std::size_t attempts_ = 0;
  std::vector<WallTime> recent_{};  ///< ends of the repairs that ran
};

}  // namespace

std::optional<Pause> find_pause(const RemediationSettings& settings, const Memory& memory,
                                Kind kind, WallTime now) {
  PauseSearch search(settings, kind, now);
  for (const auto& past : memory.ended) search.add(past);
  return search.result();
}

std::vector<Pause> active_pauses(const RemediationSettings& settings, const Memory& memory,
                                 WallTime now) {
  std::vector<Pause> pauses;
  if (settings.mode == Mode::kOff) return pauses;
  for (const auto kind : settings.repairs)
    if (auto pause = find_pause(settings, memory, kind, now)) pauses.push_back(*std::move(pause));
  return pauses;
}

std::string describe(const Pause& pause, WallTime now) {
  const auto left = std::chrono::ceil<std::chrono::minutes>(pause.until - now);
  return fmt::format("{}: the next one can start in {}", pause.reason, human_duration(left));
}

void lift_pauses(Memory& memory, std::string by, std::string reason, WallTime now) {
  for (auto& past : memory.ended) past.pause_lifted = true;
  memory.resumed = {.at = now, .by = std::move(by), .reason = std::move(reason)};
}

}  // namespace etcdmon::repair
