#include "backup/page.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "backup/data_loss.hpp"
#include "backup/summary.hpp"

namespace etcdmon::backup {

namespace {

nlohmann::json text_or_null(const std::string& text) {
  return text.empty() ? nlohmann::json() : nlohmann::json(text);
}

nlohmann::json seconds_of(const std::optional<Duration>& time) {
  return time ? nlohmann::json(std::chrono::duration<double>(*time).count()) : nlohmann::json();
}

nlohmann::json commands_or_null(const std::optional<PointInTimeCommands>& commands) {
  if (!commands) return nullptr;
  return {{"get", commands->get}, {"revert", commands->revert}, {"restore", commands->restore}};
}

nlohmann::json volume_or_null(const std::optional<Volume>& volume) {
  if (!volume) return nullptr;
  return {{"directory", volume->directory},
          {"capacity_bytes", volume->disk.capacity},
          {"free_bytes", volume->disk.available},
          {"largest_database_bytes", volume->largest_database},
          {"receives_snapshots", volume->receives_snapshots},
          {"has_kubelet", volume->disk.has_kubelet},
          {"keeps_deleted", volume->keeps_deleted}};
}

nlohmann::json watched_or_null(const std::optional<WatchedBackups>& watched) {
  if (!watched) return nullptr;
  const auto& newest = watched->newest;
  return {{"directory", watched->directory},
          {"scanned", watched->is_scanned},
          {"file", text_or_null(newest.source)},
          {"taken_at", newest.last ? nlohmann::json(to_rfc3339(*newest.last)) : nlohmann::json()},
          {"trouble", text_or_null(newest.trouble)},
          {"unread", text_or_null(newest.unread)}};
}

// Until the first write, the change log has no segment, and so it covers no time.
bool is_unchanged_since_backup(const BackupsPage& page) {
  const auto& log = page.changes;
  if (log.state != CaptureState::kCapturing || log.lag != Duration(0) || log.open_gap) return false;
  const auto last = summarize(page.backups, {}).last;
  return std::ranges::any_of(page.backups, [&](const BackupRecord& backup) {
    return backup.taken_at == last && backup.revision == log.revision;
  });
}

}  // namespace

std::optional<Duration> recovery_point(const std::vector<BackupRecord>& backups, WallTime now) {
  const auto last = summarize(backups, {}).last;
  if (!last || is_from_future(*last, now)) return std::nullopt;
  return std::max(Duration(0), now - *last);
}

std::optional<Duration> recovery_point(const BackupsPage& page, WallTime now) {
  const auto point = recovery_point(page.backups, now);
  const auto& log = page.changes;
  if (point && log.covered.empty() && is_unchanged_since_backup(page)) return Duration(0);
  if (!point || log.covered.empty() || log.covered.back().proof == "failed") return point;
  const auto until = log.covered.back().until;
  if (is_from_future(until, now)) return point;
  // Only a running capture knows that nothing was written since its last segment.
  const auto lag = log.lag && !log.open_gap ? *log.lag : std::max(Duration(0), now - until);
  return std::min(*point, lag);
}

std::string to_json_text(const BackupsPage& page, WallTime now) {
  auto backups = nlohmann::json::array();
  const auto losses = find_losses(page.backups);
  for (const auto& backup : page.backups) {
    auto& item = backups.emplace_back(nlohmann::json::parse(to_json_text(backup)));
    const auto loss = std::ranges::find(losses, backup.name, &DataLoss::backup);
    if (loss != losses.end()) item["loss_after"] = loss->what;
  }
  nlohmann::json value = {
      {"cluster", page.cluster},
      {"location", text_or_null(page.location)},
      {"rpo_seconds", seconds_of(recovery_point(page, now))},
      {"rto_seconds", seconds_of(summarize(page.backups, {}).restore_time)},
      {"next", page.next ? nlohmann::json(to_rfc3339(*page.next)) : nlohmann::json()},
      {"activity", text_or_null(page.activity)},
      {"last_error", text_or_null(page.last_error)},
      {"restore_command", text_or_null(page.restore_command)},
      {"point_in_time_commands", commands_or_null(page.point_in_time_commands)},
      {"watched", watched_or_null(page.watched)},
      {"changes", nlohmann::json::parse(to_json_text(page.changes))},
      {"disk", volume_or_null(page.volume)},
      {"deleted", page.deleted},
      {"unread", text_or_null(page.unread)},
      {"recorded_retention", nlohmann::json::object()},
      {"backups", backups}};
  for (const auto& [key, limit] : page.recorded_retention)
    value["recorded_retention"][std::string(key)] = limit;
  return value.dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace etcdmon::backup
