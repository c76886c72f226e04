#include "app/state_directory.hpp"

#include <cstdlib>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>

#include "os/permissions.hpp"
#include "store/known_clusters.hpp"
#include "store/saved_alerts.hpp"

namespace etcdmon::app {

namespace {

constexpr std::string_view kFallbackDirectory = "data";

// These features need state.db or a spool file.
bool needs_directory(const Settings& settings) {
  return settings.storage.type == store::StorageType::kPostgres || settings.api.auth.enabled ||
         !settings.alerts.enabled_channels().empty();
}

bool is_read_only(const std::string& directory) {
  return os::check_writable(directory) == std::errc::read_only_file_system;
}

}  // namespace

std::string default_state_directory() {
  const char* const directory = std::getenv("STATE_DIRECTORY");
  return directory != nullptr ? directory : "";
}

std::string saved_state_path(const Settings& settings) {
  auto directory = settings.storage.directory;
  if (directory.empty()) directory = default_state_directory();
  if (directory.empty() && needs_directory(settings)) directory = kFallbackDirectory;
  return directory.empty() ? directory : (std::filesystem::path(directory) / "state.db").string();
}

Result<std::string> state_directory(const Settings& settings) {
  std::string directory = settings.storage.directory;
  if (directory.empty()) {
    directory = default_state_directory();
    // A container with a read-only root and no volume.
    if (!directory.empty() && is_read_only(directory)) {
      if (!needs_directory(settings)) return std::string();
      return Error{ErrorCode::kPermissionDenied, fmt::format("{} is read-only", directory),
                   Cause::kLocal};
    }
  }
  if (directory.empty() && !needs_directory(settings)) return std::string();
  if (directory.empty()) directory = kFallbackDirectory;
  std::error_code failure;
  std::filesystem::create_directories(directory, failure);
  if (failure) {
    return Error{
        ErrorCode::kPermissionDenied,
        fmt::format("cannot create the directory {} ({}): set storage.directory to one that "
                    "the monitor can write to",
                    directory, failure.message()),
        Cause::kLocal};
  }
  return directory;
}

std::vector<model::Alert> recall_alerts(const Settings& settings) {
  const auto path = saved_state_path(settings);
  return path.empty() ? std::vector<model::Alert>() : store::read_saved_alerts(path);
}

void recall_members(Settings& settings) {
  const auto path = saved_state_path(settings);
  if (path.empty()) return;
  auto saved = store::read_known_clusters(path);
  for (auto& cluster : settings.clusters) {
    auto& known = saved[cluster.name];
    if (known.is_of(cluster.endpoints)) cluster.known = std::move(known);
  }
}

Result<std::string> state_path(const Settings& settings) {
  ETCDMON_TRY(const auto directory, state_directory(settings));
  if (directory.empty()) return std::string(kInMemory);
  return (std::filesystem::path(directory) / "state.db").string();
}

}  // namespace etcdmon::app
