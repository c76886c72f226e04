#include "backup/settings.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

namespace etcdmon::backup {

using config::field;
using config::Schema;
using namespace std::chrono_literals;

namespace {

config::ValueError path_error(const std::string& text) {
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-/";
  if (text.find_first_not_of(kAllowed) == std::string::npos) return std::nullopt;
  return fmt::format("\"{}\" may contain only letters, digits, dots, dashes, underscores and /",
                     text);
}

config::ValueError recipient_error(const std::string& key) {
  if (key.starts_with("AGE-SECRET-KEY-"))
    return "this is a secret key; use the public key, which begins with age1";
  if (key.starts_with("age1") || key.starts_with("ssh-ed25519 ") || key.starts_with("ssh-rsa "))
    return std::nullopt;
  return fmt::format("\"{}\" is not a public key: it must begin with age1, ssh-ed25519 or ssh-rsa",
                     key);
}

std::vector<config::ValidationError> retention_errors(const BackupSettings& settings) {
  const auto days = settings.keep_daily.value_or(0);
  const auto weeks = settings.keep_weekly.value_or(0);
  std::vector<config::ValidationError> errors;
  if (days + weeks > 0 && settings.keep_count <= days + weeks) {
    errors.push_back(
        {"keep_count", fmt::format("is {}, but includes {} daily and {} weekly backups: set it to "
                                   "more than {}",
                                   settings.keep_count, days, weeks, days + weeks)});
  }
  const auto reach =
      std::max(std::chrono::days(days), std::chrono::days(std::chrono::weeks(weeks)));
  if (settings.keep_for > 0h && settings.keep_for < reach) {
    errors.push_back(
        {"keep_for", fmt::format("would delete daily or weekly backups: set it to at least {}d, "
                                 "or to 0",
                                 reach.count())});
  }
  return errors;
}

}  // namespace

const Schema& VerifySettings::schema() {
  using T = VerifySettings;
  static const auto kSchema = Schema::of<T>(
      "Backup",
      {field("enabled", &T::enabled,
             "Restore each new backup into a temporary directory, start etcd with it on loopback, "
             "and compare revision, keys and hash."),
       field("repeat_interval", &T::repeat_interval,
             "Interval at which older backups are verified again, one at a time, starting with the "
             "least recently verified. 0: only new backups are verified.")
           .off_or_min(1h)
           .max(365 * 24h),
       field("etcd_dir", &T::etcd_dir,
             "Directories that contain `etcd`, `etcdctl` and `etcdutl` for the clusters' minor "
             "versions. "
             "Directories in PATH are searched too.")
           .flag_named("backup-etcd-dir")});
  return kSchema;
}

const Schema& BucketSettings::schema() {
  using T = BucketSettings;
  static const auto kSchema = Schema::of<T>(
      "Backup",
      {field("bucket", &T::bucket, "Name of the bucket. Empty: `directory` is used.")
           .rule(path_error),
       field("endpoint", &T::endpoint,
             "URL of the service, without the bucket. Empty: the AWS endpoint for the region."),
       field("region", &T::region,
             "Region used to sign requests. Empty: the region in the endpoint, otherwise "
             "AWS_REGION, AWS_DEFAULT_REGION or us-east-1."),
       field("addressing_style", &T::addressing_style,
             "How the bucket is addressed in URLs. path: https://endpoint/bucket; virtual: "
             "https://bucket.endpoint; auto: virtual for AWS, otherwise path."),
       field("prefix", &T::prefix, "Prefix of all object names in the bucket, such as \"etcd/\".")
           .rule(path_error),
       field("access_key", &T::access_key,
             "Access key id. Empty: credentials are looked up as the AWS tools do: from AWS_… "
             "variables, a web identity, the shared credentials file, or the container."),
       field("secret_key", &T::secret_key, "Secret access key.").env_named("BACKUP_S3_SECRET_KEY"),
       field("session_token", &T::session_token, "Session token for temporary credentials.")
           .env_named("BACKUP_S3_SESSION_TOKEN"),
       field(
           "profile", &T::profile,
           "Profile in the shared credentials file. Empty: AWS_PROFILE if set, otherwise default."),
       field("instance_credentials", &T::instance_credentials,
             "Use only the EC2 instance's credentials, from its metadata service. "
             "They are never requested without this option.")});
  return kSchema;
}

const Schema& EncryptionSettings::schema() {
  using T = EncryptionSettings;
  static const auto kSchema = Schema::of<T>(
      "Backup",
      {field("enabled", &T::enabled,
             "Encrypt backups with the program `age` before they are stored. They are verified "
             "first, because the monitor cannot decrypt them later."),
       field("recipients", &T::recipients,
             "age or SSH public keys. Any one of the matching secret keys can decrypt a backup.")
           .rule(recipient_error)});
  return kSchema;
}

std::vector<config::ValidationError> EncryptionSettings::check() const {
  if (enabled && recipients.empty())
    return {{"recipients", "is required: a public key, as printed by `age-keygen`"}};
  if (!enabled && !recipients.empty())
    return {{"enabled", "is false, but there are `recipients`: set it to true, or remove them"}};
  return {};
}

const Schema& OnDeletionSettings::schema() {
  using T = OnDeletionSettings;
  static const auto kSchema = Schema::of<T>(
      "Backup",
      {field("enabled", &T::enabled,
             "Take a backup when many keys, a Kubernetes namespace or a custom resource definition "
             "are deleted, so that the values survive the next compaction. Not set: only if the "
             "change log does not have the deletion."),
       field("max_per_hour", &T::max_per_hour,
             "Maximum number of such backups per cluster and hour. Mass deletions are counted "
             "separately.")
           .min(1)
           .max(60),
       field("keep_count", &T::keep_count,
             "Number of such backups to keep per cluster, in addition to `backup.keep_count`. Mass "
             "deletions are counted separately.")
           .min(1)
           .max(1'000)});
  return kSchema;
}

const Schema& ChangeLogSettings::schema() {
  using T = ChangeLogSettings;
  static const auto kSchema = Schema::of<T>(
      "Backup",
      {field("enabled", &T::enabled,
             "Store every change beside the backups, so that keys and clusters can be restored to "
             "any time. Not set: true, unless `backup.on_deletion.enabled` is false. If it is set "
             "to true, the monitor takes the backups that the log needs even if `backup.interval` "
             "is 0."),
       field("interval", &T::interval,
             "A change is stored within this time. Each interval with changes adds a file.")
           .min(1s)
           .max(1h),
       field("keep_for", &T::keep_for,
             "How long changes are kept, if `max_size` allows it and an earlier backup remains.")
           .min(1h)
           .max(365 * 24h),
       field("max_size", &T::max_size,
             "Room for the changes of each cluster; the oldest are deleted first. 0: twelve times "
             "the largest backup, but at least 256 MB.")});
  return kSchema;
}

const Schema& BackupSettings::schema() {
  using T = BackupSettings;
  static const auto kSchema = Schema::of<T>(
      "Backup",
      {field("directory", &T::directory,
             "Directory for backups, with a subdirectory for each cluster. Empty: no backups are "
             "taken, unless `s3.bucket` is set.")
           .flag_named("backup-directory"),
       field("s3", &T::s3, "A bucket for backups, instead of `directory`."),
       field("scratch_directory", &T::scratch_directory,
             "Local directory for test restores, and for plaintext snapshots before they are "
             "uploaded or encrypted. Needs twice the size of the largest database plus 200 MB, "
             "above `min_free_space`. "
             "Empty: the system's temporary directory, or `storage.directory` if that is not "
             "writable; unencrypted local backups are verified in `directory`."),
       field("min_free_space", &T::min_free_space,
             "Free disk space that backups, the change log, test restores and saved values never "
             "use, so that etcd on the same disk keeps working. 0: the size of the largest "
             "database plus 256 MB."),
       field("interval", &T::interval,
             "Interval between backups of each cluster; 0: only `etcd-monitor backup now` takes "
             "backups.")
           .off_or_min(1min)
           .max(30 * 24h),
       field("keep_count", &T::keep_count,
             "Number of backups to keep per cluster; 0: no limit. The newest good one is never "
             "deleted. Like the other limits of retention, a value that you set is recorded beside "
             "the backups, and then replaces the default.")
           .max(100'000),
       field(
           "keep_for", &T::keep_for,
           "Backups older than this are deleted, except the newest good one; 0: no limit. The "
           "longest gap between backups is not counted, so that a clock jump does not delete any.")
           .off_or_min(1h)
           .max(10 * 365 * 24h),
       field("keep_daily", &T::keep_daily,
             "Number of days for which the first backup is kept, as part of `keep_count`. Not set: "
             "14 if `keep_count` leaves room for 10 more recent backups, otherwise 0.")
           .max(3'650),
       field(
           "keep_weekly", &T::keep_weekly,
           "Number of weeks for which the first backup is kept, as part of `keep_count`. Not set: "
           "4 if `keep_count` leaves room for 10 more recent backups, otherwise 0.")
           .max(520),
       field("compression", &T::compression,
             "zstd or gzip: store backups as NAME.db.zst or NAME.db.gz. zstd is several times "
             "faster, and needs libarchive."),
       field("timeout", &T::timeout,
             "A backup or verification that takes longer than this is stopped and retried later.")
           .min(10s)
           .max(24h),
       field("verify", &T::verify, "Verification of backups by restoring them."),
       field("encryption", &T::encryption, "Encryption of backups."),
       field("on_deletion", &T::on_deletion, "Backups that save deleted values."),
       field("changes", &T::changes, "The change log: all changes between the backups.")});
  return kSchema;
}

Retention BackupSettings::retention() const {
  constexpr std::uint32_t kDays = 14;
  constexpr std::uint32_t kWeeks = 4;
  constexpr std::uint32_t kRecent = 10;
  // Room for the change log takes up to five.
  constexpr std::uint32_t kExtra = 6;
  // A small `keep_count` asks for the newest backups.
  const bool has_room =
      keep_count >= keep_daily.value_or(kDays) + keep_weekly.value_or(kWeeks) + kRecent;
  return {.keep_count = keep_count,
          .keep_for = keep_for,
          .keep_daily = keep_daily.value_or(has_room ? kDays : 0),
          .keep_weekly = keep_weekly.value_or(has_room ? kWeeks : 0),
          .keep_deletions = on_deletion.keep_count,
          .keep_extra = std::min(keep_count, kExtra)};
}

void BackupSettings::take_retention_from(const BackupSettings& other) {
  keep_count = other.keep_count;
  keep_for = other.keep_for;
  keep_daily = other.keep_daily;
  keep_weekly = other.keep_weekly;
  on_deletion.keep_count = other.on_deletion.keep_count;
  changes.keep_for = other.changes.keep_for;
  changes.max_size = other.changes.max_size;
}

std::vector<config::ValidationError> BackupSettings::check() const {
  auto errors = retention_errors(*this);
  if (s3.bucket.empty()) return errors;
  if (!directory.empty()) errors.push_back({"s3.bucket", "set either `directory` or `s3.bucket`"});
  if (s3.access_key.empty() && !s3.secret_key.empty())
    errors.push_back({"s3.access_key", "is required with `secret_key`"});
  if (!s3.access_key.empty() && s3.secret_key.empty())
    errors.push_back({"s3.secret_key", "is required with `access_key`"});
  if (s3.instance_credentials && (!s3.access_key.empty() || !s3.profile.empty()))
    errors.push_back(
        {"s3.instance_credentials", "cannot be combined with `access_key` or `profile`"});
  return errors;
}

}  // namespace etcdmon::backup
