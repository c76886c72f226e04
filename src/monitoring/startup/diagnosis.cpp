#include "startup/diagnosis.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/algorithm/string/erase.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"
#include "etcdlog/start/pattern.hpp"
#include "model/texts.hpp"
#include "startup/fixes/data_fixes.hpp"
#include "startup/fixes/inquiries.hpp"
#include "startup/fixes/needs.hpp"
#include "startup/fixes/steps.hpp"
#include "startup/rules/rules.hpp"
#include "startup/situation.hpp"

namespace etcdmon::startup {

namespace {

// The findings of single members become one list to follow.

using Findings = std::vector<StartFinding>;

bool belong_together(const StartFinding& a, const StartFinding& b) {
  if (a.cause != b.cause) return false;
  // A headline that names no member is about the whole cluster.
  return a.headline == b.headline || (a.fix.summary.key == b.fix.summary.key &&
                                      (a.cause != kUnknownCause || a.particulars == b.particulars));
}

// The same step may have been declared for different members.
bool has_step(const std::vector<FixStep>& steps, const FixStep& step) {
  return std::ranges::any_of(steps, [&step](const FixStep& each) {
    return std::tie(each.text, each.host, each.command, each.settings) ==
           std::tie(step.text, step.host, step.command, step.settings);
  });
}

void defer_later_changes(std::vector<Findings>& groups) {
  const StartFinding* first = nullptr;
  for (auto& group : groups) {
    for (auto& finding : group) {
      auto& steps = finding.fix.steps;
      if (!changes_membership(finding.fix)) continue;
      if (first == nullptr) first = &finding;
      const auto is_in_first = [first](const FixStep& step) {
        return has_step(first->fix.steps, step);
      };
      if (finding.cause == first->cause && std::ranges::all_of(steps, is_in_first)) continue;
      steps = {{.text = fmt::format("Finish the steps above first, and run this check again: the "
                                    "steps for {} depend on the new member list.",
                                    model::join_names(finding.members))}};
      finding.fix.outcome.clear();
    }
  }
}

void add_unique(auto& items, const auto& item) {
  if (std::ranges::count(items, item) == 0) items.push_back(item);
}

// What all members have in common is shown once. Other evidence says whom it is about.
std::vector<Evidence> combine_evidence(const Findings& group) {
  std::vector<Evidence> all;
  for (const auto& finding : group) {
    if (finding.particulars != group.front().particulars) all.push_back({finding.headline});
    for (auto evidence : finding.evidence) {
      const auto has_it = [&evidence](const StartFinding& each) {
        return std::ranges::count(each.evidence, evidence.text, &Evidence::text) > 0;
      };
      const bool is_common = std::ranges::all_of(group, has_it);
      if (is_common && &finding != &group.front()) continue;
      const auto names = model::join_names(finding.members);
      if (!is_common && evidence.logged_by.empty() && !etcdlog::contains(evidence.text, names))
        evidence.text = fmt::format("{}: {}", names, evidence.text);
      add_unique(all, evidence);
    }
  }
  return all;
}

StartFinding combine(const Findings& group) {
  auto all = group.front();
  all.evidence = combine_evidence(group);
  std::vector<std::string> not_in_headline;
  std::vector<std::string> not_in_summary;
  for (const auto& finding : group) {
    for (const auto& member : finding.members) {
      add_unique(all.members, member);
      if (finding.headline != all.headline) add_unique(not_in_headline, member);
      if (finding.fix.summary.text != all.fix.summary.text) add_unique(not_in_summary, member);
    }
    const auto earlier = all.fix.steps;
    for (const auto& step : finding.fix.steps)
      if (!has_step(earlier, step)) all.fix.steps.push_back(step);
  }
  if (!not_in_headline.empty()) {
    all.headline += fmt::format(" {} {} the same problem.", model::join_names(not_in_headline),
                                not_in_headline.size() == 1 ? "has" : "have");
  }
  if (!not_in_summary.empty())
    all.fix.summary += fmt::format(" The same goes for {}.", model::join_names(not_in_summary));
  return all;
}

// Members with the same cause and the same kind of fix get one finding. Only the first fix may
// change the member list, since each was made for the list as it is now. Sets `Fix::undo`.
Findings combine_findings(Findings findings) {
  std::vector<Findings> groups;
  for (auto& finding : findings) {
    const auto same = std::ranges::find_if(
        groups, [&](const Findings& group) { return belong_together(group.front(), finding); });
    (same == groups.end() ? groups.emplace_back() : *same).push_back(std::move(finding));
  }
  defer_later_changes(groups);
  Findings combined;
  for (const auto& group : groups) {
    auto& fix = combined.emplace_back(combine(group)).fix;
    fix.undo = describe_undo(fix.steps);
  }
  return combined;
}

// The table of known messages explains the errors that have only one cause.
MaybeFinding from_known_message(const Situation& /*situation*/, const Subject& subject) {
  const auto* const message = subject.start().failure_message;
  if (message == nullptr || message->is_generic || message->kind == model::CauseKind::kNetwork)
    return {};
  auto finding =
      finding_for(subject, "logged-error", fmt::format("{}: {}", subject.name(), message->headline),
                  std::string(message->headline));
  finding.fix = change_host(std::string(message->meaning), subject,
                            step_for(subject, std::string(message->next)));
  return finding;
}

// What the member's own facts show, whatever the others do.
MaybeFinding find_own_cause(const Situation& situation, const Subject& subject) {
  for (const auto rule : {&find_only_copy, &find_host_cause, &is_empty_like_others,
                          &find_settings_cause, &find_data_cause})
    if (auto finding = rule(situation, subject)) return finding;
  return {};
}

StartFinding still_starting(const Subject& subject) {
  const auto& start = subject.start();
  auto finding =
      finding_for(subject, "still-starting",
                  fmt::format("{} is still starting, and has logged no error.", subject.name()));
  if (const auto bytes = subject.report().db_bytes)
    finding.evidence.push_back({fmt::format("Its database has {}.", human_bytes(*bytes))});
  if (start.first)
    finding.evidence.push_back(
        {fmt::format("It was started at {}.",
                     to_rfc3339(std::chrono::floor<std::chrono::seconds>(*start.first)))});
  finding.fix = {
      "Do not restart it: a large database takes minutes to load, and each start begins anew.",
      {{.text = "Make sure that no probe or timeout ends it before then, wait, and run this check "
                "again."}}};
  return finding;
}

StartFinding unexplained(const Situation& situation, const Subject& subject) {
  const auto& start = subject.start();
  const auto& client = subject.site().client;
  if (start.hides_log) {
    auto finding =
        finding_for(subject, kUnknownCause,
                    fmt::format("{} does not start, and Bitnami's scripts hide the log of etcd.",
                                subject.name()),
                    "hidden log");
    finding.fix = change_host("Do not move any data before you have seen that log.", subject,
                              step_for(subject,
                                       "Set BITNAMI_DEBUG=true (in the chart: image.debug=true), "
                                       "and run this check again afterwards."));
    return finding;
  }
  if (subject.progress() == Progress::kStarting) return still_starting(subject);
  const bool hangs = subject.report().state == HostReport::State::kRunning && start.was_ready &&
                     client.port == PortState::kSilent &&
                     subject.site().peer.port == PortState::kSilent;
  if (hangs) {
    auto finding = finding_for(
        subject, "hung",
        fmt::format("{} has started, but no longer answers on either port.", subject.name()));
    finding.evidence.push_back({"Its process exists, and its ports accept connections."});
    const auto restart = step_for(subject, fmt::format("Restart {}.", subject.name()),
                                  subject.installation().restart());
    finding.fix = {"Check its disk, then restart it. Keep its data.",
                   {declare(can_be_stopped(subject) ? Action::kChangeHost : Action::kRestart,
                            subject, restart)}};
    return finding;
  }
  const auto* const state = subject.progress() == Progress::kWaiting ? "waits for a quorum"
                            : subject.progress() == Progress::kDown  ? "does not run"
                                                                     : "does not answer";
  auto finding =
      finding_for(subject, kUnknownCause,
                  fmt::format("{} {}, and the cause is unknown.", subject.name(), state), state);
  if (!start.has_failed() && !start.last_error.empty())
    finding.evidence.push_back(subject.quote(start.last_error));
  if (!client.error.empty()) finding.evidence.push_back({client.error});
  const bool is_unread = subject.report().starts.empty();
  finding.fix = {
      !is_inspected(subject.run_by())
          ? "Its log was not read. Do not move any data before you know the cause."
      : is_unread ? "Its log was not read. Run this check on its host, or make that host readable."
      : subject.progress() == Progress::kWaiting
          ? "etcd logs why it cannot reach a peer after about 10 seconds, so run this check again. "
            "Do not move any data."
          : "Do not move any data before you know the cause.",
      {read_log(situation, subject)}};
  return finding;
}

// Where it is not known whether the cluster that serves is the one that the member was part of.
void copy_before_start(const Situation& situation, Fix& fix) {
  for (const auto& subject : situation.subjects()) {
    const auto* const keeper = situation.quorum_that_lists(subject);
    const auto start = std::ranges::find_if(fix.steps, [&subject](const FixStep& step) {
      return step.site == &subject.site() &&
             (step.action == Action::kStart || step.action == Action::kRestart);
    });
    if (start == fix.steps.end() || keeper == nullptr || subject.is_serving() ||
        !either(subject.has_data(), situation.had_data(subject)).is_yes() ||
        situation.is_older_than_quorum(subject, *keeper).is_known())
      continue;
    Steps copy;
    add_copy(copy, situation, subject);
    copy.back().text += " The other members may lack its keys.";
    fix.steps.insert(start, copy.begin(), copy.end());
  }
}

// nullptr: there is none, or there are several.
const Subject* only_quorum(const Situation& situation) {
  const Subject* found = nullptr;
  for (const auto& each : situation.subjects()) {
    if (!each.site().client.has_quorum) continue;
    if (found != nullptr && found->cluster() != each.cluster()) return nullptr;
    if (found == nullptr || each.revision() > found->revision()) found = &each;
  }
  return found;
}

// For when all fixes are done.
std::string expected_outcome(const Situation& situation, const Fix& fix) {
  const auto acts = [](const FixStep& step) { return step.action != Action::kNone; };
  if (!situation.was_asked() || std::ranges::none_of(fix.steps, acts)) return {};
  std::optional<std::int64_t> revision;
  for (const auto& each : situation.subjects()) revision = std::max(revision, each.revision());
  return describe_outcome(situation.subjects().size(), revision);
}

void summarize(const Situation& situation, StartDiagnosis& diagnosis) {
  const auto& subjects = situation.subjects();
  for (const auto& each : subjects) {
    diagnosis.sites.push_back({each.name(), each.site().host, each.progress(), each.was_asked(),
                               each.was_asked() ? std::string() : each.site().client.error,
                               each.report().unread});
  }
  diagnosis.addresses = situation.addresses();
  diagnosis.knows_all_members = std::ranges::any_of(subjects, [&](const Subject& each) {
    return situation.census_for(each).is_complete.is_yes();
  });
  if (const auto* const quorum = only_quorum(situation)) {
    diagnosis.revision = quorum->site().client.revision;
    diagnosis.keys = quorum->site().client.keys;
    for (const auto& state : situation.past_of(*quorum))
      diagnosis.earlier.push_back(describe_earlier(state, *quorum));
  }
  if (situation.was_asked() && !situation.unasked().empty()) {
    Steps steps{ask_members(situation)};
    if (auto mention = mention_of_lost_hosts(situation)) steps.push_back(*std::move(mention));
    diagnosis.questions.push_back(
        {"The state of the members that were not asked is unknown.", std::move(steps)});
  }
  if (auto question = ask_about_volumes(situation))
    diagnosis.questions.push_back(*std::move(question));
}

// With a finding, such an address is most likely that of the member which the finding is about.
void ask_about_addresses(StartDiagnosis& diagnosis) {
  std::vector<std::string> silent;
  for (const auto& each : diagnosis.addresses)
    if (!each.answers) silent.push_back(each.address);
  if (silent.empty() || !diagnosis.findings.empty()) return;
  diagnosis.questions.push_back(
      {fmt::format("No etcd answers at {}, so a member may be missing.", model::join_names(silent)),
       {{.text = "If etcd should run there, name its host, Compose service or pod with --host, and "
                 "run this check again. Otherwise correct or remove the address."}}});
}

// Whoever only waits for a quorum is explained by the members that it lacks. A member of which
// nothing is known has no finding: not asked is not down.
void add_unexplained(const Situation& situation, const Subjects& open,
                     std::vector<StartFinding>& findings) {
  const bool lacks_others =
      !findings.empty() || std::ranges::any_of(open, [](const Subject* subject) {
        return subject->progress() != Progress::kWaiting && subject->was_asked();
      });
  for (const auto* const subject : open)
    if (subject->was_asked() && (subject->progress() != Progress::kWaiting || !lacks_others))
      findings.push_back(unexplained(situation, *subject));
}

}  // namespace

std::string_view name_of(Progress progress) {
  constexpr std::array<std::string_view, 6> kNames{"unknown", "down",    "starting",
                                                   "waiting", "unknown", "serving"};
  return kNames.at(static_cast<std::size_t>(progress));
}

std::string describe_undo(const std::vector<FixStep>& steps) {
  std::vector<std::string> sentences;
  for (const auto& step : steps)
    if (!step.undo.empty()) add_unique(sentences, step.undo);
  const auto acts = [](const FixStep& step) { return step.action != Action::kNone; };
  if (sentences.empty() && std::ranges::any_of(steps, acts))
    return "A start or restart cannot be undone, but you can stop etcd again.";
  return fmt::to_string(fmt::join(sentences, " "));
}

StartFinding finding_for(const Subject& subject, std::string_view cause, std::string headline,
                         std::string particulars) {
  // Paths and URLs often differ between members only in these.
  for (const auto& own : {subject.site().host, subject.name()})
    boost::algorithm::erase_all(particulars, own);
  StartFinding finding{.cause = cause,
                       .members = {subject.name()},
                       .headline = std::move(headline),
                       .particulars = std::move(particulars)};
  if (subject.start().has_failed())
    finding.evidence.push_back(subject.quote(subject.start().failure_quote));
  return finding;
}

StartDiagnosis diagnose_start(const StartFacts& facts) {
  const Situation situation(facts);
  StartDiagnosis diagnosis;
  auto& findings = diagnosis.findings;
  Subjects open;
  Subjects explained;
  const auto explain_each = [&](MaybeFinding (*rule)(const Situation&, const Subject&)) {
    std::erase_if(open, [&](const Subject* subject) {
      auto finding = rule(situation, *subject);
      if (!finding) return false;
      findings.push_back(*std::move(finding));
      explained.push_back(subject);
      return true;
    });
  };
  summarize(situation, diagnosis);
  for (const auto& subject : situation.subjects())
    if (subject.is_in_trouble()) open.push_back(&subject);

  explain_each(&find_own_cause);
  const auto before = open;
  for (auto& finding : find_cluster_causes(situation, open)) findings.push_back(std::move(finding));
  for (const auto* const subject : before)
    if (std::ranges::count(open, subject) == 0) explained.push_back(subject);
  for (const auto& subject : situation.subjects()) {
    const auto names_it = [&subject](const StartFinding& each) {
      return std::ranges::count(each.members, subject.name()) > 0;
    };
    if (!subject.is_serving() || std::ranges::any_of(findings, names_it)) continue;
    if (auto finding = find_serving_cause(situation, subject))
      findings.push_back(*std::move(finding));
  }
  explain_each(&from_known_message);
  explain_each(&find_idle_cause);
  for (auto& finding : find_link_causes(situation, open, explained))
    findings.push_back(std::move(finding));
  add_unexplained(situation, open, findings);

  for (auto& finding : findings) {
    auto& fix = finding.fix;
    fix = choose_fix(situation, {std::move(fix)});
    copy_before_start(situation, fix);
    if (fix.outcome.empty()) fix.outcome = expected_outcome(situation, fix);
  }
  findings = combine_findings(std::move(findings));
  ask_about_addresses(diagnosis);
  return diagnosis;
}

}  // namespace etcdmon::startup
