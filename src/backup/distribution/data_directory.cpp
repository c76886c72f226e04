#include "backup/distribution/data_directory.hpp"

#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

std::string DataDirectory::path(std::string_view name) const {
  return shell_word(prefix_ + std::string(name));
}

std::string DataDirectory::is_prepared() const {
  return fmt::format("[ -d {} ]", prepared());
}

std::string DataDirectory::is_switched() const {
  return fmt::format("[ -d {0} ] && [ ! -e {0}/member ]", prepared());
}

std::string DataDirectory::has_nothing_to_undo() const {
  return fmt::format("[ ! -e {} ]", old_data());
}

std::string DataDirectory::require_unused() const {
  return require(fmt::format("[ ! -e {} ] && [ ! -e {} ]", old_data(), discarded_data()),
                 "This plan was already used here. Run restore-plan again.");
}

// A full disk would stop the etcd that still runs.
std::string DataDirectory::require_space(std::uint64_t snapshot_bytes) const {
  constexpr std::uint64_t kLogBytes = 128'000'000;  // two files of the write-ahead log
  const auto needed = snapshot_bytes + kLogBytes;
  return require(
      fmt::format("df -Pk {} | awk 'NR == 2 {{ exit $4 < {} }}'", path("."), needed / 1024),
      fmt::format("The data directory needs {} of free space.", human_bytes(needed)));
}

std::string DataDirectory::require_prepared() const {
  return require(is_prepared(), "The new data has not been prepared for this member.");
}

std::string DataDirectory::require_switched() const {
  return require(is_switched(), "This member was not switched to the new data.");
}

// Members without data would start a new, empty cluster.
std::string DataDirectory::require_old_data() const {
  return require(
      fmt::format("[ -d {} ] || [ -d {} ] || {{ [ -d {}/member ] && [ -d {} ]; }}", old_data(),
                  discarded_data(), prepared(), member()),
      fmt::format("This member has no data from before the restore, so a rollback is not possible. "
                  "To use the old data of another member, pass its member.before-{}/snap/db to "
                  "restore-plan.",
                  token_));
}

std::vector<std::string> DataDirectory::switch_data() const {
  return {fmt::format("[ ! -d {0}/member ] || [ ! -e {1} ] || mv -T {1} {2}", prepared(), member(),
                      old_data()),
          fmt::format("[ ! -d {0}/member ] || mv -T {0}/member {1}", prepared(), member())};
}

std::vector<std::string> DataDirectory::roll_back() const {
  return {fmt::format("{0} || [ ! -e {1} ] || mv -T {1} {2}", has_nothing_to_undo(), member(),
                      discarded_data()),
          fmt::format("{} || mv -T {} {}", has_nothing_to_undo(), old_data(), member())};
}

std::string DataDirectory::about_switch() const {
  return fmt::format("The old data stays in {}.", old_data());
}

std::string DataDirectory::about_rollback() const {
  return fmt::format("All changes since the restore are discarded. A copy remains in {}.",
                     discarded_data());
}

}  // namespace etcdmon::backup
