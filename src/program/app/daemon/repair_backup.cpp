#include "app/daemon/repair_backup.hpp"

#include <chrono>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "app/cluster_options.hpp"
#include "app/daemon/backups.hpp"
#include "archiver/backup_command.hpp"
#include "base/units.hpp"

namespace etcdmon::app {

namespace {

// A full database refuses all writes meanwhile.
constexpr std::chrono::seconds kMaxBackup{30};
constexpr std::uint64_t kBytesPerSecond = 50'000'000;

// Empty: there is none.
std::string find_backup_with(const Backups& backups, const std::string& cluster,
                             std::int64_t revision) {
  const auto page =
      nlohmann::json::parse(backups.page(cluster, SystemClock{}.now().wall), nullptr, false);
  if (!page.is_object()) return {};
  for (const auto& backup : page.value("backups", nlohmann::json::array()))
    if (backup.value("revision", std::int64_t{0}) >= revision &&
        backup.at("verification").value("state", "") != "failed")
      return backup.value("name", "");
  return {};
}

Task<Result<archiver::BackupOutput>> run_backup(Executor executor, archiver::BackupInput input,
                                                std::chrono::seconds limit) {
  auto child = archiver::start_backup_command(executor, {"now", "--no-verify"});
  if (!child) co_return child.error();
  const auto deadline = std::chrono::steady_clock::now() + limit;
  auto output =
      co_await archiver::finish_backup_command(*std::move(child), std::move(input), deadline);
  if (!output && output.error().code == ErrorCode::kDeadlineExceeded)
    output.error().message = fmt::format("it took longer than {}", human_duration(limit));
  co_return output;
}

}  // namespace

Task<std::string> back_up_for_repair(RepairBackup request) {
  constexpr std::string_view kNone = "No backup was taken before the history was deleted: {}.";
  if (!request.settings.backup.is_configured())
    co_return fmt::format(kNone, "`backup` is not configured");
  const auto existing = find_backup_with(request.backups, request.cluster, request.revision);
  if (!existing.empty())
    co_return fmt::format("Backup {} already contains all the data.", existing);
  const std::chrono::seconds limit =
      kMaxBackup + std::chrono::seconds(request.db_size / kBytesPerSecond);
  // Writes may be failing meanwhile, and the limit has no time for compression.
  auto settings = request.settings;
  settings.backup.compression = backup::CompressionFormat::kNone;
  auto configuration = child_configuration(settings, request.cluster);
  if (!configuration) co_return fmt::format(kNone, configuration.error().message);
  archiver::BackupInput input{.cluster = request.cluster,
                              .configuration = *std::move(configuration)};
  const auto output = co_await run_backup(request.executor, std::move(input), limit);
  if (!output) co_return fmt::format(kNone, output.error().message);
  std::string text = "A backup was taken before the history was deleted.";
  for (const auto& warning : output->warnings)
    text += fmt::format(" Warning: {}{}", warning, warning.ends_with('.') ? "" : ".");
  co_return text;
}

}  // namespace etcdmon::app
