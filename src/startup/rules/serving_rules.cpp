// A member that serves, but not the data that it should.
#include <algorithm>

#include <fmt/format.h>

#include "startup/fixes/data_fixes.hpp"
#include "startup/fixes/inquiries.hpp"
#include "startup/fixes/steps.hpp"
#include "startup/rules/rules.hpp"

namespace etcdmon::startup {

namespace {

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

MaybeFinding serves_other_directory(const Situation& situation, const Subject& subject) {
  if (!uses_wrong_directory(subject)) return {};
  auto finding = wrong_data_dir(situation, subject);
  finding.evidence.push_back(describe_contents(subject));
  return finding;
}

// With the same settings, a new cluster gets the ids of the old one.
MaybeFinding started_empty(const Situation& situation, const Subject& subject) {
  const auto& starts = subject.report().starts;
  const auto has_served = [&subject](const Start& start) {
    return &start != &subject.start() && start.was_ready && start.member == subject.id();
  };
  if (!has_created_cluster(subject) || std::ranges::none_of(starts, has_served)) return {};
  auto finding = finding_for(
      subject, "started-empty",
      fmt::format("{} has started with an empty data directory, although it had data before.",
                  subject.name()));
  finding.evidence = {{"An earlier start in its log served clients. The last one found no data."},
                      describe_contents(subject)};
  finding.fix = {"Unless you have emptied it on purpose, find its data before clients write more.",
                 {look_for_data(subject), {.text = mention_of_backup(situation, subject)}}};
  return finding;
}

// Revisions only grow, unless the data was replaced.
MaybeFinding behind_its_past(const Situation& situation, const Subject& subject) {
  const auto& known = situation.facts().known;
  const auto& client = subject.site().client;
  if (!client.has_quorum || client.revision >= known.revision) return {};
  auto finding = finding_for(subject, "data-rolled-back",
                             "The cluster serves older data than the monitor has seen there.");
  finding.evidence = {{fmt::format("The monitor has seen revision {} of cluster {}.",
                                   known.revision, to_hex(known.id))},
                      describe_contents(subject)};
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
    finding.fix.steps.push_back(
        {.text = fmt::format("Save the data of {}.", each.name()),
         .command =
             situation.own_command(fmt::format("ctl snapshot save member-{}.db", to_hex(each.id())),
                                   std::vector{each.site().client.url})});
  }
  finding.fix.steps.push_back(
      {.text = "List the keys that differ. If the majority has the right ones, replace the other "
               "members. Otherwise restore the right snapshot with `etcd-monitor backup "
               "restore-plan FILE`.",
       .command = situation.own_command("ctl diff --cluster", &subject)});
  return finding;
}

}  // namespace

// An old copy beside the data is common, and is no fault.
bool uses_wrong_directory(const Subject& subject) {
  return subject.has_other_data().is_yes() &&
         (subject.has_keys().is_no() || has_created_cluster(subject));
}

MaybeFinding find_serving_cause(const Situation& situation, const Subject& subject) {
  for (const auto rule :
       {&volume_not_mounted, &serves_other_directory, &started_empty, &differs_from_others,
        &behind_its_past, &disk_full, &restarted_repeatedly}) {
    if (auto finding = rule(situation, subject)) return finding;
  }
  return {};
}

}  // namespace etcdmon::startup
