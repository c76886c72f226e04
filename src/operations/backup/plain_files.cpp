#include "backup/plain_files.hpp"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::array<std::string_view, 3> kPlainStates{"untested_key", "in_progress", "failed"};

struct PlainFilesFormat {
  using Json = nlohmann::json;

  static void fields(PlainFiles& files, auto& field) {
    field("unencrypted_backups", files.backups);
    field("unencrypted_segments", files.segments);
    field.only_if(!files.empty(), "state", files.state,
                  stored::Names<PlainFiles::State>{.names = kPlainStates,
                                                   .unknown = PlainFiles::State::kFailed});
    field.sparse("why", files.why);
  }
};

}  // namespace

bool can_test_key(const BackupRecord& backup, const EncryptionSettings& encryption) {
  const auto is_configured = [&encryption](const std::string& recipient) {
    return std::ranges::count(encryption.recipients, recipient) > 0;
  };
  return backup.encryption && !backup.is_damaged() &&
         std::ranges::all_of(backup.encryption->recipients, is_configured);
}

bool is_key_tested(const std::vector<BackupRecord>& backups, const EncryptionSettings& encryption) {
  return std::ranges::any_of(backups, [&encryption](const BackupRecord& backup) {
    return can_test_key(backup, encryption) && backup.encryption->decrypted_at;
  });
}

std::string to_json_text(const PlainFiles& files) {
  return stored::to_text<PlainFilesFormat>(files);
}

Result<PlainFiles> parse_plain_files(std::string_view text) {
  return stored::parse<PlainFilesFormat, PlainFiles>(
      text, {ErrorCode::kInternal, "unexpected output from `backup encrypt`: ", Cause::kLocal});
}

}  // namespace etcdmon::backup
