// backup/settings.hpp: options of the backups that the monitor makes.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "backup/retention.hpp"
#include "base/secret.hpp"
#include "base/units.hpp"
#include "config/schema.hpp"

namespace etcdmon::backup {

struct VerifySettings {
  bool enabled = true;
  std::chrono::milliseconds repeat_interval{std::chrono::hours(24)};
  std::vector<std::string> etcd_dir;

  static const config::Schema& schema();
};

/// Where the name of the bucket is in URLs.
enum class AddressingStyle : std::uint8_t {
  kAuto,     ///< kVirtual for AWS, kPath for other services
  kPath,     ///< https://endpoint/bucket
  kVirtual,  ///< https://bucket.endpoint
};

/// An S3-compatible service.
struct BucketSettings {
  std::string bucket;
  std::string endpoint;
  std::string region;
  AddressingStyle addressing_style = AddressingStyle::kAuto;
  std::string prefix;
  std::string access_key;
  Secret secret_key;
  Secret session_token;
  std::string profile;
  bool instance_credentials = false;

  static const config::Schema& schema();
};

struct EncryptionSettings {
  bool enabled = false;
  std::vector<std::string> recipients;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

struct OnDeletionSettings {
  std::optional<bool> enabled;  ///< nullopt: only if the change log does not have the deletion
  std::uint32_t max_per_hour = 4;
  std::uint32_t keep_count = 6;

  static const config::Schema& schema();
};

struct ChangeLogSettings {
  std::optional<bool> enabled;  ///< see BackupSettings::logs_changes()
  std::chrono::milliseconds interval{std::chrono::minutes(1)};
  std::chrono::milliseconds keep_for{std::chrono::hours(7 * 24)};
  Bytes max_size{};  ///< 0: see room_for_changes()

  static const config::Schema& schema();
};

/// The keys below `backup` that decide what expires. They are recorded beside the backups: see
/// backup/recorded_retention.hpp.
inline constexpr std::array<std::string_view, 7> kRetentionKeys{
    "keep_count",       "keep_for",        "keep_daily", "keep_weekly", "on_deletion.keep_count",
    "changes.keep_for", "changes.max_size"};

struct BackupSettings {
  std::string directory;
  BucketSettings s3;
  std::string scratch_directory;
  Bytes min_free_space{};  ///< 0: see reserved_space()
  std::chrono::milliseconds interval{std::chrono::hours(6)};
  std::uint32_t keep_count = 28;
  std::chrono::milliseconds keep_for{std::chrono::hours(30 * 24)};
  std::optional<std::uint32_t> keep_daily;
  std::optional<std::uint32_t> keep_weekly;
  CompressionFormat compression = CompressionFormat::kNone;
  std::chrono::milliseconds timeout{std::chrono::hours(1)};
  VerifySettings verify;
  EncryptionSettings encryption;
  OnDeletionSettings on_deletion;
  ChangeLogSettings changes;
  /// Those of kRetentionKeys that the user has set, perhaps to their default value.
  std::set<std::string_view> stated_keys{};

  /// Whether there is a place for backups.
  bool is_configured() const { return !directory.empty() || !s3.bucket.empty(); }
  /// Whoever has turned off backups on deletion has not planned room for the change log.
  bool logs_changes() const {
    return is_configured() && changes.enabled.value_or(on_deletion.enabled.value_or(true));
  }
  Retention retention() const;
  /// Copies the values of kRetentionKeys, and touches nothing else.
  void take_retention_from(const BackupSettings& other);

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

}  // namespace etcdmon::backup

template <>
struct etcdmon::config::EnumNames<etcdmon::backup::AddressingStyle> {
  using Style = etcdmon::backup::AddressingStyle;
  static constexpr std::array kNames{
      std::pair<std::string_view, Style>{"auto", Style::kAuto},
      std::pair<std::string_view, Style>{"path", Style::kPath},
      std::pair<std::string_view, Style>{"virtual", Style::kVirtual}};
};

template <>
struct etcdmon::config::EnumNames<etcdmon::backup::CompressionFormat> {
  using Format = etcdmon::backup::CompressionFormat;
  static constexpr std::array kNames{std::pair<std::string_view, Format>{"none", Format::kNone},
                                     std::pair<std::string_view, Format>{"gzip", Format::kGzip},
                                     std::pair<std::string_view, Format>{"zstd", Format::kZstd}};
};
