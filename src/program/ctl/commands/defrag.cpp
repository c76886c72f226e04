// `ctl defrag`.
#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "ctl/changes/change_plans.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/running_repair.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/defragmentation.hpp"
#include "etcd/maintenance.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

using std::chrono::steady_clock;

struct Target {
  MemberId id{};
  NamedConnection endpoint{};
};

Task<Result<MemberId>> read_member_id(CommandContext& context,
                                      etcd::ClusterConnection& connection) {
  etcd::Maintenance maintenance(connection);
  const auto status = co_await maintenance.status(context.deadline());
  if (!status) co_return status.error();
  co_return MemberId{status->header().member_id()};
}

// The members of the cluster or of --endpoints, with the leader last.
Task<Result<std::vector<Target>>> targets(CommandContext& context, const etcd::ClusterState& state,
                                          bool whole_cluster) {
  std::vector<std::string> skipped;
  auto order = defragment_order(state, skipped);
  std::vector<Target> out;
  if (whole_cluster) {
    for (const auto& line : skipped) Terminal::note(line);
    for (const auto id : order) {
      auto endpoint = context.connect_to(state.find(id)->endpoint);
      if (!endpoint) co_return std::move(endpoint).error();
      out.push_back({id, *std::move(endpoint)});
    }
    co_return out;
  }
  auto endpoints = co_await context.connect_to_each(false);
  if (!endpoints) co_return std::move(endpoints).error();
  for (auto& endpoint : *endpoints) {
    const auto id = co_await read_member_id(context, *endpoint.connection);
    if (!id) co_return id.error();
    out.push_back({*id, std::move(endpoint)});
  }
  std::ranges::stable_partition(out, [&state](const Target& target) {
    const auto* member = state.find(target.id);
    return member == nullptr || !member->leader;
  });
  co_return out;
}

std::string success_message(const FlagValues& flags, const std::string& endpoint,
                            std::chrono::nanoseconds took) {
  const auto compat = flags.text("compat");
  if (compat == "3.4" || compat == "3.5")
    return fmt::format("Finished defragmenting etcd member[{}]", endpoint);
  return fmt::format("Finished defragmenting etcd member[{}]. took {}", endpoint,
                     go_duration(took.count()));
}

void note_failure(const Target& target, const Error& error, std::chrono::nanoseconds took) {
  Terminal::note(fmt::format("Failed to defragment etcd member[{}]. took {}. ({})",
                             target.endpoint.name, go_duration(took.count()), error.message));
  if (etcd::is_outcome_unknown(error))
    Terminal::note(
        "The member may still be defragmenting. Check `endpoint status` before you continue.");
}

Task<Exit> defragment(CommandContext& context, const FlagValues& flags, std::vector<Target> targets,
                      std::size_t voters_up, Printer& printer) {
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const auto& target = targets[i];
    const auto left = targets.size() - i - 1;
    const auto begun = steady_clock::now();
    const auto deadline = context.long_deadline();
    const etcd::ConnectedMember member{target.id, target.endpoint.connection};
    // No other member waits for the recovery of the last one.
    const auto recovery = left > 0 ? std::optional(voters_up) : std::nullopt;
    const auto done = co_await etcd::defragment(context, member, recovery, deadline);
    if (!done) {
      note_failure(target, done.error(), steady_clock::now() - begun);
      if (left > 0) Terminal::note(fmt::format("{} more members were not defragmented.", left));
      co_return Exit{ExitCode::kError};
    }
    printer.line(success_message(flags, target.endpoint.name, done->took));
    printer.flush();
    if (!done->recovered)
      co_return Exit{ExitCode::kError,
                     fmt::format("the cluster is not healthy after defragmenting {}; {} more "
                                 "members were not defragmented",
                                 target.endpoint.name, left)};
  }
  co_return Exit{};
}

ChangePlan plan_without_state(const Error& error) {
  return {.lines = {fmt::format("Cannot read the state of the cluster: {}.", error.message)},
          .question = "Defragment anyway?",
          .danger = "the cluster may lose quorum while a member is being defragmented"};
}

}  // namespace

Task<Exit> run_defrag(CommandContext& context, const Request& request, Printer& printer) {
  const auto& flags = request.flags;
  if (!flags.text("data-dir").empty())
    co_return Exit{ExitCode::kBadFeature,
                   "--data-dir is for a stopped member: use etcdutl defrag --data-dir"};
  auto state = co_await read_cluster_state(context);
  if (!state && flags.on("cluster")) co_return failed(state.error());
  const auto known = state ? *state : etcd::ClusterState{};
  auto chosen = co_await targets(context, known, flags.on("cluster"));
  if (!chosen) co_return failed(chosen.error());
  std::vector<MemberId> order;
  for (const auto& target : *chosen) order.push_back(target.id);
  auto plan = state ? plan_to_defragment(*state, order) : plan_without_state(state.error());
  if (state && plan.danger.empty()) plan.danger = co_await find_running_repair(context, *state);
  const auto stop = co_await confirm_change(context, flags, std::move(plan));
  if (stop) co_return *stop;
  co_return co_await defragment(context, flags, *std::move(chosen), known.voters_up(), printer);
}

}  // namespace etcdmon::ctl
