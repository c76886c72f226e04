#include "repair/settings.hpp"

#include <algorithm>
#include <array>
#include <utility>

template <>
struct etcdmon::config::EnumNames<etcdmon::repair::Mode> {
  using Mode = etcdmon::repair::Mode;
  static constexpr std::array kNames{std::pair<std::string_view, Mode>{"off", Mode::kOff},
                                     std::pair<std::string_view, Mode>{"observe", Mode::kObserve},
                                     std::pair<std::string_view, Mode>{"approve", Mode::kApprove},
                                     std::pair<std::string_view, Mode>{"auto", Mode::kAuto}};
};

template <>
struct etcdmon::config::EnumNames<etcdmon::repair::Kind> {
  using Kind = etcdmon::repair::Kind;
  static constexpr std::array kNames{
      std::pair<std::string_view, Kind>{"defragment", Kind::kDefragment},
      std::pair<std::string_view, Kind>{"recover_space", Kind::kRecoverSpace},
      std::pair<std::string_view, Kind>{"compact", Kind::kCompact},
      std::pair<std::string_view, Kind>{"promote", Kind::kPromote},
      std::pair<std::string_view, Kind>{"disarm", Kind::kDisarm},
      std::pair<std::string_view, Kind>{"move_leader", Kind::kMoveLeader}};
};

namespace etcdmon::repair {

using config::field;
using config::Schema;
using namespace std::chrono_literals;
using namespace literals;

std::string_view name_of(Mode mode) {
  return config::EnumNames<Mode>::kNames[static_cast<std::size_t>(mode)].first;
}

std::string_view name_of(Kind kind) {
  return config::EnumNames<Kind>::kNames[static_cast<std::size_t>(kind)].first;
}

std::optional<Kind> parse_kind(std::string_view name) {
  for (const auto& [known, kind] : config::EnumNames<Kind>::kNames)
    if (known == name) return kind;
  return std::nullopt;
}

Result<alert::TimeInterval> DefragmentSettings::window() const {
  return alert::TimeInterval::parse({.times = times,
                                     .weekdays = weekdays,
                                     .days_of_month = {},
                                     .months = {},
                                     .local = false,
                                     .location = location});
}

std::vector<config::ValidationError> DefragmentSettings::check() const {
  const auto parsed = window();
  if (parsed) return {};
  return {{{}, parsed.error().message}};
}

const Schema& DefragmentSettings::schema() {
  using T = DefragmentSettings;
  static const auto kSchema = Schema::of<T>(
      "Repairs",
      {field("min_free_percent", &T::min_free_percent,
             "Defragment members whose database file has at least this percentage of free space.")
           .min(10)
           .max(99),
       field("min_size", &T::min_size, "Ignore database files smaller than this.").min(1_MiB),
       field("min_free", &T::min_free,
             "Also defragment members whose file has at least this much free space, such as "
             "200MiB. 0: only `min_free_percent` applies."),
       field("min_quota_percent", &T::min_quota_percent,
             "Also defragment members whose file has reached this percentage of the quota, if at "
             "least 10 % of the file is free. 0: disabled.")
           .max(100),
       field("times", &T::times,
             "Times of day at which defragmentation can start, such as 02:00-05:00. Empty: any "
             "time."),
       field(
           "weekdays", &T::weekdays,
           "Days of the week on which defragmentation can start, such as sat-sun. Empty: any day."),
       field("location", &T::location,
             "Time zone of `times` and `weekdays`, such as Europe/Berlin. Empty: UTC.")});
  return kSchema;
}

const Schema& CompactSettings::schema() {
  using T = CompactSettings;
  static const auto kSchema = Schema::of<T>(
      "Repairs", {field("after", &T::after,
                        "Compact if no other program has compacted the cluster for this long.")
                      .min(1min)
                      .max(30 * 24h),
                  field("keep", &T::keep, "How much history to retain for watches that lag behind.")
                      .min(1s)
                      .max(7 * 24h),
                  field("min_revisions", &T::min_revisions,
                        "Do not compact a history with fewer revisions than this.")
                      .min(1U)});
  return kSchema;
}

const Schema& MoveLeaderSettings::schema() {
  using T = MoveLeaderSettings;
  static const auto kSchema = Schema::of<T>(
      "Repairs", {field("window", &T::window,
                        "Period over which the leader is compared with the other members.")
                      .min(1min)
                      .max(1h),
                  field("min_slow_percent", &T::min_slow_percent,
                        "Move leadership if another member was much faster for at least this "
                        "percentage of `window`.")
                      .min(50U)
                      .max(95U)});
  return kSchema;
}

bool RemediationSettings::allows(Kind kind) const {
  return std::ranges::find(repairs, kind) != repairs.end();
}

const Schema& RemediationSettings::schema() {
  using T = RemediationSettings;
  static const auto kSchema = Schema::of<T>(
      "Repairs",
      {field("mode", &T::mode,
             "off: no repairs; observe: shows what it would do; approve: asks an operator before "
             "each repair; auto: repairs without asking, which is experimental: use approve for "
             "clusters that you cannot afford to lose."),
       field("only_monitor", &T::only_monitor,
             "Confirms that no other monitor repairs this cluster. `mode: auto` requires this "
             "setting, `fleet.enabled`, or `queue.type: redis` with a server that all monitors "
             "share."),
       field("repairs", &T::repairs, "Which repairs are allowed."),
       field("cool_down", &T::cool_down,
             "Minimum time between repairs of the same kind. For a full database, the pause is "
             "only minutes.")
           .min(1min)
           .max(30 * 24h),
       field("max_per_day", &T::max_per_day,
             "Maximum number of repairs within 24 hours. Repairs of a full database count towards "
             "the limit, but are not blocked by it.")
           .min(1)
           .max(100),
       field("defragment", &T::defragment,
             "When a member needs defragmentation, and at what times it can start."),
       field("compact", &T::compact, "When the history is compacted."),
       field("move_leader", &T::move_leader, "When leadership is moved away from a slow member.")});
  return kSchema;
}

}  // namespace etcdmon::repair
