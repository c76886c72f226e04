#include "store/run_marks.hpp"

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "base/integer_text.hpp"

namespace etcdmon::store {

namespace {

constexpr std::string_view kRunningUntil = "running_until";
constexpr std::string_view kRetentionTime = "retention_time";

void put(Change& change, std::string_view key, const std::optional<WallTime>& time) {
  if (!time) return;
  change.put.push_back(
      {Kind::kMonitor, std::string(key), fmt::to_string(time->time_since_epoch().count())});
}

std::optional<WallTime> time_in(const std::string& text) {
  const auto count = leading_integer<std::int64_t>(text);
  return count ? std::optional(WallTime(Duration(*count))) : std::nullopt;
}

}  // namespace

Change to_change(const RunMarks& marks) {
  Change change;
  put(change, kRunningUntil, marks.running_until);
  put(change, kRetentionTime, marks.retention_time);
  return change;
}

Result<RunMarks> load_run_marks(StateStore& store) {
  RunMarks marks;
  ETCDMON_TRY(const auto records, store.load(Kind::kMonitor));
  for (const auto& record : records) {
    if (record.key == kRunningUntil) marks.running_until = time_in(record.body);
    if (record.key == kRetentionTime) marks.retention_time = time_in(record.body);
  }
  if (!marks.retention_time) {
    ETCDMON_TRY(marks.retention_time, store.newest_entry());
  }
  return marks;
}

}  // namespace etcdmon::store
