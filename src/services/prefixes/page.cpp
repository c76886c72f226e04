#include "prefixes/page.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/key_prefix.hpp"

namespace etcdmon::prefixes {

namespace {

using Json = nlohmann::ordered_json;

Json text_or_null(const std::string& text) {
  return text.empty() ? Json() : Json(text);
}

Json time_or_null(const std::optional<WallTime>& time) {
  return time ? Json(to_rfc3339(*time)) : Json();
}

void add_usage(Json& out, const UsageHistory& history, const UsageHistory::Series& series,
               std::size_t from) {
  const auto& now = series.back();
  const auto growth = history.growth(series, from);
  out["keys"] = now.keys;
  out["bytes"] = now.bytes;
  out["growth_keys"] = growth ? Json(growth->keys) : Json();
  out["growth_bytes"] = growth ? Json(growth->bytes) : Json();
  out["growth_bytes_per_day"] = growth && growth->bytes_per_day
                                    ? Json(static_cast<std::int64_t>(*growth->bytes_per_day))
                                    : Json();
  out["writes_per_second"] = now.writes_per_second;
}

Json over_time(const UsageHistory::Series& series, std::size_t from,
               std::int64_t Usage::* const field) {
  auto values = Json::array();
  for (std::size_t i = from; i < series.size(); ++i) values.push_back(series[i].*field);
  return values;
}

// All keys that are in none of the stored prefixes.
UsageHistory::Series rest_of(const UsageHistory& history) {
  auto rest = history.total();
  for (const auto& [prefix, series] : history.prefixes()) {
    for (std::size_t i = 0; i < rest.size(); ++i) {
      rest[i].keys -= series[i].keys;
      rest[i].bytes -= series[i].bytes;
      rest[i].writes_per_second =
          std::max(0.0, rest[i].writes_per_second - series[i].writes_per_second);
    }
  }
  return rest;
}

Json progress_of(const std::optional<CountProgress>& progress) {
  if (!progress) return {};
  return {{"begun_at", time_or_null(progress->begun)},
          {"keys", progress->keys},
          {"expected_keys", progress->expected > 0 ? Json(progress->expected) : Json()}};
}

Json listed_parts(const Json& prefix, const UsageHistory& history) {
  auto rows = Json::array();
  const auto& all = history.parts();
  const auto found = prefix.is_null() ? all.end() : all.find(prefix.get<std::string>());
  if (found == all.end()) return rows;
  for (const auto& [name, usage] : found->second)
    rows.push_back({{"prefix", name}, {"keys", usage.keys}, {"bytes", usage.bytes}});
  return rows;
}

Json row_of(const Json& prefix, const UsageHistory& history, const UsageHistory::Series& series,
            std::size_t from) {
  Json row{
      {"prefix", prefix},
      {"resource",
       prefix.is_null() ? Json() : text_or_null(kubernetes_resource(prefix.get<std::string>()))}};
  add_usage(row, history, series, from);
  row["bytes_over_time"] = over_time(series, from, &Usage::bytes);
  row["keys_over_time"] = over_time(series, from, &Usage::keys);
  row["parts"] = listed_parts(prefix, history);
  return row;
}

}  // namespace

std::string to_json_text(const UsagePage& page, const UsageHistory& history) {
  const auto& times = history.times();
  const auto from = history.at(page.from);
  Json out{{"cluster", page.cluster},
           {"measured_at", history.empty() ? Json() : time_or_null(times.back())},
           {"outdated", text_or_null(page.outdated)},
           {"next_at", time_or_null(page.next)},
           {"problem", text_or_null(page.problem)},
           {"progress", progress_of(page.progress)},
           {"from", from + 1 < times.size() ? time_or_null(times[from]) : Json()},
           {"under", page.under}};
  std::vector<Json> rows;
  auto measured = Json::array();
  if (history.empty()) {
    for (const auto* name : {"keys", "bytes", "growth_keys", "growth_bytes", "growth_bytes_per_day",
                             "writes_per_second"})
      out[name] = nullptr;
  } else {
    const auto sum = page.under.empty() ? history.total() : history.sum_below(page.under);
    add_usage(out, history, sum.value_or(UsageHistory::Series(times.size())), from);
    for (auto i = from; i < times.size(); ++i) measured.push_back(to_rfc3339(times[i]));
    for (const auto& [prefix, series] : history.prefixes()) {
      const bool has_keys = series.back().keys > 0 || series[from].keys > 0;
      if (has_keys && prefix.starts_with(page.under))
        rows.push_back(row_of(prefix, history, series, from));
    }
    if (const auto rest = rest_of(history); page.under.empty() && rest.back().keys > 0)
      rows.push_back(row_of(nullptr, history, rest, from));
  }
  std::ranges::stable_sort(rows, std::greater{},
                           [](const Json& row) { return row["bytes"].get<std::int64_t>(); });
  out["times"] = std::move(measured);
  out["prefixes"] = std::move(rows);
  return out.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace etcdmon::prefixes
