#include "cli/cause/history_prefixes.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <vector>

#include <fmt/format.h>

#include "api/http/parameters.hpp"
#include "base/key_prefix.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/output/style.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

// csv has all of them.
constexpr std::size_t kShownPrefixes = 20;

std::string size_or_dash(const json& bytes) {
  if (!bytes.is_number()) return "-";
  const auto value = bytes.get<double>();
  const auto size = human_bytes(static_cast<std::uint64_t>(std::abs(value)));
  return value < 0 ? "-" + size : size;
}

std::string growth_text(const json& bytes) {
  const auto size = size_or_dash(bytes);
  return bytes.is_number() && bytes.get<double>() > 0 ? "+" + size : size;
}

std::string name_of_prefix(const json& row) {
  if (!row["prefix"].is_string()) return "(all others)";
  const auto prefix = row["prefix"].get<std::string>();
  if (auto resource = kubernetes_resource(prefix); !resource.empty())
    return printable_line(resource);
  return prefix.empty() ? "(keys without a slash)" : printable_line(prefix);
}

std::vector<std::string> cells_of(const std::string& name, const json& row) {
  return {name,
          human_number(row["keys"].get<double>()),
          size_or_dash(row["bytes"]),
          growth_text(row["growth_bytes"]),
          growth_text(row["growth_bytes_per_day"]),
          fmt::format("{:.1f}", row["writes_per_second"].get<double>())};
}

std::string csv_of(const std::vector<json>& rows) {
  std::string out =
      "prefix,resource,keys,bytes,growth_keys,growth_bytes,growth_bytes_per_day,writes_per_second"
      "\r\n";
  for (const auto& row : rows) {
    std::string line;
    for (const auto* name : {"prefix", "resource", "keys", "bytes", "growth_keys", "growth_bytes",
                             "growth_bytes_per_day", "writes_per_second"}) {
      const auto& value = row[name];
      if (name != std::string_view("prefix")) line += ',';
      if (value.is_string()) line += api::csv_field(value.get<std::string>());
      if (value.is_number()) line += value.dump();
    }
    out += line + "\r\n";
  }
  return out;
}

// "The keys are counted since 2026-03-02 00:00:00: 420000 of 1000000 so far."
std::string progress_text(const json& progress, const std::string& problem) {
  auto text =
      fmt::format("Counting keys since {}: {}{} so far.\n",
                  timeline_time(progress["begun_at"].get<std::string>()), progress["keys"].dump(),
                  progress["expected_keys"].is_number()
                      ? fmt::format(" of {}", progress["expected_keys"].dump())
                      : "");
  if (!problem.empty()) text += fmt::format("Counting is paused: {}.\n", problem);
  return text;
}

// Why there is no newer count; empty: none is due.
std::string state_text(const json& page) {
  const auto problem = page["problem"].is_string() ? page["problem"].get<std::string>() : "";
  if (const auto progress = page.find("progress"); progress != page.end() && progress->is_object())
    return progress_text(*progress, problem);
  const bool was_measured = page["measured_at"].is_string();
  if (!problem.empty())
    return fmt::format(
        "{}: {}.\n",
        was_measured ? "No newer count is available" : "The keys have not been counted yet",
        problem);
  if (was_measured) return {};
  return fmt::format("The keys have not been counted yet: the first count starts at {}.\n",
                     timeline_time(page["next_at"].get<std::string>()));
}

}  // namespace

std::string outdated_note(const json& page) {
  // A monitor of release 0.5.0 does not send it.
  const auto why = page.find("outdated");
  if (why == page.end() || !why->is_string()) return {};
  return fmt::format("This count is outdated: {}.\n", printable_line(why->get<std::string>()));
}

std::string prefixes_text(const json& page, const std::string& format) {
  auto rows = page["prefixes"].get<std::vector<json>>();
  std::ranges::stable_sort(rows, std::greater{}, [](const json& row) {
    return row["growth_bytes"].is_number() ? row["growth_bytes"].get<std::int64_t>() : 0;
  });
  if (format == "csv") return csv_of(rows);
  const auto& measured = page["measured_at"];
  auto state = state_text(page);
  if (!measured.is_string()) return state;
  auto out = fmt::format(
      "Counted at {}{}.\n{}", timeline_time(measured.get<std::string>()),
      page["from"].is_string()
          ? fmt::format("; growth since {}", timeline_time(page["from"].get<std::string>()))
          : "; growth will be shown after the next count",
      state);
  out += outdated_note(page);
  std::vector<std::vector<std::string>> table{
      {"PREFIX OR RESOURCE", "KEYS", "SIZE", "GROWTH", "PER DAY", "WRITES/S"}};
  for (std::size_t i = 0; i < std::min(rows.size(), kShownPrefixes); ++i)
    table.push_back(cells_of(name_of_prefix(rows[i]), rows[i]));
  table.push_back(cells_of("all", page));
  out += "\n" + columns(std::move(table));
  if (rows.size() > kShownPrefixes)
    out +=
        fmt::format("\n{} more prefixes with less growth are not shown; -w csv prints them all.\n",
                    rows.size() - kShownPrefixes);
  return out;
}

}  // namespace etcdmon::cli
