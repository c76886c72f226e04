#include "startup/explained_log.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "startup/facts.hpp"
#include "startup/finding_json.hpp"

namespace etcdmon::startup {

namespace {

using etcdlog::LoggedProblem;
using etcdlog::Standing;

std::string plain_command(model::Command command) {
  if (const auto urls = std::exchange(command.endpoints, {}); !urls.empty())
    command.arguments.push_back(model::flag("endpoints", fmt::to_string(fmt::join(urls, ","))));
  const auto& verb = definition_of(command.verb);
  return fmt::format("etcd-monitor {}{}{}", verb.family == model::CommandFamily::kCtl ? "ctl " : "",
                     verb.words, to_text(command.arguments));
}

// A member that has started and then lost its quorum has another kind of problem.
bool has_not_started(const Site& site) {
  const auto& start = site.report.starts.back();
  return !start.was_ready || start.has_failed() || start.ending == Ending::kOutOfMemory;
}

// The table of messages says as much about these.
bool adds_nothing(const StartFinding& finding) {
  return finding.cause == kUnknownCause || finding.cause == "still-starting" ||
         finding.cause == "logged-error";
}

// A slow disk or too much load is a problem of its own, even while a member does not start.
bool is_about_starting(model::CauseKind kind) {
  using enum model::CauseKind;
  constexpr std::array kKinds{kChange, kData,   kNetwork,  kCertificate, kMember,
                              kLeader, kErrors, kDiskFull, kMemory};
  return std::ranges::count(kKinds, kind) > 0;
}

// The error, and what systemd logs about the exit.
bool has_got_past(const Site& site, const LoggedProblem& problem) {
  const auto& starts = site.report.starts;
  const auto& last = starts.back();
  const auto has_it = [&problem](const Start& start) {
    return start.failure_message == problem.message ||
           (start.has_failed() && problem.message->written_by == "systemd");
  };
  return last.first && problem.last && *problem.last <= *last.first && !has_it(last) &&
         (last.was_ready || last.has_failed() || last.waits_for_peers()) &&
         std::ranges::any_of(starts, has_it);
}

// For all members that wrote it. A problem without members is from the log without a name.
bool holds_for_writers(const StartFacts& facts, const LoggedProblem& problem, const auto& holds) {
  const auto writers = problem.members.empty() ? std::vector{std::string()} : problem.members;
  return std::ranges::all_of(writers, [&](const std::string& writer) {
    const auto site = std::ranges::find(facts.sites, writer, &Site::name);
    return site != facts.sites.end() && holds(*site);
  });
}

}  // namespace

ExplainedLog explain(const etcdlog::LogReader& reader, std::size_t limit) {
  ExplainedLog explanation{reader.explain(limit)};
  StartFacts facts{.run_by = explanation.run_by, .commands = {&plain_command}};
  for (const auto& [member, starts] : explanation.starts) {
    if (!starts.empty() && (starts.back().has_beginning || starts.back().could_not_join))
      facts.sites.push_back({.name = etcdlog::excerpt_of(member), .report = {.starts = starts}});
  }
  if (std::ranges::any_of(facts.sites, has_not_started))
    explanation.start = diagnose_start(facts).findings;
  std::erase_if(explanation.start, adds_nothing);

  for (auto& problem : explanation.problems) {
    if (holds_for_writers(facts, problem,
                          [&problem](const Site& site) { return has_got_past(site, problem); })) {
      problem.standing = Standing::kSolved;
      problem.next = {"No action is needed: a later start did not have this problem.", {}};
    } else if (!explanation.start.empty() && is_about_starting(problem.message->kind) &&
               holds_for_writers(facts, problem, has_not_started)) {
      problem.standing = Standing::kDiagnosed;
      problem.next = {fmt::format("{} {}", explanation.start.front().headline,
                                  explanation.start.front().fix.summary.text),
                      {}};
    }
  }
  return explanation;
}

std::string to_json(const ExplainedLog& explanation, int indent) {
  auto page = nlohmann::json::parse(etcdlog::to_json(explanation));
  page["start"] = nlohmann::json::parse(to_json(std::span(explanation.start)));
  return page.dump(indent);
}

}  // namespace etcdmon::startup
