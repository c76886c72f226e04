#include "cli/cause/explained_log.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/units.hpp"
#include "cli/command/exit.hpp"
#include "cli/output/start_text.hpp"
#include "cli/output/style.hpp"
#include "etcdlog/line.hpp"
#include "etcdlog/matcher.hpp"

namespace etcdmon::cli {

namespace {

using distribution::Distribution;
using etcdlog::Explanation;
using etcdlog::KnownMessage;
using etcdlog::LoggedProblem;
using nlohmann::json;

std::string with_commas(std::uint64_t count) {
  auto digits = fmt::format("{}", count);
  for (auto at = static_cast<std::ptrdiff_t>(digits.size()) - 3; at > 0; at -= 3)
    digits.insert(static_cast<std::size_t>(at), 1, ',');
  return digits;
}

std::string counted(std::uint64_t count, std::string_view one) {
  return fmt::format("{} {}{}", with_commas(count), one, count == 1 ? "" : "s");
}

std::string origin_of(const KnownMessage& message) {
  if (!message.written_by.empty()) return fmt::format("by {}", message.written_by);
  return fmt::format("by etcd {}, level {}", versions_of(message), name_of(message.level));
}

void print_advice(const KnownMessage& message, const etcdlog::NextStep& next,
                  const Distribution& run_by, std::string_view indent) {
  fmt::print("{}{}\n", indent, message.meaning);
  const bool needs_flag = message.lookup != etcdlog::Lookup::kNone && run_by.name.empty();
  fmt::print("{}Next: {}{}\n", indent, next.text,
             needs_flag ? " For other commands, add --distribution." : "");
  if (!next.command.empty()) fmt::print("{}  {}\n", indent, next.command);
  if (!message.runbook.empty())
    fmt::print("{}Runbook: etcd-monitor rules show {}{}{}\n", indent, message.runbook,
               run_by.name.empty() ? "" : " --distribution=", run_by.name);
}

// Empty: the line has no time.
std::string logged_time(std::optional<WallTime> at) {
  return timeline_time(at, TimeZone::utc());
}

// " from 2026-03-01 10:00:00 UTC to 2026-03-01 10:31:40 UTC"; empty: the lines have no time.
std::string period_text(const Explanation& explanation) {
  if (!explanation.first) return {};
  const auto from = logged_time(explanation.first);
  const auto to = logged_time(explanation.last);
  return from == to ? " at " + from : fmt::format(" from {} to {}", from, to);
}

std::string repetitions(const LoggedProblem& problem) {
  std::vector<std::string> facts;
  if (!problem.members.empty())
    facts.push_back(fmt::format("{}", fmt::join(problem.members, ", ")));
  if (problem.count > 1) {
    const auto until = logged_time(problem.last);
    const bool lasted = until != logged_time(problem.first);
    const auto episodes =
        problem.episodes > 1 ? " in " + counted(problem.episodes, "episode") : std::string();
    facts.push_back(fmt::format("{}{}{}", counted(problem.count, "time"), episodes,
                                lasted ? " until " + until : ""));
  }
  return facts.empty() ? "" : fmt::format(" ({})", fmt::join(facts, "; "));
}

void print_problem(const LoggedProblem& problem, const Distribution& run_by) {
  const auto& message = *problem.message;
  const auto time = logged_time(problem.first);
  const auto head = fmt::format("{}{}{}{}", time, time.empty() ? "" : "  ", message.headline,
                                repetitions(problem));
  if (!problem.cause) {
    fmt::print("\n{}: {}\n", name_of(message.severity), head);
  } else if (message.severity == model::Severity::kCritical) {
    fmt::print("    led to  critical: {}\n", head);
  } else {
    fmt::print("    led to  {}\n", head);
    return;
  }
  const std::string_view indent = problem.cause ? "      " : "  ";
  fmt::print("{}> {}\n", indent, problem.line);
  print_advice(message, problem.next, run_by, indent);
}

// Their own advice would be outdated, or would contradict the diagnosis.
void print_closed_problems(const Explanation& explanation, etcdlog::Standing standing,
                           std::string_view heading) {
  for (const auto& problem : explanation.problems) {
    if (problem.standing != standing || problem.message->severity == model::Severity::kInfo)
      continue;
    const auto time = logged_time(problem.first);
    fmt::print("{}  {}{}{}{}\n", std::exchange(heading, {}), time, time.empty() ? "" : "  ",
               problem.message->headline, repetitions(problem));
  }
}

void print_unknown_lines(const Explanation& explanation) {
  if (explanation.unknown_lines == 0) return;
  fmt::print("\nNot understood: {} with warnings or errors.\n",
             counted(explanation.unknown_lines, "line"));
  auto rest = explanation.unknown_lines;
  for (const auto& unknown : explanation.unknown) {
    fmt::print("  {}: {} ({})\n", name_of(unknown.level), unknown.text,
               counted(unknown.count, "time"));
    rest -= unknown.count;
  }
  if (rest > 0) fmt::print("  and {} (--limit=0 prints more)\n", counted(rest, "other line"));
}

void print_left_out(const Explanation& explanation) {
  std::vector<std::string> parts;
  if (const auto normal = explanation.ordinary_lines() - explanation.unclassified_lines; normal > 0)
    parts.push_back(counted(normal, "line") + " of normal operation");
  if (explanation.unclassified_lines > 0)
    parts.push_back(counted(explanation.unclassified_lines, "line") + " without a log level");
  if (explanation.omitted_problems > 0) {
    const auto critical = explanation.omitted_critical_problems;
    parts.push_back(fmt::format("{} of {} ({}--limit=0 prints them)",
                                counted(explanation.omitted_lines, "line"),
                                counted(explanation.omitted_problems, "more finding"),
                                critical > 0 ? fmt::format("{} critical; ", critical) : ""));
  }
  if (!parts.empty() || !explanation.notes.empty()) fmt::print("\n");
  if (!parts.empty()) fmt::print("Left out: {}.\n", fmt::join(parts, ", "));
  for (const auto& note : explanation.notes) fmt::print("Note: {}\n", note);
}

std::string verdict_of(const startup::ExplainedLog& explanation) {
  const auto matter = explanation.explained_lines;
  const bool has_problem = std::ranges::any_of(explanation.problems, [](const auto& problem) {
    return problem.message->severity != model::Severity::kInfo;
  });
  auto known = has_problem
                   ? fmt::format("{} {}", with_commas(matter), matter == 1 ? "matters" : "matter")
               : explanation.start.empty() ? "no known problems"
                                           : "a member does not start";
  const auto unknown = explanation.unknown_lines;
  if (unknown == 0) return known;
  return fmt::format("{}, {} {} not understood", known, has_problem ? "and" : "but",
                     unknown == 1 ? "1 warning or error is"
                                  : fmt::format("{} warnings or errors are", with_commas(unknown)));
}

}  // namespace

void print_meaning(const std::vector<const KnownMessage*>& messages, const Distribution& run_by) {
  const auto& message = *messages.front();
  fmt::print("{}: {}\n\n", name_of(message.severity), message.headline);
  print_advice(message, next_step(message, run_by), run_by, "");
  fmt::print("Logged {}: \"{}\"\n", origin_of(message), message.name());
  for (std::size_t i = 1; i < messages.size(); ++i) {
    if (messages[i]->is_generic) continue;
    fmt::print("\nAlso \"{}\": {}\n", messages[i]->name(), messages[i]->headline);
  }
}

void print_unknown_message(const std::string& line, bool as_json) {
  constexpr std::size_t kShown = 3;
  const auto similar = etcdlog::similar_messages(etcdlog::message_of(line), kShown);
  if (as_json) {
    json names = json::array();
    for (const auto* const message : similar) names.push_back(message->name());
    fmt::print("{}\n", json{{"findings", json::array()}, {"similar", std::move(names)}}.dump(2));
    return;
  }
  print_warning("unknown message: {}", etcdlog::message_of(line));
  for (const auto* const message : similar)
    fmt::print(stderr, "  Similar: \"{}\": {}\n", message->name(), message->headline);
  fmt::print(stderr, "etcd-monitor explain-log --list prints all known messages.\n");
}

void print_slow_requests(const Explanation& explanation) {
  if (explanation.slow_requests.empty()) return;
  constexpr std::string_view kNoClient = "not logged";
  auto width = kNoClient.size();
  for (const auto& group : explanation.slow_requests) width = std::max(width, group.client.size());
  constexpr std::string_view kRow = "  {:<{}}  {:>8}  {:>8}  {:>10}  {} {}\n";
  fmt::print("\nSlow requests:\n");
  fmt::print(kRow, "CLIENT", width, "COUNT", "BYTES", "SLOWEST", "OPERATION", "AND KEY");
  for (const auto& group : explanation.slow_requests)
    fmt::print(kRow, group.client.empty() ? kNoClient : group.client, width, group.count,
               human_bytes(group.bytes), human_duration(group.slowest), group.operation, group.key);
  if (explanation.other_slow_requests > 0)
    fmt::print("  and {} (--limit=0 prints more)\n",
               counted(explanation.other_slow_requests, "other request"));
}

void print_explained_log(const startup::ExplainedLog& explanation) {
  fmt::print("{}{}: {}.\n", counted(explanation.lines, "line"), period_text(explanation),
             verdict_of(explanation));
  for (const auto& finding : explanation.start) fmt::print("{}", start_finding_text(finding));
  for (auto problem : explanation.problems) {
    if (problem.standing != etcdlog::Standing::kOpen) continue;
    if (problem.cause && explanation.problems[*problem.cause].standing != etcdlog::Standing::kOpen)
      problem.cause.reset();
    print_problem(problem, *explanation.run_by);
  }
  print_closed_problems(explanation, etcdlog::Standing::kDiagnosed, "\nThe log also has:\n");
  print_closed_problems(explanation, etcdlog::Standing::kSolved, "\nSolved by a later start:\n");
  print_slow_requests(explanation);
  print_unknown_lines(explanation);
  print_left_out(explanation);
}

void print_known_messages(bool as_json, const Distribution& run_by) {
  if (as_json) {
    fmt::print("{}\n", etcdlog::known_messages_json(run_by));
    return;
  }
  for (const auto& message : etcdlog::known_messages())
    fmt::print("{}\n  {}: {}\n", message.name(), name_of(message.severity), message.headline);
}

}  // namespace etcdmon::cli
