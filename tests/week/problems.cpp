#include "week/problems.hpp"

#include <algorithm>
#include <array>

namespace etcdmon::week {

namespace {

constexpr int kNearlyFull = 76;  // percent; etcd-monitor warns above 75
// The share over five minutes exceeds 5 % within half of them.
constexpr int kManyFail = 10;
constexpr int kManyChanges = 3;
// Users may be notified of it.
constexpr auto kNeedsNoMessage = std::chrono::days(365);

bool has_cut_link(const ClusterState& cluster, const MemberState* member) {
  return std::ranges::any_of(cluster.members, [&](const MemberState& other) {
    return cluster.is_cut(member->name, other.name);
  });
}

bool is_cut_from_running_member(const ClusterState& cluster, const MemberState* member) {
  return member->runs && std::ranges::any_of(cluster.members, [&](const MemberState& other) {
           return other.runs && cluster.is_cut(member->name, other.name);
         });
}

// The monitor compares hashes only while all members are healthy.
bool shows_wrong_hash(const ClusterState& cluster, const MemberState* member) {
  return member->has_wrong_data && cluster.accepts_writes() &&
         std::ranges::all_of(cluster.members, &MemberState::serves);
}

constexpr auto kProblems = std::to_array<Problem>({
    {.name = "the quorum is lost",
     .level = Level::kWritesFail,
     .sent_after = 8s,
     .over_after = 2min,
     .holds = [](const ClusterState& cluster, const MemberState*) { return !cluster.has_quorum; }},
    {.name = "the database is full",
     .level = Level::kWritesFail,
     .over_after = 2min,
     .holds = [](const ClusterState& cluster, const MemberState*) { return cluster.is_full; }},
    {.name = "the alarm CORRUPT is active",
     .level = Level::kWritesFail,
     .over_after = 2min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.has_corrupt_alarm; }},
    {.name = "etcd has found wrong data",
     .over_after = 2min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.has_corrupt_alarm; },
     .is_wrong_data = true},
    {.name = "the hash of a member differs",
     .sent_after = 2 * kHashInterval,
     .over_after = 7min,
     .holds = &shows_wrong_hash,
     .of_member = true,
     .is_wrong_data = true},
    {.name = "a member has wrong data",
     .sent_after = kNeedsNoMessage,
     .over_after = 7min,
     .holds = [](const ClusterState&, const MemberState* member) { return member->has_wrong_data; },
     .of_member = true,
     .is_wrong_data = true},
    // The metrics name a link within 25 s, and the rule waits for 10 s.
    {.name = "a link is cut",
     .level = Level::kSomeFail,
     .sent_after = 35s,
     .over_after = 2min,
     .holds = &is_cut_from_running_member,
     .of_member = true},
    {.name = "a link to a member that is down is cut",
     .level = Level::kSomeFail,
     .sent_after = kNeedsNoMessage,
     .over_after = 2min,
     .holds = &has_cut_link,
     .of_member = true},
    {.name = "a certificate has expired",
     .level = Level::kSomeFail,
     .over_after = 2min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.has_expired_certificate; }},
    {.name = "many requests fail",
     .level = Level::kSomeFail,
     .sent_after = 8min,
     .over_after = 7min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.percent_failing >= kManyFail; }},
    {.name = "a member hangs",
     .level = Level::kSomeFail,
     .sent_after = 65s,
     .over_after = 2min,
     .holds = [](const ClusterState&, const MemberState* member) { return member->hangs; },
     .of_member = true},
    {.name = "a disk is slow",
     .level = Level::kSlow,
     .sent_after = 2min,
     .over_after = 12min,
     .holds =
         [](const ClusterState& cluster, const MemberState* member) {
           return member->is_slow && member->serves && cluster.has_load;
         },
     .of_member = true},
    {.name = "the leader changes again and again",
     .level = Level::kSlow,
     .over_after = 9min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.own_leader_changes > kManyChanges; }},
    {.name = "the leader has changed",
     .level = Level::kSlow,
     .sent_after = kNeedsNoMessage,
     .over_after = 9min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.leader_changes >= kManyChanges; }},
    {.name = "a member is down",
     .sent_after = 65s,
     .over_after = 2min,
     .holds = [](const ClusterState&,
                 const MemberState* member) { return !member->runs && member->has_started; },
     .of_member = true},
    {.name = "the database is nearly full",
     .sent_after = 60s,
     .over_after = 2min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.percent_full >= kNearlyFull; }},
    {.name = "some requests fail",
     .level = Level::kSomeFail,
     .sent_after = kNeedsNoMessage,
     .over_after = 7min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.percent_failing > 0; }},
    {.name = "requests to a member that is cut off fail",
     .level = Level::kSomeFail,
     .sent_after = kNeedsNoMessage,
     .over_after = 7min,
     .holds =
         [](const ClusterState& cluster, const MemberState* member) {
           return cluster.has_quorum && member->runs && !member->serves;
         },
     .of_member = true},
    {.name = "a certificate expires soon",
     .sent_after = kNeedsNoMessage,
     .over_after = 2min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.has_old_certificate; }},
    {.name = "a disk is slow while nothing is written",
     .level = Level::kSlow,
     .sent_after = kNeedsNoMessage,
     .over_after = 12min,
     .holds = [](const ClusterState&, const MemberState* member) { return member->is_slow; },
     .of_member = true},
    // A trend covers an hour.
    {.name = "the database has grown",
     .sent_after = kNeedsNoMessage,
     .over_after = 70min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return cluster.percent_full >= 50; }},
    {.name = "the database is not compacted",
     .sent_after = kNeedsNoMessage,
     .over_after = 2min,
     .holds = [](const ClusterState& cluster,
                 const MemberState*) { return !cluster.is_compacted; }},
    {.name = "a member restarts again and again",
     .level = Level::kSomeFail,
     .sent_after = kNeedsNoMessage,
     // It runs steadily when it has not restarted for a quarter of an hour.
     .over_after = 15min,
     .holds = [](const ClusterState&, const MemberState* member) { return member->starts > 1; },
     .of_member = true},
    {.name = "a member has not started",
     .sent_after = kNeedsNoMessage,
     .over_after = 2min,
     .holds = [](const ClusterState&, const MemberState* member) { return !member->has_started; },
     .of_member = true},
});

}  // namespace

std::span<const Problem> all_problems() {
  return kProblems;
}

}  // namespace etcdmon::week
