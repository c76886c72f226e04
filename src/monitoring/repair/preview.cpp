#include "repair/preview.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"
#include "repair/decision.hpp"
#include "repair/needs.hpp"
#include "repair/readiness.hpp"

namespace etcdmon::repair {

namespace {

constexpr Kind kAll[] = {Kind::kRecoverSpace, Kind::kDisarm,  Kind::kMoveLeader,
                         Kind::kPromote,      Kind::kCompact, Kind::kDefragment};

std::string list_free_space(const etcd::ClusterState& state) {
  std::vector<std::string> texts;
  for (const auto& member : state.members)
    if (!member.learner && member.up)
      texts.push_back(fmt::format("{} % of {} on {}", free_percent(member),
                                  human_bytes(static_cast<std::uint64_t>(member.db_size)),
                                  name_or_id(member)));
  return texts.empty() ? "No member is responding."
                       : fmt::format("The database files contain little free space: {}.",
                                     fmt::join(texts, ", "));
}

std::string why_not_needed(Kind kind, const ClusterFacts& facts) {
  const bool is_full = facts.state.has_alarm(model::AlarmType::kNospace);
  if (is_full && !ends_nospace(kind)) return "The full database must be repaired first.";
  switch (kind) {
    case Kind::kRecoverSpace:
      return "No NOSPACE alarm is active.";
    case Kind::kDisarm:
      return is_full ? "A database is still full, or its quota is unknown."
                     : "No NOSPACE alarm is active.";
    case Kind::kMoveLeader:
      return "No other member was much faster than the leader.";
    case Kind::kPromote:
      return "There is no caught-up learner.";
    case Kind::kCompact:
      return "Another program compacts the history, or the history is still short.";
    case Kind::kDefragment:
      return list_free_space(facts.state);
  }
  return {};
}

std::string find_reason_to_wait(const RemediationSettings& settings, const Memory& memory,
                                const ClusterFacts& facts, const Plan& plan, WallTime now) {
  if (!settings.allows(plan.kind))
    return fmt::format("`remediation.repairs` does not include {}", name_of(plan.kind));
  if (settings.mode == Mode::kOff) return "`remediation.mode` is off";
  if (memory.current && memory.current->kind != plan.kind)
    return fmt::format("repair {} must finish first", memory.current->id);
  if (memory.current) return {};
  auto [blockers, risks] = find_objections_now(settings, memory, facts, plan, now);
  if (!blockers.empty()) return std::move(blockers.front().text);
  return risks.empty() ? std::string() : approval_of(risks).text;
}

std::string find_future_wait(const RemediationSettings& settings, const Memory& memory,
                             const ClusterFacts& facts, Kind kind) {
  const auto warning = find_warning(settings, memory, facts, kind);
  if (!warning) return {};
  return warning->blocks() ? warning->obstacle.text : approval_of({warning->obstacle}).text;
}

}  // namespace

std::vector<Preview> preview(const RemediationSettings& settings, const Memory& memory,
                             const ClusterFacts& facts, WallTime now) {
  auto all = settings;
  all.repairs.assign(std::begin(kAll), std::end(kAll));
  std::vector<Preview> previews;
  for (auto& plan : needed_repairs(all, facts)) {
    plan.created = now;
    Preview each{.kind = plan.kind,
                 .is_needed = true,
                 .reason = plan.reason,
                 .waits_for = find_reason_to_wait(settings, memory, facts, plan, now)};
    for (const auto& step : remaining_steps(all, plan, facts)) each.steps.push_back(to_text(step));
    previews.push_back(std::move(each));
  }
  for (const auto kind : kAll)
    if (std::ranges::find(previews, kind, &Preview::kind) == previews.end())
      previews.push_back({.kind = kind,
                          .reason = why_not_needed(kind, facts),
                          .waits_for = find_future_wait(settings, memory, facts, kind)});
  return previews;
}

}  // namespace etcdmon::repair
