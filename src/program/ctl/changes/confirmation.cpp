#include "ctl/changes/confirmation.hpp"

#include <cstdio>
#include <utility>

#include <fmt/format.h>

#include "ctl/changes/cluster_binding.hpp"

namespace etcdmon::ctl {

Exit refuse_danger(const ChangePlan& plan) {
  return Exit{ExitCode::kError,
              fmt::format("refused: {}; use --yes to proceed anyway", plan.danger)};
}

Task<std::optional<Exit>> confirm_change(CommandContext& context, const FlagValues& flags,
                                         ChangePlan plan) {
  if (flags.on("dry-run")) {
    for (const auto& line : plan.lines) fmt::print("{}\n", line);
    if (!plan.danger.empty()) fmt::print("DANGER: {}\n", plan.danger);
    fmt::print("Nothing was changed (--dry-run).\n");
    co_return Exit{};
  }
  const bool asks = !flags.on("yes") && context.terminal().is_interactive();
  // The user may take a long time to answer, and a tunnel or a name may then lead elsewhere.
  std::optional<ClusterId> planned;
  if (asks && !flags.is_set("cluster-id")) {
    const auto id = co_await read_cluster_id(context);
    if (id) planned = *id;
  }
  for (const auto& line : plan.lines) Terminal::note(line);
  if (!plan.danger.empty()) Terminal::note(fmt::format("DANGER: {}", plan.danger));
  if (asks) {
    const bool confirmed = co_await context.terminal().ask_yes_no(std::move(plan.question));
    if (!confirmed) co_return Exit{ExitCode::kError, "cancelled, nothing was changed"};
  } else if (!flags.on("yes") && !plan.danger.empty()) {
    co_return refuse_danger(plan);
  }
  if (planned) co_return co_await refuse_other_cluster(context, *planned);
  co_return co_await check_cluster_id_flag(context, flags);
}

}  // namespace etcdmon::ctl
