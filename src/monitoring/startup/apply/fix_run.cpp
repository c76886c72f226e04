#include "startup/apply/fix_run.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "model/texts.hpp"
#include "startup/apply/settings_edit.hpp"
#include "startup/fixes/needs.hpp"
#include "startup/rules/rules.hpp"
#include "startup/situation.hpp"

namespace etcdmon::startup {

namespace {

// An election, or a pod that is being created, hides for a moment what a step needs.
constexpr std::chrono::seconds kNeedsReturn{30};
constexpr std::chrono::seconds kProcessStarts{60};
// The kubelet delays a container that has failed before.
constexpr std::chrono::seconds kPodStarts{330};

Error surprise(std::string sentence) {
  return {ErrorCode::kFailedPrecondition, std::move(sentence)};
}

// A new cluster and a restore decide which data is kept.
bool may_run(const FixStep& step) {
  return step.is_automatic && step.action != Action::kCreateCluster &&
         step.action != Action::kRestore;
}

Result<void> refuse_during_loss(const StartFacts& facts) {
  if (!facts.loss && !facts.is_rolled_back) return {};
  return surprise(
      "The monitor reports a loss of data that nobody has accepted, so a person has to decide "
      "which "
      "data to keep.");
}

Result<std::string> edited_text(const FixStep& step, FixedHosts& hosts) {
  ETCDMON_TRY(const auto text, hosts.run(step.host, step.settings_text.read, {}));
  return edit_settings(text, step.settings_text.section, step.settings);
}

// Empty: all steps can run.
std::string find_hindrance(const StartFinding& finding, FixedHosts& hosts) {
  const auto& steps = finding.fix.steps;
  if (steps.empty()) return "It has no steps.";
  if (const auto manual = std::ranges::find_if_not(steps, may_run); manual != steps.end())
    return fmt::format("Step {} needs a person.", manual - steps.begin() + 1);
  std::set<std::string> reached{""};
  for (const auto& step : steps) {
    if (reached.insert(step.host).second) {
      if (const auto tried = hosts.run(step.host, "true", {}); !tried)
        return fmt::format("No command runs as root on {}: {}.", step.host, tried.error().message);
    }
    if (step.settings.empty()) continue;
    if (const auto edited = edited_text(step, hosts); !edited)
      return fmt::format("{} has to be edited by hand: {}.",
                         step.file.empty() ? "The definition of " + step.about.name : step.file,
                         edited.error().message);
  }
  return {};
}

// The name of a copy has the time of the check, so commands may differ.
bool is_same_step(const FixStep& a, const FixStep& b) {
  const auto arguments = [](const FixStep& step) {
    return step.own ? step.own->arguments : model::Arguments();
  };
  return std::tie(a.text, a.about, a.action, a.settings) ==
             std::tie(b.text, b.about, b.action, b.settings) &&
         arguments(a) == arguments(b);
}

bool is_still_advised(const FixPlan& plan, const StartFacts& facts) {
  std::vector<FixStep> advised;
  for (const auto& finding : diagnose_start(facts).findings) {
    if (std::ranges::find_first_of(finding.members, plan.members) != finding.members.end())
      advised.insert(advised.end(), finding.fix.steps.begin(), finding.fix.steps.end());
  }
  return std::ranges::equal(advised, plan.steps, is_same_step);
}

// Of each cluster that has a quorum.
using MemberLists = std::map<ClusterId, std::set<MemberId>>;

MemberLists lists_in(const StartFacts& facts) {
  MemberLists lists;
  for (const auto& site : facts.sites) {
    if (!site.client.has_quorum) continue;
    for (const auto& entry : site.client.members) lists[site.client.cluster].insert(entry.id);
  }
  return lists;
}

bool is_working_voter(const Subject* subject) {
  return subject != nullptr && subject->site().client.has_quorum;
}

class FixRun {
 public:
  FixRun(const StartFacts& confirmed, const FixPlan& plan, FixedHosts& hosts, const Clock& clock)
      : before_(confirmed),
        plan_(plan),
        hosts_(hosts),
        clock_(clock),
        lists_(lists_in(confirmed)) {}

  FixOutcome run() {
    outcome_.result = run_steps();
    if (outcome_.result) outcome_.result = await_members();
    return std::move(outcome_);
  }

 private:
  Result<StartFacts> look() {
    auto facts = hosts_.look();
    if (hosts_.is_interrupted()) return Error{ErrorCode::kCancelled, "It was interrupted."};
    return facts;
  }

  Result<void> run_steps() {
    // The question may have been open for a long time.
    ETCDMON_TRY(const auto facts, look());
    if (!is_still_advised(plan_, facts))
      return surprise("The members have changed since the steps were printed.");
    std::size_t number = 0;
    for (const auto& step : plan_.steps) {
      ++number;
      ETCDMON_TRY(const bool is_needed, await_needs(step));
      if (!is_needed) continue;
      hosts_.announce(step, number);
      outcome_.begun.push_back(step);
      if (auto done = carry_out(step); !done)
        return surprise(fmt::format("Step {} has failed: {}.", number, done.error().message));
    }
    return {};
  }

  // False: its member has come back meanwhile.
  Result<bool> await_needs(const FixStep& step) {
    const auto deadline = clock_.now().steady + kNeedsReturn;
    while (true) {
      ETCDMON_TRY(const auto facts, look());
      if (auto same = check_cluster(facts); !same) return std::move(same).error();
      const Situation now(facts);
      if (is_working_voter(now.at(step.about)) && !is_working_voter(before_.at(step.about)))
        return false;
      auto unmet = find_unmet(now, step);
      if (!unmet) return true;
      if (clock_.now().steady >= deadline) return surprise(*std::move(unmet));
      hosts_.pause();
    }
  }

  Result<void> check_cluster(const StartFacts& facts) {
    if (auto refused = refuse_during_loss(facts); !refused) return refused;
    const auto lists = lists_in(facts);
    for (const auto& [cluster, members] : lists) {
      const auto known = lists_.find(cluster);
      if (known == lists_.end() && !lists_.empty())
        return surprise("Another cluster is serving now.");
      if (known != lists_.end() && known->second != members && !has_changed_list_)
        return surprise("Someone else has changed the member list.");
    }
    for (const auto& [cluster, members] : lists) lists_[cluster] = members;
    if (!lists.empty()) has_changed_list_ = false;
    return {};
  }

  std::optional<std::string> find_unmet(const Situation& now, const FixStep& step) const {
    if (step.action == Action::kNone) return std::nullopt;
    const auto* const subject = now.at(step.about);
    if (subject == nullptr) return fmt::format("{} was not found again.", step.about.name);
    if (auto unread = find_unread_setting(*subject, step)) return unread;
    const bool keeps_data = step.action == Action::kStart || step.action == Action::kRestart;
    if (const auto finding =
            keeps_data && !subject->is_serving() ? find_only_copy(now, *subject) : std::nullopt)
      return finding->headline;
    return find_unmet_need(now, *subject, step.action);
  }

  // Another file may override the edited one. A container has its new settings only when it is
  // replaced, so this cannot be known for it.
  std::optional<std::string> find_unread_setting(const Subject& subject,
                                                 const FixStep& step) const {
    for (const auto& edit : outcome_.begun) {
      if (edit.about != step.about || edit.host.empty()) continue;
      for (const auto& change : edit.settings) {
        const auto& read = subject.report().settings;
        const auto found = read.find(change.name);
        if (!change.value.empty() && (found == read.end() || found->second != change.value))
          return fmt::format("{} would not start with the new value of {}, although {} has it.",
                             subject.name(), change.name, edit.file);
      }
    }
    return std::nullopt;
  }

  Result<void> carry_out(const FixStep& step) {
    if (step.own) {
      has_changed_list_ = true;
      return hosts_.run(*step.own);
    }
    auto line = step.command;
    std::string input;
    if (!step.settings.empty()) {
      ETCDMON_TRY(input, edited_text(step, hosts_));
      line = fmt::format("size={}; {}", input.size(), step.settings_text.write);
      const auto* const subject = before_.at(step.about);
      if (subject != nullptr && subject->installation().is_service())
        line += " && systemctl daemon-reload";
    }
    const auto done = hosts_.run(step.host, line, std::move(input));
    if (!done) return done.error();
    return {};
  }

  Result<void> await_members() {
    const bool has_pods = std::ranges::any_of(before_.subjects(), [](const Subject& each) {
      return each.run_by().is_started_by_kubelet || each.installation().stop().empty();
    });
    const auto deadline = clock_.now().steady + (has_pods ? kPodStarts : kProcessStarts);
    // A member that is restarted may answer once more before it stops.
    for (int serving = 0; serving < 2 && clock_.now().steady < deadline;) {
      hosts_.pause();
      ETCDMON_TRY(const auto facts, look());
      const Situation now(facts);
      const bool all_serve = std::ranges::all_of(plan_.steps, [&now](const FixStep& step) {
        const auto* const subject = now.at(step.about);
        return step.about.name.empty() || (subject != nullptr && subject->is_serving());
      });
      serving = all_serve ? serving + 1 : 0;
    }
    return {};
  }

  const Situation before_;
  const FixPlan& plan_;
  FixedHosts& hosts_;
  const Clock& clock_;
  MemberLists lists_;
  bool has_changed_list_ = false;  ///< since the last look at a quorum
  FixOutcome outcome_{};
};

}  // namespace

bool is_automatic(const StartFinding& finding) {
  return !finding.fix.steps.empty() && std::ranges::all_of(finding.fix.steps, may_run);
}

Result<FixPlan> prepare_fix(const StartFacts& facts, const StartDiagnosis& diagnosis,
                            FixedHosts& hosts) {
  if (auto refused = refuse_during_loss(facts); !refused) return std::move(refused).error();
  FixPlan plan;
  for (const auto& finding : diagnosis.findings) {
    if (const auto why = find_hindrance(finding, hosts); !why.empty()) {
      plan.left.push_back(fmt::format("{}: {}", model::join_names(finding.members), why));
      continue;
    }
    plan.steps.insert(plan.steps.end(), finding.fix.steps.begin(), finding.fix.steps.end());
    plan.members.insert(plan.members.end(), finding.members.begin(), finding.members.end());
  }
  return plan;
}

FixOutcome run_fix(const StartFacts& confirmed, const FixPlan& plan, FixedHosts& hosts,
                   const Clock& clock) {
  return FixRun(confirmed, plan, hosts, clock).run();
}

}  // namespace etcdmon::startup
