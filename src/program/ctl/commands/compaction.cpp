// `ctl compaction`.
#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "ctl/changes/confirmation.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/kv.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

Task<Result<ChangePlan>> plan_compaction(CommandContext& context, std::int64_t revision) {
  etcd::Kv kv(context.cluster());
  etcd::GetOptions options{.range = etcd::KeyRange::one("health"), .count_only = true};
  const auto reply = co_await kv.get(std::move(options), context.deadline());
  if (!reply) co_return reply.error();
  ChangePlan plan{.question = fmt::format("Compact up to revision {}?", revision)};
  plan.lines.push_back(fmt::format(
      "The cluster is at revision {}. This permanently deletes the history of all keys before "
      "revision {}; watches that are further behind must be restarted.",
      reply->header().revision(), revision));
  co_return plan;
}

}  // namespace

Task<Exit> run_compaction(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1) co_return bad_arguments("compaction command needs 1 argument");
  const auto revision = parse_go_int(request.arguments[0], 10);
  if (!revision) co_return failed(revision.error());
  if (request.flags.on("dry-run") || context.terminal().is_interactive()) {
    auto plan = co_await plan_compaction(context, *revision);
    if (!plan) co_return failed(plan.error());
    const auto stop = co_await confirm_change(context, request.flags, *std::move(plan));
    if (stop) co_return *stop;
  }
  etcd::Kv kv(context.cluster());
  const etcd::CompactOptions options{*revision, request.flags.on("physical")};
  const auto deadline = options.physical ? context.long_deadline() : context.deadline();
  const auto reply = co_await kv.compact(options, deadline);
  if (!reply) co_return failed(reply.error());
  printer.line(fmt::format("compacted revision {}", *revision));
  co_return Exit{};
}

}  // namespace etcdmon::ctl
