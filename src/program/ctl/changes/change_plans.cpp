#include "ctl/changes/change_plans.hpp"

#include <utility>

#include <fmt/format.h>

#include "etcd/defragmentation.hpp"

namespace etcdmon::ctl {

using etcd::ClusterState;
using etcd::quorum_of;
using etcd::quorum_summary;

namespace {

std::string unstarted_member(const ClusterState& state) {
  for (const auto& member : state.members) {
    if (member.name.empty() && !member.up)
      return fmt::format("Member {} was added but has not started yet: start or remove it first.",
                         to_hex(member.id));
  }
  return {};
}

// A voter that does not answer this machine may still work.
std::string describe_present(const ClusterState& state) {
  const auto voters = state.voters();
  const auto up = state.voters_up();
  if (up >= quorum_of(voters)) {
    return fmt::format(
        "Now: {}.{}", quorum_summary(voters, up),
        up < voters ? " Only voters that are reachable from this machine are counted." : "");
  }
  return fmt::format(
      "Now: {} of {} voters are reachable from this machine. The state of the others is unknown.",
      up, voters);
}

std::string megabytes(std::int64_t bytes) {
  return fmt::format("{:.1f} MB", static_cast<double>(bytes) / 1e6);
}

}  // namespace

ChangePlan plan_to_remove(const ClusterState& state, MemberId id) {
  const auto* member = state.find(id);
  if (member == nullptr) {
    return {.lines = {fmt::format("{} is not a member of this cluster.", to_hex(id))},
            .question = fmt::format("Remove {} anyway?", to_hex(id))};
  }
  ChangePlan plan{.question = fmt::format("Remove {}?", member->title())};
  const auto voters = state.voters();
  const auto up = state.voters_up();
  plan.lines.push_back(describe_present(state));
  if (member->learner) {
    plan.lines.emplace_back("It is a learner: the quorum does not change.");
    return plan;
  }
  const auto voters_after = voters - 1;
  const auto up_after = up - (member->up ? 1U : 0U);
  plan.lines.push_back(fmt::format("After removing {}{}: {}.", member->title(),
                                   member->leader ? ", the leader" : "",
                                   quorum_summary(voters_after, up_after)));
  if (voters_after == 0) {
    plan.danger = "it is the only voter";
  } else if (up_after < quorum_of(voters_after)) {
    plan.danger = fmt::format("removing {} would lose quorum: {} of {} voters would be up",
                              member->title(), up_after, voters_after);
  } else if (member->up && up < voters) {
    plan.lines.emplace_back(
        "Another voter is not responding: if it is down, remove or repair that one first.");
  }
  return plan;
}

ChangePlan plan_to_add(const ClusterState& state, const std::string& name, bool learner) {
  ChangePlan plan{.question = fmt::format("Add {}?", name)};
  const auto voters = state.voters();
  const auto up = state.voters_up();
  plan.lines.push_back(describe_present(state));
  if (auto line = unstarted_member(state); !line.empty()) plan.lines.push_back(std::move(line));
  if (learner) {
    plan.lines.emplace_back(
        "A learner does not vote: the quorum does not change until it is promoted.");
    return plan;
  }
  plan.lines.push_back(fmt::format("After adding {}, until it has started: {}.", name,
                                   quorum_summary(voters + 1, up)));
  if (up < voters)
    plan.lines.emplace_back(
        "A voter is not responding: to replace it, remove it before adding another.");
  if (up < quorum_of(voters + 1)) {
    plan.danger = fmt::format(
        "adding a voter would lose quorum until it has started: {} of {} voters would be up", up,
        voters + 1);
  } else {
    plan.lines.emplace_back("With --learner, the member catches up before it becomes a voter.");
  }
  return plan;
}

ChangePlan plan_to_defragment(const ClusterState& state, const std::vector<MemberId>& order) {
  ChangePlan plan{.question = fmt::format("Defragment {} member{}?", order.size(),
                                          order.size() == 1 ? "" : "s")};
  plan.lines.push_back(describe_present(state));
  for (const auto id : order) {
    const auto* member = state.find(id);
    if (member == nullptr) continue;
    plan.lines.push_back(
        fmt::format("{}{}: {}, in use {}; it will not respond while it is being defragmented.",
                    member->title(), member->leader ? ", the leader" : "",
                    megabytes(member->db_size), megabytes(member->db_size_in_use)));
  }
  plan.lines.push_back(
      fmt::format("Each disk needs {} of free space. etcd does not report free disk space: check "
                  "with df first.",
                  megabytes(etcd::room_to_defragment(state))));
  plan.danger = etcd::quorum_danger(state);
  return plan;
}

}  // namespace etcdmon::ctl
