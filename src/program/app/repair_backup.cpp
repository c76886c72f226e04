#include "app/repair_backup.hpp"

#include <chrono>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "app/cluster_options.hpp"
#include "archiver/backup_command.hpp"
#include "base/units.hpp"

namespace etcdmon::app {

namespace {

// A full database refuses all writes meanwhile.
constexpr std::chrono::seconds kMaxBackup{30};
constexpr std::uint64_t kBytesPerSecond = 50'000'000;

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

Task<std::string> back_up_for_repair(Executor executor, Settings settings, std::string cluster,
                                     std::uint64_t db_size) {
  constexpr std::string_view kNone = "No backup was taken before the history was deleted: {}.";
  if (!settings.backup.is_configured()) co_return fmt::format(kNone, "`backup` is not configured");
  const std::chrono::seconds limit = kMaxBackup + std::chrono::seconds(db_size / kBytesPerSecond);
  // Writes may be failing meanwhile, and the limit has no time for compression.
  settings.backup.compression = backup::CompressionFormat::kNone;
  auto configuration = child_configuration(settings, cluster);
  if (!configuration) co_return fmt::format(kNone, configuration.error().message);
  archiver::BackupInput input{.cluster = std::move(cluster),
                              .configuration = *std::move(configuration)};
  const auto output = co_await run_backup(std::move(executor), std::move(input), limit);
  if (!output) co_return fmt::format(kNone, output.error().message);
  std::string text = "A backup was taken before the history was deleted.";
  for (const auto& warning : output->warnings)
    text += fmt::format(" Warning: {}{}", warning, warning.ends_with('.') ? "" : ".");
  co_return text;
}

}  // namespace etcdmon::app
