// A member whose data is lost, damaged, or not what the member list expects.
#include <algorithm>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "startup/fixes/data_fixes.hpp"
#include "startup/fixes/inquiries.hpp"
#include "startup/fixes/needs.hpp"
#include "startup/fixes/steps.hpp"
#include "startup/rules/rules.hpp"

namespace etcdmon::startup {

namespace {

void add_way_to_data(Steps& steps, const Subject& subject) {
  const auto& report = subject.report();
  if (subject.is_mounted().is_no()) {
    steps.push_back(step_for(subject, "Mount the volume.",
                             report.mount_unit.empty()
                                 ? "mount " + shell_word(report.unmounted)
                                 : "systemctl start " + shell_word(report.mount_unit)));
    steps.back().is_automatic = true;
    steps.back().undo =
        "Stop etcd, and unmount the volume. The mount only hides what is there now.";
  } else if (report.other_data.size() == 1 && subject.installation().is_service()) {
    add_settings(steps, subject, {{"data-dir", report.other_data.front()}});
  } else if (is_container(subject)) {
    steps.push_back(by_hand(step_for(
        subject, fmt::format("In the Compose file, replace the volume of {} with {}, and declare "
                             "that with `external: true`.",
                             subject.site().host,
                             report.other_data.size() == 1 ? report.other_data.front()
                                                           : "the one that has the right data"))));
  } else {
    steps.push_back(
        by_hand(step_for(subject,
                         "Make the newest of these its data directory. For a static pod, "
                         "change the hostPath of its volume.")));
  }
}

// Members that have started empty with their old settings form a cluster with the old ids. One that
// returns to its data would follow their leader and crash, so they can only return together.
Subjects returning_with(const Situation& situation, const Subject& subject) {
  Subjects all;
  for (const auto& each : situation.subjects())
    if (&each == &subject || each.is_mounted().is_no() || uses_wrong_directory(situation, each))
      all.push_back(&each);
  return std::ranges::any_of(all, &Subject::is_serving) ? all : Subjects{&subject};
}

// All get the same headline and steps, so that they become one finding.
std::string away_from_data(const Subjects& members) {
  return names_of(members) + " have started without their data, which is still on their hosts.";
}

Fix return_to_data(const Situation& situation, const Subjects& members, std::string summary) {
  const auto serving = std::ranges::find_if(members, &Subject::is_serving);
  Fix fix{.summary = summary, .mention = "When its data is safe: " + std::move(summary)};
  if (serving != members.end()) {
    for (const auto& other : situation.subjects()) {
      if (std::ranges::count(members, &other) > 0 || (!other.is_serving() && other.was_asked()))
        continue;
      return {fmt::format("Do not restart {} with the earlier data yet: {} may keep serving the "
                          "present keys, and no earlier data was found on its host.",
                          names_of(members), other.name()),
              {look_for_data(other),
               {.text = "If you need the earlier keys, stop all members before you start any of "
                        "them with its earlier data."}}};
    }
    // What they have written since they started empty is hidden afterwards, but not deleted.
    if (!(*serving)->has_keys().is_no()) {
      fix.steps.push_back(save_keys(
          situation, **serving, fmt::format("Save the keys that {} has now.", (*serving)->name()),
          "present-keys"));
    }
    // The revision that they serve is not that of the earlier data.
    fix.outcome =
        describe_outcome(situation.subjects().size(), {}) + " The cluster has its earlier keys.";
  }
  if (members.size() > 1)
    fix.summary += " Stop all members before you start any: the two sets of data must not meet.";
  for (const auto* const member : members)
    if (members.size() > 1 || member->is_mounted().is_no()) add_stop(fix.steps, *member);
  for (const auto* const member : members) add_way_to_data(fix.steps, *member);
  for (const auto* const member : members) add_restart(fix.steps, *member);
  return fix;
}

MaybeFinding emptied(const Situation& situation, const Subject& subject) {
  const auto& start = subject.start();
  const bool began_empty = start.had_data == false || start.failed_with("[lastIndex(0)]");
  const auto* const keeper = situation.quorum_for(subject);
  // Bitnami's scripts try to add a member that has no data, although it is still listed.
  const bool is_listed_twice = start.is_bitnami && began_empty && start.has_failed() &&
                               (start.failed_with("new_member_envs") ||
                                (keeper != nullptr && start.failed_with("Error: etcdserver") &&
                                 entry_of(subject, keeper->site().client.members) != nullptr));
  if (start.failed_with("has already been bootstrapped") || is_listed_twice ||
      (began_empty && start.failed_with("is out of range [lastIndex")))
    return without_data(situation, subject);
  return {};
}

// Each start with that option removes the others again, and the forced member may have lagged.
MaybeFinding forced_out(const Situation& situation, const Subject& subject) {
  const auto* const keeper = situation.quorum_for(subject);
  if (keeper == nullptr || keeper->setting("force-new-cluster") != "true" ||
      entry_of(subject, keeper->answered_members()) != nullptr)
    return {};
  auto finding = finding_for(
      subject, "forced-new-cluster",
      fmt::format("{} was started with --force-new-cluster, which has removed all other members.",
                  keeper->name()));
  finding.fix = change_settings(
      "Remove that setting, restart it, and run this check again. Do not move the data of the "
      "others: they may have newer writes.",
      *keeper, {{"force-new-cluster", ""}});
  finding.fix.outcome = describe_outcome(keeper->answered_members().size(), keeper->revision());
  return finding;
}

Evidence describe_revisions(const Situation& situation, const Subject& subject,
                            const Subject& keeper) {
  return {fmt::format("{} has revision {}, but the cluster has its writes only up to revision {}.",
                      subject.name(), subject.stored_revision().value_or(0),
                      situation.shared_revision(subject, keeper))};
}

MaybeFinding removed(const Situation& situation, const Subject& subject) {
  const auto& start = subject.start();
  const bool has_unknown_id = start.is_bitnami && (start.failed_with("member not found") ||
                                                   start.failed_with("bad member ID arg"));
  if (!start.failed_with("permanently removed") && !has_unknown_id) return {};
  auto finding = finding_for(
      subject, "removed",
      has_unknown_id
          ? fmt::format("The cluster does not know the ID in the file member_id of {}. Usually, "
                        "the preStop hook of "
                        "Bitnami's chart has removed the member.",
                        subject.name())
          : fmt::format("{} was removed from the cluster, and still starts with its old ID.",
                        subject.name()),
      has_unknown_id ? "unknown ID" : "");
  finding.fix = get_data_back(situation, subject, Remains::kNothing);
  const auto* const keeper = situation.quorum_for(subject);
  if (keeper != nullptr && situation.has_unshared_writes(subject, *keeper).is_yes()) {
    finding.evidence.push_back(describe_revisions(situation, subject, *keeper));
    return finding;
  }
  if (has_unknown_id) {
    finding.fix.summary += " To prevent this, set removeMemberOnContainerTermination=false.";
    return finding;
  }
  finding.fix.summary += " If it was removed on purpose, leave it stopped instead.";
  return finding;
}

MaybeFinding damaged(const Situation& situation, const Subject& subject) {
  const auto& start = subject.start();
  const auto* const message = start.failure_message;
  const auto is_named = [message](std::string_view name) {
    return message != nullptr && message->name() == name;
  };
  // Only some errors name the log. Others are those of its records, which are read before the ids.
  const bool has_bad_record =
      start.had_data == true && start.member.none() && !start.failed_with("unmarshal") &&
      (start.failed_with("proto: ") || start.failed_with("unexpected EOF") ||
       start.failed_with("unexpected block type"));
  const bool has_bad_wal = has_bad_record || is_named("walpb: crc mismatch") ||
                           start.failed_with("wal: ") || start.failed_with("failed to open WAL") ||
                           start.failed_with("failed to read WAL");
  const bool is_old = start.failed_with("is out of range [lastIndex");
  const bool has_bad_db =
      message != nullptr && message->kind == model::CauseKind::kData &&
      (!is_named("failed to open database") || start.failed_with("invalid database") ||
       start.failed_with("checksum error") || start.failed_with("file size too small"));
  if (!has_bad_wal && !is_old && !has_bad_db) return {};
  auto finding =
      is_old ? finding_for(subject, "data-rolled-back",
                           fmt::format("The data of {} is older than what it had confirmed, as "
                                       "after the rollback of a machine or a disk.",
                                       subject.name()))
      : has_bad_wal
          ? finding_for(subject, "wal-damaged",
                        fmt::format("The write-ahead log of {} is damaged.", subject.name()))
          : finding_for(
                subject, "database-damaged",
                fmt::format("The database of {} is damaged, or does not fit its write-ahead log.",
                            subject.name()));
  // A database that merely lags behind a raft snapshot still holds its keys.
  const bool is_readable = has_bad_wal || is_old || start.failed_with("snapshot file");
  finding.fix =
      get_data_back(situation, subject, is_readable ? Remains::kDatabase : Remains::kNothing);
  return finding;
}

// etcd prints the list that it got from the cluster.
std::vector<model::MemberEntry> members_in_failure(std::string_view failure) {
  static const Pattern kMember(
      R"(ID:([0-9a-f]+) RaftAttributes:\{PeerURLs:\[([^ ]+)\][^}]*\} Attributes:\{Name:(\S*) ClientURLs:\[((?:\[[^\]]*\]|[^ \]])*)(.*))");
  std::vector<model::MemberEntry> members;
  std::string rest(failure);
  std::string id, peer, name, client;
  for (std::string next; kMember.find(rest, id, peer, name, client, next); rest = next) {
    members.push_back({MemberId{parse_hex(id).value_or(0)}, name, {peer}, {}});
    if (!client.empty()) members.back().client_urls = {client};
  }
  return members;
}

// The list has a second voter that has never started, so it cannot be changed before that runs.
Fix without_quorum_for_update(const Situation& situation, const Subject& subject,
                              const Subject& lister, const std::string& listed) {
  if (subject.has_address(host_in(listed))) {
    auto list = subject.initial_cluster();
    for (auto& peer : list)
      if (peer.url == subject.peer_url()) peer.url = listed;
    return change_settings(
        "The member list cannot be changed without a quorum, so use the URL that it has.", subject,
        {{"listen-peer-urls", listed},
         {"initial-advertise-peer-urls", listed},
         {"initial-cluster", to_text(list)}});
  }
  if (lister.answered_members().size() != 2)
    return {"The member list cannot be changed without a quorum.", {ask_members(situation)}};
  return restore_from(
      situation, lister, {{lister.name(), lister.peer_url()}},
      fmt::format(
          "The member list cannot be changed, since {0} has no quorum without {1}. Restore "
          "{0} as a cluster of one, with its own data. Then run this check again to add {1}.",
          lister.name(), subject.name()));
}

StartFinding added_with_other_url(const Situation& situation, const Subject& subject,
                                  const model::MemberEntry& entry) {
  const auto& listed = entry.peer_urls.front();
  auto finding = finding_for(subject, "added-with-other-url",
                             fmt::format("{} has the peer URL {}, but was added with {}.",
                                         subject.name(), subject.peer_url(), listed),
                             subject.peer_url() + ' ' + listed);
  std::vector fixes{change_host("Correct the member list. Do not add the member again.", subject,
                                update_peer_url(situation, subject, entry.id, subject.peer_url()))};
  fixes.front().mention = "When the cluster has a quorum, correct the URL in the member list.";
  if (const auto* const lister = situation.lister_for(subject))
    fixes.push_back(without_quorum_for_update(situation, subject, *lister, listed));
  finding.fix = choose_fix(situation, std::move(fixes));
  return finding;
}

MaybeFinding not_as_listed(const Situation& situation, const Subject& subject) {
  if (!subject.start().failed_with("error validating peerURLs") ||
      subject.start().failed_with("no such host"))
    return {};
  const auto* const lister = situation.lister_for(subject);
  const auto members =
      lister != nullptr ? lister->answered_members() : members_in_failure(subject.start().failure);
  if (members.empty()) return {};
  const auto* const entry = entry_of(subject, members);
  if (entry != nullptr && !entry->client_urls.empty()) return without_data(situation, subject);

  const auto own_list = subject.initial_cluster();
  const auto stray = std::ranges::find_if(members, [&](const model::MemberEntry& each) {
    return each.name.empty() && !each.peer_urls.empty() &&
           std::ranges::count(own_list, each.peer_urls.front(), &ListedPeer::url) == 0;
  });
  if (entry == nullptr && stray != members.end() && members.size() == own_list.size())
    return added_with_other_url(situation, subject, *stray);
  auto finding =
      entry == nullptr
          ? finding_for(subject, "not-added",
                        fmt::format("{} has not been added to the cluster.", subject.name()))
          : finding_for(
                subject, "list-differs",
                fmt::format("The --initial-cluster of {} differs from the cluster's member list.",
                            subject.name()));
  PeerList listed;
  for (const auto& each : members)
    for (const auto& url : each.peer_urls)
      listed.push_back({&each == entry ? subject.name() : each.name, url});
  finding.evidence.push_back({fmt::format("The cluster has {}.", to_text(listed))});
  if (lister != nullptr) {
    finding.fix = join_cluster(situation, {&subject}, *lister);
  } else if (entry != nullptr) {
    finding.fix =
        change_settings("Use the cluster's list.", subject, {{"initial-cluster", to_text(listed)}});
  } else {
    finding.fix = {"It has to be added before it starts, which needs a quorum of the cluster.",
                   {ask_members(situation)}};
  }
  return finding;
}

StartFinding missing_pod(const Subject& subject) {
  const bool is_ordered = subject.report().policy == "OrderedReady";
  if (subject.run_by().name == "docker" || !is_ordered) {
    auto finding = finding_for(subject, "stopped",
                               fmt::format("{} has no container.", subject.name()), "no container");
    finding.evidence.push_back({fmt::format("{} was not found.", subject.site().host)});
    if (subject.run_by().name == "docker") finding.fix = start_as_it_is(subject);
    finding.fix.summary =
        "Create it, or remove the member from the cluster if it is no longer wanted.";
    if (finding.fix.steps.empty())
      finding.fix.steps.push_back(
          by_hand({.text = "Scale the StatefulSet so that it has this pod."}));
    return finding;
  }
  StartFinding finding{"pods-start-in-order",
                       {subject.name()},
                       "The StatefulSet has not created all pods: it waits until the earlier ones "
                       "are ready, or has too few replicas."};
  finding.evidence.push_back({fmt::format(
      "There is no pod for {}, and podManagementPolicy is OrderedReady.", subject.name())});
  finding.fix = {
      "A member is ready only with a quorum, so all pods must start at the same time.",
      {by_hand({.text = "Set podManagementPolicy to Parallel, and replicas to the number of "
                        "members. The policy cannot "
                        "be edited: remove the StatefulSet with --cascade=orphan, which keeps "
                        "its pods and volumes, "
                        "and apply it again."})}};
  return finding;
}

}  // namespace

MaybeFinding volume_not_mounted(const Situation& situation, const Subject& subject) {
  const auto& report = subject.report();
  // With keys in the bare mount point, the entry may be what is outdated.
  const bool may_have_data = subject.has_data().is_yes() && !subject.has_keys().is_no();
  if (!subject.is_mounted().is_no() || (may_have_data && !subject.is_serving())) return {};
  auto finding = finding_for(subject, "volume-not-mounted",
                             fmt::format("The volume {} for the data of {} is not mounted.",
                                         report.unmounted, subject.name()),
                             report.unmounted);
  const auto table = report.mount_unit.empty() ? "/etc/fstab" : report.mount_unit;
  finding.evidence.push_back({fmt::format("{} has {}.", table, report.unmounted)});
  if (subject.is_serving() && subject.site().client.keys) {
    finding.evidence.push_back({fmt::format("{} serves {} keys from the bare mount point.",
                                            subject.name(), *subject.site().client.keys)});
  }
  const auto* const keeper = situation.quorum_for(subject);
  if (may_have_data && keeper != nullptr && !keeper->is_mounted().is_no()) {
    finding.fix = {
        "Do not mount it now: the member has the cluster's data, and the volume would hide that.",
        {by_hand(step_for(subject,
                          fmt::format("Remove the entry from {}, or stop {} and move its data to "
                                      "the volume.",
                                      table, subject.name())))}};
    return finding;
  }
  std::string summary = "Mount it. The data there is untouched.";
  if (may_have_data)
    summary +=
        fmt::format(" If the present keys are the right ones, remove it from {} instead.", table);
  const auto members = returning_with(situation, subject);
  if (members.size() > 1) finding.headline = away_from_data(members);
  finding.fix = return_to_data(situation, members, std::move(summary));
  return finding;
}

StartFinding wrong_data_dir(const Situation& situation, const Subject& subject) {
  const auto& report = subject.report();
  const auto members = returning_with(situation, subject);
  auto finding = finding_for(
      subject, "wrong-data-dir",
      members.size() > 1 ? away_from_data(members)
      : is_container(subject)
          ? fmt::format("{} has started with an empty volume, but the older volume {} has data.",
                        subject.name(), report.other_data.front())
          : fmt::format("{} uses the data directory {}, but its data is in {}.", subject.name(),
                        report.data, report.other_data.front()),
      members.size() > 1 ? "" : report.other_data.front());
  for (const auto& each : report.other_data) {
    finding.evidence.push_back(
        {fmt::format("{} has a write-ahead log, and a database with the peer URL of {}.", each,
                     subject.name())});
  }
  finding.fix = return_to_data(
      situation, members,
      is_container(subject)
          ? "A renamed Compose project or directory gets new volumes. Unless the older data is "
            "that of another project, use it again."
          : "Use the directory that has the data.");
  return finding;
}

// An empty data directory may only be the wrong one.
StartFinding without_data(const Situation& situation, const Subject& subject) {
  const auto& report = subject.report();
  if (auto finding = volume_not_mounted(situation, subject)) return *std::move(finding);
  // Other data may be an old copy, or that of an earlier cluster with the same ids, so a quorum
  // comes first.
  const bool has_quorum =
      situation.quorum_for(subject) != nullptr && returning_with(situation, subject).size() == 1;
  if (report.other_data.size() == 1 && !has_quorum &&
      (subject.run_by().name == "systemd" || is_container(subject)))
    return wrong_data_dir(situation, subject);
  auto finding =
      finding_for(subject, "data-lost",
                  fmt::format("{} has had data before, but its data directory does not have it.",
                              subject.name()));
  for (const auto& other : report.other_data.empty() ? report.other_volumes : report.other_data) {
    finding.evidence.push_back(
        {fmt::format("The {} {} may have its earlier data.",
                     is_container(subject) ? "volume" : "directory", other)});
  }
  finding.fix = choose_fix(
      situation,
      {get_data_back(situation, subject,
                     report.has_db_members.is_yes() ? Remains::kDatabase : Remains::kNothing)});
  if (!report.wal_dir.empty() && report.db_bytes) {
    auto& summary = finding.fix.summary;
    summary = {
        "or remove --wal-dir " + summary.key,
        fmt::format(
            "If --wal-dir is new and the old log is still in {}/member/wal, remove that setting "
            "instead. {}",
            report.data, summary.text)};
  } else if (report.has_volume.is_no()) {
    finding.evidence.push_back(
        {"Its data directory is not on a persistent volume, so it is lost with each new "
         "container."});
    finding.fix.summary += " Give it a persistent volume, or this will happen again.";
  } else if (!(has_quorum && subject.has_other_data().is_yes()) &&
             (!subject.run_by().has_shell ||
              !both(subject.is_mounted(), subject.has_other_data().negated()).is_yes())) {
    auto& summary = finding.fix.summary;
    summary = {
        "or correct the volume " + summary.key,
        "If it only has the wrong volume or --data-dir, correct that instead. " + summary.text};
  }
  return finding;
}

// Once it runs, it follows their leader. A member that they have removed cannot do that.
MaybeFinding find_only_copy(const Situation& situation, const Subject& subject) {
  const auto* const keeper = situation.quorum_that_lists(subject);
  if (keeper == nullptr || !situation.has_more_than(subject, *keeper)) return {};
  auto finding =
      finding_for(subject, "two-clusters",
                  fmt::format("{} may have data that the serving members lack.", subject.name()));
  const auto is_older = situation.is_older_than_quorum(subject, *keeper);
  finding.evidence.push_back(
      !is_older.is_yes() ? describe_revisions(situation, subject, *keeper)
      : is_older.source() == Source::kLog
          ? Evidence{"Their logs show a start with an empty directory since it last served."}
          : Evidence{"Their cluster has lost data, and this member has not joined it since."});
  finding.fix = save_both(situation, subject, *keeper);
  return finding;
}

MaybeFinding find_data_cause(const Situation& situation, const Subject& subject) {
  for (const auto rule : {&forced_out, &removed, &emptied, &not_as_listed, &damaged})
    if (auto finding = rule(situation, subject)) return finding;
  return {};
}

// A start without data would create a cluster of its own, unless the others expect just that.
MaybeFinding find_idle_cause(const Situation& situation, const Subject& subject) {
  const auto& report = subject.report();
  if (!situation.was_asked() || subject.progress() != Progress::kDown ||
      subject.start().has_failed())
    return {};
  if (report.state == HostReport::State::kMissing) return missing_pod(subject);
  if (report.state == HostReport::State::kUnknown && report.starts.empty()) return {};
  const bool is_empty = subject.has_data().is_no() && report.files != HostReport::Files::kUnknown;
  if (is_empty && either(situation.had_data(subject), subject.has_other_data()).is_yes() &&
      !situation.had_data(subject).is_no())
    return without_data(situation, subject);
  if (auto finding = restarted_repeatedly(situation, subject)) return finding;
  // Without a log, it may as well have failed.
  const bool is_new =
      report.starts.empty() && report.unread.empty() && report.files == HostReport::Files::kNone;
  const std::string_view stopped = is_new || !report.starts.empty() ? "stopped" : kUnknownCause;
  if (const auto* const keeper = situation.quorum_for(subject)) {
    const auto* const entry = entry_of(subject, keeper->site().client.members);
    if (entry == nullptr || (is_empty && entry->name.empty())) {
      auto finding =
          entry == nullptr
              ? finding_for(subject, "not-added",
                            fmt::format("{} is stopped, and is not a member of the cluster.",
                                        subject.name()))
              : finding_for(subject, stopped,
                            fmt::format("{} was added, but has not been started.", subject.name()));
      finding.evidence.push_back(
          {fmt::format("The member list of {} has {} for it.", keeper->name(),
                       entry == nullptr ? "no entry" : "an entry without a name")});
      finding.fix = get_data_back(situation, subject, Remains::kNothing);
      return finding;
    }
  }
  auto finding = finding_for(
      subject, stopped,
      fmt::format("{} {}.", subject.name(), is_new ? "has not been started" : "is stopped"),
      is_new ? "new" : "stopped");
  const auto ending = subject.start().ending;
  finding.evidence.push_back(
      {is_new                         ? "It has no process, no log and no data."
       : ending == Ending::kRequested ? "It was stopped with systemctl, and logged no failure."
       : ending == Ending::kSignal    ? "It was ended by a signal, and logged no failure."
       : report.starts.empty()        ? "It has no process. Its log is empty or was not read."
                                      : "It has no process, and logged no failure."});
  // The cluster may lack a quorum just because this member was added.
  const auto* const lister = situation.lister_for(subject);
  const auto* const entry =
      lister == nullptr ? nullptr : entry_of(subject, lister->answered_members());
  finding.fix = entry != nullptr && entry->name.empty() && subject.has_data().is_no()
                    ? join_cluster(situation, {&subject}, *lister)
                    : start_as_it_is(subject);
  return finding;
}

}  // namespace etcdmon::startup
