#include "cli/cause/history_writes.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/http/parameters.hpp"
#include "base/units.hpp"
#include "cli/output/style.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::size_t kShownWriteGaps = 3;

// `period`: an object with `from` and `to`. In UTC, like the times in the summary.
std::string writes_period(const auto& period) {
  return fmt::format("{} to {}", timeline_time(period.from, TimeZone::utc()),
                     timeline_time(period.to, TimeZone::utc()));
}

std::string write_rate_text(openapi::Number rate) {
  if (!rate) return "-";
  return *rate > 0 && *rate < 0.1 ? "<0.1" : human_number(*rate);
}

std::vector<std::string> write_cells(const std::string& name, const openapi::WriteRates& rates,
                                     const std::string& writer) {
  const auto& bytes = rates.bytes_per_second;
  return {name, write_rate_text(rates.writes_per_second),
          write_rate_text(rates.writes_per_second_before),
          bytes >= 0 ? human_bytes(static_cast<std::uint64_t>(*bytes)) + "/s" : "-", writer};
}

// Its namespaces and keys would only make the table long.
bool is_minor_group(const openapi::WriteRates& rates, const openapi::WriteRates& total) {
  return 20 * rates.writes_per_second.value_or(0) < total.writes_per_second &&
         20 * rates.bytes_per_second.value_or(0) < total.bytes_per_second;
}

std::string writes_table(const openapi::WriteHistory& page) {
  std::vector<std::vector<std::string>> rows{
      {"RESOURCE OR PREFIX", "WRITES/S", "BEFORE", "DATA", "MOSTLY BY"}};
  const auto add = [&rows](const std::string& before_name, const auto& row) {
    rows.push_back(write_cells(before_name + row.name, row.rates, text_or_dash(row.writer)));
  };
  const bool shows_all_groups = page.under.empty();
  for (const auto& group : page.groups) {
    add("", group);
    if (shows_all_groups && is_minor_group(group.rates, page.total)) continue;
    const bool is_resource = !group.resource.empty();
    for (const auto& part : group.parts) add(is_resource ? "  namespace " : "  ", part);
    for (const auto& key : group.keys) add("  key " + (is_resource ? "" : group.prefix), key);
  }
  rows.push_back(write_cells("all", page.total, ""));
  return columns(std::move(rows));
}

std::string write_gaps_text(const std::vector<openapi::WriteHistoryGap>& gaps) {
  if (gaps.empty()) return {};
  std::vector<std::string> periods;
  for (const auto& gap : gaps) {
    if (periods.size() < kShownWriteGaps) periods.push_back(writes_period(gap));
  }
  const auto more = gaps.size() - periods.size();
  return fmt::format("Not sampled: {}{}.\n", fmt::join(periods, ", "),
                     more == 0 ? "" : fmt::format(", and {} more", more));
}

std::string other_load_text(const openapi::WriteHistoryOtherLoad& load) {
  if (!load) return {};
  auto text = fmt::format("\n{}\n", load.text);
  if (!load.command.empty())
    text += fmt::format("Run{} (read-only):\n{}\n", load.host.empty() ? "" : " on " + load.host,
                        load.command);
  return text;
}

std::string writes_csv(const openapi::WriteHistory& page) {
  std::string out =
      "group,part,key,writes_per_second,writes_per_second_before,deletes_per_second,"
      "bytes_per_second,writer\r\n";
  const auto add = [&out](const openapi::WriteGroup& group, const std::string& part,
                          const std::string& key, const auto& row) {
    out += fmt::format("{},{},{}", api::csv_field(group.name), api::csv_field(part),
                       api::csv_field(key));
    const auto& rates = row.rates;
    for (const auto& rate : {rates.writes_per_second, rates.writes_per_second_before,
                             rates.deletes_per_second, rates.bytes_per_second})
      out += "," + exact_number(rate);
    out += fmt::format(",{}\r\n", api::csv_field(row.writer));
  };
  for (const auto& group : page.groups) {
    add(group, "", "", group);
    for (const auto& part : group.parts) add(group, part.name, "", part);
    for (const auto& key : group.keys) add(group, "", key.name, key);
  }
  return out;
}

}  // namespace

std::string writes_text(const openapi::WriteHistory& page, const std::string& format) {
  if (format == "csv") return writes_csv(page);
  const auto period = writes_period(page);
  std::string out;
  if (!page.total) {
    out = fmt::format("No writes were sampled from {}.\n", period);
  } else {
    out = fmt::format("Averages from {}{}.\n", period,
                      page.before ? "; before: " + writes_period(page.before) : "");
    if (!page.summary.empty()) out += page.summary + "\n";
    if (!page.under.empty() && page.groups.empty())
      out += fmt::format("The samples have no writes under {}.\n", page.under);
    out += fmt::format("\n{}\n{}\n{}", writes_table(page), page.note, write_gaps_text(page.gaps));
  }
  if (!page.problem.empty())
    out += fmt::format("Writes are not being sampled now: {}.\n", page.problem);
  return out + other_load_text(page.other_load);
}

}  // namespace etcdmon::cli
