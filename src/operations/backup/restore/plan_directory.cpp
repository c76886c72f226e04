#include "backup/restore/plan_directory.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

namespace etcdmon::backup {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kEarlierPlan = "earlier-plan-";

bool is_script_or_snapshot(const std::string& name) {
  return name.ends_with(".sh") || name.find(".db") != std::string::npos;
}

// Without the plans that were set aside.
std::vector<std::string> names_in(const fs::path& directory, std::error_code& failure) {
  std::vector<std::string> names;
  for (const auto& entry : fs::directory_iterator(directory, failure)) {
    auto name = entry.path().filename().string();
    if (!name.starts_with(kEarlierPlan)) names.push_back(std::move(name));
  }
  return names;
}

std::error_code move_plan(const fs::path& from, const fs::path& to) {
  std::error_code failure;
  for (const auto& name : names_in(from, failure))
    if (!failure) fs::rename(from / name, to / name, failure);
  return failure;
}

std::string_view why_in_use(PlanProgress progress) {
  switch (progress) {
    case PlanProgress::kPrepared:
      return "Its plan was prepared earlier, and lacks any newer data. To restore the newest data, "
             "specify a new directory";
    case PlanProgress::kSwitching:
      return "Its scripts were interrupted after they had begun to stop members. Run the same "
             "script again to finish, or specify a new directory";
    case PlanProgress::kRestored:
      return "Its restore is finished, and its scripts are the only way back. Specify a new "
             "directory";
    default:
      return "Specify a new one";
  }
}

}  // namespace

PlanProgress read_plan_progress(const fs::path& directory) {
  using enum PlanProgress;
  std::error_code failure;
  if (!fs::exists(directory, failure)) return kNoPlan;
  const auto names = names_in(directory, failure);
  if (failure) return kOtherFiles;
  if (names.empty()) return kNoPlan;
  const auto has = [&names](std::string_view name) { return std::ranges::count(names, name) > 0; };
  const bool has_scripts =
      (has("restore.sh") && has("rollback.sh")) || (has("rehearse.sh") && has("clean-up.sh"));
  if (!has_scripts) return kOtherFiles;
  if (has(".switching") && !has(".rolled-back"))
    return has(".verified") && !has(".rolling-back") ? kRestored : kSwitching;
  const bool has_only_plan = std::ranges::all_of(names, [](const std::string& name) {
    return name.starts_with('.') || is_script_or_snapshot(name);
  });
  if (!has_only_plan) return kOtherFiles;
  if (has(".rolling-back")) return kUndone;
  return has(".seconds") ? kPrepared : kNotRun;
}

bool takes_new_plan(PlanProgress progress) {
  using enum PlanProgress;
  return progress == kNoPlan || progress == kNotRun || progress == kUndone;
}

Result<fs::path> set_earlier_plan_aside(const fs::path& directory, WallTime now) {
  const auto progress = read_plan_progress(directory);
  if (!takes_new_plan(progress)) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("--scripts: {} is not an empty directory. {}", directory.string(),
                             why_in_use(progress))};
  }
  if (progress == PlanProgress::kNoPlan) return fs::path();
  auto name = std::string(kEarlierPlan) + to_rfc3339(now);
  std::erase(name, ':');
  auto aside = directory / name;
  std::error_code failure;
  if (!fs::create_directory(aside, failure) && !failure)
    failure = std::make_error_code(std::errc::file_exists);
  if (!failure) failure = move_plan(directory, aside);
  if (!failure) return aside;
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("--scripts: cannot move the earlier plan to {}: {}. Specify a new "
                           "directory",
                           aside.string(), failure.message())};
}

void remove_unfinished_plan(const fs::path& directory, const fs::path& earlier) {
  std::error_code ignored;
  for (const auto& name : names_in(directory, ignored))
    if (is_script_or_snapshot(name) && fs::is_regular_file(directory / name, ignored))
      fs::remove(directory / name, ignored);
  if (!earlier.empty() && !move_plan(earlier, directory)) fs::remove(earlier, ignored);
}

}  // namespace etcdmon::backup
