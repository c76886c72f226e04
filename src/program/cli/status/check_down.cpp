#include <cstdio>

#include <fmt/format.h>

#include "api/rest/what_if.hpp"
#include "base/printable_text.hpp"
#include "cli/command/command.hpp"
#include "cli/status/check.hpp"
#include "model/texts.hpp"

namespace etcdmon::cli {

namespace {

void print_row(std::string_view name, std::string_view value) {
  fmt::print("  {:<20} {}\n", name, value);
}

void print_text(const membership::Outlook& outlook) {
  const auto word = [](bool works) { return works ? "yes" : "NO"; };
  fmt::print("{}\n", printable_line(outlook.summary));
  print_row("writes", word(outlook.writes));
  print_row("linearizable reads", word(outlook.linearizable_reads));
  print_row("serializable reads", word(outlook.serializable_reads));
  print_row("voters up", fmt::format("{} of {}, quorum is {}", outlook.available, outlook.voters,
                                     outlook.quorum_size));
  print_row("failure tolerance", std::to_string(outlook.failures_tolerated));
  print_row("can lead", outlook.can_lead.empty()
                            ? "none"
                            : printable_line(model::join_names(outlook.can_lead)));
  if (!outlook.already_down.empty())
    print_row("already down", printable_line(model::join_names(outlook.already_down)));
}

}  // namespace

PrintedOutlook print_outlook(const model::ClusterView& view, const std::vector<std::string>& down,
                             bool json_output) {
  const auto outlook = membership::what_if(view, down);
  if (!outlook) {
    print_warning("--down: {}", printable_line(outlook.error().message));
    return {.exit = Exit::kUnknown, .json = {}};
  }
  if (!json_output) print_text(*outlook);
  return {.exit = outlook->writes ? Exit::kOk : Exit::kFailed,
          .json = api::rest::what_if_page(view, *outlook)};
}

}  // namespace etcdmon::cli
