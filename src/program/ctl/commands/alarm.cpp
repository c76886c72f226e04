// `ctl alarm`.
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/changes/confirmation.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/context/member_metric.hpp"
#include "etcd/cluster_state.hpp"
#include "etcd/defragmentation.hpp"
#include "etcd/maintenance.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

model::AlarmType to_type(wire::AlarmType type) {
  if (type == wire::NOSPACE) return model::AlarmType::kNospace;
  if (type == wire::CORRUPT) return model::AlarmType::kCorrupt;
  return model::AlarmType::kUnknown;
}

std::string describe_disarming(const wire::AlarmMember& alarm) {
  const auto* const name = alarm.alarm() == wire::CORRUPT   ? "CORRUPT"
                           : alarm.alarm() == wire::NOSPACE ? "NOSPACE"
                                                            : "an unknown alarm";
  // etcd 3.5 does not name the member of a CORRUPT alarm.
  if (alarm.member_id() == 0) return fmt::format("Disarms {}.", name);
  return fmt::format("Disarms {} on member {}.", name, to_hex(alarm.member_id()));
}

std::string describe_unproven_data(std::string_view why) {
  return fmt::format("etcd has found different data, and the hashes cannot be compared: {}", why);
}

// Empty: all voters have the same hash. The alarm stops all writes, so the latest revision is the
// same for all intact members. Each of them scans its database once.
Task<std::string> find_different_data(CommandContext& context, const etcd::ClusterState& state) {
  if (state.voters() < 2) co_return describe_unproven_data("there is only one voter");
  std::map<std::tuple<std::uint32_t, std::int64_t, std::int64_t>, std::vector<std::string>> by_hash;
  for (const auto& member : state.members) {
    if (member.learner) continue;
    const auto connection = context.connect_to_member(member.endpoint);
    if (!member.up || !connection)
      co_return describe_unproven_data(member.title() + " is not responding");
    etcd::Maintenance maintenance(**connection);
    const auto reply = co_await maintenance.hash_kv(0, context.long_deadline());
    if (!reply) co_return describe_unproven_data(member.title() + ": " + reply.error().message);
    if (reply->header().member_id() != member.id.value)
      co_return describe_unproven_data("another member responds at " + member.endpoint);
    by_hash[{reply->hash(), reply->header().revision(), reply->compact_revision()}].push_back(
        member.title());
  }
  if (by_hash.size() == 1) co_return std::string();
  std::vector<std::string> outvoted;
  for (const auto& [hash, members] : by_hash) {
    if (members.size() < etcd::quorum_of(state.voters()))
      outvoted.insert(outvoted.end(), members.begin(), members.end());
  }
  if (outvoted.size() == state.voters())
    co_return "the members have different data, and no majority has the same hash";
  co_return fmt::format(
      "the majority has different data from {}, and disarming does not repair that: remove the "
      "member, and add it again without its old data",
      fmt::join(outvoted, " and "));
}

Task<ChangePlan> plan_to_disarm(CommandContext& context, const wire::AlarmResponse& alarms) {
  ChangePlan plan{.question = "Disarm?"};
  bool full = false;
  bool corrupt = false;
  for (const auto& alarm : alarms.alarms()) {
    corrupt = corrupt || alarm.alarm() == wire::CORRUPT;
    full = full || alarm.alarm() == wire::NOSPACE;
    plan.lines.push_back(describe_disarming(alarm));
  }
  if (!full && !corrupt) co_return plan;
  auto state = co_await read_cluster_state(context);
  if (!state) {
    if (corrupt) plan.danger = describe_unproven_data(state.error().message);
    co_return plan;
  }
  if (corrupt) {
    plan.danger = co_await find_different_data(context, *state);
    if (!plan.danger.empty()) co_return plan;
    plan.lines.emplace_back("All voters have the same hash.");
  }
  if (!full) co_return plan;
  co_await read_missing_quotas(context, *state);
  const auto reason = find_full_member(*state);
  if (reason.empty()) co_return plan;
  plan.danger = corrupt ? fmt::format(
                              "{}, so etcd will raise NOSPACE again; it compacts only after "
                              "CORRUPT is disarmed",
                              reason)
                        : fmt::format("{}: compact, then defrag, then disarm", reason);
  co_return plan;
}

}  // namespace

Task<Exit> run_alarm_list(CommandContext& context, const Request& request, Printer& printer) {
  if (!request.arguments.empty())
    co_return bad_arguments("alarm list command accepts no arguments");
  etcd::Maintenance maintenance(context.cluster());
  const auto reply = co_await maintenance.alarms(context.deadline());
  co_return print_reply<AlarmReply>(printer, reply);
}

Task<Exit> run_alarm_disarm(CommandContext& context, const Request& request, Printer& printer) {
  if (!request.arguments.empty())
    co_return bad_arguments("alarm disarm command accepts no arguments");
  etcd::Maintenance maintenance(context.cluster());
  const auto alarms = co_await maintenance.alarms(context.deadline());
  if (!alarms) co_return failed(alarms.error());
  if (!alarms->alarms().empty()) {
    auto plan = co_await plan_to_disarm(context, *alarms);
    // Needs --yes on a terminal too: answering "y" by habit must not disarm a CORRUPT alarm.
    if (!plan.danger.empty() && !request.flags.on("yes") && !request.flags.on("dry-run"))
      co_return refuse_danger(plan);
    const auto stop = co_await confirm_change(context, request.flags, std::move(plan));
    if (stop) co_return *stop;
  }
  wire::AlarmResponse disarmed;
  for (const auto& alarm : alarms->alarms()) {
    const model::AlarmEntry entry{MemberId{alarm.member_id()}, to_type(alarm.alarm())};
    const auto reply = co_await maintenance.disarm(entry, context.deadline());
    if (!reply) co_return failed(reply.error());
    disarmed.mutable_alarms()->MergeFrom(reply->alarms());
  }
  printer.print(AlarmReply{disarmed});
  co_return Exit{};
}

}  // namespace etcdmon::ctl
