#include "cli/cluster/repair_now.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/cluster/direct_repair.hpp"
#include "cli/command/confirmation.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/output/print_json.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/connection_hint.hpp"
#include "cli/target/monitor_client.hpp"
#include "ctl/commands/running_repair.hpp"
#include "etcd/defragmentation.hpp"
#include "etcd/errors.hpp"

namespace etcdmon::cli {

namespace {

using StepKind = repair::Step::Kind;

struct RepairNowOptions : PrintOptions {
  SettingsFlags connection{*this, {"Connection"}};
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  Flag<ClusterId> cluster_id{
      *this, {"cluster-id", "hex", "Refuse if the cluster has another ID."}, hexadecimal_id};
  Switch dry_run{*this, "dry-run", "Print the plan only."};
  Switch yes{*this, "yes", "Do not ask for confirmation."};
};

std::string size_text(std::int64_t bytes) {
  return human_bytes(static_cast<std::uint64_t>(bytes));
}

// nullptr: no member has reported its size.
const etcd::MemberState* find_largest_database(const etcd::ClusterState& state) {
  const auto largest = std::ranges::max_element(state.members, {}, &etcd::MemberState::db_size);
  return largest == state.members.end() || largest->db_size == 0 ? nullptr : &*largest;
}

std::string describe_size(const etcd::ClusterState& state) {
  const auto* const largest = find_largest_database(state);
  if (largest == nullptr) return "The size of the database is unknown.";
  return fmt::format("The database has {}, and its quota is {}.", size_text(largest->db_size),
                     largest->db_size_quota > 0 ? size_text(largest->db_size_quota) : "unknown");
}

std::string describe_proposal(const std::string& cluster, const repair::SpaceProposal& proposal,
                              bool has_backups) {
  auto text = fmt::format("{}: {}\n", cluster, printable_line(proposal.plans.front().reason));
  int number = 0;
  for (const auto& step : proposal.steps)
    text += fmt::format("  {}. {}\n", ++number, printable_line(to_text(step)));
  if (proposal.find(StepKind::kCompact) != nullptr)
    text += fmt::format(
        "The old revisions are lost for good, and watches that lag behind must start again. {}\n",
        has_backups ? "A backup is taken first; if it fails, the repair continues."
                    : "Current keys are kept.");
  if (proposal.find(StepKind::kDefragment) != nullptr)
    text += fmt::format(
        "While a member is defragmented, it serves no clients, and needs up to {} of free disk "
        "space.\n",
        size_text(etcd::room_to_defragment(proposal.state)));
  for (const auto& risk : proposal.objections.risks)
    text += fmt::format("Risk: {}.\n", printable_line(risk.text));
  return text;
}

std::string describe_refusal(const SpaceFinding& found) {
  const auto& blocker = found.proposal.objections.blockers.front();
  if (blocker.reason != repair::Wait::kTooMuchData) return blocker.text;
  return fmt::format(
      "{}. {}{}Stop the client that writes the keys, delete those that are not needed, and run "
      "this command again. Or raise --quota-backend-bytes on every member",
      blocker.text, found.filled_by, found.filled_by.empty() ? "" : " ");
}

// Empty: no monitor answers, or it does not repair this cluster.
std::string find_repair_of_monitor(const StartUp& start, const etcd::ClusterState& state) {
  const MonitorChoice choice{.timeout = std::chrono::seconds(2)};
  const auto monitor = MonitorClient::from(choice, start.loaded, start.request.environment);
  if (!monitor) return {};
  return ctl::find_running_repair_in(monitor->text("/api/v1/repairs").value_or(""), state);
}

// One run of the command.
class RepairNow {
 public:
  RepairNow(const RepairNowOptions& options, const app::ClusterSettings& cluster)
      : options_(options), cluster_(cluster) {}

  Exit run() {
    const auto found = propose();
    if (!found) return fail(found.error());
    const auto& proposal = found->proposal;
    if (const auto id = proposal.state.id;
        options_.cluster_id && !id.none() && id != *options_.cluster_id)
      return refuse(fmt::format("these endpoints lead to the cluster {}, not {}", to_hex(id),
                                to_hex(*options_.cluster_id)));
    if (const auto other = find_repair_of_monitor(options_.start, proposal.state); !other.empty())
      return refuse(other);
    if (!proposal.objections.blockers.empty()) return refuse(describe_refusal(*found));
    if (proposal.plans.empty()) return end_without_plan(proposal.state);
    for (const auto& step : proposal.steps) planned_.push_back(to_text(step));
    say(describe_proposal(cluster_.name, proposal, options_.settings().backup.is_configured()));
    if (options_.dry_run) return succeed("Nothing was changed (--dry-run).");
    if (!options_.yes && !is_confirmed("confirm the plan")) return end(Exit::kUsage);
    // The question may have been open for a long time.
    if (const auto other = find_repair_of_monitor(options_.start, proposal.state); !other.empty())
      return refuse(other);
    return repair(proposal);
  }

 private:
  Result<SpaceFinding> propose() {
    const Interrupt interrupt;
    return propose_space_repair(options_.settings(), cluster_, progress_);
  }

  Exit end_without_plan(const etcd::ClusterState& state) {
    const auto* const largest = find_largest_database(state);
    if (largest == nullptr || largest->db_size_quota == 0)
      return refuse(
          "etcd has no NOSPACE alarm, and its quota is unknown because /metrics cannot be read");
    is_done_ = true;
    return succeed("Nothing to do. " + describe_size(state));
  }

  Exit repair(const repair::SpaceProposal& proposal) {
    const Interrupt interrupt;
    const auto outcome = run_space_repair(options_.settings(), cluster_, proposal, progress_);
    if (!outcome) return fail(outcome.error());
    const auto& last = outcome->end;
    is_done_ = last.end == repair::Plan::State::kDone;
    if (is_done_)
      return succeed(fmt::format("Done. {} {}", last.why, describe_size(outcome->state)));
    const bool may_lack_room = last.step.kind == StepKind::kDefragment && !last.step.member.none();
    return fail(command_error(
        "{}{}", printable_line(last.why),
        may_lack_room ? " Check the free disk space of all members before you try again." : ""));
  }

  // Progress goes to standard error if standard output is for JSON.
  void say(const std::string& lines) const {
    auto* const out = options_.output.is_json() ? stderr : stdout;
    fmt::print(out, "{}", lines);
    std::fflush(out);
  }

  Exit succeed(std::string result) {
    result_ = std::move(result);
    say(printable_line(result_) + '\n');
    return end(Exit::kOk);
  }
  Exit refuse(const std::string& why) {
    return fail(command_error("refused: {}", printable_line(why)));
  }
  Exit fail(const Error& error) {
    error_ = etcd::is_not_authorised(error)
                 ? fmt::format("{}; pass --user with the root role, or {}", error.message,
                               repair::kNeedsPrivileges)
                 : with_connection_hint(error);
    print_warning("{}", error_);
    return end(error.code == ErrorCode::kCancelled ? Exit::kInterrupted : Exit::kFailed);
  }
  Exit end(Exit exit) const {
    const auto or_null = [](const std::string& text) {
      return text.empty() ? nlohmann::json() : nlohmann::json(text);
    };
    if (options_.output.is_json())
      print_as_json({{"cluster", cluster_.name},
                     {"planned_steps", planned_},
                     {"started_steps", started_},
                     {"done", is_done_},
                     {"result", or_null(result_)},
                     {"error", or_null(error_)}});
    return exit;
  }

  const RepairNowOptions& options_;
  const app::ClusterSettings& cluster_;
  Words planned_{};
  Words started_{};
  bool is_done_ = false;
  std::string result_{};
  std::string error_{};
  RepairProgress progress_{
      .on_step =
          [this](const repair::Step& step) {
            started_.push_back(to_text(step));
            say(fmt::format("[{}/{}] {}\n", started_.size(),
                            std::max(started_.size(), planned_.size()),
                            printable_line(started_.back())));
          },
      .on_note = [this](const std::string& text) { say("      " + printable_line(text) + '\n'); }};
};

Result<Exit> repair_now(const RepairNowOptions& options) {
  ETCDMON_TRY(const auto* const cluster,
              find_cluster(options.settings(), options.chosen_cluster()));
  return RepairNow(options, *cluster).run();
}

}  // namespace

Command repair_now_command() {
  return {.name = "now",
          .summary = "free a full or nearly full database; needs no running monitor",
          .action = repair_now,
          .notes =
              "Prints the plan and asks once. Then compacts the history, defragments one member at "
              "a time, and disarms the NOSPACE\nalarm. If interrupted, run the same command to "
              "continue. With authentication, the user needs the root role.\n\nExit code 0: done, "
              "or nothing to do; 1: refused or failed; 2: invalid flags or not confirmed; 130: "
              "interrupted.",
          .skips_destructors = true};
}

}  // namespace etcdmon::cli
