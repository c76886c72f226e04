#include "bench/load/run_monitor.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::bench {

namespace {

constexpr std::chrono::milliseconds kMembersCheckInterval{1'000};
constexpr Milliseconds kMemberTimeout{250};
constexpr int kMaxSlowSeconds = 3;

std::uint64_t largest_db_size(const std::vector<MemberStatus>& members) {
  std::uint64_t size = 0;
  for (const auto& member : members) size = std::max(size, member.status.db_size);
  return size;
}

void set_reason(std::string& reason, std::string text) {
  if (reason.empty()) reason = std::move(text);
}

}  // namespace

RunMonitor::RunMonitor(const RunSpec& spec, ClusterClient& cluster, const LoadGenerator& load,
                       const std::vector<MemberStatus>& members)
    : spec_(spec), cluster_(cluster), load_(load), db_size_(largest_db_size(members)) {}

std::string RunMonitor::check(const LoadGenerator::Status& status, Duration at) {
  std::string reason;
  const auto now = std::chrono::steady_clock::now();
  if (now >= next_members_check_) {
    next_members_check_ = now + kMembersCheckInterval;
    check_members(at, reason);
  }
  check_latency(status, reason);
  if (spec_.abort.no_space && load_.no_space())
    set_reason(reason, "the database is full (NOSPACE)");
  const auto term = std::max(load_.raft_term(), raft_term_);
  if (first_term_ == 0) first_term_ = term;
  if (spec_.abort.leader_change && term != first_term_) set_reason(reason, "the leader changed");
  return reason;
}

// Without a leader, no operation gets a response, so only the members' status shows the change.
void RunMonitor::check_members(Duration at, std::string& reason) {
  const auto members = cluster_.members(kMemberTimeout);
  if (!members) return;
  const auto size = largest_db_size(*members);
  // The member with the largest database may be missing in one check, so compare with the maximum.
  const auto growth = size > db_size_ ? size - db_size_ : 0;
  db_size_ = std::max(db_size_, size);
  // Another growth of this size before the next check would reach the limit.
  if (spec_.abort.db_size > 0 && size + growth >= spec_.abort.db_size) {
    set_reason(reason,
               fmt::format("the database uses {} and is close to its quota", human_bytes(size)));
  }
  std::uint64_t term = 0;
  for (const auto& member : *members) {
    // A member without a leader increases its term with each election that it starts.
    if (member.status.leader != MemberId{}) term = std::max(term, member.status.raft_term);
  }
  if (raft_term_ != 0 && term > raft_term_)
    leader_changes_.push_back({.at = at, .term_before = raft_term_, .term_after = term});
  raft_term_ = std::max(raft_term_, term);
}

void RunMonitor::check_latency(const LoadGenerator::Status& status, std::string& reason) {
  const auto current = status.totals.current();
  if (spec_.abort.p99 && current.seconds > seconds_) {
    // A second without responses has no P99: use the age of the oldest open operation instead.
    const auto p99 =
        current.p99 > 0 ? Duration(static_cast<std::int64_t>(current.p99)) : load_.longest_wait();
    slow_seconds_ = p99 > *spec_.abort.p99 ? slow_seconds_ + 1 : 0;
    if (slow_seconds_ >= kMaxSlowSeconds) {
      set_reason(reason, fmt::format("P99 was above {} for three seconds",
                                     format_duration(*spec_.abort.p99)));
    }
  }
  seconds_ = current.seconds;
}

}  // namespace etcdmon::bench
