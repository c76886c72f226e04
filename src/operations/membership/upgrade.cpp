#include "membership/upgrade.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"
#include "model/texts.hpp"

namespace etcdmon::membership {

namespace {

using Consequence = UpgradeIssue::Consequence;
using UpgradeIssues = std::vector<UpgradeIssue>;

constexpr std::chrono::hours kOldBackup{24};

std::map<Release, std::vector<std::string>> members_by_release(const model::ClusterView& view) {
  std::map<Release, std::vector<std::string>> members;
  for (std::size_t i = 0; i < view.observation.members.size(); ++i) {
    const auto& status = view.observation.members[i].status;
    const auto release = status ? model::parse_release(status->version) : std::nullopt;
    if (release) members[*release].push_back(view.assessment.members[i].name);
  }
  return members;
}

// Upgrades within a minor version change neither data nor flags.
bool enters_minor(const UpgradeFacts& facts, int minor) {
  const auto members = members_by_release(facts.view);
  return facts.target.minor == minor && !members.empty() && members.begin()->first.minor < minor;
}

model::ClusterTraits traits_of(const UpgradeFacts& facts) {
  auto traits = model::traits_of(facts.view.observation);
  traits.uses_authentication = facts.uses_authentication.value_or(traits.uses_authentication);
  return traits;
}

// Those that another release of the branch does not have.
std::vector<std::string_view> faults_of(const Release& release, const model::ClusterTraits& traits,
                                        bool with_security) {
  std::vector<std::string_view> texts;
  for (const auto* const fault : model::faults_of(release, traits)) {
    if (!model::has_fix(*fault, release)) continue;
    if (with_security || fault->kind != model::KnownFault::Kind::kSecurity)
      texts.push_back(fault->text);
  }
  return texts;
}

// The first release of 3.`minor` without known faults. A branch that ends with security faults has
// one without others.
std::optional<Release> safest_release(int minor, const model::ClusterTraits& traits) {
  constexpr int kMorePatchesThanAnyBranch = 200;
  if (const auto patch = model::safe_patch({3, minor}, traits)) return Release{3, minor, *patch};
  for (int patch = 0; patch < kMorePatchesThanAnyBranch; ++patch)
    if (faults_of({3, minor, patch}, traits, false).empty()) return Release{3, minor, patch};
  return std::nullopt;
}

// The safest release from which the next minor version can be installed.
std::optional<Release> release_before_upgrade(int minor, const model::ClusterTraits& traits) {
  const auto safest = safest_release(minor, traits);
  const auto* const needed = needed_release(minor + 1);
  return safest && needed != nullptr ? std::max(*safest, needed->least) : safest;
}

// nullptr: the upgrade does not have that risk.
const FaultyStart* faulty_start_of(const UpgradeFacts& facts) {
  return enters_minor(facts, facts.target.minor) ? faulty_start(facts.target.minor) : nullptr;
}

// The release of the target's minor version that should be installed.
std::optional<Release> safest_target(const UpgradeFacts& facts) {
  const auto safest = safest_release(facts.target.minor, traits_of(facts));
  const auto* const start = faulty_start_of(facts);
  return safest && start != nullptr ? std::max(*safest, start->fixed) : safest;
}

// No call shows what the write-ahead log contains, so only the release can rule the fault out.
void check_first_start(const UpgradeFacts& facts, UpgradeIssues& issues) {
  const auto* const start = faulty_start_of(facts);
  if (start == nullptr || facts.target >= start->fixed) return;
  const auto advised = to_string(safest_target(facts).value_or(start->fixed));
  issues.push_back({Consequence::kEndangers,
                    fmt::format("Before {}, etcd 3.{} {}.", to_string(start->fixed),
                                facts.target.minor, start->fault),
                    fmt::format("Install {0} or newer, and check again with --to={0}.", advised),
                    start->source});
}

// The caller refuses a target of an earlier minor version.
void check_downgrade(const UpgradeFacts& facts, UpgradeIssues& issues) {
  const auto& target = facts.target;
  std::vector<std::string> newer;
  Release newest = target;
  for (const auto& [release, names] : members_by_release(facts.view)) {
    if (target.patch < 0 || release.minor != target.minor || release <= target) continue;
    newer.insert(newer.end(), names.begin(), names.end());
    newest = release;
  }
  if (newer.empty()) return;
  issues.push_back(
      {Consequence::kBlocks,
       fmt::format("{} already run{} {}: {} would be a downgrade.", model::join_names(newer),
                   newer.size() == 1 ? "s" : "", to_string(newest), to_string(target)),
       fmt::format("Choose {} or newer.",
                   to_string(std::max(
                       newest, safest_release(target.minor, traits_of(facts)).value_or(newest)))),
       {}});
}

void check_target_is_known(const UpgradeFacts& facts, UpgradeIssues& issues) {
  if (!upgrade_guide(facts.target.minor).empty()) return;
  issues.push_back(
      {Consequence::kEndangers,
       fmt::format(
           "This version of etcd-monitor does not know all requirements and bugs of etcd {}.",
           to_string(facts.target)),
       "Read etcd's upgrade guide and changelog, or use a newer etcd-monitor.",
       {}});
}

void check_versions(const UpgradeFacts& facts, UpgradeIssues& issues) {
  const auto members = members_by_release(facts.view);
  if (members.empty()) return;
  const auto& oldest = members.begin()->first;
  const auto& target = facts.target;
  if (oldest.minor < members.rbegin()->first.minor) {
    issues.push_back(
        {Consequence::kBlocks,
         fmt::format("An earlier upgrade is incomplete: {} still run{} {}.",
                     model::join_names(members.begin()->second),
                     members.begin()->second.size() == 1 ? "s" : "", to_string(oldest)),
         "Finish it first.", upgrade_guide(target.minor)});
  }
  if (target.minor - oldest.minor > 1) {
    issues.push_back(
        {Consequence::kBlocks,
         fmt::format("etcd can only be upgraded one minor version at a time, and the cluster runs "
                     "{}.",
                     to_string(oldest)),
         fmt::format("Upgrade to {}.{} first.", oldest.major, oldest.minor + 1),
         upgrade_guide(target.minor)});
    return;
  }
  const auto* const needed = needed_release(target.minor);
  if (needed == nullptr || needed->least.minor != oldest.minor || oldest >= needed->least) return;
  std::vector<std::string> old;
  for (const auto& [release, names] : members) {
    if (release < needed->least) old.insert(old.end(), names.begin(), names.end());
  }
  issues.push_back(
      {Consequence::kBlocks,
       fmt::format("{} run{} {}, but {}.{} requires {} or newer on all members: {}.",
                   model::join_names(old), old.size() == 1 ? "s" : "", to_string(oldest),
                   target.major, target.minor, to_string(needed->least), needed->reason),
       fmt::format(
           "Upgrade all members to {}, and wait until they are healthy.",
           to_string(
               release_before_upgrade(oldest.minor, traits_of(facts)).value_or(needed->least))),
       needed->source});
}

void check_known_faults(const UpgradeFacts& facts, UpgradeIssues& issues) {
  constexpr std::string_view kChangelogs = "etcd's CHANGELOG files";
  const auto traits = traits_of(facts);
  for (const auto& [release, names] : members_by_release(facts.view)) {
    // The upgrade itself replaces a release of the same branch.
    if (release.minor == facts.target.minor) continue;
    const auto faults = faults_of(release, traits, false);
    if (faults.empty()) continue;
    const auto safest = release_before_upgrade(release.minor, traits);
    issues.push_back(
        {Consequence::kEndangers,
         fmt::format("etcd {} has known bugs: {}.", to_string(release), fmt::join(faults, "; ")),
         safest ? fmt::format("Upgrade to {} first.", to_string(*safest))
                : "Take a backup, and do not defragment, add or remove members until the upgrade "
                  "is done.",
         kChangelogs});
  }
  const auto safest = safest_target(facts);
  if (!safest) return;
  // No release of an old branch is without security faults.
  const bool has_safe_release = model::safe_patch({3, facts.target.minor}, traits).has_value();
  const auto fix = fmt::format("Install {} or newer.", to_string(*safest));
  if (facts.target.patch < 0) {
    // check_first_start() names the release.
    if (!has_safe_release || faulty_start_of(facts) != nullptr) return;
    issues.push_back({Consequence::kNote,
                      fmt::format("The first release of {} without known bugs is {}.",
                                  to_string(facts.target), to_string(*safest)),
                      fix, kChangelogs});
  } else if (const auto faults = faults_of(facts.target, traits, has_safe_release);
             !faults.empty()) {
    issues.push_back({Consequence::kEndangers,
                      fmt::format("etcd {} has known bugs: {}.", to_string(facts.target),
                                  fmt::join(faults, "; ")),
                      fix, kChangelogs});
  }
}

void check_health(const UpgradeFacts& facts, UpgradeIssues& issues) {
  const auto& assessment = facts.view.assessment;
  for (const auto& verdict : assessment.verdicts) {
    if (!model::counts_against_health(verdict)) continue;
    issues.push_back({Consequence::kBlocks, verdict.summary,
                      "Fix this first: every member must be healthy before one is restarted.",
                      upgrade_guide(facts.target.minor)});
  }
  if (!assessment.healthy) {
    issues.push_back({Consequence::kBlocks, "It is not known whether all members are healthy.",
                      "Find the members that this machine cannot reach: etcd-monitor check.",
                      upgrade_guide(facts.target.minor)});
  }
  const auto& quorum = assessment.quorum;
  if (quorum.voters > 0 && quorum.has_quorum != false && quorum.failures_tolerated == 0) {
    issues.push_back(
        // Nothing shows whether an interruption is planned.
        {quorum.available == quorum.voters ? Consequence::kNote : Consequence::kEndangers,
         fmt::format("The cluster has no redundancy ({} of {} voters are up): it cannot accept "
                     "writes while a member restarts.",
                     quorum.available, quorum.voters),
         quorum.voters < 3 ? "Add members until there are 3, or plan for downtime."
                           : "Start the members that are down.",
         {}});
  }
}

// Up to 3.5, members store promotions only in part, and 3.6 reads the part that may be missing.
void check_learners(const UpgradeFacts& facts, UpgradeIssues& issues) {
  if (!enters_minor(facts, 6)) return;
  for (const auto& member : facts.view.observation.membership.members) {
    if (!member.learner) continue;
    const auto name = member.name.empty() ? to_hex(member.id) : member.name;
    issues.push_back(
        {Consequence::kBlocks,
         fmt::format("{} is a learner. A cluster with a second one does not start, and earlier "
                     "releases may store voters as learners.",
                     name),
         fmt::format("Promote it (etcd-monitor ctl member promote {}), or remove it.",
                     to_hex(member.id)),
         "etcd.io: How to Prevent a Common Failure when Upgrading etcd v3.5 to v3.6"});
  }
}

// From 3.6 on, the members in the database count, which older releases do not keep up to date.
void check_stored_members(const UpgradeFacts& facts, UpgradeIssues& issues) {
  constexpr std::string_view kSource =
      "etcd.io: Avoiding Zombie Cluster Members When Upgrading to etcd v3.6";
  constexpr std::string_view kFix =
      "Upgrade to 3.5.32 or newer, which repairs the database when it starts, and check again with "
      "a new snapshot.";
  if (!enters_minor(facts, 6)) return;
  if (!facts.stored_members) {
    issues.push_back({Consequence::kNote,
                      "The check for removed members that are still in the database (\"zombie\" "
                      "members) was skipped: it requires a snapshot.",
                      "etcd-monitor ctl snapshot save FILE, then add --snapshot=FILE.", kSource});
    return;
  }
  const auto& listed = facts.view.observation.membership.members;
  for (const auto& stored : *facts.stored_members) {
    const auto member = std::ranges::find(listed, stored.id, &model::MemberEntry::id);
    const auto& known = member == listed.end() ? stored : *member;
    const auto name = known.name.empty() ? to_hex(stored.id)
                                         : fmt::format("{} ({})", known.name, to_hex(stored.id));
    if (member == listed.end()) {
      issues.push_back(
          {Consequence::kBlocks,
           fmt::format(
               "{} is not a member, but is still in the database: it would reappear in 3.6.", name),
           std::string(kFix), kSource});
    } else if (stored.learner && !member->learner) {
      issues.push_back(
          {Consequence::kBlocks,
           fmt::format(
               "{} is a voter, but a learner in the database: it would lose its vote in 3.6.",
               name),
           std::string(kFix), kSource});
    }
  }
}

void check_flags(const UpgradeFacts& facts, UpgradeIssues& issues) {
  struct Use {
    std::string_view instead;
    std::vector<std::string> members;
  };
  std::map<std::string, Use> removed_flags;
  std::vector<std::string> unknown;
  for (const auto& member : facts.settings) {
    if (!member.flags) unknown.push_back(member.member);
    for (const auto& flag : member.flags.value_or(std::vector<std::string>{})) {
      const auto* const removed = removed_flag(flag, facts.target.minor);
      if (removed == nullptr) continue;
      const bool by_value = removed->name.find('=') != std::string_view::npos;
      auto& use = removed_flags[by_value ? flag : flag.substr(0, flag.find('='))];
      use.instead = removed->instead;
      if (use.members.empty() || use.members.back() != member.member)
        use.members.push_back(member.member);
    }
  }
  for (const auto& [flag, use] : removed_flags) {
    issues.push_back(
        {Consequence::kBlocks,
         fmt::format(
             "{} start{} with --{}, which {}.{} does not support: etcd would fail to start.",
             model::join_names(use.members), use.members.size() == 1 ? "s" : "", flag,
             facts.target.major, facts.target.minor),
         use.instead.empty() ? std::string("Remove the flag before the upgrade.")
                             : fmt::format("Before the upgrade, {}.", use.instead),
         upgrade_guide(facts.target.minor)});
  }
  issues.push_back(
      {Consequence::kNote,
       unknown.empty() ? std::string("Settings in environment variables and configuration files "
                                     "cannot be checked remotely.")
                       : fmt::format("The flags of {} cannot be read.", model::join_names(unknown)),
       "Compare them with the removed flags in the upgrade guide.",
       upgrade_guide(facts.target.minor)});
}

void check_v2_data(const UpgradeFacts& facts, UpgradeIssues& issues) {
  if (!enters_minor(facts, 6)) return;
  bool is_served = false;
  std::size_t keys = 0;
  for (const auto& member : facts.settings) {
    is_served |= member.serves_v2.value_or(false);
    keys = std::max(keys, member.v2_keys);
  }
  if (keys > 0) {
    issues.push_back({Consequence::kBlocks,
                      fmt::format("The cluster has v2 data ({} keys at the top level), which "
                                  "prevents 3.6 from starting.",
                                  keys),
                      "Migrate or delete it, and check with `etcdutl check v2store`.",
                      upgrade_guide(6)});
  } else if (!is_served) {
    issues.push_back({Consequence::kNote,
                      "Old v2 data cannot be detected while the v2 API is disabled.",
                      "If it was ever enabled (--enable-v2), run `etcdutl check v2store "
                      "--data-dir=DIR` from etcd 3.5.32 or newer on a member.",
                      upgrade_guide(6)});
  }
}

void check_authentication(const UpgradeFacts& facts, UpgradeIssues& issues) {
  const auto members = members_by_release(facts.view);
  const bool from_3_4 = !members.empty() && members.begin()->first.minor == 4;
  if (!from_3_4 || facts.target.minor == 4 || facts.uses_authentication == false) return;
  if (!facts.uses_authentication.has_value()) {
    issues.push_back({Consequence::kEndangers,
                      "It is unknown whether authentication is enabled. If it is, 3.4 and 3.5 "
                      "members cannot run in the same cluster.",
                      "Run this check again when the cluster has a quorum.", upgrade_guide(5)});
    return;
  }
  issues.push_back(
      {Consequence::kBlocks,
       "With authentication enabled, 3.4 and 3.5 members cannot run in the same cluster.",
       "Stop all members and start them with 3.5, or disable authentication during "
       "the upgrade.",
       upgrade_guide(5)});
}

void check_backup(const UpgradeFacts& facts, UpgradeIssues& issues) {
  const auto now = facts.view.observation.at.wall;
  constexpr std::string_view kFix =
      "etcd-monitor ctl snapshot save FILE, then add --snapshot=FILE: a downgrade does not recover "
      "lost data.";
  if (!facts.last_backup) {
    issues.push_back({Consequence::kEndangers, "There is no known backup.", std::string(kFix),
                      upgrade_guide(facts.target.minor)});
  } else if (now - *facts.last_backup > kOldBackup) {
    issues.push_back(
        {Consequence::kEndangers,
         fmt::format("The last backup is {} old.", human_duration(now - *facts.last_backup)),
         std::string(kFix), upgrade_guide(facts.target.minor)});
  }
}

// A note, because the monitor may run on another host, or use the etcd that is being upgraded.
void check_verification(const UpgradeFacts& facts, UpgradeIssues& issues) {
  const int minor = facts.target.minor;
  if (!enters_minor(facts, minor) || facts.can_verify_backups != false) return;
  issues.push_back(
      {Consequence::kNote,
       fmt::format("Backups taken after the upgrade cannot be verified without etcd 3.{}, and this "
                   "host does not have it.",
                   minor),
       fmt::format(
           "Where the monitor runs, install etcd, etcdctl and etcdutl of 3.{} in a directory of "
           "their own, and add it to `backup.verify.etcd_dir`. Keep the old programs for "
           "older backups.",
           minor),
       {}});
}

void describe_downgrade(const UpgradeFacts& facts, UpgradeIssues& issues) {
  const int minor = facts.target.minor;
  if (!enters_minor(facts, minor) || downgrade_guide(minor).empty()) return;
  issues.push_back({Consequence::kNote,
                    fmt::format("After the upgrade, the cluster can be downgraded to 3.{}{}.",
                                minor - 1, minor == 5 ? " if authentication is disabled" : ""),
                    downgrade_steps(minor), downgrade_guide(minor)});
}

// Up to 3.5, etcd also serves clients at its peer URLs.
void check_endpoints(const UpgradeFacts& facts, UpgradeIssues& issues) {
  if (!enters_minor(facts, 6)) return;
  for (const auto& endpoint : facts.view.observation.endpoints) {
    for (const auto& member : facts.view.observation.membership.members) {
      if (std::ranges::find(member.peer_urls, endpoint.url) == member.peer_urls.end()) continue;
      issues.push_back({Consequence::kEndangers,
                        fmt::format("{} is the peer URL of {}, where 3.6 does not serve clients.",
                                    endpoint.url, member.name),
                        "Use its client URL, both here and in all other clients.",
                        "etcd.io: Announcing etcd v3.6.0"});
    }
  }
}

}  // namespace

std::string_view name_of(Consequence effect) {
  switch (effect) {
    case Consequence::kBlocks:
      return "blocks";
    case Consequence::kEndangers:
      return "endangers";
    case Consequence::kNote:
      return "note";
  }
  return "unknown";
}

std::vector<UpgradeIssue> check_upgrade(const UpgradeFacts& facts) {
  UpgradeIssues issues;
  check_downgrade(facts, issues);
  check_target_is_known(facts, issues);
  check_versions(facts, issues);
  check_health(facts, issues);
  check_learners(facts, issues);
  check_stored_members(facts, issues);
  check_authentication(facts, issues);
  check_v2_data(facts, issues);
  check_flags(facts, issues);
  check_endpoints(facts, issues);
  check_first_start(facts, issues);
  check_known_faults(facts, issues);
  check_backup(facts, issues);
  check_verification(facts, issues);
  describe_downgrade(facts, issues);
  std::ranges::stable_sort(issues, {}, &UpgradeIssue::effect);
  return issues;
}

}  // namespace etcdmon::membership
