// Whether the cluster commits writes.
//
// A linearizable read needs only heartbeats, so it may succeed while no write does: if large
// packets are lost, for example. The monitor does not have to write to see that, because the leader
// counts the writes that are pending, and Status has the commit index. With slow disks it is the
// other way round: reads time out before writes do.
#include <algorithm>

#include "collect/judge/steps.hpp"

namespace etcdmon::collect {

namespace {

void remember_index(const JudgeInput& input, std::uint64_t index, CommitMemory& memory) {
  if (index == memory.index) return;
  memory = {.index = index,
            .index_since = input.now,
            .was_busy = input.now - memory.index_since <= input.max_status_age(),
            .have_resumed = memory.are_writes_stuck() && index > memory.index,
            .waiting = {}};
}

// Whether its last page has a pending write, and it has committed nothing from before that page
// until after it.
bool has_waiting_write(const JudgeInput& input, const model::MemberFacts& facts,
                       const LeaderMemory& leader, const CommitMemory& memory) {
  const auto& page = facts.metrics;
  if (!page || page->is_leader != true || page->proposals_pending.value_or(0) <= 0) return false;
  if (!facts.scrape || !facts.scrape->ok()) return false;
  // A write that it forwarded to the last leader may be lost, and is pending until its timeout.
  const auto is_own_from = leader.since + kRequestTimeout + input.two_election_timeouts();
  const auto& status = *facts.status;
  return facts.scrape->sent >= std::max(memory.index_since, is_own_from) &&
         status.sent >= page->at && status.raft_applied_index == memory.index;
}

}  // namespace

void remember_log_progress(const JudgeInput& input, MemberMemories members, LogProgress& progress) {
  // A restored cluster begins a new log.
  if (progress.seen_at && input.now - *progress.seen_at > input.max_page_age()) progress = {};
  const model::StatusSample* newest = nullptr;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& subject = input.subjects[i];
    if (!subject.voter || !has_fresh_status(input, subject, members[i])) continue;
    const auto& status = *subject.facts->status;
    // A write is complete only when it is applied.
    if (members[i].answer.idle_answers > 1 && status.raft_applied_index < status.raft_index)
      continue;
    if (newest == nullptr || status.raft_index > newest->raft_index) newest = &status;
  }
  if (newest == nullptr || newest->raft_index < progress.index) return;
  if (newest->raft_index > progress.index && progress.seen_at) {
    const auto after = *progress.seen_at;
    if (!progress.raised_after || after - *progress.raised_after > input.max_status_age())
      progress.rising_since = after;
    progress.raised_after = after;
    progress.is_witnessed = newest->member_id == progress.seen_by;
  }
  progress.index = newest->raft_index;
  progress.seen_by = newest->member_id;
  progress.seen_at = newest->sent;
}

void remember_commits(const JudgeInput& input, MemberMemories members, const LeaderMemory& leader,
                      CommitMemory& memory) {
  memory.have_resumed = false;
  auto& waiting = memory.waiting;
  // If clients stop writing, only reads can test the quorum.
  if (waiting && input.now - waiting->last_page > input.max_page_age()) waiting.reset();
  const auto i = input.index_of(leader.current);
  if (leader.current.none() || !i || !has_fresh_status(input, input.subjects[*i], members[*i]))
    return;
  const auto& facts = *input.subjects[*i].facts;
  remember_index(input, facts.status->raft_index, memory);
  if (!has_waiting_write(input, facts, leader, memory)) return;
  const auto& page = members[*i].page;
  if (!waiting) {
    // Of a cluster with few writes, the index may have stood still for a long time before.
    const auto since = memory.was_busy
                           ? std::max(memory.index_since, page.previous_at.value_or(page.at))
                           : page.at;
    waiting = WaitingWrites{.since = since, .first_page = page.at, .last_page = page.at};
  }
  waiting->last_page = page.at;
  waiting->are_stuck = page.at - waiting->first_page >= input.two_election_timeouts();
}

}  // namespace etcdmon::collect
