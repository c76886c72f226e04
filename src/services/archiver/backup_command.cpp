#include "archiver/backup_command.hpp"

#include <chrono>
#include <cstddef>
#include <sstream>
#include <utility>

#include <nlohmann/json.hpp>

#include "async/timeout.hpp"
#include "async/when_all.hpp"
#include "os/process.hpp"
#include "os/signals.hpp"

namespace etcdmon::archiver {

namespace {

constexpr std::chrono::milliseconds kEndGrace{1'500};
constexpr std::size_t kMaxOutput = 64U << 20U;  // about 40,000 backups

std::vector<std::string> messages_in(const std::string& text, const std::string& cluster) {
  std::vector<std::string> messages;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    line = without_prefixes(std::move(line), cluster);
    if (!line.empty()) messages.push_back(line);
  }
  return messages;
}

Task<std::string> read_output(async::Subprocess& child, async::Subprocess::Output from) {
  auto text = co_await child.read_to_end(from, kMaxOutput);
  co_return text ? *std::move(text) : std::string();
}

}  // namespace

Duration time_limit_of(std::string_view subcommand, const backup::BackupSettings& settings) {
  // The child applies `backup.timeout` itself, to each step: an encrypted backup is received,
  // verified, encrypted and stored.
  const bool encrypts =
      settings.encryption.enabled && (subcommand == "now" || subcommand == "encrypt");
  const Duration extra = std::chrono::minutes(subcommand == "encrypt" ? 2 : 1);
  return (encrypts ? 4 : 1) * Duration(settings.timeout) + extra;
}

std::string without_prefixes(std::string line, const std::string& cluster) {
  for (const auto& prefix : {std::string("etcd-monitor backup: "), cluster + ": "})
    if (line.starts_with(prefix)) line.erase(0, prefix.size());
  return line;
}

Result<std::shared_ptr<async::Subprocess>> start_backup_command(
    Executor executor, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), {os::running_program(), "backup"});
  arguments.insert(arguments.end(), {"--config=/dev/stdin", "-w=json"});
  async::Subprocess::Options options{
      .argv = std::move(arguments),
      .unset = {"ETCD_MONITOR_*"},
      .in = async::Stdio::pipe(),
      .out = async::Stdio::pipe(),
      .err = async::Stdio::pipe(),
      // Ctrl-C at the monitor's terminal must not reach the child, which the monitor ends.
      .own_group = true};
  ETCDMON_TRY(auto child, async::Subprocess::start(executor, std::move(options)));
  return std::make_shared<async::Subprocess>(std::move(child));
}

Task<Result<BackupOutput>> finish_backup_command(std::shared_ptr<async::Subprocess> child,
                                                 BackupInput input, Deadline deadline) {
  // If the child does not read its input, its exit code and its messages say why.
  (void)co_await child->write(std::move(input.configuration));
  child->close_input();
  std::vector<Task<std::string>> readers;
  readers.push_back(read_output(*child, async::Subprocess::Output::kOut));
  readers.push_back(read_output(*child, async::Subprocess::Output::kErr));
  auto all = async::when_all(std::move(readers));
  auto texts = co_await async::with_deadline(std::move(all), deadline);
  if (!texts) (void)child->signal(os::kSigTerm);
  const auto status = co_await child->stop(kEndGrace, 0);
  if (!texts) co_return Error{ErrorCode::kDeadlineExceeded, "the backup timed out"};
  auto messages = messages_in((*texts)[1], input.cluster);
  if (status.ok()) co_return BackupOutput{std::move((*texts)[0]), std::move(messages)};
  co_return Error{ErrorCode::kUnavailable, messages.empty() ? to_string(status) : messages.back()};
}

Result<std::vector<backup::BackupRecord>> records_in(const std::string& page) {
  const auto json = nlohmann::json::parse(page, nullptr, false);
  if (!json.is_object() || !json.contains("backups"))
    return Error{ErrorCode::kInternal, "unexpected output from `backup list`"};
  std::vector<backup::BackupRecord> records;
  for (const auto& item : json["backups"]) {
    ETCDMON_TRY(auto record, backup::parse_record(item.dump()));
    records.push_back(std::move(record));
  }
  return records;
}

backup::RetentionValues recorded_retention_in(const std::string& text) {
  const auto recorded = nlohmann::json::parse(text).value("recorded_retention", nlohmann::json());
  backup::RetentionValues values;
  for (const auto key : backup::kRetentionKeys) {
    const auto value = recorded.find(std::string(key));
    if (value != recorded.end() && value->is_string()) values[key] = value->get<std::string>();
  }
  return values;
}

void read_storage_facts(const std::string& text, backup::BackupsPage& page) {
  const auto json = nlohmann::json::parse(text);
  const auto earlier = std::exchange(page.location, json.value("location", std::string()));
  // While a backup is running, the free space is unknown, and the last figures stay.
  if (page.location != earlier) page.volume.reset();
  if (const auto disk = json.value("disk", nlohmann::json()); disk.is_object()) {
    const auto bytes = [&disk](const char* key) { return disk.value(key, std::uint64_t{0}); };
    page.volume = backup::Volume{
        .directory = disk.value("directory", std::string()),
        .disk = {bytes("capacity_bytes"), bytes("free_bytes"), disk.value("has_kubelet", false)},
        .largest_database = bytes("largest_database_bytes"),
        .receives_snapshots = disk.value("receives_snapshots", true),
        .keeps_deleted = disk.value("keeps_deleted", false)};
  }
  page.deleted = json.value("deleted", std::set<std::string>());
  page.recorded_retention = recorded_retention_in(text);
  const auto unread = json.value("unread", nlohmann::json());
  page.unread = unread.is_string() ? unread.get<std::string>() : std::string();
  page.changes = backup::parse_change_log_status(json.value("changes", nlohmann::json()).dump())
                     .value_or(backup::ChangeLogStatus());
}

}  // namespace etcdmon::archiver
