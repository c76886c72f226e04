// `ctl del`.
#include <cstdint>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "ctl/changes/deletion_scope.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

Parsed<etcd::DeleteOptions> parse_del(const Request& request) {
  const auto& arguments = request.arguments;
  if (arguments.empty() || arguments.size() > 2)
    return misuse("del command needs one argument as key and an optional argument as range_end");
  auto range = parse_range(request.flags, arguments);
  if (!range) return tl::unexpected(range.error());
  return etcd::DeleteOptions{*std::move(range), request.flags.on("prev-kv")};
}

namespace {

enum class Confirmation : std::uint8_t { kNotNeeded, kGiven };

// Scripts are not asked, and need not wait for the counts.
Task<Parsed<Confirmation>> confirm_deletion(CommandContext& context, const FlagValues& flags,
                                            etcd::KeyRange range) {
  const bool dry_run = flags.on("dry-run");
  const bool may_ask =
      !range.end.empty() && !flags.on("yes") && context.terminal().is_interactive();
  const bool range_is_all = range.is_all();
  if (!may_ask && !dry_run && !range_is_all) co_return Confirmation::kNotNeeded;
  std::vector<etcd::KeyRange> ranges{std::move(range)};
  const auto scope = co_await read_deletion_scope(context, std::move(ranges));
  if (!scope) co_return tl::unexpected(failed(scope.error()));
  const bool has_keys = scope->keys != 0;
  if (!dry_run && !(has_keys && range_is_all) && !needs_confirmation(*scope))
    co_return Confirmation::kNotNeeded;
  auto plan = plan_to_delete(*scope);
  const auto stop = co_await confirm_change(context, flags, std::move(plan));
  if (stop) co_return tl::unexpected(*stop);
  co_return Confirmation::kGiven;
}

}  // namespace

Task<Exit> run_del(CommandContext& context, const Request& request, Printer& printer) {
  auto options = parse_del(request);
  if (!options) co_return std::move(options).error();
  const auto confirmation = co_await confirm_deletion(context, request.flags, options->range);
  if (!confirmation) co_return confirmation.error();
  if (*confirmation == Confirmation::kNotNeeded && request.arguments.size() == 2 &&
      !request.flags.on("range") && context.terminal().is_interactive()) {
    Terminal::note(fmt::format(
        "Warning: Keys between {} and {} will be deleted. Please interrupt the command within "
        "next 2 seconds to cancel. You can provide `--range` flag to avoid the delay.",
        go_quoted(request.arguments[0]), go_quoted(request.arguments[1])));
    co_await async::sleep_for(std::chrono::seconds(2));
  }
  etcd::Kv kv(context.cluster());
  auto reply = co_await kv.del(*std::move(options), context.deadline());
  if (!reply) co_return failed(reply.error());
  printer.del(*reply);
  co_return Exit{};
}

}  // namespace etcdmon::ctl
