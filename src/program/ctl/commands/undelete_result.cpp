#include "ctl/commands/undelete_result.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/go_text.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/text/go_json_writer.hpp"

namespace etcdmon::ctl {

std::vector<std::string> warnings_about_releases(const recovery::UndeletePlan& plan) {
  std::vector<std::string> lines;
  for (const auto& release : plan.releases)
    for (auto& line : release.lines()) lines.push_back(std::move(line));
  return lines;
}

std::string caveat_of(const recovery::UndeletePlan& plan) {
  std::vector<std::string_view> clauses;
  if (plan.may_be_incomplete) clauses.emplace_back("more keys may be missing");
  if (plan.may_be_outdated) clauses.emplace_back(kOutdatedValues);
  return fmt::to_string(fmt::join(clauses, " and "));
}

std::string undelete_json(const recovery::UndeletePlan& plan,
                          const recovery::WrittenKeys* written) {
  std::string out;
  GoJsonWriter json(out);
  json.open('{').field("dry_run", written == nullptr).key("keys").open('[');
  if (written == nullptr) {
    for (const auto& write : plan.writes) json.value(write.entry.key);
  } else {
    for (const auto key : written->written) json.value(key);
  }
  json.close(']').field("existing", plan.existing).key("left_out").open('[');
  for (const auto& each : plan.left_out) {
    json.open('{').field("key", each.key).field("reason", each.reason);
    if (!each.command.empty()) json.field("command", each.command);
    json.close('}');
  }
  json.close(']').key("helm_releases").open('[');
  for (const auto& each : plan.releases) {
    json.open('{').field("key", each.key).field("reason", each.reason);
    json.field("check_command", each.check_command).field("fix_command", each.fix_command);
    json.close('}');
  }
  json.close(']').key("different").open('[');
  for (const auto& each : plan.different) {
    json.open('{').field("key", each.key).field("revision", each.revision);
    json.field("command", each.command).close('}');
  }
  json.close(']').field("may_be_incomplete", plan.may_be_incomplete);
  json.field("may_be_outdated", plan.may_be_outdated).list("notes", plan.notes).close('}');
  return out;
}

std::vector<std::string> add_outcome(recovery::UndeletePlan& plan,
                                     const recovery::WrittenKeys& written,
                                     const recovery::KeyHistory& history) {
  std::vector<std::string> lines;
  plan.existing += written.changed.size();
  for (const auto& old : written.changed) {
    plan.different.push_back(recovery::DifferentKey::of(old, history));
    lines.push_back(fmt::format("{} was created in the meantime, and was kept. Its old value: {}",
                                go_quoted(old.key), plan.different.back().command));
  }
  using Kind = recovery::LeftOutKey::Kind;
  const auto leave_out = [&](std::string_view key, Kind kind, const char* reason) {
    plan.left_out.push_back({key, kind, reason});
    lines.push_back(fmt::format("{}: {}.", go_quoted(key), reason));
  };
  for (const auto key : written.too_large)
    leave_out(key, Kind::kBlocked, recovery::kExceedsRequestLimit);
  for (const auto key : written.superseded)
    plan.left_out.push_back({key, Kind::kIntended, "Kubernetes has replaced it with a new object"});
  // Not a failure, since controllers also remove what is obsolete, such as finished Jobs.
  for (const auto key : written.deleted_again) {
    leave_out(key, Kind::kOptional,
              "The object was written, but Kubernetes deleted it again. If you need it and its "
              "owner exists, run the command again");
  }
  auto keys = written.written;
  std::ranges::sort(keys);
  std::erase_if(plan.writes, [&keys](const recovery::PlannedWrite& write) {
    return !std::ranges::binary_search(keys, write.entry.key);
  });
  return lines;
}

Exit report_undelete(const Request& request, const recovery::UndeletePlan& plan,
                     const recovery::WrittenKeys& written, const std::vector<std::string>& details,
                     Printer& printer) {
  using Kind = recovery::LeftOutKey::Kind;
  const auto missing = plan.count(Kind::kLost) + plan.count(Kind::kBlocked);
  const bool is_json = request.flags.text("write-out") == "json";
  if (is_json) {
    printer.line(undelete_json(plan, &written));
  } else {
    const auto caveat = caveat_of(plan);
    printer.line(written.written.empty() && written.confirmed.empty()
                     ? std::string("Nothing was written.")
                     : fmt::format("Restored {}{}{}. The cluster is at revision {}.",
                                   recovery::key_count(written.written.size()),
                                   caveat.empty() ? "" : ", but ", caveat, written.revision));
  }
  std::ignore = printer.flush();
  for (const auto& line : details) Terminal::note(line);
  if (!is_json) {
    if (const auto optional = plan.count(Kind::kOptional); optional > 0)
      printer.line(
          fmt::format("Not restored: {}, listed above.", recovery::key_count(optional + missing)));
    for (const auto& line : warnings_about_releases(plan)) printer.line(line);
  }
  if (missing == 0) return {};
  return {ExitCode::kError, recovery::key_count(missing) + " could not be restored"};
}

}  // namespace etcdmon::ctl
