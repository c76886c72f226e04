// ctl/commands/bursts.hpp: `ctl history` for a prefix, a namespace or a definition.
#pragma once

#include "ctl/command.hpp"
#include "recovery/undo/burst_search.hpp"

namespace etcdmon::ctl {

struct HistoryQuestion {
  recovery::KeyTarget target{};
  recovery::Period period{};
};

/// Prints each hour as soon as it is read. `reader`: it has read the present, or a file.
Exit list_bursts(CommandContext& context, const Request& request, const HistoryQuestion& question,
                 recovery::HistoryReader& reader, Printer& printer);

/// Those that the reader has found and that overlap the period, the newest first. Revisions are
/// those of the present timeline, so a period with one has none.
std::vector<backup::Timeline> timelines_in(const recovery::Period& period,
                                           const recovery::HistoryReader& reader);

}  // namespace etcdmon::ctl
