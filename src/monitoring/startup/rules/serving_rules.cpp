// A member that serves, but not the data that it should.
#include <algorithm>

#include <fmt/format.h>

#include "model/texts.hpp"
#include "startup/fixes/data_fixes.hpp"
#include "startup/fixes/inquiries.hpp"
#include "startup/fixes/steps.hpp"
#include "startup/rules/rules.hpp"

namespace etcdmon::startup {

namespace {

constexpr const char* kFindData =
    "Unless you have emptied it on purpose, find its data before clients write more.";

Evidence describe_contents(const Subject& subject) {
  const auto& client = subject.site().client;
  return {fmt::format("{} serves {}revision {}.", subject.name(),
                      client.keys ? fmt::format("{} keys at ", *client.keys) : "",
                      client.revision)};
}

bool has_created_cluster(const Subject& subject) {
  return subject.start().had_data == false &&
         subject.setting("initial-cluster-state") != "existing";
}

// An old copy beside the data is common, and is no fault. But only older volumes are reported, so
// they cannot be copies of what any start of this container has created.
bool has_begun_empty(const Subject& subject) {
  const auto was_empty = [](const Start& start) { return start.had_data == false; };
  return subject.has_keys().is_no() || has_created_cluster(subject) ||
         (is_container(subject) && subject.setting("initial-cluster-state") != "existing" &&
          std::ranges::any_of(subject.report().starts, was_empty));
}

bool holds_for_serving(const Situation& situation, const auto& holds) {
  return std::ranges::all_of(situation.subjects(), [&holds](const Subject& each) {
    return !each.is_serving() || holds(each);
  });
}

MaybeFinding serves_other_directory(const Situation& situation, const Subject& subject) {
  if (!uses_wrong_directory(situation, subject)) return {};
  auto finding = wrong_data_dir(situation, subject);
  finding.evidence.push_back(describe_contents(subject));
  return finding;
}

// All members get the same headline and steps, so that they become one finding.
StartFinding cluster_started_empty(const Situation& situation, const Subject& subject,
                                   std::string evidence) {
  auto finding = finding_for(subject, "started-empty",
                             "The cluster has started empty, although it had data before.");
  finding.evidence = {{std::move(evidence)}, describe_contents(subject)};
  finding.fix.summary = kFindData;
  for (const auto& each : situation.subjects())
    if (each.is_serving()) finding.fix.steps.push_back(look_for_data(each));
  finding.fix.steps.push_back({.text = mention_of_backup(situation, subject)});
  return finding;
}

// If the monitor is stopped, its alert stays after the members have returned to their data.
MaybeFinding reported_as_lost(const Situation& situation, const Subject& subject) {
  const auto& loss = situation.facts().loss;
  if (!loss || !subject.site().client.has_quorum ||
      subject.cluster() != situation.facts().known.id ||
      holds_for_serving(situation, [&loss](const Subject& each) {
        return each.start().had_data == true && each.start().first > loss->since;
      }))
    return {};
  return cluster_started_empty(
      situation, subject,
      fmt::format("The monitor has reported this at {}: {}",
                  to_rfc3339(std::chrono::floor<std::chrono::seconds>(loss->since)),
                  loss->summary));
}

// With the same settings, a new cluster gets the ids of the old one.
MaybeFinding started_empty(const Situation& situation, const Subject& subject) {
  const auto& starts = subject.report().starts;
  const auto has_served = [&subject](const Start& start) {
    return &start != &subject.start() && start.was_ready && start.member == subject.id();
  };
  if (!has_created_cluster(subject) || std::ranges::none_of(starts, has_served)) return {};
  if (auto reported = reported_as_lost(situation, subject)) return reported;
  auto finding = finding_for(
      subject, "started-empty",
      fmt::format("{} has started with an empty data directory, although it had data before.",
                  subject.name()));
  finding.evidence = {{"An earlier start in its log served clients. The last one found no data."},
                      describe_contents(subject)};
  finding.fix = {kFindData,
                 {look_for_data(subject), {.text = mention_of_backup(situation, subject)}}};
  return finding;
}

// Its revision may have passed the earlier one since. A restored member starts with data.
bool was_created_after(const Situation& situation, const EarlierState& state) {
  return holds_for_serving(situation, [&state](const Subject& each) {
    return has_created_cluster(each) &&
           (state.at ? each.start().first > state.at : each.cluster() != state.id);
  });
}

MaybeFinding emptied_since(const Situation& situation, const Subject& subject) {
  const auto& client = subject.site().client;
  if (!client.has_quorum) return {};
  // Every screen names the revision of the alert.
  if (auto reported = reported_as_lost(situation, subject)) return reported;
  for (const auto& state : situation.past_of(subject))
    if (state.revision > 1 && (client.revision <= 1 || was_created_after(situation, state)))
      return cluster_started_empty(situation, subject, describe_earlier(state, subject));
  return {};
}

// Revisions only grow, unless the data was replaced.
MaybeFinding behind_its_past(const Situation& situation, const Subject& subject) {
  const auto& client = subject.site().client;
  auto finding =
      finding_for(subject, "data-rolled-back", "The cluster serves older data than it had before.");
  finding.evidence.clear();
  for (const auto& state : situation.past_of(subject))
    if (client.revision < state.revision)
      finding.evidence.push_back({describe_earlier(state, subject)});
  if (!client.has_quorum || finding.evidence.empty()) return {};
  finding.evidence.push_back(describe_contents(subject));
  finding.fix = {
      "Unless you have restored it on purpose, stop the clients and find the newer data.",
      {{.text = "Follow this runbook.", .command = "etcd-monitor rules show DataRolledBack"}}};
  return finding;
}

MaybeFinding differs_from_others(const Situation& situation, const Subject& subject) {
  const auto& client = subject.site().client;
  const auto& all = situation.subjects();
  const auto differs = [&](const Subject& other) {
    const auto& theirs = other.site().client;
    return theirs.has_quorum && theirs.cluster == client.cluster &&
           theirs.leader == client.leader &&
           (client.missed_revision > 0 || (theirs.revision == client.revision && theirs.keys &&
                                           client.keys && theirs.keys != client.keys));
  };
  if (!client.has_quorum || std::ranges::none_of(all, differs)) return {};
  auto finding =
      finding_for(subject, "data-differs", "The members of one cluster serve different data.");
  finding.evidence.clear();
  for (const auto& each : all)
    if (each.is_serving()) finding.evidence.push_back(describe_contents(each));
  finding.fix.summary =
      "Do not restart or replace a member before you know which ones have the right keys. The "
      "majority need not: its members may have started empty.";
  for (const auto& each : all) {
    if (!each.is_serving()) continue;
    finding.fix.steps.push_back(save_keys(situation, each,
                                          fmt::format("Save the data of {}.", each.name()),
                                          "member-" + to_hex(each.id())));
  }
  finding.fix.steps.push_back(
      {.text = "List the keys that differ. If the majority has the right ones, replace the other "
               "members. Otherwise restore the right snapshot with `etcd-monitor backup "
               "restore-plan FILE`.",
       .command = situation.own_command({model::Verb::kCtlDiff, {"--cluster"}}, &subject)});
  return finding;
}

// A learner beside three voters may be meant to stay one. So may one that never had trouble.
MaybeFinding not_promoted(const Situation& situation, const Subject& subject) {
  const auto* const keeper = situation.quorum_for(subject);
  if (!subject.site().client.is_learner || keeper == nullptr) return {};
  const auto voters =
      std::ranges::count(keeper->answered_members(), false, &model::MemberEntry::learner);
  const bool has_rejoined = std::ranges::any_of(subject.report().starts, [&](const Start& start) {
    return start.has_failed() || (!start.member.none() && start.member != subject.id());
  });
  if (!has_rejoined || (voters > 1 && voters % 2 == 1)) return {};
  auto finding = finding_for(subject, "not-promoted",
                             fmt::format("{} has joined, but is still a learner.", subject.name()));
  finding.evidence.push_back(
      {fmt::format("The cluster has {} {}.", voters, voters == 1 ? "voter" : "voters")});
  finding.fix = {"Make it a voter, unless it is meant to stay a learner.",
                 {promote_learner(situation, subject, *keeper)}};
  return finding;
}

}  // namespace

bool uses_wrong_directory(const Situation& situation, const Subject& subject) {
  const auto has_kept_data = [&subject](const Subject& other) {
    return other.is_serving() && other.cluster() == subject.cluster() &&
           other.start().had_data == true && other.has_other_data().is_no() &&
           other.is_mounted().is_yes() && !has_begun_empty(other) &&
           std::ranges::none_of(other.report().starts, [&other](const Start& start) {
             return &start != &other.report().starts.front() && start.began_empty();
           });
  };
  return subject.has_other_data().is_yes() && has_begun_empty(subject) &&
         std::ranges::none_of(situation.subjects(), has_kept_data);
}

MaybeFinding is_empty_like_others(const Situation& situation, const Subject& subject) {
  const auto* const keeper = situation.quorum_that_lists(subject);
  if (keeper == nullptr || subject.is_serving() || subject.has_other_data().is_yes() ||
      !both(subject.has_data(), subject.has_keys()).is_no() ||
      !reported_as_lost(situation, *keeper))
    return {};
  auto finding = finding_for(
      subject, "started-empty",
      fmt::format("{} has lost its data too, so there is nothing to copy.", subject.name()));
  finding.fix = {
      "Leave it stopped. A restore starts it. If you accept the loss instead, run this check "
      "again.",
      {look_for_data(subject)}};
  return finding;
}

std::optional<OpenQuestion> ask_about_volumes(const Situation& situation) {
  Subjects members;
  Steps steps;
  for (const auto& each : situation.subjects()) {
    if (!each.is_serving() || each.report().other_volumes.empty() || !has_begun_empty(each))
      continue;
    members.push_back(&each);
    for (const auto& volume : each.report().other_volumes)
      if (auto step = look_into_volume(each, volume); std::ranges::count(steps, step) == 0)
        steps.push_back(std::move(step));
  }
  if (members.empty()) return {};
  steps.push_back({.text = "If you need that data, save the present keys with `etcd-monitor ctl "
                           "snapshot save FILE`. Then stop all members, give each its old volume "
                           "in the Compose file (`external: true`), and start them again."});
  return OpenQuestion{fmt::format("{} started empty, and an older volume may have earlier data.",
                                  names_of(members)),
                      std::move(steps)};
}

std::string describe_earlier(const EarlierState& state, const Subject& subject) {
  auto text = state.backup.empty() ? std::string("The monitor has seen ")
                                   : fmt::format("The newest backup, {}, has ", state.backup);
  if (state.keys) text += fmt::format("{} {} at ", *state.keys, *state.keys == 1 ? "key" : "keys");
  text += fmt::format("revision {}", state.revision);
  if (!state.id.none() && state.id != subject.cluster())
    text += fmt::format(", under another cluster ID ({})", to_hex(state.id));
  const auto names_in = [](const std::vector<model::MemberEntry>& members) {
    std::vector<std::string> names;
    for (const auto& entry : members)
      if (!entry.name.empty()) names.push_back(entry.name);
    std::ranges::sort(names);
    return names;
  };
  const auto names = names_in(state.members);
  if (!names.empty() && names != names_in(subject.answered_members()))
    text += fmt::format(", with another member list ({})", model::join_names(names));
  return text + ".";
}

MaybeFinding find_serving_cause(const Situation& situation, const Subject& subject) {
  for (const auto rule :
       {&volume_not_mounted, &serves_other_directory, &started_empty, &differs_from_others,
        &emptied_since, &behind_its_past, &disk_full, &restarted_repeatedly, &not_promoted}) {
    if (auto finding = rule(situation, subject)) return finding;
  }
  return {};
}

}  // namespace etcdmon::startup
