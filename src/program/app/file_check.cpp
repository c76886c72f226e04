#include "app/file_check.hpp"

#include <cstdlib>
#include <utility>

#include <fmt/format.h>

#include "app/settings_check.hpp"
#include "base/service_copy.hpp"
#include "config/describe.hpp"

namespace etcdmon::app {

namespace {

// Secrets are not among these options: a dump has their values under the name without "_file".
void add_file_options(const config::Node& node, std::set<std::string>& files) {
  if (node.key.ends_with("_file") && !node.text.empty()) files.insert(node.text);
  for (const auto& child : node.children) add_file_options(child, files);
}

std::string problems_of_originals() {
  const char* const directory = std::getenv("RUNTIME_DIRECTORY");
  if (directory == nullptr) return {};
  return config::read_file(fmt::format("{}/{}", directory, kFileProblems)).value_or("");
}

}  // namespace

std::set<std::string> files_of(const Loaded& loaded) {
  std::set<std::string> files(loaded.files.begin(), loaded.files.end());
  add_file_options(config::dump(loaded.settings), files);
  return files;
}

std::optional<config::Issue> empty_file_issue(const Loaded& loaded) {
  if (!loaded.is_file_empty || !loaded.has_default_endpoint) return std::nullopt;
  return config::Issue{
      {loaded.config_file, 0},
      {},
      "the file is empty: restore its settings, or write {} to run with the defaults"};
}

FileCheck::FileCheck(LoadRequest request, const Loaded& running)
    : request_(std::move(request)),
      file_with_settings_(running.is_file_empty ? std::string() : running.config_file),
      files_(files_of(running)) {}

Loaded FileCheck::load() const {
  auto loaded = load_and_check(request_);
  if (file_with_settings_.empty()) return loaded;
  // Only ./config.yaml can be missing without an issue.
  const bool is_missing = loaded.config_file.empty() && loaded.issues.empty();
  if (loaded.is_file_empty || is_missing) {
    loaded.issues = {
        {{file_with_settings_, 0}, {}, is_missing ? "the file is missing" : "the file is empty"}};
  }
  return loaded;
}

std::string FileCheck::problems() {
  decltype(statuses_) statuses;
  for (const auto& file : files_) {
    auto& known = statuses[file];
    if (const auto status = os::file_status(readable_path(file))) known = *status;
    if (statuses_.empty() && known && !known->is_regular && file != "/dev/null") has_pipe_ = true;
  }
  // The first check loads them too, since a file may have changed after the monitor read it.
  const bool has_changed = statuses != statuses_;
  statuses_ = std::move(statuses);
  // New permissions may solve an issue without a change of the status.
  if (!has_pipe_ && (has_changed || !issues_.empty())) issues_ = config::to_string(load().issues);
  return issues_.empty() ? problems_of_originals() : issues_;
}

}  // namespace etcdmon::app
