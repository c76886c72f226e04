// Tells the leader changes that a client asked for from elections. Status shows both alike, but the
// old leader counts the calls of MoveLeader that it has completed.
#include <algorithm>
#include <ranges>

#include "collect/judge/steps.hpp"

namespace etcdmon::collect {

namespace {

// MoveLeader returns shortly after the change, and a pulse may notice the change later still.
Duration uncertainty(const JudgeInput& input) {
  return 2 * input.pulse_interval();
}

void read_transfer_counters(const JudgeInput& input, std::span<MemberMemory> members,
                            LeaderMemory& memory) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& facts = *input.subjects[i].facts;
    if (!facts.metrics || !facts.metrics->leader_transfers) continue;
    const TransferCounter now{facts.metrics->at, *facts.metrics->leader_transfers};
    auto& before = members[i].transfers;
    if (before && now.value > before->value)
      memory.transfers.push_back(
          {facts.entry.id, before->page_at, now.page_at, now.value - before->value});
    before = now;
  }
}

void assign_transfers(const JudgeInput& input, RequestedTransfers& transfers,
                      std::vector<model::LeaderChange>& history) {
  for (auto& change : std::views::reverse(history)) {
    if (transfers.count < 1 || change.at_steady < transfers.after - uncertainty(input)) return;
    // A change that only the members' counters show has no old leader, and is recorded later.
    const bool may_be_it =
        change.from.none() || (change.from == transfers.from &&
                               change.at_steady <= transfers.before + uncertainty(input));
    if (!may_be_it || change.is_requested == true) continue;
    change.is_requested = true;
    change.reason = "a client moved the leadership";
    --transfers.count;
  }
}

bool awaits_page(const JudgeInput& input, MemberMemories members,
                 const model::LeaderChange& change) {
  const auto old = input.index_of(change.from);
  if (!old || !is_alive(members[*old].reach.reach)) return false;
  const auto& counter = members[*old].transfers;
  return counter && counter->page_at <= change.at_steady + uncertainty(input) &&
         input.now - change.at_steady < input.max_page_age();
}

}  // namespace

void find_requested_changes(const JudgeInput& input, std::span<MemberMemory> members,
                            LeaderMemory& memory) {
  read_transfer_counters(input, members, memory);
  for (auto& transfers : memory.transfers) assign_transfers(input, transfers, memory.history);
  std::erase_if(memory.transfers, [&input](const RequestedTransfers& transfers) {
    return transfers.count < 1 || input.now - transfers.before > input.max_page_age();
  });
  for (auto& change : memory.history) {
    if (!change.is_requested && !awaits_page(input, members, change)) change.is_requested = false;
  }
}

}  // namespace etcdmon::collect
