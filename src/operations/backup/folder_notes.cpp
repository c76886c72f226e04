#include "backup/folder_notes.hpp"

#include <algorithm>
#include <span>
#include <sstream>
#include <string_view>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable_text.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::string_view kDeletedNote = "meta/deleted";
constexpr std::size_t kMaxNotedDeletions = 100;

Result<std::string> read_folder_note(Archive& archive, std::string_view name) {
  return archive.wait(archive.files().get(std::string(name)));
}

Error unknown_retention(const Archive& archive, const Error& error) {
  return {error.code,
          printable_line(fmt::format("the retention in {}/{} cannot be used: {}",
                                     archive.location(), kRetentionNote, error.message))};
}

Result<RetentionValues> read_retention(Archive& archive) {
  const auto text = read_folder_note(archive, kRetentionNote);
  if (!text && text.error().code == ErrorCode::kNotFound) return RetentionValues();
  auto values = text ? parse_retention(*text) : text.error();
  if (!values) return unknown_retention(archive, values.error());
  return values;
}

// Those of `values` whose keys `others` lacks.
RetentionValues without_keys_of(const RetentionValues& others, RetentionValues values) {
  std::erase_if(values, [&others](const auto& each) { return others.contains(each.first); });
  return values;
}

// Returns all values that now apply.
Result<RetentionValues> apply_retention(Archive& archive, RetentionValues stated,
                                        const RetentionValues& recorded) {
  const auto settings = with_recorded_retention(archive.job().given_settings(), recorded);
  if (!settings) return unknown_retention(archive, settings.error());
  archive.job().use_retention(*settings);
  stated.insert(recorded.begin(), recorded.end());
  return stated;
}

std::vector<std::string> noted_deletions(Archive& archive) {
  std::vector<std::string> names;
  std::istringstream lines(read_folder_note(archive, kDeletedNote).value_or(""));
  for (std::string line; std::getline(lines, line);) names.push_back(line);
  return names;
}

}  // namespace

Result<RetentionValues> use_recorded_retention(Archive& archive) {
  const auto stated = stated_retention(archive.job().given_settings());
  ETCDMON_TRY(const auto recorded, read_retention(archive));
  if (auto all = apply_retention(archive, stated, recorded); !all) return all;
  return without_keys_of(stated, recorded);
}

Result<RetentionValues> settle_retention(Archive& archive) {
  const auto& job = archive.job();
  const auto stated = stated_retention(job.given_settings());
  ETCDMON_TRY(const auto recorded, read_retention(archive));
  ETCDMON_TRY(const auto all, apply_retention(archive, stated, recorded));
  if (all != recorded) {
    const auto written =
        archive.wait(archive.files().put(std::string(kRetentionNote), to_yaml_text(all)));
    if (!written) {
      job.warn("the retention cannot be recorded: " + written.error().message);
    } else if (!recorded.empty()) {
      job.warn(fmt::format("the retention of {} is now {{{}}}; it was {{{}}}", archive.location(),
                           describe_retention(all), printable_line(describe_retention(recorded))));
    }
  }
  return without_keys_of(stated, recorded);
}

void note_deleted_backup(Archive& archive, const std::string& name) {
  auto names = noted_deletions(archive);
  names.push_back(name);
  const auto newest = std::span(names).last(std::min(names.size(), kMaxNotedDeletions));
  std::ignore = archive.wait(
      archive.files().put(std::string(kDeletedNote), fmt::format("{}\n", fmt::join(newest, "\n"))));
}

std::set<std::string> read_deleted_backups(Archive& archive) {
  const auto names = noted_deletions(archive);
  return {names.begin(), names.end()};
}

}  // namespace etcdmon::backup
