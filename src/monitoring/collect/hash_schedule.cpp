#include "collect/hash_schedule.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <tuple>

namespace etcdmon::collect {

namespace {

constexpr std::chrono::hours kLongestHashRetry{24};

// For each revision at which all voters have comparable hashes: whether these are equal.
std::map<std::int64_t, bool> complete_comparisons(const HashSchedule::Voters& voters) {
  std::map<std::int64_t, bool> found;
  if (voters.empty()) return found;
  for (const auto& first : voters.front()->hash_history) {
    bool are_equal = true;
    const bool is_complete = std::ranges::all_of(voters, [&](const model::MemberFacts* voter) {
      // The last of several hashes at one revision counts.
      const auto history = std::views::reverse(voter->hash_history);
      const auto same = std::ranges::find_if(
          history, [&first](const auto& each) { return is_same_state(each, first); });
      if (same == history.end()) return false;
      are_equal = are_equal && same->hash == first.hash;
      return true;
    });
    if (is_complete) found[first.revision] = are_equal;
  }
  return found;
}

bool has_hash_result(const HashSchedule::Voters& voters) {
  const auto compared = complete_comparisons(voters);
  if (compared.empty()) return false;
  return compared.rbegin()->second ||
         std::ranges::count_if(compared, [](const auto& each) { return !each.second; }) > 1;
}

}  // namespace

bool is_same_state(const model::HashSample& a, const model::HashSample& b) {
  return std::tie(a.revision, a.compact_revision, a.version) ==
         std::tie(b.revision, b.compact_revision, b.version);
}

bool HashSchedule::on_round(const Voters& voters, bool are_healthy, SteadyTime now) {
  bool is_restored = false;
  bool has_joined = false;
  std::erase_if(positions_, [&voters](const Position& known) {
    return std::ranges::none_of(voters, [&known](const model::MemberFacts* voter) {
      return voter->entry.id == known.member;
    });
  });
  for (const auto* voter : voters) {
    auto known = std::ranges::find(positions_, voter->entry.id, &Position::member);
    if (known == positions_.end()) {
      known = positions_.insert(known, {.member = voter->entry.id});
      has_joined = true;
    }
    const auto& status = voter->status;
    if (!status) continue;
    // A restore may raise the revision, but it always begins a new raft log.
    is_restored |=
        status->raft_applied_index < known->applied || status->revision < known->revision;
    *known = {voter->entry.id, status->raft_applied_index, status->revision};
  }
  if (is_restored || has_joined) {
    next_attempt_ = {};
    retry_ = kFirstRetry;
  }
  if (!are_healthy || is_restored || has_joined) healthy_since_.reset();
  if (are_healthy && !healthy_since_) healthy_since_ = now;
  if (retry_ > kFirstRetry && has_hash_result(voters)) retry_ = kFirstRetry;
  return is_restored;
}

bool HashSchedule::is_due(const Voters& voters, SteadyTime now) const {
  return voters.size() > 1 && healthy_since_ && now - *healthy_since_ >= kHealthyFor &&
         now >= next_attempt_ && !has_hash_result(voters);
}

void HashSchedule::on_run_ended(SteadyTime now) {
  next_attempt_ = now + retry_;
  retry_ = std::min<Duration>(4 * retry_, kLongestHashRetry);
}

std::int64_t revision_to_compare(const HashSchedule::Voters& voters, std::int64_t lowest) {
  return lowest > 1 && complete_comparisons(voters).contains(lowest) ? lowest - 1 : lowest;
}

}  // namespace etcdmon::collect
