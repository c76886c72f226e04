// backup/testing/stored_folder.hpp: a test with a directory of backups.
#pragma once

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <utility>

#include "backup/archive.hpp"
#include "backup/testing/records.hpp"
#include "os/testing/folder.hpp"

namespace etcdmon::backup::test {

class InStoredFolder : public os::InFolder {
 protected:
  static constexpr std::uint64_t kBackupBytes = 1'000;

  /// Verified ones, an hour apart, from "0h.db" on.
  void store_backups(int count) const {
    std::filesystem::create_directories(folder_ / "prod");
    for (int hours = 0; hours < count; ++hours) {
      auto backup = record(hours, Verification::State::kRestored);
      backup.bytes = kBackupBytes;
      std::ofstream(folder_ / "prod" / backup.name) << std::string(kBackupBytes, 'x');
      std::ofstream(folder_ / "prod" / (backup.name + ".json")) << to_json_text(backup);
    }
  }

  /// As a new process would. It replaces the last one.
  Archive& open_with(BackupSettings settings) {
    settings.directory = folder_.string();
    archive_.reset();
    job_.emplace(
        Job::Options{.settings = std::move(settings),
                     .cluster = "prod",
                     .warn = [this](const std::string& text) { warnings_ += text + "\n"; }});
    return archive_.emplace(Archive::open(*job_).value());
  }

  std::size_t count_backups() { return archive_->list_backups().value().size(); }

  std::string warnings_;

 private:
  std::optional<Job> job_;
  std::optional<Archive> archive_;
};

}  // namespace etcdmon::backup::test
