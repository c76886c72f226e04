#include "ctl/changes/confirmation.hpp"

#include <cstdio>
#include <utility>

#include <fmt/format.h>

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
  for (const auto& line : plan.lines) Terminal::note(line);
  if (!plan.danger.empty()) Terminal::note(fmt::format("DANGER: {}", plan.danger));
  if (flags.on("yes")) co_return std::nullopt;
  if (!context.terminal().is_interactive()) {
    if (plan.danger.empty()) co_return std::nullopt;
    co_return refuse_danger(plan);
  }
  const bool confirmed = co_await context.terminal().ask_yes_no(std::move(plan.question));
  if (confirmed) co_return std::nullopt;
  co_return Exit{ExitCode::kError, "cancelled, nothing was changed"};
}

}  // namespace etcdmon::ctl
