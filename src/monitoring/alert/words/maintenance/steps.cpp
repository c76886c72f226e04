#include "alert/words/maintenance/steps.hpp"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/words/advice/host_commands.hpp"
#include "alert/words/advice/steps.hpp"
#include "alert/words/command/own_command.hpp"

namespace etcdmon::alert {

namespace {

using model::Advice;
using model::MaintainedMember;
using model::Maintenance;
using State = MaintainedMember::State;

const AdvisedMember* find(const AdviceFacts& facts, MemberId id) {
  const auto found = std::ranges::find(facts.members, id, &AdvisedMember::id);
  return found == facts.members.end() ? nullptr : &*found;
}

const MaintainedMember* first_in(const Maintenance& maintenance, State state) {
  const auto found = std::ranges::find(maintenance.members, state, &MaintainedMember::state);
  return found == maintenance.members.end() ? nullptr : &*found;
}

// A voter that was restarted already, so that the leader does not change again.
const AdvisedMember* find_new_leader(const AdviceFacts& facts, const Maintenance& maintenance) {
  const AdvisedMember* best = nullptr;
  for (const auto& member : facts.members) {
    if (member.leader || !member.voter || !member.state.has_status()) continue;
    const auto known = std::ranges::find(maintenance.members, member.id, &MaintainedMember::id);
    const bool stays = known == maintenance.members.end() || known->state == State::kDone;
    if (best == nullptr || stays) best = &member;
    if (stays) break;
  }
  return best;
}

Step move_leader(const AdvisedMember& leader, const AdvisedMember& target) {
  return own_step("Transfer leadership to another member, so that writes pause for less than 1 s.",
                  {{model::Verb::kCtlMoveLeader, {to_hex(target.id)}, {leader.url}}},
                  fmt::format("{} is the leader", target.name));
}

}  // namespace

std::vector<Advice> planned_steps(const model::ClusterView& view, const Maintenance& maintenance,
                                  const EtcdAccess& access, bool is_loss_suspected) {
  auto facts = advice_facts(view.observation, view.assessment);
  facts.loss.is_suspected = is_loss_suspected;
  const AdviceCase about{.facts = facts, .access = access, .rule = {}, .subject = {}, .member = {}};
  if (auto copy = copy_stopped_members(about)) return {to_advice(*copy, access)};
  const auto failed = std::ranges::find_if(maintenance.members, is_down_out_of_turn);
  const bool has_failed = failed != maintenance.members.end();
  if (const auto* const stopped = has_failed ? &*failed : first_in(maintenance, State::kStopped)) {
    const auto* const member = find(facts, stopped->id);
    auto text =
        has_failed
            ? fmt::format(
                  "{} went down out of turn. Start it again before you stop another member.",
                  stopped->name)
            : fmt::format("Start {} again as soon as your work on it is done.", stopped->name);
    if (member == nullptr) return {{.text = std::move(text)}};
    return {to_advice(start_etcd(facts, {member}, std::move(text)), access)};
  }
  if (const auto* const behind = first_in(maintenance, State::kCatchesUp))
    return {{.text = fmt::format("Wait until {} has caught up.", behind->name)}};
  const auto* const next = first_in(maintenance, State::kWaits);
  if (next == nullptr)
    return {{.text = "End the maintenance, so that all alerts are sent again.",
             .command = own_command(access, {model::Verb::kMaintenanceEnd,
                                             {model::flag("cluster", maintenance.cluster)}}),
             .touches = "nothing"}};
  const auto* const member = find(facts, next->id);
  if (!maintenance.next.is_safe() || member == nullptr)
    return {{.text = "Do not stop any member until the cause is fixed."}};
  std::vector<Advice> steps;
  const auto* const target = member->leader ? find_new_leader(facts, maintenance) : nullptr;
  if (target != nullptr) steps.push_back(to_advice(move_leader(*member, *target), access));
  steps.push_back(to_advice(
      restart_etcd(facts, {member}, fmt::format("Do your work on {}, and restart it.", next->name)),
      access));
  return steps;
}

}  // namespace etcdmon::alert
