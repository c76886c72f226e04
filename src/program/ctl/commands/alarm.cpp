// `ctl alarm`.
#include <string>
#include <utility>

#include <fmt/format.h>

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

Task<ChangePlan> plan_to_disarm(CommandContext& context, const wire::AlarmResponse& alarms) {
  ChangePlan plan{.question = "Disarm?"};
  bool full = false;
  for (const auto& alarm : alarms.alarms()) {
    const bool corrupt = alarm.alarm() == wire::CORRUPT;
    full = full || alarm.alarm() == wire::NOSPACE;
    plan.lines.push_back(fmt::format("Disarms {} on member {}.",
                                     corrupt                          ? "CORRUPT"
                                     : alarm.alarm() == wire::NOSPACE ? "NOSPACE"
                                                                      : "an unknown alarm",
                                     to_hex(alarm.member_id())));
    if (corrupt)
      plan.danger = fmt::format(
          "member {} has different data from the rest of the cluster, and disarming does not "
          "repair it: remove the member, and add it again without its old data",
          to_hex(alarm.member_id()));
  }
  if (!full) co_return plan;
  auto state = co_await read_cluster_state(context);
  if (!state) co_return plan;
  co_await read_missing_quotas(context, *state);
  const auto reason = find_full_member(*state);
  if (!reason.empty()) plan.danger = fmt::format("{}: compact, then defrag, then disarm", reason);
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
