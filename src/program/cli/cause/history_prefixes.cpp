#include "cli/cause/history_prefixes.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "api/http/parameters.hpp"
#include "base/key_prefix.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/output/style.hpp"

namespace etcdmon::cli {

namespace {

// csv has all of them.
constexpr std::size_t kShownPrefixes = 20;

std::string size_or_dash(openapi::Integer bytes) {
  if (!bytes) return "-";
  const auto size = human_bytes(static_cast<std::uint64_t>(std::abs(static_cast<double>(*bytes))));
  return *bytes < 0 ? "-" + size : size;
}

std::string growth_text(openapi::Integer bytes) {
  return (bytes > 0 ? "+" : "") + size_or_dash(bytes);
}

std::string name_of_prefix(const std::optional<std::string>& prefix) {
  if (!prefix) return "(all others)";
  if (auto resource = kubernetes_resource(*prefix); !resource.empty())
    return printable_line(resource);
  return prefix->empty() ? "(keys without a slash)" : printable_line(*prefix);
}

// `row`: a prefix, or the page with the totals.
std::vector<std::string> prefix_cells(const std::string& name, const auto& row) {
  return {name,
          row.keys ? human_number(static_cast<double>(*row.keys)) : "-",
          size_or_dash(row.bytes),
          growth_text(row.growth_bytes),
          growth_text(row.growth_bytes_per_day),
          row.writes_per_second ? fmt::format("{:.1f}", *row.writes_per_second) : "-"};
}

std::string csv_of(const std::vector<openapi::KeyUsagePrefix>& rows) {
  std::string out =
      "prefix,resource,keys,bytes,growth_keys,growth_bytes,growth_bytes_per_day,writes_per_second"
      "\r\n";
  for (const auto& row : rows) {
    out += api::csv_field(row.prefix.value_or("")) + "," + api::csv_field(row.resource);
    for (const auto& count :
         {row.keys, row.bytes, row.growth_keys, row.growth_bytes, row.growth_bytes_per_day})
      out += "," + exact_number(count);
    // As in -o json, a whole rate ends in ".0".
    const auto& rate = row.writes_per_second;
    out += "," + (rate ? nlohmann::json(*rate).dump() : "") + "\r\n";
  }
  return out;
}

// "Counting keys since 2026-03-02 00:00:00 UTC: 420000 of 1000000 so far."
std::string progress_text(const openapi::KeyUsageProgress& progress, const std::string& problem) {
  auto text =
      fmt::format("Counting keys since {}: {}{} so far.\n", timeline_time(progress.begun_at),
                  exact_number(progress.keys, "?"),
                  progress.expected_keys ? fmt::format(" of {}", *progress.expected_keys) : "");
  if (!problem.empty()) text += fmt::format("Counting is paused: {}.\n", problem);
  return text;
}

// Why there is no newer count; empty: none is due.
std::string state_text(const openapi::KeyUsage& page) {
  if (page.progress) return progress_text(page.progress, page.problem);
  if (!page.problem.empty())
    return fmt::format(
        "{}: {}.\n",
        page.measured_at ? "No newer count is available" : "The keys have not been counted yet",
        page.problem);
  if (page.measured_at) return {};
  return fmt::format(
      "The keys have not been counted yet{}.\n",
      page.next_at ? ": the first count starts at " + timeline_time(page.next_at) : "");
}

}  // namespace

std::string outdated_note(const openapi::KeyUsage& page) {
  return page.outdated.empty() ? "" : fmt::format("This count is outdated: {}.\n", page.outdated);
}

std::string prefixes_text(const openapi::KeyUsage& page, const std::string& format) {
  auto rows = page.prefixes;
  std::ranges::stable_sort(rows, std::greater{},
                           [](const auto& row) { return row.growth_bytes.value_or(0); });
  if (format == "csv") return csv_of(rows);
  auto state = state_text(page);
  if (!page.measured_at) return state;
  auto out = fmt::format("Counted at {}{}.\n{}", timeline_time(page.measured_at),
                         page.from ? "; growth since " + timeline_time(page.from)
                                   : "; growth will be shown after the next count",
                         state);
  out += outdated_note(page);
  std::vector<std::vector<std::string>> table{
      {"PREFIX OR RESOURCE", "KEYS", "SIZE", "GROWTH", "PER DAY", "WRITES/S"}};
  for (std::size_t i = 0; i < std::min(rows.size(), kShownPrefixes); ++i)
    table.push_back(prefix_cells(name_of_prefix(rows[i].prefix), rows[i]));
  table.push_back(prefix_cells("all", page));
  out += "\n" + columns(std::move(table));
  if (page.writes_per_second)
    out +=
        "WRITES/S is the rate of puts just before the count; `history writes` has other times.\n";
  if (rows.size() > kShownPrefixes)
    out +=
        fmt::format("\n{} more prefixes with less growth are not shown; -o csv prints them all.\n",
                    rows.size() - kShownPrefixes);
  return out;
}

}  // namespace etcdmon::cli
