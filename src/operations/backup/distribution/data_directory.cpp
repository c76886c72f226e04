#include "backup/distribution/data_directory.hpp"

#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::string_view kTokenFile = "member/restored-by";

std::string replace_wal(const std::string& replacement, const std::string& kept_as) {
  return fmt::format(
      R"([ ! -d {0} ] || {{ {{ [ ! -e "$wal" ] || mv -T "$wal" {1}; }} && mv -T {0} "$wal"; }})",
      replacement, kept_as);
}

}  // namespace

std::string DataDirectory::path(std::string_view name) const {
  return shell_word(work_ + std::string(name));
}

std::string DataDirectory::wal(std::string_view state) const {
  return fmt::format(R"("$wal.{}{}")", state, token_);
}

void DataDirectory::add_for_wal(std::vector<std::string>& lines, std::string_view command) const {
  if (!record_.empty())
    lines.push_back(
        fmt::format("! wal=$(readlink {}) || {}", shell_word(record_ + "/wal"), command));
}

std::string DataDirectory::inspection_arguments(const PlanFacts& facts) const {
  return fmt::format("{} {} {}", shell_word(record_), shell_word(facts.data_dir),
                     facts.is_data_dir_set ? "yes" : "no");
}

std::string DataDirectory::is_inspected() const {
  return fmt::format("[ -d {} ]", shell_word(data_));
}

std::string DataDirectory::require_inspected() const {
  return require(is_inspected(), "The installation has not been inspected for this member.");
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

std::string DataDirectory::is_restored() const {
  return fmt::format("grep -qsx {} {}", shell_word(token_), file(kTokenFile));
}

// An etcd that starts between the two renames of a switch creates a `member` without a token.
std::string DataDirectory::require_not_replaced() const {
  return require(
      fmt::format("{} || {} || [ ! -e {} ] || {{ [ -d {}/member ] && [ ! -e {} ]; }}",
                  has_nothing_to_undo(), is_restored(), member(), prepared(), file(kTokenFile)),
      fmt::format("This member's data is not that of {0}: it has been restored again or replaced "
                  "since. Roll back the later restore first, or pass member.before-{0}/snap/db to "
                  "restore-plan.",
                  token_));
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

// The new data gets its name only when it is complete. The WAL may be copied to another disk.
std::vector<std::string> DataDirectory::finish_preparing() const {
  std::vector lines{fmt::format("echo {} >{}/{}", shell_word(token_), unfinished(), kTokenFile),
                    fmt::format(R"sh([ "$(id -u)" != 0 ] || chown -R "$(cat {})" {})sh",
                                shell_word(record_ + "/owner"), unfinished())};
  add_for_wal(lines, fmt::format("{{ mv -T {0}/member/wal {1} && sync {1} {1}/*; }}", unfinished(),
                                 wal("new-")));
  lines.push_back(fmt::format("sync {0}/member/*/* {0}/{1}", unfinished(), kTokenFile));
  lines.push_back(fmt::format("mv {} {}", unfinished(), prepared()));
  return lines;
}

std::vector<std::string> DataDirectory::delete_prepared() const {
  std::vector lines{fmt::format("rm -rf {} {}", unfinished(), prepared())};
  add_for_wal(lines, "rm -rf " + wal("new-"));
  return lines;
}

std::vector<std::string> DataDirectory::switch_data() const {
  std::vector lines{fmt::format("[ ! -d {0}/member ] || [ ! -e {1} ] || mv -T {1} {2}", prepared(),
                                member(), old_data())};
  add_for_wal(lines, replace_wal(wal("new-"), wal("before-")));
  lines.push_back(fmt::format("[ ! -d {0}/member ] || mv -T {0}/member {1}", prepared(), member()));
  return lines;
}

std::vector<std::string> DataDirectory::roll_back() const {
  std::vector lines{fmt::format("{0} || [ ! -e {1} ] || mv -T {1} {2}", has_nothing_to_undo(),
                                member(), discarded_data())};
  add_for_wal(lines,
              fmt::format("{} || {}", has_nothing_to_undo(), replace_wal(wal("before-"), wal(""))));
  lines.push_back(fmt::format("{} || mv -T {} {}", has_nothing_to_undo(), old_data(), member()));
  return lines;
}

std::vector<std::string> DataDirectory::delete_restored() const {
  std::vector lines{fmt::format("! {} || mv -T {} {}", is_restored(), member(), discarded_data())};
  add_for_wal(lines,
              fmt::format("[ -e {} ] || {}", member(), replace_wal(wal("before-"), wal(""))));
  lines.push_back(fmt::format("{} || mv -T {} {}", has_nothing_to_undo(), old_data(), member()));
  lines.push_back("rm -rf " + discarded_data());
  add_for_wal(lines, "rm -rf " + wal(""));
  return lines;
}

std::string DataDirectory::about_switch() const {
  return fmt::format("The old data is kept as member.before-{}.", token_);
}

std::string DataDirectory::about_rollback() const {
  return fmt::format("All changes since the restore are discarded. A copy is kept as member.{}.",
                     token_);
}

}  // namespace etcdmon::backup
