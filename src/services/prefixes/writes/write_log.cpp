#include "prefixes/writes/write_log.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

// While a minute is open, a small group may still become a large one.
constexpr WriteTally::Limits kOpenMinute{.groups = 16, .parts = 6, .keys = 6, .writers = 3};

// A key is "CLUSTER/minutes/HOUR" or "CLUSTER/hours/HOUR", with the hours since 1970.
constexpr std::string_view kMinutesFolder = "/minutes/";
constexpr std::string_view kHoursFolder = "/hours/";
constexpr std::size_t kHourDigits = 7;

WritePeriod hour_sum(std::span<const WritePeriod> minutes) {
  auto sum = sum_of(minutes);
  sum.start = std::chrono::floor<std::chrono::hours>(sum.start);
  sum.length = 1h;
  return sum;
}

WriteSlice& slice_at(WritePeriod& minute, std::size_t position) {
  minute.slices.resize(WriteSlice::kPerMinute);
  return minute.slices.at(position);
}

// Calls `visit` with the minute, the position and the covered seconds of each slice in a time.
template <class Visit>
void for_each_slice(WallTime from, WallTime to, const Visit& visit) {
  while (from < to) {
    const auto minute = std::chrono::floor<std::chrono::minutes>(from);
    const auto position = (from - minute) / WriteSlice::kLength;
    const auto end = std::min<WallTime>(to, minute + (position + 1) * WriteSlice::kLength);
    visit(minute, static_cast<std::size_t>(position),
          std::chrono::duration<double>(end - from).count());
    from = end;
  }
}

// No slice differs from the average by a quarter, or by a rate that would be worth mentioning.
bool has_even_rate(const WritePeriod& minute) {
  const auto is_even = [&minute](WriteMeasure measure, double negligible) {
    const double rate = minute.rate(measure);
    return std::ranges::all_of(minute.slices, [&](const WriteSlice& slice) {
      return std::abs(slice.load.*measure - rate * slice.seconds) <=
             (rate / 4 + negligible) * slice.seconds;
    });
  };
  return is_even(&WriteLoad::writes, 5) && is_even(&WriteLoad::bytes, 50e3);
}

bool is_expired(std::string_view key, WallTime now, std::chrono::hours longest) {
  if (key.size() < kHourDigits) return false;
  const auto digits = key.substr(key.size() - kHourDigits);
  key.remove_suffix(kHourDigits);
  std::int64_t hour = 0;
  if (std::from_chars(digits.data(), digits.data() + digits.size(), hour).ec != std::errc())
    return false;
  const auto age = std::chrono::floor<std::chrono::hours>(now).time_since_epoch().count() - hour;
  return age >
         std::min(longest, key.ends_with(kMinutesFolder) ? kWriteMinutesKept : kWriteHoursKept)
             .count();
}

}  // namespace

WriteLog::WriteLog(std::string cluster, store::StateStore& store, store::StateWriter& writer,
                   const MemoryBudget& budget, Logger logger)
    : cluster_(std::move(cluster)),
      store_(store),
      writer_(writer),
      budget_(budget),
      logger_(std::move(logger)) {}

std::string WriteLog::key_of(Hour hour, std::chrono::minutes length) const {
  return fmt::format("{}{}{:0{}}", cluster_, length == 1min ? kMinutesFolder : kHoursFolder,
                     hour.time_since_epoch().count(), kHourDigits);
}

WritePeriod& WriteLog::minute_at(WallMinute start) {
  changed_.insert(std::chrono::floor<std::chrono::hours>(start));
  const auto found = std::ranges::lower_bound(minutes_, start, {}, &WritePeriod::start);
  if (found != minutes_.end() && found->start == start) return *found;
  // Samples are at most a minute late, so the minute before the previous one is complete.
  if (found - minutes_.begin() >= 2) pack(*std::prev(found, 2));
  return *minutes_.insert(found, WritePeriod{.start = start});
}

void WriteLog::pack(WritePeriod& minute) {
  if (has_even_rate(minute)) minute.slices = std::vector<WriteSlice>();
  if (minute.tally.groups.empty()) return;
  const auto hour = std::chrono::floor<std::chrono::hours>(minute.start);
  if (std::exchange(names_hour_, hour) != hour || !names_) names_ = std::make_shared<std::string>();
  minute.packed.add_to(minute.tally);
  minute.packed = PackedGroups(minute.tally, names_, budget_.minute_bytes());
  minute.tally.groups.clear();
}

std::span<const WritePeriod> WriteLog::minutes_of(Hour hour) const {
  const auto position = [this](WallMinute start) {
    return std::ranges::lower_bound(minutes_, start, {}, &WritePeriod::start);
  };
  return {position(hour), position(hour + 1h)};
}

Task<Result<void>> WriteLog::restore(WallTime now) {
  const auto hour = std::chrono::floor<std::chrono::hours>(now);
  const auto saved = co_await load_saved(hour - 1h, hour, 1min);
  if (!saved) co_return saved.error();
  const auto changed = changed_;
  for (const auto& earlier : *saved) {
    auto& minute = minute_at(earlier.start);
    minute.add(earlier);
    for (std::size_t i = 0; i < std::min(earlier.slices.size(), WriteSlice::kPerMinute); ++i) {
      slice_at(minute, i).seconds += earlier.slices[i].seconds;
      slice_at(minute, i).load.add(earlier.slices[i].load);
    }
  }
  changed_ = changed;
  is_restored_ = true;
  co_return Result<void>();
}

void WriteLog::add(const ReadPlan& plan, const WriteEstimate& estimate, bool keeps_keys) {
  for_each_slice(plan.from, plan.to, [this](WallMinute start, std::size_t slice, double seconds) {
    auto& minute = minute_at(start);
    minute.seconds += seconds;
    slice_at(minute, slice).seconds += seconds;
  });
  if (plan.minutes.empty()) return;
  auto limits = kOpenMinute;
  if (!keeps_keys) limits.keys = 0;
  for (std::size_t i = 0; i < plan.minutes.size(); ++i) {
    const auto& part = plan.minutes[i];
    const auto& tally = estimate.minutes.empty() ? estimate.tally : estimate.minutes.at(i);
    auto& minute = minute_at(part.minute);
    minute.tally.add(tally.largest(limits));
    minute.read_writes += part.share * estimate.read_writes;
    minute.last_revision = part.last_revision;
    for (const auto& pulse : part.pulses) {
      const WriteLoad load{.writes = pulse.writes * tally.total.writes,
                           .bytes = pulse.bytes * tally.total.bytes};
      const std::chrono::duration<double> length = pulse.to - pulse.from;
      for_each_slice(pulse.from, pulse.to,
                     [&](WallMinute start, std::size_t slice, double seconds) {
                       slice_at(minute_at(start), slice).load.add(load, seconds / length.count());
                     });
    }
  }
  has_unsaved_writes_ = true;
}

void WriteLog::add_missed_bytes(WallTime at, double bytes) {
  const auto start = std::chrono::floor<std::chrono::minutes>(at);
  // An hour that has left the memory would be saved with only this minute.
  if (!minutes_.empty() && start >= minutes_.front().start) minute_at(start).missed_bytes += bytes;
}

void WriteLog::add(WallTime at, const OtherRequests& requests) {
  minute_at(std::chrono::floor<std::chrono::minutes>(at)).add({.requests = requests});
}

void WriteLog::save(WallTime now) {
  if (budget_.saved_for() == 0h) changed_.clear();
  // While state.db cannot be written, changes would pile up in the writer.
  if (is_restored_ && !writer_.failure()) {
    store::Change change;
    for (const auto hour : std::exchange(changed_, {})) {
      const auto minutes = minutes_of(hour);
      if (minutes.empty()) continue;
      const auto sum = hour_sum(minutes);
      change.put.push_back({store::Kind::kWrites, key_of(hour, 1min), encode_periods(minutes)});
      change.put.push_back({store::Kind::kWrites, key_of(hour, 1h), encode_periods({&sum, 1})});
    }
    if (!change.empty()) writer_.add(std::move(change));
    has_unsaved_writes_ = false;
  }
  const auto hour = std::chrono::floor<std::chrono::hours>(now);
  // Later minutes are from before the clock was set back.
  std::erase_if(minutes_, [hour](const WritePeriod& minute) {
    return minute.start < hour - 1h || minute.start >= hour + 2h;
  });
}

Task<Result<std::vector<WritePeriod>>> WriteLog::load_saved(Hour first, Hour last,
                                                            std::chrono::minutes length) const {
  auto first_key = key_of(first, length);
  auto last_key = key_of(last, length);
  const auto records =
      co_await store_.records(store::Kind::kWrites, std::move(first_key), std::move(last_key));
  if (!records) co_return records.error();
  std::vector<WritePeriod> periods;
  for (const auto& record : *records) {
    if (auto decoded = decode_periods(record.body)) {
      std::ranges::move(*decoded, std::back_inserter(periods));
    } else {
      logger_.warn("a record of the history of writes is damaged, and is shown as a gap",
                   {{"record", record.key}, {"why", decoded.error().message}});
    }
    co_await async::yield();
  }
  co_return periods;
}

Task<Result<std::vector<WritePeriod>>> WriteLog::load(WallMinute from, WallMinute to,
                                                      std::chrono::minutes length) const {
  using std::chrono::floor;
  auto periods =
      co_await load_saved(floor<std::chrono::hours>(from), floor<std::chrono::hours>(to), length);
  if (!periods) co_return periods;
  std::erase_if(*periods, [this](const WritePeriod& saved) {
    return !minutes_of(floor<std::chrono::hours>(saved.start)).empty();
  });
  for (auto rest = recent(); !rest.empty();) {
    const auto minutes = minutes_of(floor<std::chrono::hours>(rest.front().start));
    if (length == 1min) {
      std::ranges::move(unpack(minutes), std::back_inserter(*periods));
    } else {
      periods->push_back(hour_sum(minutes));
    }
    rest = rest.subspan(minutes.size());
  }
  std::erase_if(*periods, [from, to](const WritePeriod& period) {
    return period.start < from || period.start >= to;
  });
  std::ranges::sort(*periods, {}, &WritePeriod::start);
  co_return periods;
}

Task<Result<void>> delete_expired_writes(store::StateStore& store, store::StateWriter& writer,
                                         const MemoryBudget& budget) {
  auto keys = co_await store.keys(store::Kind::kWrites);
  if (!keys) co_return keys.error();
  const auto now = writer.retention_time();
  store::Change change;
  for (auto& key : *keys) {
    if (is_expired(key, now, budget.saved_for()))
      change.remove.push_back({store::Kind::kWrites, std::move(key)});
  }
  if (!change.empty()) writer.add(std::move(change));
  co_return Result<void>();
}

}  // namespace etcdmon::prefixes
