#include "startup/combined_findings.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "etcdlog/start/pattern.hpp"
#include "model/texts.hpp"
#include "startup/fixes/data_fixes.hpp"

namespace etcdmon::startup {

namespace {

using Findings = std::vector<StartFinding>;

// Whether two texts differ only in the members that they name.
bool are_alike(const Situation& situation, std::string a, std::string b) {
  std::vector<std::string> words;
  for (const auto& each : situation.subjects())
    words.insert(words.end(), {each.name(), each.site().host});
  // One name may begin with another.
  std::ranges::sort(words, std::greater());
  for (const auto& word : words) {
    boost::algorithm::replace_all(a, word, "*");
    boost::algorithm::replace_all(b, word, "*");
  }
  return a == b;
}

bool belong_together(const Situation& situation, const StartFinding& a, const StartFinding& b) {
  if (a.cause != b.cause) return false;
  return a.headline == b.headline ||
         (are_alike(situation, a.fix.summary, b.fix.summary) &&
          (a.cause != kUnknownCause || are_alike(situation, a.headline, b.headline)));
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
std::vector<Evidence> combine_evidence(const Situation& situation, const Findings& group) {
  std::vector<Evidence> all;
  for (const auto& finding : group) {
    if (!are_alike(situation, finding.headline, group.front().headline))
      all.push_back({finding.headline});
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

StartFinding combine(const Situation& situation, const Findings& group) {
  auto all = group.front();
  all.evidence = combine_evidence(situation, group);
  std::vector<std::string> not_in_headline;
  std::vector<std::string> not_in_summary;
  for (const auto& finding : group) {
    for (const auto& member : finding.members) {
      add_unique(all.members, member);
      if (finding.headline != all.headline) add_unique(not_in_headline, member);
      if (finding.fix.summary != all.fix.summary) add_unique(not_in_summary, member);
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

std::string describe_undo(const std::vector<FixStep>& steps) {
  std::vector<std::string> sentences;
  for (const auto& step : steps)
    if (!step.undo.empty()) add_unique(sentences, step.undo);
  const auto acts = [](const FixStep& step) { return step.action != Action::kNone; };
  if (sentences.empty() && std::ranges::any_of(steps, acts))
    return "A start or restart cannot be undone, but you can stop etcd again.";
  return fmt::to_string(fmt::join(sentences, " "));
}

}  // namespace

Findings combine_findings(const Situation& situation, Findings findings) {
  std::vector<Findings> groups;
  for (auto& finding : findings) {
    const auto same = std::ranges::find_if(groups, [&](const Findings& group) {
      return belong_together(situation, group.front(), finding);
    });
    (same == groups.end() ? groups.emplace_back() : *same).push_back(std::move(finding));
  }
  defer_later_changes(groups);
  Findings combined;
  for (const auto& group : groups) {
    auto& fix = combined.emplace_back(combine(situation, group)).fix;
    fix.undo = describe_undo(fix.steps);
  }
  return combined;
}

}  // namespace etcdmon::startup
