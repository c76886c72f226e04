// archiver/inventory.hpp: notices when the stored backups of a cluster vanish. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "alert/rules/rule_input.hpp"
#include "base/clock.hpp"

namespace etcdmon::archiver {

/// Compares each list of backups with the previous one. A volume that is not mounted looks like an
/// empty directory, so only this memory shows that something is wrong.
///
/// Backups have vanished if more than half of them are gone and retention does not explain it. They
/// count as missing until one of them is back, or for a day: a new backup does not replace them,
/// and may be on the wrong disk.
class Inventory {
 public:
  static constexpr std::chrono::hours kReportedFor{24};

  struct Listing {
    std::string location{};
    /// The machine, if the location is a directory. A standby may have another one at that path.
    std::string host{};
    std::set<std::string> names{};
    bool follows_backup =
        false;                   ///< one was attempted since the last listing, so retention has run
    std::size_t keep_count = 0;  ///< 0: no limit
    std::set<std::string> deleted{};  ///< by `backup delete`, or for lack of space
    std::string unread{};             ///< see backup::BackupsPage
  };

  /// Text that to_text() has not written gives an empty inventory.
  static Inventory parse(std::string_view text);
  std::string to_text() const;

  void add(Listing listing, WallTime now);
  /// For the rule BackupsMissing.
  std::optional<alert::Finding> finding(const std::string& cluster) const;

 private:
  bool is_explained(const Listing& listing, std::size_t gone) const;

  Listing last_;
  std::set<std::string> missing_;
  WallTime missing_since_{};
};

}  // namespace etcdmon::archiver
