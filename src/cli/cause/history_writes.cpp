#include "cli/cause/history_writes.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/http/parameters.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/output/style.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr std::size_t kShownWriteGaps = 3;

std::string writes_field(const json& object, const char* name, const char* without = "") {
  const auto& value = object.at(name);
  return value.is_string() ? printable_line(value.get<std::string>()) : without;
}

// "2026-03-02 03:10", in UTC like the times in the summary and in --from.
std::string writes_minute(const json& object, const char* name) {
  auto text = writes_field(object, name).substr(0, std::string_view("2026-03-02T03:10").size());
  std::ranges::replace(text, 'T', ' ');
  return text;
}

std::string writes_period(const json& period) {
  const auto from = writes_minute(period, "from");
  auto to = writes_minute(period, "to");
  const auto date = from.substr(0, from.find(' ') + 1);
  if (to.starts_with(date)) to.erase(0, date.size());
  return fmt::format("{} to {}", from, to);
}

std::string write_rate_text(const json& rate) {
  if (!rate.is_number()) return "-";
  const auto value = rate.get<double>();
  return value > 0 && value < 0.1 ? "<0.1" : human_number(value);
}

std::vector<std::string> write_cells(const std::string& name, const json& rates,
                                     const std::string& writer) {
  return {
      name, write_rate_text(rates.at("writes_per_second")),
      write_rate_text(rates.at("writes_per_second_before")),
      human_bytes(static_cast<std::uint64_t>(rates.at("bytes_per_second").get<double>())) + "/s",
      writer};
}

// Its namespaces and keys would only make the table long.
bool is_minor_group(const json& rates, const json& total) {
  return std::ranges::all_of(
      std::array{"writes_per_second", "bytes_per_second"}, [&](const char* name) {
        return 20 * rates.at(name).get<double>() < total.at(name).get<double>();
      });
}

std::string writes_table(const json& page) {
  std::vector<std::vector<std::string>> rows{
      {"RESOURCE OR PREFIX", "WRITES/S", "BEFORE", "DATA", "MOSTLY BY"}};
  const auto add = [&rows](const std::string& before_name, const json& row) {
    rows.push_back(write_cells(before_name + writes_field(row, "name"), row.at("rates"),
                               writes_field(row, "writer", "-")));
  };
  const bool shows_all_groups = writes_field(page, "under").empty();
  for (const auto& group : page.at("groups")) {
    add("", group);
    if (shows_all_groups && is_minor_group(group.at("rates"), page.at("total"))) continue;
    const bool is_resource = group.at("resource").is_string();
    for (const auto& part : group.at("parts")) add(is_resource ? "  namespace " : "  ", part);
    for (const auto& key : group.at("keys"))
      add("  key " + (is_resource ? "" : writes_field(group, "prefix")), key);
  }
  rows.push_back(write_cells("all", page.at("total"), ""));
  return columns(std::move(rows));
}

std::string write_gaps_text(const json& gaps) {
  if (gaps.empty()) return {};
  std::vector<std::string> periods;
  for (const auto& gap : gaps) {
    if (periods.size() < kShownWriteGaps) periods.push_back(writes_period(gap));
  }
  const auto more = gaps.size() - periods.size();
  return fmt::format("Not sampled: {}{}.\n", fmt::join(periods, ", "),
                     more == 0 ? "" : fmt::format(", and {} more", more));
}

std::string other_load_text(const json& load) {
  if (!load.is_object()) return {};
  auto text = fmt::format("\n{}\n", writes_field(load, "text"));
  if (const auto& command = load.at("command"); command.is_string()) {
    const auto host = writes_field(load, "host");
    text += fmt::format("Run{} (read-only):\n{}\n", host.empty() ? "" : " on " + host,
                        command.get<std::string>());
  }
  return text;
}

std::string writes_csv(const json& page) {
  std::string out =
      "group,part,key,writes_per_second,writes_per_second_before,deletes_per_second,"
      "bytes_per_second,writer\r\n";
  const auto add = [&out](const json& group, const std::string& part, const std::string& key,
                          const json& row) {
    out += fmt::format("{},{},{}", api::csv_field(writes_field(group, "name")),
                       api::csv_field(part), api::csv_field(key));
    for (const auto* name : {"writes_per_second", "writes_per_second_before", "deletes_per_second",
                             "bytes_per_second"}) {
      const auto& rate = row.at("rates").at(name);
      out += "," + (rate.is_number() ? rate.dump() : "");
    }
    out += fmt::format(",{}\r\n", api::csv_field(writes_field(row, "writer")));
  };
  for (const auto& group : page.at("groups")) {
    add(group, "", "", group);
    for (const auto& part : group.at("parts")) add(group, writes_field(part, "name"), "", part);
    for (const auto& key : group.at("keys")) add(group, "", writes_field(key, "name"), key);
  }
  return out;
}

}  // namespace

std::string writes_text(const json& page, const std::string& format) {
  if (format == "csv") return writes_csv(page);
  const auto period = writes_period(page);
  std::string out;
  if (page.at("total").is_null()) {
    out = fmt::format("No writes were sampled from {} UTC.\n", period);
  } else {
    const auto& before = page.at("before");
    out = fmt::format("Averages from {} UTC{}.\n", period,
                      before.is_object() ? "; before: " + writes_period(before) : "");
    if (page.at("summary").is_string()) out += writes_field(page, "summary") + "\n";
    if (const auto under = writes_field(page, "under"); !under.empty() && page.at("groups").empty())
      out += fmt::format("The samples have no writes under {}.\n", under);
    out += fmt::format("\n{}\n{}\n{}", writes_table(page), writes_field(page, "note"),
                       write_gaps_text(page.at("gaps")));
  }
  if (page.at("problem").is_string())
    out += fmt::format("Writes are not being sampled now: {}.\n", writes_field(page, "problem"));
  return out + other_load_text(page.at("other_load"));
}

}  // namespace etcdmon::cli
