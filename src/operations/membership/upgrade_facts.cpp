#include "membership/upgrade_facts.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace etcdmon::membership {

namespace {

constexpr std::array<std::string_view, 3> kGuides{"etcd.io: Upgrade etcd from 3.4 to 3.5",
                                                  "etcd.io: Upgrade etcd from v3.5 to v3.6",
                                                  "etcd.io: Upgrade etcd from v3.6 to v3.7"};

constexpr std::array<std::string_view, 3> kDowngradeGuides{
    "etcd.io: Downgrade etcd from 3.5 to 3.4", "etcd.io: Downgrade etcd from v3.6 to v3.5",
    "etcd.io: Downgrade etcd from v3.7 to v3.6"};

// The first minor version with guides.
constexpr int kFirst = 5;

constexpr std::array kNeededReleases{
    NeededRelease{6,
                  {3, 5, 32},
                  "older releases have bugs that can break the upgrade, such as removed members "
                  "that reappear, or v2 data in the WAL that is not detected",
                  "etcd.io: Upgrade etcd from v3.5 to v3.6"},
    NeededRelease{7,
                  {3, 6, 11},
                  "older releases may not work with 3.7 in the same cluster",
                  "etcd.io: Upgrade etcd from v3.6 to v3.7"},
};

// 3.5 writes a v2 request to the log whenever a member starts. 3.6 converts those, and 3.7 replays
// all entries after the last Raft snapshot.
constexpr std::array kFaultyStarts{
    FaultyStart{{3, 7, 4},
                "panics at startup if the write-ahead log (WAL) still has entries of 3.5 after "
                "the last Raft snapshot, which is likely soon after an upgrade from 3.5",
                "etcd's CHANGELOG-3.7, v3.7.4"},
};

constexpr std::string_view kMigrateV2 = "migrate or delete the v2 data, then remove the flag";
constexpr std::string_view kNewName = "use the name without `experimental-`, or --feature-gates";

// From etcd's sources of each branch; those of 3.5 were tried.
constexpr std::array kRemovedFlags{
    RemovedFlag{"debug", 5, "use --log-level=debug"},
    RemovedFlag{"log-output", 5, "use --log-outputs"},
    RemovedFlag{"log-package-levels", 5, "use --log-level"},
    RemovedFlag{"logger=capnslog", 5, "use --logger=zap"},
    RemovedFlag{"experimental-backend-bbolt-freelist-type", 5, "use --backend-bbolt-freelist-type"},
    RemovedFlag{"next-cluster-version-compatible", 5, ""},
    RemovedFlag{"enable-v2", 6, kMigrateV2},
    RemovedFlag{"experimental-enable-v2v3", 6, kMigrateV2},
    RemovedFlag{"v2-deprecation=not-yet", 6, kMigrateV2},
    RemovedFlag{"proxy", 6, ""},
    RemovedFlag{"proxy-*", 6, ""},
    RemovedFlag{"experimental-*", 7, kNewName},
    RemovedFlag{"discovery", 7, "remove it: only a new cluster uses it"},
    RemovedFlag{"discovery-proxy", 7, "remove it: only a new cluster uses it"},
    RemovedFlag{"max-snapshots", 8, ""},
    RemovedFlag{"v2-deprecation", 8, ""},
};

bool matches(std::string_view pattern, std::string_view flag) {
  if (pattern.find('=') != std::string_view::npos) return flag == pattern;
  const auto name = flag.substr(0, flag.find('='));
  if (!pattern.ends_with('*')) return name == pattern;
  return name.starts_with(pattern.substr(0, pattern.size() - 1));
}

std::string_view guide_in(const std::array<std::string_view, 3>& guides, int minor) {
  const auto last = kFirst + static_cast<int>(guides.size()) - 1;
  if (minor > last) return {};
  return guides.at(static_cast<std::size_t>(std::max(minor, kFirst) - kFirst));
}

}  // namespace

const NeededRelease* needed_release(int to_minor) {
  const auto* const found = std::ranges::find(kNeededReleases, to_minor, &NeededRelease::to_minor);
  return found == kNeededReleases.end() ? nullptr : found;
}

const FaultyStart* faulty_start(int to_minor) {
  const auto* const found = std::ranges::find(
      kFaultyStarts, to_minor, [](const FaultyStart& start) { return start.fixed.minor; });
  return found == kFaultyStarts.end() ? nullptr : found;
}

const RemovedFlag* removed_flag(std::string_view flag, int minor) {
  const auto* const found = std::ranges::find_if(kRemovedFlags, [&](const RemovedFlag& removed) {
    return removed.since_minor <= minor && matches(removed.name, flag);
  });
  return found == kRemovedFlags.end() ? nullptr : found;
}

std::string_view upgrade_guide(int to_minor) {
  return guide_in(kGuides, to_minor);
}

std::string downgrade_steps(int from_minor) {
  if (from_minor <= kFirst) {
    return "Switch the members one at a time to 3.4.32 or newer, started with "
           "--next-cluster-version-compatible.";
  }
  return fmt::format(
      "etcd-monitor ctl downgrade enable 3.{}, then downgrade the members one at a time.",
      from_minor - 1);
}

std::string_view downgrade_guide(int from_minor) {
  return guide_in(kDowngradeGuides, from_minor);
}

}  // namespace etcdmon::membership
