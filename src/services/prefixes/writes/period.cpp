#include "prefixes/writes/period.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/json_text.hpp"

namespace etcdmon::prefixes {

namespace {

constexpr int kPeriodsFormat = 1;
// A smaller difference may come from aligning samples and pages.
constexpr double kToleratedBytes = 64e3;

// Writes nested arrays, in which a name is its position in a list at the end:
//   period  [start, length, seconds, read, missed, revision, [requests], [load], [group…],
//            seconds, writes and bytes of each slice…]
//   group   [row, [row of a part…], [row of a key…]]
//   row     [name, load, name of a writer, its load, …]
//   load    writes, deletes, bytes
class PeriodEncoder {
 public:
  std::string encode(std::span<const WritePeriod> periods, const WriteTally::Limits& limits) {
    append(R"({{"format":{},"periods":[)", kPeriodsFormat);
    for (const auto& period : periods) append_period(period, period.tally.largest(limits));
    close_list();
    out_ += R"(,"names":[)";
    for (const auto* name : ordered_) {
      append_json_string(out_, *name);
      out_ += ',';
    }
    close_list();
    return std::move(out_) + '}';
  }

 private:
  template <class... Values>
  void append(fmt::format_string<Values...> format, Values&&... values) {
    fmt::format_to(std::back_inserter(out_), format, std::forward<Values>(values)...);
  }

  void close_list() {
    if (out_.ends_with(',')) out_.pop_back();
    out_ += ']';
  }

  void append_number(double value) {
    if (std::abs(value) >= 100 || value == std::floor(value)) {
      append("{},", std::llround(value));
    } else {
      append("{:.1f},", value);
    }
  }

  void append_load(const WriteLoad& load) {
    for (const double value : {load.writes, load.deletes, load.bytes}) append_number(value);
  }

  void append_named(const std::string& name, const WriteLoad& load) {
    const auto [entry, is_new] = positions_.try_emplace(name, ordered_.size());
    if (is_new) ordered_.push_back(&entry->first);
    append("{},", entry->second);
    append_load(load);
  }

  void append_row(const std::string& name, const WriteRow& row) {
    out_ += '[';
    append_named(name, row.load);
    for (const auto& [writer, load] : row.writers) append_named(writer, load);
    close_list();
    out_ += ',';
  }

  void append_rows(const WriteRows& rows) {
    out_ += '[';
    for (const auto& [name, row] : rows) append_row(name, row);
    close_list();
  }

  void append_period(const WritePeriod& period, const WriteTally& tally) {
    append("[{},{},", period.start.time_since_epoch().count(), period.length.count());
    for (const double value : {period.seconds, period.read_writes, period.missed_bytes})
      append_number(value);
    append("{},[", period.last_revision);
    const auto& requests = period.requests;
    for (const double value : {requests.seconds, requests.reads, requests.failed_transactions})
      append_number(value);
    close_list();
    out_ += ",[";
    append_load(tally.total);
    close_list();
    out_ += ",[";
    for (const auto& [prefix, group] : tally.groups) {
      out_ += '[';
      append_row(prefix, group);
      append_rows(group.parts);
      out_ += ',';
      append_rows(group.keys);
      out_ += "],";
    }
    close_list();
    out_ += ',';
    for (const auto& [seconds, load] : period.slices) {
      for (const double value : {seconds, load.writes, load.bytes}) append_number(value);
    }
    close_list();
    out_ += ',';
  }

  std::string out_{};
  std::map<std::string, std::size_t> positions_{};
  std::vector<const std::string*> ordered_{};
};

using StoredNames = std::vector<std::string>;

WriteLoad load_at(const nlohmann::json& values, std::size_t first) {
  return {values.at(first).get<double>(), values.at(first + 1).get<double>(),
          values.at(first + 2).get<double>()};
}

std::pair<std::string, WriteRow> decode_row(const nlohmann::json& values,
                                            const StoredNames& names) {
  WriteRow row{.load = load_at(values, 1)};
  for (std::size_t i = 4; i < values.size(); i += 4)
    row.writers.emplace(names.at(values.at(i).get<std::size_t>()), load_at(values, i + 1));
  return {names.at(values.at(0).get<std::size_t>()), std::move(row)};
}

WritePeriod decode_period(const nlohmann::json& values, const StoredNames& names) {
  const auto& requests = values.at(6);
  WritePeriod period{.start = WallMinute(std::chrono::minutes(values.at(0).get<std::int32_t>())),
                     .length = std::chrono::minutes(values.at(1).get<std::int16_t>()),
                     .seconds = values.at(2).get<double>(),
                     .tally = {.total = load_at(values.at(7), 0)},
                     .read_writes = values.at(3).get<double>(),
                     .missed_bytes = values.at(4).get<double>(),
                     .last_revision = values.at(5).get<std::int64_t>(),
                     .requests = {requests.at(0).get<double>(), requests.at(1).get<double>(),
                                  requests.at(2).get<double>()}};
  for (const auto& stored : values.at(8)) {
    auto [prefix, row] = decode_row(stored.at(0), names);
    WriteGroup group{std::move(row)};
    for (const auto& part : stored.at(1)) group.parts.insert(decode_row(part, names));
    for (const auto& key : stored.at(2)) group.keys.insert(decode_row(key, names));
    period.tally.groups.emplace(std::move(prefix), std::move(group));
  }
  for (std::size_t i = 9; i < values.size(); i += 3)
    period.slices.push_back(
        {values.at(i).get<double>(),
         {.writes = values.at(i + 1).get<double>(), .bytes = values.at(i + 2).get<double>()}});
  return period;
}

}  // namespace

bool WritePeriod::is_plausible() const {
  const double estimated = tally.total.bytes;
  const double counted = estimated + missed_bytes;
  return std::abs(missed_bytes) <= kToleratedBytes ||
         (counted < 2 * estimated && estimated < 2 * counted);
}

void WritePeriod::add(const WritePeriod& other) {
  seconds += other.seconds;
  tally.add(other.tally);
  other.packed.add_to(tally);
  read_writes += other.read_writes;
  missed_bytes += other.missed_bytes;
  last_revision = std::max(last_revision, other.last_revision);
  requests.seconds += other.requests.seconds;
  requests.reads += other.requests.reads;
  requests.failed_transactions += other.requests.failed_transactions;
}

std::vector<WritePeriod> unpack(std::span<const WritePeriod> periods) {
  std::vector<WritePeriod> copies(periods.begin(), periods.end());
  for (auto& copy : copies) std::exchange(copy.packed, {}).add_to(copy.tally);
  return copies;
}

WritePeriod sum_of(std::span<const WritePeriod> periods) {
  if (periods.empty()) return {};
  WritePeriod sum{.start = periods.front().start,
                  .length = periods.back().end() - periods.front().start};
  for (const auto& period : periods) sum.add(period);
  return sum;
}

std::string encode_periods(std::span<const WritePeriod> periods) {
  const auto unpacked = unpack(periods);
  std::string record;
  for (const auto& limits : kEverSmallerLimits) {
    record = PeriodEncoder().encode(unpacked, limits);
    if (record.size() <= kMaxWriteRecord) break;
  }
  return record;
}

Result<std::vector<WritePeriod>> decode_periods(std::string_view record) {
  try {
    const auto document = nlohmann::json::parse(record);
    if (document.at("format") != kPeriodsFormat) throw std::invalid_argument("unknown format");
    const auto names = document.at("names").get<StoredNames>();
    std::vector<WritePeriod> periods;
    for (const auto& values : document.at("periods"))
      periods.push_back(decode_period(values, names));
    return periods;
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss, error.what()};
  }
}

}  // namespace etcdmon::prefixes
