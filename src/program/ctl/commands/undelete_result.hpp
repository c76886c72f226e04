// ctl/commands/undelete_result.hpp: what `ctl undelete` prints about its writes, as text or JSON.
#pragma once

#include <string>
#include <vector>

#include "ctl/command.hpp"
#include "recovery/undo/guarded_writes.hpp"
#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::ctl {

inline constexpr const char* kOutdatedValues = "the values may be outdated";

std::vector<std::string> warnings_about_releases(const recovery::UndeletePlan& plan);

/// What the first line must say: "more keys may be missing". Empty: nothing.
std::string caveat_of(const recovery::UndeletePlan& plan);

/// `written`: nullptr in a dry run.
std::string undelete_json(const recovery::UndeletePlan& plan, const recovery::WrittenKeys* written);

/// Changes `plan` to what has happened, and returns the lines that say where that differs.
std::vector<std::string> add_outcome(recovery::UndeletePlan& plan,
                                     const recovery::WrittenKeys& written,
                                     const recovery::KeyHistory& history);

/// `details` follow the result, on standard error.
Exit report_undelete(const Request& request, const recovery::UndeletePlan& plan,
                     const recovery::WrittenKeys& written, const std::vector<std::string>& details,
                     Printer& printer);

}  // namespace etcdmon::ctl
