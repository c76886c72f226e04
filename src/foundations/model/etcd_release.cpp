#include "model/etcd_release.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

namespace etcdmon::model {

namespace {

using enum KnownFault::Kind;
using enum KnownFault::Concerns;

constexpr int kNot = KnownFault::kNot;
constexpr int kNever = KnownFault::kNever;

// From etcd's change logs and security advisories, the worst first: faults of etcd itself that lose
// or change data, that are security holes, that stop a server, or that endanger member changes.
constexpr std::array kFaults = std::to_array<KnownFault>({
    {"members may have different data after a crash under load",
     kCorruption,
     {kNot, 3, kNot, kNot},
     kAll,
     true},
    {"a cluster with one member may lose acknowledged writes in a crash",
     kCorruption,
     {21, 5, kNot, kNot},
     kSingleMember,
     true},
    {"an empty range end extends a permission on one key to all keys after it",
     kSecurity,
     {kNever, 37, 18, 5},
     kAuthentication},
    {"write and admin permissions are not enforced during a NOSPACE or CORRUPT alarm",
     kSecurity,
     {kNever, 36, kNot, kNot},
     kAuthentication},
    {"a permission on one key lets a watch receive all keys after it (GHSA-xg4h-6gfc-h4m8)",
     kSecurity,
     {kNever, 33, 14, 1},
     kAuthentication},
    {"unbounded TLS handshakes can bring down the server (GHSA-6vch-q96h-7gc3)",
     kSecurity,
     {kNever, 33, 14, 1},
     kTls},
    {.text = "revoked certificates are accepted when --listen-client-http-urls is set "
             "(GHSA-3wh4-j44w-pg92)",
     .kind = kSecurity,
     .fixed = {kNever, 32, 13, kNot},
     .concerns = kTls,
     .since = {25, 8, 0, 0}},
    {"permissions are not enforced inside transactions (CVE-2026-44283)",
     kSecurity,
     {44, 30, 11, kNot},
     kAuthentication},
    {"permissions are not enforced in several calls (CVE-2026-33413, CVE-2026-33343)",
     kSecurity,
     {42, 28, 9, kNot},
     kAuthentication},
    {"users without permission can list the keys of a lease (CVE-2023-32082)",
     kSecurity,
     {26, 9, kNot, kNot},
     kAuthentication},
    {"passwords stay in memory after login (CVE-2021-28235)",
     kSecurity,
     {25, 8, kNot, kNot},
     kAuthentication},
    {"an existing data directory may stay readable by other users (CVE-2020-15113)",
     kSecurity,
     {10, kNot, kNot, kNot}},
    {"a power failure after a defragmentation may lose the member's later writes",
     kCorruption,
     {kNever, 37, 18, 5}},
    {"defragmenting while a snapshot is applied may corrupt the data",
     kCorruption,
     {38, 23, 5, kNot}},
    {.text = "a transaction may be partially applied if it fails",
     .kind = kCorruption,
     .fixed = {kNot, 17, kNot, kNot},
     .since = {0, 5, 0, 0}},
    {"a crash during defragmentation may leave a wrong revision",
     kCorruption,
     {kNot, 6, kNot, kNot}},
    {"the revision may decrease after a panic in compaction", kCorruption, {32, 14, kNot, kNot}},
    {"a defragmentation after an interrupted one may corrupt the data",
     kCorruption,
     {4, kNot, kNot, kNot}},
    {"members may refuse different writes after a restart",
     kCorruption,
     {8, kNot, kNot, kNot},
     kAuthentication},
    {"members may have different data after a transaction that reads at a compacted revision "
     "(3.7.0 "
     "has the fix)",
     kCorruption,
     {kNever, kNever, kNever, kNot}},
    {"linearizable reads may return stale data after a leader change or a pause",
     kCorrectness,
     {42, 28, 9, kNot}},
    {"a leader that removed itself from a cluster of two may serve stale reads",
     kCorrectness,
     {kNever, 36, kNever, kNever}},
    {"a former leader may revoke leases, which deletes their keys",
     kCorrectness,
     {31, 13, kNot, kNot}},
    {"clients may keep a lease that was revoked", kCorrectness, {38, 23, 5, kNot}},
    {"watches may go back in time after a snapshot from the leader",
     kCorrectness,
     {25, 8, kNot, kNot}},
    {"watches may miss events around a compaction", kCorrectness, {36, 18, kNot, kNot}},
    {"watches from a future revision may receive old events", kCorrectness, {38, 22, 2, kNot}},
    {"deleted users, roles and leases may still be found", kCorrectness, {30, 12, kNot, kNot}},
    {"a member may have outdated users and roles after a restart or a snapshot",
     kCorrectness,
     {22, 6, kNot, kNot},
     kAuthentication},
    {"a request with an incomplete JWT may crash the server",
     kCrash,
     {25, 8, kNot, kNot},
     kAuthentication},
    {"the server may panic at startup with authentication enabled",
     kCrash,
     {kNot, 4, kNot, kNot},
     kAuthentication},
    {"a defragmentation without free disk space may crash the server",
     kCrash,
     {35, 17, kNot, kNot}},
    {"the server may not start after a crash or a power failure", kCrash, {8, 7, kNot, kNot}},
    {"a member may not start after a power failure that follows a snapshot from the leader",
     kCrash,
     {kNever, 35, 15, 2}},
    {.text = "--force-new-cluster after a crash may leave a member that never starts again",
     .kind = kCrash,
     .fixed = {kNot, 36, 17, 4},
     .since = {0, 22, 1, 0}},
    {"promoted learners may be forgotten, and removed members may reappear",
     kMembership,
     {kNot, 26, kNot, kNot}},
    {"startup may fail when the promotion of a learner is replayed",
     kMembership,
     {kNot, kNot, 4, kNot}},
    {"member update may promote a learner", kMembership, {kNever, 31, 12, kNot}},
    {"no member can be added while one of four or more voters is down",
     kMembership,
     {kNever, 30, 11, kNot}},
    {"a learner that has not started may be promoted", kMembership, {24, 7, kNot, kNot}},
    {"--force-new-cluster leaves members or learners behind", kMembership, {kNever, 25, 6, kNot}},
    {"corruption alarms may be false positives", kCorrectness, {28, 10, kNot, kNot}},
});

std::optional<std::size_t> branch_of(const Release& release) {
  if (release.major != 3 || release.minor < 4 || release.minor > 7) return std::nullopt;
  return static_cast<std::size_t>(release.minor - 4);
}

bool concerns(const KnownFault& fault, const ClusterTraits& traits) {
  switch (fault.concerns) {
    case kAll:
      return true;
    case kAuthentication:
      return traits.uses_authentication;
    case kTls:
      return traits.uses_tls;
    case kSingleMember:
      return traits.voters == 1;
  }
  return true;
}

bool uses_https(const std::vector<std::string>& urls) {
  return std::ranges::any_of(urls, [](const auto& url) { return url.starts_with("https:"); });
}

}  // namespace

std::optional<Release> parse_release(std::string_view text) {
  if (text.starts_with('v')) text.remove_prefix(1);
  std::array<int, 3> numbers{0, 0, -1};
  const char* at = text.data();
  const char* const end = at + text.size();
  std::size_t count = 0;
  while (count < numbers.size()) {
    const auto [next, error] = std::from_chars(at, end, numbers.at(count));
    if (error != std::errc{} || numbers.at(count) < 0) return std::nullopt;
    at = next;
    ++count;
    if (at == end || *at != '.') break;
    ++at;
  }
  const bool is_complete = at == end || (count == 3 && (*at == '-' || *at == '+'));
  if (count < 2 || !is_complete) return std::nullopt;
  return Release{numbers[0], numbers[1], numbers[2]};
}

std::string to_string(const Release& release) {
  if (release.patch < 0) return fmt::format("{}.{}", release.major, release.minor);
  return fmt::format("{}.{}.{}", release.major, release.minor, release.patch);
}

std::string minor_release(std::string_view version) {
  const auto release = parse_release(version);
  return release ? to_string({release->major, release->minor, -1}) : std::string();
}

ClusterTraits traits_of(const Observation& seen) {
  ClusterTraits traits;
  const auto& members = seen.membership.members;
  traits.voters = static_cast<int>(std::ranges::count(members, false, &MemberEntry::learner));
  traits.uses_tls = members.empty() || std::ranges::any_of(members, [](const MemberEntry& member) {
                      return uses_https(member.client_urls) || uses_https(member.peer_urls);
                    });
  // Each change of users and roles raises this revision, so 1 means that there never was a user.
  traits.uses_authentication = std::ranges::none_of(seen.members, [](const MemberFacts& member) {
    return member.metrics && member.metrics->auth_revision == 1;
  });
  return traits;
}

std::vector<const KnownFault*> faults_of(const Release& release, const ClusterTraits& traits) {
  std::vector<const KnownFault*> out;
  const auto branch = branch_of(release);
  if (!branch || release.patch < 0) return out;
  for (const auto& fault : kFaults) {
    const bool present =
        release.patch >= fault.since.at(*branch) && release.patch < fault.fixed.at(*branch);
    if (present && concerns(fault, traits)) out.push_back(&fault);
  }
  const bool can_be_left = std::ranges::any_of(out, [&release](const KnownFault* fault) {
    return fault->kind == kSecurity || has_fix(*fault, release);
  });
  if (!can_be_left) out.clear();
  return out;
}

bool has_fix(const KnownFault& fault, const Release& release) {
  const auto branch = branch_of(release);
  return branch && fault.fixed.at(*branch) != kNever;
}

std::optional<int> safe_patch(const Release& release, const ClusterTraits& traits) {
  const auto branch = branch_of(release);
  if (!branch) return std::nullopt;
  int patch = 0;
  for (const auto& fault : kFaults) {
    if (has_fix(fault, release)) {
      patch = std::max(patch, fault.fixed.at(*branch));
    } else if (fault.kind == kSecurity && concerns(fault, traits)) {
      return std::nullopt;
    }
  }
  return patch;
}

std::string describe_faults(const Release& release, const ClusterTraits& traits) {
  const auto plural = [](auto count) { return count == 1 ? "" : "s"; };
  const auto all = faults_of(release, {.voters = traits.voters});
  const auto relevant = faults_of(release, traits);
  auto text = fmt::format("{} known bug{}", all.size(), plural(all.size()));
  if (const auto security = std::ranges::count(relevant, kSecurity, &KnownFault::kind))
    text += fmt::format(", including {} security issue{}", security, plural(security));
  if (!relevant.empty() && relevant.front()->grave) text += ", and can lose data";
  const auto safe = safe_patch(release, traits);
  return safe ? fmt::format("{}. Upgrade to {}.{}.{}.", text, release.major, release.minor, *safe)
              : fmt::format("{}. No {}.{} release has all the fixes.", text, release.major,
                            release.minor);
}

std::size_t voters_needed_to_add(const Release& oldest, std::size_t voters) {
  // The new member counts as one that is down.
  const auto quorum_with_new_member = (voters + 1) / 2 + 1;
  const bool needs_all =
      oldest < Release{3, 5, 30} || (oldest >= Release{3, 6, 0} && oldest < Release{3, 6, 11});
  return needs_all ? voters : std::min(voters, quorum_with_new_member);
}

bool may_have_several_learners(const Release& release) {
  return release >= Release{3, 6, 0};
}

}  // namespace etcdmon::model
