#include "prefixes/history.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include <nlohmann/json.hpp>

#include "prefixes/detail/saved_size.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;
using nlohmann::json;

constexpr auto kKeepAll = 48h;
// Not an age: a clock that is ahead for a while would make all measurements too old.
constexpr std::size_t kOlderDays = 98;
constexpr int kFormat = 1;

std::chrono::sys_days day_of(WallTime time) {
  return std::chrono::floor<std::chrono::days>(time);
}

json to_array(const UsageHistory::Series& series) {
  auto array = json::array();
  for (const auto& usage : series) {
    // Short, because most prefixes are small or have no writes.
    auto values = json::array({usage.keys, usage.bytes});
    const double writes = std::round(usage.writes_per_second * 100) / 100;
    if (writes > 0) values.push_back(writes);
    array.push_back(std::move(values));
  }
  return array;
}

UsageHistory::Series to_series(const json& array, std::size_t size) {
  UsageHistory::Series series;
  for (const auto& values : array)
    series.push_back({.keys = values.at(0).get<std::int64_t>(),
                      .bytes = values.at(1).get<std::int64_t>(),
                      .writes_per_second = values.size() > 2 ? values[2].get<double>() : 0});
  if (series.size() != size) throw std::invalid_argument("a series has the wrong length");
  return series;
}

}  // namespace

void UsageHistory::add(const Measurement& measurement) {
  // The clock was set back, or a measurement is added twice.
  while (!times_.empty() && times_.back() >= measurement.at) erase(times_.size() - 1);
  merge(measurement.merged);
  merged_ = measurement.merged;
  database_ = measurement.database;
  parts_ = measurement.parts;
  // Users can request any number of counts.
  if (times_.size() > 1 && measurement.at - times_[times_.size() - 2] < 10min)
    erase(times_.size() - 1);
  times_.push_back(measurement.at);
  total_.push_back(measurement.total);
  for (const auto& [prefix, usage] : measurement.prefixes) {
    auto& series = prefixes_[prefix];
    series.resize(times_.size());
    series.back() += usage;
  }
  for (auto& [prefix, series] : prefixes_) series.resize(times_.size());
  thin_out();
  forget_smallest();
}

// The past of "/users/1/" and "/users/2/" becomes that of "/users/".
void UsageHistory::merge(const PrefixSet& parents) {
  for (const auto& parent : parents) {
    if (!merged_.insert(parent).second) continue;
    auto sum = sum_below(parent);
    if (!sum) continue;
    std::erase_if(prefixes_,
                  [&parent](const auto& each) { return each.first.starts_with(parent); });
    prefixes_.emplace(parent, *std::move(sum));
  }
}

void UsageHistory::thin_out() {
  const auto now = times_.back();
  std::size_t older_days = 0;
  for (std::size_t i = times_.size() - 1; i-- > 0;) {
    const bool is_last_of_day = day_of(times_[i]) != day_of(times_[i + 1]);
    if (now - times_[i] <= kKeepAll) continue;
    if (!is_last_of_day || ++older_days > kOlderDays) erase(i);
  }
  std::erase_if(prefixes_, [](const auto& each) {
    return std::ranges::all_of(each.second, [](const Usage& usage) { return usage.keys == 0; });
  });
}

void UsageHistory::forget_smallest() {
  if (prefixes_.size() <= kMaxKept) return;
  // Those of the newest measurement stay.
  using Rank = std::pair<bool, std::int64_t>;
  std::vector<std::pair<Rank, std::string>> ranked;
  for (const auto& [prefix, series] : prefixes_) {
    const auto largest = std::ranges::max(series, {}, &Usage::bytes).bytes;
    ranked.emplace_back(Rank{series.back().keys > 0, largest}, prefix);
  }
  std::ranges::sort(ranked, std::greater{});
  for (auto each = ranked.begin() + kMaxKept; each != ranked.end(); ++each)
    prefixes_.erase(each->second);
}

void UsageHistory::erase(std::size_t position) {
  const auto offset = static_cast<std::ptrdiff_t>(position);
  times_.erase(times_.begin() + offset);
  total_.erase(total_.begin() + offset);
  for (auto& [prefix, series] : prefixes_) series.erase(series.begin() + offset);
}

std::size_t UsageHistory::at(WallTime time) const {
  const auto after = std::ranges::upper_bound(times_, time);
  return after == times_.begin() ? 0 : static_cast<std::size_t>(after - times_.begin()) - 1;
}

std::optional<UsageHistory::Series> UsageHistory::sum_below(std::string_view prefix) const {
  std::optional<Series> sum;
  for (auto each = prefixes_.lower_bound(prefix);
       each != prefixes_.end() && each->first.starts_with(prefix); ++each) {
    if (!sum) sum.emplace(times_.size());
    for (std::size_t i = 0; i < times_.size(); ++i) (*sum)[i] += each->second[i];
  }
  return sum;
}

std::optional<Growth> UsageHistory::growth(const Series& series, std::size_t from) const {
  if (from + 1 >= times_.size()) return std::nullopt;
  const std::chrono::duration<double, std::ratio<86'400>> days = times_.back() - times_[from];
  const auto bytes = series.back().bytes - series[from].bytes;
  return Growth{.keys = series.back().keys - series[from].keys,
                .bytes = bytes,
                .bytes_per_day = days < 1h
                                     ? std::nullopt
                                     : std::optional(static_cast<double>(bytes) / days.count())};
}

std::string UsageHistory::to_json() const {
  auto times = json::array();
  for (const auto time : times_)
    times.push_back(std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count());
  auto prefixes = json::object();
  for (const auto& [prefix, series] : prefixes_) prefixes[prefix] = to_array(series);
  auto parts = json::object();
  for (const auto& [prefix, all] : parts_) {
    for (const auto& [name, usage] : all)
      parts[prefix].push_back(json::array({name, usage.keys, usage.bytes}));
  }
  const json document{{"format", kFormat},         {"times", std::move(times)},
                      {"merged", merged_},         {"database", encode_size(database_)},
                      {"total", to_array(total_)}, {"prefixes", std::move(prefixes)},
                      {"parts", std::move(parts)}};
  return document.dump(-1, ' ', false, json::error_handler_t::replace);
}

Result<UsageHistory> UsageHistory::parse(std::string_view text) {
  try {
    const auto document = json::parse(text);
    UsageHistory history;
    for (const auto& time : document.at("times"))
      history.times_.emplace_back(std::chrono::seconds(time.get<std::int64_t>()));
    const auto size = history.times_.size();
    history.database_ = decode_size(document);
    history.total_ = to_series(document.at("total"), size);
    for (const auto& prefix : document.at("merged"))
      history.merged_.insert(prefix.get<std::string>());
    for (const auto& [prefix, series] : document.at("prefixes").items())
      history.prefixes_.emplace(prefix, to_series(series, size));
    // Releases up to 0.6.0 did not save them.
    const auto parts = document.value("parts", json::object());
    for (const auto& [prefix, all] : parts.items()) {
      for (const auto& part : all)
        history.parts_[prefix].push_back(
            {part.at(0).get<std::string>(),
             {.keys = part.at(1).get<std::int64_t>(), .bytes = part.at(2).get<std::int64_t>()}});
    }
    return history;
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss, error.what()};
  }
}

}  // namespace etcdmon::prefixes
