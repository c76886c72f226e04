#include "backup/restore_plan_text.hpp"

#include <vector>

#include <fmt/format.h>

#include "model/texts.hpp"

namespace etcdmon::backup {

namespace {

// A block that is the same on several hosts is printed once.
std::string blocks_to_paste(const std::vector<PlanCommands>& blocks) {
  std::string text;
  std::vector<std::string> hosts;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    const auto& block = blocks[i];
    if (!block.member.empty()) hosts.push_back(fmt::format("{} ({})", block.member, block.host));
    if (!hosts.empty() && i + 1 < blocks.size() && !blocks[i + 1].member.empty() &&
        blocks[i + 1].lines == block.lines)
      continue;
    text += fmt::format("\n   {}:\n", hosts.empty() ? "Here" : "On " + model::join_names(hosts));
    for (const auto& line : as_one_command(typed_lines(block)))
      text += fmt::format("     {}\n", line);
    hosts.clear();
  }
  return text;
}

}  // namespace

std::string steps_in_words(const RestorePlan& plan) {
  std::string text;
  int number = 0;
  for (const auto& step : plan.steps) text += fmt::format("  {}. {}\n", ++number, step.title);
  return text;
}

std::string steps_to_paste(const RestorePlan& plan) {
  std::string text =
      "Paste each block as a whole, as root. A block stops at its first error: fix the error and "
      "paste the block again.\nStart a step only after all blocks of the previous step have "
      "succeeded.\n";
  std::string programs;
  int number = 0;
  for (const auto& step : plan.steps) {
    text += fmt::format("\n{}. {}\n", ++number, step.title);
    if (!step.why.empty()) text += fmt::format("   {}\n", step.why);
    if (step.is_inspection) {
      text += "   Paste the inspection program from the end of this plan.\n";
      programs += fmt::format("\nThe inspection program, for step {}\n{}", number,
                              blocks_to_paste(step.commands));
    } else {
      text += blocks_to_paste(step.commands);
    }
  }
  return text + programs;
}

}  // namespace etcdmon::backup
